import { availableParallelism } from 'node:os';
import { posix } from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { plainExports } from './test/plain-exports.ts';
import { SkippedReporter } from './test/skipped-reporter.ts';
import { v8Flags } from './test/v8-flags.ts';

const isLong = process.env.SKERRY_LONG === '1';
const isRelease = process.env.SKERRY_RELEASE === '1';

const testsIn = (folder: string, names: string): string[] =>
  names.split(' ').map((name) => `${posix.join('test', folder, name)}.test.ts`);

/**
 * Tests that start the built program, real servers or other slow processes, and long searches, the slowest first. They
 * run with `SKERRY_PROGRAMS=1`, or if the command names any tests. The very first searches the whole heap, which is still small then.
 */
const programs = [
  'test/packages/routes.test.ts',
  'test/reports/docs.test.ts',
  'test/package.test.ts',
  'test/programs/go/',
  'test/init/learn/',
  'test/packages/',
  'test/cli/',
  ...testsIn('zoo', 'known-bad correct causes shrunk minimal regressions planted'),
  ...testsIn('zoo', 'faults pins saved-failures swarm syncs'),
  'test/web/http/verdicts/',
  'test/web/http/servers/',
  'test/generated-services/services.test.ts',
  'test/programs/functions/',
  'test/programs/databases/',
  'test/testing/',
  ...testsIn('web/http', 'load caches races serial-equivalence cases findings sign-in functions logins'),
  ...testsIn('web/http', 'models clusters cluster-nodes hung-requests'),
  ...testsIn('web/races', 'benches preview-workers recovery/drafts'),
  ...testsIn(
    'programs/process',
    'maelstrom conformance net network child-processes unsupported machines tls',
  ),
  ...testsIn('programs/process', 'project orders tasks modules mocks runtime'),
  ...testsIn('determinism', 'plans versions process'),
  ...testsIn('reports', 'counterexamples crashes commands shrunk'),
  ...testsIn('sweep/runner', 'sweep-workers explore mutation report-file coverage run-memory'),
  ...testsIn('engine/search', 'shrink permissions aimed evidence strategies steps partial-cuts'),
  ...testsIn('protocols', 'real-hosts raft/properties raft/raft replication/compression */*sockets'),
  ...testsIn('protocols', 'events/crashes placement/placement replication/cap'),
  ...testsIn('engine/run', 'vacuity settings/draw settings/alternatives read-back data-invariants'),
  ...testsIn('engine/scenario', 'fuzz mixed'),
  ...testsIn('.', 'sweep/load/migrations engine/world/nemesis sweep/findings/triage'),
  ...testsIn('.', 'sandbox/threads/workers platform/engines'),
  ...testsIn('.', 'contract/node probes/node exports programs/commands engine/world/determinism'),
  ...testsIn('.', 'check/models/references protocols/transactions/crashes'),
  'test/sweep/pages/',
];
/** Playwright enables async hooks for good, which slows down every later simulation in its process. So these run last. */
const inBrowser = ['test/sweep/pages/', 'test/cli/play.test.ts', 'test/site.test.ts'];
/** `npm run check` runs these, which only read the source code. */
const houseRules = ['test/house.test.ts', 'test/house/'];
const onlyPrograms = process.env.SKERRY_PROGRAMS === '1';
const named = process.argv.slice(2).filter((word) => word.startsWith('test/'));
/** Naming a folder above a file is not enough. */
const isNamed = (path: string) => named.some((word) => word.startsWith(path.replace(/(\/|\.test\.ts)$/, '')));
const patternsOf = (paths: readonly string[]) => paths.map((path) => path.replace(/\/$/, '/**/*.test.ts'));

/** In a fresh checkout, vitest would start with the largest files, and one processor would be idle in the end. */
class SlowestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const slowest = [...programs, ''];
    const rank = ({ moduleId }: TestSpecification) => {
      const isAt = (path: string) => moduleId.includes(`/${path}`);
      return inBrowser.some(isAt) ? slowest.length : slowest.findIndex(isAt);
    };
    return (await super.sort(files)).sort((left, right) => rank(left) - rank(right));
  }
}

const leftOut =
  onlyPrograms || isRelease || isLong || named.length > 0
    ? undefined
    : 'slow tests (npm run test:programs), the architecture (npm run check), further seeds and versions (.ci/release)';

const others = [
  ...(onlyPrograms || isRelease || isLong || named.length > 0 ? [] : programs),
  // It needs `npm run site`.
  'test/site.test.ts',
  // It needs the sources of other projects.
  'test/programs/go/products.test.ts',
  ...houseRules,
];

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
    execArgv: [...v8Flags],
    // Files share the modules of a process: no module keeps state, and loading them again takes a third of the time.
    isolate: false,
    server: { deps: { external: [/\/dist\/[^/]+\.js$/] } },
    // Otherwise every run compiles a thousand files again.
    experimental: { fsModuleCache: true },
    // The default leaves one processor idle, which is half of a machine of two.
    maxWorkers: availableParallelism(),
    sequence: { sequencer: SlowestFirst },
    // Long enough for a busy machine.
    testTimeout: isLong ? 60 * 60_000 : 300_000,
    hookTimeout: 120_000,
    expect: { poll: { timeout: 20_000 } },
    // Prints failures and a summary, and what a test logs only if it fails.
    reporters: ['minimal', new SkippedReporter(leftOut)],
    env: { TZ: 'UTC' },
  },
});
