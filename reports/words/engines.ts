/** What the embedded engines cannot show, in words. */
import type { Scenario } from '../../sim/index.ts';

const limits = {
  postgres:
    'runs one transaction at a time, so it cannot show anomalies between transactions, lock waits, deadlocks, timeouts or a power loss, and it checks no password',
  redis:
    'imitates Redis, so some replies differ, and it cannot show eviction, periodic snapshots, replication or a power loss',
};

/** A sentence for each service with `engine: embedded`. */
export const engineLimits = ({ machines }: Scenario): string[] =>
  Object.entries(machines).flatMap(([name, spec]) =>
    spec.kind === 'service' && spec.engine === 'embedded'
      ? [`${name}: the embedded engine ${limits[spec.service]}`]
      : [],
  );
