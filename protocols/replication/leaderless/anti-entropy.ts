/** Replica synchronization (*Dynamo*, §4.7): replicas compare the hash trees of the ranges that they share. */
import { answerOf } from '../../building-blocks/calls.ts';
import { hashText } from '../../building-blocks/hash.ts';
import { type HostId, TimedOut } from '../../host.ts';
import type { State } from '../conflicts/resolution.ts';
import { repeat, type ServerContext, storeHere } from './context.ts';
import { childrenOf, isLeaf, leafOf, MerkleTree } from './merkle.ts';
import type { RangeSubtree, Versioned } from './messages.ts';

/** Never 0, which stands for no state. */
export const digestOf = (key: string, state: State): number => hashText(JSON.stringify([key, state])) || 1;

/** The hash trees of a server, one for each range. */
export class Trees {
  readonly #node: ServerContext;
  readonly #byRange = new Map<number, MerkleTree>();

  constructor(node: ServerContext) {
    this.#node = node;
  }

  /** Must be called when the state of a key has changed. `before` and `after` are digests, or 0 for no state. */
  replace(key: string, before: number, after: number): void {
    this.#treeOf(this.#node.placement.rangeOf(key)).replace(key, before, after);
  }

  hash([range, ...subtree]: RangeSubtree): number {
    return this.#treeOf(range).hash(subtree);
  }

  /** All states that this server stores under some leaves. */
  entriesUnder(leaves: readonly RangeSubtree[]): Versioned[] {
    const { table, placement } = this.#node;
    const wanted = new Set(leaves.map(([range, , leaf]) => `${range} ${leaf}`));
    return [...table.states]
      .filter(([key]) => wanted.has(`${placement.rangeOf(key)} ${leafOf(key)}`))
      .map(([key, state]) => ({ key, state }));
  }

  #treeOf(range: number): MerkleTree {
    const tree = this.#byRange.get(range) ?? new MerkleTree();
    this.#byRange.set(range, tree);
    return tree;
  }
}

/** Regularly synchronizes with a random other replica. */
export function startAntiEntropy(node: ServerContext, trees: Trees): void {
  const { host, options } = node;
  if (options.replicas === 1) return;
  repeat(host, options.antiEntropyInterval, 'anti-entropy', async () => {
    const shared = sharedRanges(node);
    const peers = [...shared.keys()];
    if (peers.length === 0) return;
    const peer = peers[host.random.below(peers.length, 'compared with')]!;
    // If the peer does not answer, the next comparison continues.
    await answerOf(synchronize(node, trees, peer, shared.get(peer)!));
  });
}

/** The ranges that this server shares with each other one. */
function sharedRanges({ host, placement }: ServerContext): ReadonlyMap<HostId, readonly number[]> {
  const shared = new Map<HostId, number[]>();
  for (const range of placement.rangesOf(host.id)) {
    for (const peer of placement.replicasOfRange(range)) {
      if (peer !== host.id) shared.set(peer, [...(shared.get(peer) ?? []), range]);
    }
  }
  return shared;
}

/** Maximum number of leaves in one message. */
const leavesMax = 16;

/**
 * Resolves when both replicas have everything that the other one had at the beginning.
 *
 * @throws Refused | TimedOut the other replica does not answer in time
 */
export async function synchronize(
  node: ServerContext,
  trees: Trees,
  peer: HostId,
  ranges: readonly number[],
): Promise<void> {
  const { host, options, call } = node;
  let subtrees = ranges.map((range): RangeSubtree => [range, 0, 0]);
  for (;;) {
    const { hashes } = await call(peer, 'compare', { subtrees });
    const differing = subtrees.filter((subtree, at) => trees.hash(subtree) !== hashes[at]);
    if (differing.length === 0) return;
    subtrees = differing;
    const [[, ...first]] = differing as [RangeSubtree];
    if (isLeaf(first)) break;
    subtrees = differing.flatMap(([range, ...subtree]) =>
      childrenOf(subtree).map((child): RangeSubtree => [range, ...child]),
    );
  }
  // In parts, because a single message with everything that a replica missed might always exceed the timeout.
  for (let at = 0; at < subtrees.length; at += leavesMax) {
    const leaves = subtrees.slice(at, at + leavesMax);
    const sentMs = host.clock.elapsed();
    const { entries } = await call(peer, 'exchange', { leaves, entries: trees.entriesUnder(leaves) });
    // A late answer may contain states that are older than a forgotten tombstone.
    if (host.clock.elapsed() - sentMs > options.callTimeout) throw new TimedOut(`${peer} answered late`);
    await storeAll(node, entries);
  }
}

/** Stores what another replica has sent. */
export async function storeAll(node: ServerContext, entries: readonly Versioned[]): Promise<void> {
  await Promise.all(
    entries.map(async ({ key, state }) => {
      if (await storeHere(node, key, state)) node.statistics.exchanged++;
    }),
  );
}
