import nodeCrypto from 'node:crypto';
import { readFileSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { setTimeout as delay } from 'node:timers/promises';
import { getHeapStatistics } from 'node:v8';
import { createGzip } from 'node:zlib';
import { afterEach, expect, test, vi } from 'vitest';
import { type HeldGuards, holdGuards } from '../../../sim/sandbox/guards/guards.ts';
import {
  NondeterminismError,
  type NondeterminismReport,
} from '../../../sim/sandbox/guards/nondeterminism.ts';

const all: HeldGuards[] = [];
afterEach(() => {
  for (const guards of all.splice(0)) guards.release();
});

function held(): { guards: HeldGuards; reports: NondeterminismReport[] } {
  const reports: NondeterminismReport[] = [];
  const guards = holdGuards((report) => reports.push(report));
  all.push(guards);
  return { guards, reports };
}

/** Runs a task in a quantum. */
function within<T>(guards: HeldGuards, task: () => T): T {
  guards.on();
  try {
    return task();
  } finally {
    guards.off();
  }
}

const sources: [what: string, task: () => unknown][] = [
  ['Date.now', () => Date.now()],
  ['new Date', () => new Date()],
  ['Date', () => Date()],
  ['performance.now', () => performance.now()],
  ['performance.timeOrigin', () => performance.timeOrigin],
  ['console.time', () => console.time()],
  ['Intl.DateTimeFormat().format', () => new Intl.DateTimeFormat('en').format()],
  ['setTimeout', () => setTimeout(() => {}, 1)],
  ['setInterval', () => setInterval(() => {}, 1)],
  ['setImmediate', () => setImmediate(() => {})],
  ['AbortSignal.timeout', () => AbortSignal.timeout(1)],
  ['Atomics.wait', () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1)],
  ['Math.random', () => Math.random()],
  ['crypto.randomUUID', () => crypto.randomUUID()],
  ['crypto.getRandomValues', () => crypto.getRandomValues(new Uint8Array(1))],
  ['crypto.subtle', () => crypto.subtle],
  ['fetch', () => fetch('http://localhost')],
  ['new MessageChannel', () => new MessageChannel()],
  ['new WeakRef', () => new WeakRef({})],
  ['crypto.rng', () => Reflect.get(nodeCrypto, 'rng')(1)],
  ['crypto.checkPrime', () => nodeCrypto.checkPrime(3n, () => {})],
  ['zlib.createGzip', () => createGzip()],
  ['new CompressionStream', () => new CompressionStream('gzip')],
  ['v8.getHeapStatistics', () => getHeapStatistics()],
  ['process.memoryUsage.rss', () => process.memoryUsage.rss()],
  ['process.hrtime', () => process.hrtime()],
  ['process.hrtime.bigint', () => process.hrtime.bigint()],
  ['process.exit', () => process.exit(1)],
  ['fs.readFileSync', () => readFileSync('package.json')],
  ['timers.promises.setTimeout', () => delay(1)],
  ['new sqlite.DatabaseSync', () => new DatabaseSync('')],
];

for (const name of Object.getOwnPropertyNames(Temporal.Now))
  sources.push([`Temporal.Now.${name}`, () => Reflect.get(Temporal.Now, name)()]);

test.each(sources)('%s is out of bounds in a quantum, and nowhere else', (what, task) => {
  const { guards, reports } = held();
  expect(() => within(guards, task)).toThrow(NondeterminismError);
  expect(reports).toHaveLength(1);
  expect(reports[0]!.what).toBe(what);
  expect(reports[0]!.instead.length).toBeGreaterThan(10);
  expect(reports[0]!.where).toEqual({
    file: 'test/sandbox/guards/guards.test.ts',
    line: expect.any(Number),
    column: expect.any(Number),
  });
});

test('Node functions are guarded whether they are imported, required or used through the namespace', async () => {
  const modules: [string, string][] = [
    ['node:fs', 'writeFileSync'],
    ['node:fs/promises', 'readFile'],
    ['node:net', 'connect'],
    ['node:dgram', 'createSocket'],
    ['node:dns', 'lookup'],
    ['node:http', 'request'],
    ['node:https', 'get'],
    ['node:child_process', 'spawn'],
    ['node:worker_threads', 'Worker'],
    ['node:crypto', 'randomBytes'],
    ['node:os', 'hostname'],
  ];
  for (const [module, key] of modules) {
    const namespace = (await import(module)) as Record<string, (...args: unknown[]) => unknown>;
    const { guards, reports } = held();
    expect(() => within(guards, () => namespace[key]!()), `${module} ${key}`).toThrow(NondeterminismError);
    expect(() => within(guards, () => (namespace.default as never as typeof namespace)[key]!())).toThrow();
    expect(reports).toHaveLength(1);
  }
});

test('only the first violation is reported, even if the program catches the error', () => {
  const { guards, reports } = held();
  within(guards, () => {
    for (const task of [() => Math.random(), () => Date.now()]) {
      try {
        task();
      } catch {
        // The program swallows the error.
      }
    }
  });
  expect(reports.map(({ what }) => what)).toEqual(['Math.random']);
});

test('functions without side effects outside the process work in a quantum', () => {
  const { guards, reports } = held();
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  within(guards, () => {
    expect(new Date(5).getTime()).toBe(5);
    expect(new Date(5)).toBeInstanceOf(Date);
    expect(Date.UTC(1970, 0)).toBe(0);
    expect(new Intl.DateTimeFormat('en', { timeZone: 'UTC' }).format(0)).toBe('1/1/1970');
    expect(structuredClone({ at: new Date(1) }).at.getTime()).toBe(1);
    console.log(new Error('a stack').stack);
    process.stdout.write('');
    queueMicrotask(() => {});
    expect(Math.max(1, 2)).toBe(2);
  });
  expect(log).toHaveBeenCalledOnce();
  expect(reports).toEqual([]);
  log.mockRestore();
});

test('the original functions are restored when the last guard is released', () => {
  const watched = () => [Date, Date.now, setTimeout, Math.random, fetch, crypto.randomUUID, performance.now];
  const owned = () => [performance, crypto, process.stdout].map((object) => Object.keys(object));
  const before = [watched(), owned()];
  const unwrapped = readFileSync;
  const first = held().guards;
  const second = held().guards;
  expect(() =>
    within(first, () => {
      throw new Error('of a program');
    }),
  ).toThrow('of a program');
  expect([watched(), owned()]).toEqual(before);
  for (const [index, value] of watched().entries()) expect(value).toBe((before[0] as unknown[])[index]);
  first.release();
  first.release();
  expect(() => within(second, () => readFileSync('package.json'))).toThrow(NondeterminismError);
  second.release();
  expect(readFileSync).toBe(unwrapped);
  expect(readFileSync('package.json').length).toBeGreaterThan(0);
});

test('existing fake timers are restored', () => {
  vi.useFakeTimers({ now: 1234 });
  const { guards } = held();
  expect(() => within(guards, () => Date.now())).toThrow(NondeterminismError);
  expect(Date.now()).toBe(1234);
  vi.useRealTimers();
});

test('each of two overlapping runs gets its own reports', () => {
  const first = held();
  const second = held();
  const trip = () => expect(() => Math.random()).toThrow(NondeterminismError);
  first.guards.on();
  second.guards.on();
  trip();
  first.guards.off();
  trip();
  second.guards.off();
  expect(Math.random()).toBeLessThan(1);
  expect([first.reports.length, second.reports.length]).toEqual([0, 1]);
});

test('Node can handle an uncaught error in a quantum', async () => {
  const { guards, reports } = held();
  const { queueMicrotask: captured } = globalThis;
  const { makePump } = await import('../../../sim/sandbox/guards/pump.ts');
  const pump = await makePump({ guards });
  const heard: unknown[] = [];
  await new Promise<void>((resolve) => {
    pump.macrotask(() => {
      pump.enter((reason) => heard.push(reason));
      captured(() => {
        throw new Error('thrown later');
      });
      pump.drain!();
      pump.leave();
      resolve();
    });
  });
  expect(heard).toHaveLength(1);
  expect(reports).toEqual([]);
});
