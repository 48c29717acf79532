/** What the embedded engines cannot show, in words. */
import type { Scenario } from '../../sim/engine/index.ts';

const limits = {
  postgres:
    'runs one transaction at a time, so it cannot show race conditions between transactions, lock waits, deadlocks, timeouts or a power loss, and it does not check passwords',
  redis:
    'imitates Redis, so some replies differ, and it cannot show eviction, periodic snapshots, replication or a power loss',
};

/** What the embedded engine of a service does and cannot show, as a sentence without its subject. */
export const engineLimit = (service: keyof typeof limits): string => limits[service];

/** A sentence for each service with `engine: embedded`, and one about the real servers. */
export function engineLimits({ machines }: Scenario): string[] {
  const lines = Object.entries(machines).flatMap(([name, spec]) =>
    spec.kind === 'service' && spec.engine === 'embedded'
      ? [`${name}: the embedded engine ${engineLimit(spec.service)}`]
      : [],
  );
  const advice = "To test those too, use skerry's container, or set SKERRY_ENGINE=installed on Linux.";
  return lines.length === 0 ? [] : [...lines, advice];
}
