/** Takes the changes in stores apart into *effects*: one for each row, call, key, and element of a collection. */

import { propertiesOf } from '../../../sim/check/plain.ts';
import { isSql } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import type { ShownEffect } from '../../end-states.ts';
import { isFields } from '../judge/noise.ts';
import { answerIn, isPlainText, qualifiedPlaceOf, sidesOf } from '../judge/result.ts';
import { isTime, timeOf } from '../judge/times.ts';
import type { Call } from '../observation.ts';
import { hasSucceeded, routeTextOf } from '../observation.ts';
import { generalPlace, withoutIds } from './steps.ts';

export type Scalar = string | number | boolean | null;

export interface Field {
  /** The field's dot-separated path. */
  readonly name: string;
  /** `key`: it says which row was changed. `growth`: its value is what was added to a number. */
  readonly role: 'key' | 'value' | 'growth';
  readonly value: Scalar;
  /** The real value to show in the report, if `value` was replaced so that this field does not affect comparisons. */
  readonly actual?: Scalar;
}

export interface WorkEffect extends Pick<ShownEffect, 'place' | 'noun' | 'change' | 'owner'> {
  readonly fields: readonly Field[];
  /** The change that this effect comes from. Absent if the effect was seen in the response to a read. */
  readonly source?: Change | undefined;
}

/** Returns a key that is equal for effects that differ at most in their `owner`. */
export const effectKeyOf = ({ place, change, fields }: WorkEffect): string =>
  JSON.stringify([place, change, fields.map(({ name, role, value }) => [name, role, value])]);

/** The table, key or file of an effect, named as in recorded accesses: without the table's schema. */
export const accessedPlaceOf = ({ place, source }: WorkEffect): string =>
  source?.schema ? source.place : place;

export const fieldOf = ({ fields }: WorkEffect, { name, role }: Field): Field | undefined =>
  fields.find((other) => other.name === name && other.role === role);

/** Multiset difference: each element of `others` removes one item with the same key. */
export function without<T>(items: readonly T[], others: readonly T[], keyOf: (item: T) => string): T[] {
  const counts = new Map<string, number>();
  for (const key of others.map(keyOf)) counts.set(key, (counts.get(key) ?? 0) + 1);
  return items.filter((item) => {
    const key = keyOf(item);
    return counts.set(key, (counts.get(key) ?? 0) - 1).get(key)! < 0;
  });
}

export function effectsOfChange(source: Change, ignore: readonly string[]): WorkEffect[] {
  const { store, key = {} } = source;
  const place = generalPlace(qualifiedPlaceOf(source), store);
  const [before, after] = sidesOf(source, ignore);
  if (store === 'call') {
    const { method, path = '', body } = propertiesOf(after);
    const [pathname = '', search] = String(path).split('?');
    const pairs = search?.split('&') ?? [];
    const query = Object.fromEntries(pairs.map((pair) => pair.split('=')));
    const route =
      method === undefined ? '' : method === 'SMTP' ? ' mail' : ` ${method} ${withoutIds(pathname)}`;
    return [
      {
        place: place + route,
        noun: 'call',
        change: 'added',
        fields: [...fieldsIn(query), ...fieldsIn(body ?? undefined)],
        source,
      },
    ];
  }
  if (!isSql(source)) {
    const [old, now] = [before, after].map(
      (side) => side && (isPlainText(source) ? {} : propertiesOf(side)[store === 'redis' ? 'value' : 'text']),
    );
    return effectsWithin(place, old, now).map((effect) => ({ ...effect, source }));
  }
  const keys = fieldsIn(key).map((field): Field => ({ ...field, role: 'key' }));
  const row = { place, noun: 'row', source } as const;
  if (before === undefined) return [{ ...row, change: 'added', fields: fieldsIn(after) }];
  if (after === undefined)
    return [{ ...row, change: 'removed', fields: keys.length > 0 ? keys : fieldsIn(before) }];
  const fields = changedFields(fieldsIn(before), fieldsIn(after));
  return fields.length === 0 ? [] : [{ ...row, change: 'changed', fields: [...keys, ...fields] }];
}

/** Returns the effects visible in a read's response, by comparing it with `usual`, the same read without the work under test. */
export function effectsOfRead(usual: Call, call: Call, ignore: readonly string[]): WorkEffect[] {
  return effectsWithin(routeTextOf(call), outputOf(usual, ignore), outputOf(call, ignore));
}

/** Like `effectsOfRead`, but a success counts by itself. A read that needs an id from the work shows nothing until it succeeds. */
export function effectsOfReadBack(usual: Call, call: Call, ignore: readonly string[]): WorkEffect[] {
  const answerOf = (read: Call) => ({ found: hasSucceeded(read), body: outputOf(read, ignore) });
  if (usual.isUnsent && !hasSucceeded(call)) return [];
  return effectsWithin(routeTextOf(call), answerOf(usual), answerOf(call));
}

export const outputOf = (call: Call, ignore: readonly string[]): unknown =>
  answerIn(call, { consistency: 'relaxed', ignore });

/**
 * Splits the difference between two values into effects. Each added or removed element of a list, or of a map keyed by ids, is one effect;
 * all other changed fields together form another.
 */
function effectsWithin(place: string, before: unknown, after: unknown): WorkEffect[] {
  const [old, now] = [partsOf(before), partsOf(after)];
  const entry =
    (change: WorkEffect['change']) =>
    (fields: readonly Field[]): WorkEffect => ({ place, noun: 'entry', change, fields });
  const elements = [
    ...without(now.elements, old.elements, JSON.stringify).map(entry('added')),
    ...without(old.elements, now.elements, JSON.stringify).map(entry('removed')),
  ];
  const change = before === undefined ? 'added' : after === undefined ? 'removed' : 'changed';
  const fields = change === 'removed' ? [] : changedFields(old.fields, now.fields);
  const isTelling = fields.length > 0 || (change !== 'changed' && elements.length === 0);
  return isTelling ? [entry(change)(fields), ...elements] : elements;
}

function partsOf(data: unknown, path = ''): { fields: Field[]; elements: Field[][] } {
  if (Array.isArray(data)) return { fields: [], elements: data.map((element) => fieldsIn(element, path)) };
  if (!isFields(data)) return { fields: fieldsIn(data, path), elements: [] };
  const parts = Object.entries(data).map(([name, part]) =>
    withoutIds(name) === name
      ? partsOf(part, pathTo(name, path))
      : { fields: [], elements: [[...fieldsIn(name, pathTo('name', path)), ...fieldsIn(part, path)]] },
  );
  return {
    fields: parts.flatMap(({ fields }) => fields),
    elements: parts.flatMap(({ elements }) => elements),
  };
}

const pathTo = (name: string, path: string): string => (path === '' ? name : `${path}.${name}`);

/** Flattens data into a list of fields. Short numeric strings become numbers, since Redis stores numbers as text. */
export function fieldsIn(data: unknown, path = ''): Field[] {
  if (data === undefined) return [];
  if (typeof data === 'object' && data !== null)
    return Object.entries(data).flatMap(([name, part]) =>
      fieldsIn(part, pathTo(name.length > 15 ? withoutIds(name) : name, path)),
    );
  const isNumber = typeof data === 'string' && /^-?(0|[1-9]\d{0,14})(\.\d+)?$/.test(data);
  return [{ name: path || 'value', role: 'value', value: isNumber ? Number(data) : (data as Scalar) }];
}

function changedFields(before: readonly Field[], after: readonly Field[]): Field[] {
  const gone = without(before, after, ({ name }) => name).map((field) => ({ ...field, value: null }));
  return [...after, ...gone].flatMap((field): Field[] => {
    const [old, now] = [before.find(({ name }) => name === field.name)?.value, field.value];
    if (old === now) return [];
    // A time that has moved on by whole days was extended, as a subscription is, rather than set to the present.
    const days = (timeOf(now) - timeOf(old)) / 86_400_000;
    if (Number.isInteger(days)) return [{ name: `${field.name} in days`, role: 'growth', value: days }];
    return typeof old === 'number' && typeof now === 'number' && !isTime(now)
      ? [{ ...field, role: 'growth', value: Number((now - old).toPrecision(12)) }]
      : [field];
  });
}

/** The effects of each owner, without those that have none. */
export const byOwner = (effects: readonly WorkEffect[]): WorkEffect[][] =>
  [...Map.groupBy(effects, ({ owner }) => owner).values()].filter(([first]) => first!.owner);
