/**
 * One setting for how consistent a replicated store is, for the whole store or a single operation. The levels mean the same in
 * every store; a store that cannot offer one rejects it.
 */
import { clientKind, type KvClient, type Value } from '../clients.ts';
import { Refused } from '../host.ts';
import type { Option } from '../options.ts';

/** What each level guarantees, apart from writes with the level `one`, which no level covers. */
export const consistencyLevels = {
  strong:
    'Every read returns the latest write, as if there were a single copy (linearizable; Herlihy and Wing 1990).',
  causal:
    'Reads may be old, but a client that has seen an effect also sees its causes, including its own writes ' +
    '(Ahamad et al. 1995).',
  quorum:
    'A read sees every write that finished before it began. During a write, one read may return the new value and the ' +
    'next one the old value again (a regular register; Lamport 1986).',
  eventual:
    'Reads may be old. Acknowledged writes are not lost, and once writes stop, all copies become equal ' +
    '(Vogels 2009).',
  'local-quorum':
    'The replicas in the region of the client are enough. A read sees the writes that finished before it began with local-quorum in ' +
    'the same region, or with each-quorum in any. Of two writes in different regions, the later one may be lost.',
  'each-quorum':
    'Like quorum, with a majority of the replicas in each region. While a region is lost, there is no answer (Apache Cassandra).',
  one: 'The reply of one server is enough. Reads may be old, and acknowledged writes may be lost.',
} as const;

/**
 * A consistency level, which determines what a read can return. Levels range from `strong` (linearizable) to `one` (whatever a
 * single server has). Each store supports a subset, which its `consistency` option describes.
 */
export type Consistency = keyof typeof consistencyLevels;

/** Explanations of the levels that a store offers, for its options. */
export const meaningsOf = (offered: readonly Consistency[]): Readonly<Record<string, string>> =>
  Object.fromEntries(offered.map((level) => [level, consistencyLevels[level]]));

/** The levels that a store offers, as an option that replaces others. */
export const consistencyOption = <const L extends readonly Consistency[]>(
  offered: L,
  replaces: readonly string[],
) =>
  ({
    type: 'choice',
    default: 'custom',
    of: ['custom', ...offered],
    about: `What reads and writes guarantee. custom: determined by the options ${replaces.join(', ')}.`,
    meanings: meaningsOf(offered),
    replaces,
  }) as const satisfies Option;

/** Options for a single operation. */
export interface OperationOptions {
  /** Overrides the store's `consistency` option. */
  readonly consistency?: Consistency;
}

/**
 * A key-value client that lets you choose a consistency level for each operation. An operation rejects with `Refused` if the
 * store does not support the level.
 */
export interface LeveledClient extends KvClient {
  get(key: string, options?: OperationOptions): Promise<Value>;
  put(key: string, value: Value, options?: OperationOptions): Promise<void>;
  delete(key: string, options?: OperationOptions): Promise<void>;
}

/**
 * The client kind for stores with selectable consistency levels. Use it with `sim.use` or in a workload to get a
 * `LeveledClient`.
 *
 * @example
 * import { leveledClients, primarySecondary } from 'skerry/protocols/replication';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * test('one server is enough for old data', () =>
 *   simulate({ scenario: { protocol: primarySecondary }, faults: [] }, (sim) =>
 *     sim.use(leveledClients, async (map) => {
 *       await map.put('cart', 'book');
 *       await sim.sleep('1s');
 *       sim.kill('majority');
 *       await map.get('cart', { consistency: 'eventual' });
 *     }),
 *   ));
 */
export const leveledClients = clientKind<LeveledClient>('kv');

/**
 * Identifies the state that a read or write has seen. It is plain data, so one client can pass it to another. In a store with a
 * replicated log, it covers the whole map. In other stores, it covers a single key.
 */
export type Version = number | object;

/** The options of a read that may be stale, but not older than a given version. */
export interface VersionedRead extends OperationOptions {
  /** A version that `write` or `read` has returned, to this client or another one. */
  readonly atLeast?: Version;
}

/**
 * A key-value client with versions. After a write, you can pass its version to other clients so that they see the write on
 * whichever server they read from. The exception is a lost write, which the level `one` allows. See `KvClient` for the errors
 * that methods can reject with.
 */
export interface VersionedClient extends LeveledClient {
  /** Writes a value like `put`, and resolves with a version that includes the write. */
  write(key: string, value: Value, options?: OperationOptions): Promise<Version>;
  /**
   * Reads a value like `get`, and also returns its version. The result reflects every write included in `atLeast`, or a later
   * write that replaced it. The read fails if no reachable server has that version within `requestTimeout`.
   */
  read(key: string, options?: VersionedRead): Promise<{ readonly value: Value; readonly version: Version }>;
}

/**
 * The client kind for versioned reads and writes on replicated stores. Use it with `sim.use` or in a workload to get a
 * `VersionedClient`.
 *
 * @example
 * import { primarySecondary, versionedClients } from 'skerry/protocols/replication';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * test('a colleague sees the new price at any server', () =>
 *   simulate({ scenario: { protocol: primarySecondary, clients: 2 }, faults: [] }, async (sim) => {
 *     const version = await sim.use(versionedClients, (map) => map.write('price', 7), 'c1');
 *     const options = { consistency: 'eventual', atLeast: version } as const;
 *     await sim.use(versionedClients, (map) => map.read('price', options), 'c2');
 *   }));
 */
export const versionedClients = clientKind<VersionedClient>('versioned');

/**
 * Returns the level of an operation.
 *
 * @throws Refused the store does not offer it
 */
export function offeredLevel<L extends Consistency>(
  offered: readonly L[],
  asked: Consistency | undefined,
): L | undefined {
  if (asked === undefined || (offered as readonly Consistency[]).includes(asked))
    return asked as L | undefined;
  throw new Refused(`this store offers the consistency ${offered.join(', ')}, not ${JSON.stringify(asked)}`);
}
