/** Numbers from a counter on one server, one by one or in ranges. */
import { AtomicFile } from '../building-blocks/atomic-file.ts';
import { callAnyServer, retryOptions, retryUntilAnswered } from '../building-blocks/calls.ts';
import { decodeJson, encodeJson } from '../building-blocks/json.ts';
import { withReplaced } from '../building-blocks/replaced-rules.ts';
import { integer as integerShape, nothing, object } from '../building-blocks/shape.ts';
import { limitations } from '../guarantees.ts';
import type { Host, HostId } from '../host.ts';
import { integer, type OptionsOf, type OptionTable } from '../options.ts';
import type { Protocol } from '../protocol.ts';
import type { IdClient } from './id-client.ts';
import type { IdWire } from './worker.ts';

type CounterWire = {
  /** Reserves `size` numbers. */
  take(request: { readonly size: number }): { readonly from: number };
};

interface CounterRules {
  /** Resolves when the counter is durable; only then may its numbers be used. */
  readonly persist: (file: AtomicFile, next: number) => Promise<void>;
}

const soundRules: CounterRules = { persist: (file, next) => file.write(encodeJson(next)) };

const counterProgram =
  ({ persist }: CounterRules) =>
  async (host: Host<CounterWire>): Promise<void> => {
    const file = new AtomicFile(host.disk, 'next');
    const bytes = await file.read();
    let next = bytes === null ? 1 : decodeJson<number>(bytes);
    host.accept({ take: object({ size: integerShape(1) }) });
    host.on('take', async ({ size }) => {
      const from = next;
      next += size;
      await persist(file, next);
      return { from };
    });
  };

const prefixes = { counter: 'a', worker: 'n' };
const hostsOf = (role: keyof typeof prefixes, servers: readonly HostId[]) =>
  servers.filter((id) => id.startsWith(prefixes[role]));

export function counterWith(replaced: Partial<CounterRules>) {
  return {
    name: 'ids/counter',
    about: 'Consecutive numbers from one server.',
    guarantee:
      'Every id is greater than all that were generated before, as long as the disk of the server keeps what was ' +
      'synced. Each id costs a write to disk, and no ids are issued while the server is down. Gaps are possible. ' +
      'Flickr, Ticket Servers: Distributed Unique Primary Keys on the Cheap, 2010.',
    guarantees: { checks: ['rising-ids', 'unique-ids', 'progress'], notGuaranteed: limitations.lostDisks },
    options: retryOptions,
    roles: {
      counter: {
        prefix: prefixes.counter,
        count: 1,
        countMax: 1,
        program: () => counterProgram(withReplaced(soundRules, replaced)),
      },
    },
    clients: {
      ids: (
        host: Host<CounterWire>,
        servers: readonly HostId[],
        options: OptionsOf<typeof retryOptions>,
      ): IdClient => ({
        generate: async () => String((await callAnyServer(host, servers, 'take', { size: 1 }, options)).from),
      }),
    },
  } satisfies Protocol;
}

const rangeOptions = {
  rangeSize: integer(1000, 'How many numbers a worker reserves at a time. A restart skips up to this many.'),
  ...retryOptions,
} as const satisfies OptionTable;

type RangeOptions = OptionsOf<typeof rangeOptions>;

const rangeWorker =
  (options: RangeOptions) =>
  (host: Host<IdWire & CounterWire>): void => {
    const [counter] = hostsOf('counter', host.peers);
    const size = options.rangeSize;
    let next = 0;
    let end = 0;
    let reserving: Promise<void> | null = null;
    const reserve = async () => {
      const take = (timeoutMs: number) => host.call(counter!, 'take', { size }, { timeoutMs });
      const { from } = await retryUntilAnswered(host.clock, options, take, 'the counter did not answer');
      [next, end] = [from, from + size];
    };
    host.accept({ generate: nothing });
    host.on('generate', async () => {
      while (next >= end) {
        reserving ??= reserve().finally(() => {
          reserving = null;
        });
        await reserving;
      }
      next += 1;
      return { id: String(next - 1) };
    });
  };

export function rangesWith(replaced: Partial<CounterRules>) {
  return {
    name: 'ids/ranges',
    about: 'Numbers that workers reserve in ranges, so that few ids need a message.',
    guarantee:
      'Ids are unique as long as the disk of the counter keeps what was synced. The ids of one worker increase, but ' +
      'ids from different workers are not ordered. Workers need the counter only once per range. Known as hi/lo: ' +
      'Ambler, Mapping Objects to Relational Databases, 2000.',
    guarantees: { checks: ['unique-ids', 'progress'], notGuaranteed: limitations.unorderedIds },
    options: rangeOptions,
    roles: {
      node: { prefix: prefixes.worker, count: 3, program: rangeWorker },
      counter: counterWith(replaced).roles.counter,
    },
    clients: {
      ids: (host: Host<IdWire>, servers: readonly HostId[], options: RangeOptions): IdClient => ({
        generate: async () =>
          (await callAnyServer(host, hostsOf('worker', servers), 'generate', null, options)).id,
      }),
    },
  } satisfies Protocol;
}

/**
 * `ids/counter` issues increasing ids from a single server, possibly with gaps. Each id requires a disk write, and no ids are
 * issued while the server is down.
 *
 * Source: Flickr, *Ticket Servers: Distributed Unique Primary Keys on the Cheap*, 2010.
 */
export const counter = counterWith({});
/**
 * `ids/ranges` lets workers reserve ranges of ids (hi/lo), so most ids can be issued without a message. Ids increase within each
 * worker, and are unique as long as disks keep synced data.
 *
 * Source: Ambler, *Mapping Objects to Relational Databases*, 2000.
 */
export const ranges = rangesWith({});
