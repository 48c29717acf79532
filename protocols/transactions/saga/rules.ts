/**
 * The decisions on which the guarantees of sagas depend. Only `paperRules` ship; tests and known-bad protocols
 * replace one of them (`sagaWith({ … })`).
 */
import type { CompactedJournal } from '../../building-blocks/compacted-journal.ts';
import type { StepState } from './records.ts';

export interface Rules {
  /**
   * Resolves when the `begin` record is durable. Only then may steps be executed (Garcia-Molina & Salem §5: the saga
   * log).
   */
  readonly forceBegin: (journal: Pick<CompactedJournal, 'sync'>) => Promise<void>;
  readonly onAction: typeof onAction;
  readonly onCompensation: typeof onCompensation;
}

/** How a service handles a request to execute a step, so that it takes effect at most once. */
export function onAction(known: StepState | undefined): 'act' | 'confirm' | 'refuse' {
  if (known === undefined) return 'act';
  return known === 'done' ? 'confirm' : 'refuse';
}

/**
 * How a service handles a request to compensate a step. A compensation that overtakes its step has nothing to undo, but
 * cancels the step, whose request may still arrive. Repeated requests have no effect.
 */
export function onCompensation(known: StepState | undefined): 'undo' | 'cancel' | 'confirm' {
  if (known === undefined) return 'cancel';
  return known === 'done' ? 'undo' : 'confirm';
}

export const paperRules: Rules = { forceBegin: (journal) => journal.sync(), onAction, onCompensation };
