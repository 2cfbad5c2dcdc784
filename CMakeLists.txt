cmake_minimum_required(VERSION 3.25)
project(logarium VERSION 0.2.0 LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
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
option(LOGARIUM_UNITY "Compile a folder's files in batches: a third of the time for all, more for one"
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
target_compile_options(logarium_flags INTERFACE
  -Wall -Wextra -Wpedantic ${shadow} -Wconversion -Wsign-conversion -Wold-style-cast
  -Wnon-virtual-dtor -Woverloaded-virtual -Wimplicit-fallthrough
  -ffp-contract=off)
# Another project's compiler settings give other warnings, and its people cannot act on ours.
if(embedded)
  target_compile_options(logarium_flags INTERFACE -w)
endif()
# A batch includes its files by their whole paths. Messages name them from the top folder all the same,
# and every checkout shares the objects in ccache.
if(LOGARIUM_UNITY)
  target_compile_options(logarium_flags INTERFACE "-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=")
endif()
# g++ 12 at -O2 takes the storage of an empty std::optional or std::variant for uninitialised values
# that are read; clang and the sanitizers watch over the real ones.
target_compile_options(logarium_flags INTERFACE $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
# In tests g++ 12 wants every member of an aggregate. It sees null pointers inside std::ifstream there,
# and inside std::variant in batches; a build without batches looks for them elsewhere. In a batch it
# takes a file's own types for those of a header.
target_compile_options(logarium_flags INTERFACE
  $<$<BOOL:$<TARGET_PROPERTY:LOGARIUM_TEST>>:-Wno-missing-field-initializers>
  $<$<AND:$<BOOL:${LOGARIUM_UNITY}>,$<CXX_COMPILER_ID:GNU>>:-Wno-subobject-linkage>
  $<$<NOT:$<OR:$<BOOL:${LOGARIUM_UNITY}>,$<BOOL:$<TARGET_PROPERTY:LOGARIUM_TEST>>>>:-Wnull-dereference>)
target_compile_definitions(logarium_flags INTERFACE _GLIBCXX_ASSERTIONS)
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
find_package(Boost 1.81 CONFIG REQUIRED)
pkg_check_modules(LZ4 REQUIRED IMPORTED_TARGET liblz4)
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)
pkg_check_modules(XXHASH REQUIRED IMPORTED_TARGET libxxhash)
pkg_check_modules(ISAL REQUIRED IMPORTED_TARGET libisal)
pkg_check_modules(RE2 REQUIRED IMPORTED_TARGET re2)
# The viewer alone needs these; what they cannot build is left out and said.
if(NOT embedded)
  pkg_check_modules(IMGUI IMPORTED_TARGET imgui)
  pkg_check_modules(STB IMPORTED_TARGET stb)
  find_package(glfw3 CONFIG QUIET)
  find_package(OpenGL QUIET)
endif()

# logarium_batches(TARGET FILES...): with LOGARIUM_UNITY, as few batches of equal length as 24 files
# each allow. A batch pays for its headers and their templates once; what stands in the anonymous
# namespaces of one folder therefore needs names of its own.
function(logarium_batches target)
  list(LENGTH ARGN files)
  if(LOGARIUM_UNITY AND files GREATER 1)
    math(EXPR batches "(${files} + 23) / 24")
    math(EXPR length "(${files} + ${batches} - 1) / ${batches}")
    set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE ${length})
  endif()
endfunction()

# logarium_folder(FOLDER LINKS ...): one folder, one target; engine/base becomes engine_base.
# The graph below is the whole design: a folder that is not there yet only passes its links on.
function(logarium_folder folder)
  cmake_parse_arguments(ARG "" "" "LINKS;PRIVATE" ${ARGN})
  string(REPLACE "/" "_" name "${folder}")
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/${folder}/*.cpp")
  list(FILTER sources EXCLUDE REGEX "/(main|small_blocks)\\.cpp$")
  set(links)
  foreach(link IN LISTS ARG_LINKS)
    if(TARGET "${link}" OR NOT link MATCHES "^(engine|sim|viz)_")
      list(APPEND links "${link}")
    endif()
  endforeach()
  if(NOT IS_DIRECTORY "${PROJECT_SOURCE_DIR}/${folder}")
    add_library(${name} INTERFACE)
    target_link_libraries(${name} INTERFACE ${links})
    return()
  endif()
  if(sources)
    add_library(${name} STATIC ${sources})
    logarium_batches(${name} ${sources})
    # The shared library of sim/api is made of these too, and shows nothing but its own header.
    set_target_properties(${name} PROPERTIES POSITION_INDEPENDENT_CODE ON
      CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
    target_link_libraries(${name} PUBLIC logarium_flags ${links} PRIVATE ${ARG_PRIVATE})
  else()
    add_library(${name} INTERFACE)
    target_link_libraries(${name} INTERFACE logarium_flags ${links} ${ARG_PRIVATE})
  endif()
  set_property(GLOBAL APPEND PROPERTY LOGARIUM_FOLDERS ${name})
endfunction()

# ---- the folders, each with what it may include (ARCHITECTURE.md) ------------
logarium_folder(engine/base LINKS fmt::fmt PRIVATE PkgConfig::ISAL PkgConfig::XXHASH)
logarium_folder(engine/config LINKS engine_base)
logarium_folder(engine/protocol LINKS engine_config
  PRIVATE ZLIB::ZLIB PkgConfig::LZ4 Snappy::snappy PkgConfig::ZSTD PkgConfig::RE2)
logarium_folder(engine/rpc LINKS engine_protocol)
logarium_folder(engine/log LINKS engine_protocol)
logarium_folder(engine/raft LINKS engine_log engine_rpc)
logarium_folder(engine/metadata LINKS engine_protocol)
logarium_folder(engine/controller LINKS engine_raft engine_metadata)
logarium_folder(engine/replica LINKS engine_log engine_rpc engine_metadata)
logarium_folder(engine/coordinator LINKS engine_metadata)
logarium_folder(engine/group LINKS engine_coordinator)
logarium_folder(engine/txn LINKS engine_coordinator)
logarium_folder(engine/client LINKS engine_rpc)
logarium_folder(engine/server LINKS engine_controller engine_replica engine_group engine_txn
  engine_client)
logarium_folder(engine/runtime LINKS engine_server engine_client)
logarium_folder(engine/live LINKS engine_runtime PRIVATE Boost::headers Threads::Threads)
logarium_folder(sim/workload LINKS engine_client)
logarium_folder(sim/world LINKS engine_runtime sim_workload)
logarium_folder(sim/checkers LINKS sim_world engine_server)
logarium_folder(sim/scenario LINKS sim_checkers PRIVATE nlohmann_json::nlohmann_json)
logarium_folder(sim/trace LINKS engine_protocol PRIVATE SQLite::SQLite3 nlohmann_json::nlohmann_json)
logarium_folder(sim/run LINKS sim_scenario sim_checkers sim_trace PRIVATE nlohmann_json::nlohmann_json)
logarium_folder(sim/api LINKS sim_run)
logarium_folder(sim/explore LINKS sim_run PRIVATE nlohmann_json::nlohmann_json)
logarium_folder(sim/attach LINKS sim_trace engine_live)
logarium_folder(sim/lab LINKS sim_run engine_live PRIVATE nlohmann_json::nlohmann_json)
logarium_folder(sim/cli LINKS sim_explore sim_run sim_attach sim_lab engine_live
  PRIVATE nlohmann_json::nlohmann_json CLI11::CLI11)

# What our clients tell brokers of themselves (KIP-511).
set_source_files_properties(engine/rpc/versions.cpp PROPERTIES
  COMPILE_DEFINITIONS "LOGARIUM_VERSION=\"${PROJECT_VERSION}\"")

# Asio is compiled once, in engine/live/asio.cpp. g++ 12 sees null pointers in its headers.
target_compile_definitions(engine_live PRIVATE BOOST_ASIO_SEPARATE_COMPILATION)
set_source_files_properties(engine/live/asio.cpp engine/live/loop.cpp engine/live/http_server.cpp PROPERTIES
  COMPILE_OPTIONS "$<$<CXX_COMPILER_ID:GNU>:-Wno-null-dereference>")

if(IMGUI_FOUND AND STB_FOUND)
  logarium_folder(viz/model LINKS sim_run PRIVATE nlohmann_json::nlohmann_json)
  logarium_folder(viz/widgets LINKS viz_model PkgConfig::IMGUI)
  logarium_folder(viz/panels LINKS viz_widgets)
  logarium_folder(viz/app LINKS viz_panels PRIVATE PkgConfig::STB Threads::Threads)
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
if(TARGET sim_trace)
  file(GLOB_RECURSE fingerprinted CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/engine/*.[ch]pp"
    "${PROJECT_SOURCE_DIR}/sim/*.[ch]pp")
  set(fingerprint "${PROJECT_BINARY_DIR}/generated/source_fingerprint.cpp")
  add_custom_command(OUTPUT "${fingerprint}"
    COMMAND ${CMAKE_COMMAND} "-DROOT=${PROJECT_SOURCE_DIR}" "-DOUT=${fingerprint}"
      -P "${PROJECT_SOURCE_DIR}/sim/trace/fingerprint.cmake"
    DEPENDS ${fingerprinted} "${PROJECT_SOURCE_DIR}/sim/trace/fingerprint.cmake")
  target_sources(sim_trace PRIVATE "${fingerprint}")
endif()

if(EXISTS "${PROJECT_SOURCE_DIR}/sim/cli/main.cpp")
  add_executable(logarium sim/cli/main.cpp sim/cli/small_blocks.cpp)
  target_link_libraries(logarium PRIVATE sim_cli CLI11::CLI11 nlohmann_json::nlohmann_json)
  # g++ 12 at -O2 sees null pointers in CLI11's headers.
  set_source_files_properties(sim/cli/main.cpp PROPERTIES
    COMPILE_OPTIONS "$<$<CXX_COMPILER_ID:GNU>:-Wno-null-dereference>")
  target_compile_definitions(logarium PRIVATE LOGARIUM_VERSION="${PROJECT_VERSION}")
endif()

if(TARGET viz_app AND EXISTS "${PROJECT_SOURCE_DIR}/viz/app/main.cpp")
  add_executable(logarium-viewer viz/app/main.cpp)
  target_link_libraries(logarium-viewer PRIVATE viz_app CLI11::CLI11)
  set_source_files_properties(viz/app/main.cpp PROPERTIES
    COMPILE_OPTIONS "$<$<CXX_COMPILER_ID:GNU>:-Wno-null-dereference>")
  target_compile_definitions(logarium-viewer PRIVATE LOGARIUM_VERSION="${PROJECT_VERSION}")
endif()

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
