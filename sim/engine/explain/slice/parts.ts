/** Everything that a slice could show, each with its distance from the violation. */

import { countWhile, groupBy } from '../../../check/collections.ts';
import type { CounterexampleStep } from '../candidates.ts';
import { fieldsOf } from '../notes.ts';
import { isSignal } from '../socket-messages.ts';
import { leavesOf } from '../values.ts';
import { noteParts, startAtNotes } from './decisions.ts';
import { Distances } from './distances.ts';
import { faultParts } from './faults.ts';
import { callsOf, closeOperation, operationPart, startAtOperation } from './operations.ts';
import { endOf, type Part, stepPart } from './part.ts';
import type { ReadableRun } from './reading.ts';
import { withoutRepetitions } from './repetitions.ts';
import { isOnTopic } from './topic.ts';
import type { Turn } from './turns.ts';

/** How far from the violation something is at most, whether or not a chain of causes leads there. */
const starts = {
  /** What names an identifier, a value or the key of the violation. */
  id: 16,
  key: 26,
  /** A kind of message that is sent only once. Each doubling of that number adds `perDoubling`. */
  message: 28,
  perDoubling: 6,
};

export function partsOf(reading: ReadableRun): Part[] {
  const { scene, turns, topic, gists } = reading;
  const distances = new Distances(turns, topic, gists);
  const named = namedTurns(reading);
  for (const turn of named.keys()) distances.put(turn, 0);
  const calls = callsOf(reading);
  for (const call of calls) startAtOperation(call, distances);
  topic.adopt(
    calls.flatMap(({ operation, distance }) => (distance <= closeOperation ? [operation] : [])),
    turns,
  );
  startAtRareMessages(distances, reading);
  startAtTopic([...named.keys()], distances, reading);
  const guesses = startAtNotes(distances, reading);
  const faults = faultParts(scene, turns, distances);
  const talkative = new Set(
    turns.all.flatMap(({ host, notes }) =>
      notes.some((note) => isOnTopic(topic.bearingOf(fieldsOf(note)))) ? [host] : [],
    ),
  );
  const parts = [
    ...faults,
    ...turns.messages.map((message): Part => ({ type: 'message', message, distance: distances.of(message) })),
    ...turns.all.flatMap((turn) =>
      partsOfTurn(turn, named.get(turn), talkative.has(turn.host), distances, reading),
    ),
    ...noteParts(new Set(named.keys()), guesses, distances, reading),
    ...restartParts(faults, distances, reading),
  ];
  const rest = withoutRepetitions(parts, scene, distances);
  const single = new Map(
    rest.flatMap((part) =>
      part.type === 'message' && !part.repetition ? [[part.message, part.distance] as const] : [],
    ),
  );
  return [...rest, ...calls.map((call) => operationPart(call, single))].filter(({ distance }) =>
    Number.isFinite(distance),
  );
}

/** Added to the distance of a turn for what else can be said about it. */
const extras = {
  timeout: 24,
  timer: 26,
  /** A change of state, by its weight. */
  change: [0, 22, 8, 6],
  /** If the turn has a log event or an operation, or if its machine logs such things in other turns. */
  saidInTurn: 26,
  saidElsewhere: 18,
  /** What a restart has changed, if that has nothing to do with the violation. */
  restart: 10,
};
/** A restart is at most this far away, even if the machine does nothing afterwards: that may be the bug. */
const restartDistanceMax = 40;

/** A violation may name every machine of a large cluster. So many of them say enough. */
const namedMax = 12;

type Shown = Readonly<Record<string, unknown>>;

/** The turns in which the machines of the violation got into their states, and that in which it became visible. */
function namedTurns({ scene, turns, topic }: ReadableRun): Map<Turn, Shown> {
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
    const then = turns.on(host).filter(({ atUs }) => atUs === sinceUs);
    const turn =
      then.findLast(({ differences }) => differences.some((difference) => topic.shows(difference))) ??
      then.findLast(({ notes, differences }) => notes.length + differences.length > 0) ??
      then.at(-1);
    if (turn !== undefined) named.set(turn, shows);
  }
  // A check of the final state may only name machines.
  if (named.size === 0 && scene.evidence.length === 0) {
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
    ...turns.messages.map((node) => ({ node, atUs: node.end.atUs, bearings: [distances.bearingOf(node)] })),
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
    distances.put(node, (bearings.includes('id') ? starts.id : starts.key) + Math.floor(between / 3));
  }
}

/** Rare messages are those of the paths that seldom run, where most bugs are. */
function startAtRareMessages(distances: Distances, { turns, scene }: ReadableRun): void {
  const clients = new Set(scene.record.history.map(({ client }) => client));
  const requests = turns.messages.filter(
    (message) => message.round[0] === message && !isSignal(message.end) && !clients.has(message.end.from),
  );
  for (const alike of groupBy(requests, ({ end }) => end.message).values()) {
    for (const request of alike)
      distances.link(request, starts.message + Math.round(starts.perDoubling * Math.log2(alike.length)));
  }
}

/**
 * @param shown what the violation says about this turn, if it names it
 * @param isTalkative whether its machine logs or reports what it does about the violation, which its state would only repeat
 */
function partsOfTurn(
  turn: Turn,
  shown: Shown | undefined,
  isTalkative: boolean,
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
      extras.timeout,
    );
  const isSaid = notes.length > 0 || turn.events.some(({ type }) => type === 'operation');
  const differences = gists.ofDifferences(turn.differences, host, 1);
  const weight = differences.length === 0 ? 0 : gists.weightOf(differences[0]!, host);
  const last = endOf(turn).seq;
  const isReported = notes.some((note) => note.type === 'fact' && topic.showsPartOf(note.fact));
  const isNamed = shown !== undefined && weight === 3 && !isReported;
  const change = { type: 'change', event, atUs, hosts: [host] } as const;
  if (shown !== undefined && !isSaid && weight < 2 && leavesOf(shown).length > 0) {
    const fields = Object.entries(shown).filter(([, value]) => value !== host);
    add({ ...change, differences: fields.map(([path, to]) => ({ type: 'set', path, to })) }, last, 0);
  } else if (weight > (isSaid ? 1 : 0) && (isNamed || notes.every(({ type }) => type !== 'fact'))) {
    const extra =
      isNamed || (shown !== undefined && !isSaid)
        ? 0
        : extras.change[weight]! + (isSaid ? extras.saidInTurn : isTalkative ? extras.saidElsewhere : 0);
    add(
      { ...change, differences: gists.ofDifferences(turn.differences, host, Math.min(weight, 2)) },
      last,
      extra,
    );
  }
  const isSpontaneous = first.type === 'timer' && !turn.events.some(({ type }) => type === 'operation');
  if (
    isSpontaneous &&
    cause !== undefined &&
    distances.isAboutTopic(cause) &&
    (notes.length > 0 || weight > 1)
  )
    add({ type: 'timer', event, atUs, host, setUs: cause.atUs }, first.seq, extras.timer);
  return parts;
}

/** What a machine no longer knows after a restart. */
function restartParts(faults: readonly Part[], distances: Distances, { turns, gists }: ReadableRun): Part[] {
  return turns.restarts.flatMap(({ boot, ready, differences: all }) => {
    const { host } = boot;
    const differences = gists.ofDifferences(all, host, 1);
    if (differences.length === 0) return [];
    const { event, atUs } = ready;
    const later = turns.on(host).filter((turn) => turn.event >= event);
    const closest = later.reduce((least, turn) => Math.min(least, distances.of(turn)), restartDistanceMax);
    const isTelling = gists.weightOf(differences[0]!, host) > 1;
    const ofBoot =
      faults.find((part) => part.type === 'step' && part.place.seq === boot.seq)?.distance ??
      Number.POSITIVE_INFINITY;
    const distance = Math.max(ofBoot, closest + (isTelling ? 0 : extras.restart));
    const step = { type: 'restart', event, atUs, hosts: [host], differences } as const;
    return [stepPart(step, { event, seq: ready.first.seq + 0.5 }, [host], distance)];
  });
}
