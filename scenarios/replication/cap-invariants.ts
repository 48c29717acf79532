/** Invariants about stores that detect partitions. */
import type { CapView } from '../../protocols/replication/index.ts';
import { sometimes } from '../../sim/check/index.ts';
import type { Check } from '../../sim/index.ts';

const modeOf = (state: unknown): CapView['mode'] | undefined => (state as Partial<CapView> | undefined)?.mode;

export const capChecks: readonly Check[] = [
  sometimes(
    'partition-detected',
    'A server finds that it cannot reach another one.',
    ({ state }) => modeOf(state) === 'degraded',
  ),
  {
    name: 'partition-over',
    about: 'After a partition, a server returns to normal mode.',
    kind: 'sometimes',
    start() {
      const degraded = new Set<string>();
      return {
        observe({ host, state }) {
          const mode = modeOf(state);
          if (mode === 'degraded') degraded.add(host);
          return mode === 'normal' && degraded.has(host);
        },
      };
    },
  },
];
