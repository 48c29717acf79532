/** `skerry replay --inspect`: performs one run in this thread, where a debugger can stop it. */
import inspector from 'node:inspector';
import { logLines, moment } from '../../../reports/index.ts';
import type { TraceEvent } from '../../engine/index.ts';
import type { Moment } from '../../engine/run/observing/tap.ts';
import { UsageError } from '../../platform/usage-error.ts';
import { unguarded } from '../../sandbox/guards/guards.ts';
import { runGuarded } from '../../sandbox/harness/guarded.ts';
import { expectDebugger } from '../../sandbox/modules/source-maps.ts';
import type { Loaded } from '../../sweep/load/load.ts';
import type { CommandContext } from '../command.ts';
import { pauseInUserCode } from './debugger.ts';
import type { IsReached } from './pause-place.ts';

/** Whether skerry must listen for a debugger, because Node does not. In either case, modules loaded from now on get source maps. */
export function prepareForDebugger(): boolean {
  expectDebugger();
  return inspector.url() === undefined;
}

/** The port only opens now, because a debugger that had attached earlier would not say again that the run may begin. */
function awaitDebugger(): void {
  inspector.open();
  // If the usual port is taken, use any free one.
  if (inspector.url() === undefined) inspector.open(0);
  inspector.waitForDebugger();
}

interface InspectOptions {
  /** Whether to wait until a debugger has attached, and to dismiss it afterwards. */
  readonly awaitsDebugger: boolean;
  readonly isReached: IsReached | undefined;
}

/** Performs the run without a limit on real time, and shows what its machines print as it happens. */
export async function inspectRun(
  { scenario, catalogue, isRealTime }: Loaded,
  seed: string,
  { awaitsDebugger, isReached }: InspectOptions,
  { terminal }: CommandContext,
): Promise<void> {
  if (isRealTime) {
    throw new UsageError('--inspect cannot stop a program that runs as a child process');
  }
  const say = (text: string) => unguarded(() => terminal.say(terminal.sayPalette.faint(text)));
  let [isArmed, hasPaused] = [false, false];
  const tap = (_: number, now: () => Moment): void => {
    if (isArmed || !isReached?.(now())) return;
    isArmed = true;
    pauseInUserCode(() => {
      hasPaused = true;
      say(`paused at ${moment(now().atUs)} on ${now().host ?? 'no machine'}`);
    });
  };
  const watchTrace = (event: TraceEvent): void => {
    if (event.type !== 'log' || !['console', 'stdout', 'stderr'].includes(event.name)) return;
    for (const line of logLines([event], [event.host])) unguarded(() => terminal.say(line));
  };
  await withDefaultSignals(async () => {
    if (awaitsDebugger) {
      say('waiting for a debugger: attach from VS Code, or open chrome://inspect in Chrome');
      awaitDebugger();
    }
    await runGuarded(scenario, seed, catalogue, { record: 'full', isAlone: true, tap, watchTrace });
  });
  if (isReached !== undefined && !hasPaused) say('none of your code ran at or after --pause-at');
  if (awaitsDebugger) inspector.close();
}

/** Runs a task without signal listeners. A thread that waits for a debugger cannot call them, so Ctrl-C would do nothing. */
async function withDefaultSignals(task: () => Promise<void>): Promise<void> {
  const signals = (['SIGINT', 'SIGTERM'] as const).map((name) => [name, process.listeners(name)] as const);
  for (const [name] of signals) process.removeAllListeners(name);
  try {
    await task();
  } finally {
    for (const [name, listeners] of signals) for (const listener of listeners) process.on(name, listener);
  }
}
