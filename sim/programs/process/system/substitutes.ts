/** What Node's shared modules get instead of a guarded function while a simulated thread runs: `console.time` calls `process.hrtime`. */
import { timeStampOf } from '../../../sandbox/guards/machine-globals.ts';
import { type RunningThread, running } from '../../../sandbox/guards/running.ts';
import { unsupported } from '../../../sandbox/guards/unsupported.ts';
import { nodeInternals, type Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { EventLoop } from '../loop/event-loop.ts';

type Forwarder = (process: Untyped, loop: EventLoop) => (...args: never[]) => unknown;

const timers = ['setTimeout', 'setInterval', 'setImmediate'] as const;

const forwarders: Readonly<Record<string, Forwarder>> = {
  ...Object.fromEntries(
    timers.flatMap((name) =>
      [name, `timers.${name}`].map((key) => [key, ((_, loop) => loop.timers[name]) as Forwarder]),
    ),
  ),
  'Date.now': (_, loop) => () => Math.floor(loop.clock.now()),
  'new Date': (_, loop) => () => [loop.clock.now()],
  'Event.prototype.timeStamp': (_, loop) => timeStampOf.bind(undefined, loop),
  'performance.now': (_, loop) => () => loop.clock.elapsed(),
  'process.hrtime': (process) => process.hrtime,
  'process.hrtime.bigint': (process) => process.hrtime.bigint,
  'process.emitWarning': (process) => process.emitWarning,
  'URL.createObjectURL': () => () =>
    unsupported('URL.createObjectURL', 'pass the Blob itself, or use a data: URL'),
  'AbortSignal.timeout': (_, loop) => (ms: number) => {
    nodeInternals().require('internal/validators').validateUint32(ms, 'delay', false);
    const controller = new AbortController();
    const abort = () =>
      controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'));
    loop.timers.setTimeout(abort, ms).unref();
    return controller.signal;
  },
};

export function createSubstitutes(process: Untyped, loop: EventLoop): RunningThread['substituteFor'] {
  if (!isDiverting) {
    isDiverting = true;
    divertImmediates();
  }
  return (name) => forwarders[name]?.(process, loop);
}

let isDiverting = false;

/**
 * `Blob` has kept the real `setImmediate`, which no guard notices. This sends its immediates to the thread that is
 * running.
 */
function divertImmediates(): void {
  const { immediateQueue, immediateInfoFields } = nodeInternals().require('internal/timers');
  const { immediateInfo } = nodeInternals().binding('timers');
  const { append } = immediateQueue;
  immediateQueue.append = (immediate: Untyped) => {
    const simulated: Untyped = running()?.substituteFor('setImmediate');
    if (simulated === undefined) return append.call(immediateQueue, immediate);
    immediate.unref();
    immediateInfo[immediateInfoFields.kCount] -= 1;
    simulated(immediate._onImmediate, ...(immediate._argv ?? []));
  };
}
