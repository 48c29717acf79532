/**
 * Tells hidden ids apart by where they come from. A refund of the order's `payment` is not the same as a refund of the order's own `id`,
 * although both are UUIDs. A *link* leads from such a value to the column that holds it in the first table that the work adds to.
 */

import { hiddenValue } from '../../end-states.ts';
import { isTime } from '../judge/times.ts';
import type { Field, WorkEffect } from './effects.ts';

/** Shorter values, such as the numbers of sequences, may be equal by chance. */
const idLengthMin = 12;
const inPath = 'id in the path';

/** For each effect, the links of its fields by their names, such as `payment` to `<orders.payment>`. */
export function linksIn(raw: readonly WorkEffect[], table: string | undefined): Map<string, string>[] {
  const columns = raw
    .flatMap(({ place, source }) => (place === table ? Object.entries(Object(source?.after)) : []))
    .filter(([, value]) => typeof value === 'string' && value.length >= idLengthMin && !isTime(value));
  const linkOf = ([name, value]: readonly [string, unknown]) => {
    const column = columns.find(([, id]) => String(value).includes(String(id)))?.[0];
    return column === undefined ? [] : [[name, `<${table!.split('/').at(-1)}.${column}>`] as const];
  };
  return raw.map(({ place, noun, fields, source }) => {
    const values = fields.map(({ name, value }) => [name, value] as const);
    if (noun === 'call') values.push([inPath, Object(source?.after).path]);
    return new Map(place === table ? [] : values.flatMap(linkOf));
  });
}

/**
 * Shows the links of an effect in place of its hidden ids, unless they are the usual ones.
 * @param usual the links of the effects that the same place has without a fault
 */
export function withUnusualLinks(
  effect: WorkEffect,
  links: ReadonlyMap<string, string>,
  usual: readonly ReadonlyMap<string, string>[],
): WorkEffect {
  const linked = (field: Field): Field => {
    const link = field.value === hiddenValue ? links.get(field.name) : undefined;
    const isUsual = link === undefined || usual.some((others) => (others.get(field.name) ?? link) === link);
    return isUsual ? field : { ...field, value: link };
  };
  const path = linked({ name: inPath, role: 'value', value: hiddenValue });
  const showsPath =
    effect.noun === 'call' &&
    effect.place.includes(hiddenValue) &&
    (usual.length === 0 || path.value !== hiddenValue);
  return { ...effect, fields: [...effect.fields.map(linked), ...(showsPath ? [path] : [])] };
}
