# The limits and bans of the project over every C++ text, and the proof that they catch something.
add_test(NAME "tidy: limits and bans hold"
  COMMAND "${LOGARIUM_TEST_PYTHON}" "${CMAKE_CURRENT_SOURCE_DIR}/tidy.py" "${CMAKE_SOURCE_DIR}")
add_test(NAME "tidy: planted violations are caught"
  COMMAND "${LOGARIUM_TEST_PYTHON}" "${CMAKE_CURRENT_SOURCE_DIR}/tidy_test.py")
if(EXISTS "${CMAKE_SOURCE_DIR}/.git")
  add_test(NAME "tidy: the planted bugs apply to the sources"
    COMMAND sh -c "find tests/mutants/patches -name '*.patch' -exec git apply --check {} +"
    WORKING_DIRECTORY "${CMAKE_SOURCE_DIR}")
endif()
