/**
 * Branches from runs that reached a rare coverage point. Some bugs need two rare things in a row. A branch repeats a run up to the first
 * one and draws the rest anew, so that only the second is left to chance.
 */
import { combineHashes, hashText } from '../kernel/choices.ts';
import type { Outcome } from '../run/outcome.ts';
import { branchSeed } from '../run/seed.ts';
import type { Machine } from '../world/machine.ts';
import type { World } from '../world/world.ts';

/** Roles and phases are words. Ids and values would make every state a new one. */
const word = /^[a-z -]{1,20}$/i;

/**
 * Notes when a run first reaches each coverage point: a combination of the states that the servers expose, two consecutive events of a
 * server, a `sometimes` condition that is true, or a `buggify` site that fires. It does not change the run.
 */
export class CoveragePoints {
  /** Times by the hash of the coverage point. */
  readonly firstUs = new Map<number, number>();
  readonly #world: World;
  readonly #untilUs: number;
  /** By server: the hashes of its state and of its last event. */
  readonly #states: Int32Array;
  readonly #events: Int32Array;

  /** @param untilUs the end of the safety phase. A later branch would have no faults. */
  constructor(world: World, untilUs: number) {
    this.#world = world;
    this.#untilUs = untilUs;
    this.#states = new Int32Array(world.serverMachines.length);
    this.#events = new Int32Array(world.serverMachines.length);
    world.subscribe({ event: (name, host) => this.#happened(name, world.machines[host]) });
    if (world.buggify !== undefined) world.buggify.onFire = this.note;
  }

  readonly note = (name: string): void => this.#reached(hashText(name));

  #reached(hash: number): void {
    const { nowUs } = this.#world;
    if (nowUs < this.#untilUs && !this.firstUs.has(hash)) this.firstUs.set(hash, nowUs);
  }

  #happened(name: string, machine: Machine | undefined): void {
    if (machine === undefined || machine.index >= this.#events.length) return;
    const event = hashText(name);
    this.#reached(combineHashes(this.#events[machine.index]!, event));
    this.#events[machine.index] = event;
  }

  /** Called after each turn of a host. */
  observe(machine: Machine): void {
    if (machine.index >= this.#states.length || this.#world.nowUs >= this.#untilUs) return;
    let state = Number(machine.up);
    for (const value of Object.values(machine.state() ?? {})) {
      const isTelling = typeof value === 'boolean' || (typeof value === 'string' && word.test(value));
      if (isTelling) state = combineHashes(state, hashText(String(value)));
    }
    if (state === this.#states[machine.index]) return;
    this.#states[machine.index] = state;
    // Which server has which state does not matter.
    this.#reached(this.#states.toSorted().reduce(combineHashes));
  }
}

interface Known {
  /** The runs that have reached it. */
  runs: number;
  /** The run that did so earliest, which leaves most time for a branch. */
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

  /** Ignores runs that have not held: their branches would mostly repeat the result. */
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
      // Even if its branch fails, other coverage points must get their turn.
      known.runs += 1;
      this.#made += 1;
      byParent.set(known.seed, branchSeed(known.seed, known.atUs + 1, this.#made));
    }
    return [...byParent.values()];
  }
}
