/** What shrinking has left out or run into, in words. */
import type { HistoryStep, PlanDifference, Shrunk } from '../../sim/engine/index.ts';
import { counted } from '../numbers.ts';
import { answerText, invocationText } from './counterexample.ts';

/** Sentences on why operations were kept, how the plan differs from its run, and which errors smaller runs have thrown. */
export function shrinkingCaveats({
  planDifference,
  keptOperations,
  errors,
}: Pick<Shrunk, 'planDifference' | 'keptOperations' | 'errors'>): string[] {
  return [
    ...(keptOperations === undefined ? [] : [keptTexts[keptOperations]]),
    ...(planDifference === undefined ? [] : planDifferenceTexts(planDifference)),
    ...(errors === undefined
      ? []
      : [
          `${counted(errors.count, 'smaller run')} ended with an error, so the failure may not be minimal. Unless the error is in a check or a model of yours, it is a bug in skerry. The first, in the pass "${errors.pass}":`,
          ...errors.first.split('\n').slice(0, stackLinesMax),
        ]),
  ];
}

const stackLinesMax = 6;

const keptTexts = {
  'needs-load': 'No operations were removed, because this check needs the whole load.',
  'plan-differs': 'No operations were removed, because the run changes when they are replayed from a list.',
  'generator-throws': 'No operations were removed, because the error comes from the code that chooses them.',
  'large-group':
    'Many operations stay together, because the workload does not call think() between them. If they are independent, call it, or pass { isOptional: true } to ask.',
};

export function planDifferenceTexts(difference: PlanDifference): string[] {
  if (difference.type === 'verdict')
    return [
      `Replaying this run's plan gives the same history, but the result is "${difference.planned}" instead of "${difference.original}".`,
    ];
  return [
    `Replaying this run's plan gives another history. The first difference: in the run, ${stepText(difference.original)}; in the replay, ${stepText(difference.planned)}.`,
    "A plan has only what the workload's generate passes to ask, so generate must not change anything else that the handlers read.",
  ];
}

function stepText(step: HistoryStep | undefined): string {
  if (step === undefined) return 'nothing more happens';
  const { stage, operation } = step;
  const { client, type, callUs, returnUs } = operation;
  const at = `at ${((stage === 'call' ? callUs : returnUs) ?? 0) / 1_000_000} s`;
  if (stage === 'call') return `${client} calls ${invocationText(operation)} ${at}`;
  const result = {
    ok: `returns ${answerText(operation)}`.trim(),
    fail: 'is refused',
    info: 'ends with an unknown outcome',
  }[type];
  return `${client}'s ${invocationText(operation)} ${result} ${at}`;
}
