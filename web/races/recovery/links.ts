/**
 * Distinguishes ids that are masked in end states by where they come from: refunding an order's `payment` differs from refunding its `id`,
 * although both are UUIDs. A *link*, such as `<orders.payment>`, names the column that holds the id in the first table that the work
 * inserts into.
 */

import { propertiesOf } from '../../../sim/check/plain.ts';
import { hiddenValue } from '../../end-states.ts';
import { isTime } from '../judge/times.ts';
import { effectKeyOf, type Field, type WorkEffect } from './effects.ts';

/** The minimum length of a value that is treated as an id. Shorter values, such as sequence numbers, may be equal by chance. */
const idLengthMin = 12;
const inPath = 'id in the path';

/** For each effect, the links of its fields by their names, such as `payment` to `<orders.payment>`. */
function linksIn(raw: readonly WorkEffect[], table: string): Map<string, string>[] {
  const columns = raw
    .flatMap(({ place, source }) => (place === table ? Object.entries(propertiesOf(source?.after)) : []))
    .filter(([, value]) => typeof value === 'string' && value.length >= idLengthMin && !isTime(value));
  const linkOf = ([name, value]: readonly [string, unknown]) => {
    const column = columns.find(([, id]) => String(value).includes(String(id)))?.[0];
    return column === undefined ? [] : [[name, `<${table.split('/').at(-1)}.${column}>`] as const];
  };
  return raw.map(({ place, noun, fields, source }) => {
    const values = fields.map(({ name, value }) => [name, value] as const);
    if (noun === 'call') values.push([inPath, String(propertiesOf(source?.after).path)]);
    return new Map(place === table ? [] : values.flatMap(linkOf));
  });
}

/**
 * Shows links in place of hidden ids, unless they are the usual ones.
 * @param masked the same effects as `raw`, without their ids
 * @param usual the effects of a run without a fault, with their ids
 * @param order the places in the order in which the work usually changes them
 */
export function withUnusualLinks(
  raw: readonly WorkEffect[],
  masked: readonly WorkEffect[],
  usual: readonly WorkEffect[],
  order: readonly string[],
): readonly WorkEffect[] {
  const added = usual.filter(({ noun, change }) => noun === 'row' && change === 'added');
  const table = order.find((name) => added.some(({ place }) => place === name));
  if (table === undefined || raw.every(({ place }) => place !== table)) return masked;
  const [links, usualLinks] = [linksIn(raw, table), linksIn(usual, table)];
  return masked.map((effect, at) => {
    const { place, noun, fields } = effect;
    const normal = usualLinks.filter((_, other) => usual[other]!.place === place);
    const unusualLinkOf = (name: string) => {
      const link = links[at]!.get(name);
      if (normal.some((other) => !other.has(name) || other.get(name) === link)) return undefined;
      // Only show `<another id>` if no matching effect has a link. Otherwise this effect is a duplicate, and must look like the original.
      const isAlone = links.every(
        (other, index) => effectKeyOf(masked[index]!) !== effectKeyOf(effect) || !other.has(name),
      );
      return link ?? (normal.length > 0 && isAlone ? '<another id>' : undefined);
    };
    const linked = (field: Field): Field =>
      String(field.value).includes(hiddenValue)
        ? { ...field, value: unusualLinkOf(field.name) ?? field.value }
        : field;
    const path = linked({ name: inPath, role: 'value', value: hiddenValue });
    const showsPath =
      noun === 'call' && place.includes(hiddenValue) && (normal.length === 0 || path.value !== hiddenValue);
    return { ...effect, fields: [...fields.map(linked), ...(showsPath ? [path] : [])] };
  });
}
