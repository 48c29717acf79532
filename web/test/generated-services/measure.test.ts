import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { Severity } from '../../../sim/check/index.ts';
import type { EndState, EndStateEvidence, ShownEffect } from '../../end-states.ts';
import type { SerialEvidence } from '../../evidence.ts';
import { evidenceOf } from '../../races/judge/violation.ts';
import { features } from './catalogue/features.ts';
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
    } as SerialEvidence,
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

describe('end states', () => {
  const row = (table: string, fields = {}, change: ShownEffect['change'] = 'added'): ShownEffect => ({
    place: `db/${table}`,
    noun: 'row',
    change,
    fields,
    count: 1,
  });
  const call = (feature: string, action: string): ShownEffect => ({
    place: `provider POST /${feature}`,
    noun: 'call',
    change: 'added',
    fields: { action },
    count: 1,
  });
  const stateOf = (effects: ShownEffect[], told = 'no success'): EndState => ({
    told: [told],
    effects,
    verdict: 'open',
    faults: [],
  });
  const [charge, voided] = [call('trip', 'charge'), call('trip', 'void')];
  const room = row('trip_hotel', { rooms: '-1' }, 'changed');
  const cancelled = row('trip', { status: 'cancelled' });
  const booked = [row('trip', { status: 'confirmed' }), room, charge];
  const failing = (
    effects: ShownEffect[],
    told?: string,
    usual = booked,
    route = '/trip/book',
  ): ReportedViolation => ({
    message: `POST ${route} ends in another state`,
    evidence: {
      type: 'web/end-state',
      usual: stateOf(usual, 'success'),
      state: stateOf(effects, told),
      operations: [],
      steps: [],
    } as EndStateEvidence,
  });
  const open = (...args: Parameters<typeof failing>) => ({ ...failing(...args), isOpen: true });
  const refunded = open([cancelled, charge, voided]);
  const stillCharged = open([cancelled, charge]);
  const unexpected = open([], 'success', [row('reminder')], '/reminder/schedule');
  const onlyLogged = failing([row('ops_access')]);
  const versioned = failing([charge, room, row('trip', { status: 'confirmed', changes: '3' })], 'success');
  const [correct, defective] = ['trip:void-then-cancel', 'trip:void-if-charged'];
  const outcomeOf = (name: string, exitCode: number, violations: ReportedViolation[], ...more: string[]) =>
    judge(
      labelOf(parseSpec(`${name}@crashes`)),
      exitCode,
      violations,
      ['web/open-end-states', ...more].map((type) => ({ type })),
    ).outcome;

  test.each<[string, string, number, ReportedViolation[], Outcome]>([
    ['the owner accepts all of a correct service', correct, 2, [refunded], 'passed'],
    ['the owner rejects one of a correct service', correct, 2, [refunded, stillCharged], 'inconclusive'],
    ['the owner accepts all of a defective service', defective, 2, [refunded], 'false pass'],
    ['the owner rejects one of a defective service', defective, 2, [refunded, stillCharged], 'found'],
    ['the rejected one is of another feature', `${correct},likes:none`, 2, [stillCharged], 'inconclusive'],
    ['the owner expects none', 'reminder:mark-then-perform', 2, [unexpected], 'inconclusive'],
    ['an acceptable one fails', correct, 1, [failing([cancelled])], 'false alarm'],
    ['only a table of noise is left', defective, 1, [refunded, onlyLogged], 'other finding'],
    ['only a column of noise differs', defective, 1, [versioned], 'other finding'],
    ['noise fails, but the owner sees the defect', defective, 1, [onlyLogged, stillCharged], 'found'],
    ['a success leaves nothing but noise', defective, 1, [failing([row('ops_access')], 'success')], 'found'],
    ['a call is repeated', defective, 1, [failing([...booked, charge])], 'found'],
  ])('if %s', (_, name, exitCode, violations, outcome) => {
    expect(outcomeOf(name, exitCode, violations)).toBe(outcome);
  });

  test('the owner cannot settle a sweep that is also inconclusive for another reason', () => {
    expect(outcomeOf(correct, 2, [refunded], 'never-succeeded')).toBe('inconclusive');
  });

  const delivered = [
    row('rental', { status: 'delivered' }),
    call('rental', 'charge'),
    call('rental', 'deliver'),
  ];
  test.each<[string, string, ShownEffect[], ShownEffect]>([
    ['trip', 'a room that is kept', [cancelled, voided], room],
    ['rental', 'a second charge', delivered, call('rental', 'charge')],
    [
      'payout',
      'a second refund',
      [row('payout', { status: 'returned' })],
      row('payout_wallet', { cents: '+30' }, 'changed'),
    ],
  ])('the owner of %s objects to %s', (feature, _, right, extra) => {
    expect(features[feature]!.accepts?.(stateOf(right))).toBe(true);
    expect(features[feature]!.accepts?.(stateOf([...right, extra]))).toBe(false);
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

  test('the summary counts the correct services that have passed thanks to each exemption', () => {
    const needing = (exemption: string, group: Measurement[]) =>
      group.map((each) => ({ ...each, exemptions: [exemption] }));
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
