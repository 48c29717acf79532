name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  everything:
    name: Tests on Linux
    runs-on: ubuntu-latest
    timeout-minutes: 75
    # The script expects root on Debian, and the tests in which `init` watches a command create namespaces and mounts.
    container:
      image: gcc:16-trixie
      options: --privileged --init --shm-size 2g
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/toolchains
      - run: .ci/run

  smoke:
    name: The packed package on ${{ matrix.os }}
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, ubuntu-24.04-arm, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      - run: npm run smoke
      - name: Build the container, and run it on a project that was installed for a Mac
        if: runner.os == 'Linux'
        run: npm run smoke -- --docker
