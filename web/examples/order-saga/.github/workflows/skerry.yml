name: skerry
on: [push, pull_request]
permissions: { contents: read }
jobs:
  skerry:
    runs-on: ubuntu-latest
    container: gcc:16-trixie # skerry compiles a small library for the database servers
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      # skerry starts its own servers, so it needs their binaries rather than service containers.
      - run: apt-get update && apt-get install -y postgresql redis-server
      # This needs package-lock.json and skerry's tarball in the repository. See README.md.
      - run: npm ci
      - run: npm test -- --reporter default --reporter github
      - uses: actions/upload-artifact@v7
        if: failure()
        with: { name: failures, path: .skerry/failures, include-hidden-files: true }
