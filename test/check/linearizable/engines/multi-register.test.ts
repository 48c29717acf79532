import { expect, test } from 'vitest';
import { linearizable, modelNamed, type Operation } from '../../../../sim/check/index.ts';
import { multiRegisterEngine } from '../../../../sim/check/linearizable/engines/multi-register.ts';
import { casesOf, randomNumbers } from '../../random.ts';
import { isSerializable } from '../../transactions/definition.ts';
import { recorded, withWrongRead } from '../../transactions/stores.ts';

const model = modelNamed('multi-register');

const operation = (
  process: number,
  f: string,
  value: unknown,
  call: number,
  output?: unknown,
): Operation => ({
  process,
  f,
  value,
  output,
  type: 'ok',
  call,
  return: call + 20,
});
const pairs = (x: number, y: number) => Object.entries({ x, y });
const writes = Array.from({ length: 20 }, (_, value) => operation(value, 'write', pairs(value, value), 0));

test('a read that mixes two of twenty concurrent writes is found without a search', () => {
  const torn = operation(99, 'read', ['x', 'y'], 30, pairs(1, 2));
  expect(linearizable([...writes, torn], model)).toMatchObject({
    verdict: 'failed',
    engines: ['transactions'],
    violations: [{ about: { operations: [torn] } }],
  });
  const whole = { ...torn, output: pairs(2, 2) };
  expect(linearizable([...writes, whole], model)).toMatchObject({
    verdict: 'passed',
    engines: ['transactions'],
  });
});

test('a value that was read and written twice is left to the search', () => {
  const history = [
    writes[1]!,
    { ...writes[1]!, process: 2 },
    operation(3, 'read', ['x', 'y'], 30, pairs(1, 1)),
  ];
  expect(linearizable(history, model)).toMatchObject({ verdict: 'passed', engines: ['search'] });
});

test('agrees with the definition, and blames operations that contradict each other', () => {
  const isLegal = (history: readonly Operation[]) =>
    isSerializable(
      history.map((entry, process) => ({ ...entry, process })),
      { order: 'realtime' },
    );
  const verdicts = new Set<string>();
  for (let seed = 0; seed < casesOf(1000, 30); seed++) {
    const shape = {
      transactions: 5,
      processes: 3,
      keys: 2,
      length: 3,
      unknownOneIn: 5,
      failsOneIn: 0,
      readsAll: false,
    };
    const correct = recorded(seed, { workload: 'rw-register', isolation: 'serial', ...shape }).history;
    const history = withWrongRead(correct, randomNumbers(seed));
    const decision = multiRegisterEngine.judge(history, model);
    verdicts.add(decision.verdict);
    if (decision.verdict === 'linearizable') expect(isLegal(history), `seed ${seed}`).toBe(true);
    if (decision.verdict !== 'illegal') continue;
    expect([isLegal(history), isLegal(decision.conflict)], `seed ${seed}`).toEqual([false, false]);
  }
  expect([...verdicts]).toEqual(expect.arrayContaining(['linearizable', 'illegal']));
});
