/** How well clients were served, in words. */
import { servedShare } from '../../sim/check/availability.ts';
import type {
  Availability,
  AvailabilityByPeriod,
  AvailabilityLevel,
  ClientAvailability,
  ClientGap,
  GapInRun,
} from '../../sim/engine/index.ts';
import { virtual } from '../numbers.ts';
import { faultName } from './faults.ts';

/** `c2 had no successful operation for 6.2s during the pause of n1`. */
export function gapText({ client, fromUs, toUs, fault }: GapInRun): string {
  const during = fault === undefined ? '' : ` during ${faultName({ fault: fault.fault })}`;
  return `${client} had no successful operation for ${virtual(toUs - fromUs)}${during}`;
}

/** A shorter time without a success is not worth mentioning: an election may take as long. */
const gapUsMin = 3_000_000;

export const isLong = ({ fromUs, toUs }: ClientGap): boolean => toUs - fromUs >= gapUsMin;

/** Describes the availability in a history whose faults are not known. */
export function historyTexts({ withinUs, overall: { faultFree }, longestGap }: Availability): string[] {
  return [
    ...(faultFree === undefined ? [] : [levelText(faultFree, withinUs)]),
    ...(isLong(longestGap) ? [gapText(longestGap)] : []),
  ];
}

/** One sentence each for fault-free periods and faults. */
export function availabilityTexts({ withinUs, overall: { faultFree, faults } }: Availability): string[] {
  return [
    ...(faultFree === undefined ? [] : [`without faults, ${levelText(faultFree, withinUs)}`]),
    ...(faults === undefined ? [] : [`during faults, ${levelText(faults, withinUs)}`]),
  ];
}

/** `operations succeeded within 1s for 99.8% of the time; half took up to 3ms, 99% up to 20ms, all up to 45ms`. */
function levelText(level: AvailabilityLevel, withinUs: number): string {
  const { latencyUsP50, latencyUsP99, latencyUsMax } = level;
  const served = `operations succeeded within ${virtual(withinUs)} for ${share(level)} of the time`;
  if (latencyUsP50 === null || latencyUsP99 === null || latencyUsMax === null) return served;
  const [half, most, all] = [latencyUsP50, latencyUsP99, latencyUsMax].map(virtual);
  return `${served}; half took up to ${half}, 99% up to ${most}, the slowest ${all}`;
}

/** `c1: 100% in time without faults, 32.1% during faults; longest time without a success 6.2s`. */
export function clientText({ client, faultFree, faults }: ClientAvailability): string {
  const parts = [
    ...(faultFree === undefined ? [] : [`${share(faultFree)} in time without faults`]),
    ...(faults === undefined
      ? []
      : [`${share(faults)} ${faultFree === undefined ? 'in time ' : ''}during faults`]),
  ];
  return `${client}: ${parts.join(', ')}; longest time without a success ${virtual(gapUsOf({ faultFree, faults }))}`;
}

const gapUsOf = ({
  faultFree,
  faults,
}: { [Period in keyof AvailabilityByPeriod]: AvailabilityLevel | undefined }): number =>
  Math.max(faultFree?.gapUs ?? 0, faults?.gapUs ?? 0);

/** Rounded down to a tenth of a percent, so that only everything is 100%. */
function share(level: AvailabilityLevel): string {
  return `${Math.floor(1000 * servedShare(level) + 1e-9) / 10}%`;
}
