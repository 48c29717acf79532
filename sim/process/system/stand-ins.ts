/** What Node's shared modules get instead of a guarded function while a simulated thread runs: `console.time` calls `process.hrtime`. */
import type { RunningThread } from '../../guards/running.ts';
import type { EventLoop } from '../loop/event-loop.ts';
import { nodeInternals, type Untyped } from '../node-library.ts';

// Captured at load, because guards replace it during a run.
const RealDate = Date;

type Forwarder = (process: Untyped, loop: EventLoop) => (...args: never[]) => unknown;

const timers = ['setTimeout', 'setInterval', 'setImmediate'] as const;

const forwarders: Readonly<Record<string, Forwarder>> = {
  ...Object.fromEntries(
    timers.flatMap((name) =>
      [name, `timers.${name}`].map((key) => [key, ((_, loop) => loop.timers[name]) as Forwarder]),
    ),
  ),
  'Date.now': (_, loop) => () => Math.floor(loop.clock.now()),
  'new Date': (_, loop) => () => new RealDate(loop.clock.now()),
  'performance.now': (_, loop) => () => loop.clock.elapsed(),
  'process.hrtime': (process) => process.hrtime,
  'process.hrtime.bigint': (process) => process.hrtime.bigint,
  'process.emitWarning': (process) => process.emitWarning,
  'AbortSignal.timeout': (_, loop) => (ms: number) => {
    nodeInternals().require('internal/validators').validateUint32(ms, 'delay', false);
    const controller = new AbortController();
    const abort = () =>
      controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'));
    loop.timers.setTimeout(abort, ms).unref();
    return controller.signal;
  },
};

export const createStandIns =
  (process: Untyped, loop: EventLoop): RunningThread['standIn'] =>
  (name) =>
    forwarders[name]?.(process, loop);
