import type { Message } from '../../host.ts';
import type { Ending, Results, SagaOutcome, Step, StepKind } from './messages.ts';
import type { SagaRecord } from './records.ts';

/** How far a saga has come, according to the orchestrator's log. */
export interface Progress {
  readonly saga: string;
  readonly steps: readonly Step[];
  /** The results of the steps that are done, by number. */
  readonly done: Map<number, Message>;
  /** The last step that still has to be compensated; null while the saga goes forward. */
  undo: number | null;
  /** Which step failed, and why. */
  reason: string | null;
  isParked: boolean;
  ending: Ending | null;
}

/** Steps are numbered from 1. */
export type Next =
  /** These steps run in parallel. */
  | { readonly kind: 'act'; readonly steps: readonly number[] }
  | { readonly kind: 'compensate'; readonly step: number }
  | { readonly kind: 'end'; readonly outcome: SagaOutcome };

/** T1 … Tn, or T1 … Tj and then Cj … C1 (Garcia-Molina & Salem §2); also with parallel steps, as in their section on parallel sagas. */
export function nextOf({ steps, done, undo, isParked }: Progress): Next {
  if (isParked) return { kind: 'end', outcome: 'parked' };
  if (undo === null) {
    const left = steps.map((_, index) => index + 1).filter((step) => !done.has(step));
    if (left.length === 0) return { kind: 'end', outcome: 'done' };
    const last = stageEnd(steps, left[0]!);
    return { kind: 'act', steps: left.filter((step) => step <= last) };
  }
  for (let step = undo; step > 0; step--) {
    if (kindOf(steps[step - 1]!) === 'compensatable') return { kind: 'compensate', step };
  }
  return { kind: 'end', outcome: 'compensated' };
}

/** The last of the steps that run in parallel with this one. */
export function stageEnd(steps: readonly Step[], step: number): number {
  let last = step;
  while (steps[last]?.isParallel) last += 1;
  return last;
}

export const kindOf = ({ kind = 'compensatable' }: Step): StepKind => kind;

/** For messages: `step 2, reserve`. */
export function formatTitle(steps: readonly Step[], step: number): string {
  const { name } = steps[step - 1]!;
  return name === undefined ? `step ${step}` : `step ${step}, ${name}`;
}

export function resultsOf({ steps, done }: Progress): Results {
  const results: Record<string, Message> = {};
  for (const [step, result] of done) {
    const { name } = steps[step - 1]!;
    if (name !== undefined && result !== null) results[name] = result;
  }
  return results;
}

/**
 * Why these steps are no saga; undefined if they are. A step that cannot be undone must not be followed, or accompanied,
 * by one that may fail.
 */
export function findValidationError(steps: readonly Step[]): string | undefined {
  for (const [index, step] of steps.entries()) {
    const before = steps[index - 1];
    if (before === undefined) continue;
    const isFinal = kindOf(step) === 'retriable';
    if (kindOf(before) === 'retriable' && !isFinal)
      return `${formatTitle(steps, index + 1)} may fail, but ${formatTitle(steps, index)} before it cannot be undone`;
    if (kindOf(before) !== 'retriable' && isFinal && step.isParallel)
      return `${formatTitle(steps, index + 1)} cannot be undone, but ${formatTitle(steps, index)} may fail at the same time`;
  }
  return undefined;
}

/** Applies a record about one saga, when it is written or when it is read from the log. */
export function apply(sagas: Map<string, Progress>, record: Extract<SagaRecord, { saga: string }>): void {
  const { saga } = record;
  const progress = sagas.get(saga) ?? {
    saga,
    steps: record.kind === 'begin' ? record.steps : [],
    done: new Map(),
    undo: null,
    reason: null,
    isParked: false,
    ending: null,
  };
  sagas.set(saga, progress);
  switch (record.kind) {
    case 'begin':
      break;
    case 'done':
      progress.done.set(record.step, record.result);
      break;
    case 'abort':
      progress.undo = record.step;
      progress.reason = record.reason;
      break;
    case 'compensated':
      progress.undo = record.step - 1;
      break;
    case 'parked':
    case 'unparked':
      progress.isParked = record.kind === 'parked';
      break;
    case 'end': {
      const { kind: _, saga: __, ...ending } = record;
      progress.ending = ending;
      break;
    }
  }
}
