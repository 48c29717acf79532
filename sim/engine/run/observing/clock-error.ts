import type { Scenario } from '../../scenario/scenario.ts';
import type { StartedFault } from '../../world/faults/faults.ts';

/** An upper bound on how wrong any wall clock has been until now, in microseconds. */
export function largestClockErrorUs(
  faults: readonly StartedFault[],
  { skewUs, driftPpm = 0 }: Scenario['clocks'],
  nowUs: number,
): number {
  const driftedUs = (ppm: number, lastedUs: number) => Math.abs(ppm * lastedUs) / 1_000_000;
  const errorsUs = faults.map(({ line: { fault, atUs }, endedUs = nowUs }) => {
    if (fault.kind !== 'clock' || 'skipUs' in fault) return 0;
    if ('offsetUs' in fault) return Math.abs(fault.offsetUs);
    return 'driftPpm' in fault ? driftedUs(fault.driftPpm, endedUs - atUs) : endedUs - atUs;
  });
  return errorsUs.reduce((sum, us) => sum + us, skewUs + driftedUs(driftPpm, nowUs));
}
