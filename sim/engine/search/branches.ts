/**
 * Returns to the near misses of earlier runs. A deep bug needs several rare things in a row. A *branch* repeats a run up to one of them,
 * and injects a fault there, so that only the rest is left to chance. Its own near misses get branches in turn. This is known as importance
 * splitting (Kahn & Harris, *Estimation of Particle Transmission by Random Sampling*, 1951).
 */
import { getOrCreate, maxBy } from '../../check/collections.ts';
import { hashText } from '../kernel/choices.ts';
import type { NearMiss } from '../run/observing/near-misses.ts';
import type { Outcome } from '../run/outcome.ts';
import type { Observer } from '../run/strategy.ts';
import type { Scenario } from '../scenario/index.ts';
import { systemKindOf } from '../scenario/kind.ts';
import { branchSeed, isBranch, rootOf } from './seed.ts';

/** Whether a scenario has faults to inject, and runs that are cheap enough to repeat. */
export const gainsFromBranches = (scenario: Scenario): boolean =>
  scenario.nemesis !== undefined && systemKindOf(scenario).hasShortRuns;

/** A near miss of a run, as plain data. */
export interface NotedNearMiss extends Pick<NearMiss, 'name' | 'source'> {
  readonly atUs: number;
  /** The number of events until then, which each branch must repeat. */
  readonly events: number;
}

/** These limit the memory. */
const kindsMax = { run: 200, sweep: 10_000 };

/** A near miss that comes later in its run gets fewer branches, so that together they cost no more. */
const cheapEventsMax = 4000;

/** Notes one near miss of each kind in the safety phase; in a branch, only from where that begins. */
export const observeNearMisses: Observer = ({ world, phases, seed, nemesis, nearMisses }) => {
  const sightings = new Map<string, NotedNearMiss>();
  const fromUs = seed.redraws.at(-1)?.atUs ?? 0;
  // The first one is the cheapest to return to, and a later one has more history.
  const prefersLater = hashText(seed.text) % 2 === 0;
  if (nemesis !== undefined && !seed.strategy.hasSingleFault)
    nearMisses.subscribe(({ name, source }) => {
      const [atUs, events] = [world.nowUs, world.loop.event];
      if (atUs < fromUs || atUs >= phases.safetyEndUs || !nemesis.warmUp.isOver) return;
      const key = `${source} ${name}`;
      if (sightings.has(key) ? prefersLater && events < cheapEventsMax : sightings.size < kindsMax.run)
        sightings.set(key, { name, source, atUs, events });
    });
  return () => [...sightings.values()];
};

/** A moment of a run at which branches can begin. */
interface Lead {
  readonly seed: string;
  readonly atUs: number;
  readonly branchesMax: number;
  branches: number;
}

/** What a sweep knows about the near misses that have one name. */
interface Kind {
  readonly source: NearMiss['source'];
  /** The number of seeds that have had one, in their own runs or in branches. */
  seeds: number;
  branches: number;
  /** Those that have branches left, by the seed that has led to them. */
  readonly leads: Map<string, Lead>;
}

/** A kind is rare if less than one in so many seeds has it. */
const rareSeeds = 10;
/** The most branches of one near miss of a rare kind, by how much its source tells. */
const branchesMax = { contract: 16, history: 4, hint: 8 };
/** A contract's kind of near miss that is not rare gets one branch for so many seeds, each at another moment. Other such kinds get none. */
const seedsPerCommonBranch = 24;
/** All hints together get one branch for so many seeds at most, because a program may log ever new names. */
const seedsPerHintBranch = 5;
const leadsMax = 32;

/** The same outcomes in the same order lead to the same branches. */
export class Branches {
  readonly #kinds = new Map<string, Kind>();
  /** For each seed that may get branches: the kinds that it has had, so that those do not count for them again. */
  readonly #seen = new Map<string, Set<string>>();
  #seeds = 0;
  #made = 0;
  #madeAtHints = 0;

  /** Ignores runs that have failed or were aborted, because their branches would mostly repeat that. */
  add({
    seed,
    verdict,
    isAborted,
    observed = [],
  }: Pick<Outcome, 'seed' | 'verdict' | 'isAborted' | 'observed'>): void {
    if (!isBranch(seed)) this.#seeds += 1;
    if (verdict === 'failed' || isAborted) return;
    const root = rootOf(seed);
    const keys = this.#seen.get(root) ?? new Set<string>();
    for (const { name, source, atUs, events } of observed as NotedNearMiss[]) {
      const key = `${source} ${name}`;
      if (!this.#kinds.has(key) && this.#kinds.size >= kindsMax.sweep) continue;
      const kind = getOrCreate(this.#kinds, key, () => ({ source, seeds: 0, branches: 0, leads: new Map() }));
      if (keys.has(key)) continue;
      kind.seeds += 1;
      keys.add(key);
      if (kind.leads.size >= leadsMax && !isBranch(seed)) continue;
      this.#seen.set(root, keys);
      const share = Math.min(1, cheapEventsMax / events);
      kind.leads.set(root, { seed, atUs, branchesMax: share * branchesMax[source], branches: 0 });
    }
  }

  /** The seeds of up to `count` branches. The rarer a kind of near miss is, the more of them it gets. */
  take(count: number): string[] {
    const seeds: string[] = [];
    while (seeds.length < count) {
      const kind = leastOf(
        [...this.#kinds.values()].filter((known) => this.#isDue(known)),
        (known) => (known.branches + 1) * Math.sqrt(known.seeds) * (known.source === 'contract' ? 1 : 4),
      );
      if (kind === undefined) break;
      const [root, lead] = leastOf([...kind.leads], ([, { branches }]) => branches)!;
      kind.branches += 1;
      lead.branches += 1;
      if (!this.#isRare(kind) || lead.branches >= lead.branchesMax) kind.leads.delete(root);
      this.#made += 1;
      if (kind.source === 'hint') this.#madeAtHints += 1;
      seeds.push(branchSeed(lead.seed, lead.atUs + 1, this.#made));
    }
    return seeds;
  }

  #isRare({ seeds }: Kind): boolean {
    return seeds * rareSeeds < this.#seeds;
  }

  #isDue(kind: Kind): boolean {
    if (kind.leads.size === 0) return false;
    if (kind.source === 'hint' && this.#madeAtHints * seedsPerHintBranch >= this.#seeds) return false;
    return (
      this.#isRare(kind) || (kind.source === 'contract' && kind.branches * seedsPerCommonBranch < this.#seeds)
    );
  }
}

const leastOf = <T>(items: readonly T[], measure: (item: T) => number): T | undefined =>
  maxBy(items, (item) => -measure(item));
