/** The errors with which a test fails. */

import { isRefused, isTimedOut } from '../../../protocols/host.ts';
import {
  type Result,
  reasonText,
  type SuggestedCommand,
  sweepFailureText,
  testFailureText,
} from '../../../reports/index.ts';
import type { Outcome, SweepReason } from '../../engine/index.ts';
import { testHostId } from '../../engine/scenario/hosts.ts';
import { formatDuration } from '../../engine/scenario/index.ts';
import { longFaultUsMin } from '../../engine/search/nemesis/lengths.ts';
import { locationText } from '../../engine/source-location.ts';
import { testCheck } from '../../engine/verdict/results.ts';
import { withVariable } from '../../platform/shell.ts';
import { Crashed, CrashedBeforeRead } from '../../programs/objects/crashed.ts';
import { masked } from '../../programs/secrets/secrets.ts';
import { errorLike, SimulationError } from '../check.ts';
import { testCommand } from '../commands.ts';
import type { TestLocation } from '../location.ts';
import { differenceLines } from '../warnings.ts';
import { discardedMax } from './property.ts';
import type { TestRun } from './search.ts';

const name = 'simulate';

/** How a failure was found, and where it is kept. */
export interface FailureOrigin {
  /** The seed that has failed first. Shrinking may have gone on with another one. */
  readonly seed: string;
  readonly notes: readonly string[];
  readonly savedIn?: string | undefined;
  /** Whether that seed alone leads to it, rather than a saved failure or the values of a property. Default: yes. */
  readonly isBySeed?: boolean;
}

/** For a run that has failed, or that the simulator has refused. */
export function failureError(
  location: TestLocation,
  run: TestRun<unknown>,
  { seed, notes, savedIn, isBySeed = true }: FailureOrigin,
): SimulationError {
  const { outcome, draws, hasFailed } = run;
  if (outcome.unsupported !== undefined) return refusalError(location, outcome.unsupported);
  const finding = hasFailed && outcome.record !== undefined ? run.explain() : { outcome };
  const thrown = hasFailed && run.thrown?.error instanceof Error ? run.thrown.error : undefined;
  const isOfCall = outcome.violations[0]?.check === testCheck && (isTimedOut(thrown) || isRefused(thrown));
  const again = testCommand(location);
  const commands: SuggestedCommand[] = [
    ...(savedIn === undefined ? [] : [{ what: 'saved in', command: savedIn }]),
    isBySeed
      ? { what: 'this seed again', command: withVariable('SKERRY_SEED', seed, again) }
      : { what: 'run it again', command: again },
  ];
  const text = testFailureText({
    name,
    finding: masked({ ...finding, outcome: { ...finding.outcome, seed } }),
    seeds: 1,
    commands,
    values: draws.texts,
    warnings: [
      ...crashAdvice(thrown),
      ...(thrown instanceof Crashed ? [] : defaultFaultAdvice(run)),
      ...longFaultAdvice(run),
      ...(run.relapseUs === undefined
        ? []
        : [
            `this held at first, but not ${formatDuration(Number(run.relapseUs.toPrecision(3)))} later: if that is intended, pass a shorter { holdFor } to sim.eventually`,
          ]),
      ...(isOfCall
        ? ['faults make requests fail: if the caller is meant to see that, catch the error in the test']
        : []),
      ...(run.isStuck && Object.keys(outcome.faults).length === 0
        ? [
            'if a library has a queue in its module, an earlier run may have left it stuck: load it with m.load',
          ]
        : []),
      ...outcome.reasons.flatMap((reason) => (reason.type === 'set-up' && reason.failure.hint) || []),
      ...notes,
    ],
    isStated: thrown !== undefined && outcome.violations[0]?.check === testCheck,
  });
  return errorLike(thrown, text, {
    commands: savedIn === undefined ? commands : [],
    frames: location.frames ?? [],
    seed,
  });
}

function defaultFaultAdvice({ usage, outcome: { faults } }: TestRun<unknown>): string[] {
  const kind = (['disk', 'kill', 'clock'] as const).find((each) => faults[each]);
  if (!usage?.hasDefaultFaults || kind === undefined) return [];
  const advice = `if a machine need not survive that fault, pass { without: ['${kind}'] } to its sim.machines`;
  if (kind === 'disk')
    return [`what a failed sync has covered may be lost, so it must not be acknowledged; ${advice}`];
  return [kind === 'clock' ? `${advice}, or bound all clocks, as in assumes: { maxSkew: '1s' }` : advice];
}

function longFaultAdvice({ neededFaultUs = 0 }: TestRun<unknown>): string[] {
  return neededFaultUs > longFaultUsMin
    ? [
        `this run has a fault of ${formatDuration(Number(neededFaultUs.toPrecision(3)))}: if your system need not survive one that long, pass a bound, as in assumes: { maxOutage: '${formatDuration(longFaultUsMin)}' }`,
      ]
    : [];
}

function crashAdvice(thrown: Error | undefined): string[] {
  if (thrown instanceof CrashedBeforeRead)
    return [
      'a machine may be down at any moment: write sim.always(handles, (up) => …), which only gets those that are up, or read it in sim.eventually',
    ];
  if (thrown?.name === 'DiskError')
    return ['syncs may fail: if the caller is meant to see that, catch the error in the test'];
  return thrown instanceof Crashed
    ? [
        'that call may or may not have taken effect; to go on either way, import Crashed from skerry/sim, and add to the call:',
        '.catch((error) => { if (!(error instanceof Crashed)) throw error; })',
      ]
    : [];
}

/** For a run in which code has reached for something that is not simulated. */
function refusalError(
  { frames = [] }: TestLocation,
  { host, capability, where, instead }: NonNullable<Outcome['unsupported']>,
): SimulationError {
  const user = host === testHostId || host === 'the scenario' ? 'the test' : host;
  const place = where === undefined ? '' : `, in ${locationText(where)}`;
  return new SimulationError(
    sweepFailureText(name, 'inconclusive', [`${user} cannot use ${capability}${place}`, instead], []),
    { frames },
  );
}

/** For runs that have not failed, but prove too little. */
export const inconclusiveError = (
  { frames = [] }: TestLocation,
  inconclusiveReasons: readonly string[],
): SimulationError =>
  new SimulationError(sweepFailureText(name, 'inconclusive', inconclusiveReasons, []), { frames });

export const outsideState =
  'look for state that outlives a run, such as a variable or a queue in a module, and load that module with m.load';

const repeatedCall =
  'the first call of a property runs its body twice, and fc.gen gives new values each time: use sim.draw instead';

/** For a result that is neither a pass nor a failure. */
export function unprovenError(
  location: TestLocation,
  { sweep, nondeterministic: [differing] }: Result,
  isInProperty = false,
): SimulationError {
  if (differing !== undefined)
    return inconclusiveError(location, [
      ...differenceLines(differing),
      outsideState,
      ...(isInProperty ? [repeatedCall] : []),
    ]);
  const lines = sweep.reasons.flatMap(linesOf);
  // Only a property gives up on runs that pass together.
  return inconclusiveError(
    location,
    lines.length > 0 ? lines : [`${discardedMax} runs in a row had no fault with an effect`],
  );
}

function linesOf(reason: SweepReason): string[] {
  if (reason.type === 'idle-nemesis')
    return [
      'the test asks for faults, but none had an effect in any run',
      'faults only hit what sim.machines or a scenario has started, and the messages in between; to ask for none, pass faults: []',
    ];
  if (reason.type === 'ended-at-finding')
    return [
      `${reasonText(reason)}, before the end of the test`,
      'fix that bug, or leave out the calls or faults that lead to it',
    ];
  return [reasonText(reason), ...(reason.type === 'cannot-fail' ? [reason.cure] : [])];
}
