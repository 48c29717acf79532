/** Which seeds a sweep with `model: self` runs. */

import { propertiesOf } from '../../sim/check/plain.ts';
import { causeOf } from '../../sim/engine/run/judging/causes.ts';
import type { Outcome } from '../../sim/engine/run/outcome.ts';
import { withoutMachineFaults } from '../../sim/engine/scenario/machines/spec.ts';
import type { AskedSeeds, SeedBatch, SeedChooser, StoppingRules } from '../../sim/engine/search/method.ts';
import { serialEquivalenceCheck } from '../evidence.ts';
import { previewSeed, raceCoveragesOf, resultsOf } from './results.ts';
import type { WebScenario } from './scenario.ts';

export const isJudgedSerially = ({ checks }: WebScenario): boolean =>
  checks.some(({ name }) => name === serialEquivalenceCheck);

/**
 * Whether a scenario is tested with an *agenda*: a list of experiments, divided into parts, where each plain seed runs one part. Seeds that
 * name a strategy are still ordinary random runs.
 */
export const hasAgenda = (scenario: WebScenario): boolean =>
  isJudgedSerially(scenario) && scenario.workload.script === undefined;

export const isPartOfAgenda = (scenario: WebScenario, seed: string): boolean =>
  hasAgenda(scenario) && !/[+~]/.test(seed);

/**
 * Scenarios with at most this many requests get no *preview*, which races the most promising requests before all have been surveyed. Their
 * whole survey takes about as long as confirming one finding, so a preview would gain little.
 */
const fewRequests = 10;

function hasPreview({
  workload: { settings: { requests, routes } = {}, clients, rounds },
}: WebScenario): boolean {
  const selectsNothing = Array.isArray(routes) && routes.length === 0;
  return (
    Object.keys(propertiesOf(requests)).length > fewRequests &&
    clients > 1 &&
    rounds === undefined &&
    !selectsNothing
  );
}

/** Whether the scenario limits the sweep to a list of routes. */
export const isLimited = ({ workload }: WebScenario): boolean => Array.isArray(workload.settings?.routes);

/** Whether a scenario is a script of experiments. One seed then tries all of its other schedules, and there is nothing to shrink. */
export const isExperiment = (scenario: WebScenario): boolean =>
  isJudgedSerially(scenario) &&
  !hasAgenda(scenario) &&
  scenario.faults.length === 0 &&
  scenario.nemesis === undefined;

/** If the first finding is milder than damaged data, a sweep that would stop there runs this many more parts to look for damage. */
const partsAfterMildFinding = 3;

export class AgendaSeeds implements SeedChooser {
  readonly #scenario: WebScenario;

  constructor(scenario: WebScenario) {
    this.#scenario = scenario;
  }

  revealsSize(outcome: Outcome): boolean {
    return resultsOf(outcome).raceCoverage !== undefined;
  }

  /**
   * The seeds that this shard must run: the preview if there is one, a seed for each part of the agenda (one per shard until their number
   * is known), and the requested seeds as random runs. Without faults or invariants one random run is enough, and a sweep limited to some
   * routes gets none, since random runs send all requests. With invariants, parts and random runs alternate, so that both get a share of
   * the budget.
   */
  due(
    { seeds, shard: { index, count } = { index: 1, count: 1 } }: AskedSeeds,
    outcomes: readonly Outcome[],
  ): string[] {
    const { varied = [], invariants = {}, seeds: pinned } = this.#scenario;
    const length = raceCoveragesOf(outcomes)[0]?.parts ?? count;
    const hasInvariants = Object.keys(invariants).length > 0;
    const isVaried = hasInvariants || varied.length > 0 || hasFaults(this.#scenario);
    const parts = Array.from({ length }, (_, at) => String(at + 1));
    const first = seeds.find((seed) => !pinned.includes(seed));
    const chosen = seeds.filter((seed) => isVaried || seed === first || pinned.includes(seed));
    const random = [...new Set(chosen.map((seed) => (seed.includes('+') ? seed : `${seed}+random`)))];
    const ownOf = (all: string[]) => all.filter((_, place) => place % count === index - 1);
    const [ownParts, ownRandom] = [ownOf(parts), ownOf(isLimited(this.#scenario) ? [] : random)];
    const preview = index === 1 && hasPreview(this.#scenario) ? [previewSeed] : [];
    return hasInvariants
      ? [
          ...preview,
          ...ownParts.flatMap((part, at) => [part, ...ownRandom.slice(at, at + 1)]),
          ...ownRandom.slice(ownParts.length),
        ]
      : [...preview, ...ownParts, ...ownRandom];
  }

  /**
   * Yields the seeds in batches. The first part runs before the others, since it reports how many there are, and it waits for the preview
   * if a finding there could end the sweep. A sweep that should stop at a failure does so at once for damaged data or for a finding of the
   * preview; after a milder finding, it runs a few more parts.
   */
  *batches(
    asked: AskedSeeds,
    outcomes: readonly Outcome[],
    { stopsAt, mayBail, takesAnyFailure }: StoppingRules,
  ): Generator<SeedBatch> {
    const isMild = ({ seed, violations: [first] }: Outcome) =>
      first !== undefined && seed !== previewSeed && !takesAnyFailure && causeOf(first).severity !== 'data';
    const partsIn = (some: readonly Outcome[]) => some.filter(({ seed }) => !seed.includes('+')).length;
    for (;;) {
      const mild = outcomes.findIndex(stopsAt);
      const due = this.due(asked, outcomes).filter((seed) =>
        outcomes.every((outcome) => outcome.seed !== seed),
      );
      const parts = due.filter((seed) => !seed.includes('+'));
      let seeds = due;
      if (outcomes.every(({ seed }) => seed === previewSeed))
        seeds = due.slice(0, due[0] === previewSeed && !mayBail ? 2 : 1);
      else if (mild >= 0)
        seeds = parts.slice(0, Math.max(0, partsAfterMildFinding - partsIn(outcomes.slice(mild + 1))));
      else if (mayBail && parts.length > 0) seeds = due.slice(0, 1 + partsAfterMildFinding);
      if (seeds.length === 0) return;
      // If one part cannot run, the others cannot either.
      const isLast = (outcome: Outcome) =>
        (stopsAt(outcome) && !(parts.length > 0 && isMild(outcome))) ||
        (outcome.verdict === 'inconclusive' && !outcome.seed.includes('+'));
      yield { seeds, isLast };
    }
  }
}

export const hasFaults = ({ nemesis, faults, machines }: WebScenario): boolean =>
  nemesis !== undefined || faults.length > 0 || withoutMachineFaults(machines) !== machines;
