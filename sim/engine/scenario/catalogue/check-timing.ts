/** What a check declares about itself, so that a run knows when to judge it and how long to wait for it. */
import { defaultsOf, type OptionTable, type OptionValues } from '../../../../protocols/options.ts';

/**
 * The stages that follow the safety phase, in order.
 *
 * - `recovery`: the faults are over, and the clients go on.
 * - `quiet`: the clients stop, and release what they hold.
 * - `reads`: one client reads back what was written.
 * - `final-faults`: servers are restarted or cut off, and it reads again.
 * - `right-clocks`: wall clocks that have stayed behind are corrected for a while. A liveness check that only holds then is a warning.
 * - `probes`: one client does the workload's real work on every key. Some seeds also do that before the final faults.
 */
export const stages = ['recovery', 'quiet', 'reads', 'final-faults', 'right-clocks', 'probes'] as const;

export type Stage = (typeof stages)[number];

export const checkClasses = ['safety', 'liveness', 'rate'] as const;

/** What a check requires of a run, and when. The first two classes are those of Alpern and Schneider, *Defining Liveness* (1985). */
export interface CheckTiming {
  /**
   * - `safety`: something must never happen. Waiting cannot repair a violation.
   * - `liveness`: something must happen in the end. A stage goes on while the check fails, for up to `timeoutMs`.
   * - `rate`: it judges proportions, which are meaningless for a few operations. Shrinking then removes only faults, and only under a nemesis.
   */
  readonly class: (typeof checkClasses)[number];
  /** The stages that it judges. In a run without final reads, a check that is due at `reads` is judged at `quiet`. */
  readonly due: readonly Stage[];
  /** How long each of those stages waits for it to hold, in virtual milliseconds. Default: 0. */
  readonly timeoutMs?: number;
  /** A violation that ends in time still leaves a warning if it has lasted longer than this, in virtual milliseconds. */
  readonly warnsAfterMs?: number;
  /** Whether a violation is reported as wrong data or as an error. Default: `error` for a rate, and otherwise `data`. */
  readonly severity?: 'data' | 'error';
  /** Set if the system may keep its data in memory. The check then only judges a restart of all servers if the scenario asks for one. */
  readonly mayBeVolatile?: boolean;
  /** The name of an option that is a time limit. Without `timeoutMs`, a scenario that is too short for it to expire is rejected. */
  readonly boundOption?: string;
  /** The name of the option behind `timeoutMs`, if its default should be raised to suit a system with long timeouts. */
  readonly scaledOption?: string;
}

/**
 * The timing of a safety check that is judged at every stage. Only use it for checks that treat the probes' writes like any other
 * operation.
 */
export const throughout: CheckTiming = { class: 'safety', due: stages };

/** The timing of an invariant whose option `within` limits how long something may take. The final faults would make it take longer. */
export const inTime = ({ within }: OptionValues): CheckTiming => ({
  class: 'liveness',
  due: ['recovery', 'quiet'],
  timeoutMs: Number(within),
  boundOption: 'within',
});

/** The timing of a check that must hold once the system has had the time of its option `settle`, and again after the final faults. */
export const onceSettled = (from: 'quiet' | 'reads', { settle }: OptionValues): CheckTiming => ({
  class: 'liveness',
  due: [from, 'final-faults', 'right-clocks'],
  timeoutMs: Number(settle),
  scaledOption: 'settle',
});

/** Like `onceSettled`, for a check of the final reads. They are repeated after the probes, whose writes must be kept like any other. */
export const onceRead = (options: OptionValues): CheckTiming => ({
  ...onceSettled('reads', options),
  due: ['reads', 'final-faults', 'right-clocks', 'probes'],
});

/** What a check of each kind is, unless it declares something else. */
export const usualCheckTimings = {
  always: throughout,
  sometimes: throughout,
  // Checks of the history do not see the probes, because they may rely on the final reads, and the probes overwrite the values that were
  // read.
  history: { class: 'safety', due: stages.filter((stage) => stage !== 'probes') },
  eventually: { class: 'liveness', due: ['recovery'] },
  finally: { class: 'liveness', due: ['recovery', 'right-clocks'] },
} as const satisfies Record<string, CheckTiming>;

/** The part of a check that decides its timing. */
interface Declaration {
  readonly kind: keyof typeof usualCheckTimings;
  readonly options?: OptionTable;
  readonly timing?: CheckTiming | ((options: OptionValues) => CheckTiming);
}

/** @param values those that a scenario gives to the check's options. Default: their defaults. */
export const timingOfCheck = (
  { kind, options = {}, timing = usualCheckTimings[kind] }: Declaration,
  values?: OptionValues,
): CheckTiming => (typeof timing === 'function' ? timing(values ?? defaultsOf(options)) : timing);

/** The class of the check with this name. What no catalogue lists, such as the assertion of a test, is about safety. */
export function classOf(
  name: string,
  { checks }: { readonly checks: ReadonlyMap<string, Declaration> },
): CheckTiming['class'] {
  const check = checks.get(name);
  return check === undefined ? 'safety' : timingOfCheck(check).class;
}

/** The severity that follows from a check's timing, if any. */
export function declaredSeverityOf(check: Declaration | undefined): CheckTiming['severity'] {
  const timing = check && timingOfCheck(check);
  return timing?.severity ?? (timing?.class === 'rate' ? 'error' : undefined);
}
