/**
 * Decides the operations on one key: by the engines that know the model, in order, and by the general search if none
 * of them can.
 */
import type { Operation } from '../history.ts';
import type { Model } from '../models/index.ts';
import { earliest } from './earliest.ts';
import type { Illegal, LinearizabilityEngine } from './engine.ts';
import { engines } from './engines/index.ts';
import type { RegisterHistory } from './engines/register-history.ts';
import { type SearchBudget, type SearchResult, search } from './search.ts';

/** There is no linearization, as an engine or the search found. */
export interface Refuted {
  readonly verdict: 'illegal';
  readonly engine: string;
  /** The contradiction, if an engine has found one. */
  readonly illegal?: Illegal;
  /** The result of the search, if the search has decided. */
  readonly result?: SearchResult;
  readonly steps: number;
}

export interface Undecided {
  readonly verdict: 'undecided';
  readonly engine: string;
  readonly result: SearchResult;
  /** Why the engines could not decide it. */
  readonly engines: readonly { readonly name: string; readonly reason: string }[];
  readonly steps: number;
}

export type Decided =
  /** Without an engine if no operation was certain, so that there was nothing to decide. */
  | { readonly verdict: 'linearizable'; readonly engine?: string; readonly steps: number }
  | Refuted
  | Undecided;

export function decide(
  history: readonly Operation[],
  model: Model,
  budget: SearchBudget,
  available: readonly LinearizabilityEngine[] = engines,
): Decided {
  let hasFailed = false;
  let hasSucceeded = false;
  for (const { type } of history) {
    if (type === 'fail') hasFailed = true;
    else if (type === 'ok') hasSucceeded = true;
  }
  const operations = hasFailed ? history.filter(({ type }) => type !== 'fail') : history;
  if (!hasSucceeded) return { verdict: 'linearizable', steps: 0 };
  const passed: { name: string; reason: string }[] = [];
  let register: RegisterHistory | undefined;
  for (const { name: engine, models, judge } of available) {
    if (!models.includes(model.name)) continue;
    const decision = judge(operations, model, register === undefined ? budget : { ...budget, register });
    if (decision.verdict === 'linearizable') return { verdict: 'linearizable', engine, steps: 0 };
    if (decision.verdict === 'illegal') {
      return { verdict: 'illegal', engine, illegal: earliest(operations, model, judge, decision), steps: 0 };
    }
    register = decision.register;
    passed.push({ name: engine, reason: decision.reason });
  }
  const result = search(operations, model, budget);
  const { outcome, steps } = result;
  if (outcome === 'linearizable') return { verdict: outcome, engine: 'search', steps };
  if (outcome === 'illegal') return { verdict: outcome, engine: 'search', result, steps };
  return { verdict: outcome, engine: 'search', result, engines: passed, steps };
}
