/**
 * A list in Redis that only keeps the latest requests drops its entries in the order of their arrival, which need not be the order in
 * which those requests take effect. This file has the condition and the control run of the row `capped` in `excuses.ts`.
 */

import type { Change } from '../../../engine/world/programs/changes.ts';
import { writtenBy } from '../../../engine/world/programs/footprints.ts';
import type { Experiment } from '../experiment.ts';
import { callsOf } from '../observation.ts';
import { isOnlyWritten, varies } from './bookkeeping.ts';
import type { Control } from './controls.ts';
import type { ComparisonEvidence, DataDifference } from './difference.ts';
import { changeOf } from './difference.ts';
import { mismatches } from './noise.ts';
import { parsed } from './result.ts';
import type { Order } from './serial-runs.ts';

/** Empty unless one side of a change is a list. */
function entriesIn(side: Change['after']): unknown[] {
  const { value } = Object(parsed(side, false));
  return Array.isArray(value) ? value : [];
}

/** Whether a list that no request queries is equally long after the same number of writes, and too short to have an entry from each writer. */
export function isCappedList(difference: DataDifference, evidence: ComparisonEvidence): boolean {
  const [{ store, place, before, after }, { seen }] = [changeOf(difference), evidence];
  const { length } = entriesIn(after);
  if (store !== 'redis' || length === 0 || length !== entriesIn(difference.serial?.after).length)
    return false;
  const writers = [...callsOf(seen), ...seen.probes].filter(({ footprint }) =>
    writtenBy(footprint).includes(place),
  );
  return length < entriesIn(before).length + writers.length && isOnlyWritten(difference, evidence);
}

/**
 * Each entry must also be in the list one at a time, and as often. To see entries before they are dropped, this plays the probes alone,
 * and ever shorter beginnings of the serial order.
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
