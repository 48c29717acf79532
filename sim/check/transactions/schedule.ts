/**
 * Searches for a schedule of transactions that explains all reads, where the order of versions is not known. The problem is
 * NP-complete (Papadimitriou, JACM 1979), but whether a partial schedule can be completed depends only on the set of its events, so
 * the search is polynomial for a fixed number of clients (Biswas & Enea, *On the Complexity of Checking Transactional Consistency*,
 * OOPSLA 2019, §4).
 *
 * An event may come next if all known dependencies lead to it from earlier ones, and if it overwrites no version that someone has
 * yet to read. With snapshots, a transaction has two events: it reads at its start, and writes at its commit. In between, no other
 * one may write the same keys.
 */
import { endOf } from '../history.ts';
import { mix } from '../linearizable/configurations.ts';
import type { Analysis } from './analysis.ts';
import { type DependencyGraph, realTime, rw, session, through, wr } from './graph.ts';
import type { ScheduleRules } from './levels.ts';
import type { StepBudget } from './step-budget.ts';

/** Undefined if the budget ran out. */
export function hasSchedule(
  analysis: Analysis,
  rules: ScheduleRules,
  budget: StepBudget,
): boolean | undefined {
  return new Search(eventsOf(analysis, rules), analysis.versions.keys.length, budget).run();
}

interface Event {
  readonly id: number;
  /** The search tries the events of transactions that returned early first. */
  readonly rank: number;
  readonly successors: Event[];
  /** The number of the transaction's predecessors that have no place yet. */
  waitsFor: number;
  /** A key for each read of a version that another transaction wrote. */
  readonly reads: number[];
  readonly writes: Write[];
  readonly locks: number[];
  readonly unlocks: number[];
  /** Whether another event might have to come first, although this one could come next. */
  isChoice: boolean;
}

interface Write {
  readonly keyId: number;
  /** How often others read this version. */
  readonly readers: number;
}

const ignoredEdges = { none: session | realTime, session: realTime, 'real-time': 0 };

function eventsOf({ versions, builder }: Analysis, { snapshots, order }: ScheduleRules): Event[] {
  const graph = builder.build();
  const { history } = versions;
  const events: Event[] = [];
  const create = (node: number): Event => {
    const rank = node < history.length ? Math.min(endOf(history[node]!), Number.MAX_VALUE) : 0;
    const lists = { successors: [], reads: [], writes: [], locks: [], unlocks: [] };
    events.push({ id: events.length, rank, waitsFor: 0, isChoice: false, ...lists });
    return events.at(-1)!;
  };
  const commits = Array.from({ length: graph.nodes }, (_, node) => create(node));
  const starts = commits.map((commit, node) => (snapshots && node < history.length ? create(node) : commit));
  for (const [node, start] of starts.entries()) if (start !== commits[node]) link(start, commits[node]!);
  const readers = new Int32Array(versions.count);
  for (const { from, to, kind, version } of edgesOf(graph)) {
    if ((kind & ignoredEdges[order]) !== 0) continue;
    if (kind === rw || kind === through) link(starts[from]!, commits[to]!);
    else link(commits[from]!, starts[to]!);
    if (kind !== wr) continue;
    readers[version]! += 1;
    starts[to]!.reads.push(versions.keyIdOf(version));
  }
  for (let version = 0; version < versions.count; version++) {
    const writer = versions.committedWriterOf(version);
    if (writer < 0 || !versions.isFinal(version)) continue;
    const write = { keyId: versions.keyIdOf(version), readers: readers[version]! };
    addWrite(starts[writer]!, commits[writer]!, write);
  }
  return events;
}

function addWrite(start: Event, commit: Event, write: Write): void {
  const { keyId, readers } = write;
  commit.writes.push(write);
  if (start !== commit) {
    start.locks.push(keyId);
    commit.unlocks.push(keyId);
  }
  // Nobody can write a key before a transaction that has read its current version. A version that nobody reads is in nobody's way.
  start.isChoice ||= !start.reads.includes(keyId) && (start !== commit || readers > 0);
}

function link(before: Event, after: Event): void {
  before.successors.push(after);
  after.waitsFor += 1;
}

function* edgesOf({ nodes, offsets, targets, kinds, after }: DependencyGraph) {
  for (let from = 0; from < nodes; from++) {
    for (let edge = offsets[from]!; edge < offsets[from + 1]!; edge++) {
      yield { from, to: targets[edge]!, kind: kinds[edge]!, version: after[edge]! };
    }
  }
}

/** A partial schedule, by its length, and the events that have not been tried after it, the best last. */
interface Choice {
  readonly length: number;
  readonly untried: Event[];
}

class Search {
  readonly #count: number;
  readonly #budget: StepBudget;
  readonly #schedule: Event[] = [];
  /** The events without a place whose predecessors all have one. */
  readonly #ready: Set<Event>;
  /** By key: the reads of its current version that have no place yet, and whether a running transaction writes it. */
  readonly #unread: Int32Array;
  readonly #locked: Int32Array;
  /** Hashes of the sets of events that were explored, and the two halves of that of the current set. */
  readonly #seen = new Set<number>();
  #low = 0;
  #high = 0;

  constructor(events: readonly Event[], keys: number, budget: StepBudget) {
    this.#count = events.length;
    this.#budget = budget;
    this.#ready = new Set(events.filter(({ waitsFor }) => waitsFor === 0));
    this.#unread = new Int32Array(keys);
    this.#locked = new Int32Array(keys);
  }

  run(): boolean | undefined {
    const choices = [this.#enter()];
    while (this.#schedule.length < this.#count) {
      const choice = choices.at(-1);
      if (this.#budget.isExhausted) return undefined;
      if (choice === undefined) return false;
      while (this.#schedule.length > choice.length) this.#takeBack();
      const event = choice.untried.pop();
      if (event === undefined) choices.pop();
      else {
        this.#place(event);
        choices.push(this.#enter());
      }
    }
    return true;
  }

  /** Places the events that cannot be wrong, and lists those that could come next. */
  #enter(): Choice {
    for (let length = -1; length < this.#schedule.length && this.#budget.afford(this.#ready.size);) {
      length = this.#schedule.length;
      for (const event of this.#ready) if (!event.isChoice && this.#isPossible(event)) this.#place(event);
    }
    this.#budget.afford(stepsPerChoice);
    const hash = (this.#high >>> 11) * 2 ** 32 + (this.#low >>> 0);
    const untried = this.#seen.has(hash) ? [] : [...this.#ready].filter((event) => this.#isPossible(event));
    this.#seen.add(hash);
    untried.sort((left, right) => right.rank - left.rank || right.id - left.id);
    return { length: this.#schedule.length, untried };
  }

  #isPossible({ reads, writes, locks }: Event): boolean {
    const isFree = ({ keyId }: Write) =>
      this.#unread[keyId] === reads.filter((read) => read === keyId).length;
    return locks.every((keyId) => this.#locked[keyId] === 0) && writes.every(isFree);
  }

  #place(event: Event): void {
    this.#schedule.push(event);
    this.#ready.delete(event);
    this.#apply(event, 1);
    for (const next of event.successors) if (--next.waitsFor === 0) this.#ready.add(next);
  }

  #takeBack(): void {
    const event = this.#schedule.pop()!;
    for (const next of event.successors) if (next.waitsFor++ === 0) this.#ready.delete(next);
    this.#apply(event, -1);
    this.#ready.add(event);
  }

  #apply({ id, reads, writes, locks, unlocks }: Event, sign: 1 | -1): void {
    for (const keyId of reads) this.#unread[keyId]! -= sign;
    for (const { keyId, readers } of writes) this.#unread[keyId]! += sign * readers;
    for (const keyId of locks) this.#locked[keyId]! += sign;
    for (const keyId of unlocks) this.#locked[keyId]! -= sign;
    this.#low ^= mix(2 * id + 1);
    this.#high ^= mix(2 * id + 2);
  }
}

/** Remembering a set of events costs about as much as looking at this many. */
const stepsPerChoice = 10;
