/** The part of an observation that is compared, as JSON data. */

import { propertiesOf, unlessFailed } from '../../../sim/check/plain.ts';
import { withoutSelected } from '../../../sim/engine/scenario/json-path.ts';
import type { Access } from '../../../sim/engine/world/programs/accesses.ts';
import { isSql, kindOfData, schemaIn } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import type { Consistency } from '../../../sim/http/serial-support.ts';
import type { Call, Observed } from '../observation.ts';
import { callsOf, isIgnored } from '../observation.ts';
import { isFields, leavesOf, mapLeaves } from './noise.ts';

/** What a scenario says about the comparison. */
export interface Declarations {
  readonly consistency: Consistency;
  readonly ignore: readonly string[];
}

/** The parts of a run that are compared. A template of what several runs have in common (see `noise.ts`) has the same shape. */
export interface ComparedResult {
  /** The responses to the requests under test, keyed by each request's index in the experiment. */
  readonly answers: Readonly<Record<number, unknown>>;
  readonly probes: Readonly<Record<number, unknown>>;
  /** The lists of `groupedChanges`, with what is compared of each change. */
  readonly data: Readonly<Record<string, readonly unknown[]>>;
}

/** The part of a response that is compared. */
export const answerIn = (
  { operation: { f, output } }: Call,
  { consistency, ignore }: Declarations,
): unknown => parsed(withoutSelected(f, output, ignore), consistency === 'strict');

export function resultOf(observation: Observed, declarations: Declarations): ComparedResult {
  const { ignore } = declarations;
  const outputOf = (call: Call | undefined) => call && answerIn(call, declarations);
  const groups = [...groupedChanges(observation, declarations)];
  const result = {
    answers: { ...observation.calls.map(outputOf) },
    probes: { ...observation.probes.map(outputOf) },
    data: Object.fromEntries(
      groups.map(([group, changes]) => [group, changes.map((change) => entryOf(change, ignore))]),
    ),
  };
  const { interchangeable = [] } = observation;
  return interchangeable.length === 0
    ? result
    : (anonymous(result, new RegExp(interchangeable.join('|'), 'g')) as ComparedResult);
}

/**
 * Replaces every match of `names` with `{any}`, in strings and in keys. Renamed keys may clash, so their values are collected in a list.
 */
function anonymous(value: unknown, names: RegExp): unknown {
  if (typeof value === 'string') return value.replace(names, '{any}');
  if (Array.isArray(value)) return value.map((part) => anonymous(part, names));
  if (!isFields(value)) return value;
  const fields: Record<string, unknown> = {};
  for (const [name, part] of Object.entries(value)) {
    const [general, data] = [name.replace(names, '{any}'), anonymous(part, names)];
    fields[general] = general === name ? data : [...((fields[general] as unknown[]) ?? []), data];
  }
  return fields;
}

/**
 * Like `resultOf`, but comparable with `model`. If the two runs built their starting states separately, the random ids in this run's state
 * are replaced by the corresponding ids from `model`.
 */
export function resultLike(
  model: Observed,
  observation: Observed,
  declarations: Declarations,
): ComparedResult {
  const result = resultOf(observation, declarations);
  if (observation.earlier === model.earlier) return result;
  // Map replica names to themselves, so that they are not mistaken for random ids when another replica served the earlier requests.
  const names = new Map<unknown, unknown>(observation.earlier.map(({ servedBy }) => [servedBy, servedBy]));
  for (const [at, { operation }] of model.earlier.entries()) {
    const theirs = leavesOf(operation.output);
    for (const [place, { field, value }] of leavesOf(observation.earlier[at]?.operation.output).entries())
      if (typeof value === 'string' && !names.has(value) && theirs[place]?.field.join() === field.join())
        names.set(value, theirs[place].value);
  }
  return mapLeaves(result, (leaf) => names.get(leaf) ?? leaf) as ComparedResult;
}

/**
 * Groups the changes that are not ignored by table or mock. Redis keys and files may have random names, so all keys form one group and all
 * files another.
 */
export function groupedChanges(seen: Observed, { ignore }: Declarations): Map<string, Change[]> {
  const compared = seen.changes.filter((change) => entryOf(change, ignore) !== undefined);
  return Map.groupBy(compared, groupOf);
}

export const groupOf = (change: Change): string => (isNamed(change) ? change.store : change.place);

const isNamed = ({ store }: Change): boolean => store === 'redis' || store === 'file';

/** The place of a change with the schema of its table, such as `db/billing.record`. Accesses name tables without their schemas. */
export const qualifiedPlaceOf = ({ place, schema }: Pick<Change, 'place' | 'schema'>): string =>
  schema === undefined ? place : place.replace('/', () => `/${schema}.`);

/** Whether `ignore` covers the table, key or file of a change. An entry may name a table with or without its schema. */
export const isChangeIgnored = (change: Change, ignore: readonly string[]): boolean =>
  isIgnored(change.place, ignore) || isIgnored(qualifiedPlaceOf(change), ignore);

/**
 * Whether `ignore` covers everything that an access changes. Accesses name tables without their schemas, so the schema is taken from the
 * statement, or else from known changes to a table of that name. Without either, an entry for that name in any schema counts.
 */
export function isAccessIgnored(
  access: Access,
  ignore: readonly string[],
  known: readonly Change[],
): boolean {
  const isIgnoredWithSchema = (place: string) => {
    const schema = schemaIn(access.remote?.summary ?? '', place.slice(place.indexOf('/') + 1));
    if (schema !== undefined) return isIgnored(qualifiedPlaceOf({ place, schema }), ignore);
    const namesakes = known.filter((change) => change.place === place);
    return namesakes.length > 0
      ? namesakes.every((change) => isChangeIgnored(change, ignore))
      : ignore.some((entry) => entry.replace(/\/[^.]+\./, '/') === place);
  };
  const places = access.remote?.changed ?? access.writes;
  return (
    ignore.length > 0 &&
    places.length > 0 &&
    places.every(
      (place) => isIgnored(place, ignore) || (access.store === 'postgres' && isIgnoredWithSchema(place)),
    )
  );
}

/** Whether an entry of `ignore` leaves out anything that was observed. */
export function isIgnoreUsed(entry: string, seen: Observed): boolean {
  const partsOf = (ignore: readonly string[]) =>
    JSON.stringify([
      [...callsOf(seen), ...seen.probes].map(({ operation: { f, output } }) =>
        withoutSelected(f, output, ignore),
      ),
      seen.changes.map((change) => isChangeIgnored(change, ignore) || sidesOf(change, ignore)),
    ]);
  return partsOf([entry]) !== partsOf([]);
}

/** What to write under `ignore` to leave out a change: the columns that differ, or else its table, or all keys or files of its kind. */
export function ignoreEntriesFor(change: Change, columns: readonly string[]): string[] {
  const { place, store } = change;
  if (isSql(change) && columns.length > 0)
    return [...new Set(columns)].map((column) => `${place.split('/')[1]}.${column}`);
  if (isSql(change) || kindOfData(place) === place) return [place];
  // For a Redis key, put the wildcard at the first id, or else at the last segment. A shorter prefix might match every key.
  return store === 'redis' && place.includes(':')
    ? [place.replace(/(?<=:)(\d.*|[^:]{16}.*|[^:]*)$/, '*')]
    : [`${kindOfData(place).split('#')[0]}*`];
}

/** What was there before and after a change, without the fields that the scenario ignores. */
export function sidesOf(
  { place, schema, store, before, after }: Change,
  ignore: readonly string[],
): unknown[] {
  const name = place.slice(place.indexOf('/') + 1);
  // A short path that ignores a field of responses must not hide a whole table of the same name.
  const paths = ignore
    .filter((path) => path !== name && !path.startsWith('$'))
    .map((path) => (schema && path.startsWith(`${schema}.${name}.`) ? path.slice(schema.length + 1) : path));
  return [before, after].map((side) =>
    withoutSelected(name, parsed(store === 'file' ? inLines(side) : side, false), paths),
  );
}

/** Reduces a change to what is compared: the data added, removed or set. Undefined if the scenario ignores everything that changed. */
function entryOf(change: Change, ignore: readonly string[]): object | undefined {
  const { place } = change;
  if (isChangeIgnored(change, ignore)) return undefined;
  const name = place.slice(place.indexOf('/') + 1);
  const [before, after] = sidesOf(change, ignore);
  const key = isNamed(change) ? name : isSql(change) ? change.key : undefined;
  if (before === undefined) return { ...(isNamed(change) && { key }), added: after };
  if (after === undefined) return { removed: key ?? before };
  const set = changedPart(before, after);
  return set === undefined ? undefined : { key, set };
}

/** Returns only the fields that changed, or undefined if none did. This distinguishes a new random value from an old one written back. */
export function changedPart(before: unknown, after: unknown): unknown {
  if (!isFields(before) || !isFields(after))
    return JSON.stringify(before) === JSON.stringify(after) ? undefined : (after ?? null);
  const parts = Object.keys({ ...before, ...after })
    .map((name) => [name, changedPart(before[name], after[name])])
    .filter(([, part]) => part !== undefined);
  return parts.length === 0 ? undefined : Object.fromEntries(parts);
}

export const changedColumnsOf = ({ before, after }: Change): string[] =>
  before && after ? Object.keys(propertiesOf(changedPart(before, after))) : [];

/** Splits a multi-line text file, such as a log, into lines so that they are compared individually. */
function inLines(file: unknown): unknown {
  const text = isFields(file) ? parsed(file.text, false) : undefined;
  return typeof text === 'string' && text.includes('\n') ? { text: text.trimEnd().split('\n') } : file;
}

/** Unpacks JSON inside of texts, so that one noisy field does not hide the others. A list whose order counts becomes a map. */
export function parsed(value: unknown, isOrdered: boolean): unknown {
  if (typeof value === 'string' && /^[[{]/.test(value))
    return unlessFailed(() => parsed(JSON.parse(value), isOrdered)) ?? value;
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value) && !isOrdered) return value.map((part) => parsed(part, isOrdered));
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, parsed(part, isOrdered)]));
}

/** The values in some data, with the names of their fields. `unitPrice: 5` in a body has the same `key` as `unit_price: "5"` in a row. */
export const namedValuesIn = (data: unknown): { readonly name: string; readonly key: string }[] =>
  leavesOf(parsed(data, false)).flatMap(({ field, value }) => {
    const name = field.findLast((step) => step !== '*');
    return name === undefined ? [] : { name, key: `${name.replace(/[_-]/g, '').toLowerCase()}=${value}` };
  });

/** Whether a change is to a file that is not JSON. That is mostly a log. */
export const isPlainText = ({ store, after }: Change): boolean =>
  store === 'file' && typeof parsed(propertiesOf(after).text, false) !== 'object';
