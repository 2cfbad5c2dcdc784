# The two tiers of CI; docs/reference/ci.md describes them.
name: CI

on:
  push:
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

env:
  CCACHE_DIR: /var/cache/logarium-ci/ccache
  CCACHE_MAXSIZE: 400M
  XDG_CACHE_HOME: /var/cache/logarium-ci

jobs:
  first-tier:
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init
    timeout-minutes: 45
    steps:
      # Without git the checkout has no history.
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git curl bzip2
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/toolchain
      - uses: actions/cache@v4
        with:
          path: |
            /var/cache/logarium-ci/ccache
            /var/cache/logarium-ci/logarium
          key: first-tier-${{ github.sha }}
          restore-keys: first-tier-
      - name: .ci/run
        env:
          # A push to main may hold several commits. Elsewhere the base is the merge base with main.
          BEFORE: ${{ github.ref == 'refs/heads/main' && github.event.before || '' }}
        run: |
          git config --global --add safe.directory "$PWD"
          CI_BASE=$(git rev-parse --verify -q "$BEFORE^{commit}" || true) .ci/run

  parts:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        run: echo "names=$(.ci/full --list | jq -Rnc '[inputs]')" >>"$GITHUB_OUTPUT"

  second-tier:
    needs: parts
    name: ${{ matrix.part }}
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init
    timeout-minutes: 40
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git curl bzip2
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/toolchain
      - uses: actions/cache@v4
        with:
          path: |
            /var/cache/logarium-ci/ccache
            /var/cache/logarium-ci/logarium
          key: ${{ matrix.part }}.${{ github.sha }}
          restore-keys: |
            ${{ matrix.part }}.
            first-tier-
      - uses: actions/setup-java@v4
        with: { distribution: temurin, java-version: "25" }
      - uses: stCarolas/setup-maven@v5
        with: { maven-version: 3.10.3 }
      - uses: actions/setup-go@v5
        with: { go-version: "1.27", cache: false }
      - uses: actions/setup-node@v4
        with: { node-version: "26" }
      - name: .ci/full ${{ matrix.part }}
        env:
          PART: ${{ matrix.part }}
        # clang-tidy checks the changes of the last day.
        run: |
          git config --global --add safe.directory "$PWD"
          CI_BASE=$(git rev-list -1 --first-parent --before='25 hours ago' HEAD) .ci/full "$PART"
