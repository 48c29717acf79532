/**
 * How the search waits, and how it ends the safety phase. A *script* is a generator that yields what it waits for:
 *
 * ```ts
 * const client = yield* next<Machine>((end) => watchSteps(world, { lease: end }));
 * const started = nemesis.inject(build.pause(client), { label });
 * yield { us: timeoutUs, until: () => hasSuccessor() };
 * ```
 */
import type { Phases } from '../../run/phases/phases.ts';
import type { RunContext, Strategy } from '../../run/strategy.ts';
import type { Nemesis } from '../../world/faults/nemesis.ts';
import type { World } from '../../world/world.ts';
import { watchSteps } from './steps.ts';

/** A run that may have random faults. */
export interface NemesisRun extends RunContext {
  readonly nemesis: Nemesis;
}

/** The `install` of a strategy that has nothing to do without a nemesis. */
export const withNemesis =
  (install: (run: NemesisRun) => void): Strategy['install'] =>
  (run) => {
    if (run.nemesis !== undefined) install(run as NemesisRun);
  };

/** Arranges for `end` to be called. If it returns a function, that is called when the wait is over. */
type Signal<Value> = (end: (value: Value) => void) => unknown;

/** Ends with the first of `us`, `until` and `on`. */
interface Wait {
  /** Virtual microseconds. */
  readonly us?: number;
  /** Is tested at once, and after each turn of any machine. */
  until?(): unknown;
  on?(end: (value?: unknown) => void): unknown;
  /** Whether the script goes on at once. By default it goes on `soon`, so that it can start a fault. */
  readonly isExact?: boolean;
}

export type Script<Result = void> = Generator<Wait, Result, unknown>;

export const sleep = (us: number): Wait => ({ us, isExact: true });

/** Waits for a signal, and returns its value; or undefined if the wait has a limit, and ends with that. */
export function next<Value>(on: Signal<Value>, wait?: Pick<Wait, 'isExact'>): Script<Value>;
export function next<Value>(on: Signal<Value>, wait: Omit<Wait, 'on'>): Script<Value | undefined>;
export function* next(on: Signal<unknown>, wait?: Wait): Script<unknown> {
  return yield { ...wait, on };
}

/** Runs a task later, while the caller goes on. */
export const after = (world: World, us: number, task: () => void): void => world.at(world.nowUs + us, task);

/** Runs a task at an instant of its own. A plan could not repeat a fault that starts in the middle of one. */
export const soon = (world: World, task: () => void): void => after(world, 1, task);

/** Runs a script from now until it returns, or `isOver` holds. Returns a function that drops it. */
export function play(world: World, script: Script, isOver = () => false): () => void {
  let isDropped = false;
  let current: { readonly wait: Wait; readonly end: () => void; cancel?: unknown } | undefined;
  let stopTesting: (() => void) | undefined;
  const leaveWait = () => {
    if (typeof current?.cancel === 'function') current.cancel();
    current = undefined;
  };
  const drop = () => {
    isDropped = true;
    leaveWait();
    stopTesting?.();
  };
  function advance(result?: unknown): void {
    const { done, value: wait } = isDropped || isOver() ? { done: true as const } : script.next(result);
    if (done) {
      drop();
      return;
    }
    const end = (value?: unknown) => {
      if (current !== waiting) return;
      leaveWait();
      if (wait.isExact) advance(value);
      else soon(world, () => advance(value));
    };
    const waiting: typeof current = { wait, end };
    current = waiting;
    waiting.cancel = wait.on?.(end);
    if (wait.until)
      stopTesting ??= watchSteps(world, { turn: () => void (current?.wait.until?.() && current.end()) });
    if (wait.until?.()) end();
    else if (wait.us !== undefined) after(world, Math.ceil(wait.us), () => end());
  }
  advance();
  return drop;
}

/** Like `play`, once the warm-up is over. */
export const playAfterWarmUp = ({ world, nemesis }: NemesisRun, script: Script): void =>
  nemesis.warmUp.afterwards(() => play(world, script));

/** Like `play`, for as long as the nemesis starts faults. */
export const playDuringFaults = (run: NemesisRun, script: Script): (() => void) =>
  play(run.world, script, () => !hasTimeLeft(run));

/** Whether a fault that starts now would be in force before the safety phase ends. */
export const hasTimeLeft = ({ world, nemesis }: NemesisRun): boolean => world.nowUs < nemesis.untilUs - 1;

/** For a strategy that chooses all faults itself. Its run still gets final faults, and its clients are free to recover. */
export function takeOver(run: NemesisRun): void {
  run.nemesis.isStarted = true;
  freeClientsAtLast(run);
}

/** Leaves directed clients to themselves when the safety phase ends. To be called before the first event. */
export const freeClientsAtLast = ({ phases, pacing }: RunContext): void =>
  phases.atLastMoment(() => pacing.free());

/**
 * Plays a script that takes over the run, and ends the safety phase when it returns.
 * @param script may return the strategy that is to go on instead
 */
export function lead(run: NemesisRun, script: Script<Pick<Strategy, 'install'> | undefined>): void {
  takeOver(run);
  holdSafety(run);
  function* whole(): Script {
    yield sleep(1);
    const successor = yield* script;
    if (successor === undefined) return finishSafety(run);
    run.phases.safetyEndUsMin = 0;
    successor.install(run);
  }
  playDuringFaults(run, whole());
}

/** Keeps the safety phase from ending early: before this time, or else until `finishSafety`. */
export function holdSafety(
  { phases }: { readonly phases: Pick<Phases, 'safetyEndUsMin'> },
  untilUs = Infinity,
): void {
  phases.safetyEndUsMin = Math.max(phases.safetyEndUsMin, untilUs);
}

/** Ends the safety phase after so long, unless it is held. Its last moment must still be to come, so that takes at least 2. */
export const shortenSafety = ({ world, phases }: RunContext, afterUs = 2): void =>
  phases.endSafetyAt(world.nowUs + afterUs);

/** Like `shortenSafety`, even if the phase is held. */
export function finishSafety(run: RunContext, afterUs?: number): void {
  run.phases.safetyEndUsMin = 0;
  shortenSafety(run, afterUs);
}

/** Lets a short run that has had its events go on until a script returns. Its result is passed to `shortenSafety`. */
export function endShortRunAfter(run: RunContext, script: Script<number>): void {
  function* whole(): Script {
    shortenSafety(run, yield* script);
  }
  run.phases.finishShortRun = () => void play(run.world, whole());
}
