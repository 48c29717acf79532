/**
 * `skerry/vitest-plugin` prepares Vitest for simulations, and tells it which files the scenarios of each test load.
 *
 * @module skerry/vitest-plugin
 */

import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runsFromSource } from '../platform/installation.ts';
import { inputsVariable, listFolder, readInputs } from './input-lists.ts';

/** The parts of Vitest that the plugin uses. They are spelled out here, so that its types fit every version. */
interface Runner {
  readonly config: {
    readonly root: string;
    readonly testNamePattern?: RegExp | undefined;
    readonly related?: string[] | undefined;
  };
  readonly vite: {
    readonly watcher: {
      add(files: string[]): unknown;
      on(event: 'add' | 'change', listener: (file: string) => void): unknown;
      emit(event: 'change', file: string): unknown;
    };
  };
}

/** A plugin for the list `plugins` of Vitest's configuration. */
export interface VitestPlugin {
  readonly name: string;
  config(given: { readonly test?: { readonly testTimeout?: number } }): object;
  configureVitest(context: { readonly vitest: Runner }): void;
  transform(code: string, id: string): undefined;
}

const ownFolder = fileURLToPath(new URL('.', import.meta.url));
const wrappers = fileURLToPath(new URL(runsFromSource ? 'wrappers.ts' : 'wrappers.js', import.meta.url));
const timeoutMs = 60_000;
const importOfSkerry = /["']skerry(\/sim|\/vitest|\/fast-check|\/web)?["']/;

/**
 * Wraps timers, clocks and random numbers before any library can copy them, and raises the timeout of tests to a minute unless you set one.
 *
 * It also makes watch mode, `vitest related` and `vitest --changed` run a test when a file has changed that one of its scenarios loads: a
 * scenario file, a protocol, or the source of a program. Needs Vitest 3.1 or later.
 *
 * The files are learnt while tests run, and kept in `.skerry/test-inputs`. Files that a program merely reads, and those that set up a database, are not among them. A test that has not run since it was edited counts as related to every file.
 *
 * @example
 * import { skerry } from 'skerry/vitest-plugin';
 *
 * export default { plugins: [skerry()] };
 */
export function skerry(): VitestPlugin {
  const callers = new Set<string>();
  let [runner, folder]: [Runner | undefined, string] = [undefined, ''];
  return {
    name: 'skerry',
    config: ({ test }) => ({ test: { setupFiles: [wrappers], testTimeout: test?.testTimeout ?? timeoutMs } }),
    configureVitest({ vitest }) {
      runner = vitest;
      folder = listFolder(vitest.config.root, vitest.config.testNamePattern);
      process.env[inputsVariable] = folder;
      const { watcher } = vitest.vite;
      let isEmitting = false;
      const onChange = (file: string) => {
        if (isEmitting) return;
        isEmitting = true;
        for (const caller of callers) {
          const inputs = readInputs(folder, caller) ?? new Set();
          // By itself, Vitest only watches its root.
          if (resolve(file).startsWith(folder)) watcher.add([...inputs]);
          else if (caller !== file && inputs.has(resolve(file))) watcher.emit('change', caller);
        }
        isEmitting = false;
      };
      watcher.on('add', onChange);
      watcher.on('change', onChange);
    },
    // Vitest transforms all tests and their imports before it compares them with the related files.
    transform(code, id) {
      // Vitest also transforms skerry itself, if that is linked rather than installed.
      if (!importOfSkerry.test(code) || resolve(id).startsWith(ownFolder)) return;
      callers.add(id);
      const related = runner?.config.related;
      const inputs = readInputs(folder, id);
      runner?.vite.watcher.add([...(inputs ?? [])]);
      if (related?.some((file) => inputs?.has(resolve(file)) ?? true)) related.push(id);
    },
  };
}
