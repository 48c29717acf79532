/**
 * Linearizability (Herlihy & Wing, TOPLAS 1990): whether a concurrent history could have come from a single copy that
 * does one thing at a time.
 */
import { assertWellFormed, type History, type Operation } from '../history.ts';
import { assertUnderstood, type Model } from '../models/index.ts';
import { counted } from '../plain.ts';
import { type Budget, failed, inconclusive, passed, type Verdict, type Violation } from '../verdict.ts';
import { calledAt, named } from '../wording.ts';
import { coreAmong, findCore } from './core.ts';
import { type Decided, decide, type Refuted, type Undecided } from './decide.ts';
import { buildViolation } from './explain.ts';
import { isQuick, quietKeys } from './quiet.ts';
import type { SearchBudget } from './search.ts';

/** Limits for `linearizable`. They count steps, not time, so the verdict is the same on every computer. */
export interface LinearizableOptions {
  /**
   * The budget for the whole history, which measures work rather than time. Whatever one key does not use is available to the
   * others. Default: 20 million steps (or 20 per operation, if that is more) and 16 million 32-bit words of memory.
   */
  readonly budget?: Partial<SearchBudget>;
  /**
   * The number of steps available for shrinking contradictions. Each failing key can use half of the remaining steps. Default: 4
   * million or the step budget, whichever is smaller.
   */
  readonly coreSteps?: number;
  /**
   * Called periodically with the number of operations checked and violations found so far. Return `false` to skip the remaining
   * keys.
   */
  watch?(judged: number, violations: number): boolean;
}

/** The verdict of `linearizable`, with the numbers of operations and keys that it judged and the work that it took. */
export type LinearizableVerdict = Verdict & {
  readonly operations: number;
  readonly keys: number;
  /** The number of steps that the general search took. */
  readonly steps: number;
  /** The names of the algorithms that contributed to the verdict. The general search is listed as `search`. */
  readonly engines: readonly string[];
};

const stepsMin = 20_000_000;
const stepsPerOperation = 20;
const wordsDefault = 16_000_000;
const coreStepsDefault = 4_000_000;
/** The most steps for each key, before all others have had as many. */
const stepsByPass = [20_000, 1_000_000, Number.POSITIVE_INFINITY];
/** In smaller histories every key is judged by its engine, which takes no time. */
const quietMin = 1000;
/** The operations judged between two calls of `watch`. */
const watchInterval = 20_000;

/**
 * Checks whether a history is linearizable with respect to a model. Each key is checked separately, using algorithms specialized
 * for the model and falling back to a general search if none of them can decide.
 *
 * A `failed` verdict has one violation for each failing key, the earliest first, even if other keys are undecided. Otherwise, the verdict is
 * `inconclusive` if the budget ran out for any key or no operation succeeded.
 *
 * Most histories take nearly linear time. However, the problem is NP-complete (Gibbons & Korach 1997), so the search can exhaust
 * its budget.
 *
 * @example
 * import { defineModel, historyOf, illegal, linearizable } from 'skerry/check';
 *
 * const counter = defineModel({
 *   name: 'counter',
 *   about: 'Each call returns the next number.',
 *   initial: 0,
 *   vocabulary: { next: 'nothing; returns the new count' },
 *   step: (state, { output }) => (output === Number(state) + 1 ? output : illegal),
 *   isReadOnly: () => false,
 *   why: (state) => `must return ${Number(state) + 1}`,
 * });
 * const history = historyOf([{ process: 0, type: 'invoke', f: 'next' }, { process: 0, type: 'ok', f: 'next', value: 2 }]);
 * console.log(linearizable(history, counter).verdict);
 *
 * @throws HistoryError if the history is malformed or the model does not understand it
 */
export function linearizable(
  history: History,
  model: Model,
  options: LinearizableOptions = {},
): LinearizableVerdict {
  const { watch } = options;
  const stepsMax = options.budget?.steps ?? Math.max(stepsMin, stepsPerOperation * history.length);
  const words = options.budget?.words ?? wordsDefault;
  const quiet = history.length >= quietMin && isQuick(model) ? quietKeys(history, model) : undefined;
  if (quiet === undefined) {
    assertWellFormed(history);
    assertUnderstood(model, history);
  }
  // The smallest first: they leave most of their share.
  const parts = [...(quiet?.others ?? Map.groupBy(history, model.key))].sort(
    ([, left], [, right]) => left.length - right.length,
  );
  const keys = parts.length + (quiet?.keys ?? 0);
  const engines = new Set<string>();
  if (keys > parts.length) engines.add('replay');
  const violations: Violation[] = [];
  const undecided: { readonly reason: string; readonly budget: Budget | undefined }[] = [];
  let steps = 0;
  let coreSteps = options.coreSteps ?? Math.min(stepsMax, coreStepsDefault);
  let judged = quiet?.operations ?? 0;
  let keysJudged = quiet?.keys ?? 0;
  let watchedAt = judged;
  let hasTime = true;
  const isOver = (): boolean => {
    hasTime &&= watch?.(judged, violations.length) ?? true;
    return !hasTime;
  };
  // First a little work on every key, so that one that is hard to decide does not keep the others waiting.
  let waiting = parts.map(([key, part]): Waiting => ({ key, part }));
  for (const most of stepsByPass) {
    const postponed: Waiting[] = [];
    for (const [at, { key, part, before }] of waiting.entries()) {
      if (!hasTime) break;
      const share = Math.ceil((stepsMax - steps) / (waiting.length - at));
      const budget = { steps: Math.min(share, most), words, isOver };
      const decided = before === undefined ? decide(part, model, budget) : again(part, model, budget, before);
      steps += decided.steps;
      if (decided.verdict === 'undecided' && !hasTime) break;
      if (decided.verdict === 'undecided' && decided.result.budget === 'steps' && share > most) {
        postponed.push({ key, part, before: decided });
        continue;
      }
      judged += part.length;
      keysJudged++;
      if (decided.engine !== undefined) engines.add(decided.engine);
      if (decided.verdict === 'illegal') {
        coreSteps = Math.ceil(coreSteps / 2);
        violations.push(refutation(key, part, model, decided, { steps: coreSteps, words, isOver }));
      } else if (decided.verdict === 'undecided') {
        undecided.push({ reason: whyUndecided(key, part, decided), budget: decided.result.budget });
      }
      if (watch === undefined || judged < watchedAt + watchInterval) continue;
      watchedAt = judged;
      if (isOver() && judged === history.length) hasTime = true;
    }
    waiting = postponed;
  }
  if (!hasTime) {
    const some =
      `${keysJudged} of ${counted(keys, 'key')} with ${judged} of ` +
      `${counted(history.length, 'operation')}`;
    undecided.unshift({ reason: `time ran out after ${some}, and none of them failed`, budget: 'time' });
  }
  watch?.(judged, violations.length);

  const cost = { operations: history.length, keys, steps, engines: [...engines].sort() };
  violations.sort((left, right) => (left.atUs ?? 0) - (right.atUs ?? 0));
  if (violations.length > 0) return { ...failed(...violations), ...cost };
  const [first] = undecided;
  if (first !== undefined) {
    return { ...inconclusive(undecided.map(({ reason }) => reason).join('; '), first.budget), ...cost };
  }
  if (engines.size === 0) {
    return { ...inconclusive('no operation succeeded, so there was nothing to judge'), ...cost };
  }
  return Object.assign(cost, passed);
}

/** The operations on a key, and why they are not decided yet. */
interface Waiting {
  readonly key: string | undefined;
  readonly part: readonly Operation[];
  readonly before?: Undecided;
}

/** Searches again with a larger budget. */
function again(part: readonly Operation[], model: Model, budget: SearchBudget, before: Undecided): Decided {
  const decided = decide(part, model, budget, []);
  return decided.verdict === 'undecided' ? { ...decided, engines: before.engines } : decided;
}

/** Verifies what was found by searching a few operations. */
function refutation(
  key: string | undefined,
  part: readonly Operation[],
  model: Model,
  { engine, illegal, result }: Refuted,
  budget: SearchBudget,
): Violation {
  const conflict = illegal?.conflict ?? [];
  const core =
    result === undefined ? coreAmong(part, conflict, model, budget) : findCore(part, model, result, budget);
  const { rule, why } = illegal ?? {};
  return buildViolation(key, part, model, { engine, rule, why, result, core, conflict });
}

function whyUndecided(
  key: string | undefined,
  part: readonly Operation[],
  { result, engines }: Undecided,
): string {
  const { order, budget, steps, frontier } = result;
  const where = key === undefined ? 'the history' : `key ${JSON.stringify(key)}`;
  const next =
    frontier === undefined
      ? ''
      : `; the next to return was ${named(frontier)}, called at ${calledAt(frontier)}`;
  return [
    `${where} is undecided: the search ran out of ${budget} after ${counted(steps, 'step')}, with at most ` +
      `${order.length} of ${counted(part.length, 'operation')} in order${next}`,
    ...engines.map(({ name, reason }) => `${name}: ${reason}`),
  ].join('; ');
}
