/**
 * Recognises a Redis list that keeps only the entries of the latest requests. It drops entries in order of arrival, which need not be the
 * order in which the requests take effect, so it may differ from a serial run without any bug. The rule `capped` in `exemptions.ts` takes its
 * condition and its confirming run from here.
 */

import { propertiesOf } from '../../../sim/check/plain.ts';
import { writtenBy } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import type { Experiment } from '../experiment.ts';
import { callsOf } from '../observation.ts';
import { isOnlyWritten, varies } from './bookkeeping.ts';
import type { Control } from './controls.ts';
import type { ComparisonEvidence, DataDifference } from './difference.ts';
import { changeOf } from './difference.ts';
import { mismatches } from './noise.ts';
import { parsed } from './result.ts';
import type { Order } from './serial-runs.ts';

/** The entries of the list before or after a change. Empty if the value is not a list. */
function entriesIn(side: Change['after']): unknown[] {
  const { value } = propertiesOf(parsed(side, false));
  return Array.isArray(value) ? value : [];
}

/**
 * Whether a difference is in a Redis list that looks capped: it is equally long in both runs, after equally many writes, yet too short to
 * have gained an entry from each writer. No request may query it.
 */
export function isCappedList(difference: DataDifference, evidence: ComparisonEvidence): boolean {
  const [{ store, place, before, after }, { seen }] = [changeOf(difference), evidence];
  const { length } = entriesIn(after);
  if (store !== 'redis' || length === 0 || length !== entriesIn(difference.serial?.after).length)
    return false;
  const writers = [...callsOf(seen), ...seen.probes].filter(({ readWriteSet }) =>
    writtenBy(readWriteSet).includes(place),
  );
  return length < entriesIn(before).length + writers.length && isOnlyWritten(difference, evidence);
}

/**
 * Confirms that each entry in the list also appears, at least as often, when the requests are sent one at a time. To see entries before
 * they are dropped, it runs the follow-up reads (`probes`) alone, and then shorter and shorter prefixes of the serial order.
 */
export const addedAndDropped: Control = {
  subjectOf: (difference, { experiment, serial }) =>
    JSON.stringify([experiment, serial.order, changeOf(difference as DataDifference)]),
  async holds(difference, { experiment, serial }, lab) {
    const change = changeOf(difference as DataDifference);
    const [kept, usual] = [entriesIn(change.after), entriesIn((difference as DataDifference).serial!.after)];
    const listAfter = async (order: Order, probes: Experiment['probes']) => {
      const { changes } = await lab.observe({ ...experiment, probes }, { order });
      return entriesIn(changes.find(({ place }) => place === change.place)?.after);
    };
    const copiesOf = (entry: unknown, list: readonly unknown[]) =>
      list.filter((other) =>
        mismatches(entry, other, ['value', '*']).every(({ field }) => varies(change, field, serial)),
      ).length;
    const isSurplusTo = (list: readonly unknown[]) => (entry: unknown) =>
      copiesOf(entry, kept) > copiesOf(entry, list);
    let unexplained = kept
      .filter(isSurplusTo(usual))
      .filter(isSurplusTo(await listAfter([], experiment.probes)));
    for (let count = serial.order.length; count > 0 && unexplained.length > 0; count--)
      unexplained = unexplained.filter(isSurplusTo(await listAfter(serial.order.slice(0, count), [])));
    return unexplained.length === 0;
  },
};
