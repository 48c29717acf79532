import { describe, expect, test } from 'vitest';
import { illegal, kv, linearizable, type Model, type Operation, register } from '../../../sim/check/index.ts';
import { decide } from '../../../sim/check/linearizable/decide.ts';
import type { EngineDecision, LinearizabilityEngine } from '../../../sim/check/linearizable/engine.ts';
import { timeline } from '../timeline.ts';

const budget = { steps: 1e6, words: 1e6 };
const undecided: EngineDecision = { verdict: 'undecided', reason: 'a precondition is not satisfied' };

describe('a key is decided by', () => {
  const history = timeline('c1: [write 1] [write 2 !] [read -> 1]');
  const [write, , read] = history as [Operation, Operation, Operation];
  const asked: [engine: string, operations: readonly Operation[]][] = [];
  const engine = (name: string, decision: EngineDecision, models = ['register']): LinearizabilityEngine => ({
    name,
    models,
    judge(operations) {
      asked.push([name, operations]);
      return decision;
    },
  });
  const decided = (model: Model, ...engines: LinearizabilityEngine[]) => {
    asked.length = 0;
    return decide(history, model, budget, engines);
  };
  const yes = engine('yes', { verdict: 'linearizable' });
  const unsure = engine('unsure', undecided);

  test('the first engine that knows the model and can decide; it does not see failed operations', () => {
    const decision = decided(register, engine('other', undecided, ['kv']), unsure, yes, unsure);
    expect(decision).toMatchObject({ verdict: 'linearizable', engine: 'yes' });
    expect(asked).toEqual([
      ['unsure', [write, read]],
      ['yes', [write, read]],
    ]);
  });
  test('the search, if no engine can', () => {
    expect(decided(register, unsure)).toMatchObject({ verdict: 'linearizable', engine: 'search' });
    expect(decided({ ...register, name: 'own' }, yes)).toMatchObject({ engine: 'search' });
    expect(asked).toEqual([]);
  });
  test('an engine that finds a contradiction', () => {
    const decision: EngineDecision = { verdict: 'illegal', rule: 'rule', why: 'because', conflict: [read] };
    expect(decided(register, engine('no', decision))).toEqual({
      verdict: 'illegal',
      engine: 'no',
      illegal: decision,
      steps: 0,
    });
  });
  test('no engine, if no operation is certain', () => {
    const decision = decide(timeline('c1: [write 1 ?]'), register, budget, [yes]);
    expect(decision).toEqual({ verdict: 'linearizable', steps: 0 });
  });
  test('no engine, if the search runs out of steps; the reasons of the engines are kept', () => {
    expect(decide(history, register, { steps: 0, words: 1e6 }, [unsure])).toMatchObject({
      verdict: 'undecided',
      engines: [{ name: 'unsure', reason: undecided.reason }],
    });
  });
});

test('the verdict names all engines that decided something', () => {
  const enginesOf = (picture: string, model: Model = kv): readonly string[] =>
    linearizable(timeline(picture), model).engines;
  expect(enginesOf('c1: [put x 1] [get x -> 1]')).toEqual(['zones']);
  expect(enginesOf('c1: [put x 1] [get x -> 1] [put y 1] [put y 1] [get y -> 1]')).toEqual(['lazy', 'zones']);
  expect(enginesOf('c1: [put x 1]', { ...kv, name: 'own' })).toEqual(['search']);
  expect(enginesOf('')).toEqual([]);
});

test('300,000 operations on one key are searched, or the budget runs out', { timeout: 120_000 }, () => {
  const count = 300_000;
  const history = Array.from(
    { length: count },
    (_, at): Operation => ({ process: at, f: 'add', value: 1, type: 'ok', call: at, return: at + 50 }),
  );
  history.push({ process: 0, f: 'read', output: count, type: 'ok', call: 2e6, return: 3e6 });
  const counter: Model = {
    ...register,
    name: 'own counter',
    vocabulary: { add: '', read: '' },
    initial: 0,
    step(state, { f, output }) {
      if (f === 'add') return Number(state) + 1;
      return output === state ? state : illegal;
    },
    isOverwrite: () => false,
    isReadOnly: ({ f }) => f === 'read',
  };
  expect(linearizable(history, counter).verdict).toBe('passed');
  expect(linearizable(history, counter, { budget: { steps: 1e5 } }).verdict).toBe('inconclusive');
});

test('large numbers as values take no more time than small ones', () => {
  const processorMs = (first: number): number => {
    const history = timeline(`c1: [write ${first}] [read -> ${first}] [write ${first + 1}]`);
    const before = process.cpuUsage();
    for (let round = 0; round < 1000; round++) linearizable(history, register);
    return process.cpuUsage(before).user / 1000;
  };
  processorMs(1);
  expect(processorMs(4_000_000)).toBeLessThan(10 * processorMs(1));
});
