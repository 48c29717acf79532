import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { plainExports } from './test/plain-exports.ts';
import { shortLivedForks } from './test/short-lived-forks.ts';
import { SkippedReporter } from './test/skipped-reporter.ts';
import { slowestReporter } from './test/slowest-reporter.ts';
import { v8Flags } from './test/v8-flags.ts';

const isLong = process.env.SKERRY_LONG === '1';
const isRelease = process.env.SKERRY_RELEASE === '1';

/**
 * Each folder of `test` is a layer, and `npm test -- test/engine` runs all of one. A plain `npm test` leaves out the files whose names say
 * that they are slow: they start the built program or real servers, or search for long. `npm run test:slow` runs only those.
 */
const slow = '{test,*/test}/**/*.slow.test.ts';
const onlySlow = process.env.SKERRY_SLOW === '1';
const named = process.argv.slice(2).filter((word) => /^(\w+\/)?test\//.test(word));
const onlyFast = !onlySlow && !isRelease && !isLong && named.length === 0;

/** These only run if the command names them. Naming a folder above them is not enough. */
const onRequest = [
  // `npm run check` runs the rules about the source code.
  'test/house',
  // It needs `npm run site`.
  'test/site',
  // It fetches the modules of other projects, and takes minutes.
  'test/programs/go/products',
  // It needs ZooKeeper and etcd, and takes minutes.
  'test/programs/linux/products',
  // It needs thousands of seeds, which `npm run test:long` has.
  ...(isLong ? [] : ['test/zoo/correct.slow']),
].filter((path) => !named.some((word) => word.startsWith(path)));

/**
 * The layers with the longest files start first, so that no processor is idle in the end. The tests of routes search the whole heap, which
 * is still small then.
 */
const first = ['packages/routes', 'reports/docs', 'package', 'programs/go/', 'init/', 'cli/', 'zoo/'];
/** Playwright enables async hooks for good, which slows down every later simulation in its process. */
const last = ['sweep/pages/', 'page/', 'cli/play', 'site'];

class SlowestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification) => {
      const isAt = (path: string) => moduleId.includes(`/test/${path}`);
      return last.some(isAt) ? first.length + 1 : [...first, ''].findIndex(isAt);
    };
    return (await super.sort(files)).sort((left, right) => rank(left) - rank(right));
  }
}

const leftOut = onlyFast
  ? 'slow tests (npm run test:slow), the architecture (npm run check), further seeds and servers (.ci/release)'
  : undefined;

export default defineConfig({
  plugins: [plainExports],
  test: {
    include: [onlySlow ? slow : '{test,*/test}/**/*.test.ts'],
    exclude: [
      '**/test/**/fixtures/**',
      '**/node_modules/**',
      ...onRequest.flatMap((path) => [`${path}.test.ts`, `${path}/**`]),
      ...(onlyFast ? [slow] : []),
    ],
    setupFiles: ['test/fixed-seed.ts', 'test/load-esbuild.ts', ...(isLong ? [] : ['test/one-processor.cjs'])],
    // Not threads: a simulation drains the microtask queue of a main thread, and replaces globals while it does.
    pool: shortLivedForks,
    execArgv: [...v8Flags],
    // Files share the modules of a process: no module keeps state, and loading them again takes a third of the time.
    isolate: false,
    server: { deps: { external: [/\/dist\/[^/]+\.js$/] } },
    // Otherwise every run compiles a thousand files again.
    fsModuleCache: true,
    // The default leaves one processor idle, which is half of a machine of two.
    maxWorkers: availableParallelism(),
    sequence: { sequencer: SlowestFirst },
    // Long enough for a busy machine.
    testTimeout: isLong ? 60 * 60_000 : 300_000,
    hookTimeout: 120_000,
    expect: { poll: { timeout: 20_000 } },
    // Prints failures and a summary, and what a test logs only if it fails.
    reporters: ['minimal', new SkippedReporter(leftOut), ...(process.env.CI ? [slowestReporter] : [])],
    env: { TZ: 'UTC' },
  },
});
