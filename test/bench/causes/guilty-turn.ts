/** Finds the turn in which faulty code has done its harm, by letting the correct code take over at different moments. */
import type { Outcome, Scenario } from '../../../sim/engine/index.ts';
import type { Moment, Tap } from '../../../sim/engine/run/observing/tap.ts';
import { runGuarded } from '../../../sim/sandbox/harness/guarded.ts';
import { withBugSwitch } from '../protocols/bug-switch.ts';
import { type Deviation, deviationsOf, turnsOf } from './deeds.ts';
import type { FrozenFailure } from './frozen-failure.ts';

/** @returns undefined if the bug cannot be switched off, or the run fails without it, too */
export async function guiltyTurnOf(failure: FrozenFailure): Promise<Deviation | undefined> {
  const { outcome, counterexample } = failure;
  const seenUs = counterexample.steps.at(-1)!.atUs;
  const scenario = await withMoreTime(failure);
  const runWithBugUntil = (last: number) => runSwitched({ ...failure, scenario }, (event) => event <= last);
  const failsWithBugUntil = async (last: number) =>
    (await runWithBugUntil(last)).violations.some(({ check }) => check === counterexample.check);

  const faultyEvents = new Set<number>();
  await runSwitched(failure, (event) => {
    faultyEvents.add(event);
    return true;
  });
  const suspects = turnsOf(outcome, seenUs).filter(
    ({ event, atUs }) => faultyEvents.has(event) && atUs <= seenUs,
  );
  if (suspects.length === 0 || (await failsWithBugUntil(-1))) return undefined;
  let [curable, incurable] = [-1, suspects.length - 1];
  while (incurable - curable > 1) {
    const middle = (curable + incurable) >> 1;
    if (await failsWithBugUntil(suspects[middle]!.event)) incurable = middle;
    else curable = middle;
  }
  const decisive = suspects[incurable]!;

  const deedsIn = ({ wrong, omitted }: Deviation) => [...wrong, ...omitted];
  const isVisible = (deviation: Deviation) => deedsIn(deviation).some(({ kind }) => kind !== 'files');
  // What a machine decides while it starts only shows later, in something other than its files.
  const isStarting = decisive.start === 'boot' || decisive.start === 'disk';
  const effect = deviationsOf(outcome, await runWithBugUntil(decisive.event - 1))
    .filter(({ turn }) => turn.event >= decisive.event && turn.atUs <= seenUs)
    .find((deviation) => (isStarting ? isVisible(deviation) : deedsIn(deviation).length > 0));
  // Bytes on a disk cannot be shown, but the turn that has decided to write them can.
  return effect !== undefined && isVisible(effect) ? effect : { turn: decisive, wrong: [], omitted: [] };
}

/** @param isFaultyIn whether the faulty code runs in the event with this number, which is -1 before the first one */
function runSwitched(
  { scenario, catalogue }: FrozenFailure,
  isFaultyIn: (event: number) => boolean,
): Promise<Outcome> {
  let now: (() => Moment) | undefined;
  const tap: Tap = (_, moment) => {
    now = moment;
  };
  return withBugSwitch(
    () => isFaultyIn(now?.().event ?? -1),
    () => runGuarded(scenario, scenario.seeds[0]!, catalogue, { record: 'full', tap }),
  );
}

/** A shrunk run ends at its violation, so that any delay would pass for a cure. It gets more time, if it still fails in the same way. */
async function withMoreTime(failure: FrozenFailure): Promise<Scenario> {
  const { scenario, outcome, isStall } = failure;
  if (isStall) return scenario;
  const phase = scenario.recoveryUs > 0 ? 'recoveryUs' : 'durationUs';
  const longer = {
    ...scenario,
    [phase]: scenario[phase] + Math.max(1_000_000, Math.round(outcome.virtualUs / 4)),
  };
  const { violations } = await runSwitched({ ...failure, scenario: longer }, () => true);
  const { atUs, message } = outcome.violations[0]!;
  return violations.some((other) => other.atUs === atUs && other.message === message) ? longer : scenario;
}
