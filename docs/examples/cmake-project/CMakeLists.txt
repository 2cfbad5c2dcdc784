cmake_minimum_required(VERSION 4.4)
project(order_service LANGUAGES CXX)
enable_testing()

# An installed Logarium is taken. Where there is none, it is fetched and built.
set(LOGARIUM_REPOSITORY "" CACHE STRING "URL of Logarium's git repository")
include(FetchContent)
FetchContent_Declare(logarium GIT_REPOSITORY "${LOGARIUM_REPOSITORY}" GIT_TAG main FIND_PACKAGE_ARGS)
FetchContent_MakeAvailable(logarium)

# The settings of our orders topic, under a crash of its leader, with 10 seeds.
logarium_add_scenario_test(orders-survive-a-crash orders.json SEEDS 1..10)
# A scenario of Logarium's own library.
logarium_add_scenario_test(rolling-restart failover/rolling-restart.json)

# A test in C++, which looks at the cluster in the middle of the run.
add_executable(orders_test orders_test.cpp)
target_link_libraries(orders_test PRIVATE logarium::logarium)
add_test(NAME orders-get-a-new-leader
  COMMAND orders_test "${CMAKE_CURRENT_SOURCE_DIR}/orders.json")
