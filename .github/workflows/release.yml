name: Release checks

on:
  schedule:
    - cron: '17 3 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  release:
    name: More seeds, versions and servers, and the site
    runs-on: ubuntu-latest
    timeout-minutes: 180
    # The script expects root on Debian.
    container:
      image: node:20-bookworm
      options: --privileged --init --shm-size 2g
    steps:
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: npm install --global npm@11
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/release
