/** Why a verdict is inconclusive, as data. `reports/words/reasons.ts` turns it into sentences. */

import type { Budget } from '../../check/verdict.ts';
import type { FactDescription } from '../scenario/catalogue/facts.ts';
import type { SetUpFailure } from '../scenario/catalogue/workload.ts';
import type { Path } from '../scenario/problem.ts';
import type { SourceLocation } from '../source-location.ts';
import type { IdleFault } from '../world/faults/script.ts';

/** A check could not decide, and says why. */
interface UndecidedCheck {
  readonly type: 'check';
  readonly check: string;
  readonly text: string;
  /** What the checker ran out of, if it gave up. */
  readonly budget?: Budget;
  /** Set if the check has seen something that may be a violation. */
  readonly mayHideViolation?: true;
  /** The entry of the scenario that is to blame, and its place as `file:line`. A sweep adds the place. */
  readonly path?: Path;
  readonly where?: string;
}

/** A check has not got the facts that it needs. */
export interface MissingFacts {
  readonly type: 'missing-facts';
  readonly check: string;
  readonly facts: readonly FactDescription[];
  /**
   * Whether the run did enough work to conclude that the system never reports these facts. Another run that reports them overrules this.
   */
  readonly isCertain: boolean;
  /** Set if the check has seen what would be a violation, had the facts been reported. */
  readonly hasSuspicion?: true;
}

/** One machine has sent another `messages` within the virtual second before `atUs`. */
export interface Storm {
  readonly type: 'storm';
  readonly from: string;
  readonly to: string;
  readonly messages: number;
  readonly atUs: number;
}

/** Why a run is inconclusive. */
export type RunReason =
  | Storm
  /** The program used something that the simulator does not control. `Outcome.nondeterminismSource` has the details. */
  | { readonly type: 'nondeterminism'; readonly host: string; readonly what: string }
  /** The program needs something that is not simulated. `Outcome.unsupported` has the details. */
  | { readonly type: 'unsupported'; readonly host: string; readonly capability: string }
  /** A real server could not go on: it has died, a query does not end, or its temporary folder is full. */
  | { readonly type: 'service'; readonly host: string; readonly text: string }
  /** The program of a client has not started, has ended, or has printed nonsense. `output` is the end of its log. */
  | {
      readonly type: 'client';
      readonly host: string;
      readonly text: string;
      readonly output: readonly string[];
    }
  | {
      readonly type: 'limit';
      readonly limit: 'events' | 'virtualUs' | 'wallMs';
      readonly value: number;
      readonly atUs: number;
      /** The kind of message that was sent most often, if there were too many events. */
      readonly commonest?: { readonly message: string; readonly count: number };
    }
  /**
   * The run could not be prepared or judged: an error was thrown, the checks did not end or ran out of memory, or the worker
   * exited. `where` is the line of the user's module that threw; without it, an error is a bug in skerry.
   */
  | {
      readonly type: 'aborted';
      readonly cause: 'hang' | 'memory' | 'exit' | 'error';
      readonly text: string;
      readonly where?: SourceLocation;
      readonly stack?: string;
    }
  /** One event has used up its processor time while it was still getting somewhere. `where` is the line at which it was stopped. */
  | {
      readonly type: 'long-event';
      readonly limitMs: number;
      readonly host?: string;
      readonly request?: string;
      readonly where?: SourceLocation;
    }
  /** The workload has called a method that the protocol's client lacks. */
  | { readonly type: 'missing-method'; readonly text: string }
  /** The run was stopped on request (`RunOptions.untilUs`). */
  | { readonly type: 'stopped'; readonly atUs: number }
  | UndecidedCheck
  | MissingFacts
  /** The workload could not begin. */
  | { readonly type: 'set-up'; readonly failure: SetUpFailure }
  | { readonly type: 'no-operations' }
  /** The run ended before the check was due. */
  | { readonly type: 'not-judged'; readonly check: string }
  /** The final reads or the probes have given up, and no check of the scenario makes that a violation. */
  | { readonly type: 'unanswered-reads' | 'unanswered-probes'; readonly text: string }
  /** A fault of the scenario had no effect. */
  | { readonly type: 'idle-fault'; readonly fault: IdleFault };

/** Whether a real server has ended the run. Further seeds would most likely end in the same way. */
export const hasLostDatabase = (reasons: readonly RunReason[]): boolean =>
  reasons.some(({ type }) => type === 'service');

/** Whether the program of a client has ended the run. No sweep can pass until that is mended. */
export const hasBrokenClient = (reasons: readonly RunReason[]): boolean =>
  reasons.some(({ type }) => type === 'client');

/** Whether the protocol's client lacks a method, as it would with every further seed. */
export const lacksMethod = (reasons: readonly RunReason[]): boolean =>
  reasons.some(({ type }) => type === 'missing-method');

/**
 * Whether a run that is inconclusive for this reason may contain a violation that went unnoticed, as when a checker gave up. Other seeds
 * that pass cannot make up for such a run. False if the run merely did too little, as when a fault had no effect.
 * @param reported the kinds of facts that other runs have reported. If a run lacks only such facts, it just had no occasion to report them.
 */
export function mayHideViolation(reason: RunReason, reported?: ReadonlySet<string>): boolean {
  if (reason.type === 'check') return (reason.budget ?? reason.mayHideViolation ?? reason.path) !== undefined;
  if (reason.type !== 'missing-facts')
    return !['idle-fault', 'no-operations', 'set-up'].includes(reason.type);
  return reason.isCertain && (reason.hasSuspicion ?? !reason.facts.every(({ id }) => reported?.has(id)));
}
