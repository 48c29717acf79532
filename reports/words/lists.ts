/** Long lists of names, cut short. */

const namesMax = 6;

/** The first of some names, and the number of the others. */
export const abridged = (names: readonly string[], most = namesMax): string =>
  names.slice(0, most).join(', ') + (names.length > most ? `, and ${names.length - most} more` : '');

/** `orders and outbox`, or `orders, outbox and 3 more` if there are more than `most`. */
export function briefList(names: readonly string[], most: number): string {
  const parts =
    names.length > most ? [...names.slice(0, most - 1), `${names.length - most + 1} more`] : names;
  return [parts.slice(0, -1).join(', '), parts.at(-1)].filter(Boolean).join(' and ');
}
