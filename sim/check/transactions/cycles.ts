/**
 * Cycles of dependencies: which kinds exist, with a short example from each component. Components alone decide, in
 * linear time, whether an isolation level is ruled out. The budget for shortening only affects the length of the
 * examples, and whether a cycle is recognized as G-single.
 */
import { type Components, components, type Walk } from './components.ts';
import { type DependencyGraph, type EdgeKind, induced, realTime, rw, session, wr, ww } from './graph.ts';
import type { CycleAnomalyName } from './levels.ts';
import { Paths, type Within } from './paths.ts';
import type { StepBudget } from './step-budget.ts';

/** A dependency between two transactions, without waypoints. */
export interface CycleStep {
  readonly from: number;
  readonly to: number;
  readonly kind: EdgeKind;
  /** Versions, or -1. */
  readonly before: number;
  readonly after: number;
}

export interface Cycle {
  readonly name: CycleAnomalyName;
  /** Each step ends where the next one starts, and the last one where the first one starts. */
  readonly steps: readonly CycleStep[];
}

const dependencies = ww | wr | rw;

/** The orders that may complete a cycle: none, that of each session, or real time as well. */
const orders = [0, session, session | realTime];

/** Phenomena by the edges of their cycles, the worst first. A cycle has at least one edge of the kind `by`. */
const phenomena: readonly (Walk & { readonly by: EdgeKind })[] = [
  { kinds: ww, isSpaced: false, by: ww },
  { kinds: ww | wr, isSpaced: false, by: wr },
  { kinds: dependencies, isSpaced: true, by: rw },
  { kinds: dependencies, isSpaced: false, by: rw },
];

/** The most components from which a phenomenon gets an example. */
const examplesMax = 10;
/** The most edges followed to shorten the examples of one phenomenon. */
const shorteningSteps = 2_000_000;

/** If the budget is exhausted afterwards, there may be other kinds of cycles. */
export function findCycles(whole: DependencyGraph, stepBudget: StepBudget): readonly Cycle[] {
  const tangled = components(
    whole,
    { kinds: dependencies | session | realTime, isSpaced: false },
    stepBudget,
  );
  if (tangled === undefined || tangled.members.length === 0) return [];
  const nodes = tangled.members.flat().sort((left, right) => left - right);
  const graph = induced(whole, nodes);
  const search = new Search(graph);
  for (const order of orders) {
    const all = components(graph, { kinds: dependencies | order, isSpaced: false }, stepBudget);
    if (all === undefined) break;
    if (all.members.length === 0) continue;
    for (const { kinds, isSpaced, by } of phenomena) {
      const walk = { kinds: kinds | order, isSpaced };
      const found = kinds === dependencies && !isSpaced ? all : components(graph, walk, stepBudget);
      if (found === undefined) break;
      search.addExamples(walk, by, found, all);
    }
  }
  return search.found;
}

/** An edge with its source. */
interface Start {
  readonly node: number;
  readonly edge: number;
}

class Search {
  readonly found: Cycle[] = [];
  readonly #graph: DependencyGraph;
  readonly #paths: Paths;
  readonly #known = new Set<string>();
  #shorteningLeft = 0;

  constructor(graph: DependencyGraph) {
    this.#graph = graph;
    this.#paths = new Paths(graph);
  }

  /** Finds a short cycle with an edge of the kind `by` in each of the first components. */
  addExamples(walk: Walk, by: EdgeKind, found: Components, all: Components): void {
    this.#shorteningLeft = shorteningSteps;
    let examples = 0;
    for (const [component, members] of found.members.entries()) {
      if (examples === examplesMax) return;
      const starts = this.#starts(walk, by, found.of, component, members);
      const [first] = starts;
      if (first === undefined) continue;
      examples++;
      // A cycle with a single anti-dependency starts with it and avoids all others.
      const once = { kinds: walk.kinds & ~rw, isSpaced: false };
      const whole = { of: all.of, component: all.of[first.node]! };
      const cycle =
        (walk.isSpaced ? this.#shortest(once, starts, whole, false) : undefined) ??
        this.#shortest(walk, starts, { of: found.of, component }, true);
      if (cycle !== undefined) this.#keep(cycle);
    }
  }

  /** The edges of a kind that stay within a component. */
  #starts(
    { isSpaced }: Walk,
    by: EdgeKind,
    of: Int32Array,
    component: number,
    members: readonly number[],
  ): Start[] {
    const { offsets, targets, kinds } = this.#graph;
    const starts: Start[] = [];
    for (const state of members) {
      if (isSpaced && (state & 1) === 1) continue;
      const node = isSpaced ? state >> 1 : state;
      for (let edge = offsets[node]!; edge < offsets[node + 1]!; edge++) {
        if (kinds[edge] !== by) continue;
        const target = isSpaced ? targets[edge]! * 2 + 1 : targets[edge]!;
        if (of[target] === component) starts.push({ node, edge });
      }
    }
    return starts;
  }

  /**
   * The shortest cycle through one of the edges, as far as the budget allows. If the first edge is certain to be on a
   * cycle, that one is found at any cost.
   */
  #shortest(walk: Walk, starts: readonly Start[], within: Within, isCertain: boolean): number[] | undefined {
    let best: number[] | undefined;
    let hopsMax = Number.POSITIVE_INFINITY;
    for (const { node, edge } of starts) {
      const isFree = isCertain && best === undefined;
      if (!isFree && this.#shorteningLeft <= 0) break;
      const target = this.#graph.targets[edge]!;
      const [from, to] = walk.isSpaced ? [target * 2 + 1, node * 2] : [target, node];
      const stepsMax = isFree ? Number.POSITIVE_INFINITY : this.#shorteningLeft;
      const path = this.#paths.shortest(from, to, walk, within, hopsMax, stepsMax);
      this.#shorteningLeft -= this.#paths.steps;
      if (path === undefined) continue;
      best = [edge, ...path];
      const hops = path.filter((hop) => this.#targetOf(hop) >= 0).length;
      if (hops <= 1) break;
      hopsMax = hops - 1;
    }
    return best;
  }

  /** The transaction to which an edge leads, or -1 for a waypoint. */
  #targetOf(edge: number): number {
    return this.#graph.transactionOf(this.#graph.targets[edge]!);
  }

  #keep(edges: readonly number[]): void {
    const steps = this.#steps(edges);
    // Cycles start with their first transaction, so that equal ones are recognized.
    const first = Math.min(...steps.map(({ from }) => from));
    const start = steps.findIndex(({ from }) => from === first);
    const turned = [...steps.slice(start), ...steps.slice(0, start)];
    const identity = turned.map(({ from, kind }) => `${from} ${kind}`).join(' ');
    if (this.#known.has(identity)) return;
    this.#known.add(identity);
    this.found.push({ name: nameOf(turned), steps: turned });
  }

  /** Joins the edges that lead to, between and from waypoints. The first edge starts at a transaction. */
  #steps(edges: readonly number[]): CycleStep[] {
    const { kinds, before, after } = this.#graph;
    const steps: CycleStep[] = [];
    let from = this.#targetOf(edges.at(-1)!);
    let entry: number | undefined;
    for (const edge of edges) {
      entry ??= edge;
      const to = this.#targetOf(edge);
      if (to < 0) continue;
      steps.push({ from, to, kind: kinds[entry] as EdgeKind, before: before[entry]!, after: after[edge]! });
      from = to;
      entry = undefined;
    }
    return steps;
  }
}

/** The name of a cycle, by its kinds of edges. */
function nameOf(steps: readonly CycleStep[]): CycleAnomalyName {
  const has = (kind: EdgeKind): boolean => steps.some((step) => step.kind === kind);
  const suffix = has(realTime) ? '-realtime' : has(session) ? '-process' : '';
  const antidependencies = steps.filter(({ kind }) => kind === rw).length;
  if (antidependencies === 0) return has(wr) ? `G1c${suffix}` : `G0${suffix}`;
  if (antidependencies === 1) return `G-single${suffix}`;
  const areAdjacent = steps.some(({ kind }, at) => kind === rw && steps.at(at - 1)?.kind === rw);
  return areAdjacent ? `G2-item${suffix}` : `G-nonadjacent${suffix}`;
}
