/** Summarises what would flood a table of end states: a stream, a table of events, or a list inside JSON. */

import { maxBy } from '../../sim/check/collections.ts';
import { hiddenValue, type ShownEffect } from '../end-states.ts';

type Fields = ShownEffect['fields'];

/** More different rows or entries than this in one place are summarised, and so is a list with more values. */
const detailedMax = { row: 4, entry: 2, values: 4 };
const labelsMax = 6;
/** The most fields that are added to a label to tell states apart. */
const detailsMax = 3;

/** Returns a function that labels an item, from the field whose words tell the most items apart, such as the type of an event. */
function labellerOf(all: readonly Fields[]): (item: Fields) => string {
  const isWord = (value: string | undefined) =>
    value !== undefined && value !== 'null' && /^[a-z]/i.test(value) && !value.includes(hiddenValue);
  const wordsIn = (name: string) => new Set(all.map((item) => item[name]).filter(isWord)).size;
  const best = maxBy([...new Set(all.flatMap(Object.keys))], wordsIn) ?? '';
  // A history often has a step and its status, and the step alone would hide a failure.
  const second = Object.keys(all[0] ?? {}).find(
    (name) => name !== best && wordsIn(name) > 1 && all.every((item) => isWord(item[name])),
  );
  return (item) => [item[best], second && item[second]].filter(isWord).join(' ');
}

/** Like `labellerOf`, but adds the fields in which items with the same label differ between histories: `refund with amount 10`. */
function describerOf(histories: readonly (readonly Fields[])[]): (item: Fields) => string {
  const labelOf = labellerOf(histories.flat());
  const byLabel = histories.map((items) => Map.groupBy(items, labelOf));
  return (item) => {
    const label = labelOf(item);
    const peers = byLabel.map((groups) => groups.get(label)).filter((items) => items !== undefined);
    const sharersOf = ([name, value]: [string, string]) =>
      peers.filter((items) => items.some((other) => other[name] === value)).length;
    const details = Object.entries(item)
      .filter((field) => field[1] !== hiddenValue && sharersOf(field) < peers.length)
      .sort((left, right) => sharersOf(left) - sharersOf(right))
      .slice(0, detailsMax)
      .map((field) => field.join(' ').trim());
    return [label, details.join(' and ')].filter(Boolean).join(' with ');
  };
}

/**
 * `4 entries (created, 2 × charged, shipped)`. Of a long history, it keeps what the fewest other states have, and then the end.
 * @param histories the same history in each state of the table
 */
function summaryOf(
  items: readonly Fields[],
  histories: readonly (readonly Fields[])[],
  noun: string,
): string {
  const describe = describerOf(histories);
  const partsOf = (some: readonly Fields[]) =>
    [...Map.groupBy(some.map(describe).filter(Boolean), String)].map(([label, { length }]) =>
      length > 1 ? `${length} × ${label}` : label,
    );
  const [parts, everywhere] = [partsOf(items), Map.groupBy(histories.flatMap(partsOf), String)];
  const kept = parts
    .toSorted((left, right) => everywhere.get(right)!.length - everywhere.get(left)!.length)
    .slice(-labelsMax);
  const shown = parts
    .map((part) => (kept.includes(part) ? part : '…'))
    .filter((part, at, all) => part !== all[at - 1]);
  return `${items.length} ${noun}${shown.length > 0 ? ` (${shown.join(', ')})` : ''}`;
}

/** Whether the effects in one place are many new rows or entries. Calls, and rows that belong to different owners, are always listed. */
export const isLog = (effects: readonly ShownEffect[]): boolean =>
  effects.length > 0 &&
  effects.every(
    ({ noun, change, owner }) =>
      change === 'added' &&
      noun !== 'call' &&
      effects.length > detailedMax[noun] &&
      (noun === 'entry' || !owner),
  );

/** @param byState the effects in the same place in each state of the table, including this one */
export function logText(
  effects: readonly ShownEffect[],
  byState: readonly (readonly ShownEffect[])[],
): string {
  const itemsOf = (some: readonly ShownEffect[]) =>
    some.flatMap(({ fields, count }) => Array.from({ length: count }, () => fields));
  return summaryOf(itemsOf(effects), byState.map(itemsOf), effects[0]!.noun === 'row' ? 'rows' : 'entries');
}

/** Groups the fields of an effect by the list that they belong to. Any other field forms a group of its own. */
function listsIn(effect: ShownEffect) {
  const parts = Object.entries(effect.fields).map(([name, value]) => {
    const [, list, index, inner = ''] = /^(.+?)\.(\d+)(?:\.(.*))?$/.exec(name) ?? [];
    return { name, value, list, index, inner };
  });
  return [...Map.groupBy(parts, ({ list, name }) => list ?? name)].map(([list, all]) => {
    const items = [...Map.groupBy(all, ({ index }) => index).values()].map((item) =>
      Object.fromEntries(item.map(({ inner, value }) => [inner, value])),
    );
    return { list, all, items };
  });
}

/**
 * Replaces the fields of each long list, such as `history.3.status`, with one that summarises it.
 * @param effects those of all states in the table, including this one
 */
export function withShortLists(effect: ShownEffect, effects: readonly ShownEffect[]): ShownEffect {
  const historiesOf = (name: string) =>
    effects
      .filter(({ place }) => place === effect.place)
      .flatMap(listsIn)
      .flatMap(({ list, items }) => (list === name ? [items] : []));
  const fields = listsIn(effect).flatMap(({ list, all, items }) =>
    all.length > detailedMax.values && items.length > 1
      ? [[list, summaryOf(items, historiesOf(list), 'items')]]
      : all.map(({ name, value }) => [name, value]),
  );
  return { ...effect, fields: Object.fromEntries(fields) };
}
