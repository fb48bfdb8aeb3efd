name: CI

on:
  push:
    branches: [main]
  pull_request:
  # The long level runs every night, and on request.
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        # ".ci/run long" runs "mvn verify -Plong".
        part: ${{ fromJSON((github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '["long"]' || '["verify", "unit", "failover", "kafka", "rest"]') }}
    runs-on: ubuntu-latest
    # .ci/run installs Debian's packages as root, and its tests create namespaces and mounts. The init process reaps killed nodes.
    container:
      image: debian:trixie
      options: --privileged --init
    steps:
      - run: apt-get update -qq && apt-get install -y -qq git ca-certificates procps
      # The long level builds the last release from git's history.
      - uses: actions/checkout@v4
        with:
          fetch-depth: ${{ matrix.part == 'long' && '0' || '1' }}
      # The workspace belongs to the runner's user, and the steps run as root.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/cache@v4
        with:
          path: /root/.m2/repository
          key: maven-${{ matrix.part }}-${{ hashFiles('**/pom.xml') }}
          restore-keys: maven-
      - uses: mamba-org/setup-micromamba@v2
      - run: bash .ci/run ${{ matrix.part }}
        timeout-minutes: ${{ matrix.part == 'long' && 180 || 45 }}
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: test-times-${{ matrix.part }}
          path: target/test-times
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-output-${{ matrix.part }}
          path: |
            target/ci
            **/target/**/test-output
