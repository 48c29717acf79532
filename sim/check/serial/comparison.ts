/** Compares the answers of one run with those of another, up to a renaming of ids. */
import type { DifferingPart } from '../evidence.ts';
import type { Operation } from '../history.ts';
import type { OperationTraits } from './calls.ts';
import { areIds, type FieldPath, type Fields, isMap, keyOf, leavesOf } from './fields.ts';
import { distinctOmissions, type Omission } from './omissions.ts';
import {
  areAdjacentDates,
  areClockReadings,
  type ClockRange,
  datesIn,
  hasTime,
  isEpochTime,
  isRandomWord,
  lookVolatile,
  numberedOf,
  withoutDates,
  withoutVolatileParts,
} from './shapes.ts';

/** How an operation ended. */
export type SerialAnswer = Pick<Operation, 'type' | 'answer' | 'output' | 'request'> &
  Pick<OperationTraits, 'copies'>;

/**
 * What serial runs have shown a field to be. A field without a role is data, unless its values are readings of the clock
 * or random words.
 * - `sequence`: an id from a sequence, which may skip numbers but not repeat one.
 * - `reference`: it repeats the id that another field has handed out.
 * - `random`: an id that is drawn anew in each run.
 * - `time`: it follows the clock at some distance, as an expiry does.
 * - `unstable`: it differs between serial runs in some other way, and cannot be compared.
 */
export type Role = 'sequence' | 'reference' | 'random' | 'time' | 'unstable';

/** One place in which two answers differ. */
export interface Mismatch {
  /**
   * - `outcome`: the answers have different types or labels.
   * - `length`: two lists have these numbers of elements.
   * - `distinct`: the ids in two lists have these numbers of different values.
   * - `sent`: the requests themselves differ, in a value that they have taken from this place in an earlier answer.
   */
  readonly kind: 'outcome' | 'length' | 'distinct' | 'sent' | 'value';
  readonly path: FieldPath;
  readonly observed: unknown;
  readonly serial: unknown;
  /** The innermost elements of lists that it is about. */
  readonly elements?: DifferingPart;
}

/** A mismatch, which does not count if it has an excuse. */
interface Difference extends Mismatch {
  readonly excuse?: Omission['reason'];
}

export interface ComparisonRules {
  roleOf(path: FieldPath): Role | undefined;
  /** Whether the order of lists counts. Services sort by timestamps and ids, which are not assigned in the order of commits. */
  readonly isOrdered: boolean;
  /** The limits of the lists that have one, by the `keyOf` their paths. */
  readonly pageSizes?: ReadonlyMap<string, number>;
  /** Texts that clients have chosen. They are data, even if they look like ids or times. */
  readonly given: ReadonlySet<string>;
  /** Times outside of this range are data, unless their field has the role `time`. Without it, any time may come from a clock. */
  readonly clockRange?: ClockRange | undefined;
}

/** A one-to-one correspondence between the ids of two runs. */
class Renaming {
  readonly #forward = new Map<string, string>();
  readonly #backward = new Map<string, string>();

  allows(observed: string, serial: string): boolean {
    return (
      (this.#forward.get(observed) ?? serial) === serial &&
      (this.#backward.get(serial) ?? observed) === observed
    );
  }

  add(observed: string, serial: string): void {
    this.#forward.set(observed, serial);
    this.#backward.set(serial, observed);
  }
}

interface Place {
  readonly path: FieldPath;
  /** Inside a list, similar elements may be paired wrongly, so their ids are not held to that pairing later. */
  readonly isInList: boolean;
  /** The ids of the enclosing maps; see `pairOf`. */
  readonly pairs: readonly string[];
}

/** A shorter text that varies between runs may be a version number in quotes, or an amount. */
const opaqueMin = 10;

/** Two ids that correspond, by their numbers if they have any. */
const pairOf = (observed: unknown, serial: unknown): string =>
  [observed, serial].map((id) => numberedOf(id)?.number ?? id).join(' ');

const mismatchesIn = (differences: readonly Difference[]): Mismatch[] =>
  differences.filter(({ excuse }) => excuse === undefined);

/** Takes the answers of two runs in the order of one of them, and remembers which ids correspond. */
export class Comparison {
  /** The differences that have not counted so far. */
  readonly omissions: Omission[] = [];
  readonly #rules: ComparisonRules;
  readonly #givenDates: ReadonlySet<string>;
  /** Random ids have one renaming. Sequences have one for each field, because tables use the same numbers. */
  readonly #renamings = new Map<string, Renaming>();
  /** All ids that correspond. They also occur in other fields, and in links and messages. */
  readonly #pairs = new Set<string>();

  constructor(rules: ComparisonRules) {
    this.#rules = rules;
    this.#givenDates = new Set([...rules.given].flatMap(datesIn));
  }

  /** @param f the name of the operation */
  answers(f: string, observed: SerialAnswer, serial: SerialAnswer): Mismatch[] {
    if (observed.type !== serial.type || observed.answer?.label !== serial.answer?.label)
      return [{ kind: 'outcome', path: [f], observed, serial }];
    const differences = this.#values(observed.output, serial.output, {
      path: [f],
      isInList: false,
      pairs: [],
    });
    const renamed = differences.filter(({ excuse }) => excuse === 'id');
    for (const id of renamed) this.#pairs.add(pairOf(id.observed, id.serial));
    this.omissions.push(
      ...distinctOmissions(
        differences.flatMap(({ excuse: reason, path }) => (reason ? [{ reason, path }] : [])),
      ),
    );
    const mismatches = mismatchesIn(differences);
    return mismatches.length > 0 ? mismatches : this.#repeatedIds(f, observed, serial, renamed);
  }

  /** Notes that two requests have named the same thing by these ids, which their answers may repeat. */
  pair(observed: unknown, serial: unknown): void {
    this.#pairs.add(pairOf(observed, serial));
  }

  /** Compares what two requests have taken from earlier answers. Ids and tokens may differ, but data such as a balance may not. */
  copies(path: FieldPath, observed: unknown, serial: unknown): Mismatch[] {
    if (lookVolatile(observed, serial) && typeof observed === 'string' && observed.length >= opaqueMin)
      return [];
    const differences = this.#values(observed, serial, { path, isInList: true, pairs: [] });
    return mismatchesIn(differences).map((mismatch) => ({ ...mismatch, kind: 'sent' }));
  }

  /** A list must not have an id twice where the other list has two ids. */
  #repeatedIds(
    f: string,
    observed: SerialAnswer,
    serial: SerialAnswer,
    renamed: readonly Difference[],
  ): Mismatch[] {
    if (renamed.length === 0) return [];
    const leaves = [observed, serial].map(({ output }) => leavesOf(output, [f], this.#rules.given));
    return [...new Map(renamed.map(({ path }) => [keyOf(path), path]))].flatMap(([key, path]): Mismatch[] => {
      const [left, right] = leaves.map(
        (all) => new Set(all.filter((leaf) => keyOf(leaf.path) === key).map(({ value }) => value)).size,
      );
      return left === right ? [] : [{ kind: 'distinct', path, observed: left, serial: right }];
    });
  }

  #values(observed: unknown, serial: unknown, place: Place): Difference[] {
    const { path } = place;
    const difference = { kind: 'value', path, observed, serial } as const;
    const role = this.#rules.roleOf(path);
    if (role === 'unstable') return [{ excuse: role, ...difference }];
    if (Array.isArray(observed) && Array.isArray(serial)) return this.#lists(observed, serial, place);
    if (isMap(observed) && isMap(serial)) return this.#maps(observed, serial, place);
    const verdict = this.#leaves(observed, serial, role, place);
    if (verdict === undefined) return [difference];
    return observed === serial ? [] : [{ excuse: verdict, ...difference }];
  }

  #maps(observed: Fields, serial: Fields, place: Place): Difference[] {
    const keys = [...new Set([...Object.keys(observed), ...Object.keys(serial)])];
    if (areIds(keys, this.#rules.given))
      return this.#lists(Object.values(observed), Object.values(serial), place);
    const ids = keys.filter((key) => this.#rules.roleOf([...place.path, key]) === 'sequence');
    const pairs = [...place.pairs, ...ids.map((key) => pairOf(observed[key], serial[key]))];
    return keys.flatMap((key) =>
      this.#values(observed[key], serial[key], { ...place, path: [...place.path, key], pairs }),
    );
  }

  #lists(observed: readonly unknown[], serial: readonly unknown[], outer: Place): Difference[] {
    const place = { ...outer, path: [...outer.path, '*'], isInList: true };
    const compare = (left: unknown, right: unknown) => this.#values(left, right, place);
    const whole = {
      kind: 'length',
      path: outer.path,
      observed: observed.length,
      serial: serial.length,
    } as const;
    const isSameLength = observed.length === serial.length;
    const inOrder = isSameLength ? observed.flatMap((element, index) => compare(element, serial[index])) : [];
    if (isSameLength && (this.#rules.isOrdered || mismatchesIn(inOrder).length === 0)) return inOrder;
    const { excused, left, right } = this.#rules.isOrdered
      ? { excused: [], left: observed, right: serial }
      : paired(observed, serial, compare);
    // One mismatch for each element without a partner, so that a search can tell when it comes closer.
    const field = outer.path.slice(1);
    if (!isSameLength)
      return Array.from({ length: Math.max(left.length, right.length) }, (_, at) => ({
        elements: { field, observed: left[at], serial: right[at] },
        ...whole,
      }));
    const isAtEnd =
      left.length === 1 && observed.slice(-2).includes(left[0]) && serial.slice(-2).includes(right[0]);
    if (isAtEnd && this.#rules.pageSizes?.get(keyOf(outer.path)) === observed.length)
      return [...excused, { excuse: 'page', ...whole }];
    const free = [...right];
    const closest = left.flatMap((element) => {
      const all = free.map((other) => compare(element, other));
      const fewest = all.reduce((best, next) =>
        mismatchesIn(next).length < mismatchesIn(best).length ? next : best,
      );
      const elements = { field, observed: element, serial: free.splice(all.indexOf(fewest), 1)[0] };
      return fewest.map((difference) => ({ elements, ...difference }));
    });
    return [...closest, ...excused, { excuse: 'order', ...whole }];
  }

  /** Undefined if two values do not correspond. Otherwise the reason why they do, in case that they are not equal. */
  #leaves(
    observed: unknown,
    serial: unknown,
    role: Role | undefined,
    place: Place,
  ): Omission['reason'] | undefined {
    const exactly = observed === serial ? 'id' : undefined;
    const isScalar = typeof observed === 'string' || typeof observed === 'number';
    if (!isScalar || typeof observed !== typeof serial) return exactly;
    const [left, right] = [String(observed), String(serial)];
    const { given, clockRange } = this.#rules;
    const isNumber =
      typeof observed === 'number' || [left, right].every((text) => /^-?\d+(\.\d+)?$/.test(text));
    if (!isNumber && (given.has(left) || given.has(right))) return exactly;
    if (role === 'random' || (isRandomWord(left) && isRandomWord(right)))
      return this.#renames('random', left, right, place) ? 'id' : undefined;
    const [id, otherId] =
      role === undefined || role === 'time' ? [] : [numberedOf(observed), numberedOf(serial)];
    if (id !== undefined && otherId !== undefined && this.#isSameText(id.rest, otherId.rest, place)) {
      if (role === 'sequence') return this.#renames(keyOf(place.path), left, right, place) ? 'id' : undefined;
      if (this.#isRenamed(id.number, otherId.number, place)) return 'id';
    }
    if (left === right) return exactly;
    if (role !== 'time' && clockRange && !areClockReadings(left, right, clockRange)) return undefined;
    if (isNumber) return isEpochTime(Number(left)) && isEpochTime(Number(right)) ? 'time' : undefined;
    if (!this.#isSameText(left, right, place)) return undefined;
    return hasTime(left) ? 'time' : withoutVolatileParts(left) === left ? 'id' : 'token';
  }

  /** Whether two texts differ only in times, tokens, and ids that are known to correspond. */
  #isSameText(observed: string, serial: string, place: Place): boolean {
    const [dates, otherDates] = [datesIn(observed), datesIn(serial)];
    const isSameDay = (date: string, other = '') =>
      date === other ||
      (areAdjacentDates(date, other) && !this.#givenDates.has(date) && !this.#givenDates.has(other));
    if (!dates.every((date, index) => isSameDay(date, otherDates[index]))) return false;
    const [parts = [], others = []] = [observed, serial].map((text) =>
      withoutDates(withoutVolatileParts(text)).split(/(\d+)/),
    );
    return (
      parts.length === others.length &&
      parts.every(
        (part, index) =>
          part === others[index] ||
          (index % 2 === 1 && this.#isRenamed(Number(part), Number(others[index]), place)),
      )
    );
  }

  #isRenamed(observed: number, serial: number, { pairs }: Place): boolean {
    const pair = pairOf(observed, serial);
    return this.#pairs.has(pair) || pairs.includes(pair);
  }

  #renames(name: string, observed: string, serial: string, { isInList }: Place): boolean {
    const renaming = this.#renamings.get(name) ?? new Renaming();
    if (!renaming.allows(observed, serial)) return false;
    if (isInList) return true;
    renaming.add(observed, serial);
    this.#renamings.set(name, renaming);
    this.#pairs.add(pairOf(observed, serial));
    return true;
  }
}

/** Pairs the elements of two lists that correspond. Returns their differences, and the elements that remain on each side. */
function paired(
  observed: readonly unknown[],
  serial: readonly unknown[],
  compare: (left: unknown, right: unknown) => Difference[],
) {
  const right = [...serial];
  const excused: Difference[] = [];
  const left = observed.filter((element) => {
    const partner = right.findIndex((other) => mismatchesIn(compare(element, other)).length === 0);
    if (partner >= 0) excused.push(...compare(element, right.splice(partner, 1)[0]));
    return partner < 0;
  });
  return { excused, left, right };
}
