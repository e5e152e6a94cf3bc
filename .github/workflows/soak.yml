# The long and random tests, which no other workflow runs. docs/development/testing.md describes them.
name: Soak

on:
  schedule:
    - cron: "43 3 * * 6"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  soak:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        # Each command repeats its job on your machine, with the SEED that the log shows.
        include:
          - {name: anything, command: ./bench/soak anything --seed "$SEED" --minutes 60}
          - {name: anything-in-a-cluster, command: ./bench/soak anything --seed "$SEED" --minutes 30 --instances 3}
          - {name: cluster-nats, command: ./bench/soak cluster --seed "$SEED" --minutes 15 --sink nats}
          - {name: cluster-postgres, command: ./bench/soak cluster --seed "$SEED" --minutes 15 --sink postgres}
          - {name: copy-kill, command: ./bench/soak copy-kill --rounds 30}
          - {name: stall-and-idle, command: ./bench/soak stall && ./bench/soak idle}
          - {name: leaks, command: ./bench/soak leaks}
          - {name: simulate, command: ./bench/soak simulate --minutes 20}
          - {name: connect, command: ./bench/soak workers --minutes 15 && ./bench/soak change-over}
          - {name: shake-quick, command: ./try shake 3 verify}
          - {name: shake-guards, command: ./try shake 1 verify -Pguards -Dtest.fork.seconds=0}
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    env:
      # A run tries consecutive seeds, so the first seeds of two runs lie a thousand apart.
      SEED: ${{ github.run_number }}000
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/tools
      - run: ${{ matrix.command }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-reports-${{ matrix.name }}
          path: "**/target/*-reports"

  faults:
    strategy:
      fail-fast: false
      matrix:
        target: [iceberg, kafka, mongodb, nats, opensearch, postgres, sqlite, stdout]
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/tools
      - run: ./bench/soak faults ${{ matrix.target }} -Dfaults.cover=true -Dfaults.seed=${{ github.run_number }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-reports-faults-${{ matrix.target }}
          path: "**/target/*-reports"

  # MongoDB changes these files, and the manual tells users to run them.
  conformance:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/tools
      - run: git clone --depth 1 https://github.com/mongodb/specifications "$RUNNER_TEMP/specifications"
      - run: ./millrace conformance retryable-writes --tests "$RUNNER_TEMP/specifications/source/retryable-writes/tests/unified"
