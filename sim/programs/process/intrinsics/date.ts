/** `Date` with the clock and the time zone of a simulated process. */
import { originalOf } from '../../../sandbox/guards/guards.ts';
import { mainGlobal } from '../../../sandbox/guards/main-realm.ts';
import { running } from '../../../sandbox/guards/running.ts';
import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { Global } from '../realm/intrinsics.ts';
import { type TimeZone, timeZoneOf } from './time-zone.ts';

// Captured at load, because guards and this module replace them.
const RealDate = originalOf(Date);
const { parse, UTC } = Date;
const real: Untyped = Object.fromEntries(
  Object.getOwnPropertyNames(Date.prototype).map((name) => [name, Reflect.get(Date.prototype, name)]),
);

type Method = (zone: TimeZone, date: Date, ...args: Untyped[]) => unknown;

/** A date whose fields in UTC are the local ones of `date`. */
function shifted(zone: TimeZone, date: Date): Untyped {
  const ms = real.getTime.call(date);
  return new RealDate(ms + zone.offsetMs(ms));
}

const getter =
  (field: string): Method =>
  (zone, date) =>
    shifted(zone, date)[`getUTC${field}`]();

const setter =
  (field: string): Method =>
  (zone, date, ...args) =>
    real.setTime.call(date, zone.instantOf(shifted(zone, date)[`setUTC${field}`](...args)));

const text =
  (...parts: ('date' | 'time')[]): Method =>
  (zone, date) => {
    const ms = real.getTime.call(date);
    if (Number.isNaN(ms)) return 'Invalid Date';
    const [weekday, day, month, year, time] = shifted(zone, date).toUTCString().split(/,? /);
    const part = (name: string) =>
      name === 'date' ? `${weekday} ${month} ${day} ${year}` : `${time} ${zone.describe(ms)}`;
    return parts.map(part).join(' ');
  };

const fields = ['FullYear', 'Month', 'Date', 'Hours', 'Minutes', 'Seconds', 'Milliseconds'];

/** The methods that depend on the time zone, except those of `locale.ts`. */
const methods = Object.entries<Method>({
  ...Object.fromEntries([...fields, 'Day'].map((field) => [`get${field}`, getter(field)])),
  ...Object.fromEntries(fields.map((field) => [`set${field}`, setter(field)])),
  getYear: (zone, date) => shifted(zone, date).getUTCFullYear() - 1900,
  setYear: (zone, date, year) =>
    setter('FullYear')(zone, date, year >= 0 && year < 100 ? 1900 + Number(year) : year),
  getTimezoneOffset: (zone, date) => Math.trunc((real.getTime.call(date) - shifted(zone, date)) / 60_000) + 0,
  toString: text('date', 'time'),
  toDateString: text('date'),
  toTimeString: text('time'),
});

function adaptMethods(prototype: Untyped, zoneOf: () => TimeZone | undefined): void {
  for (const [name, method] of methods) {
    const original = prototype[name];
    prototype[name] = function (this: Date, ...args: unknown[]) {
      const zone = zoneOf();
      return zone === undefined || zone.isReal ? original.apply(this, args) : method(zone, this, ...args);
    };
  }
}

const isoDate = /^([+-]\d\d)?\d{4}(-\d\d){0,2}$/;
const isoTime = /^([+-]\d\d)?\d{4}(-\d\d){0,2}T[\d:.]+$/i;
const zoneName = /(?<![a-z])(z|utc?|gmt|[ecmp][sd]t)(?![a-z])|:\d\d?(\.\d+)?\s*([ap]m\s*)?[+-]\d/i;

/** V8 reads a text without a zone as local time, unless it is only a date in the format of ISO 8601. */
function parseIn(zone: TimeZone, text: string): number {
  const ms = parse(text);
  const plain = text.replace(/\(.*?(\)|$)/g, '');
  if (zone.isReal || Number.isNaN(ms) || isoDate.test(text) || zoneName.test(plain)) return ms;
  return zone.instantOf(parse(isoTime.test(text) ? `${text}Z` : `${plain} UTC`));
}

/** @param zoneOf the zone may change while the process runs */
export function adaptDate(global: Global, now: () => number, zoneOf: () => TimeZone): void {
  const OwnDate = global.Date;
  const instantOf = (args: Untyped[]): unknown => {
    if (args.length > 1) return zoneOf().instantOf(UTC(...(args as [number, number])));
    if (args.length === 0) return now();
    return typeof args[0] === 'string' ? parseIn(zoneOf(), args[0]) : args[0];
  };
  OwnDate.now = () => Math.floor(now());
  OwnDate.parse = (text) => parseIn(zoneOf(), `${text}`);
  global.Date = new Proxy(OwnDate, {
    apply: () => new OwnDate(now()).toString(),
    construct: (target, args, newTarget) => Reflect.construct(target, [instantOf(args)], newTarget),
  });
  OwnDate.prototype.constructor = global.Date;
  adaptMethods(OwnDate.prototype, zoneOf);
}

let areSharedDatesAdapted = false;

/** Dates from Node's modules, such as the times of files, belong to the main realm. Outside simulated threads, they stay as they are. */
export function adaptSharedDates(): void {
  if (areSharedDatesAdapted) return;
  areSharedDatesAdapted = true;
  adaptMethods(mainGlobal.Date.prototype, () => {
    const env = running()?.env?.();
    return env && timeZoneOf(env.TZ);
  });
}
