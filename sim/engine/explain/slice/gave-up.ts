/**
 * In a stall, one server may try the same thing again and again, such as to be elected, while others have stopped trying although they
 * could succeed. These still answer, so they are not silent.
 */
import { isSignal } from '../socket-messages.ts';
import { endOfScene, type Part, stepPart } from './part.ts';
import type { ReadableRun } from './reading.ts';
import { hasFailed } from './repetitions.ts';
import { longestPauseUs, type Stoppage, survivors } from './stops.ts';
import { answersTo, type TracedMessage } from './turns.ts';
import { weights } from './weights.ts';

/** A server is trying in vain if others have turned down this many of its requests in a row. */
const refusalsMin = 3;
/** More would say nothing new. */
const gaveUpMax = 2;

/** @param stops what is known to have stopped, and need not be said again */
export function gaveUpParts(stops: readonly Stoppage[], reading: ReadableRun): Part[] {
  const { scene, turns } = reading;
  if (!scene.options.isMissing) return [];
  const up = survivors(reading);
  const requests = turns.messages.filter(
    ({ end, round, isCopy }) =>
      round.length > 0 && !isCopy && !isSignal(end) && up.includes(end.from) && up.includes(end.to),
  );
  const place = endOfScene(scene);
  const parts = [...Map.groupBy(requests, ({ end }) => end.message).values()].flatMap((ofKind) => {
    const bySender = [...Map.groupBy(ofKind, ({ end }) => end.from).values()];
    const hasStopped = (sent: readonly TracedMessage[], pauseUs: number) =>
      sent.at(-1)!.sent.atUs + pauseUs < scene.seenUs;
    const trying = bySender.find((sent) => isTurnedDown(sent) && !hasStopped(sent, pauseAfter(sent)));
    if (trying === undefined) return [];
    const to = trying[0]!.end.from;
    return bySender
      .filter((sent) => hasStopped(sent, pauseAfter(trying)))
      .filter((sent) => stops.every(({ silence }) => silence.host !== sent[0]!.end.from))
      .map((sent) => {
        const { end, sent: last } = sent.at(-1)!;
        const times = sent.filter((request) => request.end.to === to).length;
        const silence = {
          of: 'request',
          host: end.from,
          to,
          message: end.message,
          times,
          isAwaited: false,
        } as const;
        const step = {
          type: 'silence',
          event: place.event,
          atUs: scene.seenUs,
          sinceUs: last.atUs,
          ...silence,
        } as const;
        return stepPart(step, place, [end.from], weights.suspect);
      });
  });
  return parts.slice(0, gaveUpMax);
}

const pauseAfter = (sent: readonly TracedMessage[]): number =>
  longestPauseUs([...new Set(sent.map((request) => request.round[0]!.sent.atUs))]);

function isTurnedDown(sent: readonly TracedMessage[]): boolean {
  const last = sent.filter((request) => answersTo(request).length > 0).slice(-refusalsMin);
  return last.length === refusalsMin && last.every(hasFailed);
}
