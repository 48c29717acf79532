/**
 * Helpers for *slow* runs, whose pace is scaled to long timeouts and leases. Their clients are slowed down to match, which keeps these runs
 * as cheap as any other.
 */
import { formatDuration, rounded } from '../../scenario/notation/units.ts';
import { isOpen } from '../../scenario/open.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { type ChosenSetting, createSetting } from './chosen.ts';

const second = 1_000_000;

/**
 * Timeouts that are common in production. Seeds try them because a timeout that a program only compares with a clock, without setting a
 * timer, cannot be measured. Repeated values are drawn more often.
 */
export const commonTimeoutsUs = [5, 10, 10, 10, 30, 30, 30, 60, 60, 300].map((seconds) => seconds * second);

/** Whether the scenario leaves it to its seeds how long faults, runs and the recovery take. */
export const mayBeSlow = (scenario: Pick<Scenario, 'varied'>): boolean =>
  ['duration', 'recovery', 'nemesis.lasts'].every((path) => isOpen(scenario, path));

/** Operations per second, to two digits. */
export const rateOf = (perUs: number): number => Math.max(1, rounded(1000 * second * perUs)) / 1000;

/** Moves the option `stopAfter` of a workload by as much as `durationUs` exceeds the safety phase of the scenario. */
export function stopAfter({ workload, durationUs: usualUs }: Scenario, durationUs: number): ChosenSetting {
  const us = 1000 * Number(workload.options.stopAfter ?? 0) + Math.max(0, durationUs - usualUs);
  return createSetting('workload.stopAfter', formatDuration(us), {
    workload: { options: { stopAfter: us / 1000 } },
  });
}
