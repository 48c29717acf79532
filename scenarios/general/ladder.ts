/** The guarantees that a key-value store may give, from the weakest to the strongest. */

/** A guarantee, which a check of the same name judges. */
export interface Rung {
  readonly check: string;
  /** What it promises, in a few words. */
  readonly promise: string;
}

export const ladder: readonly Rung[] = [
  { check: 'convergence', promise: 'all copies agree in the end' },
  { check: 'writes-kept', promise: 'no acknowledged write is lost' },
  { check: 'read-your-writes', promise: 'a client reads its own writes' },
  { check: 'monotonic-reads', promise: 'a client never reads an older value again' },
  { check: 'monotonic-writes', promise: "a client's writes are seen in order" },
  { check: 'writes-follow-reads', promise: 'a write follows what its client had read' },
  { check: 'causal', promise: 'whoever sees an effect sees its causes' },
  { check: 'sequential', promise: 'all clients see one order of operations' },
  { check: 'bounded-staleness', promise: 'a read shows every acknowledged write' },
  { check: 'linearizable', promise: 'the store behaves like a single copy' },
];

/** The check with which a scenario says that nobody knows which rungs hold. */
export const unknownGuarantee = 'unknown-guarantee';

/**
 * The value of `checks` that demands a guarantee.
 * @param allowsMisses whether the store is a cache, in which any read may find nothing
 */
export const checksFor = (check: string, allowsMisses: boolean): string =>
  `[${check}${allowsMisses ? ': { misses: true }' : ''}, progress]`;
