/**
 * Decides which operation to blame when no serial order explains the result of concurrent operations. It is usually one that acted on data
 * which another had changed in the meantime. That way, a handler that lacks a lock counts as one bug, however many operations can race with
 * it.
 */

import type { BugIdentity, Cause } from '../../../sim/check/cause.ts';
import { deadlockCode } from '../../../sim/engine/explain/deadlock.ts';
import type { Access } from '../../../sim/engine/world/programs/accesses.ts';
import {
  changedBy,
  intersect,
  kindOfData,
  type ReadWriteSet,
  readBy,
} from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import { causeOfKind, type Route, routeText } from '../../../sim/http/evidence.ts';
import { guessRoute } from '../../../sim/programs/requests.ts';
import type { Conflict } from '../../evidence.ts';
import type { Call, Observed } from '../observation.ts';
import { callsOf, routeOf, routeTextOf, sortedRoutes } from '../observation.ts';
import { scalarsIn } from './noise.ts';
import { qualifiedPlaceOf } from './result.ts';

export interface Diagnosis {
  readonly cause: Cause;
  /** The accesses that conflict. Empty if the log shows none, as when the data is in a program's memory. */
  readonly conflicts: readonly Conflict[];
  /** The operations involved, starting with the one to blame. */
  readonly culprits: readonly Call[];
}

/** Maps each machine to the name under which the scenario declares it, such as the replica `api2` to `api`. */
type Entries = ReadonlyMap<string, string>;

/** What no serial order explains. */
interface Symptoms {
  /** The operation that has ended in a server error. */
  readonly broken: Call | undefined;
  /** Where the data is wrong. */
  readonly places: readonly string[];
  readonly entries: Entries;
}

const sorted = (names: readonly string[]): string[] => [...new Set(names)].sort();
const listed = (names: readonly string[]): string => sorted(names).join(' and ');

/** Normalises the names of tables, keys and files: removes ids, and replaces `api2` with `api`, so that all replicas give the same name. */
export const dataIn = (names: readonly string[], entries: Entries): string[] =>
  sorted(names.map((name) => kindOfData(name).replace(/^[^/]+(?=\/)/, (host) => entries.get(host) ?? host)));

export const dataNames = (names: readonly string[], entries: Entries): string =>
  listed(dataIn(names, entries));

/** Like `dataNames`, but a table gets its schema if the changes of the run show which one it is in. */
function qualifiedNames(names: readonly string[], entries: Entries, changes: readonly Change[]): string {
  const qualified = names.map((name) => {
    const [only = name, another] = sorted(
      changes.filter(({ place }) => place === name).map(qualifiedPlaceOf),
    );
    return another === undefined ? only : name;
  });
  return dataNames(qualified, entries);
}

/**
 * Replaces the values that a request sent with `#` in the name of a key: `cache/seat-f` becomes `cache/seat-#` if it sent `f`. The first
 * word is kept, so that sending the role `user` does not rename the table `user`.
 */
function withoutValuesOf({ operation: { client, key, value } }: Call, name: string): string {
  const sent = new Set(scalarsIn([client, key, value]));
  return name.replace(/(?<=\/.*[/_.-])[^/_.-]+/g, (word) => (sent.has(word) ? '#' : word));
}

export const marked = (
  { operation: { id } }: Call,
  accesses: ReadWriteSet,
  role: Conflict['role'],
): Conflict[] => accesses.map(({ atUs, reads, writes }) => ({ operation: id, atUs, reads, writes, role }));

const writesOf = ({ readWriteSet }: Call): ReadWriteSet =>
  readWriteSet.filter(({ writes }) => writes.length > 0);

export function diagnose(seen: Observed, { broken, places, entries }: Symptoms): Diagnosis {
  const calls = callsOf(seen);
  const disturbed = calls.find(({ wasRepeated }) => wasRepeated) ?? calls.find(({ fault }) => fault);
  const tasks = tasksIn(seen).filter(({ readWriteSet }) => changedBy(readWriteSet).length > 0);
  if (disturbed !== undefined)
    return (
      (!disturbed.wasRepeated && blameRepetition(disturbed, tasks, places, entries)) ||
      disturbanceOf(disturbed)
    );
  if (
    broken &&
    calls.some(({ readWriteSet }) => readWriteSet.some(({ error }) => error?.code === deadlockCode))
  )
    return deadlockOf(calls);
  const race = raceOf(calls, broken, entries, seen.changes);
  const isClear = broken !== undefined || race.conflicts.some(({ role }) => role !== 'write');
  return (!isClear && blameTasks(tasks, entries, seen.changes)) || race;
}

/**
 * Turns the background activity into a `Call` for each webhook and each worker's job. Jobs have no route, and each read starts a new job.
 */
function tasksIn(seen: Observed): Call[] {
  const byTask = Map.groupBy(seen.background, ({ task, host }) => (task.name === 'background' ? host : task));
  const operation = { ...callsOf(seen)[0]!.operation, id: undefined };
  return [...byTask].flatMap(([key, all]) => {
    if (typeof key !== 'string')
      return { operation, isRead: false, readWriteSet: all, route: { name: guessRoute(all[0]!.task) } };
    const starts = all.flatMap(({ reads, writes }, at) =>
      at === 0 || (reads.length > 0 && writes.length === 0) ? at : [],
    );
    return starts.map(
      (start, at): Call => ({ operation, isRead: false, readWriteSet: all.slice(start, starts[at + 1]) }),
    );
  });
}

function disturbanceOf(call: Call): Diagnosis {
  const callsAgain = call.fault?.by === 'delay' || call.fault?.by === 'disconnect';
  const calls = writesOf(call).flatMap(({ store, writes }) => (store === 'call' ? writes : []));
  const isRetry =
    call.readWriteSet.some(({ repeatsUs }) => repeatsUs !== undefined) ||
    (callsAgain && new Set(calls).size < calls.length);
  const isWebhook = call.fault?.by === 'late' || call.fault?.by === 'twice';
  const kind = call.wasRepeated || isRetry || isWebhook ? 'unsafe retry' : 'partial write';
  const committed = writesOf(call).filter(({ committedUs }) => committedUs !== undefined);
  const failed = writesOf(call).filter(
    ({ error, committedUs }) => error !== undefined && committedUs === undefined,
  );
  return {
    cause: causeOfKind(kind, 'data', `${kind} in ${routeTextOf(call)}`, { routes: [routeOf(call)] }),
    conflicts: [...marked(call, committed, 'committed'), ...marked(call, failed, 'failed')],
    culprits: [call],
  };
}

/** Undefined unless a fault has made a webhook come again or late, or a worker repeat its call. */
function blameRepetition(
  { fault }: Call,
  tasks: readonly Call[],
  places: readonly string[],
  entries: Entries,
): Diagnosis | undefined {
  const blame = (name: string, identity: BugIdentity, accesses: ReadWriteSet): Diagnosis => ({
    cause: { name, identity, severity: 'data', kind: 'unsafe retry' },
    conflicts: marked(tasks[0]!, accesses, 'committed'),
    culprits: [],
  });
  const webhooks = tasks.filter(({ route }) => route !== undefined);
  if (webhooks.length > 1 || (webhooks.length > 0 && fault!.by === 'late'))
    return blame(
      `repeated or late ${routeTextOf(webhooks.at(-1)!)}`,
      { kind: 'repeated webhook', routes: [routeOf(webhooks.at(-1)!)] },
      webhooks.slice(-2).flatMap(writesOf),
    );
  const calls = tasks
    .flatMap(writesOf)
    .filter(
      ({ store, writes, committedUs }) =>
        store === 'call' && committedUs !== undefined && intersect(writes, places),
    );
  return calls.length > 1
    ? blame(
        `retried background call to ${dataNames(calls[0]!.writes, entries)}`,
        { kind: 'retried background call', data: dataIn(calls[0]!.writes, entries) },
        calls.slice(0, 2),
      )
    : undefined;
}

/** Undefined unless two tasks in the background have got in each other's way. */
function blameTasks(
  tasks: readonly Call[],
  entries: Entries,
  changes: readonly Change[],
): Diagnosis | undefined {
  const [first] = tasks
    .flatMap((task) => tasks.flatMap((rival) => (rival !== task && staleReadOf(task, rival, false)) || []))
    .sort(byLastAccess);
  if (first === undefined) return undefined;
  const { call, names, conflicts } = first;
  const name = `race condition ${call.route ? `in ${routeText(call.route)}` : 'between background workers'} on ${qualifiedNames(names, entries, changes)}`;
  const parts = { routes: call.route ? [call.route] : [], data: dataIn(names, entries) };
  return { cause: causeOfKind('race condition', 'data', name, parts), conflicts, culprits: [] };
}

/** Blames a request and the job that it has met together, since either of them may lack the lock. */
export function blameMeeting(
  request: Call,
  job: ReadWriteSet,
  entries: Entries,
  changes: readonly Change[] = [],
): Diagnosis {
  const task: Call = { operation: { ...request.operation, id: undefined }, isRead: false, readWriteSet: job };
  const found = staleReadOf(request, task, false) ?? staleReadOf(task, request, false);
  const data = dataIn(found?.names ?? [], entries);
  const name = `race condition between ${routeTextOf(request)} and a worker${data.length > 0 ? ` on ${qualifiedNames(found!.names, entries, changes)}` : ''}`;
  return {
    cause: causeOfKind('race condition', 'data', name, {
      routes: [routeOf(request)],
      data,
      details: ['worker'],
    }),
    conflicts: found?.conflicts ?? [request, task].flatMap((call) => marked(call, writesOf(call), 'write')),
    culprits: [request],
  };
}

function deadlockOf(group: readonly Call[]): Diagnosis {
  const writers = group.filter(({ isRead }) => !isRead);
  const culprits = writers.length > 1 ? writers : group;
  const name = `deadlock in ${listed(culprits.map(routeTextOf))}`;
  const routes = sortedRoutes(culprits.map(routeOf));
  return { cause: causeOfKind('deadlock', 'error', name, { routes }), conflicts: [], culprits };
}

/** @param broken the operation that has ended in a server error, if that is what is wrong */
function raceOf(
  group: readonly Call[],
  broken: Call | undefined,
  entries: Entries,
  changes: readonly Change[],
): Diagnosis {
  const causeOf = (subject: string, routes: Route[], data: string[] = []): Cause => ({
    name: `race condition in ${subject}${broken ? ', with a server error' : ''}`,
    identity: { kind: 'race condition', routes, data, details: broken ? ['server error'] : [] },
    severity: broken ? 'error' : 'data',
    kind: 'race condition',
  });
  const all = group.flatMap((call) =>
    group.flatMap((rival) => (rival === call ? [] : (staleReadOf(call, rival, call === broken) ?? []))),
  );
  const early = group.flatMap((call) => earlyWriteOf(call, group) ?? []);
  const last = all.toSorted(byLastAccess).at(-1);
  const found =
    early[0] ?? all.find(({ call }) => call === broken) ?? (last && (bypassedLockOf(last) ?? last));
  if (found !== undefined) {
    const { call, rival, names, conflicts } = found;
    const general = names.map((name) => withoutValuesOf(call, name));
    const cause = causeOf(
      `${routeTextOf(call)} on ${qualifiedNames(general, entries, changes)}`,
      [routeOf(call)],
      dataIn(general, entries),
    );
    return { cause, conflicts, culprits: [call, rival] };
  }
  // If at least two of the requests are writes, do not blame the reads.
  const writers = group.filter(({ isRead }) => !isRead);
  const culprits = writers.length > 1 ? writers : group;
  const conflicts = culprits.flatMap((call) => {
    const others = culprits.flatMap((other) => (other === call ? [] : other.readWriteSet));
    const touched = [...readBy(others), ...changedBy(others)];
    const contested = writesOf(call).filter(({ writes }) => intersect(writes, touched));
    const effective = contested.filter(({ committedUs }) => committedUs !== undefined);
    return marked(call, effective.length > 0 ? effective : contested, 'write');
  });
  const waiting = culprits.filter(({ isInstant }) => !isInstant);
  // Label the route with the request's name. No data identifies this race, and two requests to one route may run different code.
  const labelled = (call: Call): Route =>
    call.route === undefined || call.route.name === call.operation.f
      ? routeOf(call)
      : { label: call.operation.f, ...call.route };
  const nameOf = (call: Call) =>
    routeText(routeOf(call).name.includes(call.operation.f) ? routeOf(call) : labelled(call));
  const blamed = waiting.length > 0 ? waiting : culprits;
  return {
    cause: causeOf(listed(blamed.map(nameOf)), sortedRoutes(blamed.map(labelled))),
    conflicts,
    culprits,
  };
}

interface Interference {
  readonly call: Call;
  readonly rival: Call;
  /** The tables, keys or files at stake. */
  readonly names: readonly string[];
  readonly conflicts: readonly Conflict[];
}

/**
 * Keeps only the writes that look like the first write to their table. Later writes of another kind, such as an insert after an update,
 * mostly concern other rows.
 */
const likeTheFirst = (accesses: ReadWriteSet): ReadWriteSet =>
  accesses.filter(
    ({ reads, writes }) =>
      accesses.find((first) => intersect(first.writes, writes))!.reads.length === reads.length,
  );

const byLastAccess = (left: Interference, right: Interference): number =>
  left.call.readWriteSet.at(-1)!.atUs - right.call.readWriteSet.at(-1)!.atUs;

/**
 * Shifts the blame to the rival if it bypassed a lock: the operation with the stale read locked the data, but the rival read it without
 * locking. Undefined otherwise.
 */
function bypassedLockOf({ call, rival }: Interference): Interference | undefined {
  const [locked, rivalLocked] = [call, rival].map(({ readWriteSet }) =>
    readBy(readWriteSet.filter(({ syntax }) => syntax?.takesLock)),
  );
  const bypass = staleReadOf(rival, call, false, Number.POSITIVE_INFINITY);
  return bypass && intersect(bypass.names, locked!) && !intersect(locked!, rivalLocked!) ? bypass : undefined;
}

/**
 * Undefined unless the operation has read something, the rival has then changed it, and the operation has gone on to write.
 * @param graceUs how long after that write a change still counts
 */
function staleReadOf(call: Call, rival: Call, hasBrokenDown: boolean, graceUs = 0): Interference | undefined {
  const { readWriteSet } = call;
  const attempts = writesOf(call).filter(({ committedUs, error }) => (committedUs ?? error) !== undefined);
  // What the operation did on the basis of its reads. If no write committed or failed, even one that changed nothing may have decided its
  // answer.
  const acts = attempts.length > 0 ? attempts : hasBrokenDown ? readWriteSet.slice(-1) : writesOf(call);
  const endUsOf = ({ atUs, committedUs = atUs }: Access) => committedUs;
  const endUs = Math.max(...[...acts, ...writesOf(call)].map(endUsOf));
  const outdates = ({ writes, committedUs = -1 }: Access, read: Access) =>
    read.atUs <= committedUs && committedUs <= endUs + graceUs && intersect(writes, read.reads);
  const plainReads = readWriteSet.filter(({ writes }) => writes.length === 0);
  const stale = plainReads.filter(
    (read) =>
      acts.some((act) => act !== read && act.atUs >= read.atUs) &&
      writesOf(rival).some((write) => outdates(write, read)),
  );
  if (stale.length === 0) return undefined;
  const changes = writesOf(rival).filter((write) => stale.some((read) => outdates(write, read)));
  const contested = readBy(stale).filter((name) => intersect([name], changedBy(changes)));
  // Prefer to name the data that the operation reads and then writes, since that is the same wherever the rival cuts in.
  const rewritten = plainReads.flatMap(({ reads, atUs }) =>
    reads.filter((name) => writesOf(call).some((write) => write.atUs >= atUs && write.writes.includes(name))),
  );
  const afterRead = acts.filter(({ atUs }) => atUs >= stale[0]!.atUs);
  // A write that was committed before the rival's change has not rested on stale data.
  const afterChange = afterRead.filter((act) => endUsOf(act) >= changes[0]!.atUs);
  const later = afterChange.length > 0 ? afterChange : afterRead;
  const onContested = later.filter(({ writes }) => intersect(writes, contested));
  return {
    call,
    rival,
    names: intersect(rewritten, contested) ? rewritten : contested,
    conflicts: [
      ...marked(call, stale, 'stale read'),
      ...marked(rival, likeTheFirst(changes), 'change'),
      ...marked(call, onContested.length > 0 ? likeTheFirst(onContested) : later.slice(0, 1), 'stale write'),
    ],
  };
}

/** Undefined unless a read has undone a write that became visible before the commit that it belongs to, as when a cache is cleared too early. */
function earlyWriteOf(call: Call, group: readonly Call[]): Interference | undefined {
  const writes = writesOf(call);
  for (const rival of group.filter(({ isRead }) => isRead && !call.isRead)) {
    const refill = writesOf(rival).at(-1);
    const clearing = refill && writes.findLast((write) => intersect(write.writes, refill.writes));
    const pending = writes.filter(
      ({ writes: names, committedUs = -1 }) =>
        clearing !== undefined && committedUs > clearing.atUs && intersect(names, readBy(rival.readWriteSet)),
    );
    if (pending.length === 0) continue;
    const stale = rival.readWriteSet.filter(({ reads }) => intersect(reads, changedBy(pending)));
    const conflicts = [
      ...marked(call, [clearing!], 'early write'),
      ...marked(rival, stale, 'stale read'),
      ...marked(rival, [refill!], 'stale write'),
    ];
    return { call, rival, names: clearing!.writes, conflicts };
  }
  return undefined;
}
