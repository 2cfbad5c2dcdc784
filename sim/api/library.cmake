# The library logarium::logarium: sim/api and all that it needs in one shared library that shows nothing
# but its own header, and logarium_add_scenario_test(). A project that links it needs none of the
# libraries that Logarium is made with, and may use other versions of them.
add_library(logarium_library SHARED $<TARGET_OBJECTS:sim_api>)
target_link_libraries(logarium_library PRIVATE ${optimised_first} sim_record)
target_link_options(logarium_library PRIVATE -Wl,--exclude-libs,ALL)
# Object files name functions that only dropped copies of their templates call. Linkers leave such names in
# a shared library, where they look like something that is missing, unless they are told to look closely.
if(NOT LOGARIUM_SANITIZE)
  target_link_options(logarium_library PRIVATE -Wl,--gc-sections -Wl,-z,defs)
endif()
target_include_directories(logarium_library INTERFACE
  "$<BUILD_INTERFACE:${CMAKE_CURRENT_LIST_DIR}/include>")
target_compile_features(logarium_library INTERFACE cxx_std_17)
set_target_properties(logarium_library PROPERTIES OUTPUT_NAME logarium EXPORT_NAME logarium
  LINKER_LANGUAGE CXX VERSION "${PROJECT_VERSION}"
  SOVERSION 0.2)  # later versions keep the interface
add_library(logarium::logarium ALIAS logarium_library)

add_executable(logarium::program ALIAS logarium)
set_property(GLOBAL PROPERTY LOGARIUM_SCENARIOS "${PROJECT_SOURCE_DIR}/scenarios")
include("${CMAKE_CURRENT_LIST_DIR}/scenario_test.cmake")
