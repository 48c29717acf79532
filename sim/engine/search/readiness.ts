/**
 * Times a saved failure from when the system is ready. If a change makes a program start later, a script with fixed times would only meet
 * a system that does not answer yet, and pass.
 */

import type { Scenario } from '../scenario/index.ts';
import { withPatientClients } from '../scenario/slow-start.ts';
import type { TimedFault } from '../world/spec.ts';

/** The number of the seed that a saved failure pins. With it, the same server is likely to lead, and as soon. */
export const pinnedBaseOf = ({ seeds }: Scenario): string | undefined => /^\d+/.exec(seeds[0] ?? '')?.[0];

/** A fix that adds a sync or a round trip moves the first write by less than this, and is no reason to leave the saved timing. */
const noiseUsMax = 25_000;

/** How much later the system is ready than when its failure was saved. Negative if it is ready earlier. */
export function latenessUsOf({ saved }: Scenario, readyUs: number | undefined): number {
  const lateUs = saved?.readyUs === undefined || readyUs === undefined ? 0 : readyUs - saved.readyUs;
  return Math.abs(lateUs) > noiseUsMax ? lateUs : 0;
}

/** How much longer a script waits for the system. */
export interface Waits {
  readonly startUs: number;
  /** After each fault that restarts a machine. */
  readonly restartUs: number;
}

/** What delays the first start probably delays the others too. A quicker start is no reason to hurry after a restart. */
export const waitsFor = (lateUs: number): Waits => ({ startUs: lateUs, restartUs: Math.max(0, lateUs) });

/** The scenario with its operations and faults moved by these waits. Its times are then final, so it has no section `saved`. */
export function postponed({ saved: _, ...scenario }: Scenario, waits: Waits): Scenario {
  if (waits.startUs === 0 && waits.restartUs === 0) return scenario;
  const { faults, workload, durationUs, assumes } = scenario;
  const timesUs = [...faults, ...(workload.script ?? [])].flatMap(({ atUs }) => atUs ?? []);
  const startUs = timesUs.reduce((us, atUs) => Math.max(us, -atUs), Math.max(waits.startUs, 1 - durationUs));
  const restartsUs = [...new Set(faults.flatMap((line) => restartUsOf(line) ?? []))];
  const moved = (atUs: number) =>
    atUs + startUs + waits.restartUs * restartsUs.filter((restartUs) => restartUs < atUs).length;
  const later: Scenario = {
    ...scenario,
    durationUs: moved(durationUs),
    faults: faults.map((line) => {
      const { atUs, forUs, fault } = line;
      if (atUs === undefined) return line;
      // A clock must not drift further than it did, and no fault may outlast what the system counts on.
      const keepsLength = forUs === undefined || fault.kind === 'clock' || assumes !== undefined;
      return {
        ...line,
        atUs: moved(atUs),
        ...(!keepsLength && { forUs: moved(atUs + forUs) - moved(atUs) }),
      };
    }),
    workload: {
      ...workload,
      ...(workload.script && {
        // Shrinking often leaves an operation at the very moment of a restart, and that one must wait, too.
        script: workload.script.map((operation) => ({ ...operation, atUs: moved(operation.atUs + 1) - 1 })),
      }),
    },
  };
  return startUs > 0 ? withPatientClients(later, startUs) : later;
}

export const hasRestarts = ({ faults }: Scenario): boolean =>
  faults.some((line) => restartUsOf(line) !== undefined);

/** When a fault has its machines boot again. Undefined if it does not, or only in the recovery phase. */
function restartUsOf({ atUs, forUs, fault }: TimedFault): number | undefined {
  const downUs =
    fault.kind === 'kill'
      ? (fault.restartAfterUs ?? forUs)
      : fault.kind === 'restart'
        ? (forUs ?? 0)
        : undefined;
  return atUs === undefined || downUs === undefined ? undefined : atUs + downUs;
}
