/** Placement of keys, consistency levels, hash trees and polls. */
import { describe, expect, test } from 'vitest';
import { Refused, TimedOut } from '../../../protocols/host.ts';
import {
  answersNeeded,
  overlap,
  readLevelOf,
  writeLevelOf,
} from '../../../protocols/replication/leaderless/level.ts';
import {
  childrenOf,
  isLeaf,
  leafOf,
  MerkleTree,
  type Subtree,
} from '../../../protocols/replication/leaderless/merkle.ts';
import { Placement } from '../../../protocols/replication/leaderless/placement.ts';
import { poll } from '../../../protocols/replication/leaderless/poll.ts';
import { soundRules } from '../../../protocols/replication/leaderless/rules.ts';

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
const keys = Array.from({ length: 500 }, (_, at) => `key ${at}`);

describe('the preference list (Dynamo, §4.3)', () => {
  const placement = new Placement(nodes, 3);

  test('a key has N replicas, and the other nodes are fallbacks in ring order', () => {
    for (const key of keys) {
      const all = [...placement.replicasOf(key), ...placement.fallbacksOf(key)];
      expect(placement.replicasOf(key)).toHaveLength(3);
      expect([...all].sort()).toEqual(nodes);
      for (let at = 1; at < all.length; at++) {
        expect(nodes.indexOf(all[at]!)).toBe((nodes.indexOf(all[at - 1]!) + 1) % nodes.length);
      }
    }
  });
  test('keys are spread evenly', () => {
    const first = keys.map((key) => placement.replicasOf(key)[0]!);
    for (const node of nodes) expect(first.filter((picked) => picked === node).length).toBeGreaterThan(60);
  });
  test('a node stores N ranges', () => {
    for (const node of nodes) {
      const ranges = placement.rangesOf(node);
      expect(ranges).toHaveLength(3);
      for (const range of ranges) expect(placement.replicasOfRange(range)).toContain(node);
    }
  });
  test('a key has no more replicas than there are nodes', () => {
    expect(new Placement(['n1', 'n2'], 3).replicasOf('a')).toHaveLength(2);
  });
});

describe('levels', () => {
  test.each([
    [1, [1, 1, 1]],
    [2, [1, 2, 2]],
    [3, [1, 2, 3]],
    [4, [1, 3, 4]],
    [5, [1, 3, 5]],
  ])('one, quorum and all of %i replicas', (replicas, needed) => {
    expect((['one', 'quorum', 'all'] as const).map((level) => answersNeeded(level, replicas))).toEqual(
      needed,
    );
  });

  test.each([
    [2, 5, 2],
    [9, 5, 5],
    [0, 5, 1],
  ])('level %i of %i replicas requires %i answers', (level, replicas, needed) => {
    expect(answersNeeded(level, replicas)).toBe(needed);
  });

  test('a number takes precedence over a name', () => {
    const options = { readLevel: 'all', readReplicas: 2, writeLevel: 'one', writeReplicas: 0 };
    expect([readLevelOf(options), writeLevelOf(options)]).toEqual([2, 'one']);
  });

  test.each([
    [1, 3, 3, true],
    [2, 2, 3, true],
    [1, 2, 3, false],
    [4, 1, 5, false],
  ])('R = %i and W = %i of N = %i overlap: %s', (reads, writes, replicas, common) => {
    expect(overlap(reads, writes, replicas)).toBe(common);
  });
});

describe('a Merkle tree (Dynamo, §4.7)', () => {
  const root: Subtree = [0, 0];
  const treeOf = (versions: Iterable<readonly [key: string, hash: number]>) => {
    const tree = new MerkleTree();
    for (const [key, hash] of versions) tree.replace(key, 0, hash);
    return tree;
  };
  const versions = keys.map((key, at) => [key, at + 1] as const);

  test('replicas with the same states have the same root hash, whatever the order of changes', () => {
    expect(treeOf(versions.toReversed()).hash(root)).toBe(treeOf(versions).hash(root));
    const changed = treeOf(versions);
    changed.replace('key 7', 8, 99);
    expect(changed.hash(root)).not.toBe(treeOf(versions).hash(root));
    changed.replace('key 7', 99, 8);
    expect(changed.hash(root)).toBe(treeOf(versions).hash(root));
  });
  test('a comparison only descends to the leaf of the key that differs', () => {
    const [left, right] = [treeOf(versions), treeOf(versions)];
    right.replace('key 7', 8, 99);
    let subtrees = [root];
    while (!isLeaf(subtrees[0]!)) {
      subtrees = subtrees.flatMap(childrenOf).filter((subtree) => left.hash(subtree) !== right.hash(subtree));
    }
    expect(subtrees).toEqual([[2, leafOf('key 7')]]);
  });
  test('an empty tree has the hash 0', () => {
    const tree = treeOf(versions);
    for (const [key, hash] of versions) tree.replace(key, hash, 0);
    expect(tree.hash(root)).toBe(0);
  });
});

describe('a poll', () => {
  const answering = (ms: Record<string, number | Error>) => async (node: string) => {
    const given = ms[node]!;
    if (given instanceof Error) throw given;
    for (let tick = 0; tick < given; tick++) await Promise.resolve();
    return given;
  };

  test('resolves with the first answers that are enough, and later with all', async () => {
    const { enough, all } = poll(
      [{ nodes: ['n1', 'n2', 'n3'], needed: 2 }],
      answering({ n1: 9, n2: 1, n3: 5 }),
    );
    expect([...(await enough).keys()]).toEqual(['n2', 'n3']);
    expect((await all).size).toBe(3);
  });
  test('rejects when too few nodes have answered', async () => {
    const { enough, all } = poll(
      [{ nodes: ['n1', 'n2'], needed: 2 }],
      answering({ n1: 1, n2: new Refused() }),
    );
    await expect(enough).rejects.toThrow(TimedOut);
    expect((await all).size).toBe(1);
  });
  test('rejects with errors that are not failures of a call', async () => {
    const { enough, all } = poll(
      [{ nodes: ['n1', 'n2'], needed: 1 }],
      answering({ n1: new TypeError(), n2: 1 }),
    );
    await expect(all).rejects.toThrow(TypeError);
    await enough.catch(() => {});
  });
});

test('a tombstone is only forgotten if all nodes have agreed', () => {
  expect(soundRules.mayForget([true, true, true], 3)).toBe(true);
  expect(soundRules.mayForget([true, false, true], 3)).toBe(false);
  expect(soundRules.mayForget([true, true], 3), 'one did not answer').toBe(false);
});
