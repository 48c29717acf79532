/** `Temporal.Now` with the clock and the time zone of a simulated process. The rest of `Temporal` only computes. */
import type { Untyped } from '../node-library.ts';
import type { Global } from '../realm/intrinsics.ts';
import type { TimeZone } from './time-zone.ts';

/** Does nothing before Node 26. */
export function adaptTemporal(global: Global, now: () => number, zoneOf: () => TimeZone): void {
  const { Now, Instant } = (global as Untyped).Temporal ?? {};
  if (Now === undefined) return;
  const timeZoneId = () => zoneOf().name;
  const instant = () => new Instant(BigInt(Math.floor(now() * 1000)) * 1000n);
  const zonedDateTimeISO = (zone: unknown = timeZoneId()) => instant().toZonedDateTimeISO(zone);
  Object.assign(Now, {
    ...{ timeZoneId, instant, zonedDateTimeISO },
    plainDateTimeISO: (zone?: unknown) => zonedDateTimeISO(zone).toPlainDateTime(),
    plainDateISO: (zone?: unknown) => zonedDateTimeISO(zone).toPlainDate(),
    plainTimeISO: (zone?: unknown) => zonedDateTimeISO(zone).toPlainTime(),
  });
}
