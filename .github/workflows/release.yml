name: Release checks

on:
  schedule:
    - cron: '17 3 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  parts:
    name: List the parts
    runs-on: ubuntu-latest
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        run: echo "names=$(.ci/release --list | jq --compact-output --raw-input --null-input '[inputs]')" >>"$GITHUB_OUTPUT"

  release:
    name: ${{ matrix.part }}
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    runs-on: ubuntu-latest
    timeout-minutes: 60
    # The script expects root on Debian.
    container:
      image: gcc:16-trixie
      options: --privileged --init --shm-size 2g
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/toolchains
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: .ci/release ${{ matrix.part }}

  verdicts:
    name: Wrong verdicts on generated services
    runs-on: ubuntu-latest
    timeout-minutes: 300
    container:
      image: gcc:16-trixie
      options: --privileged --init --shm-size 2g
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/toolchains
      - name: Install servers and packages
        run: source .ci/steps.sh && install_from_debian && install_from_npm
      - name: Choose seeds that no earlier night has tried
        run: echo "FIRST=$((GITHUB_RUN_NUMBER * 1000))" >>"$GITHUB_ENV"
      - name: Check some of the labels
        run: npm run verdicts -- --hammer "$FIRST..$((FIRST + 59))" --out .skerry/hammer
      - name: Measure the rates
        run: npm run verdicts -- "$FIRST..$((FIRST + 299))" --jobs "$(nproc)" --reduce --out .skerry/verdicts
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: wrong-verdicts
          include-hidden-files: true
          path: |
            .skerry/hammer/services
            .skerry/verdicts/services
            .skerry/verdicts/results.jsonl
