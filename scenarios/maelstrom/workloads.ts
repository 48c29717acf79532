/**
 * Maelstrom's workloads (its doc/workloads.md), by their names there. The others are the workloads `kv`, `ids`, `txn` and `events`,
 * for which `clients.ts` has adapters.
 */
import type { Random } from '../../protocols/host.ts';
import type { OptionTable } from '../../protocols/options.ts';
import type { Ask, GeneratorContext, Invocation, Reply, Workload } from '../../sim/engine/index.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import { deadline } from '../general/workload.ts';
import { requestClients } from './clients.ts';
import { quietMs } from './messages.ts';
import { anything, integer, list } from './replies.ts';
import { answered, type Request } from './requests.ts';

const writesUntil = deadline(
  0,
  'After this time clients wait for ten seconds, and then read for the last time. With 0, they never stop.',
);

interface Definition extends Pick<Workload, 'name' | 'about' | 'operations' | 'checks'> {
  /** The next operation of a client. */
  choose(context: GeneratorContext): Invocation;
  /** What each client does in the end, when the nodes have been left alone for ten seconds. */
  finish?(ask: Ask): Promise<unknown>;
  /** Performs the operations of one client session. */
  perform(request: Request): (invocation: Invocation) => Promise<Reply>;
}

const defined = ({ choose, finish, perform, ...rest }: Definition): Workload<Request> =>
  defineWorkload<Request, OptionTable, string, unknown>({
    ...rest,
    options: finish ? { writesUntil } : {},
    needs: requestClients,
    handlers({ client, operate }) {
      const run = perform(client);
      return (command) => operate(command, () => run(command));
    },
    async generate(ask, context) {
      const untilMs = Number(context.options.writesUntil ?? 0) || Number.POSITIVE_INFINITY;
      for (;;) {
        await context.think();
        if (context.elapsedMs() >= untilMs) break;
        await ask(choose(context));
      }
      // In steps, because the clock of the client may be fast.
      const leftMs = () => untilMs + quietMs - context.elapsedMs();
      while (leftMs() > 0) await context.sleep(leftMs() + 1);
      await finish?.(ask);
    },
  });

const reads = (random: Random): boolean => random.below(2, 'operation') === 0;
const readOnce = (ask: Ask) => ask({ f: 'read' });

const echo = defined({
  name: 'echo',
  about: 'messages that the node sends back',
  operations: ['echo'],
  checks: ['echoed'],
  choose: (context) => ({ f: 'echo', value: `please echo ${context.fresh()}` }),
  perform:
    (request) =>
    async ({ value }) => ({ value: await answered(request, 'echo', ['echo', anything], { echo: value }) }),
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
        if (f === 'read') return { value: (await read(request)) ?? [] };
        await add(request, value);
        return {};
      },
  });

const broadcast = createSetWorkload(
  'broadcast',
  'messages that must reach all nodes, and reads of those that a node has seen',
  (request, message) => request('broadcast', { message }),
  (request) => answered(request, 'read', ['messages', list]),
);

const growOnlySet = createSetWorkload(
  'g-set',
  'adding elements to a set, and reading it',
  (request, element) => request('add', { element }),
  (request) => answered(request, 'read', ['value', list]),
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
        if (f === 'read') return { value: await answered(request, 'read', ['value', integer]) };
        await request('add', { delta: value });
        return {};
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
] as readonly Workload[];
