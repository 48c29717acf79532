/** Caches in front of a store (Nishtala et al., *Scaling Memcache at Facebook*, NSDI 2013). */
import { type Field, factTable, number } from '../building-blocks/fact.ts';
import type { Value } from '../clients.ts';
import { type Contract, clientsOf } from './contract.ts';

/** The least that the client of a cache offers. A method rejects with `Refused` if it had no effect. */
export interface CachingClient {
  /** Resolves with the key's value, from a cache or the store, or with `null` if it has none. */
  get(key: string): Promise<Value>;
  /** Writes to the store. */
  set(key: string, value: Value): Promise<unknown>;
  /** Removes the key from the store, and not only from a cache. */
  delete?(key: string): Promise<unknown>;
}

/** Keys with their values: a `Map`, or an array of pairs. `null` and a missing key mean the same in a store. */
export type Contents = Iterable<readonly [key: string, value: unknown]>;

/** What stores and caches report. */
export type CacheFact =
  /** Everything that the store holds now. */
  | { readonly type: 'stores'; readonly entries: Contents }
  /** Everything that this cache would serve now, so without entries that have expired. */
  | { readonly type: 'caches'; readonly entries: Contents }
  /** A read that begins this long after a write has ended returns that value or a newer one. */
  | { readonly type: 'promises'; readonly staleMs: number };

const entries: Field = [
  'Map<string, unknown>',
  (value) => (hasPairs(value) ? undefined : ' is not a Map or an array of pairs'),
];

function hasPairs(value: unknown): boolean {
  // An iterator could be read only once, by the trace or by a check.
  if (typeof value !== 'object' || value === null || !(Symbol.iterator in value) || 'next' in value)
    return false;
  const [first = []] = value as Iterable<unknown>;
  return Array.isArray(first);
}

const summaryOf = ({ type, entries }: { readonly type: string; readonly entries: Contents }) => ({
  type,
  entries: Object.fromEntries(entries),
});

/**
 * The contract of caches. Clients read and write a few keys, some of them far more often than others.
 *
 * @example
 * import { cacheContract } from 'skerry/contracts';
 * import type { Host } from 'skerry/host';
 *
 * export function watch(host: Host, entries: Map<string, string>) {
 *   host.report(cacheContract, { type: 'promises', staleMs: 10_000 });
 *   host.report(cacheContract, () => ({ type: 'caches', entries }));
 * }
 */
export const cacheContract: Contract<CachingClient, CacheFact> = {
  ...factTable<CacheFact>('cache', 'cacheContract', {
    stores: {
      isState: true,
      about: 'The store reports everything that it holds, as a function.',
      fields: { entries },
      example: "entries: new Map([['a', 1]])",
      summaryOf,
    },
    caches: {
      isState: true,
      about: 'A cache reports everything that it would serve now, as a function.',
      fields: { entries },
      example: "entries: new Map([['a', 1]])",
      summaryOf,
    },
    promises: {
      about: 'Any machine reports for how long a value may still be read after it was overwritten.',
      fields: { staleMs: number },
      example: 'staleMs: 10_000',
    },
  }),
  about: 'A cache serves an overwritten value for no longer than it guarantees.',
  workload: 'cache',
  clients: clientsOf('cache'),
};
