/**
 * Recognises a quorum store by what its requests do: a write makes the same change on three or more machines, and reads ask several of
 * them. Running the same program is not enough, since shards do that too, and so may a coordinator and its participants.
 */
import type { Change } from './changes.ts';
import { type Footprint, kindOfData, readBy, writtenBy } from './footprints.ts';

/** With fewer replicas, a majority is all of them. */
const replicasMin = 3;

interface Operation {
  readonly footprint: Footprint;
}

/** What a write has done to a row, a key or a file. */
type Copy = Pick<Change, 'place' | 'key' | 'after'>;

/** A write that a fault has disturbed. */
export interface DisturbedWrite {
  /** What it has changed in one or more runs without a fault. */
  readonly usual: readonly (readonly Copy[])[];
  /** Where it has changed something this time. */
  readonly actual: readonly Pick<Copy, 'place'>[];
  /** The reads that show it without a fault. */
  readonly reads: readonly Operation[];
  readonly isAcknowledged: boolean;
}

/** `db` for `db/account`. */
const machineOf = (place: string): string => place.split('/')[0]!;

/** `/account` for `db/account`, which is the same on every replica. */
const dataOf = (place: string): string => kindOfData(place).slice(machineOf(place).length);

/** How many of some machines an operation has called, or has used the data of. */
function countUsed(machines: readonly string[], { footprint }: Operation): number {
  const used = [...readBy(footprint), ...writtenBy(footprint)].map(machineOf);
  return machines.filter((machine) => used.includes(machine)).length;
}

/** Whether a write and some reads use enough machines of one set to be those of a quorum store. */
export const mayUseQuorums = (
  write: Operation,
  reads: readonly Operation[],
  sets: readonly string[][],
): boolean =>
  sets.some((set) => countUsed(set, write) >= replicasMin && reads.some((read) => countUsed(set, read) > 1));

const wordsIn = ({ key, after }: Copy): string[] => JSON.stringify([key, after]).split(/[\s",[\]{}]+/);

/** What the copies of all runs have in common. That leaves out the ids and times that each replica may choose by itself. */
function commonContentOf([first = [], ...others]: DisturbedWrite['usual']): string {
  const otherWords = others.map((copies) => new Set(copies.flatMap(wordsIn)));
  return first
    .map((copy) => wordsIn(copy).filter((word) => otherWords.every((words) => words.has(word))))
    .sort()
    .join();
}

/**
 * Whether the replicas of a table, key or file may disagree about a write. No read may trust a single one of them. An acknowledged write
 * must be on a majority that every read meets, since a read that meets no fault could find even a single copy. The caller must still compare what the reads
 * return, and the contents of the copies that exist.
 */
export function mayDisagree(
  place: string,
  { usual, actual, reads, isAcknowledged }: DisturbedWrite,
): boolean {
  const isOn = (machine: string) => (copy: Pick<Copy, 'place'>) =>
    machineOf(copy.place) === machine && dataOf(copy.place) === dataOf(place);
  const contentOn = (machine: string) => commonContentOf(usual.map((copies) => copies.filter(isOn(machine))));
  const [expected = []] = usual;
  const replicas = [...new Set(expected.map((copy) => machineOf(copy.place)))].filter(
    (machine) => expected.some(isOn(machine)) && contentOn(machine) === contentOn(machineOf(place)),
  );
  const asked = reads.map((read) => countUsed(replicas, read));
  if (replicas.length < replicasMin || asked.includes(1) || !asked.some((count) => count > 1)) return false;
  const written = replicas.filter(
    (machine) => actual.filter(isOn(machine)).length === expected.filter(isOn(machine)).length,
  ).length;
  const unasked = replicas.length - Math.min(...asked.filter((count) => count > 0));
  return written < replicas.length && written > (isAcknowledged ? Math.max(replicas.length / 2, unasked) : 0);
}
