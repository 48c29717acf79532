/**
 * The one rule for noise: a value may differ if two runs of the same serial order differ in it. A *template* is what such runs have in
 * common (Plotkin, *A Note on Inductive Generalization*, 1970): JSON data in which some parts are `Varying`. Lists have no order.
 */

import { addTo } from '../../../sim/check/collections.ts';
import { isMap, propertiesOf } from '../../../sim/check/plain.ts';

/** The fields that lead to a part of some data. `*` is any element of a list, or any field with a varying name. */
export type FieldPath = readonly string[];

type Fields = Readonly<Record<string, unknown>>;

export class Varying {
  /** What the first run had. */
  readonly sample: unknown;
  /** Whether some run had null or nothing. */
  readonly mayLack: boolean;
  /** For a string: its words by position, with undefined wherever the runs differed. */
  readonly words: readonly (string | undefined)[] | undefined;

  constructor(sample: unknown, mayLack = false, words?: Varying['words']) {
    this.sample = sample;
    this.mayLack = mayLack;
    this.words = words;
  }

  admits(value: unknown): boolean {
    if (isLacking(value)) return this.mayLack;
    if (this.words === undefined) return true;
    const words = wordsOf(value);
    return (
      words?.length === this.words.length && this.words.every((word, at) => (word ?? words[at]) === words[at])
    );
  }

  widened(value: unknown): Varying {
    const words = wordsOf(value);
    const common =
      words?.length === this.words?.length
        ? words?.map((word, at) => (word === this.words![at] ? word : undefined))
        : undefined;
    return new Varying(
      this.sample,
      this.mayLack || isLacking(value),
      common?.some(Boolean) ? common : undefined,
    );
  }
}

const isLacking = (value: unknown): boolean => value === undefined || value === null;
export const wordsOf = (value: unknown): string[] | undefined =>
  typeof value === 'string' ? value.split(/[\s"'<>,;&]+/) : undefined;

export const isFields = (value: unknown): value is Fields => isMap(value) && !(value instanceof Varying);

/** The field under which a template lists the values whose names vary, as in a map from ids to things. */
const unnamed = '\0';
const pathTo = (name: string, field: FieldPath): FieldPath => [...field, name === unnamed ? '*' : name];

function withUnnamed(fields: Fields, known: Fields): Fields {
  const entries = Object.entries(fields);
  const others = entries.flatMap(([name, part]) =>
    name === unnamed ? part : Object.hasOwn(known, name) ? [] : [part],
  );
  return { ...Object.fromEntries(entries.filter(([name]) => Object.hasOwn(known, name))), [unnamed]: others };
}

const namesIn = (left: Fields, right: Fields): string[] => Object.keys({ ...left, ...right });

/** The narrowest template that admits a value, and all that the given one admits. Lists keep the order of the template. */
export function generalized(template: unknown, value: unknown): unknown {
  if (template === value) return template;
  if (template instanceof Varying) return template.widened(value);
  if (Array.isArray(template) && Array.isArray(value)) {
    const pairs = unmatched(template, value);
    const partners = new Map(pairs);
    const extra = pairs.flatMap(([left, right]) => (left < 0 ? new Varying(value[right], true) : []));
    return [
      ...template.map((part, at) => (partners.has(at) ? generalized(part, value[partners.get(at)!]) : part)),
      ...extra,
    ];
  }
  if (!isFields(template) || !isFields(value))
    return new Varying(sampleOf(template), isLacking(template), wordsOf(template)).widened(value);
  const count = Object.keys(template).length;
  const areRenamed =
    unnamed in template || (count === Object.keys(value).length && namesIn(template, value).length > count);
  const [left, right] = areRenamed
    ? [withUnnamed(template, value), withUnnamed(value, template)]
    : [template, value];
  return Object.fromEntries(namesIn(left, right).map((name) => [name, generalized(left[name], right[name])]));
}

/** A part of a value that its template does not admit. One side is undefined if it lacks that part. */
export interface Mismatch {
  readonly field: FieldPath;
  readonly serial: unknown;
  readonly observed: unknown;
}

/** By how much the observed number exceeds the serial one. NaN unless both are numbers. */
export const growthOf = ({ serial, observed }: Mismatch): number =>
  Number(String(observed)) - Number(String(serial));
export const isIncrease = (mismatch: Mismatch): boolean => growthOf(mismatch) > 0;

export function mismatches(template: unknown, value: unknown, field: FieldPath = []): Mismatch[] {
  if (template === value || (template instanceof Varying && template.admits(value))) return [];
  if (Array.isArray(template) && Array.isArray(value))
    return unmatched(template, value).flatMap(([left, right]) =>
      mismatches(template[left], value[right], [...field, '*']),
    );
  if (!isFields(template) || !isFields(value))
    return [{ field, serial: sampleOf(template), observed: value }];
  const fields = unnamed in template ? withUnnamed(value, template) : value;
  return namesIn(template, fields).flatMap((name) =>
    mismatches(template[name], fields[name], pathTo(name, field)),
  );
}

/** Caps the cost of matching two lists: an element without an exact match is compared with at most this many others. */
const candidatesMax = 100;

/**
 * Returns a function that shortlists the indexes in `free` to compare with a template. If there are too many, it picks the values that
 * share the template's rarest leaf, and among those the nearest in position.
 */
function candidatesAmong(values: readonly unknown[], free: readonly number[]) {
  const keysOf = (data: unknown) => leavesOf(data).map((leaf) => JSON.stringify(leaf));
  const owners = new Map<string, number[]>();
  for (const at of free.length > candidatesMax ? free : [])
    for (const key of keysOf(values[at])) addTo(owners, key, at);
  return (template: unknown, place: number): readonly number[] => {
    if (free.length <= candidatesMax) return free;
    const [rarest = free] = keysOf(template)
      .flatMap((key) => (owners.has(key) ? [owners.get(key)!] : []))
      .sort((left, right) => left.length - right.length);
    const middle = Math.floor((place * rarest.length) / free.length);
    return rarest.length <= candidatesMax
      ? rarest
      : rarest.slice(Math.max(0, middle - candidatesMax / 2), middle + candidatesMax / 2);
  };
}

/**
 * Matches as many values as possible to templates that admit them (Kuhn's augmenting paths), and returns the indexes left over. The
 * leftovers are paired by similarity, with -1 for a missing partner.
 */
export function unmatched(
  templates: readonly unknown[],
  values: readonly unknown[],
): [template: number, value: number][] {
  const equal = Map.groupBy(values.keys(), (at) => JSON.stringify(values[at]));
  const open = [...templates.keys()].filter(
    (at) => equal.get(JSON.stringify(templates[at]))?.shift() === undefined,
  );
  const free = [...equal.values()].flat().sort((left, right) => left - right);
  const candidatesFor = candidatesAmong(values, free);
  const links = new Map(
    open.map((left, at) => {
      const near = candidatesFor(templates[left], at);
      // If several values fit, the one that is most like the first run is the likeliest partner.
      const sample = sampleOf(templates[left]);
      const linked = near.map((right) => {
        const distance = mismatches(templates[left], values[right]).length;
        const isAmbiguous = distance === 0 && near.length > 1;
        return { left, right, distance, drift: isAmbiguous ? mismatches(sample, values[right]).length : 0 };
      });
      return [left, linked.sort((first, other) => first.drift - other.drift)];
    }),
  );
  const owners = new Map<number, number>();
  const place = (left: number, visited: Set<number>): boolean =>
    // Try unmatched values first, since they need no other template to be moved.
    links
      .get(left)!
      .toSorted((first, other) => Number(owners.has(first.right)) - Number(owners.has(other.right)))
      .some(({ right, distance }) => {
        if (distance > 0 || visited.has(right)) return false;
        visited.add(right);
        if (owners.has(right) && !place(owners.get(right)!, visited)) return false;
        owners.set(right, left);
        return true;
      });
  // Optional elements, which some run lacked, are matched last and may stay unmatched.
  const isOptional = (left: number) => Number(templates[left] instanceof Varying && templates[left].mayLack);
  const lefts = new Set(
    open
      .sort((first, other) => isOptional(first) - isOptional(other))
      .filter((left) => !place(left, new Set()) && !isOptional(left)),
  );
  const rights = new Set(free.filter((right) => !owners.has(right)));
  const pairs: [number, number][] = [];
  for (const { left, right } of [...lefts]
    .flatMap((at) => links.get(at)!)
    .sort((first, other) => first.distance - other.distance))
    if (rights.has(right) && lefts.delete(left) && rights.delete(right)) pairs.push([left, right]);
  const [restLeft, restRight] = [[...lefts], [...rights]];
  while (restLeft.length + restRight.length > 0)
    pairs.push([restLeft.shift() ?? -1, restRight.shift() ?? -1]);
  return pairs;
}

/** Whether some number, also within a text, moves on by the same step from each of these values to the next. Noise does not do that. */
export function hasSteadyStep(values: readonly unknown[]): boolean {
  const numbersIn = (value: unknown) => JSON.stringify(value)?.match(/-?\d+(\.\d+)?/g) ?? [];
  const [first = [], ...others] = values.slice(1).map((value, at) =>
    mismatches(values[at], value).flatMap(({ field, serial, observed }) => {
      const [from, to] = [numbersIn(serial), numbersIn(observed)];
      const steps = from.map((number, place) => (Number(to[place]) - Number(number)).toPrecision(9));
      return from.length === to.length && steps.some(Number) ? `${field} ${steps}` : [];
    }),
  );
  return first.some((step) => others.every((steps) => steps.includes(step)));
}

/** Replaces each part of some data that has no parts of its own. */
export function mapLeaves(
  data: unknown,
  map: (leaf: unknown, field: FieldPath) => unknown,
  field: FieldPath = [],
): unknown {
  if (Array.isArray(data)) return data.map((part) => mapLeaves(part, map, [...field, '*']));
  if (!isFields(data)) return map(data, field);
  return Object.fromEntries(
    Object.entries(data).map(([name, part]) => [name, mapLeaves(part, map, pathTo(name, field))]),
  );
}

export function leavesOf(data: unknown): { readonly field: FieldPath; readonly value: unknown }[] {
  const leaves: ReturnType<typeof leavesOf> = [];
  mapLeaves(data, (value, field) => leaves.push({ field, value }));
  return leaves;
}

/** The paths of all leaves, and of the lists and objects that are empty. */
export function fieldsIn(data: unknown, field: FieldPath = []): FieldPath[] {
  const entries = Array.isArray(data)
    ? data.map((part) => ['*', part] as const)
    : Object.entries(isFields(data) ? data : {});
  return entries.length === 0 ? [field] : entries.flatMap(([name, part]) => fieldsIn(part, [...field, name]));
}

const sampleOf = (template: unknown): unknown =>
  mapLeaves(template, (leaf) => (leaf instanceof Varying ? leaf.sample : leaf));

/** All texts and numbers in some data, as text. */
export const scalarsIn = (data: unknown): string[] =>
  leavesOf(data).flatMap(({ value }) =>
    typeof value === 'string' || typeof value === 'number' ? String(value) : [],
  );

export const valueAt = (data: unknown, field: FieldPath): unknown =>
  field.reduce((part, name) => propertiesOf(part)[name], data);
