import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { plainExports } from './test/plain-exports.ts';
import { SkippedReporter } from './test/skipped-reporter.ts';

const isLong = process.env.SKERRY_LONG === '1';
const isRelease = process.env.SKERRY_RELEASE === '1';

/**
 * Tests that start the built program, real servers or other slow processes, and long searches, the slowest first. They
 * run with `SKERRY_PROGRAMS=1`, or if the command names them. The very first searches the whole heap, which is still small then.
 */
const programs = [
  'test/packages/routes.test.ts',
  'test/reports/docs.test.ts',
  'test/package.test.ts',
  'test/packages/',
  'test/determinism/versions.test.ts',
  'test/pages/',
  'test/project/migrations.test.ts',
  'test/cli/',
  'test/learn/',
  'test/testing/pools.test.ts',
  'test/testing/endless.test.ts',
  'test/protocols/real-hosts.test.ts',
  'test/determinism/process.test.ts',
  'test/runner/sweep-workers.test.ts',
  'test/process/maelstrom.test.ts',
  'test/reports/counterexamples.test.ts',
  'test/protocols/raft/properties.test.ts',
  'test/scenario/fuzz.test.ts',
  'test/services/machines.test.ts',
  'test/services/inside-stores.test.ts',
  'test/services/server.test.ts',
  'test/services/changes.test.ts',
  'test/services/real-machine.test.ts',
  'test/services/volatile-functions.test.ts',
  'test/http/serial-equivalence.test.ts',
  'test/http/races.test.ts',
  'test/http/load.test.ts',
  'test/http/caches.test.ts',
  'test/http/verdicts/',
  'test/http/models.test.ts',
  'test/http/clusters.test.ts',
  'test/functions/',
  'test/http/servers/mock.test.ts',
  'test/runner/explore.test.ts',
  'test/runner/mutation.test.ts',
  'test/runner/report-file.test.ts',
  'test/search/shrink.test.ts',
  'test/testing/check.test.ts',
  'test/testing/collide.test.ts',
  'test/testing/fast-check.test.ts',
  'test/world/nemesis.test.ts',
  'test/run/vacuity.test.ts',
  'test/testing/simulate.test.ts',
  'test/protocols/raft/raft.test.ts',
  'test/run/settings/draw.test.ts',
  'test/scenario/mixed.test.ts',
  'test/search/permissions.test.ts',
  'test/run/read-back.test.ts',
  'test/run/data-invariants.test.ts',
  'test/exports.test.ts',
  'test/platforms/engines.test.ts',
  'test/reports/commands.test.ts',
  'test/search/aimed.test.ts',
  'test/process/conformance.test.ts',
  'test/process/net.test.ts',
  'test/process/network.test.ts',
  'test/process/child-processes.test.ts',
  'test/http/findings.test.ts',
  'test/http/cases.test.ts',
  'test/http/sign-in.test.ts',
  'test/services/date.test.ts',
  'test/http/servers/outside-hosts.test.ts',
  'test/http/servers/shutdown.test.ts',
  'test/runner/coverage.test.ts',
  'test/runner/run-memory.test.ts',
  'test/search/evidence.test.ts',
  'test/contract/node.test.ts',
  'test/protocols/*/*sockets.test.ts',
  'test/zoo/correct.test.ts',
  'test/zoo/known-bad.test.ts',
  'test/zoo/shrunk.test.ts',
];
/** These only run for a release, or if the command names them. `SKERRY_LONG=1` adds those of the zoo. */
const forReleases = [
  'test/site.test.ts',
  'test/cli/starter.test.ts',
  'test/check/models/references.test.ts',
  'test/protocols/transactions/crashes.test.ts',
  ...['faults', 'pins', 'saved-failures', 'swarm', 'syncs'].map((name) => `test/zoo/${name}.test.ts`),
];
/** `npm run check` runs these, which only read the source code. */
const houseRules = ['test/house.test.ts', 'test/house/'];
const onlyPrograms = process.env.SKERRY_PROGRAMS === '1';
const named = process.argv.slice(2).filter((word) => word.startsWith('test/'));
/** Naming a folder above them is not enough, except for `test/zoo` and for patterns. */
const isNamed = (path: string) =>
  named.some(
    (word) =>
      word.startsWith(path.replace(/(\/\*.*|\/|\.test\.ts)$/, '')) ||
      (/^test\/zoo\/?$/.test(word) && path.startsWith(word)),
  );
const patternsOf = (paths: readonly string[]) => paths.map((path) => path.replace(/\/$/, '/**/*.test.ts'));

/** In a fresh checkout, vitest would start with the largest files, and one processor would be idle in the end. */
class SlowestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const slowest = [...programs, ''];
    const rank = ({ moduleId }: TestSpecification) =>
      slowest.findIndex((path) => moduleId.includes(`/${path}`));
    return (await super.sort(files)).sort((left, right) => rank(left) - rank(right));
  }
}

const leftOut =
  onlyPrograms || isLong || named.length > 0
    ? undefined
    : 'slow tests (npm run test:programs), the architecture (npm run check), further seeds and versions (.ci/release)';

const others = [
  ...(onlyPrograms || isRelease ? [] : programs),
  ...(isRelease ? [] : forReleases),
  ...houseRules,
].filter((path) => !(isLong && path.startsWith('test/zoo/')));

export default defineConfig({
  plugins: [plainExports],
  test: {
    include: patternsOf(onlyPrograms ? programs : ['test/']),
    exclude: [
      'test/**/fixtures/**',
      '**/node_modules/**',
      ...patternsOf(others.filter((path) => !isNamed(path))),
    ],
    setupFiles: ['test/fixed-seed.ts', ...(isLong ? [] : ['test/one-processor.cjs'])],
    // Not threads: a simulation drains the microtask queue of a main thread, and replaces globals while it does.
    pool: 'forks',
    // Most runs then end before their objects have to be moved to the old generation.
    execArgv: ['--min-semi-space-size=64', '--max-semi-space-size=64'],
    // Files share the modules of a process: no module keeps state, and loading them again takes a third of the time.
    isolate: false,
    server: { deps: { external: [/\/dist\/[^/]+\.js$/] } },
    // Otherwise every run compiles a thousand files again.
    experimental: { fsModuleCache: true },
    // The default leaves one processor idle, which is half of a machine of two.
    maxWorkers: availableParallelism(),
    sequence: { sequencer: SlowestFirst },
    // Long enough for a busy machine.
    testTimeout: isLong ? 60 * 60_000 : 120_000,
    hookTimeout: 120_000,
    expect: { poll: { timeout: 20_000 } },
    // Prints failures and a summary, and what a test logs only if it fails.
    reporters: ['minimal', new SkippedReporter(leftOut)],
    env: { TZ: 'UTC' },
  },
});
