/**
 * What has stopped, if a check has waited in vain: a machine that no longer does anything, or one that no longer sends some kind of request.
 * The end of such a run only shows what still works.
 */
import { upperMedian } from '../../../check/collections.ts';
import { isMap } from '../../../check/plain.ts';
import type { TraceEvent, TraceEventOf } from '../../world/events.ts';
import type { Scene } from '../scene.ts';
import { connectionOf, isPacket, isSignal } from '../socket-messages.ts';
import type { LastingSilence } from '../steps.ts';
import { endOfScene, type Part, stepPart } from './part.ts';
import type { ReadableRun } from './reading.ts';
import { affects, hasLost, isDeath, isDuring, type TracedFault } from './traced-faults.ts';
import { answersTo, arrivalOf, type TracedMessage, type Turn } from './turns.ts';

export interface Stoppage {
  readonly silence: LastingSilence;
  /** The last turn of a machine that has fallen silent. */
  readonly turn: Turn | undefined;
  /** The last messages before it. */
  readonly messages: readonly TracedMessage[];
  /** Whether they were lost or never answered, or their connection has broken. */
  readonly hasFailed: boolean;
  /** The faults that have met them. */
  readonly faults: readonly TracedFault[];
  /** The failures of their connections. */
  readonly resets: readonly TraceEventOf<'reset'>[];
}

/** The kind of a request to a database of which nothing more is known. Any later request may be the same one. */
export const unnamedRequest = 'tcp/request';

/** Most further stops only follow from these. */
const stopsMax = 2;
/** Something has stopped if it has not happened for this many of its usual intervals, and for `silenceUsMin`. */
const intervalsMin = 4;
const silenceUsMin = 1_000_000;

/** Programs without requests judge themselves, and an assertion does not say whether it has waited for something. */
export const mayHaveStalled = ({ options, record, violation }: Scene): boolean =>
  options.isMissing === true ||
  options.isOfEnd === true ||
  (record.history.length === 0 && violation.evidence?.type === 'assertion');

/** A run whose messages and resets can be looked up by their connection. */
interface IndexedRun extends ReadableRun {
  readonly messagesOn: ReadonlyMap<unknown, readonly TracedMessage[]>;
  readonly resetsOf: ReadonlyMap<unknown, readonly TraceEventOf<'reset'>[]>;
}

/** Those of the machines that the violation names come first, and then the earlier ones. A request that was only needed once comes last. */
export function stopsIn(run: ReadableRun): Stoppage[] {
  const { scene } = run;
  const { isMissing } = scene.options;
  if (!mayHaveStalled(scene)) return [];
  const reading: IndexedRun = {
    messagesOn: Map.groupBy(run.turns.messages, ({ end }) => end.isStream && connectionOf(end)),
    resetsOf: Map.groupBy(
      scene.trace.filter((event) => event.type === 'reset'),
      connectionOf,
    ),
    ...run,
  };
  // Unless something is missing, a machine may simply have nothing to do.
  const machines = silentMachines(reading).filter(
    ({ hasFailed, silence }) => isMissing || (hasFailed && scene.hosts.has(silence.host)),
  );
  const requests = abandonedRequests(reading).filter(({ silence, messages }) =>
    machines.every(
      (machine) => machine.silence.host !== silence.host && machine.silence.host !== messages[0]!.end.to,
    ),
  );
  const rankOf = ({ silence }: Stoppage) =>
    (silence.of === 'request' && silence.times === 1 && !silence.isAwaited ? 2 : 0) +
    (scene.hosts.has(silence.host) ? 0 : 1);
  const all = [...machines, ...requests].sort(
    (left, right) => rankOf(left) - rankOf(right) || left.silence.sinceUs - right.silence.sinceUs,
  );
  return all.slice(0, stopsMax);
}

/** The last messages, the end of their connection, and what has not happened since. */
export function stopParts(stops: readonly Stoppage[], { scene }: ReadableRun): Part[] {
  const end = endOfScene(scene);
  return [
    ...[...new Set(stops.flatMap(({ messages }) => messages))].map(
      (message): Part => ({ type: 'message', message, distance: 0 }),
    ),
    ...stops
      .flatMap(({ resets }) => resets)
      .map((reset) => {
        const { event, atUs, host, to, failure } = reset;
        return stepPart({ type: 'disconnection', event, atUs, host, peer: to, failure }, reset, [host], 0);
      }),
    ...stops.map(({ silence }) =>
      stepPart({ type: 'silence', event: end.event, atUs: scene.seenUs, ...silence }, end, [silence.host], 0),
    ),
  ];
}

/** The machines that are up in the end. Clients do not count, because it is the workload that makes them stop. */
export function survivors({ scene, faults }: ReadableRun): string[] {
  const isDown = (host: string) =>
    faults.some((fault) => isDeath(fault) && affects(fault, host) && !fault.end);
  return [...scene.servers].filter((host) => !isDown(host));
}

/** How long something that has happened at these times may pause before it counts as stopped. */
export function longestPauseUs(timesUs: readonly number[]): number {
  const intervalsUs = timesUs.slice(1).map((atUs, at) => atUs - timesUs[at]!);
  return Math.max(silenceUsMin, intervalsUs.length && intervalsMin * upperMedian(intervalsUs));
}

/** Whether a fault has held back a message, or the opening of a connection for one. */
const isHeldMessage = (event: TraceEvent): event is TraceEventOf<'held'> =>
  event.type === 'held' && (!isSignal(event) || event.message === 'tcp/connect');

/** By machine: when it has last sent something that is no message of the slice, such as a statement or a packet that is still held. */
function lastUnseenSendsUs({ scene, turns }: ReadableRun): Map<string, number> {
  const seen = new Set(turns.messages.map(({ end }) => end.packet));
  const lastUs = new Map<string, number>();
  for (const event of scene.trace)
    if ((isHeldMessage(event) || (isPacket(event) && !isSignal(event))) && !seen.has(event.packet))
      lastUs.set(event.from, Math.max(lastUs.get(event.from) ?? 0, event.sentUs ?? event.atUs));
  return lastUs;
}

function silentMachines(reading: IndexedRun): Stoppage[] {
  const { scene, turns, faults } = reading;
  const unseenUs = lastUnseenSendsUs(reading);
  return survivors(reading).flatMap((host): Stoppage[] => {
    const saidIn = ({ sent }: Turn) => sent.filter(({ end }) => !isSignal(end));
    const active = turns.on(host).filter((turn) => turn.notes.length > 0 || saidIn(turn).length > 0);
    const turn = active.at(-1);
    if (turn === undefined || (unseenUs.get(host) ?? 0) > turn.atUs + silenceUsMin) return [];
    const sinceUs = Math.max(turn.atUs, unseenUs.get(host) ?? 0);
    const dueUs = sinceUs + longestPauseUs(active.map(({ atUs }) => atUs));
    if (dueUs > scene.seenUs) return [];
    const last = active.flatMap(saidIn).at(-1);
    const fate = last && fateOf(last, dueUs, reading);
    const received = turns
      .on(host)
      .filter(
        ({ event, atUs, received }) =>
          event > turn.event && atUs >= sinceUs && received && !isSignal(received.end),
      ).length;
    // A machine that only ever answers is silent because nobody asks.
    if (received === 0 && last?.round.length === 0 && !scene.hosts.has(host)) return [];
    const nearby = faults.filter((fault) => affects(fault, host) && isDuring(fault, turn.atUs, dueUs));
    const awaited = last &&
      isAwaited(last, reading) && { awaited: { message: last.end.message, from: last.end.to } };
    return [
      {
        silence: { of: 'machine', host, sinceUs, received, ...awaited },
        turn,
        hasFailed: fate?.hasFailed ?? false,
        messages: fate?.messages ?? [],
        faults: fate?.faults.length ? fate.faults : nearby.slice(0, 1),
        resets: fate?.resets ?? [],
      },
    ];
  });
}

/** The kinds of requests whose last one has come to grief, and which their senders have not made again, although they could have. */
function abandonedRequests(reading: IndexedRun): Stoppage[] {
  const { scene, turns } = reading;
  const up = survivors(reading);
  const requests = turns.messages
    .filter(
      ({ end, round, transmissions }) => round.length > 0 && !isSignal(end) && end === transmissions[0]!.end,
    )
    .filter(({ end }) => up.includes(end.from) && up.includes(end.to))
    .sort((left, right) => left.sent.event - right.sent.event);
  // The later parts of a streamed answer look like messages of their own.
  const answering = new Set(
    turns.messages.flatMap(({ end, request }) =>
      request && end.isStream ? `${end.from} ${connectionOf(end)}` : [],
    ),
  );
  const kinds = Map.groupBy(
    requests.filter(({ end }) => end.role === 'call' || !answering.has(`${end.from} ${connectionOf(end)}`)),
    (request) => `${request.end.from} ${request.end.to} ${request.end.message} ${pathOf(request)}`,
  );
  // A packet that is still held has been sent, too. On a connection, it may be any request.
  const ended = new Set(scene.trace.filter(isPacket).map(({ packet }) => packet));
  const held = scene.trace.filter(isHeldMessage).filter(({ packet }) => !ended.has(packet));
  return [...kinds.values()].flatMap((alike): Stoppage[] => {
    const last = alike.at(-1)!;
    const dueUs = last.sent.atUs + longestPauseUs(alike.map(({ sent }) => sent.atUs));
    // A round of votes does not need every answer.
    if (dueUs > scene.seenUs || last.round.some((other) => other !== last && isAnswered(other))) return [];
    const fate = fateOf(last, dueUs, reading);
    if (!fate.hasFailed) return [];
    const { from: host, to, message } = last.end;
    const isLater = ({ end, sent }: TracedMessage) =>
      sent.event > last.sent.event && end.from === host && end.to === to;
    if (message === unnamedRequest && requests.some(isLater)) return [];
    const isHeld = held.some(
      (next) =>
        next.sentIn > last.sent.event &&
        next.from === host &&
        next.to === to &&
        (next.isStream || next.message === message),
    );
    if (isHeld) return [];
    const path = pathOf(last);
    const request = {
      to,
      message,
      ...(path !== undefined && { path }),
      times: alike.length,
      isAwaited: isAwaited(last, reading),
    };
    return [
      { silence: { of: 'request', host, sinceUs: last.sent.atUs, ...request }, turn: undefined, ...fate },
    ];
  });
}

/**
 * The URL path in a request, without its query, and with `*` for each segment that looks like an id: `/db/17?full` becomes `/db/*`.
 * It tells apart requests that have the same name but ask for different things.
 */
function pathOf({ end: { body } }: TracedMessage): string | undefined {
  const texts = Object.values(isMap(body) ? body : {}).filter((value) => typeof value === 'string');
  return texts
    .find((text) => text.startsWith('/'))
    ?.replace(/\?.*/, '')
    .replace(/(?<=\/)(?!v\d\b)[^/]*\d[^/]*/g, '*');
}

const isAnswered = (request: TracedMessage): boolean => answersTo(request).some(({ lost }) => !lost);

/** Whether a call has had neither an answer nor a timeout, and its caller has been up ever since. */
function isAwaited(request: TracedMessage, { turns }: ReadableRun): boolean {
  const { end, sent } = request;
  const endsWait = (turn: Turn) =>
    turns.timedOutIn(turn)?.end.packet === end.packet ||
    (turn.event > sent.event && turn.events.some(({ type }) => type === 'boot'));
  return end.role === 'call' && !isAnswered(request) && !turns.on(end.from).some(endsWait);
}

/**
 * What has become of a message, its answers and its connection.
 * @param dueUs when the next one would have been sent
 */
function fateOf(message: TracedMessage, dueUs: number, reading: IndexedRun) {
  const { scene, faults, messagesOn, resetsOf } = reading;
  const { end, sent } = message;
  const answers = answersTo(message);
  const connection = end.isStream && connectionOf(end);
  const onConnection = (connection && messagesOn.get(connection)) || [];
  const isLater = (other: TracedMessage) => other.sent.event > sent.event;
  // Once another request has used the connection, its fate belongs to that one.
  const isReused =
    onConnection.findLast(
      (other) => isLater(other) && other.end.from === end.from && !isSignal(other.end),
    ) !== undefined;
  const sequel = isReused ? [] : onConnection.filter(isLater);
  const loss = [message, ...answers, ...sequel].find(
    (each) => arrivalOf(each) === undefined && !isSignal(each.end),
  );
  const closing = sequel.find((each) => isSignal(each.end) && !each.lost);
  const reset = resetsOf
    .get(connection)
    ?.find((event) => !isReused && event.host === end.from && event.atUs >= sent.atUs);
  const openUntilUs = connection && !isReused ? (reset?.atUs ?? closing?.sent.atUs ?? scene.seenUs) : dueUs;
  const death = faults.find(
    (fault) => isDeath(fault) && affects(fault, end.to) && isDuring(fault, sent.atUs, openUntilUs),
  );
  const cause =
    (loss && faults.find((fault) => hasLost(fault, loss))) ??
    death ??
    (reset &&
      faults.findLast(
        (fault) =>
          isDuring(fault, sent.atUs, reset.atUs) && (affects(fault, end.from) || affects(fault, end.to)),
      ));
  const isBroken = Boolean(connection) && !isReused && (reset ?? death) !== undefined;
  return {
    hasFailed: loss !== undefined || isBroken || isAwaited(message, reading),
    messages: [message, arrivalOf(message), ...answers, loss, reset ? undefined : closing].filter(
      (each) => each !== undefined,
    ),
    faults: cause === undefined ? [] : [cause],
    resets: reset === undefined ? [] : [reset],
  };
}
