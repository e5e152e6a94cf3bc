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
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - name: Test
        if: github.event_name == 'push' || github.event_name == 'pull_request'
        run: bash .ci/run
      - name: Test everything
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        run: bash .ci/run -Pfull
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-reports
          path: "**/target/surefire-reports"
