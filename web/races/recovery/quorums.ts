/**
 * Recognises a quorum store by what its requests do: a write makes the same change on several machines, reads ask several of them, and
 * the store can do without one. Running the same program is not enough, since shards do that too, and so do the participants of a commit.
 */

import {
  kindOfData,
  type ReadWriteSet,
  readBy,
  writtenBy,
} from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';

/** With fewer replicas, a majority is all of them. */
const replicasMin = 3;

interface Operation {
  readonly readWriteSet: ReadWriteSet;
}

/** What a write has done to a row, a key or a file. */
type Copy = Pick<Change, 'place' | 'key' | 'after'>;

/** How a store copes while one of the machines that usually get a write is down. */
export interface Redundancy {
  /** The machines without which it still accepts the write, or still shows it. The participants of a commit are not among them. */
  readonly dispensable: readonly string[];
  /** The machines without which reads give no answer, so that no read can miss their copies. */
  readonly neededByReads: readonly string[];
  /** Reads give no answer either if this many of the others are down. Absent if that takes more than half of all. */
  readonly blockingCount?: number;
}

/** What a client has seen of a write and its reads, in a control run in which some machines went down. */
export interface OutageResult {
  readonly isAcknowledged: boolean;
  /** Whether the reads have shown all of the write. */
  readonly isShown: boolean;
  /** Whether all reads have reached the store, and have failed there. */
  readonly isUnreadable: boolean;
}

/** A write that a fault has disturbed. */
export interface DisturbedWrite {
  /** `assumed`: another search measures it. `unknown`: three equal copies count as redundant. */
  readonly redundancy: Redundancy | 'assumed' | 'unknown';
  /** What it has changed in one or more runs without a fault. */
  readonly usual: readonly (readonly Copy[])[];
  /** What it has changed this time. */
  readonly actual: readonly Copy[];
  /** The reads that show it without a fault. */
  readonly reads: readonly Operation[];
  readonly isAcknowledged: boolean;
}

/** `db` for `db/account`. */
const machineOf = (place: string): string => place.split('/')[0]!;

const isOn = (machine: string) => (copy: Copy) => machineOf(copy.place) === machine;

/** `/account` for `db/account`, which is the same on every replica. */
const dataOf = (place: string): string => kindOfData(place).slice(machineOf(place).length);

/** How many of some machines an operation has called, or has used the data of. */
function countUsed(machines: readonly string[], { readWriteSet }: Operation): number {
  const used = [...readBy(readWriteSet), ...writtenBy(readWriteSet)].map(machineOf);
  return machines.filter((machine) => used.includes(machine)).length;
}

/** Whether a write and some reads use enough machines of one set to be those of a quorum store. */
export const mayUseQuorums = (
  write: Operation,
  reads: readonly Operation[],
  sets: readonly string[][],
): boolean =>
  writtenBy(write.readWriteSet).length > 0 &&
  sets.some(
    (set) =>
      set.length >= replicasMin &&
      countUsed(set, write) > 1 &&
      reads.some((read) => countUsed(set, read) > 1),
  );

const machinesOf = (copies: readonly Copy[]): string[] => [
  ...new Set(copies.map(({ place }) => machineOf(place))),
];

/**
 * Takes down each machine that has a copy, in up to two control runs each, and then more and more of them at once.
 * @param reads those that show the write. Without any, nothing is run
 * @param runWithout resolves with undefined if the run could not be finished
 */
export async function measureRedundancy(
  copies: readonly Copy[],
  reads: readonly Operation[],
  runWithout: (machines: string[], from: 'write' | 'reads') => Promise<OutageResult | undefined>,
): Promise<Redundancy> {
  const neededByReads: string[] = [];
  const dispensable: string[] = [];
  for (const machine of machinesOf(copies)) {
    if (reads.every((read) => countUsed([machine], read) === 0)) continue;
    const reading = await runWithout([machine], 'reads');
    if (reading?.isUnreadable) neededByReads.push(machine);
    if (reading?.isShown || (await runWithout([machine], 'write'))?.isAcknowledged) dispensable.push(machine);
  }
  // Reads may also ask replicas that only get a copy when others fail.
  const read = reads.flatMap(({ readWriteSet }) => [...readBy(readWriteSet)]);
  const asked = read
    .filter((place) => copies.some((copy) => dataOf(copy.place) === dataOf(place)))
    .map(machineOf);
  const others = [...new Set(asked)].filter((machine) => !neededByReads.includes(machine));
  for (let count = 2; dispensable.length > 0 && count <= others.length / 2; count += 1) {
    // One set could be unreadable because it has a primary and its only standby.
    const blocks = async (machines: string[]) => (await runWithout(machines, 'reads'))?.isUnreadable;
    if ((await blocks(others.slice(0, count))) && (await blocks(others.slice(-count))))
      return { dispensable, neededByReads, blockingCount: count };
  }
  return { dispensable, neededByReads };
}

type Word = readonly [position: number, text: string];

const wordsIn = ({ key, after }: Copy): Word[] => [
  ...JSON.stringify([key, after])
    .split(/[\s",[\]{}]+/)
    .entries(),
];

/**
 * The machines that get the same copies as `holder`, usually or only this time. Each may put its own name in them. The write must be
 * limited to one kind of data.
 */
function replicasOf(holder: string, { usual, actual }: Pick<DisturbedWrite, 'usual' | 'actual'>): string[] {
  const [expected = []] = usual;
  const wordsOn = (machine: string, copies: readonly Copy[]) => copies.filter(isOn(machine)).flatMap(wordsIn);
  // What varies between runs is left out, since each replica may choose ids and times by itself.
  const contentOn = (machine: string) =>
    usual
      .map((copies) => wordsOn(machine, copies))
      .reduce((common, words) => common.filter(([, text]) => words.some(([, other]) => other === text)));
  const hasContentOf = (machine: string, other: string) => {
    const words = wordsOn(machine, expected.some(isOn(machine)) ? expected : actual);
    return contentOn(other).every(([position, text]) =>
      words.some(
        ([at, word]) => at === position && (word === text || word === text.replaceAll(other, machine)),
      ),
    );
  };
  return machinesOf([...expected, ...actual]).filter(
    (machine) => hasContentOf(machine, holder) && hasContentOf(holder, machine),
  );
}

function isRedundant(replicas: readonly string[], redundancy: DisturbedWrite['redundancy']): boolean {
  if (redundancy === 'unknown') return replicas.length >= replicasMin;
  return redundancy === 'assumed' || replicas.some((replica) => redundancy.dispensable.includes(replica));
}

/**
 * Whether the replicas of a table, key or file may disagree about a write: `place` lacks its copy, or has one that it usually does not get.
 * The store must be redundant, and no read may trust a single replica. An acknowledged write must be on machines that reads cannot do
 * without, or on a majority that every read meets. The caller must still compare what the reads return.
 * @param isExtra whether `place` has a change that no run without a fault makes there
 */
export function mayDisagree(place: string, write: DisturbedWrite, isExtra = false): boolean {
  const alike = (copies: readonly Copy[]) => copies.filter((copy) => dataOf(copy.place) === dataOf(place));
  const [usual, actual, machine] = [write.usual.map(alike), alike(write.actual), machineOf(place)];
  const [expected = []] = usual;
  const holders = machinesOf(expected);
  if (holders.length < 2 || (isExtra && holders.includes(machine))) return false;
  const holder = holders.includes(machine) ? machine : holders[0]!;
  const replicas = replicasOf(holder, { usual, actual });
  const { reads, isAcknowledged, redundancy } = write;
  const asked = reads.map((read) => countUsed(replicas, read)).filter((count) => count > 0);
  if (
    !isRedundant(replicas, redundancy) ||
    !replicas.includes(machine) ||
    asked.length === 0 ||
    asked.includes(1)
  )
    return false;
  const written = replicas.filter(
    (replica) => actual.filter(isOn(replica)).length === expected.filter(isOn(holder)).length,
  );
  if (isExtra ? !written.includes(machine) : written.length === replicas.length) return false;
  if (!isAcknowledged) return written.length > 0;
  const missable = Math.max(replicas.length / 2, replicas.length - Math.min(...asked));
  if (written.length > missable) return true;
  if (typeof redundancy === 'string') return false;
  const { neededByReads, blockingCount = Infinity } = redundancy;
  return written.length >= blockingCount || written.some((replica) => neededByReads.includes(replica));
}
