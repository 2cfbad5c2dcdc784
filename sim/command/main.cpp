// The program `logarium-run`: `logarium` with the command `run` alone, for a short first build.

#include "sim/command/options.hpp"

int main(int argc, char** argv) { return logarium::cli::run_short_program(argc, argv); }
