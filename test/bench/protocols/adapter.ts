/**
 * Runs a protocol of this benchmark as an ordinary program: its messages are JSON in UDP datagrams, its disk is `fs`, and its clock is
 * Node's timers. On a server it runs the role of that machine. On a client it exports the functions of the client library.
 */
import { createSocket } from 'node:dgram';
import * as fs from 'node:fs';
import { hostname } from 'node:os';
import type { KvClient, Protocol } from 'skerry';
import { expose, log } from 'skerry/assert';
import { type Clock, type Disk, type Host, isCallError, isRefused, Refused, TimedOut } from 'skerry/host';

const { protocol } = (await import(`./tuning/${process.env.PROTOCOL}/protocol.ts`)) as { protocol: Protocol };
const roles = Object.values(protocol.roles);
const peers = roles.flatMap(({ prefix, count }) =>
  Array.from({ length: count }, (_, at) => prefix + (at + 1)),
);
// A machine that is the only one of its entry has no number in its name.
const machineOf = (peer: string) =>
  roles.find(({ prefix, count }) => count === 1 && `${prefix}1` === peer)?.prefix ?? peer;
const id = peers.find((peer) => machineOf(peer) === hostname()) ?? hostname();
const below = (limit: number) => Math.floor(Math.random() * limit);

// A limit such as "a snapshot every 100 entries" is never reached in a short run, so some processes use a low one.
const options = Object.entries(protocol.options).map(([name, option]) => [
  name,
  option.type === 'integer' ? [option.default, 1, 4][below(3)] : option.default,
]);
const values = { ...Object.fromEntries(options), bug: process.env.BUG } as never;

const clock: Omit<Clock, 'interval'> = {
  now: () => Date.now(),
  elapsed: () => performance.now(),
  sleep: (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
  after(ms, task) {
    const timer = setTimeout(task, ms);
    return { cancel: () => clearTimeout(timer) };
  },
};

const files = new Map<string, number>();
function open(file: string): number {
  const { O_RDWR, O_CREAT } = fs.constants;
  if (!files.has(file)) files.set(file, fs.openSync(file, file === '.' ? 'r' : O_RDWR | O_CREAT));
  return files.get(file)!;
}
function forget(file: string): void {
  if (files.has(file)) fs.closeSync(files.get(file)!);
  files.delete(file);
}

// A `Disk` carries out its operations in order, but in Node's thread pool, a sync can overtake the write before it.
let queue: Promise<unknown> = Promise.resolve();
function inOrder<T>(operation: () => T | Promise<T>): Promise<T> {
  const result = queue.then(operation);
  queue = result;
  return result;
}
const sync = (file: string) =>
  inOrder(
    () =>
      new Promise<void>((resolve, reject) =>
        fs.fsync(open(file), (error) => (error ? reject(error) : resolve())),
      ),
  );

const disk: Omit<Disk, 'list' | 'remove'> = {
  size: (file) => inOrder(() => fs.statSync(file, { throwIfNoEntry: false })?.size ?? 0),
  read: (file, offset, length) =>
    inOrder(() => {
      const buffer = new Uint8Array(length);
      return buffer.subarray(0, length && fs.readSync(open(file), buffer, 0, length, offset));
    }),
  write(file, offset, bytes) {
    const copy = bytes.slice();
    return inOrder(() => void fs.writeSync(open(file), copy, 0, copy.length, offset));
  },
  truncate: (file, length) => inOrder(() => fs.ftruncateSync(open(file), length)),
  sync,
  rename: (from, to) =>
    inOrder(() => {
      fs.renameSync(from, to);
      forget(from);
      forget(to);
    }),
  syncNames: () => sync('.'),
};

interface Envelope {
  readonly type: string;
  readonly from: string;
  readonly body: unknown;
  /** Identifies a call, in its request and in its reply. */
  readonly call?: string;
  readonly outcome?: 'ok' | 'refused' | 'unknown';
}

const socket = createSocket('udp4').bind(7000);
// The name of a machine that is down may not resolve.
socket.on('error', () => {});
const post = (to: string, envelope: Omit<Envelope, 'from'>) =>
  socket.send(JSON.stringify({ ...envelope, from: id }), 7000, machineOf(to));
const handlers = new Map<string, (body: unknown, from: string) => unknown>();
const calls = new Map<string, (reply: Envelope) => void>();
const session = below(2 ** 32).toString(16);
let lastCall = 0;

socket.on('message', async (bytes) => {
  const envelope: Envelope = JSON.parse(String(bytes));
  const { type, from, body, call, outcome } = envelope;
  if (outcome !== undefined) return calls.get(call!)?.(envelope);
  const reply = (how: Envelope['outcome'], result: unknown = null) =>
    call !== undefined && post(from, { type: `${type}-reply`, body: result, outcome: how, call });
  try {
    if (handlers.has(type)) reply('ok', await handlers.get(type)!(body, from));
  } catch (error) {
    if (!isCallError(error)) throw error;
    reply(isRefused(error) ? 'refused' : 'unknown');
  }
});

const host = {
  id,
  peers,
  clock,
  disk,
  random: { below, chance: ([hits, outOf]: readonly [number, number]) => below(outOf) < hits },
  expose,
  log,
  on: (type: string, handler: (body: unknown, from: string) => unknown) => handlers.set(type, handler),
  send: (to: string, type: string, body: unknown) => post(to, { type, body }),
  call: (to: string, type: string, body: unknown, { timeoutMs }: { timeoutMs: number }) =>
    new Promise((resolve, reject) => {
      const call = `${session}-${++lastCall}`;
      const end = (reply?: Envelope) => {
        calls.delete(call);
        clearTimeout(timer);
        if (reply?.outcome === 'ok') resolve(reply.body);
        else reject(reply?.outcome === 'refused' ? new Refused() : new TimedOut());
      };
      const timer = setTimeout(end, timeoutMs);
      calls.set(call, end);
      post(to, { type, body, call });
    }),
} as unknown as Host<never>;

interface EventLog {
  send(partition: string, event: unknown): Promise<number>;
  read(partition: string, offset: number): Promise<(readonly [string, number, unknown])[]>;
}

/** A store on top of a log. Every operation is appended, and its result is what the entries before it have left. */
function storeOn(events: EventLog): KvClient {
  type Entry = { key: string; from?: unknown; to?: unknown };
  async function perform(entry: Entry) {
    const offset = await events.send('store', entry);
    const entries: Entry[] = [];
    while (entries.length < offset) {
      const more = await events.read('store', entries.length);
      if (more.length === 0) throw new TimedOut('the log ends before an acknowledged entry');
      entries.push(...more.map(([, , event]) => event as Entry));
    }
    let value: unknown = null;
    for (const other of entries.slice(0, offset))
      if (other.key === entry.key && 'to' in other && (!('from' in other) || other.from === value))
        value = other.to;
    return value as number | null;
  }
  return {
    get: (key) => perform({ key }),
    put: async (key, to) => void (await perform({ key, to })),
    delete: async (key) => void (await perform({ key, to: null })),
    cas: async (key, from, to) => (await perform({ key, from, to })) === from,
  };
}

const role = roles.find(({ prefix }) => peers.includes(id) && id.replace(/\d+$/, '') === prefix);
void role?.program(values)(host);
const { kv, events } = protocol.clients;
export default role ? {} : (kv?.(host, peers, values) ?? storeOn(events!(host, peers, values) as EventLog));
