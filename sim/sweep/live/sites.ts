/** The live pages of `skerry play`, for what a browser cannot simulate. Each comes with the session that simulates for it. */
import type { ReportedFinding } from '../../../reports/index.ts';
import type { PageSetup } from '../../../reports/page/cluster/setup.ts';
import { checkedPlanOf, editablePlanOf } from '../../../reports/page/simulator/plans.ts';
import type { Outcome, Scenario } from '../../engine/index.ts';
import { scriptOf, withScript } from '../../engine/run/plan.ts';
import { isComparedSerially } from '../../engine/scenario/self-model.ts';
import { parseSeed } from '../../engine/search/seed.ts';
import { timing } from '../../engine/search/timings.ts';
import { UsageError } from '../../platform/usage-error.ts';
import type { Loaded } from '../load/load.ts';
import { livePlaygroundPage, type PlayedRun, playedFailurePage, setupOf } from '../pages/page.ts';
import { localServer } from '../pages/page-simulator.ts';
import { runOnce } from '../runner/reproduce.ts';
import type { JobRunner } from '../runner/worker-pool.ts';
import type { LiveSite } from './server.ts';
import { abortText, LiveSession, type LiveVariant } from './session.ts';
import { liveStartOf, type RecordedRun } from './start.ts';

/** Whether a seed is one run that can be repeated and amended. That of the race finder is many runs, and another timing would move the actions. */
export const canBeLive = ({ scenario, isRealTime, isInMemory }: Loaded, seed: string): boolean =>
  !isRealTime && !isInMemory && !isComparedSerially(scenario.workload) && parseSeed(seed).strategy !== timing;

/** Performs the first of the runs, to see when its system is ready. The other one waits until a page asks for it. */
export async function livePlayground(
  [first, ...others]: readonly PlayedRun[],
  pool: JobRunner,
): Promise<LiveSite> {
  const { loaded, seed } = first!;
  const original = await wholeRunOf(loaded, seed, pool);
  const planOf = ({ scenario, outcome }: RecordedRun) =>
    scripted(editablePlanOf(scenario, outcome, loaded.catalogue));
  const { plan, readyUs, comesToRest } = liveStartOf(planOf(original), original);
  const variants = others.map(
    (other): LiveVariant => ({
      seed: other.seed,
      plan: async () => planOf(await wholeRunOf(other.loaded, other.seed, pool)),
    }),
  );
  const session = new LiveSession(loaded, [{ seed, plan: async () => plan }, ...variants], pool);
  const opensAtUs = comesToRest ? await session.restAfter(readyUs) : readyUs;
  const setups = [
    { ...setupOf(loaded), seed, opensAtUs },
    ...others.map((other) => ({ ...setupOf(other.loaded), seed: other.seed })),
  ];
  return siteOf(
    livePlaygroundPage(setups.map((setup) => withoutIdleChecks(setup, original.outcome))),
    session,
  );
}

/** Hides the checks that nobody has asked for, and that had nothing to judge in a whole run. They still appear if they are violated. */
function withoutIdleChecks(setup: PageSetup, { checks }: Outcome): PageSetup {
  const idle = setup.scenario.checks.filter(
    ({ name, options }) => options.optional && checks[name]?.is === 'no-subject',
  );
  const shown = Object.entries(setup.guarantees).filter(
    ([name]) => !idle.some((check) => check.name === name),
  );
  return { ...setup, guarantees: Object.fromEntries(shown) };
}

/** @param finding has a recorded run */
export function liveFailure(loaded: Loaded, finding: ReportedFinding, pool: JobRunner): LiveSite {
  const { scenario, seed } = finding.run!;
  const run = async (each: Scenario) => (await wholeRunOf({ ...loaded, scenario: each }, seed, pool)).outcome;
  const variant = { seed, plan: async () => scripted(await checkedPlanOf(scenario, loaded.catalogue, run)) };
  return siteOf(playedFailurePage(loaded, finding, localServer), new LiveSession(loaded, [variant], pool));
}

/**
 * A live run goes on after an invariant is violated, so its plan needs the faults and operations that follow.
 * @throws UsageError the run has hung or crashed, so that it has no record
 */
async function wholeRunOf(loaded: Loaded, seed: string, pool: JobRunner): Promise<RecordedRun> {
  const outcome = await runOnce(loaded, seed, { pool, outlastsInvariants: true });
  if (outcome.record === undefined)
    throw new UsageError(`${loaded.file} cannot be played: ${abortText(outcome)}`);
  return { scenario: loaded.scenario, seed, outcome };
}

const scripted = (plan: Scenario): Scenario => withScript(plan, scriptOf(plan));

const siteOf = (page: string, session: LiveSession): LiveSite => ({
  page,
  answer: (...given) => session.answer(...given),
});
