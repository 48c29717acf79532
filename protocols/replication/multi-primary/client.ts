import { Attempts, retryPauseMs } from '../../building-blocks/calls.ts';
import {
  type OperationOptions,
  offeredLevel,
  type Version,
  type VersionedClient,
} from '../../building-blocks/consistency.ts';
import { type StatusClient, statusOf } from '../../building-blocks/status.ts';
import { clientKind, type Value } from '../../clients.ts';
import { type Host, type HostId, isTimedOut, Refused, type ReplyOf, type RequestOf } from '../../host.ts';
import { nothingSeen } from '../conflicts/context.ts';
import type { Context } from '../conflicts/resolution.ts';
import type { SiblingsClient } from '../leaderless/client.ts';
import type { MultiPrimaryWire, PrimaryStatus } from './messages.ts';
import type { MultiPrimaryOptions } from './options.ts';
import {
  allValues,
  type Choose,
  contextOf,
  type Part,
  sumOf,
  type Type,
  valuesOf,
  written,
} from './parts.ts';

/**
 * A client for replicated counters, sets and maps. Any primary can change them at any time, because concurrent changes can be
 * merged (Shapiro et al., *Conflict-free Replicated Data Types*, SSS 2011).
 *
 * Reads return what one primary has received so far. See `KvClient` for the errors that methods can reject with.
 */
export interface ObjectsClient {
  /** Adds an integer, which may be negative, to a counter. */
  add(counter: string, amount: number): Promise<void>;
  /** Resolves with a counter's value, or 0 if nothing has been added to it. */
  sum(counter: string): Promise<number>;
  /** Adds an element to a set. If the same element is inserted and removed concurrently, the insertion wins. */
  insert(set: string, element: string): Promise<void>;
  remove(set: string, element: string): Promise<void>;
  elements(set: string): Promise<readonly string[]>;
  /**
   * Sets a field in a map, or deletes it if `value` is `null`. The `conflict` option determines how concurrent writes to a field
   * are resolved.
   */
  put(map: string, field: string, value: Value): Promise<void>;
  fields(map: string): Promise<ReadonlyMap<string, readonly Value[]>>;
}

/**
 * The client kind for replicated counters, sets and maps. Use it with `sim.use` or in a workload to get an `ObjectsClient`.
 *
 * @example
 * import { objectsClients } from 'skerry/protocols/replication';
 * import { simulate } from 'skerry/sim';
 * import { expect, test } from 'vitest';
 *
 * test('a client sees its own addition', () =>
 *   simulate({ scenario: { protocol: 'replication/multi-primary' }, faults: [], seeds: 1 }, async (sim) => {
 *     await sim.use(objectsClients, (store) => store.add('likes', 2), 'c1');
 *     expect(await sim.use(objectsClients, (store) => store.sum('likes'), 'c1')).toBe(2);
 *   }));
 */
export const objectsClients = clientKind<ObjectsClient>('objects');

/**
 * Uses one primary until it does not answer, and then the next. A write takes two requests: the first only identifies
 * it, so that the second can be repeated, at any primary, without becoming two writes.
 */
class Connection {
  readonly #host: Host<MultiPrimaryWire>;
  readonly #primaries: readonly HostId[];
  readonly #options: MultiPrimaryOptions;
  #current: number;

  constructor(host: Host<MultiPrimaryWire>, primaries: readonly HostId[], options: MultiPrimaryOptions) {
    this.#host = host;
    this.#primaries = primaries;
    this.#options = options;
    this.#current = host.random.below(primaries.length, 'primary');
  }

  async read(type: Type, key: string, atLeast?: Version): Promise<readonly Part[]> {
    const ask = { type, key, ...(atLeast !== undefined && { atLeast: atLeast as Context }) };
    return (await this.#call('read', ask, this.#deadline())).parts;
  }

  /**
   * @param seen the writes that this one replaces. Default: those that the primary has seen
   * @returns these and the new one
   */
  async write(type: Type, key: string, part: string, value: Value, seen?: Context): Promise<Context> {
    const deadlineMs = this.#deadline();
    const { name, stamp, context } = await this.#call('prepare', { type, key, part }, deadlineMs);
    const state = written(stamp, value, seen ?? context);
    await this.#call('write', { name, state }, deadlineMs);
    return state.context;
  }

  #deadline(): number {
    return this.#host.clock.elapsed() + this.#options.requestTimeout;
  }

  async #call<K extends 'read' | 'prepare' | 'write'>(
    kind: K,
    ask: RequestOf<MultiPrimaryWire, K>,
    deadlineMs: number,
  ): Promise<ReplyOf<MultiPrimaryWire, K>> {
    const { clock } = this.#host;
    const attempts = new Attempts(clock, deadlineMs - clock.elapsed());
    while (attempts.leftMs > 0) {
      const timeoutMs = Math.min(this.#options.attemptTimeout, attempts.leftMs);
      try {
        return await this.#host.call(this.#primaries[this.#current]!, kind, ask, { timeoutMs });
      } catch (error) {
        attempts.failed(error);
        this.#current = (this.#current + 1) % this.#primaries.length;
      }
      await clock.sleep(retryPauseMs);
    }
    const { error } = attempts;
    // Only a write can have had an effect.
    throw kind !== 'write' && isTimedOut(error) ? new Refused(error.message) : error;
  }
}

type Connect<T> = (
  host: Host<MultiPrimaryWire>,
  primaries: readonly HostId[],
  options: MultiPrimaryOptions,
  choose: Choose,
) => T;

export const registersClient: Connect<VersionedClient & StatusClient<PrimaryStatus>> = (
  host,
  primaries,
  options,
  choose,
) => {
  const connection = new Connection(host, primaries, options);
  // There is no other level.
  const check = ({ consistency }: OperationOptions = {}) => offeredLevel(['eventual'], consistency);
  const read: VersionedClient['read'] = async (key, overrides) => {
    check(overrides);
    const parts = await connection.read('register', key, overrides?.atLeast);
    const values = valuesOf(parts, choose).get('') ?? [];
    if (values.length > 1) {
      throw new Refused(`${JSON.stringify(key)} has ${values.length} siblings: use the client for siblings`);
    }
    return { value: values[0] ?? null, version: contextOf(parts) };
  };
  const write: VersionedClient['write'] = async (key, value, overrides) => {
    check(overrides);
    return connection.write('register', key, '', value);
  };
  return {
    read,
    write,
    get: async (key, overrides) => (await read(key, overrides)).value,
    put: async (key, value, overrides) => void (await write(key, value, overrides)),
    delete: async (key, overrides) => void (await write(key, null, overrides)),
    cas: () => Promise.reject(new Refused('compare-and-set requires consensus, and a primary decides alone')),
    status: () => statusOf(host, primaries, options.attemptTimeout),
  };
};

export const registerSiblingsClient: Connect<SiblingsClient> = (host, primaries, options, choose) => {
  const connection = new Connection(host, primaries, options);
  return {
    async get(key, overrides) {
      const parts = await connection.read('register', key, overrides?.atLeast);
      return { values: valuesOf(parts, choose).get('') ?? [], context: contextOf(parts) };
    },
    put: (key, value, context) => connection.write('register', key, '', value, context),
    delete: (key, context) => connection.write('register', key, '', null, context),
  };
};

export const objectsClient: Connect<ObjectsClient> = (host, primaries, options, choose) => {
  const connection = new Connection(host, primaries, options);
  return {
    async add(counter, amount) {
      if (!Number.isSafeInteger(amount)) throw new RangeError(`${amount} is not an integer`);
      // It replaces no other addition.
      await connection.write('counter', counter, '', amount, nothingSeen);
    },
    async sum(counter) {
      const parts = await connection.read('counter', counter);
      return parts.reduce((sum, { state }) => sum + sumOf(state.siblings), 0);
    },
    insert: async (set, element) => void (await connection.write('set', set, element, element)),
    remove: async (set, element) => void (await connection.write('set', set, element, null)),
    async elements(set) {
      return [...valuesOf(await connection.read('set', set), allValues).keys()].sort();
    },
    put: async (map, field, value) => void (await connection.write('map', map, field, value)),
    async fields(map) {
      return valuesOf(await connection.read('map', map), choose);
    },
  };
};
