import { describe, expect, test } from 'vitest';
import { type CausalOptions, causal } from '../../../sim/check/consistency/causal.ts';
import { randomNumbers } from '../random.ts';
import { timeline } from '../timeline.ts';
import { evidenceOf, ruleOf, violationOf, violationsOf } from '../violations.ts';
import { randomSessions } from './definitions.ts';

const variants = ['causal', 'convergence', 'memory'] as const;
const verdictsOf = (picture: string) =>
  variants.map((variant) => causal(timeline(picture), { variant }).verdict);
const judged = (picture: string, options: CausalOptions = {}) => causal(timeline(picture), options);

describe('Bouajjani et al. 2017, figure 3', () => {
  test('(a) causal memory, but not causal convergence', () => {
    const picture = `
c1: [put x 1] [get x -> 2]
c2: [put x 2] [get x -> 1]`;
    expect(verdictsOf(picture)).toEqual(['passed', 'failed', 'passed']);
    const violation = violationOf(judged(picture, { variant: 'convergence' }));
    const [put1, put2, get2, get1] = timeline(picture);
    expect(evidenceOf(violation, 'reads')).toEqual({
      type: 'reads',
      rule: 'CyclicCF',
      cycle: [
        { before: put1, after: put2, reason: 'overwritten', shownBy: get2 },
        { before: put2, after: put1, reason: 'overwritten', shownBy: get1 },
      ],
    });
  });
  test('(b) causal convergence, but not causal memory', () => {
    const picture = `
c1: [put z 1] [put x 1] [put y 1]
c2: [put x 2] [get z -> null] [get y -> 1] [get x -> 2]`;
    expect(verdictsOf(picture)).toEqual(['passed', 'passed', 'failed']);
    expect(ruleOf(judged(picture, { variant: 'memory' }))).toBe('WriteHBInitRead');
  });
  test('(c) only causal consistency', () => {
    const picture = `
c1: [put x 1]
c2: [put x 2] [get x -> 1] [get x -> 2]`;
    expect(verdictsOf(picture)).toEqual(['passed', 'failed', 'failed']);
    expect(ruleOf(judged(picture, { variant: 'memory' }))).toBe('CyclicHB');
  });
  test('(d) all three, but not sequential consistency', () => {
    const picture = `
c1: [put x 1] [get y -> null] [put y 1] [get x -> 1]
c2: [put x 2] [get y -> null] [put y 2] [get x -> 2]`;
    expect(verdictsOf(picture)).toEqual(['passed', 'passed', 'passed']);
  });
  test('(e) none', () => {
    const picture = `
c1: [put x 1] [put y 1]
c2: [get y -> 1] [put x 2]
c3: [get x -> 2] [get x -> 1]`;
    expect(verdictsOf(picture)).toEqual(['failed', 'failed', 'failed']);
    expect(ruleOf(judged(picture))).toBe('WriteCORead');
    expect(violationOf(judged(picture)).about.operations).toHaveLength(6);
  });
});

describe('Bouajjani et al. 2017, table 2', () => {
  test('ThinAirRead', () => {
    expect(ruleOf(judged('c1: [get x -> 1]'))).toBe('thin-air-read');
  });
  test('CyclicCO: an effect before its cause', () => {
    const verdict = judged('c1: [get x -> 1] [put y 2]\nc2: [get y -> 2] [put x 1]');
    expect(ruleOf(verdict)).toBe('CyclicCO');
    expect(evidenceOf(violationOf(verdict), 'reads').cycle).toHaveLength(4);
  });
  test('WriteCOInitRead: an answer without its question', () => {
    const verdict = judged('c1: [put x 1]\nc2: [get x -> 1] [put y 2]\nc3: [get y -> 2] [get x -> null]');
    expect(ruleOf(verdict)).toBe('WriteCOInitRead');
    expect(violationOf(verdict).about.operations).toHaveLength(5);
  });
  test('operations of unknown outcome took effect if their effects were read, directly or not', () => {
    const chain = 'c1: [put y 5] [put x 1 ?]\nc2: [cas x 1 2 ?]\nc3: [get x -> 2] [get y -> null]';
    expect(ruleOf(judged(chain))).toBe('WriteCOInitRead');
    expect(judged(chain.replace('get x -> 2', 'get x -> null')).verdict).toBe('passed');
  });
  test('a repeated read is stale only if the session learned of a newer write in between', () => {
    const repeated = (between: string) => `
c1: [put x 1] [put x 2] [put y 1]
c2: [get x -> 1] ${between} [get x -> 1]`;
    expect(judged(repeated('[get y -> null]')).verdict).toBe('passed');
    expect(ruleOf(judged(repeated('[get y -> 1]')))).toBe('WriteCORead');
  });
});

test('causal memory is inconclusive if the budget runs out', () => {
  const picture = 'c1: [put x 1] [get x -> 1]\nc2: [get x -> 1]';
  expect(judged(picture, { variant: 'memory', steps: 3 })).toMatchObject({
    verdict: 'inconclusive',
    budget: 'steps',
  });
});

test('the operations of a violation break the rule on their own', () => {
  let broken = 0;
  for (const variant of ['causal', 'convergence'] as const) {
    for (let seed = 0; seed < 1000; seed++) {
      const history = randomSessions(randomNumbers(seed), { operations: 12, processes: 3, keys: 2 });
      for (const { about } of violationsOf(causal(history, { variant })).slice(0, 1)) {
        broken++;
        expect(causal(about.operations ?? [], { variant }).verdict, `seed ${seed}`).toBe('failed');
      }
    }
  }
  expect(broken).toBeGreaterThan(100);
});
