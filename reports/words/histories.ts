/** Summarises what would flood a table of end states: a stream, a table of events, or a list inside JSON. */

import { groupBy, maxBy } from '../../sim/check/collections.ts';
import { hiddenValue, type ShownEffect } from '../../sim/web/end-states.ts';

type Fields = ShownEffect['fields'];

/** More different rows or entries than this in one place are summarised, and so is a list with more values. */
const detailedMax = { row: 4, entry: 2, values: 4 };
const labelsMax = 6;

/** A word for each item, from the field whose words tell the most of them apart, such as the type of an event. */
function labelsOf(items: readonly Fields[], others: readonly Fields[] = []): string[] {
  const all = [...items, ...others];
  const isWord = (value: string | undefined) =>
    value !== undefined && value !== 'null' && /^[a-z]/i.test(value) && !value.includes(hiddenValue);
  const wordsIn = (name: string) => new Set(all.map((item) => item[name]).filter(isWord)).size;
  const best = maxBy([...new Set(all.flatMap(Object.keys))], wordsIn) ?? '';
  // A history often has a step and its status, and the step alone would hide a failure.
  const second = Object.keys(all[0] ?? {}).find(
    (name) => name !== best && wordsIn(name) > 1 && all.every((item) => isWord(item[name])),
  );
  return items.map((item) => [item[best], second && item[second]].filter(isWord).join(' '));
}

/** `4 entries (created, 2 × charged, shipped)`. Of a long history, the end says the most. */
function summaryOf(labels: readonly string[], noun: string): string {
  const parts = [...groupBy(labels.filter(Boolean), String)].map(([label, { length }]) =>
    length > 1 ? `${length} × ${label}` : label,
  );
  const shown = parts.length > labelsMax ? ['…', ...parts.slice(-labelsMax)] : parts;
  return `${labels.length} ${noun}${shown.length > 0 ? ` (${shown.join(', ')})` : ''}`;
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

/** @param usual the effects in the same place without a fault */
export function logText(effects: readonly ShownEffect[], usual: readonly ShownEffect[]): string {
  const itemsOf = (some: readonly ShownEffect[]) =>
    some.flatMap(({ fields, count }) => Array.from({ length: count }, () => fields));
  return summaryOf(
    labelsOf(itemsOf(effects), itemsOf(usual)),
    effects[0]!.noun === 'row' ? 'rows' : 'entries',
  );
}

/** Replaces the fields of each long list, such as `history.3.status`, with one that summarises it. */
export function withShortLists(effect: ShownEffect): ShownEffect {
  const parts = Object.entries(effect.fields).map(([name, value]) => {
    const [, list, index, inner = ''] = /^(.+?)\.(\d+)(?:\.(.*))?$/.exec(name) ?? [];
    return { name, value, list, index, inner };
  });
  const fields = [...groupBy(parts, ({ list, name }) => list ?? name)].flatMap(([list, all]) => {
    const items = [...groupBy(all, ({ index }) => index).values()].map((item) =>
      Object.fromEntries(item.map(({ inner, value }) => [inner, value])),
    );
    return all.length > detailedMax.values && items.length > 1
      ? [[list, summaryOf(labelsOf(items), 'items')]]
      : all.map(({ name, value }) => [name, value]);
  });
  return { ...effect, fields: Object.fromEntries(fields) };
}
