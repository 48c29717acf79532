/** Selects the SQL statements and Redis commands of a counterexample. */

import type { TraceEventOf } from '../world/events.ts';
import { intersect } from '../world/programs/read-write-sets.ts';
import type { Candidate } from './candidates.ts';
import { isServedEarlier, type Scene } from './scene.ts';

type StatementEvent = TraceEventOf<'statement'>;

export const statementsMax = 16;
/** This many of the last statements before a violation are shown, however many faults compete with them. */
const latestMin = 5;

/**
 * A transaction can be understood only as a whole, so these are unbroken stretches around the moments that matter: the violation, the
 * operations in evidence, and the faults that are shown.
 */
export function statementsAround(chosen: readonly Candidate[], scene: Scene): Candidate[] {
  const traced = scene.trace.filter((event) => event.type === 'statement');
  const sent = withoutScriptLoading(withoutFailedLookups(traced));
  const telling = tellingStatements(sent, scene);
  const ofDatabases = sent.filter(({ connection, unanswered }) => connection !== undefined && !unanswered);
  const others = scene.options.isMissing === true ? withoutRetries(ofDatabases) : ofDatabases;
  const all =
    telling.length > 0
      ? telling
      : withoutRepetitions(scene.options.isClusterOfPrograms ? aboutKey(others, scene) : others);
  /** How many statements came before a moment. */
  const rankOf = (momentUs: number) => all.findLastIndex(({ atUs }) => atUs <= momentUs) + 1;
  const ends = [scene.seenUs, ...scene.evidence.flatMap(({ returnUs }) => returnUs ?? [])].map(rankOf);
  const faults = chosen.filter(isFault).map(({ step }) => rankOf(step.atUs));
  const distanceOf = (index: number) =>
    Math.min(
      index >= all.length - latestMin ? 0 : Number.POSITIVE_INFINITY,
      ...ends.map((rank) => (index < rank ? rank - 1 - index : Number.POSITIVE_INFINITY)),
      ...faults.map((rank) => Math.abs(index + 0.5 - rank)),
    );
  const needless = needlessReads(sent, scene);
  return all
    .map((event, index) => ({ event, distance: distanceOf(index) }))
    .sort((left, right) => left.distance - right.distance)
    .slice(0, statementsMax)
    .filter(({ event }) => !needless.has(event))
    .map(({ event }) => ({ step: { type: 'event', atUs: event.atUs, event }, seq: event.seq, score: 0 }));
}

/**
 * The statements to leave out when an application has stopped answering: those of earlier requests that succeeded and only read. The last such
 * statement is still shown, so that the reader sees which database the requests depend on.
 */
function needlessReads(sent: Period, scene: Scene): Set<StatementEvent> {
  const isPlainRead = ({ reads, writes, syntax, isError }: StatementEvent) =>
    reads.length > 0 && writes.length === 0 && !syntax?.takesLock && !isError;
  const ids = new Set(
    scene.record.history.filter((operation) => isServedEarlier(operation, scene)).map(({ id }) => id),
  );
  const served = [...Map.groupBy(sent, ({ task }) => task.operation)].flatMap(([id, events]) =>
    id !== undefined && ids.has(id) && events.every(isPlainRead) ? events : [],
  );
  return new Set(served.slice(0, -1));
}

/** Clients of Redis try the digest of a script first, and send its text if the server asks for it. Only the second attempt matters. */
export function withoutScriptLoading(sent: Period): Period {
  const isSentAgain = ({ host, connection, seq }: StatementEvent) =>
    sent.find((next) => next.seq > seq && next.host === host && next.connection === connection)?.sendsScript;
  return sent.filter((event) => event.errorCode !== 'NOSCRIPT' || !isSentAgain(event));
}

/**
 * Leaves out the attempts to read files that nobody has written or removed, as when an error handler looks for a template or a source
 * map. If a program has done nothing else, the last one stays.
 */
export function withoutFailedLookups(sent: Period): Period {
  const written = writtenIn(sent);
  const isLookup = ({ store, isError, reads, writes }: StatementEvent) =>
    store === 'file' &&
    isError === true &&
    writes.length === 0 &&
    !intersect(reads, written) &&
    !reads.some((file) => written.some((folder) => file.startsWith(`${folder}/`)));
  const rest = sent.filter((event) => !isLookup(event));
  return rest.length > 0 ? rest : sent.slice(-1);
}

/** The statements that name the key of the violation, if any do. Of those with the same text and answer, only the first and the last two. */
function aboutKey(sent: Period, { about: { key } }: Scene): Period {
  const textOf = ({ text, parameters = [] }: StatementEvent) => [text, ...parameters].join(' ');
  const naming = sent.filter(
    (event) =>
      key !== undefined &&
      textOf(event)
        .split(/[^\w-]+/)
        .includes(key),
  );
  const alike = Map.groupBy(
    naming.length > 0 ? naming : sent,
    (event) => `${event.client} ${event.text} ${event.result}`,
  );
  const kept = new Set([...alike.values()].flatMap((events) => [events[0], ...events.slice(-2)]));
  return sent.filter((event) => kept.has(event));
}

/** The statements of the requests that a violation names, or of the first one that hangs. Empty if there are no such requests. */
function tellingStatements(sent: Period, { names, about, options }: Scene): Period {
  const named = sent.filter(({ task }) => names.has(task.operation));
  const isAboutWaiting = options.isMissing === true || about.sinceUs !== undefined;
  const [hung] = sent
    .filter(({ unanswered }) => unanswered !== undefined)
    .sort((left, right) => left.unanswered!.sinceUs - right.unanswered!.sinceUs);
  if (named.length > 0 || hung === undefined || !isAboutWaiting) return named;
  // Unless the connection is to blame, an earlier statement may hold a lock.
  const { sinceUs, isForgotten } = hung.unanswered!;
  return sent.filter(
    ({ task, atUs }) => task.operation === hung.task.operation || (!isForgotten && atUs <= sinceUs),
  );
}

/**
 * Programs that keep repeating themselves before they have served a request are stuck because of something earlier. This keeps only their
 * first attempt, with the writes of each program. In any other run, it keeps everything.
 */
export function withoutRetries(sent: Period): Period {
  if (sent.some(({ task }) => task.operation !== undefined)) return sent;
  const first = new Map<string, StatementEvent>();
  const last = new Map(sent.map((event) => [`${event.host} ${event.connection}`, event]));
  for (const event of sent) {
    const { host, client, connection, stage, text, parameters, result, writes } = event;
    // A wait whose end is left out would look as if it had none.
    if (stage === 'wait' && last.get(`${host} ${connection}`) !== event) continue;
    const key = JSON.stringify([host, writes.length > 0 && client, text, parameters, result]);
    if (!first.has(key)) first.set(key, event);
  }
  return first.size < sent.length / 2 ? [...first.values()] : sent;
}

type Period = readonly StatementEvent[];

export const writtenIn = (period: Period): string[] => [...new Set(period.flatMap(({ writes }) => writes))];

const isFault = ({ step }: Candidate): boolean =>
  step.type === 'event' && (step.event.type === 'fault' || step.event.type === 'kill');

/** If a connection polls, keeps only the last time that it got the same answer. */
export function withoutRepetitions(events: readonly StatementEvent[]): StatementEvent[] {
  const following = new Map<string, string>();
  const isRepeated = ({
    host,
    connection,
    stage,
    text,
    parameters,
    result,
    isError,
    isIneffective,
    scriptWrites,
    writes,
  }: StatementEvent) => {
    const [key, content] = [`${host} ${connection} ${stage}`, JSON.stringify([text, parameters, result])];
    // A repeated write may be the very bug.
    const isWrite =
      scriptWrites !== undefined || (!isIneffective && writes.some((name) => !name.endsWith('/*')));
    const isSame = following.get(key) === content && (isError === true || !isWrite);
    following.set(key, content);
    return isSame;
  };
  return events
    .toReversed()
    .filter((event) => !isRepeated(event))
    .reverse();
}

/** The first statement of a transaction that locks something which the waiting one needs. */
export function lockingAmong(
  holding: Period,
  waiting: StatementEvent | undefined,
): StatementEvent | undefined {
  const needed = [...(waiting?.reads ?? []), ...(waiting?.writes ?? [])];
  const transaction = holding.slice(holding.findLastIndex(({ syntax }) => syntax?.command === 'begin') + 1);
  const locking = [...transaction, ...holding].filter(
    ({ syntax, writes }) => writes.length > 0 || syntax?.takesLock,
  );
  return (
    locking.find(({ text }) => text === waiting?.text) ??
    locking.find(({ reads, writes }) => intersect([...reads, ...writes], needed)) ??
    locking[0]
  );
}
