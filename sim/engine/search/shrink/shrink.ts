/**
 * Reduces a failed run to a small one that violates the same check. It starts from the plan of the run, in which removing an entry does
 * not change the random choices of the others. `passes.ts` lists what it tries, and `order.ts` says what counts as smaller.
 *
 * The design follows Hypothesis (MacIver and Donaldson, *Test-Case Reduction via Test-Case Generation*, ECOOP 2020).
 */
import { focusedOn } from '../../run/judging/causes.ts';
import type { Outcome } from '../../run/outcome.ts';
import { faultPlanOf, firstDifference, planOf, withScript } from '../../run/plan.ts';
import type { ChosenSetting } from '../../run/settings/chosen.ts';
import { classOf } from '../../scenario/catalogue/check-timing.ts';
import { isClient } from '../../scenario/hosts.ts';
import type { Scenario, ScriptedOperation } from '../../scenario/index.ts';
import { withAskedReadBack } from '../../scenario/notation/stages.ts';
import { asRegression } from '../../scenario/regression.ts';
import { drawsReadBack } from '../../scenario/scenario.ts';
import { checksIn } from '../../scenario/standby-checks.ts';
import { methodOf } from '../method.ts';
import { latenessUsOf, postponed, waitsFor } from '../readiness.ts';
import { parseSeed } from '../seed.ts';
import { Spending, shrinkBudgetDefault } from './budget.ts';
import { groupsOf } from './groups.ts';
import { guiltyRoundAlone } from './guilty-round.ts';
import { Leeway } from './leeway.ts';
import { minimal } from './minimal.ts';
import { decisiveDraws, neededFaults, neededSettings } from './necessity.ts';
import { lastPasses, polish, removals, round } from './passes.ts';
import { withSavedRun } from './saved-run.ts';
import { type FailureTraits, type Pass, Shrinker, type ShrinkOptions, type Trial } from './shrinker.ts';
import { asShrunk, type Shrunk, sizeOf, withError } from './shrunk.ts';
import { isLongStall, openingsOf, type StallOpening, shortBoundsUs, unchanged } from './stalls.ts';
import { walk } from './walk.ts';

/** The part of the budget for the original seed. It comes first, because its run is the one that was seen. */
const originalSeedPart = 0.25;
/** A larger group suggests that a generator never calls `think`. */
const groupMax = 8;

/**
 * @param outcome a failed run of the scenario, with its record
 * @returns undefined if the run has not failed, or if it no longer does once its faults are listed
 */
export async function shrink(
  given: Scenario,
  outcome: Outcome,
  trial: Trial,
  options: ShrinkOptions,
): Promise<Shrunk | undefined> {
  if (outcome.violations.length === 0) return undefined;
  const scenario = given.saved ? postponed(given, waitsFor(latenessUsOf(given, outcome.readyUs))) : given;
  const spending = new Spending(
    { ...shrinkBudgetDefault, ...options.budget },
    options.nowMs,
    options.isStopped,
  );
  const alone = await guiltyRoundAlone(scenario, outcome, trial, spending);
  const budget = spending.runs === 0 ? { ...options.budget } : spending.left;
  const shrunk = await shrinkRun(scenario, alone ?? outcome, trial, { ...options, budget });
  return shrunk && alone ? { ...shrunk, before: sizeOf(planOf(scenario, outcome), outcome) } : shrunk;
}

async function shrinkRun(
  scenario: Scenario,
  outcome: Outcome,
  trial: Trial,
  options: ShrinkOptions,
): Promise<Shrunk | undefined> {
  const { check } = outcome.violations[0]!;
  const method = methodOf({ scenario, catalogue: options.catalogue });
  const made = method.scriptFor(outcome);
  const small =
    made ??
    (method.isMinimal
      ? {
          ...asRegression(scenario, check, options.catalogue),
          checks: checksIn(scenario, [outcome]),
          seeds: [outcome.seed],
        }
      : undefined);
  if (small !== undefined) {
    const operations = made && outcome.operations.invoked;
    return asShrunk(small, outcome, await trial(small, small.seeds[0]!, 'full'), operations);
  }
  const search = (script?: readonly ScriptedOperation[]) =>
    shrinkPlan(scenario, outcome, script, trial, options);
  const { script } = outcome.record ?? {};
  if (script === undefined) return search();
  const keeping = async (facts: Pick<Shrunk, 'keptOperations' | 'planDifference' | 'errors'>) => {
    const shrunk = await search();
    return shrunk && { ...facts, ...shrunk };
  };
  // Scripted clients would catch up after a fault, whereas those of a workload keep their pace.
  if (classOf(check, options.catalogue) === 'rate') return keeping({ keptOperations: 'needs-load' });
  let planned: Outcome;
  try {
    // A stall is too costly to be compared with its plan. Whatever its search keeps has stalled for the real bound.
    if (isLongStall(scenario, outcome))
      return (await search(script)) ?? keeping({ keptOperations: 'plan-differs' });
    planned = await trial(planOf(scenario, outcome), outcome.seed, 'full');
  } catch (error) {
    return keeping({ keptOperations: 'plan-differs', errors: withError(undefined, error, 'plan') });
  }
  const [violation] = outcome.violations;
  const planDifference = firstDifference(outcome, focusedOn(planned, violation));
  // If the plan performs other operations, what it shrinks to may have nothing to do with the failure.
  const shrunk = planDifference?.type === 'history' ? undefined : await search(script);
  if (shrunk !== undefined) {
    const hasLargeGroup = groupsOf(shrunk.scenario.workload.script!).some(({ length }) => length > groupMax);
    return {
      ...shrunk,
      ...(planDifference && { planDifference }),
      ...(hasLargeGroup && { keptOperations: 'large-group' }),
    };
  }
  const isErrorOfClient = violation!.evidence?.type === 'error' && violation!.about.hosts?.some(isClient);
  // A plan does not run the generator, so after its error the plan's history merely goes on.
  const agreesSoFar = planDifference?.type !== 'history' || planDifference.original === undefined;
  if (isErrorOfClient && agreesSoFar) return keeping({ keptOperations: 'generator-throws' });
  return keeping({ keptOperations: 'plan-differs', ...(planDifference && { planDifference }) });
}

/**
 * Undefined if the plan does not show the violation.
 * @param script the operations of the plan. Without them, the scenario's own script or its workload decides what clients do
 */
async function shrinkPlan(
  scenario: Scenario,
  outcome: Outcome,
  script: readonly ScriptedOperation[] | undefined,
  trial: Trial,
  options: ShrinkOptions,
): Promise<Shrunk | undefined> {
  const { check } = outcome.violations[0]!;
  const settings = outcome.record?.settings ?? [];
  const planWith = (some: readonly ChosenSetting[]) => {
    const test = asRegression(
      withScript(faultPlanOf(scenario, outcome, some), script),
      check,
      options.catalogue,
    );
    return drawsReadBack(scenario) ? withAskedReadBack(test, options.catalogue) : test;
  };
  const plan = planWith(settings);
  const first = {
    scenario: plan,
    drawnSettings: settings.length,
    overlappingCalls: outcome.operations.overlapping,
  };
  const shrinker = new Shrinker(
    first,
    new Leeway(scenario, plan, options.catalogue),
    outcome,
    trial,
    options,
  );
  const { traits, spending } = shrinker;
  // A rate under listed faults is a question about those faults. Milder ones may miss it too, but for another reason.
  const keepsPlan = traits.needsLoad && scenario.nemesis === undefined && scenario.faults.length > 0;
  let isCutShort = false;
  /** @param opening what has been made of the plan so far. Undefined if that is too much to do it again with fewer settings */
  const search = async (opening: StallOpening | undefined): Promise<boolean> => {
    if (!(await shrinker.counted('plan', () => begin(shrinker)))) return false;
    const drawnSettings: Pass = {
      name: 'settings',
      applies: () => opening !== undefined,
      run: () =>
        minimal(settings, (some) => shrinker.try(opening!(planWith(some)), { drawnSettings: some.length })),
    };
    if (!keepsPlan) await reduce(shrinker, drawnSettings);
    isCutShort = spending.isSpent(1);
    if (!keepsPlan) await shrinker.run(lastPasses);
    return true;
  };
  if (!(await (isLongStall(scenario, outcome) ? searchStall(shrinker, search) : search(unchanged))))
    return undefined;

  const necessity = keepsPlan ? [] : await shrinker.counted('needed faults', () => neededFaults(shrinker));
  const needed = await shrinker.counted('needed settings', () => neededSettings(shrinker));
  const recorded = await shrinker.recorded();
  // The counterexample of a cluster of programs shows late and lost messages in any case, and a rate depends on all choices.
  const draws =
    isCutShort || areRunsSlow(traits) || traits.needsLoad
      ? undefined
      : await shrinker.counted('random choices', () => decisiveDraws(shrinker, recorded));
  const { best, seed, passes, errors } = shrinker;
  const { runs, wallMs, ranOutOfTime, hasGivenUp } = spending;
  const smallest = { ...best, seeds: [seed] };
  return {
    scenario: options.isStopped?.() ? smallest : await withSavedRun(smallest, recorded, trial),
    seed,
    outcome: recorded,
    check,
    before: sizeOf(plan, outcome),
    after: sizeOf(best, recorded),
    necessity,
    ...(needed.length > 0 && { neededSettings: needed }),
    ...(draws !== undefined && { draws }),
    runs,
    wallMs,
    passes,
    ...(errors && { errors }),
    isCutShort,
    ranOutOfTime,
    ...(hasGivenUp && { hasGivenUp }),
  };
}

const areRunsSlow = ({ isCostly, isClusterOfPrograms }: FailureTraits): boolean =>
  isCostly || isClusterOfPrograms;

/** Runs the passes until they gain nothing more, or the budget is spent. */
async function reduce(shrinker: Shrinker, first: Pass): Promise<void> {
  shrinker.otherSeeds = 0;
  shrinker.part = originalSeedPart;
  await shrinker.run([first, ...removals]);
  shrinker.part = 1;
  // A failure needs several coincidences. In a shorter run, another seed may provide them.
  const isSlow = areRunsSlow(shrinker.traits);
  const exhaust = async (passes: readonly Pass[], otherSeeds: number) => {
    shrinker.otherSeeds = otherSeeds;
    shrinker.spending.noteProgress();
    while (!shrinker.isOver && (await shrinker.run(passes)));
  };
  for (const otherSeeds of isSlow ? [2] : [2, 6]) await exhaust(round, otherSeeds);
  await shrinker.run([walk]);
  await exhaust(round, isSlow ? 0 : 6);
  await exhaust(polish, 0);
  // Milder faults may leave room for another removal.
  await exhaust(round, isSlow ? 0 : 12);
  await exhaust(polish, 0);
}

/**
 * Searches with short bounds for `progress` first, and only with the real one if they mistake a delay for the stall.
 * @param search resolves with whether the smallest failure so far shows the violation
 */
async function searchStall(
  shrinker: Shrinker,
  search: (opening: StallOpening | undefined) => Promise<boolean>,
): Promise<boolean> {
  const plan = shrinker.best;
  for (const boundUs of shortBoundsUs(plan)) {
    const open = async (): Promise<StallOpening | undefined> => {
      if (shrinker.best !== plan) return undefined;
      for (const opening of openingsOf(boundUs, shrinker.leeway.mayRetime)) {
        if (await shrinker.tryWith(opening(plan), [shrinker.seed])) return opening;
        // These few bold guesses must not make the search give up.
        shrinker.spending.noteProgress();
      }
      return unchanged;
    };
    if (await shrinker.hastily(boundUs, async () => search(await shrinker.counted('openings', open))))
      return true;
    // Only a confirmed stall takes the place of the plan.
    if (shrinker.isOver && shrinker.best !== plan) return true;
  }
  return search(shrinker.best === plan ? unchanged : undefined);
}

/** Whether the plan shows the violation. These few runs do not depend on the budget. */
async function begin(shrinker: Shrinker): Promise<boolean> {
  const errorsBefore = shrinker.errors?.count;
  if (!(await shrinker.failsWith(shrinker.seed))) {
    // If even the plan throws, there is no smaller failure with which the error could be reported.
    if (shrinker.errors !== undefined && shrinker.errors.count !== errorsBefore)
      throw new Error(`the plan of the run has thrown ${shrinker.errors.first}`);
    return false;
  }
  // Without random faults, the strategies in the seed hardly matter any more.
  const { base } = parseSeed(shrinker.seed);
  if (base !== shrinker.seed) await shrinker.failsWith(base);
  if (shrinker.traits.isLiveness || shrinker.traits.needsLoad) await shrinker.runControl();
  return true;
}
