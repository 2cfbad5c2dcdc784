# One test program per tested folder: tests/unit/engine/base/*.cpp becomes unit_engine_base and
# links engine_base. `ctest` lists every test case on its own.
get_property(logarium_folders GLOBAL PROPERTY LOGARIUM_FOLDERS)

# logarium_included(RESULT FILES...): the targets of the headers that the files include directly:
# engine/log/x.hpp is engine_log, tests/support/y.hpp is support_y if y.cpp stands beside it.
function(logarium_included result)
  set(found)
  foreach(file IN LISTS ARGN)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${file}")
    file(STRINGS "${file}" lines REGEX "^#include \"(engine|sim|viz|tests/support)/")
    foreach(line IN LISTS lines)
      # What a match captured is known to the next command only.
      if(line MATCHES "\"tests/support/([a-z0-9_]+)\\.hpp")
        set(noun "${CMAKE_MATCH_1}")
        if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/support/${noun}.cpp")
          list(APPEND found "support_${noun}")
        endif()
      elseif(line MATCHES "\"(engine|sim|viz)/([a-z_]+)/")
        set(target "${CMAKE_MATCH_1}_${CMAKE_MATCH_2}")
        if(TARGET ${target})
          list(APPEND found ${target})
        endif()
      endif()
    endforeach()
  endforeach()
  list(REMOVE_DUPLICATES found)
  set(${result} ${found} PARENT_SCOPE)
endfunction()

# tests/support/NAME.cpp is the library support_NAME; who includes NAME.hpp is linked with it.
file(GLOB support_sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/support/*.cpp")
foreach(source IN LISTS support_sources)
  get_filename_component(noun "${source}" NAME_WE)
  logarium_included(links "${source}")
  list(REMOVE_ITEM links "support_${noun}")
  add_library(support_${noun} STATIC EXCLUDE_FROM_ALL "${source}")
  target_link_libraries(support_${noun} PUBLIC logarium_flags ${links})
endforeach()

# ---- fuzz targets: tests/fuzz/NAME.cpp defines LLVMFuzzerTestOneInput ---------------------------
# With LOGARIUM_FUZZ it becomes the libFuzzer program fuzz_NAME; without, ctest replays its corpus
# (tests/fuzz/corpus/NAME/) once.

file(GLOB fuzzers CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/fuzz/*.cpp")
if(fuzzers AND NOT LOGARIUM_FUZZ)
  add_library(fuzz_corpus_main OBJECT support/replay/corpus_main.cpp)
  target_link_libraries(fuzz_corpus_main PRIVATE logarium_flags)
endif()
foreach(fuzzer IN LISTS fuzzers)
  get_filename_component(noun "${fuzzer}" NAME_WE)
  # What fuzzes the viewer needs the viewer.
  file(STRINGS "${fuzzer}" of_viewer REGEX "^#include \"viz/")
  if(of_viewer AND NOT TARGET viz_model)
    continue()
  endif()
  logarium_included(links "${fuzzer}")
  add_executable(fuzz_${noun} "${fuzzer}")
  target_link_libraries(fuzz_${noun} PRIVATE logarium_flags ${links})
  if(LOGARIUM_FUZZ)
    target_link_options(fuzz_${noun} PRIVATE -fsanitize=fuzzer)
  else()
    target_link_libraries(fuzz_${noun} PRIVATE fuzz_corpus_main)
    add_test(NAME "fuzz corpus: ${noun}"
      COMMAND fuzz_${noun} "${CMAKE_CURRENT_SOURCE_DIR}/fuzz/corpus/${noun}")
    set_tests_properties("fuzz corpus: ${noun}" PROPERTIES TIMEOUT 300)
  endif()
endforeach()

if(NOT LOGARIUM_TESTS)
  return()
endif()

# tests/make_venv.sh makes this environment, with the libraries that the scripts import.
find_program(LOGARIUM_TEST_PYTHON python3 HINTS "${PROJECT_SOURCE_DIR}/build/venv/bin" NO_CACHE REQUIRED)
find_package(Catch2 3 CONFIG REQUIRED)
include(Catch)

set(skip_property SKIP_RETURN_CODE 4)
if(LOGARIUM_SKIP_FAILS)
  set(skip_property)
endif()

# logarium_test(PROGRAM TARGETS FILES...): a Catch2 program whose cases ctest sees one by one. It is
# linked with TARGETS and with what its files include, and finds the logarium program in $LOGARIUM.
function(logarium_test program targets)
  logarium_included(included ${ARGN})
  add_executable(${program} ${ARGN})
  set_target_properties(${program} PROPERTIES LOGARIUM_TEST ON)
  logarium_batch(${program})
  # Nobody measures the tests themselves; what they test is optimised as ever.
  target_compile_options(${program} PRIVATE $<$<CONFIG:Release>:-Og>)
  target_link_libraries(${program} PRIVATE ${targets} ${included} Catch2::Catch2WithMain)
  catch_discover_tests(${program} TEST_PREFIX "${program}: " DISCOVERY_MODE PRE_TEST
    WORKING_DIRECTORY "${CMAKE_SOURCE_DIR}" PROPERTIES TIMEOUT 600 ${skip_property}
    ENVIRONMENT "LOGARIUM=${CMAKE_BINARY_DIR}/bin/logarium")
endfunction()

foreach(layer engine sim viz)
  file(GLOB folders LIST_DIRECTORIES true CONFIGURE_DEPENDS
    "${CMAKE_CURRENT_SOURCE_DIR}/unit/${layer}/*")
  foreach(folder IN LISTS folders)
    get_filename_component(noun "${folder}" NAME)
    file(GLOB_RECURSE cases CONFIGURE_DEPENDS "${folder}/*.cpp")
    if(cases AND TARGET ${layer}_${noun})
      logarium_test(unit_${layer}_${noun} ${layer}_${noun} ${cases})
    endif()
  endforeach()
endforeach()

# ---- tests of the whole: tests/spec/*.cpp becomes the program spec, and so on -------------------
# Scripts named *_test.sh and *_test.py there are one test each; exit code 4 means skipped. They find
# the program in $LOGARIUM.
set(kinds spec golden determinism live released)
if(TARGET viz_app)
  list(APPEND kinds viz)
endif()
foreach(kind IN LISTS kinds)
  file(GLOB scripts CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/${kind}/*_test.sh"
    "${CMAKE_CURRENT_SOURCE_DIR}/${kind}/*_test.py")
  foreach(script IN LISTS scripts)
    get_filename_component(noun "${script}" NAME_WE)
    set(interpreter bash)
    if(script MATCHES "\\.py$")
      set(interpreter "${LOGARIUM_TEST_PYTHON}")
    endif()
    add_test(NAME "${kind}: ${noun}" COMMAND ${interpreter} "${script}"
      WORKING_DIRECTORY "${CMAKE_SOURCE_DIR}")
    set_tests_properties("${kind}: ${noun}" PROPERTIES TIMEOUT 600 ${skip_property}
      ENVIRONMENT "LOGARIUM=${CMAKE_BINARY_DIR}/bin/logarium")
  endforeach()
  file(GLOB cases CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/${kind}/*.cpp")
  if(cases)
    logarium_test(${kind} "${logarium_folders}" ${cases})
    if(TARGET logarium)
      add_dependencies(${kind} logarium)
    endif()
  endif()
endforeach()

# The kinds of tests that are not Catch2 programs (tidy, ...) bring their own lists.
file(GLOB kinds CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*/CMakeLists.txt")
foreach(kind IN LISTS kinds)
  get_filename_component(kind "${kind}" DIRECTORY)
  add_subdirectory("${kind}")
endforeach()
