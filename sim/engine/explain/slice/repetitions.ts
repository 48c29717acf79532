/** Lets one step stand for the attempts that have all ended in the same way. That is also how a slice shows work that is stuck. */

import type { TraceEvent } from '../../world/events.ts';
import { fieldsOf, nameOf } from '../notes.ts';
import type { Scene } from '../scene.ts';
import type { Repetition } from '../steps.ts';
import { leavesOf, textOf } from '../values.ts';
import type { Distances } from './distances.ts';
import type { Part } from './part.ts';
import type { ReadableRun } from './reading.ts';
import type { TracedMessage, Turn } from './turns.ts';
import { weights } from './weights.ts';

/** Twice may be the very bug. */
const timesMin = 3;

/** One attempt: a request to one or more machines with its answers, or a log event. */
interface Attempt {
  readonly parts: readonly Part[];
  readonly atUs: number;
  /** The same for all attempts of a machine to do one kind of thing. */
  readonly kind: string;
  /** The same for those which also have the same contents and the same outcome. */
  readonly likeness: string;
  /** The same only for those which do not differ at all. */
  readonly contents: string;
  readonly isFailing: boolean;
  /** Whether it succeeds and is about nothing in particular, like a heartbeat. */
  readonly isRoutine: boolean;
}

/** @param unique the turns that are unlike any other, whatever their messages and notes look like */
export function withoutRepetitions(
  parts: readonly Part[],
  unique: readonly Turn[],
  { scene }: ReadableRun,
  distances: Distances,
): Part[] {
  const events = new Set(unique.map(({ event }) => event));
  const isUnique = (part: Part) =>
    part.type !== 'operation' && events.has(part.type === 'step' ? part.place.event : part.message.end.event);
  const replaced = new Map<Part, Part | undefined>();
  const breaks = scene.trace.filter(({ type }) => type === 'heal' || type === 'boot' || type === 'fault');
  const attempts = attemptsIn(parts, scene, distances, breaks.at(-1)?.atUs ?? 0)
    .filter((attempt) => !attempt.parts.some(isUnique))
    .sort((left, right) => left.atUs - right.atUs);
  const all = [...Map.groupBy(attempts, ({ kind }) => kind).values()]
    .flatMap((ofKind) => seriesIn(ofKind, breaks))
    .filter((series) => series.length >= timesMin)
    .sort((left, right) => right.length - left.length);
  // What is still going on when a check gives up waiting, in vain or with no sign of failure. In a stall, what servers tell each other comes first.
  const stuck = {
    failingPeers: weights.essential,
    peers: weights.essential,
    failing: weights.suspect,
    other: weights.background,
  };
  const ranks = { failingPeers: 0, peers: 0, failing: 0, other: 0 };
  const isOfPeers = (part: Part) =>
    scene.options.isMissing &&
    part.type === 'message' &&
    scene.servers.has(part.message.end.from) &&
    scene.servers.has(part.message.end.to);
  for (const series of all) {
    const repetition: Repetition = {
      times: series.length,
      fromUs: series[0]!.atUs,
      untilUs: series.at(-1)!.atUs,
      ...(series.some(({ contents }) => contents !== series[0]!.contents) && { varies: true }),
    };
    const closest = series.reduce((best, next) => (distanceOf(next) < distanceOf(best) ? next : best));
    const isStuck =
      isWaiting(scene) && scene.seenUs - repetition.untilUs <= (repetition.untilUs - repetition.fromUs) / 2;
    const [failing, other] = closest.parts.some(isOfPeers)
      ? (['failingPeers', 'peers'] as const)
      : (['failing', 'other'] as const);
    const way = closest.isFailing ? failing : other;
    const distance = isStuck
      ? stuck[way] + weights.detail * ranks[way]++
      : distanceOf(closest) +
        (closest.isRoutine && distanceOf(closest) > weights.suspect ? weights.obvious : 0);
    const shown = isStuck || distance > weights.suspect ? series[0]! : closest;
    for (const attempt of series) {
      if (attempt !== shown && !isStuck && distanceOf(attempt) <= weights.suspect) continue;
      for (const part of attempt.parts)
        replaced.set(part, attempt === shown ? repeated({ ...part, distance }, repetition) : undefined);
    }
  }
  for (const part of routineAmong(attempts).flatMap((attempt) => attempt.parts))
    if (!replaced.has(part)) replaced.set(part, { ...part, distance: part.distance + weights.obvious });
  return parts.flatMap((part) => (replaced.has(part) ? (replaced.get(part) ?? []) : [part]));
}

/** Heartbeats and polls that bring no news, even if they form no series: other machines send the same, or faults come in between. */
const routineAmong = (attempts: readonly Attempt[]): Attempt[] =>
  [
    ...Map.groupBy(
      attempts.filter(({ isRoutine }) => isRoutine),
      ({ likeness }) => likeness,
    ).values(),
  ]
    .filter((alike) => alike.length >= timesMin)
    .flat()
    .filter((attempt) => distanceOf(attempt) > weights.suspect);

const distanceOf = ({ parts }: Attempt): number => Math.min(...parts.map(({ distance }) => distance));

function repeated(part: Part, repetition: Repetition): Part {
  if (part.type === 'message') return { ...part, repetition };
  return part.type === 'step' && part.step.type === 'event'
    ? { ...part, step: { ...part.step, repetition } }
    : part;
}

/** Whether the violation is that something has not happened: then no machine did anything wrong at the moment when it was seen. */
const isWaiting = ({ options, evidence, about: { sinceUs }, seenUs }: Scene): boolean =>
  options.isMissing === true || (evidence.length === 0 && sinceUs?.every((atUs) => atUs < seenUs) === true);

/** Attempts that are alike, with no fault in between that could have changed their outcome. */
function seriesIn(attempts: readonly Attempt[], breaks: readonly TraceEvent[]): Attempt[][] {
  if (attempts.length < timesMin) return [];
  let passed = 0;
  const keyed = attempts.map((attempt) => {
    while (passed < breaks.length && breaks[passed]!.atUs <= attempt.atUs) passed += 1;
    return { attempt, key: `${attempt.isFailing ? '' : passed} ${attempt.likeness}` };
  });
  return [...Map.groupBy(keyed, ({ key }) => key).values()].map((series) =>
    series.map(({ attempt }) => attempt),
  );
}

/** @param calmUs when the last fault began or ended */
function attemptsIn(parts: readonly Part[], scene: Scene, distances: Distances, calmUs: number): Attempt[] {
  // Retries differ in their counters and random identifiers.
  const likenessOf = (contents: unknown, isRetry: boolean) =>
    textOf(contents).replace(isRetry ? /[\w.-]*\d[\w.-]*/g : /"(?=[\w-]*\d)[\w-]{20,}"/g, '#');
  const isAfterFaults = (atUs: number) => scene.options.isMissing === true && atUs >= calmUs;
  const clients = new Set(scene.record.history.map(({ client }) => client));
  const messages = parts.filter((part) => part.type === 'message');
  const rounds = Map.groupBy(messages, ({ message }) => (message.request ?? message).round);
  const exchanges = [...rounds].flatMap(([round, ofRound]): Attempt[] => {
    const [first] = round;
    if (first === undefined) return [];
    const { from, message: kind } = first.end;
    const bearing = distances.bearingOf(first);
    const isFailing = round.every(hasFailed);
    const atUs = first.sent.atUs;
    const sorted = round.toSorted((left, right) => (left.end.to < right.end.to ? -1 : 1));
    const outcomes = sorted.map(({ end, lost, answers }) => [
      end.to,
      lost,
      answers.map((answer) => [answer.end.body, answer.lost]),
    ]);
    // If the system has stalled, it makes no difference which client asks for what.
    const isAnyRequest = isFailing && scene.options.isMissing === true && scene.about.ids === undefined;
    const sender = isAnyRequest && clients.has(from) ? '' : from;
    const contents = isAnyRequest ? outcomes : [sorted.map(({ end }) => end.body), outcomes];
    const likeness = `${kind} ${isAnyRequest || bearing} ${likenessOf(contents, isFailing || isAfterFaults(atUs))}`;
    const kindOfAttempt = `${sender} ${kind} ${sorted.map(({ end }) => end.to)}`;
    return [
      {
        parts: ofRound,
        atUs,
        kind: kindOfAttempt,
        contents: textOf([from, sorted.map(({ end }) => end.body), outcomes]),
        likeness,
        isFailing: isFailing || bearing === 'id',
        isRoutine: !isFailing && bearing === 'none',
      },
    ];
  });
  const notes = parts.flatMap((part): Attempt[] => {
    const event = part.type === 'step' && part.step.type === 'event' ? part.step.event : undefined;
    if (event?.type !== 'log' && event?.type !== 'fact') return [];
    const likeness = likenessOf(fieldsOf(event), isAfterFaults(event.atUs));
    return [
      {
        parts: [part],
        atUs: event.atUs,
        kind: `${event.host} ${nameOf(event)}`,
        likeness,
        contents: textOf(fieldsOf(event)),
        isFailing: isAfterFaults(event.atUs),
        isRoutine: false,
      },
    ];
  });
  return [...exchanges, ...notes];
}

/** Whether a request was lost or refused, got no answer, or got one that says no. */
export function hasFailed({ end, lost, answers }: TracedMessage): boolean {
  if (lost !== undefined) return true;
  const saysNo = ({ end: { role, body } }: TracedMessage) =>
    role !== 'reply' || leavesOf(body).includes(false);
  return end.role === 'call' && answers.every((answer) => answer.lost !== undefined || saysNo(answer));
}
