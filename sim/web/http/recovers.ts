/** Whether a service works again after its faults. Under `model: self`, this takes the place of `progress`. */
import { groupBy } from '../../check/collections.ts';
import {
  answerOf,
  failed,
  type History,
  inconclusive,
  isServerFailure,
  passed,
  shownByOperations,
} from '../../check/index.ts';
import { failuresMin } from '../../check/invariants/serving.ts';
import { showUs } from '../../check/plain.ts';
import { endOfFaults } from '../../check/wording.ts';
import type { Check } from '../../engine/scenario/catalogue/content.ts';
import { grace } from '../../engine/scenario/catalogue/grace.ts';

const name = 'service-recovers';

/** A single write is not judged by itself: it may fail for good once its values are used up, as when every user name is taken. */
export const serviceRecovers: Check = {
  name,
  about:
    'Once faults are over, no read that used to work keeps getting server errors, and neither do all requests together.',
  kind: 'eventually',
  needsFaults: true,
  options: { grace: { ...grace, default: 60_000 } },
  judge({ history, recoveryUs, wallClocks }) {
    if (recoveryUs === undefined) return passed;
    const { from, to } = recoveryUs;
    const reads = history.filter(({ request }) => request?.method === 'GET');
    const failing = [...groupBy(reads, ({ f }) => f).values(), history].flatMap((requests): History[] => {
      const since = requests.filter(
        ({ callUs = 0, returnUs }) => callUs >= from && typeof returnUs === 'number',
      );
      const hasWorked = requests.some((request) => answerOf(request) === 'success');
      return hasWorked && since.length > 0 && since.every((request) => isServerFailure(answerOf(request)))
        ? [since]
        : [];
    });
    if (failing.length === 0) return passed;
    const failures = failing.find(({ length }) => length >= failuresMin);
    if (failures === undefined)
      return inconclusive('requests have failed since the faults were over, but too few to judge');
    const { f, answer } = failures.at(-1)!;
    const which = failures.every((other) => other.f === f) ? `${f} requests` : 'requests';
    const message = `all ${failures.length} ${which} until ${showUs(to)} failed (${answer?.label ?? 'no answer'}), although ${endOfFaults(from, wallClocks !== undefined)}`;
    return failed({ check: name, message, ...shownByOperations(failures.slice(0, failuresMin)), atUs: to });
  },
};
