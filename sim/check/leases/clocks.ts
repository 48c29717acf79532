/** By how much wrong clocks can cut a lease short. That depends on whose clock is wrong, in which direction, and when. */
import type { PeriodUs } from '../availability.ts';
import type { Hindrance } from './holds.ts';

/** The faults of the clocks that have a part in a lease. A machine may have several parts. */
export interface LeaseClocks {
  /** The holder and its gateways renew the lease and stop in time, and may write down when it ends. */
  readonly holder: readonly Hindrance[];
  /** Those who ask for the lock may compare that end with their own clocks, or count the lease themselves. */
  readonly rivals: readonly Hindrance[];
  /** A server counts the lease on one clock, so an error that does not change is harmless. */
  readonly servers: readonly Hindrance[];
}

/** How much sooner than it should a lease can have ended in a period, and how much time its holder can have lost in all. */
export function clockCost(
  { holder, rivals, servers }: LeaseClocks,
  period: PeriodUs,
  leaseUs = Infinity,
): { earlyUs: number; lostUs: number } {
  const worst = (faults: readonly Hindrance[], measure: (ofOneClock: Hindrance[]) => number) =>
    Math.max(0, ...[...Map.groupBy(faults, clockOf).values()].map(measure));
  const fastUs = Math.max(
    worst(servers, (faults) => gainUs(faults, period, leaseUs)),
    worst(rivals, (faults) => Math.max(gainUs(faults, period, leaseUs), leadUs(faults, period))),
  );
  const behindUs = worst(holder, (faults) => leadUs(faults.map(reversed), period));
  const slowUs = worst(holder, (faults) => gainUs(faults.map(reversed), period, leaseUs));
  return { earlyUs: fastUs + behindUs, lostUs: fastUs + Math.max(behindUs, slowUs) };
}

/** The most that the faults of one clock have put it forward during a period, within any stretch of `spanUs`. */
export function gainUs(faults: readonly Hindrance[], period: PeriodUs, spanUs = Infinity): number {
  const timesUs = turningPointsUs(faults, period, spanUs);
  const gainsUs = timesUs.flatMap((fromUs) =>
    timesUs
      .filter((toUs) => toUs >= fromUs && toUs <= fromUs + spanUs)
      .map((toUs) => errorUs(faults, toUs) - errorUs(faults, fromUs)),
  );
  return gainsUs.reduce((mostUs, us) => Math.max(mostUs, us), 0);
}

/** The most by which a wall clock was ahead during a period. Monotonic clocks of different machines cannot be compared. */
function leadUs(faults: readonly Hindrance[], period: PeriodUs): number {
  const ofWall = faults.filter(({ error }) => !error!.isMonotonicOnly);
  return Math.max(0, ...turningPointsUs(ofWall, period, 0).map((atUs) => errorUs(ofWall, atUs)));
}

/** An error changes evenly between the beginnings and ends of faults, so its extremes lie at these times. */
function turningPointsUs(faults: readonly Hindrance[], period: PeriodUs, spanUs: number): number[] {
  const timesUs = faults
    .flatMap(({ fromUs, toUs }) => [fromUs - 1, fromUs, toUs - 1, toUs])
    .concat(period.fromUs, period.toUs)
    .flatMap((atUs) => [atUs - spanUs, atUs, atUs + spanUs]);
  return [...new Set(timesUs)].filter((atUs) => atUs >= period.fromUs && atUs <= period.toUs);
}

/** How far the faults of one clock have put it ahead at a time; negative if it is behind. */
function errorUs(faults: readonly Hindrance[], atUs: number): number {
  let sumUs = 0;
  for (const { fromUs, toUs, error } of faults) {
    const { jumpUs = 0, driftPpm = 0, isPermanent } = error!;
    if (atUs >= fromUs && (atUs < toUs || isPermanent))
      sumUs += jumpUs + ((Math.min(atUs, toUs) - fromUs) * driftPpm) / 1_000_000;
  }
  return sumUs;
}

/** A fault of a server's clock is listed once for each of its users, and these must not add up. */
const clockOf = ({ machine, peer }: Hindrance): string => `${machine} ${peer}`;

/** The same fault in the other direction. */
function reversed(fault: Hindrance): Hindrance {
  const { jumpUs = 0, driftPpm = 0 } = fault.error!;
  return { ...fault, error: { ...fault.error, jumpUs: -jumpUs, driftPpm: -driftPpm } };
}
