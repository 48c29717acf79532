/** Invariants about event logs. */
import { eventLog } from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';

const kept: Check = {
  name: 'event-log',
  about: 'Every acknowledged event is kept once and in order, and consumers skip none.',
  kind: 'history',
  fits: ({ operations = [] }) => operations.includes('poll'),
  judge({ history }) {
    // The final reads, which name a partition, receive everything. They would hide the events that the consumers have skipped.
    const ofConsumers = eventLog(history.filter(({ f, key }) => f !== 'poll' || key === undefined));
    return ofConsumers.verdict === 'failed' ? ofConsumers : eventLog(history);
  },
};

export const eventChecks: readonly Check[] = [kept];
