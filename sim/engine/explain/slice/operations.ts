/** The operations of a slice: those that the violation names, others that a shrunk run needs, and those whose messages are shown. */

import { countWhile } from '../../../check/collections.ts';
import type { Operation } from '../../../check/index.ts';
import type { TraceEventOf } from '../../world/events.ts';
import { isSource } from '../candidates.ts';
import { isSignal } from '../socket-messages.ts';
import type { Distances } from './distances.ts';
import type { Part } from './part.ts';
import type { ReadableRun } from './reading.ts';
import { isOnTopic } from './topic.ts';
import type { TracedMessage, Turn } from './turns.ts';
import { weights } from './weights.ts';

/** With at most this many operations, those of a shrunk run are all known to be needed. */
export const fewOperations = 20;

/** An operation, and where it is in the trace. */
export interface TracedCall {
  readonly operation: Operation;
  readonly begin: TraceEventOf<'operation'>;
  /** Absent if its outcome was unknown when the violation became visible. */
  readonly end: TraceEventOf<'operation'> | undefined;
  readonly turns: readonly Turn[];
  readonly distance: number;
}

export function callsOf({ scene, turns, topic }: ReadableRun): TracedCall[] {
  const { record, trace, evidence, about, hosts, isShrunk } = scene;
  const events = Map.groupBy(
    trace.filter((event) => event.type === 'operation'),
    ({ host, atUs, f, stage }) => `${host} ${atUs} ${f} ${stage === 'invoke'}`,
  );
  const isStall = scene.options.isMissing === true && evidence.every(({ type }) => type !== 'ok');
  const isNeeded = isShrunk && record.history.length <= fewOperations;
  const isAmong = (operations: readonly Operation[], { client, callUs }: Operation) =>
    operations.some((other) => other.client === client && other.callUs === callUs);
  const lastWrite = record.history.findLast(
    ({ key, value }) => key !== undefined && value !== undefined && topic.showsKey(key),
  );
  const sources = evidence.map((read) =>
    record.history.findLast(
      (write) => write.key === read.key && write.call < (read.return ?? 0) && isSource(write, read),
    ),
  );
  // Such an operation may only matter for its timing.
  const farAway = weights.background + weights.detour;
  const distanceOf = (operation: Operation): number => {
    // Operations that have all got stuck say the same.
    if (isAmong(evidence, operation))
      return isStall && !isAmong(evidence.slice(0, 1), operation) ? farAway : 0;
    if (sources.includes(operation)) return weights.essential;
    if (operation === lastWrite || isAmong(about.operations ?? [], operation)) return weights.related;
    if (!isNeeded) return Number.POSITIVE_INFINITY;
    const isClose = hosts.has(operation.client ?? '') || isOnTopic(topic.bearingOfOperation(operation));
    return isClose ? weights.related : farAway;
  };
  return record.history.flatMap((listed): TracedCall[] => {
    // Reports tell the operations in evidence by their identity.
    const operation = evidence.find((cited) => isAmong([cited], listed) && cited.f === listed.f) ?? listed;
    const { client = '', callUs, returnUs, f, type } = operation;
    const begin = events.get(`${client} ${callUs} ${f} true`)?.shift();
    if (begin === undefined) return [];
    const end = type === 'info' ? undefined : events.get(`${client} ${returnUs} ${f} false`)?.shift();
    const ofClient = turns.on(client);
    const during = ofClient.slice(
      countWhile(ofClient, ({ event }) => event < begin.event),
      countWhile(ofClient, ({ event, atUs }) => (end ? event <= end.event : atUs <= (returnUs ?? atUs))),
    );
    return [
      { operation, begin, end, turns: ownTurns(during, end !== undefined), distance: distanceOf(operation) },
    ];
  });
}

/** Of the turns of a client during an operation, those that follow from its call, if it has other operations under way. */
function ownTurns(during: readonly Turn[], hasEnded: boolean): readonly Turn[] {
  const isOperation = ({ events }: Turn) => events.some(({ type }) => type === 'operation');
  if (!during.slice(1, hasEnded ? -1 : undefined).some(isOperation)) return during;
  const following = new Set<Turn | undefined>([during[0]]);
  for (const turn of during)
    if (following.has(callerOf(turn) ?? turn.received?.request?.sender ?? turn)) following.add(turn);
  return during.filter((turn) => following.has(turn) || (hasEnded && turn === during.at(-1)));
}

/** The earlier turn of the same machine from which a turn follows, perhaps by way of a function that has run on another one. */
const callerOf = ({ host, cause }: Turn): Turn | undefined => (cause?.host === host ? cause : cause?.cause);

/** The turns in which an operation may have sent requests. The turn in which it ends may already be the first of the next one. */
export const sendingTurns = ({ turns, end }: Pick<TracedCall, 'turns' | 'end'>): readonly Turn[] =>
  end === undefined || turns.length === 1 ? turns : turns.slice(0, -1);

/** An answer is followed back to its causes. Where there is none, the requests are followed forward. */
export function startAtOperation({ end, turns, distance }: TracedCall, distances: Distances): void {
  const step = distance === 0 ? 0 : weights.effect;
  if (end !== undefined) distances.put(turns.at(-1), distance + step);
  const calling = sendingTurns({ turns, end });
  distances.put(servingTurns(calling).at(-1), distance + step + weights.effect);
  const requests = calling
    .flatMap(({ sent }) => sent)
    .filter((request) => !request.isCopy && (request.lost || !isSignal(request.end)));
  distances.put(requests[0], distance + step + weights.effect);
}

/** The requests of a successful operation that have had no effect, as when a client looks for the leader. */
export function futileAttempts({ operation, turns }: TracedCall): TracedMessage[] {
  const isFutile = ({ lost, answers, retransmission }: TracedMessage) =>
    lost
      ? lost !== 'lost' && !retransmission
      : answers.length > 0 && answers.every(({ end }) => end.role === 'refusal');
  const requests = turns.slice(0, -1).flatMap(({ sent }) => sent);
  const isRetried = ({ end, sent }: TracedMessage) =>
    requests.some((next) => next.end.message === end.message && next.sent.event > sent.event);
  return operation.type === 'ok'
    ? requests.filter((request) => request.round.length === 1 && isFutile(request) && isRetried(request))
    : [];
}

/** Where clients call the functions of programs instead of sending messages: the turns in which those were called. */
const servingTurns = (turns: readonly Turn[]): Turn[] =>
  turns.flatMap(({ host, continuations }) => continuations.filter((next) => next.host !== host));

/** @param distances of the messages that stand for themselves alone */
export function operationPart(
  { operation, begin, end, turns, distance: start }: TracedCall,
  distances: ReadonlyMap<TracedMessage, number>,
): Part {
  const sending = sendingTurns({ turns, end });
  const messages = [
    ...[...sending, ...servingTurns(sending)].flatMap(({ sent }) => sent),
    // An answer to an earlier operation may arrive during this one.
    ...turns
      .slice(1)
      .flatMap(({ received }) => received ?? [])
      .filter(({ request }) => request === undefined || request.sent.event >= begin.event),
  ];
  // A message of a client makes no sense without the operation for which it was sent.
  const distance = messages.reduce(
    (least, message) => Math.min(least, distances.get(message) ?? least),
    start,
  );
  return { type: 'operation', operation, begin, end, distance };
}
