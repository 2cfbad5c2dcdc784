cmake_minimum_required(VERSION 4.4)
project(shop LANGUAGES CXX)
enable_testing()

find_package(PkgConfig REQUIRED)
pkg_check_modules(RDKAFKA REQUIRED IMPORTED_TARGET rdkafka++)
add_executable(shop shop.cpp)
target_compile_features(shop PRIVATE cxx_std_23)
target_link_libraries(shop PRIVATE PkgConfig::RDKAFKA)

if(DEFINED ENV{LOGARIUM})
  set(LOGARIUM "$ENV{LOGARIUM}" CACHE FILEPATH "The program logarium")
endif()
find_program(LOGARIUM logarium REQUIRED)

# Each test has a cluster of its own. Its exit code is the shop's or, when that is 0, the verdict's.
function(add_lost_reply_test name kind)
  add_test(NAME ${name} COMMAND "${LOGARIUM}" lab --topic orders --unique key
    --expect [[{"at least": {"acked": 10}, "at most": {"duplicates": 0}}]]
    -- sh "${CMAKE_CURRENT_SOURCE_DIR}/lose_a_reply.sh" $<TARGET_FILE:shop> ${kind} 10)
endfunction()

add_lost_reply_test(the-shop-stores-each-order-once mended)

add_lost_reply_test(the-lab-finds-the-duplicate-of-the-careless-shop careless)
# This test would fail. It passes here when the report tells of the duplicate.
set_tests_properties(the-lab-finds-the-duplicate-of-the-careless-shop PROPERTIES
  PASS_REGULAR_EXPRESSION "at most 0 duplicates in the log, saw 1")
