/** Compares the answers of one run with those of another, up to a renaming of ids. */
import type { Operation } from '../history.ts';
import {
  areAdjacentDates,
  datesIn,
  isEpochTime,
  isIdName,
  isUuid,
  withoutDates,
  withoutVolatileParts,
} from './volatile.ts';

/** How an operation ended. */
export type Answer = Pick<Operation, 'type' | 'status' | 'output'>;

/** The name of an operation, followed by the fields that lead to a part of its output. `*` is any element of a list. */
export type FieldPath = readonly string[];

/** One place in which two answers differ. */
export interface Mismatch {
  /** `outcome`: the answers have different types or statuses. `length`: two lists, whose surplus elements are given. */
  readonly kind: 'outcome' | 'length' | 'value';
  readonly path: FieldPath;
  readonly observed: unknown;
  readonly serial: unknown;
  readonly surplus?: readonly unknown[];
}

export interface ComparisonRules {
  isIgnored(path: FieldPath): boolean;
  /** Whether the order of lists counts. Services sort by timestamps and ids, which are not assigned in the order of commits. */
  readonly isOrdered: boolean;
  /** Texts that clients have chosen. They are data, even if they look like ids or times. */
  readonly given: ReadonlySet<string>;
}

/** Whether a path ends like a pattern such as `updatedAt`, `items.*.position` or `list.total`. */
export function matchesPattern(path: FieldPath, pattern: string): boolean {
  const isName = (step: string) => !['', '$', '*'].includes(step);
  const wanted = pattern.split(/[.[\]]/).filter(isName);
  return wanted.length > 0 && path.filter(isName).slice(-wanted.length).join('.') === wanted.join('.');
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
  /** Inside a list, similar elements may be paired wrongly, so nothing is learned about ids for later. */
  readonly isInList: boolean;
  /** The renamed ids of the enclosing objects, as `observed serial`. */
  readonly pairs: readonly string[];
}

const isMap = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const fieldOf = (path: FieldPath): string => path.findLast((step) => step !== '*') ?? '';

const isGeneratedKey = (key: string): boolean => /^\d+$/.test(key) || withoutVolatileParts(key) !== key;

/** Takes the answers of two runs in the order of one of them, and remembers which ids correspond. */
export class Comparison {
  readonly #rules: ComparisonRules;
  readonly #givenDates: ReadonlySet<string>;
  /** UUIDs have one renaming. Other ids have one for each field, because tables use the same numbers. */
  readonly #renamings = new Map<string, Renaming>();
  /** All ids that correspond, as `observed serial`. They also occur in links and messages. */
  readonly #pairs = new Set<string>();

  constructor(rules: ComparisonRules) {
    this.#rules = rules;
    this.#givenDates = new Set([...rules.given].flatMap(datesIn));
  }

  /** @param f the name of the operation */
  answers(f: string, observed: Answer, serial: Answer): Mismatch[] {
    if (observed.type !== serial.type || observed.status !== serial.status) {
      return [{ kind: 'outcome', path: [f], observed, serial }];
    }
    return this.#values(observed.output, serial.output, { path: [f], isInList: false, pairs: [] });
  }

  #values(observed: unknown, serial: unknown, place: Place): Mismatch[] {
    const { path } = place;
    if (this.#rules.isIgnored(path)) return [];
    if (Array.isArray(observed) && Array.isArray(serial)) return this.#lists(observed, serial, place);
    if (isMap(observed) && isMap(serial)) return this.#maps(observed, serial, place);
    return this.#isSameLeaf(observed, serial, place) ? [] : [{ kind: 'value', path, observed, serial }];
  }

  #maps(
    observed: Readonly<Record<string, unknown>>,
    serial: Readonly<Record<string, unknown>>,
    place: Place,
  ): Mismatch[] {
    const keys = [...new Set([...Object.keys(observed), ...Object.keys(serial)])];
    const isById = (key: string) => isGeneratedKey(key) && !this.#rules.given.has(key);
    if (keys.length > 0 && keys.every(isById)) {
      return this.#lists(Object.values(observed), Object.values(serial), place);
    }
    const own = keys.filter(isIdName).map((key) => `${observed[key]} ${serial[key]}`);
    const pairs = [...place.pairs, ...own];
    return keys.flatMap((key) =>
      this.#values(observed[key], serial[key], { ...place, path: [...place.path, key], pairs }),
    );
  }

  #lists(observed: readonly unknown[], serial: readonly unknown[], outer: Place): Mismatch[] {
    const place = { ...outer, path: [...outer.path, '*'], isInList: true };
    const compare = (one: unknown, other: unknown) => this.#values(one, other, place);
    const [left, right] = this.#rules.isOrdered ? [observed, serial] : unpaired(observed, serial, compare);
    if (left.length !== right.length) {
      const surplus = left.length > right.length ? left : right;
      const lengths = { observed: observed.length, serial: serial.length };
      const mismatch: Mismatch = { kind: 'length', path: outer.path, ...lengths, surplus };
      // One for each element, so that a search can tell when it comes closer.
      return Array.from({ length: Math.max(left.length, right.length) }, () => mismatch);
    }
    if (this.#rules.isOrdered) return left.flatMap((one, index) => compare(one, right[index]));
    const free = [...right];
    return left.flatMap((one) => {
      const all = free.map((other) => compare(one, other));
      const fewest = all.reduce((best, own) => (own.length < best.length ? own : best));
      free.splice(all.indexOf(fewest), 1);
      return fewest;
    });
  }

  #isSameLeaf(observed: unknown, serial: unknown, place: Place): boolean {
    const isScalar = typeof observed === 'string' || typeof observed === 'number';
    if (!isScalar || typeof observed !== typeof serial) return observed === serial;
    const [one, other] = [String(observed), String(serial)];
    const { given } = this.#rules;
    const isNumber = /^\d+$/.test(one) && /^\d+$/.test(other);
    if (!isNumber && (given.has(one) || given.has(other))) return one === other;
    if (isUuid(one) && isUuid(other)) return this.#renames('uuid', one, other, place);
    const isGenerated = [one, other].every((text) => /\d/.test(text) || text.length >= 16);
    if (isGenerated && isIdName(fieldOf(place.path))) {
      return this.#renames(place.path.join('.'), one, other, place);
    }
    if (one === other) return true;
    if (typeof observed === 'number') return isEpochTime(observed) && isEpochTime(serial as number);
    return !isNumber ? this.#isSameText(one, other, place) : [one, other].map(Number).every(isEpochTime);
  }

  #isSameText(observed: string, serial: string, { pairs }: Place): boolean {
    const [dates, otherDates] = [datesIn(observed), datesIn(serial)];
    const isSameDay = (one: string, other = '') =>
      one === other ||
      (areAdjacentDates(one, other) && !this.#givenDates.has(one) && !this.#givenDates.has(other));
    if (!dates.every((one, index) => isSameDay(one, otherDates[index]))) return false;
    const [parts, others] = [observed, serial].map((text) =>
      withoutDates(withoutVolatileParts(text)).split(/(\d+)/),
    );
    const isRenamed = (one: string, other: string) =>
      [`${one} ${other}`, `${Number(one)} ${Number(other)}`].some(
        (pair) => this.#pairs.has(pair) || pairs.includes(pair),
      );
    return (
      parts!.length === others!.length &&
      parts!.every((part, index) => part === others![index] || isRenamed(part, others![index]!))
    );
  }

  #renames(name: string, observed: string, serial: string, { isInList }: Place): boolean {
    const renaming = this.#renamings.get(name) ?? new Renaming();
    if (!renaming.allows(observed, serial)) return false;
    if (isInList) return true;
    renaming.add(observed, serial);
    this.#renamings.set(name, renaming);
    this.#pairs.add(`${observed} ${serial}`);
    return true;
  }
}

/** The elements of two lists that remain when equal ones are paired. */
function unpaired(
  observed: readonly unknown[],
  serial: readonly unknown[],
  compare: (one: unknown, other: unknown) => readonly Mismatch[],
): [unknown[], unknown[]] {
  const free = [...serial];
  const left = observed.filter((one) => {
    const partner = free.findIndex((other) => compare(one, other).length === 0);
    if (partner >= 0) free.splice(partner, 1);
    return partner < 0;
  });
  return [left, free];
}
