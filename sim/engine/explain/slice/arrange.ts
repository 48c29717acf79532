/** Turns the parts of a slice into steps, in the order of time. What belongs together becomes one step, unless that would hide an order. */

import type { Operation } from '../../../check/index.ts';
import type { CounterexampleStep } from '../candidates.ts';
import { fieldsOf } from '../notes.ts';
import { connectionOf, isSignal } from '../socket-messages.ts';
import type { MessagePassage } from '../steps.ts';
import { textOf } from '../values.ts';
import { type GistRoom, lengthOf } from './gist.ts';
import type { Part, TracePlace } from './part.ts';
import { codeOf, passageOf } from './passage.ts';
import type { ReadableRun } from './reading.ts';
import { answersTo, lateFactor, type TracedMessage, type Turn } from './turns.ts';
import { weights } from './weights.ts';

/** About as many characters fit beside the lanes of a diagram. */
const lineLength = 62;
/** About as many say that a message was lost, late or not answered. */
const fateLength = 20;

/** The contents of a message never get more room than this, in characters. */
export const roomMax = 140;

/** Rows that are further apart than this stay apart. */
const foldRowsMax = 16;

type Exchange = Extract<CounterexampleStep, { type: 'exchange' }>;

interface Row {
  /** Absent for the call of an operation, whose step comes with its end. */
  readonly step: CounterexampleStep | undefined;
  readonly place: TracePlace;
  /** Empty if it concerns all machines. */
  readonly hosts: readonly string[];
  /** For an exchange: the requests that it shows or answers. */
  readonly round?: readonly TracedMessage[];
}

/** How much of their contents the messages of a slice get. */
export interface Detail {
  /** In characters. */
  readonly room: number;
  /** Messages up to this distance get `roomMax` instead. */
  readonly wholeUpTo: number;
}

/** About how many lines the diagram of these parts has, if their messages keep to their room. */
export const linesNeeded = (parts: readonly Part[], reading: ReadableRun, detail: Detail): number =>
  arranged(parts, reading, (part) => ({ characters: roomOf(part, detail), keepsPlainFields: false })).reduce(
    (sum, row) => sum + linesOf(row),
    0,
  );

/** Any plain field of a message may have decided, so the steps keep them all. A suspect keeps all that it can. */
export function stepsOf(parts: readonly Part[], reading: ReadableRun, detail: Detail): CounterexampleStep[] {
  const { rareOrders = [] } = reading.scene.options;
  const isSuspect = (part: Part) =>
    part.type === 'message' && rareOrders.some(({ event }) => event === part.message.end.event);
  return arranged(parts, reading, (part) => ({
    characters: isSuspect(part) ? roomMax : roomOf(part, detail),
    keepsPlainFields: true,
  })).flatMap(({ step }) => step ?? []);
}

const roomOf = ({ distance }: Part, { room, wholeUpTo }: Detail): number =>
  distance <= wholeUpTo ? roomMax : room;

/** In a stall, the point of a message is often what it lacks, and only the whole message shows that. */
export const usualDetail = (room: number, { scene }: ReadableRun): Detail => ({
  room,
  wholeUpTo: scene.options.isMissing ? weights.essential : -1,
});

function arranged(parts: readonly Part[], reading: ReadableRun, roomFor: (part: Part) => GistRoom): Row[] {
  const operations = parts.filter((part) => part.type === 'operation');
  const single = parts
    .flatMap((part) =>
      rowsOf(part, (message) => passageWithFate(message, operations, reading, roomFor(part))),
    )
    .sort(({ place: left }, { place: right }) => left.event - right.event || left.seq - right.seq);
  return [withBoots, withRounds, withAlikeSteps, withAnswers].reduce(folded, single);
}

type OperationPart = Extract<Part, { type: 'operation' }>;

function rowsOf(part: Part, describe: (message: TracedMessage) => MessagePassage): Row[] {
  if (part.type === 'step') return [part];
  if (part.type === 'operation') {
    const { operation, begin, end } = part;
    const step = { type: 'operation', atUs: (end ?? begin).atUs, operation } as const;
    const hosts = [begin.host];
    return end === undefined
      ? [{ step, place: begin, hosts }]
      : [
          { step: undefined, place: begin, hosts },
          { step, place: end, hosts },
        ];
  }
  const { message, repetition } = part;
  const { end, sent, request, round } = message;
  const passage = describe(message);
  const isRequest = end.role === 'send' || end.role === 'call';
  // A message that arrives comes before what it causes, and a lost one after what has caused it.
  const isLostAtOnce = end.event === sent.event;
  const { event, atUs } = isLostAtOnce ? sent : passage.ended;
  const step: Exchange = {
    type: 'exchange',
    event,
    atUs,
    requests: isRequest ? [passage] : [],
    answers: isRequest ? [] : [passage],
    ...(repetition && isRequest && { repetition }),
  };
  const place = { event, seq: isLostAtOnce ? Number.MAX_SAFE_INTEGER : -1 };
  return [{ step, place, hosts: [end.from, end.to], round: request?.round ?? round }];
}

function passageWithFate(
  message: TracedMessage,
  operations: readonly OperationPart[],
  reading: ReadableRun,
  room: GistRoom,
): MessagePassage {
  const { turns, gists, scene } = reading;
  const { end, sent, lost, isCopy, request } = message;
  const { from, to, role, event, atUs } = end;
  const begun = operations.find(
    ({ begin }) => begin.host === from && begin.event === sent.event && role !== 'reply',
  );
  // The votes of a quorum are all shown in full.
  const ended = operations.find(
    (part) => part.end?.host === to && part.end.event === event && (request?.round.length ?? 1) === 1,
  );
  const known = ({ key, value }: Operation) => [key, value];
  const gist = gists.ofMessage(
    message,
    begun ? known(begun.operation) : ended ? [ended.operation.output ?? null] : [],
    room,
  );
  const isUnanswered =
    role === 'call' &&
    !lost &&
    answersTo(message).length === 0 &&
    scene.seenUs - atUs > lateFactor * turns.usualLatencyUs(message);
  return {
    ...passageOf(message, gist),
    ...codeOf(message, scene),
    ...(lost !== undefined && { lost }),
    ...(turns.isLate(message) && { isLate: true }),
    ...(isCopy && { isCopy }),
    ...(isTooLate(message, (answer) => textOf(gists.ofMessage(answer, [], room))) && { isTooLate: true }),
    ...(isUnanswered && (isAbandoned(message, begun, reading) ? { isUnanswered } : { isPending: true })),
    ...((begun ?? ended) !== undefined && { isOfOperation: true }),
  };
}

/** Whether it is known that no answer can count any more: the caller has stopped waiting, or either machine has gone down. */
function isAbandoned(
  request: TracedMessage,
  begun: OperationPart | undefined,
  { turns }: ReadableRun,
): boolean {
  const { from, to, atUs } = request.end;
  const endsIt = (turn: Turn) =>
    turns.timedOutIn(turn) === request ||
    turn.events.some(({ type }) => type === 'kill' || type === 'halt') ||
    (turn.received !== undefined &&
      isSignal(turn.received.end) &&
      connectionOf(turn.received.end) === connectionOf(request.end));
  return (
    typeof begun?.operation.returnUs === 'number' ||
    turns.on(from).some((turn) => turn.atUs >= request.sent.atUs && endsIt(turn)) ||
    turns.on(to).some((turn) => turn.atUs >= atUs && endsIt(turn))
  );
}

function isTooLate(message: TracedMessage, contentsOf: (answer: TracedMessage) => string): boolean {
  const { request, end, lost } = message;
  const others = lost ? [] : (request?.round ?? []).flatMap(({ answers }) => answers);
  return others.some(
    (other) =>
      other.end.event < end.event &&
      contentsOf(other) !== contentsOf(message) &&
      other.receiver?.sent.some((sent) => sent.end.role === 'reply'),
  );
}

/**
 * Makes one row of two. It names the machines on which nothing may have happened in between, and whether the new row takes the place of
 * the later one.
 */
type Fold = (
  earlier: Row,
  later: Row,
) => { step: CounterexampleStep; quiet: readonly string[]; isAtLater?: true } | undefined;

function folded(rows: readonly Row[], fold: Fold): Row[] {
  const result: Row[] = [];
  for (const row of rows) {
    const busy = new Set<string>();
    let isFolded = false;
    for (let at = result.length - 1; at >= Math.max(0, result.length - foldRowsMax) && !isFolded; at -= 1) {
      const earlier = result[at]!;
      const both = fold(earlier, row);
      isFolded = both !== undefined && !both.quiet.some((host) => busy.has(host));
      if (both !== undefined && isFolded) {
        const hosts = [...new Set([...earlier.hosts, ...row.hosts])];
        if (both.isAtLater) result.splice(at, 1);
        result[both.isAtLater ? result.length : at] = {
          ...(both.isAtLater ? row : earlier),
          step: both.step,
          hosts,
        };
      }
      if (earlier.hosts.length === 0) break;
      for (const host of earlier.hosts) busy.add(host);
    }
    if (!isFolded) result.push(row);
  }
  return result;
}

/** Votes that arrive further apart than this keep their own times. */
const votesUsMax = 100_000;

const isPlain = ({ isLate, isCopy }: MessagePassage) => !isLate && !isCopy;

/** The requests of a broadcast, and the votes that a machine receives. */
const withRounds: Fold = ({ step: earlier, round }, { step: later, round: laterRound }) => {
  if (earlier?.type !== 'exchange' || later?.type !== 'exchange') return undefined;
  const [first] = [...earlier.requests, ...earlier.answers];
  const [next] = [...later.requests, ...later.answers];
  if (first === undefined || next === undefined || earlier.requests.length > 0 !== later.requests.length > 0)
    return undefined;
  if (first.message !== next.message || !isPlain(first) || !isPlain(next)) return undefined;
  const both = {
    requests: [...earlier.requests, ...later.requests],
    answers: [...earlier.answers, ...later.answers],
  };
  if (round === laterRound && later.requests.length > 0)
    return { step: { ...earlier, ...both }, quiet: next.lost ? [] : [next.to] };
  const isVote =
    next.role === 'send' &&
    both.requests.every(({ to }) => to === next.to) &&
    earlier.requests.every(({ from }) => from !== next.from) &&
    earlier.repetition?.times === later.repetition?.times &&
    next.ended.atUs - first.ended.atUs <= votesUsMax;
  const senders = isVote ? earlier.requests.map(({ from }) => from) : [];
  return round === laterRound || isVote
    ? { step: { ...later, ...both }, quiet: [next.to, ...senders], isAtLater: true }
    : undefined;
};

/** Requests and their answers. */
const withAnswers: Fold = ({ step: earlier, round }, { step: later, round: laterRound, hosts }) => {
  if (earlier?.type !== 'exchange' || later?.type !== 'exchange' || round !== laterRound) return undefined;
  const isAsked = later.answers.every(({ from }) => earlier.requests.some(({ to }) => to === from));
  if (later.requests.length > 0 || !isAsked || ![...earlier.requests, ...later.answers].every(isPlain))
    return undefined;
  return { step: { ...earlier, answers: [...earlier.answers, ...later.answers] }, quiet: hosts };
};

/** Steps of several machines that differ in nothing else, such as the kills of a whole cluster. */
const withAlikeSteps: Fold = ({ step: earlier, hosts }, { step: later, hosts: [host = ''] }) => {
  if (earlier === undefined || later === undefined || earlier.type !== later.type) return undefined;
  if (
    earlier.type === 'timeout' &&
    later.type === 'timeout' &&
    earlier.host === later.host &&
    earlier.message === later.message
  )
    return earlier.atUs === later.atUs
      ? { step: { ...earlier, awaited: [...earlier.awaited, ...later.awaited] }, quiet: [host] }
      : undefined;
  if (hosts.includes(host) || later.atUs - earlier.atUs > alikeUsMax) return undefined;
  if (
    'differences' in earlier &&
    'differences' in later &&
    areEqual(textOf(earlier.differences), textOf(later.differences))
  )
    return { step: { ...later, hosts: [...hosts, host] }, quiet: hosts, isAtLater: true };
  if (earlier.type !== 'event' || later.type !== 'event' || later.event.host === undefined) return undefined;
  const contentsOf = ({ event, repetition }: typeof earlier) =>
    textOf([{ ...event, seq: 0, event: 0, cause: 0, atUs: 0, host: '', incarnation: 0 }, repetition?.times]);
  if (!areEqual(contentsOf(earlier), contentsOf(later))) return undefined;
  return { step: { ...later, others: hosts }, quiet: hosts, isAtLater: true };
};

/** Values that have been shortened may differ in what is left out. */
const areEqual = (left: string, right: string): boolean => left === right && !left.includes('…');

/** Events of several machines that are further apart than this keep their own times. */
const alikeUsMax = 20_000;

/** The step that says what a restart has changed makes that of the restart needless. */
const withBoots: Fold = ({ step: earlier }, { step: later, hosts }) =>
  earlier?.type === 'event' &&
  earlier.event.type === 'boot' &&
  later?.type === 'restart' &&
  hosts.includes(earlier.event.host)
    ? { step: later, quiet: hosts, isAtLater: true }
    : undefined;

function linesOf({ step }: Row): number {
  const lines = (length: number) => Math.ceil(length / lineLength);
  switch (step?.type) {
    case 'exchange': {
      const { requests, answers, repetition } = step;
      const passages = [...requests, ...answers];
      const distinct = new Map(
        passages.map((passage) => [textOf([passage.gist, passage.lost, passage.isLate]), passage]),
      );
      const length = [...distinct.values()].reduce(
        (sum, { gist, lost, isLate, isUnanswered }) =>
          sum + lengthOf(gist) + (lost || isLate || isUnanswered ? fateLength : 0),
        12 + 3 * passages.length + (repetition ? 32 : 0),
      );
      // It shares a line with its operation.
      return passages.some(({ isOfOperation }) => isOfOperation) ? lines(length + 16) - 1 : lines(length);
    }
    case 'event':
      return step.event.type === 'log' || step.event.type === 'fact'
        ? lines(20 + lengthOf(fieldsOf(step.event)))
        : 1;
    case 'change':
    case 'restart':
      return lines(
        lengthOf(step.differences.map(({ type: _, ...shown }) => Object.values(shown))) +
          4 * step.hosts.length,
      );
    case 'state':
      return lines(16 + lengthOf(step.fields));
    case 'silence':
      return 2;
    default:
      return 1;
  }
}
