/** `Intl` and the methods that use it. The default locale of a simulated process is American English, whatever the real one is. */

import { propertiesOf } from '../../../check/plain.ts';
import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { Global } from '../realm/intrinsics.ts';
import type { TimeZone } from './time-zone.ts';

const locale = 'en-US';
const isReal = new Intl.NumberFormat().resolvedOptions().locale === locale;

const services = [
  ...['Collator', 'DisplayNames', 'DurationFormat', 'ListFormat', 'NumberFormat', 'PluralRules'],
  ...['RelativeTimeFormat', 'Segmenter'],
];

/** The class, the method, and the position of its argument `locales`. Arrays call the methods of their elements. */
const methods = [
  ['Number', 'toLocaleString', 0],
  ['BigInt', 'toLocaleString', 0],
  ['String', 'localeCompare', 1],
  ['String', 'toLocaleLowerCase', 0],
  ['String', 'toLocaleUpperCase', 0],
] as const;

/** The classes of `Temporal` whose text does not depend on the time zone of the process. */
const temporals = [
  ...['Duration', 'PlainDate', 'PlainDateTime', 'PlainMonthDay', 'PlainTime', 'PlainYearMonth'],
  'ZonedDateTime',
];

/** V8 falls back on the real locale if it knows none of the wanted ones. */
const withFallback = (locales: Untyped): unknown =>
  isReal ? locales : locales === undefined ? locale : [...Intl.getCanonicalLocales(locales), locale];

/** Changes the arguments with which a function or class is called. */
function adapt(owner: Untyped, name: string, change: (args: Untyped[]) => unknown[]): void {
  const original = owner[name];
  if (original === undefined) return;
  owner[name] = new Proxy(original, {
    apply: (target, self, args) => Reflect.apply(target, self, change(args)),
    construct: (target, args, newTarget) => Reflect.construct(target, change(args), newTarget),
  });
  if (original.prototype !== undefined) original.prototype.constructor = owner[name];
}

export function adaptIntl(global: Global, now: () => number, zoneOf: () => TimeZone): void {
  const inZone = ([locales, options]: Untyped[]) => {
    const zone = zoneOf();
    const isSettled = zone.isReal || options === null || options?.timeZone !== undefined;
    return [
      withFallback(locales),
      isSettled ? options : { __proto__: propertiesOf(options), timeZone: zone.name },
    ];
  };
  for (const name of ['toLocaleString', 'toLocaleDateString', 'toLocaleTimeString']) {
    adapt(global.Date.prototype, name, inZone);
  }
  const { Temporal } = global as Untyped;
  if (Temporal !== undefined) adapt(Temporal.Instant.prototype, 'toLocaleString', inZone);
  adapt(global.Intl, 'DateTimeFormat', inZone);
  formatNow(global.Intl.DateTimeFormat.prototype, now);
  if (isReal) return;
  const at = (position: number) => (args: unknown[]) =>
    Object.assign(args, { [position]: withFallback(args[position]) });
  for (const name of services) adapt(global.Intl, name, at(0));
  for (const [owner, name, position] of methods) adapt(global[owner].prototype, name, at(position));
  if (Temporal !== undefined)
    for (const name of temporals) adapt(Temporal[name].prototype, 'toLocaleString', at(0));
}

/** Without an argument, a format shows the current time. */
function formatNow(prototype: Intl.DateTimeFormat, now: () => number): void {
  adapt(prototype, 'formatToParts', ([date = now()]) => [date]);
  const { get } = Object.getOwnPropertyDescriptor(prototype, 'format')!;
  Object.defineProperty(prototype, 'format', {
    get() {
      const format = get!.call(this);
      return (date: unknown = now()) => format(date);
    },
  });
}
