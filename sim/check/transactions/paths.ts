/** Shortest walks in a graph of transactions, by breadth-first search. Waypoints cost nothing. */
import { type Components, follow, nodeOf, type Walk } from './components.ts';
import type { DependencyGraph } from './graph.ts';

/** One component, in which a walk must stay. */
export interface Within extends Pick<Components, 'of'> {
  readonly component: number;
}

/** Searches one graph repeatedly; the arrays are reused. */
export class Paths {
  readonly #graph: DependencyGraph;
  /** By state: the last search that reached it, and from which state and by which edge. */
  readonly #reachedIn: Int32Array;
  readonly #cameFrom: Int32Array;
  readonly #cameBy: Int32Array;
  #search = 0;
  /** The edges followed by the last search. */
  steps = 0;

  constructor(graph: DependencyGraph) {
    this.#graph = graph;
    this.#reachedIn = new Int32Array(graph.nodes * 2);
    this.#cameFrom = new Int32Array(graph.nodes * 2);
    this.#cameBy = new Int32Array(graph.nodes * 2);
  }

  /**
   * The edges of a shortest walk between two states of a component; undefined if it would pass more than `hopsMax`
   * transactions or take more than `stepsMax` steps to find.
   */
  shortest(
    from: number,
    to: number,
    walk: Walk,
    within: Within,
    hopsMax: number,
    stepsMax: number,
  ): number[] | undefined {
    const { offsets, targets } = this.#graph;
    const search = ++this.#search;
    this.#reachedIn[from] = search;
    this.steps = 0;
    let level = [from];
    for (let hops = 0; level.length > 0 && hops <= hopsMax; hops++) {
      const next: number[] = [];
      // Waypoints join the level that is being walked, so it grows.
      for (const state of level) {
        const node = nodeOf(walk, state);
        for (let edge = offsets[node]!; edge < offsets[node + 1]!; edge++) {
          this.steps++;
          const target = follow(this.#graph, walk, state, edge);
          if (target === -1 || this.#reachedIn[target] === search) continue;
          if (within.of[target] !== within.component) continue;
          this.#reachedIn[target] = search;
          this.#cameFrom[target] = state;
          this.#cameBy[target] = edge;
          if (target === to) return hops < hopsMax ? this.#walked(from, to) : undefined;
          (this.#graph.transactionOf(targets[edge]!) < 0 ? level : next).push(target);
        }
        if (this.steps > stepsMax) return undefined;
      }
      level = next;
    }
    return undefined;
  }

  #walked(from: number, to: number): number[] {
    const edges: number[] = [];
    for (let state = to; state !== from; state = this.#cameFrom[state]!) edges.push(this.#cameBy[state]!);
    return edges.reverse();
  }
}
