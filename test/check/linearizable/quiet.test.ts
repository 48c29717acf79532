import { describe, expect, test } from 'vitest';
import { linearizable, modelNamed, type Operation } from '../../../sim/check/index.ts';
import { isQuick, quietKeys } from '../../../sim/check/linearizable/quiet.ts';
import { historyFrom, isRunOf } from '../models/reference.ts';
import { references } from '../models/references.ts';

const count = process.env.SKERRY_LONG === '1' ? 20_000 : 1000;
const quick = references.filter(({ name }) => isQuick(modelNamed(name)));

/** The history with its operations moved apart, so that fewer overlap. */
const spread = (history: readonly Operation[], by: number): Operation[] =>
  history.map((operation, at) => ({
    ...operation,
    call: operation.call + at * by,
    return: operation.return === null ? null : operation.return + at * by,
  }));

describe('keys that are accepted have a linearization by definition', () => {
  test.each(quick.map((reference) => [reference.name, reference] as const))('%s', (name, reference) => {
    const model = modelNamed(name);
    let [accepted, correct] = [0, 0];
    for (let seed = 0; seed < count; seed++) {
      const shape = {
        operations: Math.min(2 + (seed % 7), reference.operationsMax ?? 8),
        processes: 1 + (seed % 4),
        unknownOneIn: [0, 0, 4][seed % 3]!,
        wrongOneIn: seed % 2 === 0 ? 0 : reference.wrongOneIn,
      };
      const history = spread(historyFrom(reference, seed, shape), seed % 3);
      if (!history.some(({ type }) => type === 'ok')) continue;
      const isCorrect = isRunOf(reference, history);
      if (isCorrect) correct++;
      const { others, operations } = quietKeys(history, model)!;
      if (others.size > 0) continue;
      accepted++;
      expect(operations).toBe(history.length);
      expect(isCorrect, `seed ${seed}: ${JSON.stringify(history)}`).toBe(true);
    }
    expect(accepted).toBeGreaterThan(correct / 2);
  });
});

test('of many keys, only the others are judged one by one', () => {
  const history = Array.from({ length: 3000 }, (_, at): Operation => {
    const [key, call] = [`k${at % 500}`, 10 * at];
    const isRead = at >= 500 && at % 2 === 1;
    const request = isRead
      ? { f: 'get', output: at === 2001 ? -1 : -(at % 500) - 2 }
      : { f: 'put', value: -(at % 500) - 2 };
    return { process: at % 7, key, ...request, type: 'ok', call, return: call + 15 };
  });
  const verdict = linearizable(history, modelNamed('kv'));
  expect(verdict).toMatchObject({
    verdict: 'failed',
    keys: 500,
    operations: 3000,
    engines: ['replay', 'zones'],
  });
  expect(verdict.verdict === 'failed' && verdict.violations.map(({ about }) => about.key)).toEqual(['k1']);
});
