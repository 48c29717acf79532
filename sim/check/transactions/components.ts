/**
 * Strongly connected components (Tarjan, *Depth-First Search and Linear Graph Algorithms*, SIAM J. Comput. 1972),
 * with an explicit stack instead of recursion. Linear in the size of the graph.
 *
 * If anti-dependencies must be *spaced*, every node has two states, depending on whether the last edge was an
 * anti-dependency, and no anti-dependency leaves the second one. A component of states then has a cycle without two
 * adjacent anti-dependencies.
 */
import { type DependencyGraph, GraphBuilder, rw, through, ww } from './graph.ts';
import { StepBudget } from './step-budget.ts';

/** The walks to consider. */
export interface Walk {
  /** The kinds of edges, as bits. */
  readonly kinds: number;
  /** Whether no two anti-dependencies may be adjacent. */
  readonly isSpaced: boolean;
}

// A state is a node; or, if anti-dependencies are spaced, 2 × node + 1 after an anti-dependency and 2 × node
// otherwise.
export const nodeOf = ({ isSpaced }: Walk, state: number): number => (isSpaced ? state >> 1 : state);

/** The state to which an edge leads, or -1 if the walk may not follow it. */
export function follow({ targets, kinds }: DependencyGraph, walk: Walk, state: number, edge: number): number {
  const kind = kinds[edge]!;
  if ((kind & (walk.kinds | through)) === 0) return -1;
  const target = targets[edge]!;
  if (!walk.isSpaced) return target;
  if (kind === rw && (state & 1) === 1) return -1;
  return target * 2 + (kind === rw || kind === through ? 1 : 0);
}

export interface Components {
  /** By state: its component, or -1 if it is on no cycle. */
  readonly of: Int32Array;
  /** The states of each component. */
  readonly members: readonly (readonly number[])[];
}

/** The components that contain a cycle; undefined if the budget is too small. */
export function components(
  graph: DependencyGraph,
  walk: Walk,
  stepBudget: StepBudget,
): Components | undefined {
  if (!stepBudget.afford(graph.nodes + graph.targets.length)) return undefined;
  const { offsets } = graph;
  const states = walk.isSpaced ? graph.nodes * 2 : graph.nodes;
  // By state: the order of the visit (0 if not visited), the earliest open state that it reaches, and its next edge.
  const index = new Int32Array(states);
  const low = new Int32Array(states);
  const cursor = new Int32Array(states);
  const of = new Int32Array(states).fill(-1);
  const isOpen = new Uint8Array(states);
  const open: number[] = [];
  const path: number[] = [];
  const members: number[][] = [];
  let visited = 0;

  const enter = (state: number): void => {
    visited++;
    index[state] = visited;
    low[state] = visited;
    cursor[state] = offsets[nodeOf(walk, state)]!;
    isOpen[state] = 1;
    open.push(state);
    path.push(state);
  };
  const close = (state: number): void => {
    const component = open.splice(open.lastIndexOf(state));
    for (const member of component) isOpen[member] = 0;
    if (component.length < 2) return;
    for (const member of component) of[member] = members.length;
    members.push(component);
  };
  /** Follows the remaining edges of a state up to the first one that leads to a new state, or returns -1. */
  const nextNew = (state: number): number => {
    const end = offsets[nodeOf(walk, state) + 1]!;
    while (cursor[state]! < end) {
      const target = follow(graph, walk, state, cursor[state]!++);
      if (target === -1) continue;
      if (index[target] === 0) return target;
      if (isOpen[target] === 1 && index[target]! < low[state]!) low[state] = index[target]!;
    }
    return -1;
  };

  for (let root = 0; root < states; root++) {
    if (index[root] !== 0) continue;
    enter(root);
    for (let state = path.at(-1); state !== undefined; state = path.at(-1)) {
      const target = nextNew(state);
      if (target !== -1) {
        enter(target);
        continue;
      }
      path.pop();
      if (low[state] === index[state]) close(state);
      const parent = path.at(-1);
      if (parent !== undefined && low[state]! < low[parent]!) low[parent] = low[state]!;
    }
  }
  return { of, members };
}

/** The components of any relation between nodes that are numbered from 0. */
export function componentsAmong(nodes: number, edges: readonly { from: number; to: number }[]): Components {
  const builder = new GraphBuilder(nodes);
  for (const { from, to } of edges) builder.edge(from, to, ww);
  const unlimited = new StepBudget(Number.POSITIVE_INFINITY);
  return components(builder.build(), { kinds: ww, isSpaced: false }, unlimited)!;
}
