/** The locks that stay taken by design, because their holders have crashed. */
import { orphanedLocks } from '../../../check/index.ts';
import type { DriverContext } from '../driver.ts';

/** Empty unless the workload's option `expires` is false. */
export function orphanedLocksOf({
  scenario,
  recorder,
  locks,
}: DriverContext): ReadonlySet<string | undefined> {
  if (scenario.workload.options.expires !== false) return new Set();
  return orphanedLocks(recorder.history(), recorder.crashes, locks?.holds);
}
