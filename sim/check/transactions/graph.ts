/**
 * A directed graph of transactions in flat arrays: built edge by edge, then sorted by source.
 *
 * Nodes beyond the transactions are *waypoints*. A waypoint stands for many edges at once, such as those from
 * everything that had returned by some moment to everything called after it, so that the graph stays linear in the
 * history. Walks pass waypoints for free.
 */

/** Kinds of edges, as bits. */
export const ww = 1;
export const wr = 2;
export const rw = 4;
export const session = 8;
export const realTime = 16;
/** Continues an anti-dependency from one waypoint to the next node: not a separate step. */
export const through = 32;

export type EdgeKind = typeof ww | typeof wr | typeof rw | typeof session | typeof realTime | typeof through;

export interface DependencyGraph {
  readonly nodes: number;
  /** The transaction that a node stands for, or -1 for a waypoint. */
  transactionOf(node: number): number;
  /** The edges of node n have the numbers from `offsets[n]` up to, but not including, `offsets[n + 1]`. */
  readonly offsets: Int32Array;
  readonly targets: Int32Array;
  readonly kinds: Uint8Array;
  /** The versions that an edge is about: the one before and the one after, or -1. */
  readonly before: Int32Array;
  readonly after: Int32Array;
}

/** Collects edges. An edge from a node to itself is ignored. */
export class GraphBuilder {
  readonly transactions: number;
  readonly #countOf = new Int32Array(through + 1);
  #nodes: number;
  #edges = 0;
  #from = new Int32Array(1024);
  #to = new Int32Array(1024);
  #kind = new Uint8Array(1024);
  #before = new Int32Array(1024);
  #after = new Int32Array(1024);

  constructor(transactions: number) {
    this.transactions = transactions;
    this.#nodes = transactions;
  }

  /** Adds a waypoint and returns its node. */
  waypoint(): number {
    return this.#nodes++;
  }

  edge(from: number, to: number, kind: EdgeKind, before = -1, after = -1): void {
    if (from === to) return;
    if (this.#edges === this.#from.length) this.#grow();
    const at = this.#edges++;
    this.#from[at] = from;
    this.#to[at] = to;
    this.#kind[at] = kind;
    this.#before[at] = before;
    this.#after[at] = after;
    this.#countOf[kind]!++;
  }

  /** The number of edges of a kind. Those to and from a waypoint count, not the pairs that it stands for. */
  count(kind: EdgeKind): number {
    return this.#countOf[kind]!;
  }

  /** Edges are sorted by source; those of one source keep the order in which they were added. */
  build(): DependencyGraph {
    const { transactions } = this;
    const [nodes, edges] = [this.#nodes, this.#edges];
    const offsets = new Int32Array(nodes + 1);
    for (let at = 0; at < edges; at++) offsets[this.#from[at]! + 1]!++;
    for (let node = 0; node < nodes; node++) offsets[node + 1]! += offsets[node]!;
    const next = offsets.slice(0, nodes);
    const graph = {
      nodes,
      transactionOf: (node: number): number => (node < transactions ? node : -1),
      offsets,
      targets: new Int32Array(edges),
      kinds: new Uint8Array(edges),
      before: new Int32Array(edges),
      after: new Int32Array(edges),
    };
    for (let at = 0; at < edges; at++) {
      const place = next[this.#from[at]!]!++;
      graph.targets[place] = this.#to[at]!;
      graph.kinds[place] = this.#kind[at]!;
      graph.before[place] = this.#before[at]!;
      graph.after[place] = this.#after[at]!;
    }
    return graph;
  }

  #grow(): void {
    const longer = (array: Int32Array<ArrayBuffer>): Int32Array<ArrayBuffer> => {
      const twice = new Int32Array(array.length * 2);
      twice.set(array);
      return twice;
    };
    const kinds = new Uint8Array(this.#kind.length * 2);
    kinds.set(this.#kind);
    this.#kind = kinds;
    this.#from = longer(this.#from);
    this.#to = longer(this.#to);
    this.#before = longer(this.#before);
    this.#after = longer(this.#after);
  }
}

/** The subgraph of some nodes, with all edges between them. */
export function induced(graph: DependencyGraph, keep: readonly number[]): DependencyGraph {
  const { offsets, targets, kinds, before, after } = graph;
  const renamed = new Int32Array(graph.nodes).fill(-1);
  for (const [at, node] of keep.entries()) renamed[node] = at;
  const builder = new GraphBuilder(keep.length);
  for (const [from, node] of keep.entries()) {
    for (let edge = offsets[node]!; edge < offsets[node + 1]!; edge++) {
      const to = renamed[targets[edge]!]!;
      if (to >= 0) builder.edge(from, to, kinds[edge] as EdgeKind, before[edge], after[edge]);
    }
  }
  return { ...builder.build(), transactionOf: (node) => graph.transactionOf(keep[node]!) };
}
