# A workflow for GitHub Actions: copy it to .github/workflows.
name: sweep
on:
  schedule: [{ cron: '0 1 * * *' }]
  workflow_dispatch:
permissions: { contents: read, issues: write }
env:
  SKERRY_ENGINE: installed # use the real databases, even if the scenario was written on a Mac
jobs:
  run:
    runs-on: ubuntu-latest
    container: gcc:16-trixie # skerry compiles a small library for the database servers
    strategy:
      fail-fast: false
      matrix: { shard: [1, 2, 3, 4, 5, 6, 7, 8] }
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - name: Install Postgres and Redis
        run: apt-get update && apt-get install -y postgresql redis-server
      - run: npm ci
      # Replace "scenarios" with your scenario file or folder, such as skerry.yaml.
      - run: >
          npx skerry run scenarios --seeds ${{ github.run_number }}00000..${{ github.run_number }}99999
          --shard ${{ matrix.shard }}/8 --budget 5h --reporter default --reporter json:report-${{ matrix.shard }}.json
        continue-on-error: true # The merge job decides whether the sweep passes.
      - uses: actions/upload-artifact@v7
        with: { name: 'report-${{ matrix.shard }}', path: report-*.json }
  merge:
    needs: run
    if: always()
    runs-on: ubuntu-latest
    container: gcc:16-trixie # skerry compiles a small library for the database servers
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - name: Install Postgres and Redis
        run: apt-get update && apt-get install -y postgresql redis-server
      - run: npm ci
      - uses: actions/download-artifact@v8
        with: { pattern: report-*, merge-multiple: true, path: reports }
      - run: >
          npx skerry merge reports/*.json --reporter default --reporter github --reporter html:sweep.html
          --reporter json:sweep.json --reporter "markdown:$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v7
        if: always()
        with: { name: sweep, path: "sweep.*\n.skerry/failures", include-hidden-files: true }
      - uses: actions/github-script@v9
        if: always()
        with:
          script: |
            const { groups } = JSON.parse(require('fs').readFileSync('sweep.json', 'utf8'));
            const labels = ['skerry'];
            const { data: open } = await github.rest.issues.listForRepo({ ...context.repo, labels, per_page: 100 });
            for (const { title, state, seeds, example } of groups) {
              if (state !== 'new' || open.some((issue) => issue.title === title)) continue;
              const body = `${seeds} seeds, for example seed ${example.seed} of ${example.scenario}. The artifact "sweep" of
              run ${context.runId} explains it, and contains the file for \`${example.replay}\`.`;
              await github.rest.issues.create({ ...context.repo, title, body, labels });
            }
