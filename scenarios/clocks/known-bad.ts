/** Logical clocks with one bug each. */
import { receivedHybrid } from '../../protocols/clocks/hybrid.ts';
import { hybridClocksWith, lamportClocksWith, vectorClocksWith } from '../../protocols/clocks/index.ts';
import { supremum } from '../../protocols/clocks/vector.ts';
import { variant } from '../general/variant.ts';

const everybody = 'all';

export const knownBad = [
  variant(
    'zoo/hlc-forgets-counter',
    'Hybrid clocks that ignore the counter of a message with the same physical time (figure 5).',
    hybridClocksWith({
      received: (last, sent, now) => {
        const stamp = receivedHybrid(last, sent, now);
        const isEqual = stamp.physicalUs === last.physicalUs && stamp.physicalUs === sent.physicalUs;
        return isEqual ? { ...stamp, logical: last.logical + 1 } : stamp;
      },
    }),
  ),
  variant(
    'zoo/hlc-forgets-bound',
    'Hybrid clocks that start from the wall clock after a restart, although it may have gone back.',
    hybridClocksWith({ resumed: () => ({ physicalUs: 0, logical: 0 }) }),
  ),
  variant(
    'zoo/hlc-believes-anything',
    'Hybrid clocks that accept any time: one wrong wall clock puts all of them ahead.',
    hybridClocksWith({ accepts: () => true }),
  ),
  variant(
    'zoo/lamport-forgets-bound',
    'Lamport clocks that start from 0 after a restart.',
    lamportClocksWith({ resumed: () => 0 }),
  ),
  variant(
    'zoo/lamport-ignores-messages',
    'Lamport clocks that ignore the timestamps of messages (rule IR2).',
    lamportClocksWith({ received: (last) => last + 1 }),
  ),
  variant(
    'zoo/vector-forgets-bound',
    'Vector clocks that start from an empty vector after a restart.',
    vectorClocksWith({ resumed: () => ({}) }),
  ),
  variant(
    'zoo/vector-shares-component',
    'Vector clocks whose machines share one component, so that concurrent events appear to be ordered.',
    vectorClocksWith({
      next: (last) => ({ [everybody]: (last[everybody] ?? 0) + 1 }),
      received: (last, sent) => ({ [everybody]: (supremum(last, sent)[everybody] ?? 0) + 1 }),
    }),
  ),
];
