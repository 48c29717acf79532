/**
 * Finds the ids in a result. Those from a counter are the same in each serial run, yet concurrent requests may draw them in another order
 * or skip some. So an id may have any value, but things that have different ids one at a time must still have different ones.
 */

import { addTo, distinctBy } from '../../../sim/check/collections.ts';
import type { Observed } from '../observation.ts';
import { callsOf } from '../observation.ts';
import { type FieldPath, leavesOf, type Mismatch, mapLeaves, scalarsIn, Varying } from './noise.ts';
import type { ComparedResult } from './result.ts';
import { parsed } from './result.ts';
import { isTime } from './times.ts';

/**
 * Names the *column* of a value, which groups the same field across all answers or all new rows. Undefined for a value that replaces an
 * earlier one, such as a balance, because that is never an id.
 */
function columnOf([part, index, ...rest]: FieldPath): string | undefined {
  if (part === 'answers') return JSON.stringify([part, ...rest]);
  const isAdded =
    part === 'probes'
      ? rest.includes('*')
      : rest[1] === 'added' || rest.slice(1).includes('*') || rest.join() === '*,key';
  return isAdded ? JSON.stringify([part, index, ...rest]) : undefined;
}

function columnsOf(result: ComparedResult): Map<string, string[]> {
  const columns = new Map<string, string[]>();
  for (const { field, value } of leavesOf(result)) {
    const column = columnOf(field);
    if (column !== undefined) for (const text of scalarsIn(value)) addTo(columns, column, text);
  }
  return columns;
}

const partsOf = (text: string): string[] => text.split(/[^\p{L}\p{N}]+/u);

/**
 * The fields that have the ids of new things. The evidence for an id is that it is a primary key, that it tells new Redis keys or files
 * apart, that the scenario captures it, or that answers return different values which a list then shows side by side.
 * @param template of at least two runs, of which `observation` and `result` are the first
 * @param reversed the result of the opposite order. A counter hands out the same ids there, whereas running totals differ
 */
export function idColumns(
  observation: Observed,
  result: ComparedResult,
  template: ComparedResult,
  reversed = result,
): Set<string> {
  const [all, stable] = [columnsOf(result), columnsOf(template)];
  const calls = callsOf(observation);
  const sent = scalarsIn(calls.map(({ sent, operation }) => [sent, operation.client]));
  const keys = new Map<string, string[]>();
  for (const { place, key, before, store } of observation.changes) {
    if (before !== undefined) continue;
    if (key !== undefined && Object.keys(key).length === 1) addTo(keys, place, scalarsIn(key)[0]!);
    const parts = store === 'redis' || store === 'file' ? partsOf(place) : [];
    for (const [at, part] of parts.entries()) addTo(keys, parts.with(at, '*').join(' '), part);
  }
  const inPart = (part: string) =>
    [...stable].flatMap(([column, values]) => (column.startsWith(`["${part}"`) ? [values] : []));
  const captured = scalarsIn(calls.map((call) => call.captured));
  // The values that earlier calls of the same requests returned in a column. A list may show a single new id next to those older ones.
  const earlierIn = (column: string) =>
    observation.earlier
      .filter(({ operation }) => calls.some((call) => call.operation.f === operation.f))
      .flatMap(({ operation }) => leavesOf(parsed(operation.output, false)))
      .flatMap(({ field, value }) =>
        columnOf(['answers', '', ...field]) === column ? scalarsIn(value) : [],
      );
  const isListed = (values: readonly string[]) =>
    values.length > 1 &&
    new Set(values).size === values.length &&
    inPart('probes').some((shown) => values.every((value) => shown.includes(value)));
  const inReverse = columnsOf(reversed);
  const dependsOnOrder = (column: string, values: readonly string[]) => {
    const others = inReverse.get(column) ?? [];
    return others.length === values.length && others.some((value) => !values.includes(value));
  };
  const returned = [...stable].flatMap(([column, values]) =>
    column.startsWith('["answers"') &&
    (values.every((value) => captured.includes(value)) ||
      ([values, [...earlierIn(column), ...values]].some(isListed) && !dependsOnOrder(column, values)))
      ? [values]
      : [],
  );
  const families = [...[...keys.values()].filter(({ length }) => length > 1), ...returned].filter(
    (ids) => new Set(ids).size === ids.length && !ids.every((id) => sent.includes(id)),
  );
  const has = (values: readonly string[], id: string) =>
    values.some((value) => value === id || partsOf(value).includes(id));
  // Only look for the id inside values that are stable across runs. Part of a varying value, such as a time, may match it by chance.
  const shows = (column: string, id: string) =>
    all.get(column)!.includes(id) || has(stable.get(column) ?? [], id);
  // A single id may be equal to any other number, so it only counts where programs keep their data in memory.
  const isEvident = (ids: readonly string[]) => ids.length > 1 || observation.changes.length === 0;
  return new Set(
    [...all.keys()].filter((column) =>
      families.some((ids) => isEvident(ids) && ids.every((id) => shows(column, id))),
    ),
  );
}

export const withVaryingIds = (template: ComparedResult, columns: ReadonlySet<string>): ComparedResult =>
  mapLeaves(template, (leaf, field) =>
    columns.has(columnOf(field)!) && scalarsIn(leaf).length > 0 ? new Varying(leaf) : leaf,
  ) as ComparedResult;

/** The ids that a result has twice, although they differ in each of the serial ones. Fields begin with the part of the result. */
export function repeatedIds(
  seen: ComparedResult,
  serial: readonly ComparedResult[],
  columns: ReadonlySet<string>,
): Mismatch[] {
  if (columns.size === 0) return [];
  const [observed, ...expected] = [seen, ...serial].map(columnsOf);
  const repeats = (values: readonly string[] = []) => values.length - new Set(values).size;
  return [...columns]
    .filter((column) =>
      expected.every((other) => repeats(observed!.get(column)) > repeats(other.get(column))),
    )
    .map((column) => {
      const leavesIn = (result: ComparedResult) =>
        leavesOf(result).filter(({ field }) => columnOf(field) === column);
      const [mine, theirs] = [leavesIn(seen), leavesIn(serial[0]!)];
      const { field, value } = mine.findLast(
        (leaf, at) => mine.findIndex((other) => `${other.value}` === `${leaf.value}`) < at,
      )!;
      return { field, observed: value, serial: theirs.findLast((leaf) => leaf.value !== value)?.value };
    });
}

/** The minimum length of a value that counts as a link between two rows. Shorter values may be equal by chance. */
const linkLengthMin = 8;

/**
 * The forks of a chain. In a *chain*, each new row names the one before it by a value that varies, such as a random id or a hash. If all
 * serial runs show one, two rows may not name the same predecessor. Fields begin with the part of the result.
 */
export function forksIn(seen: ComparedResult, [first, ...others]: readonly ComparedResult[]): Mismatch[] {
  if (others.length === 0) return [];
  const repeats = (values: readonly unknown[]) => values.filter((value, at) => values.indexOf(value) < at);
  const valuesIn = ({ data }: ComparedResult, group: string, field: string) =>
    (data[group] ?? [])
      .flatMap(leavesOf)
      .flatMap((leaf) => (leaf.field.join() === field ? [leaf.value] : []));
  return Object.keys(first!.data).flatMap((group) => {
    const stable = new Set(leavesOf(others[0]!.data[group]).map(({ value }) => value));
    const links = linkedFieldsIn(first!.data[group]!, stable).filter((field) =>
      others.every(({ data }) =>
        linkedFieldsIn(data[group] ?? [], new Set()).some((other) => other.join() === field.join()),
      ),
    );
    return links.flatMap((field) => {
      const [observed, ...serial] = [seen, first!, ...others].map((result) =>
        valuesIn(result, group, field.join()),
      );
      const forks = repeats(observed!);
      return serial.every((values) => repeats(values).length < forks.length)
        ? {
            field: ['data', group, '*', ...field],
            observed: forks[0],
            serial: serial[0]!.findLast((value) => value !== forks[0]),
          }
        : [];
    });
  });
}

/** The fields in which a new row has a value that another row has in another field. Times are left out, since they may well coincide. */
function linkedFieldsIn(entries: readonly unknown[], excluded: ReadonlySet<unknown>): FieldPath[] {
  const leaves = entries.flatMap((entry, row) => leavesOf(entry).map((leaf) => ({ ...leaf, row })));
  const candidates = leaves.filter(
    ({ field, value }) =>
      field[0] === 'added' &&
      typeof value === 'string' &&
      value.length >= linkLengthMin &&
      !excluded.has(value) &&
      !isTime(value),
  );
  const linked = [...Map.groupBy(candidates, ({ value }) => value).values()].flatMap((equal) =>
    equal.filter((leaf) =>
      equal.some(({ row, field }) => row !== leaf.row && field.join() !== leaf.field.join()),
    ),
  );
  return distinctBy(linked.map(({ field }) => field));
}
