import type { HostId } from '../../host.ts';
import { initialConfiguration, type Membership, rangeOf, replicaSince, stageOf } from './configuration.ts';

type Nodes = readonly HostId[];

/**
 * Which servers store a key. The hash of a key determines its *range*: the keys of a range have the same replicas. The number of ranges
 * never changes (*Dynamo*, §6.2, strategy 3). While the members change, a range may have two sets of replicas.
 */
export class Placement {
  #membership!: Membership;
  #stage = 0;
  #nodes: Nodes = [];
  /** By range. */
  #sets: readonly (readonly Nodes[])[] = [];
  #replicas: readonly Nodes[] = [];

  /** Machines agree on the initial members if they know the same servers in the same order. */
  constructor(nodes: Nodes, replicas: number) {
    this.membership = { current: initialConfiguration(nodes, replicas), next: null };
  }

  get membership(): Membership {
    return this.#membership;
  }

  set membership(membership: Membership) {
    const { current, next } = membership;
    this.#membership = membership;
    this.#stage = stageOf(membership);
    this.#nodes = union([current.nodes, next?.nodes ?? []]);
    this.#sets = current.ranges.map((before, range) => {
      const after = next?.ranges[range] ?? before;
      return isSame(before, after) ? [before] : [before, after];
    });
    this.#replicas = this.#sets.map(union);
  }

  /** Increases when a change of the members begins, and when it ends. */
  get stage(): number {
    return this.#stage;
  }

  /** All members, including those that are joining or leaving. */
  get nodes(): Nodes {
    return this.#nodes;
  }

  /** Ranges are numbered from 0. */
  rangeOf(key: string): number {
    return rangeOf(key, this.#replicas.length);
  }

  /** The sets of replicas of which an operation needs quorums. */
  setsOf(key: string): readonly Nodes[] {
    return this.#sets[this.rangeOf(key)]!;
  }

  replicasOf(key: string): Nodes {
    return this.replicasOfRange(this.rangeOf(key));
  }

  replicasOfRange(range: number): Nodes {
    return this.#replicas[range]!;
  }

  /** The number of the configuration since which a server has been a replica of the key; undefined if it is none. */
  replicaSince(node: HostId, key: string): number | undefined {
    const { current, next } = this.#membership;
    const range = this.rangeOf(key);
    return replicaSince(current, range, node) ?? replicaSince(next ?? current, range, node);
  }

  /** The servers that stand in for unavailable replicas, in order of preference. */
  fallbacksOf(key: string): HostId[] {
    const range = this.rangeOf(key);
    const ring = [...this.#nodes.slice(range), ...this.#nodes.slice(0, range)];
    return ring.filter((node) => !this.#replicas[range]!.includes(node));
  }

  /** The ranges that a server stores. */
  rangesOf(node: HostId): number[] {
    return this.#replicas.flatMap((replicas, range) => (replicas.includes(node) ? [range] : []));
  }

  /** The ranges whose replicas are being replaced. */
  get changing(): number[] {
    return this.#sets.flatMap((sets, range) => (sets.length > 1 ? [range] : []));
  }
}

const isSame = (left: Nodes, right: Nodes): boolean =>
  left.length === right.length && left.every((node) => right.includes(node));

const union = (sets: readonly Nodes[]): Nodes => [...new Set(sets.flat())];
