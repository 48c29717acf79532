/** Invariants about stores that detect partitions. */

import { capView } from '../../protocols/replication/cap/messages.ts';
import { defineSometimes, sometimesOver } from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { madeFor } from '../general/made-for.ts';

const server = capView.of;

export const capChecks: readonly Check[] = madeFor(
  ['replication/cap'],
  defineSometimes(
    'partition-detected',
    'A server finds that it cannot reach another one.',
    server,
    ({ state }) => state.mode === 'degraded',
  ),
  sometimesOver('partition-over', 'After a partition, a server returns to normal mode.', () => {
    const degraded = new Set<string>();
    return ({ host, state }) => {
      const mode = server(state)?.mode;
      if (mode === 'degraded') degraded.add(host);
      return mode === 'normal' && degraded.has(host);
    };
  }),
);
