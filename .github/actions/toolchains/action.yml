name: Toolchains
description: Adds the other languages that skerry is tested with to a container that has GCC.
runs:
  using: composite
  steps:
    - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      shell: bash
    - uses: actions/setup-node@v7
      with: { node-version: 26 }
    - uses: actions/setup-go@v7
      with: { go-version: '1.27', cache: false }
    - uses: actions/setup-python@v7
      with: { python-version: '3.15' }
    - uses: actions/setup-java@v6
      with: { distribution: temurin, java-version: 25 }
    - uses: dtolnay/rust-toolchain@master
      with: { toolchain: '1.100' }
