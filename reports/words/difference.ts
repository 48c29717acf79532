/** How two runs of one seed differed, in words. */
import type { Difference, Nondeterminism, TraceEvent } from '../../sim/engine/index.ts';
import { grouped, moment } from '../numbers.ts';

export function differenceText({ fingerprints: [first, second], events }: Difference): string {
  if (events !== undefined) {
    const number = (events[0] ?? events[1])?.event ?? 0;
    return `event ${grouped(number)} was ${eventText(events[0])} in the first run, and ${eventText(events[1])} in the second`;
  }
  if (first !== second) return `the fingerprint was ${first} in the first run, and ${second} in the second`;
  return 'both runs had the same events, but the program made different calls';
}

/** Where the second run began to differ: a sentence, and the lines of the program; nothing if that is not known. */
export function causeLines({ cause }: Pick<Nondeterminism, 'cause'>): string[] {
  if (cause === undefined) return [];
  const { host = 'the second run', event, atUs, stack } = cause;
  const where = stack.length === 0 ? ', not in a line of the program' : ':';
  return [
    `${host} behaved differently from event ${grouped(event)} on, at ${moment(atUs)}${where}`,
    ...stack,
  ];
}

function eventText(event: TraceEvent | undefined): string {
  if (event === undefined) return 'missing';
  const { atUs, host, type, seq, event: _, cause, ...fields } = event;
  const where = host === undefined ? '' : ` at ${host}`;
  const more = Object.keys(fields).length === 0 ? '' : ` ${JSON.stringify(fields)}`;
  return `"${type}"${where} at ${moment(atUs)}${more}`;
}
