import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { Severity } from '../../sim/check/index.ts';
import { evidenceOf } from '../../sim/web/races/judge/violation.ts';
import { measure } from './measure.ts';
import { judge, type Outcome, type ReportedViolation } from './outcome.ts';
import { isTooHigh, ratesOf, summaryOf } from './rates.ts';
import { reduce } from './reduce.ts';
import { labelOf, nameOf, parseSpec, type Spec } from './spec.ts';
import type { Measurement } from './sweep.ts';

describe('the outcome of a sweep', () => {
  const race = (route: string, place: string, severity: Severity = 'data', more = {}): ReportedViolation => ({
    message: `after two POST ${route} ran at the same time`,
    cause: { name: `race condition in POST ${route}`, severity },
    evidence: {
      ...evidenceOf([], [], []),
      changes: [{ place, serial: { n: 2 }, observed: { n: 1 } }],
      ...more,
    },
  });
  const answering = (field: string) =>
    race('/likes/add', '', 'data', {
      changes: [],
      differences: [{ field: ['data', field], serial: 0, observed: 2 }],
    });
  const ofLikes = race('/likes/add', 'db/likes');
  const ofSeat = race('/seat/book', 'db/seat');

  test.each<[string, string, number, ReportedViolation[], Outcome]>([
    ['a correct service passes', 'likes:row-lock', 0, [], 'passed'],
    ['a correct service fails', 'likes:row-lock', 1, [ofLikes], 'false alarm'],
    ['a defective service passes', 'likes:none', 0, [], 'false pass'],
    ['one finding concerns the defect', 'likes:none,seat:row-lock', 1, [ofSeat, ofLikes], 'found'],
    ['only the correct feature is blamed', 'likes:none,seat:row-lock', 1, [ofSeat], 'other finding'],
    [
      'only a table of noise differs',
      'likes:none+audit-log',
      1,
      [race('/likes/add', 'db/ops_audit')],
      'other finding',
    ],
    [
      'the defect only gets a warning',
      'likes:none,seat:row-lock',
      1,
      [race('/likes/add', 'db/likes', 'warning'), ofSeat],
      'other finding',
    ],
    ['only a field of noise differs', 'likes:none+duration', 1, [answering('tookMs')], 'other finding'],
    ['a field of the feature differs', 'likes:none+duration', 1, [answering('likes')], 'found'],
    ['skerry cannot decide', 'likes:none', 2, [], 'inconclusive'],
    ['time runs out', 'likes:none', 124, [], 'unfinished'],
    ['skerry does not start', 'likes:row-lock', 1, [], 'unfinished'],
  ])('if %s', (_, name, exitCode, violations, outcome) => {
    expect(judge(labelOf(parseSpec(name)), exitCode, violations).outcome).toBe(outcome);
  });
});

describe('rates', () => {
  const several = (
    count: number,
    outcome: Outcome,
    isDefective: boolean,
    exception?: string,
  ): Measurement[] =>
    Array.from({ length: count }, () => ({ spec: '', isDefective, exception, outcome, cpuSeconds: 1 }));
  const tooHigh = (...groups: Measurement[][]) =>
    ratesOf(groups.flat())
      .filter(isTooHigh)
      .map(({ title }) => title);

  test('one false alarm in fifty correct services is allowed, however many defective ones there are', () => {
    expect(tooHigh(several(49, 'passed', false), several(1, 'false alarm', false))).toEqual([]);
    expect(
      tooHigh(several(48, 'passed', false), several(1, 'false alarm', false), several(99, 'found', true)),
    ).toEqual(['false alarms']);
  });

  test('a finding that misses the defect counts as a false pass', () => {
    const nearlyAll = [several(96, 'found', true), several(3, 'false pass', true)];
    expect(tooHigh(...nearlyAll, several(1, 'found', true))).toEqual([]);
    expect(tooHigh(...nearlyAll, several(1, 'other finding', true))).toEqual(['false passes']);
  });

  test('one sweep in twenty may be inconclusive', () => {
    expect(tooHigh(several(19, 'found', true), several(1, 'inconclusive', false))).toEqual([]);
    expect(tooHigh(several(18, 'found', true), several(1, 'inconclusive', false))).toEqual(['inconclusive']);
  });

  test('the summary counts the correct services that have passed thanks to each excuse', () => {
    const needing = (excuse: string, group: Measurement[]) =>
      group.map((each) => ({ ...each, excuses: [excuse] }));
    const [needed, idle] = summaryOf([
      ...needing('healed', several(2, 'passed', false)),
      ...needing('dead', several(1, 'false pass', true)),
    ]).slice(-2);
    expect(needed).toMatch(/: healed 2$/);
    expect(idle).toMatch(/none listed: .*\bdead\b/);
  });

  test('inconclusive sweeps do not dilute the false passes', () => {
    expect(
      tooHigh(several(32, 'found', true), several(1, 'false pass', true), several(1, 'inconclusive', true)),
    ).toEqual(['false passes']);
  });

  test('a known exception may be wrong, but must finish', () => {
    expect(tooHigh(several(1, 'false alarm', false, 'retry-counter'))).toEqual([]);
    expect(tooHigh(several(999, 'passed', false), several(1, 'unfinished', false, 'retry-counter'))).toEqual([
      'unfinished',
    ]);
  });
});

describe('reducing', () => {
  test('keeps the entries that are only wrong together', async () => {
    const outcomeOf = async ({ parts, noise }: Spec): Promise<Outcome> =>
      parts.some(({ feature }) => feature === 'seat') && noise.includes('etag') && noise.includes('duration')
        ? 'false alarm'
        : 'passed';
    const spec = parseSpec('likes:row-lock,seat:row-lock+duration+envelope+etag+iso-time@replicas');
    expect(nameOf(await reduce(spec, outcomeOf))).toBe('seat:row-lock+duration+etag');
  });

  test('keeps the defective feature, and the deployment that makes it defective', async () => {
    const spec = parseSpec('likes:mutex,seat:row-lock+etag@crashes@replicas');
    expect(nameOf(await reduce(spec, async () => 'inconclusive'))).toBe('likes:mutex@replicas');
  });
});

test('a measurement resumes from its results, also while it reduces', async () => {
  const workspace = mkdtempSync(join(tmpdir(), 'skerry-verdicts-'));
  onTestFinished(() => rmSync(workspace, { recursive: true }));
  const results = ['likes:none+etag', 'likes:none'].map((spec) =>
    JSON.stringify({ spec, isDefective: true, outcome: 'false pass', cpuSeconds: 1 }),
  );
  writeFileSync(join(workspace, 'results.jsonl'), `${results.join('\n')}\n`);
  const lines: string[] = [];
  const print = (line: string) => lines.push(line);
  const settings = { workspace, skerry: 'missing.js', limitSeconds: 1, jobs: 2, reduces: true, print };
  expect(await measure([parseSpec('likes:none+etag')], settings)).toBe(false);
  expect(lines.at(-1)).toMatch(/FALSE PASS .* likes:none\n/);
});
