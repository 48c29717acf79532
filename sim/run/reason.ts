/** Why a verdict is unknown or unexpected, as data. `reports/words/reasons.ts` turns it into sentences. */
import type { Budget } from '../check/verdict.ts';
import type { IdleFault } from '../world/faults/script.ts';
import type { FaultKind } from '../world/spec.ts';

/** A check could not decide, and says why. */
export interface UndecidedCheck {
  readonly type: 'check';
  readonly check: string;
  readonly text: string;
  /** What the checker ran out of, if it gave up. */
  readonly budget?: Budget;
}

/** Why a run is unknown. */
export type RunReason =
  /** The program used something that the simulator does not control. `Outcome.escape` has the details. */
  | { readonly type: 'escape'; readonly host: string; readonly what: string }
  | {
      readonly type: 'limit';
      readonly limit: 'events' | 'virtualUs' | 'wallMs';
      readonly value: number;
      readonly atUs: number;
    }
  /**
   * The run could not be prepared or judged: an error was thrown, the checks did not end or ran out of memory, or the worker
   * exited. `where` is the line of the user's module that threw; without it, an error is a bug in skerry.
   */
  | {
      readonly type: 'lost';
      readonly cause: 'hang' | 'memory' | 'exit' | 'error';
      readonly text: string;
      readonly where?: string;
      readonly stack?: string;
    }
  /** The run was stopped on request (`RunOptions.untilUs`). */
  | { readonly type: 'stopped'; readonly atUs: number }
  | UndecidedCheck
  | { readonly type: 'no-operations' }
  /** A fault of the scenario had no effect. */
  | { readonly type: 'idle-fault'; readonly fault: IdleFault };

/** Why a sweep is unknown, or does not have the expected verdict. */
export type SweepReason =
  | { readonly type: 'no-seeds' }
  /** The sweep ran in parts, and the results of these, from 1, are missing. */
  | { readonly type: 'missing-shards'; readonly shards: readonly number[]; readonly of: number }
  /** Too many runs are unknown. `aborted-seeds`: some runs ended without a result; one is enough. */
  | {
      readonly type: 'inconclusive-seeds' | 'aborted-seeds';
      readonly unknown: number;
      readonly seeds: number;
      readonly first: { readonly seed: string; readonly reasons: readonly RunReason[] };
    }
  /** The median over all seeds is below what the scenario requires (`atLeast`). `overlapping` is a proportion from 0 to 1. */
  | {
      readonly type: 'too-few';
      readonly of: 'operations' | 'overlapping' | 'faults';
      readonly median: number;
      readonly required: number;
    }
  /** A coverage point was true in no run. */
  | { readonly type: 'never-true'; readonly check: string; readonly seeds: number }
  /** The nemesis may use this kind of fault, but it had an effect in no run. */
  | { readonly type: 'idle-nemesis'; readonly kind: FaultKind; readonly seeds: number }
  /** A violation, perhaps of a certain check, was expected. */
  | { readonly type: 'not-broken'; readonly expected?: string }
  /** A run violated another check than expected. */
  | {
      readonly type: 'other-check';
      readonly seed: string;
      readonly check: string;
      readonly expected: string;
    };
