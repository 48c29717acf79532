/**
 * Runs promise reactions between two events in a browser. Browsers report unhandled rejections once no promise reaction is
 * left, in the order of the rejections. So when our own rejection is reported, everything has run, and all others have been
 * reported, too.
 */
import { Heartbeat } from '../../../sim/engine/kernel/heartbeat.ts';
import type { Pump } from '../../../sim/engine/kernel/loop.ts';

/** The reason of a promise that is rejected on purpose. */
class Quiet {
  readonly resolve: () => void;
  constructor(resolve: () => void) {
    this.resolve = resolve;
  }
}

// Captured at load, because `refuseGlobals` replaces it.
const nowMs = performance.now.bind(performance);

/** For one run at a time, in a worker of its own. */
export function browserPump(): Pump {
  let onUnhandled: (reason: unknown) => void = () => {};
  addEventListener('unhandledrejection', (event) => {
    event.preventDefault();
    if (event.reason instanceof Quiet) event.reason.resolve();
    else onUnhandled(event.reason);
  });
  addEventListener('error', (event) => {
    event.preventDefault();
    onUnhandled(event.error);
  });
  const channel = new MessageChannel();
  const tasks: (() => void)[] = [];
  channel.port1.onmessage = () => tasks.shift()?.();
  return {
    drain: undefined,
    hop: () =>
      new Promise<void>((resolve) => {
        void Promise.reject(new Quiet(resolve));
      }),
    macrotask(task) {
      tasks.push(task);
      channel.port2.postMessage(undefined);
    },
    nowMs,
    enter(unhandled) {
      onUnhandled = unhandled;
    },
    leave() {
      onUnhandled = () => {};
    },
    heartbeat: new Heartbeat(),
  };
}
