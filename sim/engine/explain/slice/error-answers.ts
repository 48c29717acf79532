/** Programs that expose nothing often tell what has gone wrong in an error, such as "no such table", which their clients then get over. */

import { isMap } from '../../../check/plain.ts';
import { errorFields } from '../notes.ts';
import { isBlank, textOf } from '../values.ts';
import type { Distances } from './distances.ts';
import type { ReadableRun } from './reading.ts';
import type { TracedMessage } from './turns.ts';
import { weights } from './weights.ts';

/** So many kinds of errors are shown at most. */
const kindsMax = 2;
/** An error that clients get more often than this is routine. */
const timesMax = 5;

/** Starts at the rarest errors that clients have got since the evidence began, each where it came first. */
export function startAtErrorAnswers(distances: Distances, { scene, turns }: ReadableRun): void {
  const firstUs = Math.min(...scene.evidence.map(({ callUs = 0 }) => callUs));
  const answers = turns.messages.filter(
    (message) =>
      message.end.content !== undefined &&
      message.lost === undefined &&
      !scene.servers.has(message.end.to) &&
      errorIn(message) !== undefined,
  );
  const rarestFirst = [...Map.groupBy(answers, errorIn).values()]
    .filter((alike) => alike.length <= timesMax)
    .sort((left, right) => left.length - right.length);
  const firsts = rarestFirst.flatMap((alike) => alike.find(({ sent }) => sent.atUs >= firstUs) ?? []);
  for (const answer of firsts.slice(0, kindsMax)) distances.put(answer, weights.suspect);
}

/** Without its numbers, in which errors of one kind differ. */
function errorIn({ end: { body } }: TracedMessage): string | undefined {
  const error = isMap(body) ? errorFields.map((field) => body[field]) : undefined;
  return isBlank(error) ? undefined : textOf(error).replace(/\d+/g, '#');
}
