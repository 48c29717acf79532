/**
 * Maelstrom's workloads (its doc/workloads.md), by their names there. `lin-kv` and `unique-ids` are the workloads `kv` and `ids`
 * of other protocols.
 */
import type { Random } from '../../protocols/host.ts';
import { integer, type OptionTable } from '../../protocols/options.ts';
import type { Ask, GeneratorContext, Invocation, Reply, Workload } from '../../sim/engine/index.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import { deadline } from '../general/workload.ts';
import { type Request, requestClients } from './clients.ts';
import { hasMessages, type Messages, quietMs } from './messages.ts';

const writesUntil = deadline(
  0,
  'After this time clients wait for ten seconds, and then read for the last time. With 0, they never stop.',
);

interface Definition extends Pick<Workload, 'name' | 'about' | 'operations' | 'checks' | 'readBack'> {
  readonly options?: OptionTable;
  /** The next operation of a client. */
  choose(context: GeneratorContext, keys: Keys): Invocation;
  /** What each client does in the end, when the nodes have been left alone for ten seconds. */
  finish?(ask: Ask, context: GeneratorContext, keys: Keys): Promise<unknown>;
  /** Performs the operations of one client session. */
  perform(request: Request): (invocation: Invocation) => Promise<Reply>;
}

const createKeys = (): { keys?: Keys } => ({});

const defined = ({ choose, finish, perform, options = {}, ...rest }: Definition): Workload<Request> =>
  defineWorkload<Request, OptionTable, string, unknown>({
    ...rest,
    options: { ...options, ...(finish && { writesUntil }) },
    needs: requestClients,
    handlers({ client, operate }) {
      const run = perform(client);
      return (command) => operate(command, () => run(command));
    },
    async generate(ask, context) {
      const shared = context.shared(createKeys);
      shared.keys ??= new Keys(context);
      const untilMs = Number(context.options.writesUntil ?? 0) || Number.POSITIVE_INFINITY;
      for (;;) {
        await context.think();
        if (context.elapsedMs() >= untilMs) break;
        await ask(choose(context, shared.keys));
      }
      // In steps, because the clock of the client may be fast.
      const leftMs = () => untilMs + quietMs - context.elapsedMs();
      while (leftMs() > 0) await context.sleep(leftMs() + 1);
      await finish?.(ask, context, shared.keys);
    },
  });

/**
 * The keys that all clients of a run use at the moment. They are numbers, as in Maelstrom: typed programs expect them. A key that
 * was written `writesMax` times gives its place to a new one, so that lists stay short.
 */
class Keys {
  readonly #writesMax: number;
  readonly #current: { key: number; writes: number }[];
  #next: number;

  constructor({ keys, options }: GeneratorContext) {
    this.#writesMax = Number(options.writesMax ?? 0) || Number.POSITIVE_INFINITY;
    this.#current = keys.map((_, key) => ({ key, writes: 0 }));
    this.#next = keys.length;
  }

  get current(): number[] {
    return this.#current.map(({ key }) => key);
  }

  /** Includes those that have given up their place. */
  get all(): number[] {
    return Array.from({ length: this.#next }, (_, key) => key);
  }

  toRead(place: number): number {
    return this.#current[place]!.key;
  }

  toWrite(place: number): number {
    const { key, writes } = this.#current[place]!;
    const isLast = writes + 1 >= this.#writesMax;
    this.#current[place] = isLast ? { key: this.#next, writes: 0 } : { key, writes: writes + 1 };
    if (isLast) this.#next += 1;
    return key;
  }
}

/**
 * A field of the answer to a request.
 * @throws Error the answer lacks it
 */
async function answered(
  request: Request,
  type: string,
  field: string,
  fields?: Parameters<Request>[1],
): Promise<unknown> {
  const reply = await request(type, fields);
  const value = reply[field] ?? undefined;
  if (value !== undefined) return value;
  throw new Error(`the answer to ${type} has no ${field}: ${JSON.stringify(reply)}`);
}

const reads = (random: Random): boolean => random.below(2, 'operation') === 0;
const readOnce = (ask: Ask) => ask({ f: 'read' });
const writesMax = integer(
  0,
  'A key is replaced with a new one after this many writes. Use 0 to disable this.',
);

const echo = defined({
  name: 'echo',
  about: 'messages that the node sends back',
  operations: ['echo'],
  checks: ['echoed'],
  choose: (context) => ({ f: 'echo', value: `please echo ${context.fresh()}` }),
  perform:
    (request) =>
    async ({ value }) => ({ value: await answered(request, 'echo', 'echo', { echo: value }) }),
});

/** Elements that are added on one node, and must reach all. */
const createSetWorkload = (
  name: string,
  about: string,
  add: (request: Request, element: unknown) => Promise<unknown>,
  read: (request: Request) => Promise<unknown>,
): Workload<Request> =>
  defined({
    name,
    about,
    finish: readOnce,
    operations: ['add', 'read'],
    checks: ['elements-kept'],
    choose: ({ random, fresh }) => (reads(random) ? { f: 'read' } : { f: 'add', value: fresh() }),
    perform:
      (request) =>
      async ({ f, value }) => {
        if (f === 'read') return { value: await read(request) };
        await add(request, value);
        return {};
      },
  });

const broadcast = createSetWorkload(
  'broadcast',
  'messages that must reach all nodes, and reads of those that a node has seen',
  (request, message) => request('broadcast', { message }),
  (request) => answered(request, 'read', 'messages'),
);

const growOnlySet = createSetWorkload(
  'g-set',
  'adding elements to a set, and reading it',
  (request, element) => request('add', { element }),
  (request) => answered(request, 'read', 'value'),
);

const createCounterWorkload = (
  name: string,
  about: string,
  deltaOf: (random: Random) => number,
): Workload<Request> =>
  defined({
    name,
    about,
    finish: readOnce,
    operations: ['add', 'read'],
    checks: ['counters-agree'],
    choose: ({ random }) => (reads(random) ? { f: 'read' } : { f: 'add', value: deltaOf(random) }),
    perform:
      (request) =>
      async ({ f, value }) => {
        if (f === 'read') return { value: await answered(request, 'read', 'value') };
        await request('add', { delta: value });
        return {};
      },
  });

const createTransactionWorkload = (name: string, about: string, write: 'append' | 'w'): Workload<Request> =>
  defined({
    name,
    about,
    options: {
      lengthMax: integer(4, 'The maximum number of operations in one transaction.'),
      writesMax,
    },
    operations: ['txn'],
    checks: ['transactions-isolated'],
    async readBack({ history, ask }) {
      const steps = history.flatMap(({ value }) => value as readonly (readonly [f: string, key: unknown])[]);
      for (const key of new Set(steps.map(([, key]) => key)))
        await ask({ f: 'txn', value: [['r', key, null]] });
    },
    choose: ({ keys: { length }, fresh, options, random }, keys) => {
      let lastRead = -1;
      const next = () => {
        const place = random.below(length, 'key');
        if (random.below(2, 'operation') === 0) {
          lastRead = place;
          return ['r', keys.toRead(place), null];
        }
        // A write after a read of the same key reveals the order of their versions.
        const isSame = lastRead >= 0 && random.below(2, 'same key') === 0;
        return [write, keys.toWrite(isSame ? lastRead : place), fresh()];
      };
      const operations = 1 + random.below(Number(options.lengthMax), 'operations');
      return { f: 'txn', value: Array.from({ length: operations }, next) };
    },
    perform:
      (request) =>
      async ({ value }) => ({ value: await answered(request, 'txn', 'txn', { txn: value }) }),
  });

/** Final polls go on for at most this long, also if they return nothing. */
const finalPollsMs = 10_000;
const idlePollMs = 1000;

/** The names of logs are numbers as text. An `assign` with the key `beginning` starts over, instead of at the committed offsets. */
const kafka = defined({
  name: 'kafka',
  about: 'sending messages to logs, polling them, and committing offsets',
  options: { writesMax },
  operations: ['send', 'assign', 'poll'],
  checks: ['event-log', 'messages-delivered'],
  choose: ({ fresh, keys: { length }, random }, keys) => {
    const kind = random.below(10, 'operation');
    if (kind === 0) return { f: 'assign', value: keys.current.map(String) };
    if (kind < 6) return { f: 'poll', value: [['poll']] };
    return { f: 'send', value: [['send', String(keys.toWrite(random.below(length, 'key'))), fresh()]] };
  },
  async finish(ask, { sleep, elapsedMs }, keys) {
    await ask({ f: 'assign', key: 'beginning', value: keys.all.map(String) });
    for (const untilMs = elapsedMs() + finalPollsMs; elapsedMs() < untilMs; ) {
      const reply = await ask({ f: 'poll', value: [['poll']] });
      if (!hasMessages(reply?.value)) await sleep(idlePollMs);
    }
  },
  perform: (request) => {
    /** The next offset to poll, by key. */
    let offsets: Record<string, number> = {};
    return async ({ f, key: from, value }) => {
      if (f === 'send') {
        const [[, key, msg]] = value as [[string, string, unknown]];
        const offset = await answered(request, 'send', 'offset', { key, msg });
        return { value: [['send', key, [offset, msg]]] };
      }
      if (f === 'assign') {
        const keys = value as readonly string[];
        const committed = (
          from === 'beginning' ? {} : await answered(request, 'list_committed_offsets', 'offsets', { keys })
        ) as typeof offsets;
        offsets = Object.fromEntries(keys.map((key) => [key, committed[key] ?? 0]));
        return { value };
      }
      const msgs = (await answered(request, 'poll', 'msgs', { offsets: { ...offsets } })) as Messages;
      /** The last offset that was processed, by key. */
      const processed: Record<string, number> = {};
      for (const [key, events] of Object.entries(msgs)) {
        const last = events?.at(-1)?.[0];
        if (last === undefined) continue;
        processed[key] = last;
        offsets[key] = Math.max(offsets[key] ?? 0, last + 1);
      }
      if (Object.keys(processed).length > 0) await request('commit_offsets', { offsets: processed });
      return { value: [['poll', msgs]] };
    };
  },
});

export const workloads: readonly Workload[] = [
  echo,
  broadcast,
  growOnlySet,
  createCounterWorkload('g-counter', 'adding to a counter, and reading it', (random) =>
    random.below(5, 'delta'),
  ),
  createCounterWorkload(
    'pn-counter',
    'adding to a counter and subtracting from it, and reading it',
    (random) => random.below(10, 'delta') - 5,
  ),
  createTransactionWorkload('txn-list-append', 'transactions that read lists and append to them', 'append'),
  createTransactionWorkload('txn-rw-register', 'transactions that read and write registers', 'w'),
  kafka,
] as readonly Workload[];
