/** Logical clocks with one bug each. */
import {
  hybridClocksWith,
  lamportClocksWith,
  receivedHybrid,
  supremum,
  vectorClocksWith,
} from '../../protocols/clocks/index.ts';
import type { Protocol } from '../../protocols/protocol.ts';

const forgetsCounter: Protocol = {
  ...hybridClocksWith({
    received: (last, sent, now) => {
      const stamp = receivedHybrid(last, sent, now);
      const isEqual = stamp.physicalUs === last.physicalUs && stamp.physicalUs === sent.physicalUs;
      return isEqual ? { ...stamp, logical: last.logical + 1 } : stamp;
    },
  }),
  name: 'zoo/hlc-forgets-counter',
  about: 'Hybrid clocks that ignore the counter of a message with the same physical time (figure 5).',
};

const forgetsBound: Protocol = {
  ...hybridClocksWith({ resumed: () => ({ physicalUs: 0, logical: 0 }) }),
  name: 'zoo/hlc-forgets-bound',
  about: 'Hybrid clocks that start from the wall clock after a restart, although it may have gone back.',
};

const believesAnything: Protocol = {
  ...hybridClocksWith({ accepts: () => true }),
  name: 'zoo/hlc-believes-anything',
  about: 'Hybrid clocks that accept any time: one wrong wall clock puts all of them ahead.',
};

const lamportForgets: Protocol = {
  ...lamportClocksWith({ resumed: () => 0 }),
  name: 'zoo/lamport-forgets-bound',
  about: 'Lamport clocks that start from 0 after a restart.',
};

const lamportIgnoresMessages: Protocol = {
  ...lamportClocksWith({ received: (last) => last + 1 }),
  name: 'zoo/lamport-ignores-messages',
  about: 'Lamport clocks that ignore the timestamps of messages (rule IR2).',
};

const vectorForgets: Protocol = {
  ...vectorClocksWith({ resumed: () => ({}) }),
  name: 'zoo/vector-forgets-bound',
  about: 'Vector clocks that start from an empty vector after a restart.',
};

const everybody = 'all';
const vectorSharesComponent: Protocol = {
  ...vectorClocksWith({
    next: (last) => ({ [everybody]: (last[everybody] ?? 0) + 1 }),
    received: (last, sent) => ({ [everybody]: (supremum(last, sent)[everybody] ?? 0) + 1 }),
  }),
  name: 'zoo/vector-shares-component',
  about: 'Vector clocks whose machines share one component, so that concurrent events appear to be ordered.',
};

export const knownBad: readonly Protocol[] = [
  ...[forgetsCounter, forgetsBound, believesAnything],
  ...[lamportForgets, lamportIgnoresMessages, vectorForgets, vectorSharesComponent],
];
