/** The timers and clocks of an object, beyond those that protocols have. */
import { AsyncResource } from 'node:async_hooks';
import { isCalledByNode, originalOf } from '../../../sandbox/guards/guards.ts';
import { immediateMs, machineGlobals } from '../../../sandbox/guards/machine-globals.ts';
import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import { temporalNow } from '../../process/intrinsics/temporal.ts';
import { asItIs, type CallingMachine, type Replacements } from './caller.ts';

/** Lets a callback see the values of `AsyncLocalStorage` that its caller sees. */
export function inContext(callback: unknown): unknown {
  if (typeof callback !== 'function') return callback;
  const resource = new AsyncResource('Timeout');
  return function (this: unknown, ...args: unknown[]) {
    return resource.runInAsyncScope(callback as (...args: unknown[]) => unknown, this, ...args);
  };
}

export const ofProtocols = (name: string, { globals }: CallingMachine, ...args: unknown[]): Untyped =>
  machineGlobals[name]!(globals, ...(args as never[]));

/** Runs a callback in a later turn of the machine, as Node does when its thread pool is done. */
export const later = ({ globals }: CallingMachine, task: () => void): void =>
  void globals.clock.after(immediateMs, inContext(task) as () => void);

const timers = ['setTimeout', 'setInterval', 'setImmediate'].flatMap((name) =>
  [name, `timers.${name}`].map((key): [string, Replacements[string]] => [
    key,
    ({ args: [callback, ...rest], real }, machine) =>
      key === 'timers.setImmediate' && isCalledByNode()
        ? real(callback, ...rest)
        : ofProtocols(name, machine, inContext(callback), ...rest),
  ]),
);

async function* everyInterval(machine: CallingMachine, ms: unknown, value: unknown, options: unknown) {
  const { clock } = machine.globals;
  const everyMs = Math.max(1, Number(ms) || 1);
  // Like Node's, it catches up with the ticks that its consumer has missed.
  for (let dueMs = clock.elapsed() + everyMs; ; dueMs += everyMs)
    yield dueMs > clock.elapsed()
      ? ofProtocols('timers.promises.setTimeout', machine, Math.ceil(dueMs - clock.elapsed()), value, options)
      : value;
}

const nanoseconds = ({ globals }: CallingMachine): number => Math.round(1e6 * globals.clock.elapsed());

const temporal = [
  'instant',
  'zonedDateTimeISO',
  'plainDateTimeISO',
  'plainDateISO',
  'plainTimeISO',
  'timeZoneId',
].map((name): [string, Replacements[string]] => [
  `Temporal.Now.${name}`,
  ({ args }, { globals }) => {
    const { Instant, Now } = (globalThis as Untyped).Temporal;
    const functions: Untyped = temporalNow(Instant, () => globals.clock.now(), originalOf(Now.timeZoneId));
    return functions[name](...args);
  },
]);

const formatting: Replacements[string] = ({ args: [date], real }, { globals }) =>
  real(date ?? globals.clock.now());

export const time: Replacements = {
  ...Object.fromEntries([...timers, ...temporal]),
  'timers.promises.setInterval': ({ args: [ms, value, options] }, machine) =>
    everyInterval(machine, ms, value, options),
  'process.hrtime': ({ args: [[seconds, rest] = [0, 0]] }, machine) => {
    const passed = nanoseconds(machine) - 1e9 * seconds - rest;
    return [Math.floor(passed / 1e9), passed % 1e9];
  },
  'process.hrtime.bigint': (_, machine) => BigInt(nanoseconds(machine)),
  'process.uptime': (_, { globals }) => globals.clock.elapsed() / 1000,
  'performance.timeOrigin': (_, { globals: { clock } }) => Math.round(clock.now() - clock.elapsed()),
  'performance.mark': ({ args: [name, options], real }, { globals }) =>
    real(name, { startTime: globals.clock.elapsed(), ...options }),
  'performance.measure': ({ args: [name, start, end], real }, { globals }) => {
    const given = typeof start === 'object' ? start : { start, end };
    const hasEnd = given.end !== undefined || (given.start !== undefined && given.duration !== undefined);
    return real(name, hasEnd ? given : { ...given, end: globals.clock.elapsed() });
  },
  'Intl.DateTimeFormat().format': formatting,
  'Intl.DateTimeFormat.prototype.formatToParts': formatting,
  // These only read the clock through `process.hrtime`.
  'console.time': asItIs,
  'console.timeLog': asItIs,
  'console.timeEnd': asItIs,
};
