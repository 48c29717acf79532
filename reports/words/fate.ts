/** What has become of a saved failure, in one sentence. */

import { counted } from '../numbers.ts';
import type { FailureFate, RepeatedRun } from '../result.ts';
import type { PluginWords } from './plugin.ts';
import { sweepReasonText } from './reasons.ts';

const stillFails: Readonly<Record<RepeatedRun, string>> = {
  shrunk: 'it still fails in the same way',
  timing: 'the saved timing no longer shows it, but this other one fails in the same way',
  original: 'the original run still fails in the same way',
  search: 'the saved script no longer shows it, but this seed of its scenario fails in the same way',
};

const runNames: Readonly<Record<RepeatedRun, string>> = {
  shrunk: 'the shrunk run',
  timing: 'the search through other timings',
  original: 'the original run',
  search: 'the search of its scenario',
};

const cannotTell = 'cannot tell whether it is fixed';

export function fateText(
  { sighting, run, timings, seeds, reason }: FailureFate,
  plugins?: readonly PluginWords[],
): string {
  const gone = `the saved failure no longer happens, nor does it with ${counted(timings, 'other timing')}`;
  const other = run === 'search' ? 'another seed of its scenario' : 'the original run';
  switch (sighting) {
    case 'none':
      return timings > 0
        ? `fixed: ${gone}${seeds ? `, and its scenario has passed ${counted(seeds, 'seed')}` : ''}`
        : `${cannotTell}: this one run passes, but any change shifts its timing. To find out, search its scenario again with skerry run`;
    case 'same':
      return `not fixed: ${stillFails[run]}`;
    case 'different':
      return timings > 0
        ? `${gone}, but here is a different one`
        : `${cannotTell}: this run now shows a different failure, but any change shifts its timing, and no other timing has ruled out the saved one`;
    case 'hidden':
      return `${cannotTell}: a different failure cuts ${runNames[run]} short, and may hide the saved one. Fix that first, and then replay the saved one again`;
    case 'alike':
      return `${cannotTell}: the shrunk run no longer shows it, but ${other} still violates the same check, and needs the same kinds of fault for that. Either the bug is still there, wholly or in part, or this is a second one`;
    case 'unexamined':
      return `${cannotTell}: ${other} still violates the same check, but that may be a second bug. The two can only be compared if shrinking has shown which faults each of them needs`;
    case 'faultless':
      return `${cannotTell}: another timing of the shrunk run violates the same check, but does so even without the faults that the saved failure needs, so it may be a second bug`;
    case 'unrepeatable':
      return `${cannotTell}: another ${run === 'search' ? 'seed' : 'timing'} has failed, but not when it was repeated, so the code is not deterministic`;
    case 'undecided':
      return reason?.type === 'interrupted'
        ? `${cannotTell}: ${run === 'search' ? `${gone}, but ` : ''}${runNames[run]} was interrupted`
        : `${cannotTell}: ${runNames[run]} was inconclusive${reason ? `: ${sweepReasonText(reason, plugins)}` : ''}`;
  }
}
