/** The point of no return of a failure, in words. */
import type { PointOfNoReturn, RedrawnRuns } from '../../sim/engine/index.ts';
import { moment } from '../numbers.ts';
import { traceEventText } from './events.ts';

/** `Until 6.102s, 1 run in 30 failed; after that, all did. At that moment, n1 was killed.` */
export function formatPointOfNoReturn({ jump, events, samples }: PointOfNoReturn): string {
  if (jump === undefined) {
    const [first] = samples;
    const start =
      first === undefined
        ? ''
        : ` At the start, ${shareText(first)} failed; the failure rate then rose gradually.`;
    return `There is no single point of no return.${start}`;
  }
  const { before, after } = jump;
  const [event] = events;
  const what =
    event === undefined
      ? ''
      : ` At that moment: ${event.host === undefined ? '' : `${event.host} `}${traceEventText(event)}.`;
  const all = after.failures === after.runs ? 'all did' : `${shareText(after)} did`;
  return `Until ${moment(after.atUs)}, ${shareText(before)} failed; after that, ${all}.${what}`;
}

/** `1 run in 30`, `2 of 15 runs`, `none of 15 runs`. */
function shareText({ runs, failures }: RedrawnRuns): string {
  if (failures === 0) return `none of ${runs} runs`;
  return failures === 1 ? `1 run in ${runs}` : `${failures} of ${runs} runs`;
}
