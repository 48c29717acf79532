/**
 * The seeds with which a sweep of programs begins. Each plays one part of the phase of single faults, and tells how many parts there are.
 * The choice depends only on the outcomes so far, so all workers and shards agree on it.
 */
import { same } from '../../check/plain.ts';
import type { Outcome } from '../run/outcome.ts';
import type { Scenario } from '../scenario/index.ts';
import { systemKindOf } from '../scenario/kind.ts';
import { affordableSeeds, gainsFromEffort, type RunCost, totalWorkOf, workOf } from './effort.ts';
import type { AskedSeeds } from './method.ts';
import { isOfSingleFaults, singleFaultSeed } from './seed.ts';
import { seedsOf } from './seeds.ts';
import { singleFaults } from './strategies/single-faults/strategy.ts';

/** The phase may take so many times the effort of the search for several faults: by default, about two minutes of one processor. */
const effortFactor = 4;
/** The first seeds run together, before anybody knows how many parts there are. A phase with fewer parts is repeated with other timings. */
const seedsMin = 4;

/** What a sweep was asked to run; see `WantedSeeds`. */
interface Request {
  readonly seeds: readonly string[];
  readonly whole?: AskedSeeds | undefined;
  readonly effort?: number | undefined;
}

type Played = RunCost & Pick<Outcome, 'isCutShort' | 'singleFaults'>;

export const hasSingleFaultPhase = (scenario: Scenario): boolean =>
  systemKindOf(scenario).isClusterOfPrograms && gainsFromEffort(scenario) && singleFaults.appliesTo(scenario);

/**
 * Divides a sweep into the seeds of the phase, as far as its outcomes tell, and the others. With an effort, the phase comes on top of the
 * seeds that were asked for, of which a costly system gets fewer. Otherwise it takes the places of the last ones, but of no more than half. Seeds that are not a range get no phase.
 */
export function withSingleFaults(
  scenario: Scenario,
  { seeds, whole, effort }: Request,
  outcomes: readonly Played[],
): { readonly single: readonly string[]; readonly others: readonly string[] } {
  const range = whole && hasSingleFaultPhase(scenario) ? rangeIn(whole.seeds, scenario) : [];
  if (range.length === 0) return { single: [], others: seeds };
  const seedAt = (place: number) => singleFaultSeed(numberOf(range[0]!) + place);
  const played = outcomes.filter(({ seed }) => isOfSingleFaults(seed));
  const parts = Math.max(seedsMin, partsIn(played));
  if (effort !== undefined) {
    const length = Math.min(parts, Math.max(seedsMin, affordable(scenario, effort, played)));
    const single = Array.from({ length }, (_, place) => seedAt(place));
    return { single, others: affordableSeeds(scenario, effort, seeds, outcomes) };
  }
  const asked = new Set(seeds);
  const places = range
    .slice(Math.ceil(range.length / 2))
    .reverse()
    .flatMap((replaced, place) => (asked.has(replaced) ? { place, replaced } : []));
  const taken = places.filter(({ place }) => place < parts);
  // A shard that has none of the first seeds needs one nevertheless, to learn how many parts there are.
  const scouts = played.length === 0 && taken.length === 0 ? places.slice(0, 1) : [];
  const replaced = new Set(taken.map((each) => each.replaced));
  return {
    single: [...taken, ...scouts].map(({ place }) => seedAt(place)),
    others: seeds.filter((seed) => !replaced.has(seed)),
  };
}

const numberOf = (seed: string): number => Number.parseInt(seed, 10);

const partsIn = (played: readonly Played[]): number =>
  played.reduce((most, { singleFaults: tally }) => Math.max(most, tally?.parts ?? 0), 0);

/** The seeds that follow the pinned ones, if they are a range, and otherwise none. */
function rangeIn(seeds: readonly string[], scenario: Scenario): readonly string[] {
  const range = seeds.filter((seed) => !scenario.seeds.includes(seed));
  const [from, to] = [numberOf(range[0] ?? ''), numberOf(range.at(-1) ?? '')];
  const isRange = to - from < seeds.length && same(seeds, seedsOf({ kind: 'range', from, to }, scenario));
  return isRange ? range : [];
}

/** How many seeds the work allows in all, if they take as much as those so far. At most twice as many, since that is an estimate. */
function affordable(scenario: Scenario, effort: number, played: readonly Played[]): number {
  const growth = Math.min(2, Math.max(1, (effortFactor * effort) / totalWorkOf(scenario, played)));
  return Math.floor(growth * played.length);
}

/** The part of a whole sweep with this effort that a run stands for, for a bar of progress. The phase counts as half of it. */
export function partOfEffort(scenario: Scenario, effort: number, outcome: Played): number {
  const part = workOf(scenario, outcome) / effort;
  if (!hasSingleFaultPhase(scenario)) return part;
  const ofPhase = Math.max(part / effortFactor, 1 / Math.max(seedsMin, partsIn([outcome])));
  return (isOfSingleFaults(outcome.seed) ? ofPhase : part) / 2;
}

/** How far a sweep has got with its single faults. The counts are of pairs of a fault and a step; see `SingleFaultTally`. */
export interface SingleFaultProgress {
  readonly total: number;
  readonly tried: number;
  readonly missed: number;
  readonly skipped: number;
  /**
   * A range of seeds whose sweep plays the parts that this one has left out, or `earlier` if this one has gone on from other seeds until the
   * end of the phase. Absent if it has played all parts.
   */
  readonly rest?: { readonly from: number; readonly to: number } | 'earlier';
}

/** Undefined if no run has belonged to the phase. */
export function singleFaultProgress(outcomes: readonly Played[]): SingleFaultProgress | undefined {
  const played = outcomes.filter((outcome) => outcome.singleFaults !== undefined);
  if (played.length === 0) return undefined;
  const { total, parts } = played[0]!.singleFaults!;
  // A pair may have had several rounds, and counts with its best result.
  const counted = new Set<string>();
  const count = (result: 'tried' | 'missed' | 'skipped') => {
    const before = counted.size;
    for (const outcome of played) for (const name of outcome.singleFaults![result]) counted.add(name);
    return counted.size - before;
  };
  const counts = { total, tried: count('tried'), missed: count('missed'), skipped: count('skipped') };
  const numbers = played.filter(({ isCutShort }) => !isCutShort).map(({ seed }) => numberOf(seed));
  const first = Math.min(...played.map(({ seed }) => numberOf(seed)));
  const left = Array.from({ length: parts }, (_, at) => first + at).filter(
    (number) => !numbers.includes(number),
  );
  if (left.length === 0) return counts;
  if (left[0] === parts + 1) return { ...counts, rest: 'earlier' };
  const [from, last] = [left[0]!, left.at(-1)!];
  return { ...counts, rest: { from, to: from + 2 * (last - from) + 1 } };
}
