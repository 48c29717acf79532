/**
 * A *draft* is a new file that a request or job normally rewrites or removes later, and that clients cannot read, such as a transaction's
 * status file. A draft left behind by a fault shows how far the work got, but does not count as one of its results.
 */

import { intersect, kindOfData } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import { isPlainText } from '../judge/result.ts';
import { generalPlace, withoutIds } from './steps.ts';

const placeOf = ({ place, store }: Change): string => generalPlace(place, store);
const outlineOf = (change: Change): string =>
  `${placeOf(change)} ${withoutIds(JSON.stringify(change.after ?? null))}`;

/**
 * The changes that remain without the drafts. Undefined if there are no drafts, or if they may be the only sign of half-done work: end
 * states do not show what was added to a text file, so the work must have changed all of its usual text files, or none.
 * @param usual the changes of the same work without a fault
 * @param shown the places that reads show to clients
 */
export function withoutDrafts(
  changes: readonly Change[],
  usual: readonly Change[],
  shown: readonly string[],
): Change[] | undefined {
  const results = new Set(usual.map(outlineOf));
  const isDraft = (change: Change) =>
    change.store === 'file' &&
    change.before === undefined &&
    !results.has(outlineOf(change)) &&
    !intersect([kindOfData(change.place)], shown.map(kindOfData));
  const rest = changes.filter((change) => !isDraft(change));
  const texts = usual.filter((change) => isPlainText(change) && change.before !== undefined).map(placeOf);
  const changed = texts.filter((place) => rest.some((change) => placeOf(change) === place));
  return rest.length < changes.length && [0, texts.length].includes(changed.length) ? rest : undefined;
}
