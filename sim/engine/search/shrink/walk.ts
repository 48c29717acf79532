/**
 * A random walk among failing plans. Each step rewrites the plan, removes something from it, or both, and is taken if the check is still
 * violated and the plan is no larger. Steps that keep the size lead out of plans from which no single entry can be removed.
 */
import { Choices } from '../../kernel/choices.ts';
import type { Outcome } from '../../run/outcome.ts';
import { lastEntryUs, scriptOf, withScript } from '../../run/plan.ts';
import { serverCount } from '../../scenario/hosts.ts';
import { idle, type Scenario } from '../../scenario/scenario.ts';
import { groupsOf } from './groups.ts';
import { fewerServers, type ReductionContext, simplerEnvironment } from './reductions.ts';
import { anyOf, type RewriteContext, rewrites } from './rewrites.ts';
import type { Pass, Shrinker } from './shrinker.ts';

/** How many runs without a gain end the walk. The more faults are left, the likelier it is that some of them are detours. */
const fruitlessRunsMax = (plan: Scenario): number =>
  70 * plan.faults.length * plan.faults.length + 40 * scriptOf(plan).length;
/** It also ends after this much work without a gain, which is few runs if they are long. */
const stalledEventsMax = 1_000_000;
/** After so many steps in a row that lead nowhere, no rewrite seems to apply. */
const drawsMax = 50;
/** How much longer than the smallest failure a run may become. */
const growthMax = { factor: 1.5, us: 1_500_000 };

/** A failing plan. */
interface Position {
  readonly plan: Scenario;
  readonly seed: string;
  readonly weight: number;
}

/** A fault may be traded for an operation, and a call that overlaps another costs less than either. */
function weightOf(plan: Scenario, overlappingCalls: number): number {
  const { loss, duplicate, reorder } = plan.network;
  const unreliable = [loss, duplicate, reorder.odds].filter(([odds]) => odds > 0).length;
  return 20 * entriesOf(plan) + 30 * unreliable + 3 * Math.min(overlappingCalls, 3) + serverCount(plan);
}

const entriesOf = (plan: Scenario): number =>
  plan.faults.length + scriptOf(plan).filter(({ f }) => f !== idle).length;

export const walk: Pass = {
  name: 'rewrites',
  applies: ({ hasShortRuns, needsLoad, isCostly }) => hasShortRuns && !needsLoad && !isCostly,
  async run(shrinker) {
    const { spending, leeway } = shrinker;
    const random = new Choices(shrinker.seed).stream('rewrites');
    const isOver = () =>
      shrinker.isOver ||
      spending.eventsSinceGain >= stalledEventsMax ||
      spending.runsSinceGain >= fruitlessRunsMax(shrinker.best);
    const weight = weightOf(shrinker.best, shrinker.overlappingCalls);
    let at: Position = { plan: shrinker.best, seed: shrinker.seed, weight };
    spending.noteProgress();
    while (!isOver()) {
      const plan = nextPlan(at.plan, shrinker, { random, leeway });
      if (plan === undefined) return;
      const seed = random.below(4) === 0 ? String(1 + random.below(1000)) : at.seed;
      const outcome = await shrinker.attemptOnce(plan, seed);
      if (shrinker.isSame(outcome)) at = (await stepTo(plan, outcome, at, shrinker)) ?? at;
    }
  },
};

/** Undefined if the step is not taken. */
async function stepTo(
  plan: Scenario,
  outcome: Outcome,
  from: Position,
  shrinker: Shrinker,
): Promise<Position | undefined> {
  const { seed, operations } = outcome;
  const weight = weightOf(plan, operations.overlapping);
  if (weight > from.weight || !(await shrinker.passesControl(plan, seed))) return undefined;
  if (weight < from.weight) shrinker.acceptIfSmaller(plan, seed, outcome);
  return { plan, seed, weight };
}

/** A plan that differs from the given one by up to two rewrites, and half of the time by a removal. Undefined if none turns up. */
function nextPlan(from: Scenario, shrinker: Shrinker, context: RewriteContext): Scenario | undefined {
  const { random } = context;
  const durationUsMax = Math.max(from.durationUs, shrinker.best.durationUs * growthMax.factor + growthMax.us);
  for (let left = drawsMax; left > 0; left -= 1) {
    const removes = random.below(2) === 0;
    let plan = removes ? withOneLess(from, shrinker.context, context) : from;
    for (
      let count = random.pick(removes ? [0, 1, 1, 2] : [1, 1, 2]);
      count > 0 && plan !== undefined;
      count -= 1
    )
      plan = random.pick(rewrites)(plan, context);
    if (plan === undefined || plan === from) continue;
    const durationUs = Math.max(1, lastEntryUs(plan) + tailUs(from, context));
    const fitted = { ...plan, durationUs };
    if (durationUs <= durationUsMax && !shrinker.isHurried(fitted)) return fitted;
  }
  return undefined;
}

function withOneLess(
  plan: Scenario,
  reducing: ReductionContext,
  { random }: RewriteContext,
): Scenario | undefined {
  const script = scriptOf(plan);
  const choice = random.pick(['fault', 'fault', 'operation', 'operation', 'environment']);
  if (choice === 'environment')
    return anyOf([...simplerEnvironment(plan, reducing), ...fewerServers(plan, reducing)], random);
  if (choice === 'fault') {
    const line = anyOf(plan.faults, random);
    return line && { ...plan, faults: plan.faults.filter((other) => other !== line) };
  }
  const group = anyOf(groupsOf(script), random);
  return (
    group &&
    withScript(
      plan,
      script.filter((operation) => !group.includes(operation)),
    )
  );
}

/** How long a run goes on after its last entry. A rewritten plan may need longer for its violation than one whose end has been cut to fit. */
const tailUs = (plan: Scenario, { random }: RewriteContext): number =>
  Math.max(plan.durationUs - lastEntryUs(plan), random.pick([10_000, 1_000_000]));
