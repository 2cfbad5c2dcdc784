# What `cmake --install` puts in place, and the Debian package that `cpack` makes of the same files.
# Build all targets first: installing builds nothing.
set(CMAKE_SKIP_INSTALL_ALL_DEPENDENCY ON)
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)

# ---- programs, library, scenarios ---------------------------------------------------------------
set_target_properties(logarium PROPERTIES EXPORT_NAME program)
install(TARGETS logarium logarium_library EXPORT logarium_targets
  INCLUDES DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}")
if(TARGET logarium-viewer)
  install(TARGETS logarium-viewer)
endif()
install(DIRECTORY "${PROJECT_SOURCE_DIR}/sim/api/include/" DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}")
install(DIRECTORY "${PROJECT_SOURCE_DIR}/scenarios" DESTINATION "${CMAKE_INSTALL_DATADIR}/logarium"
  FILES_MATCHING PATTERN "*.json")

# ---- for find_package(logarium) -----------------------------------------------------------------
set(config_folder "${CMAKE_INSTALL_LIBDIR}/cmake/logarium")
set(generated "${PROJECT_BINARY_DIR}/generated")
set(LOGARIUM_SCENARIOS "${CMAKE_INSTALL_DATADIR}/logarium/scenarios")
configure_package_config_file("${PROJECT_SOURCE_DIR}/sim/api/logariumConfig.cmake.in"
  "${generated}/logariumConfig.cmake" INSTALL_DESTINATION "${config_folder}"
  PATH_VARS LOGARIUM_SCENARIOS)
write_basic_package_version_file("${generated}/logariumConfigVersion.cmake"
  COMPATIBILITY AnyNewerVersion)
install(EXPORT logarium_targets NAMESPACE logarium:: FILE logariumTargets.cmake
  DESTINATION "${config_folder}")
install(FILES "${generated}/logariumConfig.cmake" "${generated}/logariumConfigVersion.cmake"
  "${PROJECT_SOURCE_DIR}/sim/api/scenario_test.cmake" DESTINATION "${config_folder}")

# ---- manual pages, licence, changelogs ----------------------------------------------------------
# A package made on one release of a distribution is for that release, as its version says.
set(release 1)
if(EXISTS /etc/os-release)
  file(STRINGS /etc/os-release id REGEX "^ID=")
  file(STRINGS /etc/os-release version REGEX "^VERSION_ID=")
  string(REGEX REPLACE "(VERSION_)?ID=|\"" "" system "${id}${version}")
  set(release "1~${system}")
endif()
set(maintainer "Logarium <logarium@localhost>")
if(DEFINED ENV{DEBEMAIL})
  set(maintainer "$ENV{DEBFULLNAME} <$ENV{DEBEMAIL}>")
endif()
string(TIMESTAMP built "%a, %d %b %Y %H:%M:%S +0000" UTC)
file(WRITE "${generated}/changelog.Debian" "logarium (${PROJECT_VERSION}-${release}) unstable; "
  "urgency=medium\n\n  * Built from its sources. What is new: changelog.gz\n\n"
  " -- ${maintainer}  ${built}\n")
install(FILES "${CMAKE_CURRENT_LIST_DIR}/copyright" "${generated}/changelog.Debian"
  DESTINATION "${CMAKE_INSTALL_DOCDIR}")
install(FILES "${PROJECT_SOURCE_DIR}/CHANGELOG.md" DESTINATION "${CMAKE_INSTALL_DOCDIR}"
  RENAME changelog)
install(DIRECTORY "${PROJECT_SOURCE_DIR}/docs/" DESTINATION "${CMAKE_INSTALL_DOCDIR}"
  FILES_MATCHING PATTERN "*.md" PATTERN "examples" EXCLUDE PATTERN "package" EXCLUDE)
install(CODE "
  set(there \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}\")
  set(pages \"\${there}/${CMAKE_INSTALL_MANDIR}/man1\")
  execute_process(COMMAND_ERROR_IS_FATAL ANY COMMAND \"\${CMAKE_COMMAND}\"
    \"-DPROGRAM=\${there}/${CMAKE_INSTALL_BINDIR}/logarium\" \"-DPROJECT_VERSION=${PROJECT_VERSION}\"
    \"-DSCENARIOS=\${CMAKE_INSTALL_PREFIX}/${LOGARIUM_SCENARIOS}\"
    \"-DDOCUMENTS=\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_DOCDIR}\"
    \"-DPAGE=${CMAKE_CURRENT_LIST_DIR}/logarium.1\" \"-DOUT=\${pages}/logarium.1\"
    -P \"${CMAKE_CURRENT_LIST_DIR}/manual_page.cmake\")
  execute_process(COMMAND_ERROR_IS_FATAL ANY COMMAND gzip -9nf \"\${pages}/logarium.1\"
    \"\${there}/${CMAKE_INSTALL_DOCDIR}/changelog\"
    \"\${there}/${CMAKE_INSTALL_DOCDIR}/changelog.Debian\")
  file(CREATE_LINK logarium.1.gz \"\${pages}/logarium-viewer.1.gz\" SYMBOLIC)")

# ---- the package --------------------------------------------------------------------------------
set(CPACK_GENERATOR DEB)
set(CPACK_VERBATIM_VARIABLES ON)
set(CPACK_STRIP_FILES ON)
set(CPACK_PACKAGE_NAME logarium)
set(CPACK_PACKAGE_VENDOR Logarium)
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "simulation and test harness for Kafka-compatible log clusters")
set(CPACK_DEBIAN_PACKAGE_DESCRIPTION "Runs a cluster and its clients in a deterministic simulation, \
injects faults, and says whether an acknowledged record was lost, and why. The same brokers run on \
real sockets, too. With a viewer, a library of scenarios, and a C++ library for tests.")
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_RELEASE "${release}")
set(CPACK_DEBIAN_PACKAGE_MAINTAINER "${maintainer}")
set(CPACK_DEBIAN_PACKAGE_SECTION devel)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
if(TARGET logarium-viewer)
  set(CPACK_DEBIAN_PACKAGE_DEPENDS "fonts-dejavu-core, fonts-inter, fonts-jetbrains-mono")
endif()
include(CPack)
