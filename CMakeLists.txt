cmake_minimum_required(VERSION 4.4)
project(logarium VERSION 0.3.0 LANGUAGES CXX)

if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
  message(FATAL_ERROR "Logarium needs g++ 16 or newer; this is ${CMAKE_CXX_COMPILER_VERSION}")
endif()
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/bin")

# Within another project (FetchContent) only what its targets need is built, in batches. What is set here
# holds for this folder alone: that project keeps its flags, folders and build type.
set(embedded OFF)
if(NOT PROJECT_IS_TOP_LEVEL)
  set(embedded ON)
  set_directory_properties(PROPERTIES EXCLUDE_FROM_ALL ON)
endif()

option(LOGARIUM_WERROR "Turn warnings into errors (on in CI's presets)" OFF)
option(LOGARIUM_TESTS "Build the tests" ${PROJECT_IS_TOP_LEVEL})
option(LOGARIUM_UNITY "Compile a folder's files together: less time for all, more for one"
  ${embedded})
option(LOGARIUM_FUZZ "Build the libFuzzer targets (clang only)" OFF)
option(LOGARIUM_SKIP_FAILS "A skipped test counts as a failure (on when CI=true)" OFF)
set(LOGARIUM_SANITIZE "" CACHE STRING "Value for -fsanitize=, for example address,undefined")

if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()

# ccache when it is there; CMakePresets.json and ./logarium set CCACHE_BASEDIR and CCACHE_NOHASHDIR,
# so that every worktree and clean clone shares one cache.
find_program(LOGARIUM_CCACHE ccache)
if(LOGARIUM_CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  set(CMAKE_CXX_COMPILER_LAUNCHER "${LOGARIUM_CCACHE}")
endif()

# ---- flags shared by every target of the project ------------------------------------------------
add_library(logarium_flags INTERFACE)
target_include_directories(logarium_flags INTERFACE "${PROJECT_SOURCE_DIR}")
# In a batch a file's locals may have the name of another file's globals; a build without says the rest.
set(shadow -Wshadow)
if(LOGARIUM_UNITY)
  set(shadow $<$<CXX_COMPILER_ID:GNU>:-Wshadow=local>)
endif()
target_compile_options(logarium_flags INTERFACE -ffp-contract=off -fno-plt)
# Warnings take time to find, and users who only build the program or embed the library cannot act on
# them. The preset dev has them, and so has every build with LOGARIUM_WERROR.
if(embedded OR (LOGARIUM_UNITY AND NOT LOGARIUM_WERROR))
  target_compile_options(logarium_flags INTERFACE -w)
else()
  target_compile_options(logarium_flags INTERFACE
    -Wall -Wextra -Wpedantic ${shadow} -Wconversion -Wsign-conversion -Wold-style-cast
    -Wnon-virtual-dtor -Woverloaded-virtual -Wimplicit-fallthrough -Werror=switch)
endif()
# A batch includes its files by their whole paths. Messages name them from the top folder all the same,
# and every checkout shares the objects in ccache.
if(LOGARIUM_UNITY)
  target_compile_options(logarium_flags INTERFACE "-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=")
endif()
# Most of what g++ allocates for a batch stays in use, so collecting garbage early only costs time.
if(LOGARIUM_UNITY)
  target_compile_options(logarium_flags INTERFACE
    $<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=1250000>)
endif()
# g++ at -O2 takes the storage of an empty std::optional or std::variant for uninitialised values
# that are read; clang and the sanitizers watch over the real ones.
target_compile_options(logarium_flags INTERFACE $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
# In tests g++ wants every member of an aggregate. It sees null pointers inside std::ifstream there,
# and inside std::variant in batches; a build without batches looks for them elsewhere. In a batch it
# takes a file's own types for those of a header.
target_compile_options(logarium_flags INTERFACE
  $<$<BOOL:$<TARGET_PROPERTY:LOGARIUM_TEST>>:-Wno-missing-field-initializers>
  $<$<AND:$<BOOL:${LOGARIUM_UNITY}>,$<CXX_COMPILER_ID:GNU>>:-Wno-subobject-linkage>
  $<$<NOT:$<OR:$<BOOL:${LOGARIUM_UNITY}>,$<BOOL:$<TARGET_PROPERTY:LOGARIUM_TEST>>>>:-Wnull-dereference>)
# Catch2's macros use __COUNTER__.
target_compile_options(logarium_flags INTERFACE $<$<CXX_COMPILER_ID:Clang>:-Wno-c2y-extensions>)
target_compile_definitions(logarium_flags INTERFACE _GLIBCXX_ASSERTIONS)
# clang and clang-tidy would take the distribution's standard library, which may be too old.
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND NOT embedded)
  execute_process(COMMAND g++ -print-libgcc-file-name OUTPUT_VARIABLE libgcc
    COMMAND_ERROR_IS_FATAL ANY)
  cmake_path(GET libgcc PARENT_PATH gcc_folder)
  target_compile_options(logarium_flags INTERFACE "--gcc-install-dir=${gcc_folder}")
  target_link_options(logarium_flags INTERFACE "--gcc-install-dir=${gcc_folder}")
endif()
if(LOGARIUM_WERROR)
  target_compile_options(logarium_flags INTERFACE -Werror)
endif()
if(LOGARIUM_SANITIZE)
  target_compile_options(logarium_flags INTERFACE
    "-fsanitize=${LOGARIUM_SANITIZE}" -fno-omit-frame-pointer -fno-sanitize-recover=all)
  target_link_options(logarium_flags INTERFACE "-fsanitize=${LOGARIUM_SANITIZE}")
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND LOGARIUM_SANITIZE MATCHES "undefined")
    target_compile_options(logarium_flags INTERFACE -fno-sanitize=function)
  endif()
endif()
find_program(LOGARIUM_MOLD mold)
if(LOGARIUM_MOLD)
  target_link_options(logarium_flags INTERFACE -fuse-ld=mold)
endif()

# ---- libraries of the distribution --------------------------------------------------------------
find_package(PkgConfig REQUIRED)
find_package(Threads REQUIRED)
find_package(fmt CONFIG REQUIRED)
find_package(nlohmann_json CONFIG REQUIRED)
find_package(CLI11 CONFIG REQUIRED)
find_package(ZLIB REQUIRED)
find_package(Snappy CONFIG REQUIRED)
find_package(SQLite3 REQUIRED)
find_package(OpenSSL 3.0 REQUIRED)
pkg_check_modules(LZ4 REQUIRED IMPORTED_TARGET liblz4)
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)
pkg_check_modules(XXHASH REQUIRED IMPORTED_TARGET libxxhash)
pkg_check_modules(ISAL REQUIRED IMPORTED_TARGET libisal)
pkg_check_modules(RE2 REQUIRED IMPORTED_TARGET re2)
# `run` needs none of these; what cannot be built without them is left out and said.
if(embedded OR LOGARIUM_TESTS OR LOGARIUM_FUZZ)
  find_package(Boost 1.81 CONFIG REQUIRED)
else()
  find_package(Boost 1.81 CONFIG QUIET)
endif()
pkg_check_modules(YAML QUIET IMPORTED_TARGET yaml-cpp)
if(NOT embedded)
  pkg_check_modules(IMGUI IMPORTED_TARGET imgui)
  pkg_check_modules(STB IMPORTED_TARGET stb)
  find_package(glfw3 CONFIG QUIET)
  find_package(OpenGL QUIET)
endif()

# logarium_batch(TARGET): with LOGARIUM_UNITY, its files are one translation unit, which pays for their
# headers and templates once. What stands in the anonymous namespaces of one batch therefore needs
# names of its own.
function(logarium_batch target)
  set_target_properties(${target} PROPERTIES UNITY_BUILD ${LOGARIUM_UNITY} UNITY_BUILD_BATCH_SIZE 0)
endfunction()

# Three levels of optimisation in a release build: HOT (-O2), COLD for code in which a run spends a few
# percent of its time, and RARE for code in which it spends almost none. The passes of g++ that are
# switched off take 6 to 10 % of the compile time and do not make a run faster.
set(gcc_release $<AND:$<CONFIG:Release>,$<CXX_COMPILER_ID:GNU>>)
target_compile_options(logarium_flags INTERFACE
  "$<${gcc_release}:-fno-schedule-insns2;-fno-tree-pta;-fno-gcse;-fno-ipa-icf>")
set(cold_passes -fno-thread-jumps -fno-tree-dominator-opts -fno-tree-loop-optimize -fno-ipa-modref
  -fno-dse -fno-forward-propagate -fno-inline-functions-called-once)
# The steady path is long and runs little code twice, so calls cost more than g++ expects.
set(hot_inlining inline-unit-growth=200 max-inline-insns-auto=40 max-inline-insns-single=120
  early-inlining-insns=14)
list(TRANSFORM hot_inlining PREPEND --param=)
set(HOT_code "$<${gcc_release}:${hot_inlining}>")
set(COLD_code $<$<CONFIG:Release>:-O1> "$<${gcc_release}:${cold_passes}>")
set(RARE_code $<$<CONFIG:Release>:-Og>)

# logarium_objects(NAME TYPE SOURCES...): compiled so that it can be a part of the shared library of
# sim/api, which shows nothing but its own header.
function(logarium_objects name type)
  add_library(${name} ${type} ${ARGN})
  logarium_batch(${name})
  set_target_properties(${name} PROPERTIES POSITION_INDEPENDENT_CODE ON
    CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
endfunction()

# logarium_unit(NAME LEVEL): in a batch build, a translation unit for files of several folders.
# A preset may replace the flags of a level's units, for example with LOGARIUM_HOT_FLAGS.
function(logarium_unit name level)
  set(${name}_code "${${level}_code}" PARENT_SCOPE)
  if(LOGARIUM_UNITY)
    logarium_objects(${name} STATIC)
    if(LOGARIUM_${level}_FLAGS)
      target_compile_options(${name} PRIVATE ${LOGARIUM_${level}_FLAGS})
    else()
      target_compile_options(${name} PRIVATE ${${level}_code})
    endif()
  endif()
endfunction()

# logarium_join(UNIT SOURCES LINKS PRIVATE): each of the last three is a list.
function(logarium_join unit sources links private)
  target_sources(${unit} PRIVATE ${sources})
  target_link_libraries(${unit} PUBLIC logarium_flags PRIVATE ${private})
  foreach(link IN LISTS links)
    get_target_property(host ${link} NAME)
    if(NOT host STREQUAL unit)
      target_link_libraries(${unit} PUBLIC ${link})
    endif()
  endforeach()
endfunction()

# logarium_folder(FOLDER [COLD | WITH UNIT] LINKS ... PRIVATE ... [HOT UNIT PATTERNS...]): one folder,
# one target; engine/base becomes engine_base. WITH: its files have the level of UNIT, and in a batch
# build they join it. HOT: the files that the patterns match have -O2 and join this other unit.
# The graph below is the whole design.
function(logarium_folder folder)
  cmake_parse_arguments(ARG "COLD" "WITH" "LINKS;PRIVATE;HOT" ${ARGN})
  string(REPLACE "/" "_" name "${folder}")
  set(path "${PROJECT_SOURCE_DIR}/${folder}")
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS "${path}/*.cpp")
  list(FILTER sources EXCLUDE REGEX "/(main|small_blocks)\\.cpp$")
  set_property(GLOBAL APPEND PROPERTY LOGARIUM_FOLDERS ${name})
  set(hot)
  list(POP_FRONT ARG_HOT hot_unit)
  foreach(pattern IN LISTS ARG_HOT)
    file(GLOB found "${path}/${pattern}.cpp")
    if(NOT found)
      message(FATAL_ERROR "HOT names ${folder}/${pattern}.cpp, but there is no such file")
    endif()
    list(APPEND hot ${found})
    list(REMOVE_ITEM sources ${found})
  endforeach()
  set(options "${${ARG_WITH}_code}")
  if(ARG_COLD AND ARG_WITH)
    message(FATAL_ERROR "${folder} has the level of ${ARG_WITH}, so COLD would have no effect")
  elseif(ARG_COLD)
    set(options "${COLD_code}")
  endif()
  if(NOT LOGARIUM_UNITY)
    logarium_objects(${name} STATIC)
    set_source_files_properties(${sources} PROPERTIES COMPILE_OPTIONS "${options}")
    logarium_join(${name} "${sources};${hot}" "${ARG_LINKS}" "${ARG_PRIVATE}")
    return()
  elseif(ARG_WITH)
    add_library(${name} ALIAS ${ARG_WITH})
  else()
    logarium_objects(${name} STATIC)
    target_compile_options(${name} PRIVATE ${options})
  endif()
  get_target_property(unit ${name} NAME)
  logarium_join(${unit} "${sources}" "${ARG_LINKS}" "${ARG_PRIVATE}")
  if(hot)
    logarium_join(${hot_unit} "${hot}" "${ARG_LINKS};${unit}" "${ARG_PRIVATE}")
    target_link_libraries(${unit} PUBLIC ${hot_unit})
  endif()
endfunction()

# All that `run` needs is in these units. Each pays about ten seconds for its headers and their
# templates. Of the copies of a template the linker takes the first, so the optimised units lead.
logarium_unit(hot_engine HOT)
logarium_unit(hot_sim HOT)
logarium_unit(cold_broker COLD)
logarium_unit(cold_engine COLD)
logarium_unit(cold_sim COLD)
logarium_unit(rare_engine RARE)
logarium_unit(rare_sim RARE)
set(optimised_first)
if(LOGARIUM_UNITY)
  set(optimised_first hot_engine hot_sim cold_broker cold_engine cold_sim)
endif()

# ---- the folders, each with what it may include (ARCHITECTURE.md) ------------
logarium_folder(engine/base WITH hot_engine LINKS fmt::fmt PRIVATE PkgConfig::ISAL PkgConfig::XXHASH)
logarium_folder(engine/config WITH rare_engine LINKS engine_base)
logarium_folder(engine/security WITH rare_engine LINKS engine_config
  PRIVATE OpenSSL::Crypto nlohmann_json::nlohmann_json)
logarium_folder(engine/protocol WITH rare_engine LINKS engine_security
  PRIVATE ZLIB::ZLIB PkgConfig::LZ4 Snappy::snappy PkgConfig::ZSTD PkgConfig::RE2
  HOT hot_engine batch codec codec/* control framing messages/fetch messages/produce records)
logarium_folder(engine/rpc WITH cold_engine LINKS engine_protocol HOT hot_engine inbound outbound)
logarium_folder(engine/log WITH cold_engine LINKS engine_protocol
  HOT hot_engine append epoch_cache key_map log lookup producer_state readers scanner segments tail
    unstable validation)
logarium_folder(engine/raft WITH cold_engine LINKS engine_log engine_rpc)
logarium_folder(engine/metadata WITH cold_broker LINKS engine_protocol)
logarium_folder(engine/controller WITH cold_engine LINKS engine_raft engine_metadata)
logarium_folder(engine/replica WITH cold_broker LINKS engine_log engine_rpc engine_metadata
  HOT hot_engine env fetch* leader manager manager_state partition produces replicas storage)
logarium_folder(engine/coordinator WITH cold_broker LINKS engine_metadata)
logarium_folder(engine/group WITH cold_broker LINKS engine_coordinator)
logarium_folder(engine/txn WITH cold_broker LINKS engine_coordinator)
logarium_folder(engine/client WITH cold_engine LINKS engine_rpc
  HOT hot_engine client_node command consumer consumer_fetch metadata partition_queue partitioner
    producer producer_identity producer_reply producer_send)
logarium_folder(engine/zookeeper WITH cold_engine LINKS engine_protocol)
logarium_folder(engine/zk_mode WITH cold_engine LINKS engine_controller engine_zookeeper
  PRIVATE nlohmann_json::nlohmann_json)
logarium_folder(engine/server WITH cold_broker LINKS engine_controller engine_replica
  engine_group engine_txn engine_client engine_zk_mode
  HOT hot_engine kraft_plane process process_requests server_node)
logarium_folder(engine/runtime LINKS engine_server engine_client)
logarium_folder(sim/archive WITH hot_sim LINKS engine_base PRIVATE PkgConfig::LZ4)
logarium_folder(sim/workload WITH cold_sim LINKS engine_client sim_archive
  HOT hot_sim consumer_application delay history polled produced producer_application record_value)
logarium_folder(sim/fuzz COLD LINKS sim_workload)
logarium_folder(sim/world WITH hot_sim LINKS engine_server sim_workload)
logarium_folder(sim/cluster WITH hot_sim LINKS engine_base)
logarium_folder(sim/checkers WITH cold_sim LINKS sim_world sim_cluster sim_fuzz engine_server
  HOT hot_sim client_view cluster_* exchanges foreign_server ghost partition_state producer_expiry
    r0[1236-9]* r1[034]* r2[23]* sends sent_batches stored_batch suite transaction_ledger)
logarium_folder(sim/scenario WITH cold_sim LINKS sim_checkers PRIVATE nlohmann_json::nlohmann_json
  HOT hot_sim driver)
logarium_folder(sim/trace WITH cold_sim LINKS engine_group sim_cluster
  PRIVATE SQLite3::SQLite3 nlohmann_json::nlohmann_json HOT hot_sim chunk_* event view)
logarium_folder(sim/history WITH hot_sim LINKS engine_protocol sim_archive)
logarium_folder(sim/observers WITH cold_sim LINKS sim_scenario sim_history
  HOT hot_sim cause_log client_feed* group_costs hindrances milestones retention_clues topic_surprises)
logarium_folder(sim/run WITH cold_sim LINKS sim_observers HOT hot_sim run)
logarium_folder(sim/impact WITH rare_sim LINKS sim_run)
logarium_folder(sim/outcome WITH rare_sim LINKS sim_impact)
logarium_folder(sim/judge WITH rare_sim LINKS sim_outcome)
logarium_folder(sim/experiments WITH rare_sim LINKS sim_judge)
logarium_folder(sim/sites WITH rare_sim LINKS sim_judge)
logarium_folder(sim/report WITH rare_sim LINKS sim_experiments PRIVATE nlohmann_json::nlohmann_json)
logarium_folder(sim/plots WITH rare_sim LINKS sim_report PRIVATE nlohmann_json::nlohmann_json)
logarium_folder(sim/record WITH hot_sim LINKS sim_plots sim_trace)
logarium_folder(sim/playback LINKS sim_record)
logarium_folder(sim/api LINKS sim_record)
logarium_folder(sim/explore LINKS sim_playback sim_sites PRIVATE nlohmann_json::nlohmann_json)
logarium_folder(sim/drill COLD LINKS sim_explore PRIVATE nlohmann_json::nlohmann_json)
logarium_folder(sim/batch COLD LINKS sim_explore)
logarium_folder(sim/replay WITH sim_playback LINKS sim_playback engine_runtime
  PRIVATE nlohmann_json::nlohmann_json)
logarium_folder(sim/command WITH rare_sim LINKS sim_record sim_sites PRIVATE CLI11::CLI11)
if(Boost_FOUND AND (YAML_FOUND OR embedded))
  logarium_folder(engine/tls COLD LINKS engine_security PRIVATE OpenSSL::SSL PkgConfig::RE2)
  logarium_folder(engine/live LINKS engine_runtime engine_tls
    PRIVATE Boost::headers Threads::Threads PkgConfig::RE2)
  logarium_folder(sim/admin COLD LINKS engine_live)
  logarium_folder(sim/attach LINKS sim_playback sim_admin)
  logarium_folder(sim/import COLD LINKS sim_scenario sim_admin)
  # A project that embeds this one builds without yaml-cpp, too.
  if(YAML_FOUND)
    target_compile_definitions(sim_import PRIVATE LOGARIUM_YAML)
    target_link_libraries(sim_import PRIVATE PkgConfig::YAML)
  endif()
  logarium_folder(sim/tools LINKS sim_command sim_admin
    PRIVATE nlohmann_json::nlohmann_json CLI11::CLI11)
  logarium_folder(sim/lab LINKS sim_replay engine_live PRIVATE nlohmann_json::nlohmann_json)
  logarium_folder(sim/sites_lab COLD LINKS sim_lab sim_sites PRIVATE nlohmann_json::nlohmann_json)
  logarium_folder(sim/kafka COLD LINKS sim_lab)
  file(READ sim/kafka/Workload.java workload_source)
  configure_file(sim/kafka/java_source.txt generated/java_source.cpp @ONLY)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS sim/kafka/Workload.java)
  target_sources(sim_kafka PRIVATE "${PROJECT_BINARY_DIR}/generated/java_source.cpp")
  set_source_files_properties("${PROJECT_BINARY_DIR}/generated/java_source.cpp"
    PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON COMPILE_OPTIONS -Wno-overlength-strings)
  logarium_unit(hot_rest HOT)
  logarium_folder(sim/rest COLD LINKS sim_tools PRIVATE nlohmann_json::nlohmann_json OpenSSL::Crypto
    HOT hot_rest embedded fields json_text writer)
  target_compile_definitions(sim_rest PRIVATE LOGARIUM_VERSION="${PROJECT_VERSION}")
  logarium_folder(sim/cli LINKS sim_tools sim_drill sim_attach sim_import sim_kafka sim_rest
    sim_batch sim_sites_lab
    PRIVATE nlohmann_json::nlohmann_json CLI11::CLI11)
  # Asio is compiled once, in engine/live/asio.cpp. g++ sees null pointers in its headers.
  target_compile_definitions(engine_live PRIVATE BOOST_ASIO_SEPARATE_COMPILATION)
  set_source_files_properties(engine/live/asio.cpp engine/live/loop.cpp engine/live/http_server.cpp
    PROPERTIES COMPILE_OPTIONS "$<$<CXX_COMPILER_ID:GNU>:-Wno-null-dereference>")
  # It sees them in CLI11's headers too.
  set_source_files_properties(sim/tools/options.cpp PROPERTIES
    COMPILE_OPTIONS "${COLD_code};$<$<CXX_COMPILER_ID:GNU>:-Wno-null-dereference>")
else()
  message(STATUS "no Boost 1.81 or no yaml-cpp: the program logarium is left out; logarium-run has the command run")
endif()

# For --version, and what our clients tell brokers of themselves (KIP-511).
foreach(target engine_rpc sim_command)
  get_target_property(unit ${target} NAME)
  target_compile_definitions(${unit} PRIVATE LOGARIUM_VERSION="${PROJECT_VERSION}")
endforeach()

if(IMGUI_FOUND AND STB_FOUND)
  logarium_folder(viz/model LINKS sim_replay PRIVATE nlohmann_json::nlohmann_json)
  logarium_folder(viz/widgets LINKS viz_model PkgConfig::IMGUI)
  logarium_folder(viz/panels LINKS viz_widgets)
  logarium_folder(viz/app LINKS viz_panels sim_sites PRIVATE PkgConfig::STB Threads::Threads)
  if(glfw3_FOUND AND OpenGL_FOUND)
    target_compile_definitions(viz_app PRIVATE LOGARIUM_WINDOW)
    target_link_libraries(viz_app PRIVATE glfw OpenGL::GL)
  else()
    message(STATUS "no GLFW or no OpenGL: the viewer has no window")
  endif()
elseif(NOT embedded)
  message(STATUS "no Dear ImGui or no stb: the viewer is left out")
endif()

# A run file says which sources ran it.
file(GLOB_RECURSE fingerprinted CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/engine/*.[ch]pp"
  "${PROJECT_SOURCE_DIR}/sim/*.[ch]pp")
set(fingerprint "${PROJECT_BINARY_DIR}/generated/source_fingerprint.cpp")
add_custom_command(OUTPUT "${fingerprint}"
  COMMAND ${CMAKE_COMMAND} "-DROOT=${PROJECT_SOURCE_DIR}" "-DOUT=${fingerprint}"
    -P "${PROJECT_SOURCE_DIR}/sim/trace/fingerprint.cmake"
  DEPENDS ${fingerprinted} "${PROJECT_SOURCE_DIR}/sim/trace/fingerprint.cmake")
# In a target of its own, because one with a generated file waits for all that it links.
logarium_objects(source_fingerprint OBJECT "${fingerprint}")
target_link_libraries(source_fingerprint PRIVATE logarium_flags)
get_target_property(unit sim_trace NAME)
target_sources(${unit} PRIVATE $<TARGET_OBJECTS:source_fingerprint>)

# logarium_program(NAME MAIN LINKS...). g++ sees null pointers in CLI11's headers.
function(logarium_program name main)
  add_executable(${name} ${main})
  target_link_libraries(${name} PRIVATE ${optimised_first} ${ARGN} CLI11::CLI11)
  target_compile_definitions(${name} PRIVATE LOGARIUM_VERSION="${PROJECT_VERSION}")
  set_source_files_properties(${main} PROPERTIES
    COMPILE_OPTIONS "${COLD_code};$<$<CXX_COMPILER_ID:GNU>:-Wno-null-dereference>")
endfunction()

add_library(small_blocks OBJECT sim/command/small_blocks.cpp)
target_link_libraries(small_blocks PRIVATE logarium_flags)
logarium_program(logarium-run sim/command/main.cpp sim_command small_blocks)
if(TARGET viz_app)
  logarium_program(logarium-viewer viz/app/main.cpp viz_app)
endif()
if(NOT TARGET sim_cli)
  install(CODE "message(FATAL_ERROR \"installing needs Boost 1.81 or newer, and yaml-cpp\")")
  return()
endif()
logarium_program(logarium sim/cli/main.cpp engine_live sim_cli small_blocks)

include(sim/api/library.cmake)
if(embedded)
  return()
endif()
include(docs/package/install.cmake)

add_subdirectory(tests/live/bench)
if(LOGARIUM_TESTS OR LOGARIUM_FUZZ)
  enable_testing()
  add_subdirectory(tests)
endif()
