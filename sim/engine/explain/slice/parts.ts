/** Everything that a slice could show, each with its distance from the violation. */

import { countWhile } from '../../../check/collections.ts';
import { testCheck } from '../../verdict/results.ts';
import type { CounterexampleStep } from '../candidates.ts';
import { fieldsOf } from '../notes.ts';
import { isSignal } from '../socket-messages.ts';
import { leavesOf } from '../values.ts';
import { noteParts, startAtNotes } from './decisions.ts';
import { Distances, distanceMax, isEcho } from './distances.ts';
import { startAtErrorAnswers } from './error-answers.ts';
import { faultParts, neededFaults, startAtFaults } from './faults.ts';
import { gaveUpParts } from './gave-up.ts';
import { keptCallsIn, showsKeptCall } from './kept.ts';
import { arrearsParts, startAtInformants, startAtLastWrite, startAtReplication } from './last-writes.ts';
import { callsOf, futileAttempts, operationPart, startAtOperation, type TracedCall } from './operations.ts';
import { endOf, type Part, stepPart } from './part.ts';
import type { ReadableRun } from './reading.ts';
import { withoutRepetitions } from './repetitions.ts';
import { slowDiskParts } from './slow-disks.ts';
import { type Stoppage, stopParts, stopsIn } from './stops.ts';
import { finalStateParts, firstStuckRequests } from './stuck.ts';
import { isOnTopic } from './topic.ts';
import { startAtTurningPoints } from './turning-points.ts';
import type { TracedMessage, Turn } from './turns.ts';
import { startAtVictims } from './victims.ts';
import { commonness, weights } from './weights.ts';

export function partsOf(reading: ReadableRun): Part[] {
  const { turns, topic, gists } = reading;
  const distances = new Distances(turns, topic, gists);
  const stops = stopsIn(reading);
  const named = namedTurns(reading, stops.length > 0);
  for (const turn of named.keys()) distances.put(turn, 0);
  const calls = callsOf(reading);
  for (const call of calls) startAtOperation(call, distances);
  topic.adopt(
    calls.flatMap(({ operation, distance }) => (distance <= weights.related ? [operation] : [])),
    turns,
  );
  if (stops.length === 0) startAtRareMessages(distances, reading);
  startAtTopic([...named.keys()], distances, reading);
  const guesses = startAtNotes(distances, reading);
  const reads = calls.filter(({ distance, operation }) => distance === 0 && operation.output !== undefined);
  for (const each of reads) startAtInformants(each, distances, reading);
  const read = reads.at(-1);
  if (read !== undefined) {
    startAtLastWrite(read, distances, reading);
    startAtReplication(read, calls, distances, reading);
  }
  startAtErrorAnswers(distances, reading);
  if (reading.scene.violation.check === testCheck) startAtLatestMessages(distances, reading);
  const turningPoints = startAtTurningPoints([...named.keys()], distances, reading);
  for (const { turn } of stops) distances.put(turn, weights.related);
  const stuck = firstStuckRequests(calls, reading);
  for (const request of stuck) distances.put(request, weights.suspect);
  startAtFaults(distances, reading);
  distances.spread();
  const victims = startAtVictims(neededFaults(reading), distances, reading);
  distances.spread();
  const kept = keptCallsIn(reading);
  for (const { change } of kept) distances.put(change, distanceMax);

  const faults = faultParts(
    stops.flatMap(({ faults }) => faults),
    distances,
    reading,
  );
  const parts = [
    ...faults,
    ...messageParts(calls, stops, victims, distances, reading),
    ...turns.all.flatMap((turn) =>
      partsOfTurn(turn, named.get(turn), turningPoints.has(turn), distances, reading),
    ),
    ...noteParts(new Set(named.keys()), guesses, distances, reading),
    ...restartParts(faults, reading),
    ...(read === undefined ? [] : arrearsParts(read, reading)),
    ...finalStateParts(reading),
  ];
  const rest = [
    ...withoutRepetitions(
      parts,
      [...turningPoints, ...stuck.flatMap(({ receiver }) => receiver ?? [])],
      reading,
      distances,
    ),
    ...stopParts(stops, reading),
    ...slowDiskParts(distances, reading),
    ...gaveUpParts(stops, reading),
  ];
  const single = new Map(
    rest.flatMap((part) =>
      part.type === 'message' && !part.repetition ? [[part.message, part.distance] as const] : [],
    ),
  );
  return [...rest, ...calls.map((call) => operationPart(call, single))].filter(
    (part) => (Number.isFinite(part.distance) || showsKeptCall(part, kept)) && !isAftermath(part, reading),
  );
}

/**
 * Whether a message was only sent after the operations that contradict each other had returned. A history is judged at the end of its run,
 * and a write with an unknown outcome may go on until then.
 */
function isAftermath(part: Part, { scene: { violation, evidence } }: ReadableRun): boolean {
  if (part.type !== 'message' || violation.evidence?.type !== 'linearizability') return false;
  const returnsUs = evidence.flatMap(({ type, returnUs }) => (type === 'info' ? [] : (returnUs ?? [])));
  return returnsUs.length > 0 && part.message.sent.atUs > Math.max(...returnsUs);
}

/** All messages but those that the stops show. */
function messageParts(
  calls: readonly TracedCall[],
  stops: readonly Stoppage[],
  victims: readonly TracedMessage[],
  distances: Distances,
  { turns }: ReadableRun,
): Part[] {
  const ofStops = new Set(stops.flatMap(({ messages }) => messages));
  const futile = new Set(calls.flatMap(futileAttempts).filter((request) => !victims.includes(request)));
  return turns.messages
    .filter((message) => !ofStops.has(message))
    .map((message) => {
      const extra = futile.has(message.request ?? message) ? weights.obvious : 0;
      return { type: 'message', message, distance: distances.of(message) + extra };
    });
}

/** A violation may name every machine of a large cluster. So many of them say enough. */
const namedMax = 12;

type Shown = Readonly<Record<string, unknown>>;

/** The turns in which the machines of the violation got into their states, and that in which it became visible. */
function namedTurns({ scene, turns }: ReadableRun, hasStop: boolean): Map<Turn, Shown> {
  const { about, violation, hosts, seenUs } = scene;
  const stated = violation.evidence?.type === 'states' ? violation.evidence.states : undefined;
  const moments = [
    ...[...hosts].flatMap((host) =>
      [seenUs, ...(stated === undefined ? (about.sinceUs ?? []) : [])].map((sinceUs) => ({
        host,
        sinceUs,
        shows: {},
      })),
    ),
    ...(stated ?? []),
  ];
  const named = new Map<Turn, Shown>();
  for (const { host, sinceUs, shows } of moments.slice(-namedMax)) {
    const turn =
      turns.on(host).findLast(({ atUs }) => atUs === sinceUs) ??
      // A check of the final state does not know when the state came about.
      turns
        .on(host)
        .findLast(
          ({ atUs, differences }) =>
            atUs < sinceUs && differences.some(({ path }) => Object.hasOwn(shows, path)),
        );
    if (turn !== undefined) named.set(turn, shows);
  }
  // A check of the final state may only name machines. If something has stopped, what they did last is beside the point.
  if (named.size === 0 && scene.evidence.length === 0 && !hasStop) {
    for (const host of [...hosts].slice(0, namedMax)) {
      const last = turns.on(host).findLast(({ notes, differences }) => notes.length + differences.length > 0);
      if (last !== undefined) named.set(last, {});
    }
  }
  return named;
}

/** In a long run, much is about the same key. The more of it lies between something and the violation, the less it counts. */
function startAtTopic(
  named: readonly Turn[],
  distances: Distances,
  { scene, turns, topic }: ReadableRun,
): void {
  const mentions = [
    ...turns.messages
      .filter((message) => !isEcho(message))
      .map((node) => ({ node, atUs: node.end.atUs, bearings: [distances.bearingOf(node)] })),
    ...turns.all.map((node) => ({
      node,
      atUs: node.atUs,
      bearings: [
        ...node.notes.map((note) => topic.bearingOf(fieldsOf(note))),
        ...node.differences.map((difference) => topic.bearingOfDifference(difference)),
      ],
    })),
  ]
    .filter(({ bearings }) => bearings.some(isOnTopic))
    .sort((left, right) => left.atUs - right.atUs);
  const ranks = [
    scene.seenUs,
    ...named.map(({ atUs }) => atUs),
    ...scene.evidence.flatMap(({ returnUs }) => returnUs ?? []),
  ].map((momentUs) => countWhile(mentions, ({ atUs }) => atUs <= momentUs));
  for (const [index, { node, bearings }] of mentions.entries()) {
    const between = Math.min(...ranks.map((rank) => Math.abs(rank - index)));
    distances.put(
      node,
      (bearings.includes('id') ? weights.related : weights.background) + Math.floor(between / 3),
    );
  }
}

/** The assertion of a test does not say what it is about, so any message may matter, and the latest ones most. */
function startAtLatestMessages(distances: Distances, { turns }: ReadableRun): void {
  const requests = turns.messages.filter(
    (message) => message.request === undefined && !isSignal(message.end),
  );
  for (const [later, request] of requests.toReversed().entries())
    distances.put(request, weights.background + commonness(later + 1));
}

/** Rare messages are those of the paths that seldom run, where most bugs are. */
function startAtRareMessages(distances: Distances, { turns, scene }: ReadableRun): void {
  const clients = new Set(scene.record.history.map(({ client }) => client));
  const requests = turns.messages.filter(
    (message) => message.round[0] === message && !isSignal(message.end) && !clients.has(message.end.from),
  );
  for (const alike of Map.groupBy(requests, ({ end }) => end.message).values()) {
    for (const request of alike) distances.link(request, weights.background + commonness(alike.length));
  }
}

/** @param shown what the violation says about this turn, if it names it */
function partsOfTurn(
  turn: Turn,
  shown: Shown | undefined,
  isTurningPoint: boolean,
  distances: Distances,
  reading: ReadableRun,
): Part[] {
  const { turns, topic, gists } = reading;
  const { event, atUs, host, first, cause, notes } = turn;
  const distance = distances.of(turn);
  if (!Number.isFinite(distance)) return [];
  const parts: Part[] = [];
  const add = (step: CounterexampleStep, seq: number, extra: number) =>
    parts.push(stepPart(step, { event, seq }, [host], distance + extra));
  const request = turns.timedOutIn(turn);
  if (request !== undefined)
    add(
      { type: 'timeout', event, atUs, host, message: request.end.message, awaited: [request.end.to] },
      first.seq,
      weights.obvious,
    );
  const isSaid = notes.length > 0 || turn.events.some(({ type }) => type === 'operation');
  const relevance = gists.relevanceOfAll(turn.differences, host);
  const last = endOf(turn).seq;
  const isReported = notes.some((note) => note.type === 'fact' && topic.showsPartOf(note.fact));
  const isNamed = shown !== undefined && relevance === 3 && !isReported;
  const isEssential = isNamed || isTurningPoint;
  const change = { type: 'change', event, atUs, hosts: [host] } as const;
  if (shown !== undefined && !isSaid && relevance < 2 && leavesOf(shown).length > 0) {
    const fields = Object.entries(shown).filter(([, value]) => value !== host);
    add({ ...change, differences: fields.map(([path, to]) => ({ type: 'set', path, to })) }, last, 0);
  } else if (relevance > (isSaid ? 1 : 0) && (isEssential || notes.every(({ type }) => type !== 'fact'))) {
    const extra =
      isEssential || (shown !== undefined && !isSaid)
        ? 0
        : (relevance > 1 ? weights.detail : weights.obvious) + (isSaid ? weights.obvious : 0);
    add(
      { ...change, differences: gists.ofDifferences(turn.differences, host, Math.min(relevance, 2)) },
      last,
      extra,
    );
  }
  const isSpontaneous = first.type === 'timer' && !turn.events.some(({ type }) => type === 'operation');
  if (
    isSpontaneous &&
    cause !== undefined &&
    distances.isAboutTopic(cause) &&
    (notes.length > 0 || relevance > 1)
  )
    add({ type: 'timer', event, atUs, host, setUs: cause.atUs }, first.seq, weights.obvious);
  return parts;
}

/** What a machine no longer knows after a restart. */
function restartParts(faults: readonly Part[], { turns, gists }: ReadableRun): Part[] {
  return turns.restarts.flatMap(({ boot, ready, differences: all }) => {
    const { host } = boot;
    const differences = gists.ofDifferences(all, host, 1);
    if (differences.length === 0) return [];
    const { event, atUs } = ready;
    const ofLoss = gists.relevanceOfAll(all, host) > 1 ? weights.suspect : weights.background;
    const ofBoot =
      faults.find((part) => part.type === 'step' && part.place.seq === boot.seq)?.distance ??
      Number.POSITIVE_INFINITY;
    const distance = Math.max(ofBoot, ofLoss);
    const step = { type: 'restart', event, atUs, hosts: [host], differences } as const;
    return [stepPart(step, { event, seq: ready.first.seq + 0.5 }, [host], distance)];
  });
}
