/**
 * Says which operation is to blame for a group that no order explains. That is usually one which has acted on something that another
 * had changed in the meantime, so a handler that lacks a lock is one bug, however many other operations can get in its way.
 */
import type { Cause } from '../cause.ts';
import type { Conflict } from '../evidence.ts';
import { type Call, type ConcurrentRun, isUnknown, routeOf, wasCrashed } from './calls.ts';
import type { Mismatch } from './comparison.ts';
import { changedBy, type Footprint, intersect, kindOfData, readBy } from './conflicts.ts';
import { scalarsIn } from './fields.ts';

export interface Diagnosis {
  readonly cause: Cause;
  /** The accesses that conflict. Empty if the log shows none, as when the data is in a program's memory. */
  readonly conflicts: readonly Conflict[];
  /** The one to blame first. */
  readonly culprits: readonly Call[];
}

export type Surroundings = Pick<ConcurrentRun, 'calls' | 'workers' | 'callbacks' | 'faults' | 'entries'>;

type Entries = Surroundings['entries'];

type Access = Footprint[number];

/** The SQLSTATE of a deadlock. */
const deadlockCode = '40P01';

const listed = (names: readonly string[]): string => [...new Set(names)].sort().join(' and ');

/** Without the ids in keys, and with the entry in place of the machine, so that all copies of a program give the same name. */
const dataNames = (names: readonly string[], entries: Entries): string =>
  listed(names.map((name) => kindOfData(name).replace(/^[^/]+(?=\/)/, (host) => entries?.get(host) ?? host)));

/** `cache/seat-#` for a request that has sent the `f` of `cache/seat-f`. The first word stays, so a role `user` does not rename that table. */
function withoutValuesOf({ operation: { client, key, value } }: Call, name: string): string {
  const sent = new Set(scalarsIn([client, key, value]));
  return name.replace(/(?<=\/.*[/_.-])[^/_.-]+/g, (word) => (sent.has(word) ? '#' : word));
}

const marked = ({ id }: Call, accesses: Footprint, role: Conflict['role']): Conflict[] =>
  accesses.map(({ atUs, reads, writes }) => ({ operation: id, atUs, reads, writes, role }));

const writesOf = ({ footprint = [] }: Call): Footprint => footprint.filter(({ writes }) => writes.length > 0);

/**
 * @param group overlapping operations, or a single one that was disturbed; empty if the run has neither
 * @param wrong the operation whose answer is wrong. It may come later.
 * @param mismatches what is wrong with that answer
 */
export function diagnose(
  group: readonly Call[],
  wrong: Call,
  mismatches: readonly Mismatch[],
  { calls, workers = [], callbacks = [], faults, entries }: Surroundings,
): Diagnosis {
  const diagnosis = group.length === 0 ? undefined : blameWithin(group, wrong, entries);
  const isClear =
    diagnosis?.cause.kind !== 'race condition' || diagnosis.conflicts.some(({ role }) => role !== 'write');
  if (diagnosis !== undefined && (isClear || !wrong.isRead)) return diagnosis;
  const cause = { name: `wrong answer to ${routeOf(wrong)}`, severity: 'data' } as const;
  return (
    blameFailedWrite(calls, wrong) ??
    blameCallbacks(callbacks, wrong, faults.length > 0, entries) ??
    blameBackgroundWork(workers, wrong, mismatches, entries) ??
    diagnosis ?? { cause, conflicts: [], culprits: [] }
  );
}

/** Undefined unless an operation has succeeded although its last attempt to write what the wrong answer shows has failed. */
function blameFailedWrite(calls: readonly Call[], wrong: Call): Diagnosis | undefined {
  const lastWriteOf = (call: Call) =>
    writesOf(call).findLast(({ writes }) => intersect(writes, readBy(wrong.footprint)));
  const culprit = calls.find(
    (call) => call.operation.answer?.kind === 'success' && lastWriteOf(call)?.error !== undefined,
  );
  return culprit && disturbanceOf(culprit);
}

function disturbanceOf(call: Call): Diagnosis {
  const kind = call.wasRepeated ? 'unsafe retry' : 'partial write';
  const committed = writesOf(call).filter(({ committedUs }) => committedUs !== undefined);
  const failed = writesOf(call).filter(
    ({ error, committedUs }) => error !== undefined && committedUs === undefined,
  );
  return {
    cause: { name: `${kind} in ${routeOf(call)}`, severity: 'data', kind },
    conflicts: [...marked(call, committed, 'committed'), ...marked(call, failed, 'failed')],
    culprits: [call],
  };
}

/** Undefined unless the wrong answer shows what several callbacks have changed, and they were disturbed or have got in each other's way. */
function blameCallbacks(
  callbacks: NonNullable<Surroundings['callbacks']>,
  wrong: Call,
  wereDisturbed: boolean,
  entries: Entries,
): Diagnosis | undefined {
  const calls = callbacks
    .filter(({ footprint }) => intersect(readBy(wrong.footprint), changedBy(footprint)))
    .map((callback): Call => ({ ...wrong, id: undefined, ...callback }));
  if (calls.length < 2) return undefined;
  const [race] = calls.flatMap((call) =>
    calls.flatMap((rival) => (rival !== call && staleReadOf(call, rival, false)) || []),
  );
  if (!wereDisturbed) return race && { ...raceOf([race.call, race.rival], undefined, entries), culprits: [] };
  const cause = {
    name: `repeated or late ${routeOf(calls.at(-1)!)}`,
    severity: 'data',
    kind: 'unsafe retry',
  } as const;
  const conflicts =
    race?.conflicts ?? calls.slice(-2).flatMap((call) => marked(call, writesOf(call), 'committed'));
  return { cause, conflicts, culprits: [] };
}

/**
 * A retry is a fact, whereas the log only suggests a race, so the retry comes first. But if the answer has more surplus entries than there
 * were retries, the race does: otherwise, accepting the retry would hide a job that was taken twice.
 */
function blameBackgroundWork(
  workers: readonly Footprint[],
  wrong: Call,
  mismatches: readonly Mismatch[],
  entries: Entries,
): Diagnosis | undefined {
  const shown = workers.flat().filter(({ writes }) => intersect(writes, readBy(wrong.footprint)));
  const retries = shown.filter(({ repeatsUs }) => repeatsUs !== undefined).length;
  const exceedsRetries = mismatches.some(
    ({ kind, observed, serial }) => kind === 'length' && Number(observed) - Number(serial) > retries,
  );
  const retry = blameRetriedCall(shown, wrong, entries);
  return retry !== undefined && !exceedsRetries ? retry : (blameWorkers(workers, wrong, entries) ?? retry);
}

/** Undefined unless one of the accesses that the wrong answer shows repeats a call that had taken effect without a response. */
function blameRetriedCall(shown: Footprint, wrong: Call, entries: Entries): Diagnosis | undefined {
  const retry = shown.find(({ repeatsUs }) => repeatsUs !== undefined);
  if (retry === undefined) return undefined;
  const attempts = shown.filter((access) => access === retry || access.atUs === retry.repeatsUs);
  return {
    cause: {
      name: `retried background call to ${dataNames(retry.writes, entries)}`,
      severity: 'data',
      kind: 'unsafe retry',
    },
    conflicts: marked({ ...wrong, id: undefined }, attempts, 'committed'),
    culprits: [],
  };
}

/** Undefined unless two programs have got in each other's way in the background, and the wrong answer shows what they have changed. */
function blameWorkers(workers: readonly Footprint[], wrong: Call, entries: Entries): Diagnosis | undefined {
  if (!intersect(readBy(wrong.footprint), changedBy(workers.flat()))) return undefined;
  const jobs = workers.map((footprint) =>
    jobsIn(footprint).map((job): Call => ({ ...wrong, id: undefined, footprint: job })),
  );
  const [first] = jobs
    .flatMap((calls, at) =>
      calls.flatMap((call) =>
        jobs
          .toSpliced(at, 1)
          .flat()
          .flatMap((rival) => staleReadOf(call, rival, false) ?? []),
      ),
    )
    .sort(byLastAccess);
  if (first === undefined) return undefined;
  const name = `race condition between background workers on ${dataNames(first.names, entries)}`;
  return {
    cause: { name, severity: 'data', kind: 'race condition' },
    conflicts: first.conflicts,
    culprits: [],
  };
}

/** Splits the work of a program into jobs: each is its last look at the data, and the writes that follow. */
function jobsIn(footprint: Footprint): Footprint[] {
  const starts = footprint.flatMap(({ reads, writes }, at) =>
    reads.length > 0 && writes.length === 0 ? at : [],
  );
  return starts
    .map((start, at) => footprint.slice(start, starts[at + 1]))
    .filter((job) => changedBy(job).length > 0);
}

function blameWithin(group: readonly Call[], wrong: Call, entries: Entries): Diagnosis {
  const isError = wrong.operation.answer?.kind === 'error';
  const cutOff = group.find(
    (call) => wasCrashed(call) || (isUnknown(call) && !call.isRead && call !== wrong),
  );
  const disturbed = group.find(({ wasRepeated }) => wasRepeated) ?? cutOff;
  const isDeadlock = group.some(({ footprint }) =>
    footprint?.some(({ error }) => error?.code === deadlockCode),
  );
  if (isDeadlock && isError) return deadlockOf(group);
  if (disturbed === undefined || (isError && group.length > 1))
    return raceOf(group, isError ? wrong : undefined, entries);
  return disturbanceOf(disturbed);
}

function deadlockOf(group: readonly Call[]): Diagnosis {
  const writers = group.filter(({ isRead }) => !isRead);
  const culprits = writers.length > 1 ? writers : group;
  const name = `deadlock in ${listed(culprits.map(routeOf))}`;
  return { cause: { name, severity: 'error', kind: 'deadlock' }, conflicts: [], culprits };
}

/** @param broken the operation that has ended in a server error, if that is what is wrong */
function raceOf(group: readonly Call[], broken: Call | undefined, entries: Entries): Diagnosis {
  const causeOf = (subject: string): Cause => ({
    name: `race condition in ${subject}${broken ? ', with a server error' : ''}`,
    severity: broken ? 'error' : 'data',
    kind: 'race condition',
  });
  const all = group.flatMap((call) =>
    group.flatMap((rival) => (rival === call ? [] : (staleReadOf(call, rival, call === broken) ?? []))),
  );
  const early = group.flatMap((call) => earlyWriteOf(call, group) ?? []);
  const found = early[0] ?? all.find(({ call }) => call === broken) ?? all.toSorted(byLastAccess).at(-1);
  if (found !== undefined) {
    const { call, rival, names, conflicts } = found;
    const general = names.map((name) => withoutValuesOf(call, name));
    const cause = causeOf(`${routeOf(call)} on ${dataNames(general, entries)}`);
    return { cause, conflicts, culprits: [call, rival] };
  }
  // Next to two writes, a read is a bystander.
  const writers = group.filter(({ isRead }) => !isRead);
  const culprits = writers.length > 1 ? writers : group;
  const conflicts = culprits.flatMap((call) => {
    const others = culprits.flatMap((other) => (other === call ? [] : (other.footprint ?? [])));
    const touched = [...readBy(others), ...changedBy(others)];
    return marked(
      call,
      writesOf(call).filter(({ writes }) => intersect(writes, touched)),
      'write',
    );
  });
  const waiting = culprits.filter(({ isInstant }) => !isInstant);
  // Without any data to tell them apart, two kinds of requests to one route may well run different code.
  const nameOf = (call: Call) =>
    routeOf(call).includes(call.operation.f) ? routeOf(call) : `${routeOf(call)} (${call.operation.f})`;
  return {
    cause: causeOf(listed((waiting.length > 0 ? waiting : culprits).map(nameOf))),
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

/** Of several writes to one table, such as an update and an insert, the later kinds are mostly about other rows. */
const likeTheFirst = (accesses: Footprint): Footprint =>
  accesses.filter(
    ({ reads, writes }) =>
      accesses.find((first) => intersect(first.writes, writes))!.reads.length === reads.length,
  );

const byLastAccess = (left: Interference, right: Interference): number =>
  left.call.footprint!.at(-1)!.atUs - right.call.footprint!.at(-1)!.atUs;

/** Undefined unless the operation has read something, the rival has then changed it, and the operation has gone on to write. */
function staleReadOf(call: Call, rival: Call, hasBrokenDown: boolean): Interference | undefined {
  const { footprint = [] } = call;
  const attempts = writesOf(call).filter(({ committedUs, error }) => (committedUs ?? error) !== undefined);
  // A write that has found nothing left to change may still be what the answer rests on.
  const acts = attempts.length > 0 ? attempts : hasBrokenDown ? footprint.slice(-1) : writesOf(call);
  const endUsOf = ({ atUs, committedUs = atUs }: Access) => committedUs;
  const endUs = Math.max(...acts.map(endUsOf));
  const outdates = ({ writes, committedUs = -1 }: Access, read: Access) =>
    read.atUs <= committedUs && committedUs <= endUs && intersect(writes, read.reads);
  const plainReads = footprint.filter(({ writes }) => writes.length === 0);
  const stale = plainReads.filter(
    (read) =>
      acts.some((act) => act !== read && act.atUs >= read.atUs) &&
      writesOf(rival).some((write) => outdates(write, read)),
  );
  if (stale.length === 0) return undefined;
  const changes = writesOf(rival).filter((write) => stale.some((read) => outdates(write, read)));
  const contested = readBy(stale).filter((name) => intersect([name], changedBy(changes)));
  // What the operation reads and then writes does not depend on where the rival has got in.
  const rewritten = plainReads.flatMap(({ reads, atUs }) =>
    reads.filter((name) => writesOf(call).some((write) => write.atUs >= atUs && write.writes.includes(name))),
  );
  const later = acts.filter(({ atUs }) => atUs >= stale[0]!.atUs);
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
        clearing !== undefined && committedUs > clearing.atUs && intersect(names, readBy(rival.footprint)),
    );
    if (pending.length === 0) continue;
    const stale = rival.footprint!.filter(({ reads }) => intersect(reads, changedBy(pending)));
    const conflicts = [
      ...marked(call, [clearing!], 'early write'),
      ...marked(rival, stale, 'stale read'),
      ...marked(rival, [refill!], 'stale write'),
    ];
    return { call, rival, names: clearing!.writes, conflicts };
  }
  return undefined;
}
