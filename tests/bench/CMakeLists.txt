# Measuring programs; built on demand (ninja bench_world), run by hand.
if(TARGET sim_world)
  add_executable(bench_world EXCLUDE_FROM_ALL world_bench.cpp)
  target_link_libraries(bench_world PRIVATE sim_world)
endif()
if(TARGET sim_world AND TARGET engine_server)
  add_executable(bench_cluster EXCLUDE_FROM_ALL cluster_bench.cpp)
  target_link_libraries(bench_cluster PRIVATE sim_world engine_server engine_client small_blocks)
endif()
