#!/usr/bin/env python3
"""sweep.sh and report.py with a small program whose coverage is known. It needs clang and llvm."""

import json
import subprocess
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
PRESETS = json.loads((HERE.parents[1] / "CMakePresets.json").read_text(encoding="utf-8"))
(FLAGS,) = [preset["cacheVariables"]["CMAKE_CXX_FLAGS"].split()
            for preset in PRESETS["configurePresets"] if preset["name"] == "coverage"]

# Of six branches, `x > 100` is never true, and 2 of 13 lines do not run.
SOURCE = r"""#include <cstdio>
#include <sys/wait.h>
#include <unistd.h>
#include "engine/base/ensure.hpp"
#include "engine/log/code.hpp"
void logarium::ensure_failed(const char*, const char*, int) { _exit(9); }
int main() {
  if (fork() == 0) _exit(clamp(1) + clamp(-1) + sign(1) + sign(-1L));
  wait(nullptr);
  puts(R"({"coverage": {"marks_never_reached": ["log: rare"]}})");
}
"""
CODE = """inline int clamp(int x) {
  ENSURE(x < 1000 && x > -1000);
  if (x > 100) {
    return 100;
  }
  if (x < 0) {
    return 0;
  }
  return x;
}
template <class T> int sign(T x) {
  return x < 0 ? -1 : 1;
}
"""


class Report(unittest.TestCase):
    def test_a_forked_worker_counts_and_assertions_do_not(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / "engine/log").mkdir(parents=True)
        (folder / "engine/log/code.hpp").write_text(CODE)
        (folder / "main.cpp").write_text(SOURCE)
        program = folder / "program"
        subprocess.run(["clang++-22", "-std=c++23", "-O1", *FLAGS, f"-I{HERE.parents[1]}",
                        folder / "main.cpp", "-o", program], check=True)
        subprocess.run([HERE / "sweep.sh", program, folder / "out"], check=True)
        report = subprocess.run([HERE / "report.py", program, folder / "out"], check=True,
                                stdout=subprocess.PIPE, text=True).stdout
        self.assertRegex(report, r"\nlog +84.6 % \(11 of 13\) +83.3 % \(5 of 6\)\n")
        self.assertIn("    1 log/code.hpp\n", report)
        self.assertIn("reached:\n  log: rare\n", report)


if __name__ == "__main__":
    unittest.main()
