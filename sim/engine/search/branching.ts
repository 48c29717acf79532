/**
 * Branches from runs that reached a rare coverage point. Some bugs need two rare things in a row. A branch repeats a run up to the first
 * one and draws the rest anew, so that only the second is left to chance.
 */
import { combineHashes, hashText } from '../kernel/choices.ts';
import type { Outcome } from '../run/outcome.ts';
import type { Observer } from '../run/strategy.ts';
import type { Machine } from '../world/machines/machine.ts';
import { branchSeed } from './seed.ts';

/** Only exposed values that are words count, such as roles and phases. Ids and data would make every state a new one. */
const word = /^[a-z -]+$/i;
const wordLengthMax = 20;

/**
 * Notes when a run first reaches each coverage point: a combination of the states that the servers expose, two consecutive events of a
 * server, a `sometimes` condition that is true, or a `buggify` site that fires. It does not change the run.
 */
export const observeCoveragePoints: Observer = ({ world, phases }) => {
  /** When each coverage point was first reached, by its hash. */
  const firstUs = new Map<number, number>();
  /** By server: the hashes of its state and of its last event. */
  const states = new Int32Array(world.serverMachines.length);
  const events = new Int32Array(world.serverMachines.length);
  /** The hashes of exposed values; undefined for those that are no words. */
  const words = new Map<string | boolean, number | undefined>();
  // A branch that begins after the safety phase would have no faults.
  const isOver = () => world.nowUs >= phases.safetyEndUs;
  const reach = (hash: number) => {
    if (!isOver() && !firstUs.has(hash)) firstUs.set(hash, world.nowUs);
  };
  world.observers.subscribe({
    coveragePoint: (name) => reach(hashText(name)),
    event(name, index) {
      if (index < 0 || index >= events.length) return;
      const event = hashText(name);
      reach(combineHashes(events[index]!, event));
      events[index] = event;
    },
    turn(machine) {
      if (machine.index >= states.length || isOver()) return;
      const state = hashState(machine, words);
      if (state === states[machine.index]) return;
      states[machine.index] = state;
      // Which server has which state does not matter.
      reach(states.toSorted().reduce(combineHashes));
    },
  });
  return () => [...firstUs];
};

function hashState(machine: Machine, words: Map<string | boolean, number | undefined>): number {
  let hash = Number(machine.up);
  const state = machine.incarnation?.ownState() as Readonly<Record<string, unknown>> | undefined;
  for (const field in state) {
    const value = state[field];
    if (typeof value !== 'boolean' && (typeof value !== 'string' || value.length > wordLengthMax)) continue;
    if (!words.has(value)) words.set(value, word.test(String(value)) ? hashText(String(value)) : undefined);
    const wordHash = words.get(value);
    if (wordHash !== undefined) hash = combineHashes(hash, wordHash);
  }
  return hash;
}

interface Known {
  /** The number of runs that have reached the coverage point. */
  runs: number;
  /** The run that reached it earliest, which leaves the most time for a branch. */
  seed: string;
  atUs: number;
}

/** A coverage point is rare if less than one in so many runs reach it. */
const rareRuns = 10;
/** Limits the memory if a program exposes ever new words. */
const knownMax = 100_000;

/** What the runs of a sweep have reached. The same outcomes in the same order lead to the same branches. */
export class Branches {
  readonly #known = new Map<number, Known>();
  #runs = 0;
  #made = 0;

  /** Ignores runs that have not passed: their branches would mostly repeat the result. */
  add({ seed, verdict, observed = [] }: Pick<Outcome, 'seed' | 'verdict' | 'observed'>): void {
    if (verdict !== 'passed') return;
    this.#runs += 1;
    for (const [hash, atUs] of observed as [hash: number, atUs: number][]) {
      const known = this.#known.get(hash);
      if (known !== undefined)
        Object.assign(known, { runs: known.runs + 1 }, atUs < known.atUs && { seed, atUs });
      else if (this.#known.size < knownMax) this.#known.set(hash, { runs: 1, seed, atUs });
    }
  }

  /** The seeds of up to `count` branches of different runs, which begin right after the rarest coverage points. */
  take(count: number): string[] {
    const rare = [...this.#known.values()].filter(({ runs }) => runs * rareRuns < this.#runs);
    rare.sort((left, right) => left.runs - right.runs || left.atUs - right.atUs);
    const byParent = new Map<string, string>();
    for (const known of rare) {
      if (byParent.size === count) break;
      if (byParent.has(known.seed)) continue;
      // Counts the branch as a run that reaches this point, so that other points get their turn even if the branch
      // fails.
      known.runs += 1;
      this.#made += 1;
      byParent.set(known.seed, branchSeed(known.seed, known.atUs + 1, this.#made));
    }
    return [...byParent.values()];
  }
}
