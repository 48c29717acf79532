/**
 * `skerry/check` checks histories recorded from any system. The module is small and does not load the simulator.
 *
 * @example
 * import { readFile } from 'node:fs/promises';
 * import { checkers, readHistory } from 'skerry/check';
 *
 * const { operations } = readHistory(await readFile('history.jsonl', 'utf8'));
 * const result = checkers.get('kv')!.judge(operations);
 * if (result.verdict === 'failed') console.log(result.violations[0]?.message);
 *
 * @module skerry/check
 */
export type { Checker, CheckerLimits, CheckerOption, CheckerOptionTable, CheckerVerdict } from './checker.ts';
export { checkers } from './checkers.ts';
export type { HistoryProblem } from './formats/findings.ts';
export { type ReadOptions, type RecordedHistory, readHistory } from './formats/read.ts';
export { type History, HistoryError, type HistoryEvent, historyOf, type Operation } from './history.ts';
export {
  type LinearizableOptions,
  type LinearizableVerdict,
  linearizable,
} from './linearizable/linearizable.ts';
export { defineModel } from './models/custom.ts';
export { illegal, type Model } from './models/model.ts';
export type { Failed, Inconclusive, Passed, Subject, Verdict, Violation } from './verdict.ts';
