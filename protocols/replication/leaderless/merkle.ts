/**
 * A hash tree over the keys of a range (Merkle 1987; *Dynamo*, §4.7). Two replicas compare the hashes of their roots,
 * and then only descend into subtrees whose hashes differ. The hash of a leaf is the sum of the hashes of its keys,
 * so that the cost of a change does not depend on their number. Inner hashes are computed on demand.
 */
import { hashText, withMember, withoutMember } from '../../building-blocks/hash.ts';

/** Children of each inner node. */
const arity = 8;
/** Levels below the root. */
export const depth = 2;
const leaves = 64;

/** A subtree, identified by its root: the level counts from 0 at the top. */
export type Subtree = readonly [level: number, index: number];

/** The index of the leaf that a key belongs to. */
export const leafOf = (key: string): number => Math.floor(hashText(key) / 1024) % leaves;

export const isLeaf = ([level]: Subtree): boolean => level === depth;

export const childrenOf = ([level, index]: Subtree): Subtree[] =>
  Array.from({ length: arity }, (_, child) => [level + 1, index * arity + child]);

export class MerkleTree {
  readonly #leaves = new Array<number>(leaves).fill(0);

  /** Replaces the hash of a key's state; 0 means that there is no state. */
  replace(key: string, before: number, after: number): void {
    const leaf = leafOf(key);
    let sum = this.#leaves[leaf]!;
    if (before !== 0) sum = withoutMember(sum, before);
    if (after !== 0) sum = withMember(sum, after);
    this.#leaves[leaf] = sum;
  }

  /** For trees that are compared in a single step. */
  get leafHashes(): number[] {
    return [...this.#leaves];
  }

  /** The hash of a subtree; 0 if it has no keys. */
  hash(subtree: Subtree): number {
    if (isLeaf(subtree)) return this.#leaves[subtree[1]] ?? 0;
    const hashes = childrenOf(subtree).map((child) => this.hash(child));
    return hashes.every((hash) => hash === 0) ? 0 : hashText(hashes.join(' '));
  }
}
