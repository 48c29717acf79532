/** What each fault of a slice has done. By itself, "the network was partitioned" leaves a reader to guess which message was missed. */

import { faultTraits } from '../../world/fault-traits.ts';
import type { Fault } from '../../world/spec.ts';
import { isSignal } from '../socket-messages.ts';
import { logsDecision } from './decisions.ts';
import type { Distances } from './distances.ts';
import type { ReadableRun } from './reading.ts';
import { affects, hasLost, isDeath, isDuring, type TracedFault } from './traced-faults.ts';
import type { TracedMessage, Turn } from './turns.ts';
import { weights } from './weights.ts';

/**
 * Starts at a message that each of these faults has lost or delayed, and at the last decision of each machine that has crashed.
 * @param distances after they have been spread, since they tell which of a fault's many messages matters most
 * @returns the messages at which it has started
 */
export function startAtVictims(
  faults: readonly TracedFault[],
  distances: Distances,
  reading: ReadableRun,
): TracedMessage[] {
  const messages = faults
    .filter((fault) => !isDeath(fault))
    .flatMap((fault) => {
      const hit = reading.turns.messages.filter(
        (message) =>
          !isSignal(message.end) && (hasLost(fault, message) || hasDelayed(fault, message, reading)),
      );
      return [closestOf(hit, distances) ?? [], staleAnswerAmong(hit, fault) ?? []].flat();
    });
  const decisions = faults.filter(isDeath).map((fault) => lastDecisionBefore(fault, reading));
  for (const victim of [...messages, ...decisions]) distances.put(victim, weights.suspect);
  return messages;
}

/** Of several that are equally close, this is the first. */
const closestOf = (messages: readonly TracedMessage[], distances: Distances): TracedMessage | undefined =>
  messages.reduce<TracedMessage | undefined>(
    (closest, message) => (distances.of(message) < distances.of(closest) ? message : closest),
    messages[0],
  );

/** Whether a message has waited for a paused machine, was held back, or has crossed a link that was slow. */
function hasDelayed(fault: TracedFault, message: TracedMessage, { turns }: ReadableRun): boolean {
  const { begin } = fault;
  const { from, to, atUs, dueUs = atUs } = message.end;
  if (begin.type !== 'fault' || !turns.isLate(message)) return false;
  if (begin.fault.kind === 'pause') return affects(fault, to) && isDuring(fault, dueUs);
  const isOnLink = affects(fault, from) || affects(fault, to);
  return slowsLinks(begin.fault) && isOnLink && isDuring(fault, message.sent.atUs, dueUs);
}

const slowsLinks = ({ kind }: Fault): boolean => faultTraits[kind].slowsLinks;

/** A machine that resumes may take the answer to a request from before its pause for news. */
const staleAnswerAmong = (
  hit: readonly TracedMessage[],
  { begin }: TracedFault,
): TracedMessage | undefined =>
  begin.type === 'fault' && begin.fault.kind === 'pause'
    ? hit.find(({ end }) => end.role === 'reply')
    : undefined;

/** A machine may have forgotten what it has logged last. Nothing else shows that, unless it exposes what it has decided. */
function lastDecisionBefore({ begin, end }: TracedFault, { turns, topic }: ReadableRun): Turn | undefined {
  return (
    end &&
    turns.on(begin.host ?? '').findLast((turn) => turn.event <= begin.event && logsDecision(turn, topic))
  );
}
