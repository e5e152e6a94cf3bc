name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  tiers:
    name: ${{ matrix.name }}
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    strategy:
      fail-fast: false
      matrix:
        # The first job and the parts together run every test but the repetitions, which the nightly job adds.
        include:
          - {name: guards, arguments: ""}
          - {name: rest-1, arguments: rest 1/4}
          - {name: rest-2, arguments: rest 2/4}
          - {name: rest-3, arguments: rest 3/4}
          - {name: rest-4, arguments: rest 4/4}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/tools
      - run: bash .ci/run ${{ matrix.arguments }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-reports-${{ matrix.name }}
          path: "**/target/*-reports"

  cratedb:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        version: ["5.7.6", "6.4.3"]
    env:
      CRATEDB_URL: http://127.0.0.1:4200
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/tools
      # A single node skips the checks of the host's limits. The runner's disk may be fuller than CrateDB allows.
      - name: Start CrateDB
        run: |
          docker run --detach --name cratedb --publish 127.0.0.1:4200:4200 --env CRATE_HEAP_SIZE=2g crate/crate:${{ matrix.version }} \
            -Cdiscovery.type=single-node -Cudc.enabled=false -Ccluster.routing.allocation.disk.threshold_enabled=false
          curl --fail --silent --retry 60 --retry-delay 2 --retry-all-errors "$CRATEDB_URL"
      - run: ./try crate
      - run: docker logs cratedb
        if: failure()
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-reports-cratedb-${{ matrix.version }}
          path: "**/target/*-reports"

  full:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/tools
      # RolloutTest runs its pods in user namespaces.
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: bash .ci/run -Pfull
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-reports-full
          path: "**/target/*-reports"
