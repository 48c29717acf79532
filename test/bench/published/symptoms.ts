/** Tells each published bug from the other failures of its release. */
import type { RunRecord, Violation } from '../../../sim/engine/index.ts';
import { isClient } from '../../../sim/engine/scenario/hosts.ts';

/** A violation, and the record of its run. */
export interface Failure extends Pick<RunRecord, 'history' | 'trace'> {
  readonly violation: Violation;
}

type Operation = Failure['history'][number];
type Symptom = (failure: Failure) => boolean;

interface StaleRead extends Failure {
  readonly read: Operation;
  /** The first write of the violation whose value the read has not returned. */
  readonly missed: Operation;
}

/** Undefined unless the operation is a write that may have taken effect. */
function valueWrittenBy({ f, type, value, output }: Operation): string | undefined {
  if (f === 'get' || type === 'fail' || output === false) return undefined;
  return String(f === 'cas' ? (value as unknown[])[1] : value);
}

const hasSeen = (read: Operation, write: Operation): boolean =>
  read.f === 'get' && read.key === write.key && String(read.output) === valueWrittenBy(write);

/** The symptom of a read that has missed a write, under a further condition. */
function staleRead(condition: (stale: StaleRead) => boolean): Symptom {
  return (failure) => {
    const { check, about } = failure.violation;
    const { operations = [] } = about;
    const read = operations.findLast(({ f }) => f === 'get');
    if (check !== 'linearizable' || read === undefined) return false;
    const missed = operations.find((write) => valueWrittenBy(write) !== undefined && !hasSeen(read, write));
    return missed !== undefined && condition({ read, missed, ...failure });
  };
}

/** The symptom of a read that has found nothing after a write, whichever check has noticed that, under a further condition. */
function emptyRead(condition: (empty: Failure & Record<'write' | 'read', Operation>) => boolean): Symptom {
  return (failure) => {
    const { operations = [] } = failure.violation.about;
    const [write, read] = [operations[0], operations.findLast(({ f }) => f === 'get')];
    return read?.output === null && condition({ write: write!, read, ...failure });
  };
}

/** The events from the call of one operation to the return of another. */
const between = (trace: Failure['trace'], first: Operation, last: Operation) =>
  trace.filter(({ atUs }) => first.callUs! <= atUs && atUs <= (last.returnUs ?? last.callUs!));

const serversKilledIn = (events: Failure['trace']): string[] =>
  events.flatMap((event) => (event.type === 'kill' && !isClient(event.host) ? event.host : []));

/** Whether the read has found nothing, and no later read has seen anything from before the missed write either. */
function isEverythingGone({ read, missed, history }: StaleRead): boolean {
  const earlier = history.filter(({ type, call }) => type === 'ok' && call <= missed.call);
  const later = history.filter(({ call }) => call > read.call);
  return read.output === null && !later.some((each) => earlier.some((write) => hasSeen(each, write)));
}

interface TwoHolders extends Failure {
  /** The calls of `acquire`. */
  readonly first: Operation;
  readonly second: Operation;
}

/** The symptom of a lock that has two holders, under a further condition. */
function twoHolders(condition: (holders: TwoHolders) => boolean): Symptom {
  return (failure) => {
    const { cause, about } = failure.violation;
    if (cause?.kind !== 'two holders') return false;
    const acquisitions = about.operations!.filter(({ f }) => f === 'acquire');
    return condition({ first: acquisitions[0]!, second: acquisitions.at(-1)!, ...failure });
  };
}

const eventsWhileHeld = ({ first, second, trace }: TwoHolders) =>
  trace.filter(({ atUs }) => first.returnUs! <= atUs && atUs <= second.returnUs!);

function isDeletedAfterExtension(holders: TwoHolders): boolean {
  const { key } = holders.first;
  const extendedAt = new Set<string>();
  for (const event of eventsWhileHeld(holders)) {
    if (event.type !== 'statement') continue;
    for (const { text } of event.scriptWrites ?? []) {
      if (text.startsWith(`PEXPIRE ${key} `)) extendedAt.add(event.host);
      if (text === `DEL ${key}` && extendedAt.has(event.host)) return true;
    }
  }
  return false;
}

export const symptoms = {
  /** A step is still booked, although dtm has logged that the rollback of its saga is complete. */
  uncompensatedStep({ violation: { check, about }, trace }) {
    if (check !== 'all-or-nothing') return false;
    const items = (about.operations![0]!.value as [service: string, item: number][]).map(([, item]) => item);
    const itemsIn = (line: string) => [...line.matchAll(/item\\*":(\d+)/g)].map(([, item]) => item);
    return trace
      .flatMap((event) => (event.type === 'log' ? String(event.fields.line) : []))
      .some((line) => line.includes('ChangeGlobalStatus to failed') && itemsIn(line).join() === items.join());
  },

  /** A server lacks a write, and has been killed since that write. If the history does not say who has answered, any server counts. */
  writeMissingAfterRestart: staleRead(({ read, missed, trace }) =>
    serversKilledIn(between(trace, missed, read)).some((server) => server === (read.answer?.by ?? server)),
  ),

  /** The client has seen one write under two revisions. */
  changedRevision: ({ violation }) => violation.cause?.name === 'assertion "a write keeps its revision"',

  /** No server has been killed since the missed write, so none can have lost it. */
  staleReadWithoutKill: staleRead(
    ({ read, missed, trace }) => serversKilledIn(between(trace, missed, read)).length === 0,
  ),

  /** A node still serves the old value after a write at another node. */
  staleCopyAtAnotherNode: staleRead(
    ({ read, missed }) => read.output !== null && read.answer?.by !== missed.answer?.by,
  ),

  /** A compare-and-set is rejected, a server is killed, and a later write is missing from a bucket that still exists. */
  replicaOutOfSync: staleRead((stale) => {
    const rejected = stale.history.find(({ f, output }) => f === 'cas' && output === false);
    if (rejected === undefined || isEverythingGone(stale)) return false;
    return serversKilledIn(between(stale.trace, rejected, stale.missed)).length > 0;
  }),

  /** All keys are gone after a kill. */
  lostBucket: staleRead(
    (stale) =>
      isEverythingGone(stale) && serversKilledIn(between(stale.trace, stale.missed, stale.read)).length > 0,
  ),

  /** A lock has two holders, and a store has extended it and then deleted it between their acquisitions. */
  lockDeletedByExtension: twoHolders(isDeletedAfterExtension),

  /** A lock has two holders, because it has expired at a store between their acquisitions. */
  lockExpiredWhileHeld: twoHolders(
    (holders) =>
      !isDeletedAfterExtension(holders) &&
      eventsWhileHeld(holders).some((event) => event.type === 'expiry' && event.key === holders.first.key),
  ),

  /** A lock has two holders, and the second has overtaken a third client that was waiting for it. */
  waiterJumpsTheQueue: twoHolders(({ first, second, history }) =>
    history.some(
      ({ f, key, type, call, return: end }) =>
        f === 'acquire' &&
        key === first.key &&
        call < second.call &&
        (end ?? Infinity) > (type === 'ok' ? second.return! : first.call),
    ),
  ),

  /** An instance serves a value that another one has written, long after it was replaced. No clock has been set, which could explain that. */
  copyOutlivesItsTtl({ violation: { check, about }, trace }) {
    if (check !== 'bounded-staleness') return false;
    const read = about.operations!.findLast(({ f }) => f === 'get')!;
    const write = about.operations!.find((each) => hasSeen(read, each));
    const isClockSet = trace.some(
      (event) => event.type === 'fault' && event.fault.kind === 'clock' && event.atUs < read.returnUs!,
    );
    return write !== undefined && write.answer?.by !== read.answer?.by && !isClockSet;
  },

  /** Jobs are left, and no worker has asked for one since Redis was last killed. */
  jobsLeftAfterPowerFailure({ violation, trace }) {
    const killedAt = trace.findLastIndex((event) => event.type === 'kill' && event.host === 'redis');
    const askedAt = trace.findLastIndex(
      (event) => event.type === 'statement' && event.text.startsWith('BZPOPMIN'),
    );
    return violation.check === 'invariants' && killedAt > askedAt;
  },

  /** A key that has been written is found empty, although no server has been killed in between. */
  emptyRead: emptyRead(({ write, read, trace }) => serversKilledIn(between(trace, write, read)).length === 0),

  /** A key that has been written is found empty before any fault has begun. */
  emptyReadWithoutFault: emptyRead(
    ({ read, trace }) => !trace.some(({ type, atUs }) => type === 'fault' && atUs <= read.returnUs!),
  ),

  /** A lock has two holders, although its store has not been killed between their acquisitions. */
  twoHoldersOnHealthyStore: twoHolders((holders) => serversKilledIn(eventsWhileHeld(holders)).length === 0),

  uncontendedLockLost: ({ violation }) =>
    violation.cause?.name === 'assertion "a lock that nobody else wants is kept"',
} satisfies Record<string, Symptom>;

export type SymptomName = keyof typeof symptoms;
