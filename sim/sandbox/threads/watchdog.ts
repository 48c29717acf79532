/**
 * The code of a thread that watches its parent, for code that cannot be sent to a worker. When the parent hangs, the watchdog calls a
 * function there again and again until it goes on: the inspector interrupts even an endless loop.
 */
import { Session } from 'node:inspector';
import { workerData } from 'node:worker_threads';
import { Heartbeat } from '../../engine/kernel/heartbeat.ts';
import { limitMsOf, mightEnd, sight, watchdogMsDefault, workedMs } from './hang.ts';
import type { WatchdogSetup } from './job.ts';

const observationsMs = 250;
const interruptsMs = 10;

const { memory, threadId, callee } = workerData as WatchdogSetup;
const heartbeat = new Heartbeat(memory);
let seen = sight(heartbeat);
/** The last sighting in the first half of the parent's time. */
let halfway = seen;
let session: Session | undefined;
/** Set while the parent hangs, as soon as it can be reached. */
let interrupt: (() => void) | undefined;

function observe(): void {
  const now = sight(heartbeat);
  if (heartbeat.job < 0 || now.place !== seen.place) {
    seen = now;
    session?.disconnect();
    [session, interrupt] = [undefined, undefined];
  }
  const [spentMs, limitMs] = [workedMs(seen, now), limitMsOf(heartbeat, watchdogMsDefault)];
  if (2 * spentMs <= limitMs) halfway = now;
  if (spentMs > limitMs) session ??= connect(mightEnd(halfway, now) ? limitMs : undefined);
  interrupt?.();
  setTimeout(observe, session === undefined ? observationsMs : interruptsMs);
}

/**
 * Some test runners use worker threads. The inspector reaches those through the main thread.
 * @param overrunMs the limit, if the event might have ended without it
 */
function connect(overrunMs: number | undefined): Session {
  const main = new Session();
  const call = {
    id: 1,
    method: 'Runtime.evaluate',
    params: { expression: `${callee}('${seen.place}', ${overrunMs})` },
  };
  main.connectToMainThread();
  if (threadId === 0) interrupt = () => main.post(call.method, call.params);
  else {
    main.on('NodeWorker.attachedToWorker', ({ params: { sessionId, workerInfo } }) => {
      // The inspector has its own ids. Only the label of a worker contains that of its thread.
      const { title: label } = workerInfo;
      if (!label.startsWith(`[worker ${threadId}]`)) return;
      interrupt = () =>
        main.post('NodeWorker.sendMessageToWorker', { sessionId, message: JSON.stringify(call) });
    });
    main.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
  }
  return main;
}

observe();
