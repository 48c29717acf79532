import { describe, expect, test } from 'vitest';
import { catalogue } from '../../scenarios/catalogue.ts';
import { faultPages, parseScenario } from '../../sim/engine/index.ts';
import { scenario } from './skerry.ts';

describe('the examples of skerry list work in a scenario file', () => {
  test.each([...faultPages].flatMap(([kind, { examples }]) => examples.map((example) => [kind, example])))(
    '%s: %s',
    (kind, example) => {
      const nemesis = `{ faults: [${kind}], every: { dist: exponential, mean: 2s } }`;
      const text = scenario('raft', { nodes: '3', spares: '2', faults: `[${example}]`, nemesis });
      // Only programs have chores, so Raft rejects them, but not for how they are written.
      const lacksOperator = { message: 'the scenario does not say how to do that' };
      expect(parseScenario(text, { file: 'guide.yaml', catalogue })).toMatchObject(
        kind === 'chore' ? { problems: [lacksOperator, lacksOperator] } : { ok: true },
      );
    },
  );
});
