/** Runs skerry's commands in a temporary folder: in this process, or as the built program. */

import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll } from 'vitest';
import type { JsonReport } from '../../reports/formats/json.ts';
import { program } from '../../sim/cli/program.ts';
import { openTerminal } from '../../sim/cli/terminal/terminal.ts';
import { plugins } from '../../sim/plugins.ts';
import type { JobRunner, WorkerPool } from '../../sim/sweep/runner/worker-pool.ts';
import { v8Flags } from '../v8-flags.ts';

/** The built program. */
export const main = fileURLToPath(new URL('../../dist/skerry.js', import.meta.url));

/** To be preloaded into programs that sweep. */
export const oneProcessor = fileURLToPath(new URL('../one-processor.cjs', import.meta.url));

export interface Ended {
  readonly code: number | null;
  readonly out: string;
  /** Without announcements of failures and lines of progress, which appear only if the computer is slow enough. */
  readonly error: string;
}

const saidIfSlow = [
  /^.* fails with seed \S+[:;] .*\n/gm,
  /^ {2}to see it without waiting: .*\n/gm,
  /^ {2}saved a smaller failure .*\n/gm,
  /^.* {3}\S+ of \S+ seeds? {3}.*\n/gm,
  /^(recording|replaying|shrinking|reading|judging) .* {3}.*\n/gm,
  /^waiting for (?!a debugger|work,).*\n/gm,
];
const withoutProgress = (text: string) => saidIfSlow.reduce((rest, lines) => rest.replace(lines, ''), text);

const withReport = (ended: Ended) => ({ ...ended, report: JSON.parse(ended.out) });

export interface Workplace {
  readonly folder: string;
  /** Writes a file and returns its name. */
  write(name: string, text: string): string;
  skerry(...words: readonly string[]): Promise<Ended>;
  /** The same for `run` and `replay`, with their report as data. */
  reported(...words: readonly string[]): Promise<Ended & { readonly report: JsonReport }>;
  /** Like `reported`, but always in a process of its own. */
  reportedByProcess: Workplace['reported'];
  /** Starts the program and returns the running process. */
  start(
    words: readonly string[],
    environment?: Record<string, string>,
    within?: string,
  ): { child: ChildProcess; ended: Promise<Ended> };
}

/**
 * A temporary folder for the tests of one file.
 * @param how `here` runs commands in this process, with workers that are already loaded and optimized. That saves about three seconds
 * for each command. Use `built` to test what needs a process or a worker of its own, such as signals, hangs and standard input.
 */
export function workplace(how: 'here' | 'built' = 'here'): Workplace {
  const folder = mkdtempSync(join(tmpdir(), 'skerry-test-'));
  beforeAll(() => {
    if (!existsSync(main)) throw new Error('dist/skerry.js is missing: run npm run build first');
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  const start: Workplace['start'] = (words, environment = {}, within = '.') => {
    const { NO_COLOR: _, FORCE_COLOR: __, ...inherited } = process.env;
    const child = spawn(process.execPath, [...v8Flags, '--require', oneProcessor, main, ...words], {
      cwd: join(folder, within),
      env: { ...inherited, ...environment },
    });
    let [out, error] = ['', ''];
    child.stdout.on('data', (bytes) => {
      out += bytes;
    });
    child.stderr.on('data', (bytes) => {
      error += bytes;
    });
    const ended = new Promise<Ended>((resolve) =>
      child.on('close', (code) => resolve({ code, out, error: withoutProgress(error) })),
    );
    return { child, ended };
  };
  const skerry: Workplace['skerry'] = (...words) =>
    how === 'here' ? skerryIn(folder, words) : start(words).ended;
  return {
    folder,
    write: (name, text) => {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), text);
      return name;
    },
    skerry,
    reported: (...words) => skerry(...words, '--reporter', 'json').then(withReport),
    reportedByProcess: (...words) => start([...words, '--reporter', 'json']).ended.then(withReport),
    start,
  };
}

/** All commands in this process share its working directory, so they take turns. */
let previous: Promise<unknown> = Promise.resolve();

/** Runs a command in this process, with `folder` as its working directory. */
export function skerryIn(folder: string, words: readonly string[], { effort = 0 } = {}): Promise<Ended> {
  const ended = previous.then(() => {
    const home = process.cwd();
    process.chdir(folder);
    return runHere(words, effort).finally(() => process.chdir(home));
  });
  previous = ended.catch(() => {});
  return ended;
}

const commandMsMax = 300_000;

/** By the user's module that they have loaded, the most recently used one last. */
const pools = new Map<string | undefined, WorkerPool>();
const modulesMax = 2;

/**
 * Workers of the built package, which outlive each command. Its code is also faster than the sources as vitest runs them. A single pool
 * would start new workers whenever the module changes, so built-in protocols and the latest modules each have their own.
 */
const builtWorkers: JobRunner = {
  async run(loaded, batch) {
    const built = await import(new URL('../../dist/main.js', import.meta.url).href);
    const pool: WorkerPool = pools.get(loaded.module) ?? new built.WorkerPool();
    pools.delete(loaded.module);
    pools.set(loaded.module, pool);
    for (const module of [...pools.keys()].filter(Boolean).slice(0, -modulesMax)) {
      await pools.get(module)!.close();
      pools.delete(module);
    }
    return pool.run(loaded, batch);
  },
};

/** Runs a command in this process. A sweep ends after the default seeds, instead of going on for half a minute. */
export const skerryHere = (...words: readonly string[]): Promise<Ended> => runHere(words, 0);

/** Runs a command in this process as if Ctrl-C had been pressed while it was still being loaded. */
export const interruptedAtOnce = (...words: readonly string[]): Promise<Ended> =>
  runHere(words, 0, AbortSignal.abort());

/** @param signal by default, it ends a command that outlasts its test, which must not hold up the later ones */
async function runHere(
  words: readonly string[],
  effort: number,
  signal = AbortSignal.timeout(commandMsMax),
): Promise<Ended> {
  const texts = { stdout: '', stderr: '' };
  const stream = (name: keyof typeof texts) =>
    new Writable({
      write: (text, _, done) => {
        texts[name] += text;
        done();
      },
    });
  const terminal = openTerminal({ stdout: stream('stdout'), stderr: stream('stderr') });
  const code = await program(words, { terminal, plugins, signal, pool: builtWorkers, effort });
  return { code, out: texts.stdout, error: withoutProgress(texts.stderr) };
}

/** The failure file of the first finding. */
export const failureIn = ({ findings }: JsonReport): string => findings[0]!.replay.split(' ')[2]!;

/** The path of a protocol in `fixtures`. */
export const fixture = (name: string): string =>
  fileURLToPath(new URL(`./fixtures/${name}.ts`, import.meta.url));

/** The text of a protocol that answers every get with the same value; anything but `null` was never written. */
export const readOnlyStore = (answer: string): string => `
export const protocol = {
  name: 'store', about: 'A store.', guarantee: 'Linearizable.', options: {},
  roles: { node: { prefix: 'n', count: 1, program: () => (host) => { host.on('get', () => ${answer}); } } },
  clients: {
    kv: (host, [n1]) => ({
      get: () => host.call(n1, 'get', {}, { timeoutMs: 500 }),
      put: () => Promise.reject(new Error('read-only')),
      delete: () => Promise.reject(new Error('read-only')),
      cas: () => Promise.reject(new Error('read-only')),
    }),
  },
};
`;

/** A small scenario; `change` replaces or adds lines by their key. */
export function scenario(protocol: string, change: Readonly<Record<string, string>> = {}): string {
  const lines = {
    schema: '1',
    name: 'a test',
    protocol: /^[a-z/-]+$/.test(protocol) && !protocol.includes('.') ? protocol : JSON.stringify(protocol),
    nodes: '2',
    duration: '3s',
    recovery: '1s',
    workload: '{ type: kv, clients: 2, rate: 20, keys: 1 }',
    checks: '[linearizable]',
    faults: '[]',
    ...change,
  };
  return Object.entries(lines)
    .map(([key, value]) => `${key}: ${value}\n`)
    .join('');
}

/** The lines of a JavaScript stack trace. */
export const trace = /^\s+at .+:\d+:\d+\)?$/m;
