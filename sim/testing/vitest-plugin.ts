/**
 * `skerry/vitest-plugin` prepares Vitest for simulations, and tells it which files the scenarios of each test load.
 *
 * @module skerry/vitest-plugin
 */

import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Plugin } from 'vitest/config';
import type { Vitest } from 'vitest/node';
import { runsFromSource } from '../platform/installation.ts';
import { withSlashes } from '../platform/paths.ts';
import { inputsByCaller, inputsVariable, listFolder, readInputs } from './input-lists.ts';

const ownFolder = fileURLToPath(new URL('.', import.meta.url));
const wrappers = fileURLToPath(new URL(runsFromSource ? 'wrappers.ts' : 'wrappers.js', import.meta.url));
const timeoutMs = 60_000;
const importOfSkerry = /["']skerry(\/sim|\/vitest|\/fast-check|\/web)?["']/;

/**
 * Wraps timers, clocks and random numbers before any library can copy them, and raises the timeout of tests to a minute unless you set one.
 *
 * It also makes watch mode, `vitest related` and `vitest --changed` run a test when a file has changed that one of its scenarios loads: a
 * scenario file, a protocol, or the source of a program.
 *
 * The files are learnt while tests run, and kept in `.skerry/test-inputs`. Files that a program merely reads, and those that set up a database, are not among them. A test that has not run since it was edited counts as related to every file.
 *
 * @example
 * import { skerry } from 'skerry/vitest-plugin';
 *
 * export default { plugins: [skerry()] };
 */
export function skerry(): Plugin {
  let runner: Vitest | undefined;
  /** Whether a module calls skerry, but has not told its inputs yet, in a run that selects tests by changed files. */
  const isUnknownCaller = (code: string, id: string): boolean =>
    runner?.config.related !== undefined &&
    importOfSkerry.test(code) &&
    // Vitest also transforms skerry itself, if that is linked rather than installed.
    !resolve(id).startsWith(ownFolder) &&
    readInputs(folderOf(runner), id) === undefined;
  return {
    name: 'skerry',
    config: ({ test }) => ({ test: { testTimeout: test?.testTimeout ?? timeoutMs } }),
    configureVitest({ vitest, project, defineCacheKeyGenerator }) {
      runner = vitest;
      if (!project.config.browser.enabled) project.config.setupFiles.unshift(wrappers);
      // A module from the cache would not pass through `transform`.
      defineCacheKeyGenerator(({ sourceCode, id }) => (isUnknownCaller(sourceCode, id) ? false : undefined));
      // Each project has the plugin.
      if (prepared.has(vitest)) return;
      prepared.add(vitest);
      process.env[inputsVariable] = folderOf(vitest);
      addCallersToChanges(vitest);
      if (vitest.config.watch) watchInputs(vitest);
    },
    transform(code, id) {
      if (isUnknownCaller(code, id))
        for (const file of runner!.config.related!.filter(existsSync)) this.addWatchFile(file);
    },
  };
}

const prepared = new WeakSet<Vitest>();

const folderOf = ({ config }: Vitest): string => listFolder(config.root, config.testNamePattern);

/** The modules whose scenarios load one of these files. */
function callersOf(vitest: Vitest, files: readonly string[]): string[] {
  return [...inputsByCaller(folderOf(vitest))]
    .filter(([, inputs]) => files.some((file) => inputs.has(resolve(file))))
    .map(([caller]) => withSlashes(caller))
    .filter((caller) => !files.includes(caller));
}

/** For `vitest related` and `--changed`, a module has changed if one of its inputs has. */
function addCallersToChanges(vitest: Vitest): void {
  const { config, vcs } = vitest;
  const addedTo = (changed: readonly string[]) => [
    ...callersOf(vitest, changed),
    ...standInsFor(vitest, changed),
  ];
  config.related?.push(...addedTo(config.related));
  const findChangedFiles = vcs.findChangedFiles.bind(vcs);
  vcs.findChangedFiles = async (options) => {
    const changed = await findChangedFiles(options);
    return [...changed, ...addedTo(changed)];
  };
}

/** A module can only depend on a file that exists, so if all changed files have been deleted, an empty one stands for them. */
function standInsFor(vitest: Vitest, changed: readonly string[]): string[] {
  if (changed.length === 0 || changed.some(existsSync)) return [];
  const file = join(folderOf(vitest), 'deleted');
  mkdirSync(folderOf(vitest), { recursive: true });
  writeFileSync(file, '');
  return [withSlashes(file)];
}

function watchInputs(vitest: Vitest): void {
  const { watcher } = vitest.vite;
  const folder = folderOf(vitest);
  // By itself, Vitest only watches its root.
  const watchAll = () => watcher.add([...inputsByCaller(folder).values()].flatMap((inputs) => [...inputs]));
  watchAll();
  // `emit('change')` does not reach the listeners of `all`.
  watcher.on('all', (_, file) => {
    if (resolve(file).startsWith(folder)) watchAll();
    else for (const caller of callersOf(vitest, [file])) watcher.emit('change', caller);
  });
}
