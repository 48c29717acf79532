/** The progress of a sweep on standard error: one line that is rewritten, or a line every ten seconds without a terminal. */
import { compact, counted, duration, grouped } from '../../../reports/numbers.ts';
import type { Outcome } from '../../engine/index.ts';
import type { Terminal } from './terminal.ts';

const redrawMs = 100;
const lineMs = 10_000;
const barWidth = 16;
/** If a sweep has found a failure and has longer than this to go, its line says how to end it. */
const longWaitMs = 60_000;
/** The first seeds are often the longest, so the time that is left is only shown after this many. */
const seedsForEstimate = 3;

/** The state of a sweep. */
export interface Standing {
  readonly scenario: string;
  /** The number of the scenario, from 1, and of all scenarios. */
  readonly position: readonly [index: number, count: number];
  readonly done: number;
  /** Absent if it is not known in advance. */
  readonly total?: number | undefined;
  /** The part of the work that is done, from 0 to 1. */
  readonly part: number;
  readonly events: number;
  readonly failures: number;
  /** Whether failures are expected: then they are counted as `found`. */
  readonly isFailureExpected: boolean;
  readonly elapsedMs: number;
  /** The limit of real time, if there is one. */
  readonly limitMs?: number;
  /** What is being tried within a seed. */
  readonly activity?: string;
}

/** One line of at most `columns` characters. To fit, it drops the rate, the bar, any advice, and then the start of the name. */
export function progressLine(standing: Standing, columns: number, withBar: boolean): string {
  const { scenario, position, done, total, part, events, failures, isFailureExpected, elapsedMs } = standing;
  const [index, count] = position;
  const left = timeLeftMs(standing);
  const name = count > 1 ? `${scenario} (${index} of ${count})` : scenario;
  const seeds = total === undefined ? counted(done, 'seed') : `${grouped(done)} of ${counted(total, 'seed')}`;
  // The events of a seed are only counted once it has ended.
  const seconds = `${Math.floor(elapsedMs / 1000)}s`;
  const rate =
    events > 0 && elapsedMs > 0
      ? `${compact((events * 1000) / elapsedMs)} events/s`
      : `running for ${seconds}`;
  const failed = isFailureExpected ? `${grouped(failures)} found` : counted(failures, 'failure');
  const start = withBar ? [bar(part)] : [];
  const isTooEarly = done < seedsForEstimate && standing.limitMs === undefined;
  const end = left === undefined || isTooEarly ? [] : [`${duration(left)} left`];
  const isWaitOptional = failures > 0 && !isFailureExpected && (left ?? 0) > longWaitMs;
  const advice = isWaitOptional ? ['(Ctrl-C or --bail stops early)'] : [];
  if (standing.activity) {
    // How many seeds there are is only known after the first.
    const line = [
      name,
      ...(done > 0 ? [seeds, failed, standing.activity] : [standing.activity, seconds]),
    ].join('   ');
    return line.length <= columns ? line : `${line.slice(0, columns - 1)}…`;
  }
  const layouts = [
    [...start, name, seeds, rate, failed, ...end, ...advice],
    [...start, name, seeds, failed, ...end, ...advice],
    [name, seeds, failed, ...end, ...advice],
    [name, seeds, failed, ...end],
  ].map((parts) => parts.join('   '));
  const shortest = layouts.at(-1)!;
  return (
    layouts.find((line) => line.length <= columns) ?? `…${shortest.slice(shortest.length - columns + 1)}`
  );
}

/** Undefined before the first seed has finished, and after the last one. */
export function timeLeftMs({ part, elapsedMs, limitMs }: Standing): number | undefined {
  if (part === 0 || part === 1) return undefined;
  const left = (elapsedMs / part) * (1 - part);
  const whole = Math.ceil(left / 1000) * 1000;
  return limitMs === undefined ? whole : Math.max(0, Math.min(whole, limitMs - elapsedMs));
}

export function bar(share: number): string {
  const full = Math.floor(share * barWidth);
  return '━'.repeat(full) + '╌'.repeat(barWidth - full);
}

export type Counted = Pick<Standing, 'done' | 'total' | 'part' | 'events' | 'failures' | 'elapsedMs'>;

/** Counts what has been done. It only has a total as long as that is certain: an estimate would change with every batch. */
export class Tally {
  readonly #startMs = performance.now();
  readonly #effortPartOf: ((outcome: Outcome) => number) | undefined;
  #total: number;
  #done = 0;
  #branches = 0;
  #effortPart = 0;
  #events = 0;
  #failures = 0;

  /**
   * @param total the number of runs
   * @param effortPartOf if further runs follow until an effort is used up: the part of it that a run has taken
   */
  constructor(total: number, effortPartOf?: (outcome: Outcome) => number) {
    this.#total = total;
    this.#effortPartOf = effortPartOf;
  }

  /** Announces that this many runs follow. */
  expect(runs: number): void {
    this.#total = this.#done + runs;
  }

  note(outcome: Outcome, isBranch = false): void {
    if (isBranch) this.#branches += 1;
    else this.#done += 1;
    this.#effortPart += this.#effortPartOf?.(outcome) ?? 0;
    this.#events += outcome.events;
    if (outcome.verdict === 'failed') this.#failures += 1;
  }

  standing(): Counted {
    const counts = {
      events: this.#events,
      failures: this.#failures,
      elapsedMs: performance.now() - this.#startMs,
    };
    const [done, total] = [this.#done, this.#total];
    const effortPart = this.#effortPartOf ? this.#effortPart : 1;
    const part = Math.min(1, done / Math.max(1, total), effortPart);
    // Branches run in addition to the seeds that were asked for, so they do not count towards the total.
    const isCertain = this.#effortPartOf === undefined && done <= total;
    return isCertain ? { ...counts, part, done, total } : { ...counts, part, done: done + this.#branches };
  }
}

/** Shows a line until it is stopped. While `lineOf` returns undefined, it shows nothing. */
export class ProgressLine {
  readonly #terminal: Terminal;
  readonly #timer: NodeJS.Timeout;

  constructor(terminal: Terminal, lineOf: () => string | undefined) {
    this.#terminal = terminal;
    const { isLive, sayPalette } = terminal;
    const show = (): void => {
      const line = lineOf();
      if (line === undefined) return;
      if (isLive) terminal.rewrite(sayPalette.faint(line));
      else terminal.say(line);
    };
    if (isLive) show();
    this.#timer = setInterval(show, isLive ? redrawMs : lineMs);
    // The line must not keep the program alive.
    this.#timer.unref();
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#terminal.rewrite('');
  }
}

/** Shows the progress of one sweep until it is stopped. */
export class Progress extends ProgressLine {
  constructor(terminal: Terminal, standing: () => Standing) {
    const { isLive, sayColumns } = terminal;
    super(terminal, () => progressLine(standing(), isLive ? sayColumns - 1 : sayColumns, isLive));
  }
}

/** Shows for how long a failed run has been repeated for its counterexample, and whether that exceeds the budget. */
export function recordingLine(
  terminal: Terminal,
  scenario: string,
  seed: string,
  deadline: { readonly leftMs: number } | undefined,
): ProgressLine {
  const startMs = performance.now();
  return new ProgressLine(terminal, () => {
    const seconds = Math.floor((performance.now() - startMs) / 1000);
    const overtime = deadline?.leftMs === 0 ? ', past the budget' : '';
    const line = `recording ${scenario} seed ${seed} for its counterexample   ${seconds}s${overtime}`;
    return seconds === 0 ? undefined : line.slice(0, terminal.isLive ? terminal.sayColumns - 1 : undefined);
  });
}

/** Keeps a terminal from staying empty while scenarios load. Creating their databases and running migrations can take many seconds. */
export function whileLoading<T>(terminal: Terminal, load: () => Promise<T>): Promise<T> {
  terminal.rewrite(terminal.sayPalette.faint('preparing the simulation'));
  return load().finally(() => terminal.rewrite(''));
}

/** Like `withProgress`, but without a terminal it names the activity at once, instead of after ten seconds. */
export const whileDoing: typeof withProgress = (activity, terminal, task) => {
  if (!terminal.isLive) terminal.say(activity);
  return withProgress(activity, terminal, task);
};

/** Shows what a task is doing, and for how long, until it ends or calls `stop`. With `show`, it names another activity. */
export function withProgress<T>(
  activity: string,
  terminal: Terminal,
  task: (stop: () => void, show: (activity: string) => void) => Promise<T>,
): Promise<T> {
  const startMs = performance.now();
  let shown = activity;
  const line = new ProgressLine(terminal, () => {
    const text = `${shown}   ${Math.floor((performance.now() - startMs) / 1000)}s`;
    return terminal.isLive ? text.slice(0, terminal.sayColumns - 1) : text;
  });
  const show = (next: string) => {
    shown = next;
  };
  return task(() => line.stop(), show).finally(() => line.stop());
}
