/** Everything that a slice could show, each with its distance from the violation. */

import { countWhile, groupBy } from '../../../check/collections.ts';
import type { Operation } from '../../../check/index.ts';
import type { TraceEventOf } from '../../world/events.ts';
import type { CounterexampleStep } from '../candidates.ts';
import { epochFields, fieldsOf, type Note, nameOf } from '../notes.ts';
import type { Scene } from '../scene.ts';
import { Distances } from './distances.ts';
import { faultParts } from './faults.ts';
import type { Gists } from './gist.ts';
import { endOf, type Part, stepPart } from './part.ts';
import { withoutRepetitions } from './repetitions.ts';
import { isOnTopic, type Topic } from './topic.ts';
import type { Message, Turn, Turns } from './turns.ts';
import { leavesOf, textOf } from './values.ts';

/** How far from the violation something is at most, whether or not a chain of causes leads there. */
const starts = {
  /** What names an identifier, a value or the key of the violation. */
  id: 16,
  key: 26,
  /** What a machine logs or reports only once. Each doubling of that number adds `perDoubling`. */
  note: 17,
  perDoubling: 6,
  /** Added for what has led to it. */
  causeOfNote: 14,
  /** The state in which a server has remained, if the system has stalled. */
  final: 16,
  /** A kind of message that is sent only once. Doublings add as much as for a log event. */
  message: 28,
  /** An operation of a shrunk run, which the failure needs even if only for its timing. */
  operation: 20,
  otherOperation: 56,
};
/** With at most this many operations, those of a shrunk run are all known to be needed. */
const fewOperations = 20;
/** What a machine logs or reports more often than this is routine. */
const notesMax = 10;

/** A recorded run, with what is needed to read it. */
export interface Reading {
  readonly scene: Scene;
  readonly turns: Turns;
  readonly topic: Topic;
  readonly gists: Gists;
}

export function partsOf(reading: Reading): Part[] {
  const { scene, turns, topic, gists } = reading;
  const distances = new Distances(turns, topic, gists);
  const named = namedTurns(reading);
  for (const turn of named.keys()) distances.put(turn, 0);
  const calls = callsOf(reading);
  for (const call of calls) startAtOperation(call, distances);
  topic.adopt(
    calls.flatMap(({ operation, distance }) => (distance <= starts.operation ? [operation] : [])),
    turns,
  );
  startAtRareMessages(distances, reading);
  startAtTopic([...named.keys()], distances, reading);
  const guesses = guessesAmongNotes(reading);
  for (const [{ event, host }, distance] of guesses)
    distances.put(turns.at(event, host), distance + starts.causeOfNote);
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
    ...noteParts(named, guesses, distances, reading),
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

type Shown = Readonly<Record<string, unknown>>;

/** The turns in which the machines of the violation got into their states, and that in which it became visible. */
function namedTurns({ scene, turns, topic }: Reading): Map<Turn, Shown> {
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
  for (const { host, sinceUs, shows } of moments) {
    const then = turns.on(host).filter(({ atUs }) => atUs === sinceUs);
    const turn =
      then.findLast(({ differences }) => differences.some((difference) => topic.shows(difference))) ??
      then.findLast(({ notes, differences }) => notes.length + differences.length > 0) ??
      then.at(-1);
    if (turn !== undefined) named.set(turn, shows);
  }
  // A check of the final state may only name machines.
  if (named.size === 0 && scene.evidence.length === 0) {
    for (const host of hosts) {
      const last = turns.on(host).findLast(({ notes, differences }) => notes.length + differences.length > 0);
      if (last !== undefined) named.set(last, {});
    }
  }
  return named;
}

/** An operation, and where it is in the trace. */
interface Call {
  readonly operation: Operation;
  readonly begin: TraceEventOf<'operation'>;
  /** Absent if its outcome was unknown when the violation became visible. */
  readonly end: TraceEventOf<'operation'> | undefined;
  readonly turns: readonly Turn[];
  readonly distance: number;
}

function callsOf({ scene, turns, topic }: Reading): Call[] {
  const { record, trace, evidence, about, hosts, isShrunk } = scene;
  const events = groupBy(
    trace.filter((event) => event.type === 'operation'),
    ({ host, atUs, f, stage }) => `${host} ${atUs} ${f} ${stage === 'invoke'}`,
  );
  const isStall = scene.options.isMissing === true && evidence.every(({ type }) => type !== 'ok');
  const isNeeded = isShrunk && record.history.length <= fewOperations;
  const isAmong = (operations: readonly Operation[], { client, callUs }: Operation) =>
    operations.some((other) => other.client === client && other.callUs === callUs);
  // A check that waits for the system to settle asks again and again.
  const likenessOf = ({ client, f, key, value, type, output }: Operation) =>
    textOf([client, f, key, value, type, output]);
  const alike = groupBy(isNeeded ? record.history : [], likenessOf);
  const isRepeated = (operation: Operation) => {
    const others = alike.get(likenessOf(operation)) ?? [];
    return others.length > 2 && others[0] !== operation;
  };
  const distanceOf = (operation: Operation): number => {
    // Operations that have all got stuck say the same.
    if (isAmong(evidence, operation))
      return isStall && !isAmong(evidence.slice(0, 2), operation) ? starts.otherOperation : 0;
    if (isAmong(about.operations ?? [], operation)) return starts.operation;
    if (!isNeeded || isRepeated(operation)) return Number.POSITIVE_INFINITY;
    const isClose = hosts.has(operation.client ?? '') || isOnTopic(topic.bearingOfOperation(operation));
    return isClose || record.history.length <= 3 ? starts.operation : starts.otherOperation;
  };
  return record.history.flatMap((listed): Call[] => {
    // Reports tell the operations in evidence by their identity.
    const operation = evidence.find((cited) => isAmong([cited], listed) && cited.f === listed.f) ?? listed;
    const { client = '', callUs, returnUs, f, type } = operation;
    const begin = events.get(`${client} ${callUs} ${f} true`)?.shift();
    if (begin === undefined) return [];
    const end = type === 'info' ? undefined : events.get(`${client} ${returnUs} ${f} false`)?.shift();
    const own = turns.on(client);
    const during = own.slice(
      countWhile(own, ({ event }) => event < begin.event),
      countWhile(own, ({ event, atUs }) => (end ? event <= end.event : atUs <= (returnUs ?? atUs))),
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
  const own = new Set<Turn | undefined>([during[0]]);
  for (const turn of during) if (own.has(turn.cause ?? turn.received?.request?.sender ?? turn)) own.add(turn);
  return during.filter((turn) => own.has(turn) || (hasEnded && turn === during.at(-1)));
}

/** An answer is followed back to its causes. Where there is none, the requests are followed forward. */
function startAtOperation({ end, turns, distance }: Call, distances: Distances): void {
  const step = distance === 0 ? 0 : 14;
  if (end !== undefined) distances.put(turns.at(-1), distance + step);
  const requests = turns
    .slice(0, end === undefined || turns.length === 1 ? undefined : -1)
    .flatMap(({ sent }) => sent);
  for (const [index, request] of requests.entries())
    distances.put(
      request,
      distance + step + (index === 0 && (requests.length <= 2 || end === undefined) ? 14 : 30),
    );
}

/** @param distances of the messages that stand for themselves alone */
function operationPart(
  { operation, begin, end, turns, distance: own }: Call,
  distances: ReadonlyMap<Message, number>,
): Part {
  // The last turn of an operation may be the first of the next one.
  const last = end === undefined ? undefined : turns.at(-1);
  const sending = turns.length > 1 && last !== undefined ? turns.slice(0, -1) : turns;
  const messages = [
    ...sending.flatMap(({ sent }) => sent),
    ...turns.slice(1).flatMap(({ received }) => received ?? []),
  ];
  // A message of a client makes no sense without the operation for which it was sent.
  const distance = messages.reduce((least, message) => Math.min(least, distances.get(message) ?? least), own);
  return { type: 'operation', operation, begin, end, distance };
}

/** In a long run, much is about the same key. The more of it lies between something and the violation, the less it counts. */
function startAtTopic(named: readonly Turn[], distances: Distances, { scene, turns, topic }: Reading): void {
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
function startAtRareMessages(distances: Distances, { turns, scene }: Reading): void {
  const clients = new Set(scene.record.history.map(({ client }) => client));
  const requests = turns.messages.filter(
    (message) => message.round[0] === message && !clients.has(message.end.from),
  );
  for (const alike of groupBy(requests, ({ end }) => end.message).values()) {
    for (const request of alike)
      distances.link(request, starts.message + Math.round(starts.perDoubling * Math.log2(alike.length)));
  }
}

/** A protocol logs its decisions, and nothing tells which of them was wrong. The rare ones are the best guesses. */
function guessesAmongNotes({ scene, turns, topic }: Reading): Map<Note, number> {
  const guesses = new Map<Note, number>();
  const notes = turns.all
    .flatMap((turn) => turn.notes)
    .filter(
      (note) => topic.bearingOf(fieldsOf(note)) !== 'other' && scene.past.has(note.event) && !isBlank(note),
    );
  const stallUs = scene.options.isMissing === true ? scene.momentsUs.at(-1)! : scene.seenUs;
  for (const alike of groupBy(notes, nameOf).values()) {
    const distance = starts.note + Math.round(starts.perDoubling * Math.log2(alike.length));
    // Each second between an event and the moment at which things went wrong makes it a worse guess.
    for (const note of alike)
      guesses.set(note, distance + Math.min(10, Math.floor(Math.abs(stallUs - note.atUs) / 1_000_000)));
  }
  return guesses;
}

/** Whether a fact only says that there is nothing yet. */
const isBlank = (note: Note): boolean =>
  note.type === 'fact' && leavesOf({ ...note.fact, type: undefined }).every((leaf) => !leaf);

/** Of a fact that replaces the last one of its type, what has changed and the epoch say enough. */
function abridged(note: Note, before: Note | undefined): Note {
  if (note.type !== 'fact' || before?.type !== 'fact' || !note.isStanding) return note;
  const fields = Object.entries(note.fact).filter(
    ([field, value]) => epochFields.includes(field) || textOf(value) !== textOf(before.fact[field]),
  );
  return { ...note, fact: { type: note.fact.type, ...Object.fromEntries(fields) } };
}

function noteParts(
  named: ReadonlyMap<Turn, Shown>,
  guesses: ReadonlyMap<Note, number>,
  distances: Distances,
  { scene, turns, topic, gists }: Reading,
): Part[] {
  const kindOf = (note: Note) => `${note.host} ${nameOf(note)}`;
  const kinds = groupBy(
    turns.all.flatMap(({ notes }) => notes),
    kindOf,
  );
  const stalled =
    scene.options.isMissing === true ? scene.record.hosts.filter(({ isServer }) => isServer) : [];
  const finals = new Set(
    stalled.map(({ host }) =>
      turns
        .on(host)
        .flatMap(({ notes }) => notes)
        .findLast((note) => note.type === 'fact' && note.isStanding),
    ),
  );
  const last = new Map<string, Note>();
  const isShown = (note: Note) =>
    Object.entries(fieldsOf(note)).some(([field, value]) => topic.showsValue(field, value));
  return turns.all.flatMap((turn) =>
    turn.notes.map((note) => {
      const bearing = topic.bearingOf(fieldsOf(note));
      const isNamed = named.has(turn) && (isShown(note) || turn.notes.length === 1);
      const isRoutine = !isNamed && !isOnTopic(bearing) && kinds.get(kindOf(note))!.length > notesMax;
      // A log event or a standing fact next to another fact often says the same in other words.
      const isSecond =
        (note.type === 'log' || (note.isStanding === true && !isNamed)) &&
        turn.notes.some(
          (other) => other !== note && other.type === 'fact' && (note.type === 'log' || !other.isStanding),
        );
      const extra = bearing === 'other' && !isNamed ? 40 : isRoutine ? 20 : 0;
      const distance = Math.min(distances.of(turn) + extra, guesses.get(note) ?? Number.POSITIVE_INFINITY);
      const before = last.get(kindOf(note));
      const brief = named.has(turn) || finals.has(note) ? note : abridged(note, before);
      const event = brief.type === 'fact' ? { ...brief, fact: gists.ofFact(brief.fact) } : brief;
      const own =
        before === undefined && isBlank(note)
          ? Number.POSITIVE_INFINITY
          : finals.has(note)
            ? Math.min(starts.final, distance)
            : distance;
      last.set(kindOf(note), note);
      return stepPart(
        { type: 'event', atUs: note.atUs, event },
        note,
        [note.host],
        own + (isSecond ? 12 : 0),
      );
    }),
  );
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
  reading: Reading,
): Part[] {
  const { turns, gists } = reading;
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
      24,
    );
  const isSaid = notes.length > 0 || turn.events.some(({ type }) => type === 'operation');
  const differences = gists.ofDifferences(turn.differences, host, 1);
  const weight = differences.length === 0 ? 0 : gists.weightOf(differences[0]!, host);
  const last = endOf(turn).seq;
  const isNamed =
    shown !== undefined &&
    weight === 3 &&
    !notes.some((note) => Object.keys(shown).every((field) => field in fieldsOf(note)));
  const change = { type: 'change', event, atUs, hosts: [host] } as const;
  if (shown !== undefined && !isSaid && weight < 2 && leavesOf(shown).length > 0) {
    const fields = Object.entries(shown).filter(([, value]) => value !== host);
    add({ ...change, differences: fields.map(([path, to]) => ({ type: 'set', path, to })) }, last, 0);
  } else if (weight > (isSaid ? 1 : 0) && (isNamed || notes.every(({ type }) => type !== 'fact'))) {
    const extra =
      isNamed || (shown !== undefined && !isSaid)
        ? 0
        : [0, 22, 8, 6][weight]! + (isSaid ? 26 : isTalkative ? 18 : 0);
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
    add({ type: 'timer', event, atUs, host, setUs: cause.atUs }, first.seq, 26);
  return parts;
}

/** What a machine no longer knows after a restart. */
function restartParts(faults: readonly Part[], distances: Distances, { turns, gists }: Reading): Part[] {
  return turns.restarts.flatMap(({ boot, ready, differences: all }) => {
    const { host } = boot;
    const differences = gists.ofDifferences(all, host, 1);
    if (differences.length === 0) return [];
    const { event, atUs } = ready;
    const later = turns.on(host).filter((turn) => turn.event >= event);
    const closest = later.reduce((least, turn) => Math.min(least, distances.of(turn)), 40);
    const isTelling = gists.weightOf(differences[0]!, host) > 1;
    const ofBoot =
      faults.find((part) => part.type === 'step' && part.place.seq === boot.seq)?.distance ??
      Number.POSITIVE_INFINITY;
    const distance = Math.max(ofBoot, closest + (isTelling ? 0 : 10));
    const step = { type: 'restart', event, atUs, hosts: [host], differences } as const;
    return [stepPart(step, { event, seq: ready.first.seq + 0.5 }, [host], distance)];
  });
}
