/** `Temporal.Now` with the clock and the time zone of a simulated process. The rest of `Temporal` only computes. */
import { runInContext } from 'node:vm';
import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { Global } from '../realm/intrinsics.ts';
import type { TimeZone } from './time-zone.ts';

/** V8 creates `Temporal` on its first use, and a new context would get that of whoever uses it first. So call this before anything else does. */
export function withOwnTemporal<Context extends object>(context: Context): Context {
  runInContext('Temporal', context);
  return context;
}

export function adaptTemporal(global: Global, now: () => number, zoneOf: () => TimeZone): void {
  const { Now, Instant } = (global as Untyped).Temporal;
  Object.assign(
    Now,
    temporalNow(Instant, now, () => zoneOf().name),
  );
}

/** The functions of `Temporal.Now`. */
export function temporalNow(Instant: Untyped, now: () => number, timeZoneId: () => string) {
  const instant = () => new Instant(BigInt(Math.floor(now() * 1000)) * 1000n);
  const zonedDateTimeISO = (zone: unknown = timeZoneId()) => instant().toZonedDateTimeISO(zone);
  return {
    ...{ timeZoneId, instant, zonedDateTimeISO },
    plainDateTimeISO: (zone?: unknown) => zonedDateTimeISO(zone).toPlainDateTime(),
    plainDateISO: (zone?: unknown) => zonedDateTimeISO(zone).toPlainDate(),
    plainTimeISO: (zone?: unknown) => zonedDateTimeISO(zone).toPlainTime(),
  };
}
