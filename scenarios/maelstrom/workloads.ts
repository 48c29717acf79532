/**
 * Maelstrom's workloads (its doc/workloads.md), by their names there. `lin-kv` and `unique-ids` are the workloads `kv` and `ids`
 * of other protocols.
 */
import type { Host } from '../../protocols/host.ts';
import { integer, type OptionTable } from '../../protocols/options.ts';
import type { Question, Reply, Workload, WorkloadContext } from '../../sim/index.ts';
import { think, writesUntil } from '../general/workload.ts';
import { type Request, requestClients } from './clients.ts';

interface Definition extends Pick<Workload, 'name' | 'about' | 'operations' | 'checks'> {
  readonly options?: OptionTable;
  /** The next operation of a client. `isQuiet`: it must not write any more. */
  choose(context: WorkloadContext<Request>, host: Host<never>, isQuiet: boolean, keys: Keys): Question;
  /** Performs the operations of one client session. */
  perform(request: Request, context: WorkloadContext<Request>): (question: Question) => Promise<Reply>;
}

function defined({ choose, perform, options = {}, ...rest }: Definition): Workload<Request> {
  const performer = (context: WorkloadContext<Request>, host: Host<never>) => {
    const session = context.session(host);
    const run = perform(context.connect(host), context);
    return (question: Question) => session.operate(question, () => run(question));
  };
  return {
    ...rest,
    options,
    needs: requestClients,
    performer,
    program: (context) => {
      const keys = new Keys(context);
      return async (host: Host<never>) => {
        const operate = performer(context, host);
        const quietMs = Number(context.options.writesUntil ?? 0) || Number.POSITIVE_INFINITY;
        for (;;) {
          await think(context, host);
          await operate(choose(context, host, context.elapsedMs() >= quietMs, keys));
        }
      };
    },
  };
}

/**
 * The keys that all clients of a run use at the moment. They are numbers, as in Maelstrom: typed programs expect them. A key that
 * was written `writesMax` times gives its place to a new one, so that lists stay short.
 */
class Keys {
  readonly #writesMax: number;
  readonly #current: { key: number; writes: number }[];
  #next: number;

  constructor({ keys, options }: WorkloadContext<Request>) {
    this.#writesMax = Number(options.writesMax ?? 0) || Number.POSITIVE_INFINITY;
    this.#current = keys.map((_, key) => ({ key, writes: 0 }));
    this.#next = keys.length;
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

const reads = (host: Host<never>, isQuiet: boolean): boolean =>
  isQuiet || host.random.below(2, 'operation') === 0;

const echo = defined({
  name: 'echo',
  about: 'messages that the node sends back',
  operations: ['echo'],
  checks: ['echoed', 'progress'],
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
    options: { writesUntil },
    operations: ['add', 'read'],
    checks: ['elements-kept', 'progress'],
    choose: (context, host, isQuiet) =>
      reads(host, isQuiet) ? { f: 'read' } : { f: 'add', value: context.fresh() },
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
  deltaOf: (host: Host<never>) => number,
): Workload<Request> =>
  defined({
    name,
    about,
    options: { writesUntil },
    operations: ['add', 'read'],
    checks: ['counters-agree', 'progress'],
    choose: (_, host, isQuiet) => (reads(host, isQuiet) ? { f: 'read' } : { f: 'add', value: deltaOf(host) }),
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
      lengthMax: integer(4, 'The most operations in one transaction.'),
      writesMax: integer(0, 'After so many writes, another key takes the place of a key. 0: never.'),
    },
    operations: ['txn'],
    checks: ['transactions-isolated', 'progress'],
    choose: ({ keys: { length }, fresh, options }, { random }, _, keys) => {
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

type Messages = Readonly<Record<string, readonly (readonly [offset: number, message: unknown])[]>>;

/** The names of the logs. In Maelstrom, they are numbers as text. */
const logsOf = ({ keys }: WorkloadContext<Request>): string[] => keys.map((_, index) => String(index));

const kafka = defined({
  name: 'kafka',
  about: 'sending messages to logs, polling them, and committing offsets',
  operations: ['send', 'assign', 'poll'],
  checks: ['event-log', 'progress'],
  choose: (context, { random }) => {
    const keys = logsOf(context);
    const kind = random.below(10, 'operation');
    if (kind === 0) return { f: 'assign', value: keys };
    if (kind < 6) return { f: 'poll', value: [['poll']] };
    return { f: 'send', value: [['send', keys[random.below(keys.length, 'key')], context.fresh()]] };
  },
  perform: (request, context) => {
    const keys = logsOf(context);
    /** The next offset to poll, by key. */
    let offsets: Record<string, number> = {};
    return async ({ f, value }) => {
      if (f === 'send') {
        const [[, key, msg]] = value as [[string, string, unknown]];
        const offset = await answered(request, 'send', 'offset', { key, msg });
        return { value: [['send', key, [offset, msg]]] };
      }
      if (f === 'assign') {
        const committed = (await answered(request, 'list_committed_offsets', 'offsets', {
          keys,
        })) as typeof offsets;
        offsets = Object.fromEntries(keys.map((key) => [key, committed[key] ?? 0]));
        return { value };
      }
      const msgs = (await answered(request, 'poll', 'msgs', { offsets: { ...offsets } })) as Messages;
      /** The last offset that was processed, by key. */
      const processed: Record<string, number> = {};
      for (const [key, events] of Object.entries(msgs)) {
        const last = events.at(-1)?.[0];
        if (last === undefined) continue;
        processed[key] = last;
        offsets[key] = last + 1;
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
  createCounterWorkload('g-counter', 'adding to a counter, and reading it', (host) =>
    host.random.below(5, 'delta'),
  ),
  createCounterWorkload(
    'pn-counter',
    'adding to a counter and subtracting from it, and reading it',
    (host) => host.random.below(10, 'delta') - 5,
  ),
  createTransactionWorkload('txn-list-append', 'transactions that read lists and append to them', 'append'),
  createTransactionWorkload('txn-rw-register', 'transactions that read and write registers', 'w'),
  kafka,
] as readonly Workload[];
