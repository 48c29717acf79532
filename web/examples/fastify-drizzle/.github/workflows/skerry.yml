name: skerry
on: [push, pull_request]
permissions: { contents: read }
jobs:
  skerry:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with: { node-version: 26, cache: npm }
      # skerry starts its own servers, so it needs their binaries rather than service containers.
      - run: sudo apt-get update && sudo apt-get install -y postgresql gcc libc6-dev
      # This needs package-lock.json and skerry's tarball in the repository. See README.md.
      - run: npm ci
      - run: npm test -- --reporter default --reporter github
      - uses: actions/upload-artifact@v4
        if: failure()
        with: { name: failures, path: .skerry/failures, include-hidden-files: true }
