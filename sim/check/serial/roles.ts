/**
 * Finds the fields that hold ids from a sequence. Such ids differ between a concurrent and a serial run although nothing is wrong,
 * because a sequence skips the numbers of attempts that were rolled back. A counter that has lost an update looks just the same, so
 * the two are told apart by experiments with serial runs.
 */
import { groupBy } from '../collections.ts';
import type { Call } from './calls.ts';
import type { Role, SerialAnswer } from './comparison.ts';
import { type FieldPath, keyOf, leavesOf, scalarsIn } from './fields.ts';
import { numberedOf } from './shapes.ts';

/** How far the sequences of a database are advanced in the variant `renumbered`. */
export const sequenceShift = 1_000;

/** An operation of a serial run, and how it ended. */
export interface Performed {
  readonly call: Call;
  readonly answer: SerialAnswer;
}

/** The role of each field, by the `keyOf` its path. */
export type Roles = Map<string, Role>;

/**
 * The first experiment: the same run once more, after the sequences of all databases have been advanced. A number that moves by just
 * as much comes from one of them. A word that changes is derived from such a number.
 */
export function rolesAfterShift(
  usual: readonly Performed[],
  shifted: readonly SerialAnswer[],
  given: ReadonlySet<string>,
): Roles {
  const roles: Roles = new Map();
  for (const [index, { call, answer }] of usual.entries()) {
    const other = shifted[index]!;
    // An operation with a fixed id has missed its target. From here on, the two runs have different data.
    if (answer.type !== other.type || answer.answer?.label !== other.answer?.label) break;
    const [before, after] = [answer, other].map(({ output }) =>
      groupBy(leavesOf(output, [call.operation.f], given), ({ path }) => keyOf(path)),
    );
    for (const [key, leaves] of before!) {
      const values = leaves.map(({ value }) => value);
      const added = (after!.get(key) ?? [])
        .map(({ value }) => value)
        .filter((value) => !values.includes(value));
      const numbers = values.map((value) => numberedOf(value)?.number);
      if (added.some((value) => numbers.includes((numberedOf(value)?.number ?? 0) - sequenceShift)))
        roles.set(key, 'sequence');
      else if (after!.get(key)?.length === leaves.length && added.some(isEncodedId)) roles.set(key, 'random');
    }
  }
  return roles;
}

/** Encodings of ids mix letters of both cases, or letters and digits. */
const isEncodedId = (value: unknown): boolean =>
  typeof value === 'string' && /^[\w=-]{4,64}$/.test(value) && /[a-z][A-Z]|\d[a-z]/.test(value);

/**
 * The operations of the second experiment, for sequences that skerry cannot advance: those in memory or in Redis. It performs an
 * order twice, and reads after every write, so that one can see how each number comes about.
 */
export const probingCalls = (order: readonly Call[], reads: readonly Call[]): Call[] => [
  ...reads,
  ...[...order, ...order].flatMap((call) => (call.isRead ? [call] : [call, ...reads])),
];

/** A number in an answer of that experiment. */
interface Sighting {
  readonly path: FieldPath;
  readonly number: number;
  /** How many writes have been performed, including the operation itself. */
  readonly writes: number;
  /** The index of the operation. */
  readonly at: number;
  /** The request of a read; undefined for a write. */
  readonly read: string | undefined;
  /** The map that contains the number, as JSON. */
  readonly owner: string;
}

/** What the concurrent run contributes to that experiment. */
export interface Observed {
  readonly calls: readonly Performed[];
  readonly given: ReadonlySet<string>;
}

/**
 * The roles that the second experiment shows. A field is a sequence if each of its new numbers is the next one and belongs to one
 * thing only. It is a reference if it merely repeats the numbers of sequences. It is neither if a read ever shows one of its numbers
 * replaced by another, as with a counter or a balance, or if it repeats what clients have sent.
 */
export function rolesInProbe(probe: readonly Performed[], observed: Observed): Roles {
  const sightings = sightingsIn(probe, observed.given);
  const seen = groupBy(sightingsIn(observed.calls, observed.given), ({ path }) => keyOf(path));
  const writes = probe.filter(({ call }) => !call.isRead).map(({ call }) => scalarsIn(call.operation.value));
  const sent = new Set(observed.calls.flatMap(({ call }) => scalarsIn(call.operation.value)));
  const isEcho = (key: string, field: readonly Sighting[]) =>
    firstSightings(field).every(
      (first) => writes[first.writes - 1]?.includes(String(first.number)) ?? true,
    ) && (seen.get(key) ?? []).every(({ number }) => sent.has(String(number)));
  const fields = [...groupBy(sightings, ({ path }) => keyOf(path))].filter(
    ([key, field]) => !isReplaced(field) && !isEcho(key, field),
  );

  const counting = fields.filter(([, field]) => isKey(field) && countsUp(field, sightings));
  const proven = counting.filter(([key, field]) => isProven(field, seen.get(key) ?? [], writes.length));
  const ids = proven.flatMap(([, field]) => firstSightings(field));
  const isKnownId = ({ number, writes }: Sighting) =>
    writes === 0 || ids.some((id) => id.number === number && id.writes <= writes);
  const references = fields.filter(
    ([, field]) => field.some(({ writes }) => writes > 0) && firstSightings(field).every(isKnownId),
  );
  // A list of things with such ids also has those whose writes got no answer, so its ids need no partner elsewhere.
  const listed = references.filter(([, field]) => field[0]!.path.includes('*') && isKey(field));
  const sequences = [...proven, ...listed];
  return new Map<string, Role>([
    ...references.map(([key]) => [key, 'reference'] as const),
    ...sequences.map(([key]) => [key, 'sequence'] as const),
  ]);
}

function sightingsIn(run: readonly Performed[], given: ReadonlySet<string>): Sighting[] {
  let writes = 0;
  return run.flatMap(({ call: { operation, isRead }, answer }, at) => {
    if (!isRead) writes += 1;
    // The same read may ask for another thing once the write that it refers to was repeated. Its request tells.
    const read = isRead
      ? JSON.stringify([operation.client, operation.f, operation.key, answer.request])
      : undefined;
    return leavesOf(answer.output, [operation.f], given).flatMap(({ path, value, owner }) => {
      const number = numberedOf(value)?.number;
      return number === undefined
        ? []
        : [{ path, number, writes, at, read, owner: JSON.stringify(owner ?? at) }];
    });
  });
}

/** Each number once, in the order in which they have appeared. */
const firstSightings = (field: readonly Sighting[]): Sighting[] =>
  [...groupBy(field, ({ number }) => number).values()]
    .map(([first]) => first!)
    .sort((left, right) => left.writes - right.writes || left.number - right.number);

/** Whether a single write has made some read lose a number and gain another one. */
function isReplaced(field: readonly Sighting[]): boolean {
  const reads = field.filter(({ read }) => read !== undefined);
  return [...groupBy(reads, ({ read }) => read).values()].some((sightings) => {
    const answers = [...groupBy(sightings, ({ at }) => at).values()];
    return answers.some((answer, index) => {
      const previous = answers[index - 1];
      if (previous === undefined || answer[0]!.writes > previous[0]!.writes + 1) return false;
      const [before, after] = [previous.map(({ number }) => number), answer.map(({ number }) => number)];
      return lacksSome(after, before) && lacksSome(before, after) && !hasSlid(before, after);
    });
  });
}

/** Whether a list of the latest things has lost only its oldest numbers, and gained only newer ones. */
function hasSlid(before: readonly number[], after: readonly number[]): boolean {
  const kept = before.filter((number) => after.includes(number));
  const areDistinct = [before, after].every((numbers) => new Set(numbers).size === numbers.length);
  return (
    areDistinct &&
    kept.length > 0 &&
    before.every((number) => kept.includes(number) || number < Math.min(...kept)) &&
    after.every((number) => kept.includes(number) || number > Math.max(...kept))
  );
}

/** Whether a list lacks one of the wanted numbers, or has it less often. */
function lacksSome(numbers: readonly number[], wanted: readonly number[]): boolean {
  const counts = groupBy(numbers, (number) => number);
  return [...groupBy(wanted, (number) => number)].some(
    ([number, { length }]) => (counts.get(number)?.length ?? 0) < length,
  );
}

/** Whether no two things share a number. A write that is repeated may return the same thing again. */
const isKey = (field: readonly Sighting[]): boolean =>
  [...groupBy(field, ({ number }) => number).values()].every((same) =>
    same[0]!.read === undefined
      ? same.every(({ owner }) => owner === same[0]!.owner)
      : new Set(same.map(({ at }) => at)).size === same.length,
  );

/** Whether each new number is the next one. Each write in between may have used up another, and other fields may share the sequence. */
function countsUp(field: readonly Sighting[], all: readonly Sighting[]): boolean {
  return firstSightings(field).every((next, index, firsts) => {
    const last = firsts[index - 1];
    if (last === undefined || next.writes === 0) return true;
    if (last.writes === 0) return next.number > last.number;
    const isBetween = ({ number, writes }: Sighting) =>
      last.number < number && number < next.number && last.writes <= writes && writes <= next.writes;
    const shared = firstSightings(all).filter(isBetween).length;
    return (
      next.number > last.number &&
      next.number - last.number <= Math.max(1, next.writes - last.writes) + shared
    );
  });
}

/**
 * Whether there are enough numbers to call a field a sequence. Often only one write can succeed, as when there is one seat. Its number
 * then counts as an id if the write returns it, and if the concurrent run is no further ahead than its attempts can explain.
 */
function isProven(field: readonly Sighting[], observed: readonly Sighting[], writes: number): boolean {
  const added = firstSightings(field).filter((first) => first.writes > 0);
  const [only] = added;
  if (added.length !== 1 || only === undefined) return added.length > 1;
  const known = new Set(field.map(({ number }) => number));
  const isExplained = ({ number }: Sighting) =>
    known.has(number) || (number > only.number && number <= only.number + writes + 2);
  return only.read === undefined && observed.every(isExplained);
}
