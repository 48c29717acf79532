/** What libraries expect of Node works on a machine, in virtual time. Everything else is refused by its name. */
import { AsyncLocalStorage } from 'node:async_hooks';
import buffer from 'node:buffer';
import childProcess from 'node:child_process';
import nodeCrypto from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import os from 'node:os';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import sqlite from 'node:sqlite';
import { Readable } from 'node:stream';
import timers from 'node:timers/promises';
import util, { promisify } from 'node:util';
import v8 from 'node:v8';
import zlib from 'node:zlib';
import { expect, test, vi } from 'vitest';
import { installWrappers } from '../../../sim/sandbox/guards/guards.ts';
import type { Untyped } from '../../../sim/sandbox/modules/node-internals.ts';
import { calm, failure, Lab, passes } from './lab.ts';

const { WebAssembly } = globalThis as Untyped;
/** The types of Node lack these. */
const rateLimits: Record<'debounce' | 'throttle', Untyped> = util as Untyped;
const emptyModule = Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0);
const thisFile = new URL(import.meta.url);

async function passedOn(clock: () => number): Promise<number> {
  const from = clock();
  await timers.setTimeout(60_000);
  return Math.round(clock() - from);
}

const inSqlite = (expression: string) =>
  new sqlite.DatabaseSync(':memory:').prepare(`select ${expression} as value`).get()!.value;

const early = new sqlite.DatabaseSync(':memory:');
const earlyStatement = early.prepare('select random()');
const encrypted = { type: 'pkcs8', format: 'pem', cipher: 'aes-128-cbc', passphrase: 'x' } as const;
const earlyKey = nodeCrypto.generateKeyPairSync('ed25519').privateKey;

const onMachine = (feature: () => unknown) => async (sim: Parameters<Parameters<typeof passes>[1]>[0]) => {
  const [node] = await sim.machines('n', 1, () => ({ feature }));
  return node.feature();
};

test.each<[string, () => unknown, unknown]>([
  ['Date', () => passedOn(() => Date.parse(new Date().toJSON())), 60_000],
  [
    'UUIDv7',
    () =>
      passedOn(() =>
        Number.parseInt((nodeCrypto as Untyped).randomUUIDv7().replace('-', '').slice(0, 12), 16),
      ),
    60_000,
  ],
  ['the time stamps of events', () => passedOn(() => new Event('a').timeStamp), 60_000],
  ['the File of node:buffer', () => passedOn(() => new buffer.File([], 'a').lastModified), 60_000],
  ["SQLite's clock", () => passedOn(() => 1000 * Number(inSqlite('unixepoch()'))), 60_000],
  [
    'a blob that says now',
    () => passedOn(() => 1000 * Number(inSqlite("unixepoch(cast('now' as blob))"))),
    60_000,
  ],
  [
    'a database from before the run',
    () => passedOn(() => 1000 * Number(early.prepare('select unixepoch() as s').get()!.s)),
    60_000,
  ],
  ['performance.now', () => passedOn(() => performance.now()), 60_000],
  ['process.hrtime', () => passedOn(() => Number(process.hrtime.bigint()) / 1e6), 60_000],
  ['process.uptime', () => passedOn(() => 1000 * process.uptime()), 60_000],
  ['promisify(setTimeout)', () => promisify(setTimeout)(60_000, 'done'), 'done'],
  [
    'the promise form of setInterval',
    async () => (await timers.setInterval(60_000, 'tick')[Symbol.asyncIterator]().next()).value,
    'tick',
  ],
  [
    'setImmediate and nextTick',
    () => new Promise((resolve) => setImmediate(() => process.nextTick(resolve, 1))),
    1,
  ],
  [
    'AbortSignal.timeout',
    () => once(AbortSignal.timeout(60_000), 'abort').then(([{ type }]) => type),
    'abort',
  ],
  [
    'events',
    () => {
      const events = new EventEmitter();
      setTimeout(() => events.emit('news', 1), 60_000);
      return once(events, 'news');
    },
    [1],
  ],
  ['streams', () => Readable.from([1, 2]).toArray(), [1, 2]],
  [
    'web streams',
    () =>
      new ReadableStream({ start: (to) => void setTimeout(() => to.enqueue(1), 60_000) }).getReader().read(),
    { done: false, value: 1 },
  ],
  [
    'AsyncLocalStorage',
    () => {
      const local = new AsyncLocalStorage();
      return local
        .run(7, () => new Promise((resolve) => setTimeout(() => resolve(local.getStore()), 5)))
        .finally(() => local.disable());
    },
    7,
  ],
  ['crypto.subtle', async () => (await crypto.subtle.digest('SHA-256', emptyModule)).byteLength, 32],
  ['crypto.scrypt', async () => ((await promisify(nodeCrypto.scrypt)('a', 'b', 8)) as Buffer).length, 8],
  ['WeakRef', () => new WeakRef({ a: 1 }).deref(), { a: 1 }],
  ['FinalizationRegistry', () => new FinalizationRegistry(() => {}).register({}, 1), undefined],
  [
    'MessageChannel',
    () => {
      const { port1, port2 } = new MessageChannel();
      port2.postMessage(1);
      return once(port1, 'message');
    },
    [1],
  ],
  [
    'WebAssembly',
    async () => Object.keys(await WebAssembly.instantiate(emptyModule)),
    ['module', 'instance'],
  ],
  ['zlib', async () => String(await promisify(zlib.gunzip)(await promisify(zlib.gzip)('text'))), 'text'],
  [
    'util.debounce',
    () => {
      const debounced = rateLimits.debounce((value: number) => value, 60_000);
      return Promise.all([debounced(1), debounced(2)]);
    },
    [2, 2],
  ],
  [
    'util.throttle',
    async () => {
      const [from, throttled] = [Date.now(), rateLimits.throttle(() => Date.now(), 1, 60_000)];
      return (await Promise.all([throttled(), throttled()])).map((at: number) =>
        Math.round((at - from) / 1000),
      );
    },
    [0, 60],
  ],
  [
    'navigator.locks',
    async () => {
      const from = Date.now();
      const hold = () => navigator.locks.request('a', () => timers.setTimeout(60_000));
      await Promise.all([hold(), hold()]);
      return Date.now() - from;
    },
    120_000,
  ],
  ['File', () => new File([], 'a').lastModified === Date.now(), true],
  ['the figures of V8', () => v8.getHeapStatistics().used_heap_size, 2 ** 24],
  [
    'a monitor of the event loop',
    () => [monitorEventLoopDelay().enable(), performance.eventLoopUtilization().active],
    [true, 0],
  ],
  ['SQLite in memory', () => new sqlite.DatabaseSync(':memory:').prepare('select 1 as one').get()!.one, 1],
  [
    'WebAssembly from a response',
    async () => (await WebAssembly.compileStreaming(new Response(emptyModule))) instanceof WebAssembly.Module,
    true,
  ],
  ['os', () => os.hostname(), 'n1'],
  [
    "the project's files",
    async () => (await fs.promises.readFile(thisFile)).equals(fs.readFileSync(thisFile)),
    true,
  ],
  ['import()', async () => Object.keys(await import('../fixtures/imported-late.ts')), ['answer']],
])('%s', async (_, feature, expected) => {
  const lab = new Lab();
  await lab.simulate(calm, async (sim) => expect(await onMachine(feature)(sim)).toEqual(expected));
  expect(lab.warnings).toEqual([]);
});

test('the seed decides all random numbers', async () => {
  const drawn = new Set<string>();
  const { privateKey } = nodeCrypto.generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const draw = () => [
    new (nodeCrypto as Untyped).Sign('sha256').update('a').sign(privateKey, 'hex'),
    Math.random(),
    crypto.randomUUID(),
    nodeCrypto.randomBytes(4).toString('hex'),
    nodeCrypto.randomInt(1e9),
  ];
  // The first seed runs twice.
  await passes(calm, async (sim) => drawn.add(String(await onMachine(draw)(sim))));
  expect(drawn.size).toBe(2);
});

test.each<[string, () => unknown, string]>([
  ['fetch', () => fetch('http://localhost:1').catch(() => {}), 'm.request'],
  ['net.connect', () => net.connect(1), 'm.request'],
  ['fs.writeFileSync', () => fs.writeFileSync('never', ''), 'm.storage'],
  ['fs.readFile of /etc/passwd', () => fs.readFileSync('/etc/passwd'), "project's own"],
  ['URL.createObjectURL', () => URL.createObjectURL(new Blob([])), 'mock it'],
  ['node:sqlite with a file', () => new sqlite.DatabaseSync('never'), ':memory:'],
  ['child_process.execSync', () => childProcess.execSync('true'), 'mock it'],
  [
    'a real timer',
    () => vi.waitFor(() => expect(1).toBe(2), { timeout: 20 }).catch(() => {}),
    'sim.eventually',
  ],
])('%s is refused', async (name, feature, advice) => {
  const { message } = await failure(calm, onMachine(feature));
  expect(message).toContain(`cannot use ${name}`);
  expect(message).toContain(advice);
});

test('each machine has locks of its own', async () => {
  await passes(calm, async (sim) => {
    const nodes = await sim.machines('n', 2, () => ({
      take: () =>
        new Promise((resolve) => {
          void navigator.locks.request('a', { ifAvailable: true }, (lock) => {
            resolve(lock !== null);
            return new Promise(() => {});
          });
        }),
    }));
    expect([await nodes[0].take(), await nodes[1].take(), await nodes[0].take()]).toEqual([
      true,
      true,
      false,
    ]);
  });
});

test('a debounced function that is older than the run is refused', async () => {
  const uninstall = installWrappers();
  const debounced = rateLimits.debounce(() => {}, 1);
  const { message } = await failure(calm, onMachine(debounced)).finally(uninstall);
  expect(message).toMatch(/cannot use util.debounce\(\).*in its closure/s);
});

test('options after the body are refused, since they would be ignored', async () => {
  const { simulate } = await import('../../../sim/sim.ts');
  await expect(Reflect.apply(simulate, undefined, [() => {}, calm])).rejects.toThrow('options before it');
});

test('fake timers are refused', async () => {
  vi.useFakeTimers();
  await expect(passes(calm, () => {}).finally(() => vi.useRealTimers())).rejects.toThrow(
    'vi.useRealTimers()',
  );
});

test.concurrent.for([1, 2])('concurrent tests have their own time: %d', async (seconds, { expect }) => {
  const { simulate } = await import('../../../sim/sim.ts');
  await simulate({ faults: [], seeds: 5 }, async () => {
    const from = Date.now();
    await timers.setTimeout(1000 * seconds);
    expect(Date.now() - from).toBe(1000 * seconds);
  });
});

test("SQLite's random numbers follow from the seed", async () => {
  const drawn = new Set<unknown>();
  await passes({ faults: [], seeds: 1 }, async (sim) =>
    drawn.add(await onMachine(() => inSqlite('hex(randomblob(8))'))(sim)),
  );
  expect(drawn.size).toBe(1);
});

test.each<[string, () => unknown]>([
  [
    'generateKeyPairSync with a cipher',
    () =>
      nodeCrypto.generateKeyPairSync('ed25519', {
        publicKeyEncoding: { type: 'spki', format: 'pem' },
        privateKeyEncoding: encrypted,
      }),
  ],
  ['StatementSync.prototype.get', () => earlyStatement.get()],
  ['KeyObject.export', () => earlyKey.export(encrypted)],
])('%s is refused where it would be random', async (name, feature) => {
  expect((await failure(calm, onMachine(feature))).message).toContain(name);
});

test('a mocked Date is refused like fake timers', async () => {
  vi.setSystemTime('2030-01-01');
  await expect(passes(calm, () => {}).finally(() => vi.useRealTimers())).rejects.toThrow(
    'switch fake timers off',
  );
});
