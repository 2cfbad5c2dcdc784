# logarium_add_scenario_test(NAME SCENARIO [SEEDS FROM..TO])
#
# A test for ctest that runs a scenario, with its own seed or with each of SEEDS, and fails when a run
# is not what the scenario expects. SCENARIO is a file of the current source folder, or one of
# Logarium's library: failover/leader-crash.json.
function(logarium_add_scenario_test name scenario)
  cmake_parse_arguments(PARSE_ARGV 2 arg "" "SEEDS" "")
  if(arg_UNPARSED_ARGUMENTS OR arg_KEYWORDS_MISSING_VALUES)
    message(FATAL_ERROR "logarium_add_scenario_test(${name}): the scenario may be followed only by "
      "SEEDS FROM..TO, not by: ${ARGN}")
  endif()
  get_property(library GLOBAL PROPERTY LOGARIUM_SCENARIOS)
  get_filename_component(file "${scenario}" ABSOLUTE BASE_DIR "${CMAKE_CURRENT_SOURCE_DIR}")
  if(NOT EXISTS "${file}")
    set(file "${library}/${scenario}")
  endif()
  if(NOT EXISTS "${file}")
    message(FATAL_ERROR "logarium_add_scenario_test(${name}): there is no scenario ${scenario} in "
      "${CMAKE_CURRENT_SOURCE_DIR}, and none in ${library}")
  endif()
  set(arguments run "${file}")
  if(DEFINED arg_SEEDS)
    set(arguments sweep "${file}" --seeds "${arg_SEEDS}")
  endif()
  add_test(NAME "${name}" COMMAND "$<TARGET_FILE:logarium::program>" ${arguments})
  # Built from its sources the program is built for these tests alone.
  get_target_property(installed logarium::program IMPORTED)
  if(NOT installed AND NOT TARGET logarium_for_scenario_tests)
    add_custom_target(logarium_for_scenario_tests ALL)
    add_dependencies(logarium_for_scenario_tests logarium::program)
  endif()
endfunction()
