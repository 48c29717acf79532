/** The decisions of sagas, as pure functions. */
import { expect, test } from 'vitest';
import type { Step } from '../../../protocols/transactions/saga/messages.ts';
import {
  apply,
  findValidationError,
  nextOf,
  type Progress,
  stageEnd,
} from '../../../protocols/transactions/saga/progress.ts';
import type { SagaRecord } from '../../../protocols/transactions/saga/records.ts';
import { onAction, onCompensation } from '../../../protocols/transactions/saga/rules.ts';

const steps: readonly Step[] = [
  { service: 's1', request: 1 },
  { service: 's2', request: 2 },
  { service: 's3', request: 3 },
];

/** What an orchestrator does next with a saga whose log contains these records. */
function nextAfter(
  records: readonly Extract<SagaRecord, { saga: string }>[],
  sagaSteps: readonly Step[] = steps,
) {
  const sagas = new Map<string, Progress>();
  for (const record of [{ kind: 'begin', saga: 'x', steps: sagaSteps } as const, ...records])
    apply(sagas, record);
  return nextOf(sagas.get('x')!);
}

const done = (step: number) => ({ kind: 'done', saga: 'x', step, result: null }) as const;
const compensated = (step: number) => ({ kind: 'compensated', saga: 'x', step }) as const;
const abort = { kind: 'abort', saga: 'x', step: 2, reason: 'sold out' } as const;

test('§2 a saga is T1, T2 … Tn', () => {
  expect(nextAfter([])).toEqual({ kind: 'act', steps: [1] });
  expect(nextAfter([done(1)])).toEqual({ kind: 'act', steps: [2] });
  expect(nextAfter([done(1), done(2), done(3)])).toEqual({ kind: 'end', outcome: 'done' });
});

test('§2 or T1 … Tj, Cj … C2, C1', () => {
  expect(nextAfter([abort])).toEqual({ kind: 'compensate', step: 2 });
  expect(nextAfter([abort, compensated(2)])).toEqual({ kind: 'compensate', step: 1 });
  expect(nextAfter([abort, compensated(1)])).toEqual({ kind: 'end', outcome: 'compensated' });
});

test('parallel steps run together, and all of them are compensated', () => {
  const parallel: Step[] = [steps[0]!, steps[1]!, { ...steps[2]!, isParallel: true }];
  expect(nextAfter([], parallel)).toEqual({ kind: 'act', steps: [1] });
  expect(nextAfter([done(1)], parallel)).toEqual({ kind: 'act', steps: [2, 3] });
  expect(nextAfter([done(1), done(3)], parallel)).toEqual({ kind: 'act', steps: [2] });
  expect([1, 2, 3].map((step) => stageEnd(parallel, step))).toEqual([1, 3, 3]);
});

test('steps that may fail neither follow nor accompany one that cannot be undone', () => {
  const final: Step = { service: 's4', request: 4, kind: 'retriable' };
  expect(findValidationError([...steps, final, { ...final, isParallel: true }])).toBeUndefined();
  expect(findValidationError([final, steps[0]!])).toBeDefined();
  expect(findValidationError([steps[0]!, { ...final, isParallel: true }])).toBeDefined();
});

test('queries are not compensated', () => {
  const mixed: Step[] = [{ service: 's1', request: 1, kind: 'query' }, ...steps.slice(1)];
  expect(nextAfter([], mixed)).toEqual({ kind: 'act', steps: [1] });
  expect(nextAfter([abort], mixed)).toEqual({ kind: 'compensate', step: 2 });
  expect(nextAfter([abort, compensated(2)], mixed)).toEqual({ kind: 'end', outcome: 'compensated' });
});

test('a saga is parked when a compensation has failed, and continues there when it is unparked', () => {
  const parked = [abort, compensated(2), { kind: 'parked', saga: 'x', step: 1 } as const];
  expect(nextAfter(parked)).toEqual({ kind: 'end', outcome: 'parked' });
  expect(nextAfter([...parked, { kind: 'unparked', saga: 'x' }])).toEqual({ kind: 'compensate', step: 1 });
});

test('a step takes effect once, and never after its compensation', () => {
  expect(onAction(undefined)).toBe('act');
  expect(onAction('done')).toBe('confirm');
  expect(onAction('compensated')).toBe('refuse');
  expect(onAction('cancelled')).toBe('refuse');
});

test('a compensation takes effect once; if it overtakes its step, it cancels it', () => {
  expect(onCompensation(undefined)).toBe('cancel');
  expect(onCompensation('done')).toBe('undo');
  expect(onCompensation('compensated')).toBe('confirm');
  expect(onCompensation('cancelled')).toBe('confirm');
});
