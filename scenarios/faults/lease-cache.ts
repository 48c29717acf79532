/**
 * A store (n1) with two caches in front of it. Only the cache with the lease may serve clients. The caches rely on their
 * clocks and on their speed, because the store does not reject late writes.
 */
import type { Value } from '../../protocols/clients.ts';
import { type Host, isRefused, Refused } from '../../protocols/host.ts';
import { duration } from '../../protocols/options.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import {
  apply,
  homeServerClient,
  type StoreAnswer,
  type StoreOperation,
  type StoreWire,
} from './store-client.ts';

type Wire = StoreWire & {
  lease(ask: null): { readonly untilMs: number };
  store(ask: StoreOperation): StoreAnswer;
};

const options = {
  ttl: duration(2000, 'How long a lease lasts.'),
  guard: duration(300, 'How long before its end a cache stops using a lease.', { min: 0 }),
  work: duration(20, 'How long a cache works between checking its lease and writing.', { min: 0 }),
  clock: {
    type: 'choice',
    default: 'wall',
    of: ['wall', 'interval'],
    about: 'Measures leases by the wall clock of each machine, or by intervals that contain the true time.',
  },
} as const;

interface Options {
  readonly ttl: number;
  readonly guard: number;
  readonly work: number;
  readonly clock: string;
}

/** Grants the lease and stores the data. */
function store(host: Host<Wire>, { ttl, clock }: Options): void {
  const data = new Map<string, Value>();
  let holder: string | undefined;
  let untilMs = 0;
  const isOver = () => (clock === 'wall' ? host.clock.now() : host.clock.interval().earliest) > untilMs;
  host.on('lease', (_, from) => {
    if (holder !== undefined && !isOver()) throw new Refused(`${holder} holds the lease`);
    holder = from;
    untilMs = (clock === 'wall' ? host.clock.now() : host.clock.interval().latest) + ttl;
    return { untilMs };
  });
  host.on('store', (operation) => apply(data, operation));
  host.expose(() => ({ role: 'store', holder: holder ?? null }));
}

/** Serves from memory while it holds the lease. */
function cache(host: Host<Wire>, { ttl, guard, work, clock }: Options): void {
  const cached = new Map<string, Value>();
  const timeoutMs = 1000;
  let untilMs = 0;
  let last: Promise<unknown> = Promise.resolve();
  const isMine = () => (clock === 'wall' ? host.clock.now() : host.clock.interval().latest) < untilMs - guard;

  const acquire = async () => {
    const askedMs = host.clock.now();
    const granted = await host.call(host.peers[0]!, 'lease', null, { timeoutMs });
    cached.clear();
    // With wall clocks only the duration matters, so clocks need not agree.
    untilMs = clock === 'wall' ? askedMs + ttl : granted.untilMs;
    if (!isMine()) throw new Refused('the lease came too late');
  };

  const operate = async (operation: StoreOperation): Promise<StoreAnswer> => {
    if (!isMine()) await acquire().catch((error: unknown) => refuse(error));
    await host.clock.sleep(work);
    const { f, key } = operation;
    if (f === 'get' && cached.has(key)) return { value: cached.get(key)!, ok: true };
    const answer = await host.call(host.peers[0]!, 'store', operation, { timeoutMs });
    cached.set(key, answer.value);
    return answer;
  };

  // One after another: if the replies to two writes changed places, the cache would keep the older value.
  host.on('operate', (operation) => {
    const answer = last.then(() => operate(operation));
    last = answer.catch(() => {
      // The outcome is unknown, so the cache may be outdated.
      untilMs = 0;
    });
    return answer;
  });
  host.expose(() => ({ role: untilMs > 0 ? 'primary' : 'cache' }));
}

/** Without a lease nothing was done, so the outcome is definite. */
function refuse(error: unknown): never {
  throw isRefused(error) ? new Refused(error.message) : new Refused('the store gave no lease');
}

export const leaseCache: Protocol = {
  name: 'zoo/lease-cache',
  about: 'Two caches that take turns by means of leases, and a store that accepts late writes.',
  guarantee: 'Linearizable as long as all clocks run at the same rate and no machine is slow or paused.',
  options,
  roles: {
    node: {
      prefix: 'n',
      count: 3,
      program: (given: Options) => (host: Host<Wire>) =>
        host.id === host.peers[0] ? store(host, given) : cache(host, given),
    },
  },
  clients: {
    kv: (host, servers) => homeServerClient(host, servers.slice(1), 6000),
  },
};
