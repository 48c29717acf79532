/** Which write or read must come before which, with the reason for each edge, and short cycles as contradictions. */

import type { OrderReason } from '../evidence.ts';
import { componentsAmong } from '../transactions/components.ts';

export interface Edge {
  readonly from: number;
  readonly to: number;
  readonly reason: OrderReason;
  /** The read that shows it (an index of `Registers.accesses`), or -1. */
  readonly via: number;
}

const rootsMax = 50;

/** A relation that grows edge by edge. *Gathering* nodes stand for sets of nodes, to save edges. */
export class Precedence {
  /** The number of nodes that are not gathering. */
  readonly #real: number;
  #nodes: number;
  readonly #edges: Edge[] = [];

  constructor(nodes: number) {
    this.#real = nodes;
    this.#nodes = nodes;
  }

  /** Adds a node that stands for all nodes put before it. */
  gathering(): number {
    return this.#nodes++;
  }

  add(from: number, to: number, reason: OrderReason, via = -1): void {
    if (from !== to) this.#edges.push({ from, to, reason, via });
  }

  /**
   * A short cycle, if there is one. If `isGiven` says that some reasons are premises, components in which the
   * premises alone contradict each other do not count.
   * @returns the edges of the cycle, without gathering nodes; `given` if only components that do not count have
   * cycles
   */
  cycle(isGiven: (reason: OrderReason) => boolean = () => false): readonly Edge[] | 'given' | undefined {
    let found: 'given' | undefined;
    for (const component of this.#components(this.#edges)) {
      const given = component.filter(({ reason }) => isGiven(reason));
      if (given.length === 0 || this.#components(given).length === 0) return this.#shortest(component);
      found = 'given';
    }
    return found;
  }

  /** The edges of each strongly connected component that has any. */
  #components(some: readonly Edge[]): Edge[][] {
    const { of } = componentsAmong(this.#nodes, some);
    const inside = some.filter(({ from, to }) => of[from] !== -1 && of[from] === of[to]);
    return [...Map.groupBy(inside, ({ from }) => of[from]).values()];
  }

  /** A shortest cycle through one of the first nodes of a component, by breadth-first search. */
  #shortest(component: readonly Edge[]): Edge[] {
    const outgoing = Map.groupBy(component, ({ from }) => from);
    const roots = [...outgoing.keys()].sort((a, b) => a - b);
    let best: Edge[] | undefined;
    for (const root of roots.slice(0, rootsMax)) {
      /** By node: the edge by which the search reached it. */
      const arrivals = new Map<number, Edge>();
      const queue = [root];
      for (const node of queue) {
        if (arrivals.has(root)) break;
        for (const edge of outgoing.get(node)!) {
          if (arrivals.has(edge.to)) continue;
          arrivals.set(edge.to, edge);
          queue.push(edge.to);
        }
      }
      const cycle: Edge[] = [];
      let arrival = arrivals.get(root);
      while (arrival !== undefined) {
        cycle.unshift(arrival);
        arrival = arrival.from === root ? undefined : arrivals.get(arrival.from);
      }
      if (best === undefined || cycle.length < best.length) best = cycle;
    }
    return this.#withoutGathering(best ?? []);
  }

  /** Joins edges across gathering nodes. The last of them has the reason. */
  #withoutGathering(cycle: readonly Edge[]): Edge[] {
    const start = cycle.findIndex(({ from }) => from < this.#real);
    const joined: Edge[] = [];
    let source = -1;
    for (const edge of [...cycle.slice(start), ...cycle.slice(0, start)]) {
      if (edge.from < this.#real) source = edge.from;
      if (edge.to < this.#real) joined.push({ ...edge, from: source });
    }
    return joined;
  }
}
