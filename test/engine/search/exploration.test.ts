import { describe, expect, test } from 'vitest';
import { alternativesOf } from '../../../sim/engine/index.ts';
import type { NemesisSpec } from '../../../sim/engine/world/spec.ts';
import { runOf, type Setup } from '../run/fixture.ts';

const nemesis: NemesisSpec = {
  faults: [{ kind: 'kill', weight: 1 }],
  every: { dist: 'constant', valueUs: 10_000 },
  lasts: { dist: 'constant', valueUs: 10_000 },
  targets: ['one'],
  down: 'none',
};

const small: Setup = {
  lines: ['network: { latency: { dist: uniform, min: 1ms, max: 20ms }, loss: 1% }'],
  change: (scenario) => ({ ...scenario, nemesis, durationUs: 300_000, recoveryUs: 0 }),
  options: { observe: 'alternatives' },
};

const explored = async (seed: string) => runOf({ ...small, seed });

describe('exhaustive exploration', () => {
  test('starts from a run in which nothing breaks', async () => {
    const outcome = await explored('1+fault-free');
    const { messages, faults } = outcome;
    const alternatives = alternativesOf(outcome);
    expect(messages.lost).toBe(0);
    expect(faults).toEqual({});
    expect(new Set(alternatives).size).toBe(alternatives.length);
    expect(alternatives.length).toBeGreaterThan(20);
  });

  test('changes one choice at a time: a message is lost or late, or a server crashes', async () => {
    const faultFree = await explored('1+fault-free');
    const withOnly = async (part: string) => {
      const seed = alternativesOf(faultFree).find((other) => other.includes(part));
      return explored(seed ?? expect.fail(`nothing changes "${part}"`));
    };
    expect((await withOnly(' loss~')).messages.lost).toBe(1);
    const late = await withOnly(' delay~');
    expect([late.messages.lost, late.fingerprint === faultFree.fingerprint]).toEqual([0, false]);
    const crashed = await runOf({
      ...small,
      seed: (await withOnly(' crashes~')).seed,
      options: { record: 'full' },
    });
    const kinds = crashed.record!.trace.map(({ type }) => type);
    expect(kinds.filter((type) => type === 'kill')).toHaveLength(1);
    expect(kinds.indexOf('kill')).toBeLessThan(kinds.lastIndexOf('boot'));
  });

  test('reaches every pair of changes once', async () => {
    const alternatives = alternativesOf(await explored('1+fault-free'));
    const pairs: string[] = [];
    for (const seed of alternatives.filter((other) => other.includes(' loss~'))) {
      const next = alternativesOf(await explored(seed));
      expect(next.every((pair) => pair.startsWith(`${seed}~`))).toBe(true);
      pairs.push(...next.filter((pair) => !/ (delay|crashes)~/.test(pair)));
    }
    const sorted = pairs.map((pair) =>
      pair
        .split(/~(?=[^~]+~\d+~\d+)/)
        .slice(1)
        .sort()
        .join(),
    );
    expect(new Set(sorted).size).toBe(pairs.length);
    expect(pairs.length).toBeGreaterThan(alternatives.length);
  });
});
