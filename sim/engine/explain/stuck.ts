/** What a program keeps trying in vain. A library may swallow the errors, but the database or the network has seen them. */

import type { TraceEvent, TraceEventOf } from '../world/events.ts';
import type { MessageReader } from '../world/sockets/bytes.ts';
import type { Candidate } from './candidates.ts';
import type { Scene } from './scene.ts';
import { passageOf } from './slice/passage.ts';
import { readRun } from './slice/reading.ts';
import {
  directionOf,
  isPacket,
  oppositeOf,
  type PacketEnd,
  withAnswers,
  withReadMessages,
} from './socket-messages.ts';
import type { Repetition } from './steps.ts';
import { textOf } from './values.ts';

const timesMin = 3;
const shownMax = 2;
/** The room for the contents of a message, in characters. */
const room = 75;

interface Attempt {
  readonly atUs: number;
  /** The same for attempts to do exactly the same. */
  readonly identity: string;
  /** The same for attempts of one kind that have got the same error. Undefined if it has succeeded. */
  readonly failure: string | undefined;
}

/**
 * Adds the statements that have failed with the same error at each of their last attempts, up to the end of the trace. The first of those
 * attempts stands for all of them.
 */
export function withFailingStatements(
  chosen: readonly Candidate[],
  trace: readonly TraceEvent[],
): Candidate[] {
  const attempts = trace
    .filter(
      (event): event is TraceEventOf<'statement'> =>
        event.type === 'statement' && event.stage === 'done' && event.connection !== undefined,
    )
    .map((event) => {
      const { atUs, host, text, parameters, isError, result } = event;
      return {
        event,
        atUs,
        identity: textOf([host, text, parameters]),
        failure: isError && `${host} ${text} ${result}`,
      };
    });
  const series = stuckAmong(attempts, trace);
  const covered = new Set<unknown>(series.flat().map(({ event }) => event));
  return [
    ...chosen.filter(({ step }) => step.type !== 'event' || !covered.has(step.event)),
    ...series.map((alike): Candidate => {
      const { event, atUs } = alike[0]!;
      return {
        step: { type: 'event', atUs, event, repetition: repetitionOf(alike) },
        seq: event.seq,
        score: 0,
      };
    }),
  ];
}

/**
 * The requests and the connections that other machines have refused at each of the last attempts of their kind, each shown once.
 * @param servers the machines whose attempts count. Those of clients are operations.
 */
export function failingCalls(scene: Scene, servers: ReadonlySet<string>, reader: MessageReader): Candidate[] {
  const trace = withAnswers(withReadMessages(scene.trace, reader));
  const packets = trace.filter(isPacket).filter(({ type }) => type === 'deliver');
  const open = new Map<unknown, PacketEnd>();
  const attempts = packets.flatMap((answer) => {
    const { from, to, ports, message, role, call, atUs } = answer;
    if (servers.has(from) && (role === 'call' || message === 'tcp/connect'))
      open.set(call ?? directionOf(answer), answer);
    const key = call ?? oppositeOf(answer);
    const request = role === 'call' ? undefined : open.get(key);
    if (request === undefined) return [];
    open.delete(key);
    const kind = `${to} ${from}:${ports?.[0]} ${request.message}`;
    const hasFailed = role === 'refusal' || role === 'reset' || message === 'tcp/reset';
    // Errors often contain the id of the request.
    const failure = hasFailed
      ? `${kind} ${textOf(answer.body).replace(/(?<!^")\b[\w-]*\d[\w-]*/g, '#')}`
      : undefined;
    return [{ request, answer, atUs, identity: kind, failure }];
  });
  const series = stuckAmong(attempts, scene.trace);
  if (series.length === 0) return [];
  const { gists } = readRun(scene, trace);
  const shown = (end: PacketEnd) =>
    passageOf(
      { end, sent: { event: end.sentIn, atUs: end.sentUs ?? end.atUs } },
      gists.ofMessage({ end }, [], { characters: room, keepsPlainFields: true }),
    );
  return series.map((alike) => {
    const { request, answer, atUs } = alike[0]!;
    const refusal = { role: 'refusal', gist: `port ${answer.ports?.[0]}` } as const;
    const requests = [shown(request)];
    const answers = [{ ...shown(answer), ...(answer.message === 'tcp/reset' && refusal) }];
    const step = {
      type: 'exchange',
      event: answer.event,
      atUs,
      requests,
      answers,
      repetition: repetitionOf(alike),
    } as const;
    return { step, seq: answer.seq, score: 0 };
  });
}

/** The longest series of attempts that have failed in the same way, have not succeeded since, and still go on. */
function stuckAmong<T extends Attempt>(attempts: readonly T[], trace: readonly TraceEvent[]): T[][] {
  const endUs = trace.at(-1)?.atUs ?? 0;
  const lastSuccesses = new Map(
    attempts.flatMap(({ identity, failure }, at) => (failure ? [] : [[identity, at]])),
  );
  const failures = attempts.filter(
    ({ identity, failure }, at) => failure && at > (lastSuccesses.get(identity) ?? -1),
  );
  return (
    [...Map.groupBy(failures, ({ failure }) => failure).values()]
      .filter((alike) => alike.length >= timesMin)
      // A program that has given up, or has long stopped trying, is not stuck on it.
      .filter((alike) => endUs - alike.at(-1)!.atUs <= (alike.at(-1)!.atUs - alike[0]!.atUs) / 2)
      .sort((left, right) => right.length - left.length)
      .slice(0, shownMax)
  );
}

const repetitionOf = (attempts: readonly Attempt[]): Repetition => ({
  times: attempts.length,
  fromUs: attempts[0]!.atUs,
  untilUs: attempts.at(-1)!.atUs,
});
