/**
 * The schedules that are worth trying for a round, from what its requests do one at a time (after Warszawski and Bailis, *ACIDRain*,
 * SIGMOD 2017, §3). Most races need only one switch from a request to another (Musuvathi and Qadeer, *Iterative Context Bounding for
 * Systematic Testing of Multithreaded Programs*, PLDI 2007, §4), or that two requests take turns.
 */

import { distinctBy } from '../../../sim/check/collections.ts';
import { isCrashPoint, isOn } from '../../../sim/engine/run/drivers/interruptions.ts';
import { callFaults, type Interruption } from '../../../sim/engine/scenario/interruption.ts';
import type { Access } from '../../../sim/engine/world/programs/accesses.ts';
import {
  changedBy,
  intersect,
  isSql,
  kindOfData,
  publishes,
  type ReadWriteSet,
  readBy,
  writtenBy,
} from '../../../sim/engine/world/programs/read-write-sets.ts';
import { type ClientMove, type Round, roundUs, unscheduled } from '../experiment.ts';
import { duplicateOf, withValues } from '../moves.ts';
import type { Call, Observed } from '../observation.ts';
import { durationUsOf } from '../observation.ts';
import type { AllowedFaults } from '../permitted-faults.ts';

/** A request that is silent for longer than this waits for a timer or for work in memory, where it cannot be held. */
export const unholdableUs = 8_000;
/** How many different head starts are tried for a request that cannot be held. */
const headStarts = 5;
/** The most writes of workers, and the most calls to each mock, at which a fault is injected. */
const [workerWritesMax, callsMax] = [8, 3];

/** Names an access by its table and its number there. */
function pointOf(access: Access, counted: ReadWriteSet): Pick<Interruption, 'after' | 'on'> {
  const on = isSql(access) ? [...access.writes, ...access.reads][0] : undefined;
  return { after: counted.filter((other) => isOn(other, on)).indexOf(access) + 1, ...(on && { on }) };
}

/** The same move, held back after one of its accesses while others go ahead. */
export const heldAfter = (move: ClientMove, access: Access, readWriteSet: ReadWriteSet): ClientMove => ({
  ...move,
  interrupt: { by: 'others', ...pointOf(access, readWriteSet) },
});

/** The accesses after which a switch to a rival can change the result. A switch anywhere else gives nothing new. */
export function switchPoints(readWriteSet: ReadWriteSet, rivals: ReadWriteSet): ReadWriteSet {
  const [read, written] = [readBy(rivals).map(kindOfData), writtenBy(rivals).map(kindOfData)];
  const conflicts = ({ reads, writes }: Access) =>
    intersect(writes.map(kindOfData), read) || intersect([...reads, ...writes].map(kindOfData), written);
  // Foreign keys and triggers let any later write depend on what was read.
  const isFollowed = (at: number) =>
    readWriteSet.slice(at + 1).some((later) => conflicts(later) || later.writes.length > 0 || later.isCommit);
  return readWriteSet.filter(
    (access, at) => (conflicts(access) || access.isCommit || access.syntax?.takesLock) && isFollowed(at),
  );
}

export interface HoldOptions {
  /** Whether the requests may also meet in memory, so that each access is a chance to overtake. */
  readonly usesMemory: boolean;
  /**
   * Where to hold the request. `likely`: only after the last read before each write, where the most data can become stale. `rest`: at all
   * other points. Default: both.
   */
  readonly share?: 'likely' | 'rest' | undefined;
}

/**
 * The schedules in which the first move of a round has a head start, in groups. Within a group, that move gets further and further into
 * one transaction, so once a rival has had to wait for it, the rest of the group would show the same.
 * @param lead what that move does when it comes first
 * @param rivals what the others do, in any order
 */
export function overtakings(
  [first, ...others]: Round,
  lead: Call,
  rivals: ReadWriteSet,
  { usesMemory, share }: HoldOptions,
): Round[][] {
  const { readWriteSet, operation } = lead;
  const answered = readWriteSet.filter(({ atUs }) => atUs <= operation.returnUs!);
  const all = usesMemory ? answered : switchPoints(readWriteSet, rivals);
  const likely = readWriteSet.flatMap(
    ({ writes }, at) =>
      (writes.length > 0 &&
        readWriteSet.slice(0, at).findLast((read) => read.writes.length === 0 && all.includes(read))) ||
      [],
  );
  const points = all.filter(
    (access) => share === undefined || likely.includes(access) === (share === 'likely'),
  );
  const groups: Round[][] = [[]];
  let mayHoldLock = false;
  for (const access of answered) {
    if (!isSql(access) || publishes(access) || access.syntax?.command === 'end') groups.push([]);
    if (points.includes(access)) groups.at(-1)!.push([heldAfter(first!, access, readWriteSet), ...others]);
    // A held result of Redis delays all who share its connection, so a rival that waits for it says nothing about later points.
    if (access.store === 'redis') groups.push([]);
    // Nor does a rival that waits while no lock is held. It may only share the promise of this result, as for settings that are loaded once.
    mayHoldLock ||= access.syntax?.command === 'begin' || access.syntax?.takesLock === true;
    if (access.syntax?.command === 'end') mayHoldLock = false;
    if (usesMemory && !mayHoldLock) groups.push([]);
  }
  const moments = [operation.callUs!, ...answered.map(({ atUs }) => atUs), operation.returnUs!];
  const isSilent =
    !lead.isInstant &&
    (readWriteSet.length === 0 ||
      (usesMemory && moments.some((atUs, at) => atUs - (moments[at - 1] ?? atUs) > unholdableUs)));
  const delaysUs = Array.from(
    { length: isSilent && share !== 'likely' ? headStarts : 0 },
    (_, at) => Math.floor((durationUsOf(lead) * (at + 1)) / (headStarts + 1) / 1000) * 1000,
  );
  const delayed = [...new Set(delaysUs)]
    .filter(Boolean)
    .map((delayUs): Round[] => [[first!, ...others.map((move) => ({ ...move, delayUs }))]]);
  // The others cannot be held for as long as a slow request takes, so they begin shortly before it goes on.
  const resumptionsUs =
    share === 'rest' ? [] : moments.slice(1, -1).filter((atUs, at) => atUs - moments[at]! > 2 * roundUs);
  const ambushes = resumptionsUs.flatMap((atUs) =>
    [1, 2, 3].map((after): Round[] => [
      [
        first!,
        ...others.map(
          (move): ClientMove => ({
            ...move,
            delayUs: Math.round(atUs - operation.callUs! - roundUs),
            interrupt: { by: 'others', after },
          }),
        ),
      ],
    ]),
  );
  return [...groups, ...delayed, ...ambushes];
}

/** The most reads under a lock after which a request is held. */
const lockedReadsMax = 3;

/** The read with which a request looks at a lock that it then takes, and gives back after some work. */
export function lockCheckIn(readWriteSet: ReadWriteSet): Access | undefined {
  const isLock = (place: string, from: number) => {
    const writes = readWriteSet.flatMap((access, at) =>
      at > from && access.writes.includes(place) ? at : [],
    );
    return writes.length > 1 && writes.at(-1)! - writes[0]! > 1;
  };
  return readWriteSet.find(
    ({ reads, writes, syntax }, at) =>
      writes.length === 0 && !syntax?.takesLock && reads.some((place) => isLock(place, at)),
  );
}

/** The first few reads that a request makes after its lock check (see `lockCheckIn`), and that a rival can make stale. */
export function lockedReadsIn(readWriteSet: ReadWriteSet, rivals: ReadWriteSet): ReadWriteSet {
  const check = lockCheckIn(readWriteSet);
  const later = check ? readWriteSet.slice(readWriteSet.indexOf(check) + 1) : [];
  return switchPoints(readWriteSet, rivals)
    .filter((access) => access.writes.length === 0 && later.includes(access))
    .slice(0, lockedReadsMax);
}

/**
 * The schedules with two switches for requests that look at a lock before they take it. Both find it free, the first is held after a read
 * under that lock, and the second overtakes it there.
 * @param calls what each of the two does when it comes first
 */
export function lockCheckSchedules([first, second]: Round, calls: readonly Call[]): Round[] {
  const [mine, theirs] = calls.map(({ readWriteSet }) => readWriteSet) as [ReadWriteSet, ReadWriteSet];
  const [check, rivalCheck] = [lockCheckIn(mine), lockCheckIn(theirs)];
  if (check === undefined || rivalCheck === undefined) return [];
  // Requests mostly share one connection to Redis, where a held result delays all later ones. They then go on in step from that point.
  const commandsUpTo = (last: Access, readWriteSet: ReadWriteSet) =>
    readWriteSet.slice(0, readWriteSet.indexOf(last) + 1).filter(({ store }) => store === 'redis');
  const inStep =
    check.store === 'redis'
      ? commandsUpTo(check, mine).at(-commandsUpTo(rivalCheck, theirs).length)
      : undefined;
  return lockedReadsIn(mine, theirs).flatMap((read): Round[] => [
    [heldAfter(second!, rivalCheck, theirs), heldAfter(first!, read, mine)],
    ...(inStep ? [[heldAt(first!, numbersOf([inStep, read], mine)), second!]] : []),
  ]);
}

/**
 * The same schedule with a third request, if the rival has failed to take a lock, and has then changed it while the lead still held it. Such a
 * release does no harm until another request gets in.
 */
export function withThirdRequest(round: Round, [lead, rival]: readonly Call[]): Round | undefined {
  if (round.length !== 2 || round[0]!.interrupt?.after === undefined) return undefined;
  const lost = writtenBy(rival!.readWriteSet.filter(({ committedUs }) => committedUs === undefined));
  const isHeldAt = (atUs: number, place: string) =>
    changedBy(lead!.readWriteSet.filter((access) => access.atUs < atUs)).includes(place) &&
    writtenBy(lead!.readWriteSet.filter((access) => access.atUs > atUs)).includes(place);
  const releases = (access: Access) =>
    changedBy([access]).some((place) => lost.includes(place) && isHeldAt(access.atUs, place));
  if (!rival!.readWriteSet.some(releases) || rival!.readWriteSet.length >= lead!.readWriteSet.length)
    return undefined;
  const delayUs = Math.ceil(rival!.operation.returnUs! - lead!.operation.callUs!) + roundUs;
  return [...round, { ...duplicateOf(unscheduled(round[1]!), 't'), delayUs }];
}

/** The same schedule, but the lead also waits for the jobs of its rivals. Undefined unless a worker was still busy when it went on. */
export function afterJobs([lead, ...rivals]: Round, { calls, background }: Observed): Round | undefined {
  const { interrupt } = lead!;
  if (interrupt?.by !== 'others' || interrupt.after === undefined || interrupt.awaitsJobs) return undefined;
  const releaseUs = calls.at(-1)!.operation.returnUs!;
  return background.some(({ committedUs = 0 }) => committedUs >= releaseUs)
    ? [{ ...lead!, interrupt: { ...interrupt, awaitsJobs: true } }, ...rivals]
    : undefined;
}

/** Whether a rival has got stuck while the lead was held, for much longer than it ever pauses by itself. */
export function hasWaited(rival: Call, usually: readonly Call[]): boolean {
  const longestUs = ({ readWriteSet, operation }: Call) =>
    Math.max(
      0,
      ...readWriteSet.map(({ atUs }, at) => atUs - (readWriteSet[at - 1]?.atUs ?? operation.callUs!)),
    );
  return longestUs(rival) > roundUs + Math.max(...usually.map(longestUs));
}

/** The schedules without a head start: the requests take turns access by access, or run freely, so that single statements overlap. */
export const simultaneous = (round: Round, readWriteSet: ReadWriteSet): Round[] => [
  ...(readWriteSet.length > round.length
    ? [round.map((move): ClientMove => ({ ...move, interrupt: { by: 'others' } }))]
    : []),
  round,
];

/** What a request does when nothing disturbs it. */
export interface UsualCourse {
  readonly call: Call;
  readonly background: ReadWriteSet;
  readonly isRetried: boolean;
  readonly usesMemory: boolean;
}

/** The ways to disturb a single request: the faults that the scenario allows, an impatient client, and a worker that is overtaken. */
export function disturbances(
  move: ClientMove,
  { call, background, isRetried, usesMemory }: UsualCourse,
  allowed: AllowedFaults,
): ClientMove[] {
  const writes = call.readWriteSet.filter(isCrashPoint);
  const usesFiles = writes.some(({ store }) => store === 'file');
  const faultsAt = ({ host, store }: Access, point: Pick<Interruption, 'after' | 'on'>) => {
    const fitting = [
      'kill',
      usesFiles && 'power-loss',
      store === 'call' && 'delay',
      store !== 'file' && store !== 'sqlite' && 'disconnect',
    ];
    return [...new Set(allowed(host))]
      .filter((by) => fitting.includes(by))
      .map((by) => ({ by, ...point }) as Interruption);
  };
  // Within a transaction, a crash leaves the same state wherever it hits, so only try the points where writes become visible. A lost
  // connection is tried after every write, since the program keeps running.
  const ofRequest = writes.flatMap((access) =>
    faultsAt(access, pointOf(access, writes)).filter(({ by }) => by === 'disconnect' || publishes(access)),
  );
  const ofWorkers = background
    .filter(publishes)
    .slice(0, workerWritesMax)
    .flatMap((access, at) => faultsAt(access, { on: 'background', after: at + 1 }));

  const afterResponse = (['kill', 'power-loss'] as const)
    .filter((by) =>
      by === 'kill' ? usesMemory || writes.some(({ atUs }) => atUs > call.operation.returnUs!) : usesFiles,
    )
    .filter((by) => call.servedBy !== undefined && allowed(call.servedBy).includes(by))
    .map((by): Interruption => ({ by, on: 'response' }));
  const called = [...call.readWriteSet, ...background].flatMap(({ store, reads }) =>
    store === 'call' ? reads : [],
  );
  const hasWebhook = background.some(({ task }) => task.name !== 'background') || usesMemory;
  const ofMocks = called.flatMap((on, at) => {
    const after = called.slice(0, at + 1).filter((other) => other === on).length;
    return callFaults
      .filter(
        (by) =>
          allowed(on).includes(by) && after <= callsMax && (hasWebhook || by === 'error' || by === 'timeout'),
      )
      .map((by): Interruption => ({ by, on, after }));
  });
  // A request that is sent straight to a mock has no accesses, and only its webhook concerns the service.
  const mock = call.readWriteSet.length === 0 ? call.servedBy : undefined;
  const ofWebhook = (['late', 'twice'] as const)
    .filter((by) => mock !== undefined && allowed(mock).includes(by))
    .map((by): Interruption => ({ by, on: mock, after: 1 }));
  const takesJobs = intersect(
    readBy(background.filter(({ writes }) => writes.length === 0)),
    changedBy(call.readWriteSet),
  );
  const ofRivals = takesJobs
    ? [1, 2].map((after): Interruption => ({ by: 'others', on: 'background', after }))
    : [];
  const hangUpsMs = isRetried
    ? [1, 2, 3, 4].map((part) => Math.max(1, Math.floor((durationUsOf(call) * part) / 4000) - 1))
    : [];
  return distinctBy([
    ...[...ofRivals, ...ofRequest, ...afterResponse, ...ofMocks, ...ofWebhook, ...ofWorkers].map(
      (interrupt) => ({
        ...move,
        interrupt,
      }),
    ),
    ...hangUpsMs.map((hangUpMs) => withValues(move, { hangUpMs })),
  ]);
}

/** The schedules in which a second request follows while a message of the first is late, or is about to be repeated. */
export function lateMessages([first, second]: Round, usual: UsualCourse, allowed: AllowedFaults): Round[] {
  const { readWriteSet, operation } = usual.call;
  const sendsLater = readWriteSet.some(
    ({ store, atUs }) => store === 'call' && atUs >= operation.returnUs! - 1000,
  );
  return disturbances(first!, usual, allowed)
    .filter(
      ({ interrupt }) =>
        interrupt?.by === 'late' || interrupt?.by === 'twice' || (sendsLater && interrupt?.by === 'delay'),
    )
    .map((move) => [
      move,
      { ...second!, delayUs: roundUs * Math.ceil(1 + durationUsOf(usual.call) / roundUs) },
    ]);
}

/** The same move, held back after the accesses with these numbers. */
const heldAt = (move: ClientMove, [after, ...again]: readonly number[]): ClientMove => ({
  ...move,
  interrupt: { by: 'others', after, ...(again.length > 0 && { again }) },
});

/**
 * The interleavings of two requests in which both are held, ordered by their number of switches. Together with the schedules that hold only
 * the first request, they cover every interleaving that it starts. There may be millions, so they are generated lazily.
 * @param points for each request, the numbers of the accesses after which a switch makes a difference
 */
export function* interleavings(
  [first, second]: Round,
  [mine = [], theirs = []]: readonly (readonly number[])[],
): Generator<Round> {
  for (let switches = 2; switches <= mine.length + theirs.length; switches += 1) {
    const count = Math.floor(switches / 2);
    if (count > theirs.length || switches - count > mine.length) return;
    for (const points of choices(mine, switches - count))
      for (const other of choices(theirs, count)) yield [heldAt(first!, points), heldAt(second!, other)];
  }
}

function* choices(items: readonly number[], count: number): Generator<number[]> {
  if (count === 0) return yield [];
  for (const [at, item] of items.slice(0, items.length - count + 1).entries())
    for (const rest of choices(items.slice(at + 1), count - 1)) yield [item, ...rest];
}

export const numbersOf = (points: ReadWriteSet, readWriteSet: ReadWriteSet): number[] =>
  points.map((access) => readWriteSet.indexOf(access) + 1);
