/** What a pass says that it has shown, for made-up outcomes. */
import { expect, test } from 'vitest';
import type { Result } from '../../reports/result.ts';
import { shownLines } from '../../reports/words/shown.ts';
import { catalogue } from '../../scenarios/catalogue.ts';
import { type Outcome, parseScenario } from '../../sim/engine/index.ts';
import { programSchema } from '../../sim/engine/scenario/machines/program.ts';
import { checkTotalsOf } from '../../sim/engine/search/check-totals.ts';
import { outcome } from '../engine/search/outcomes.ts';

function lineOf(
  label: string,
  lines: string,
  changes: Partial<Outcome>[] = [{}],
  sometimes = {},
  system = {},
) {
  const text = `schema: 1\nname: shown\nprotocol: locks/single-node\n${lines}`;
  const parsed = parseScenario(text, { file: 'shown.yaml', catalogue });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const outcomes = changes.map((change) => ({ ...outcome(0), ...change }));
  const sweep = { outcomes, sometimes, checks: checkTotalsOf(outcomes) };
  const result = { scenario: { ...parsed.scenario, ...system }, sweep } as unknown as Result;
  return shownLines(result)
    .find((line) => line.startsWith(label))
    ?.slice(label.length + 2);
}

const held = { is: 'held', judged: 600, unit: 'operation' } as const;
const idle = { is: 'no-subject' } as const;
const checked = (...runs: Outcome['checks'][]) =>
  lineOf(
    'checked',
    '',
    runs.map((checks) => ({ checks })),
  );

test('a check is only left out if it had nothing to judge in any run', () => {
  const some = { lease: held, 'fencing-tokens': idle };
  expect(checked(some, some)).toBe('lease (1,200 operations); fencing-tokens had nothing to judge');
  expect(checked(some, { 'fencing-tokens': held })).toBe(
    'lease (600 operations), fencing-tokens (600 operations)',
  );
});

test('a check comes with the seeds in which it did not hold', () => {
  expect(
    checked(
      { lease: held },
      { lease: { is: 'exempt', by: 'lost lease' } },
      { lease: { is: 'undecided', why: { type: 'check', check: 'lease', text: '' } } },
    ),
  ).toBe('lease (600 operations, was waived in 1 run because of a lost lease, was undecided in 1 run)');
});

test('a sometimes assertion that was never true does not count as checked', () => {
  const checks = { fencing: held, 'lock-passed-on': idle };
  expect(lineOf('checked', '', [{ checks }], { 'lock-passed-on': 0 })).toBe('fencing (600 operations)');
});

test('progress comes with its probes and the slowest recovery', () => {
  const runs = [100_000, 12_000_000].map((recoveredUs) => ({
    checks: { progress: { ...held, recoveredUs } },
    exercised: { kinds: {}, probes: 3 },
  }));
  expect(lineOf('checked', '', runs)).toBe('progress (6 probes, recovery took up to 12s)');
  expect(checked({ progress: held })).toBe('progress (600 operations, no probes)');
});

test('the cluster comes with the calls in flight and the skew', () => {
  const runs = [
    { servers: 2, callsInFlight: 4 },
    { servers: 2, skewUs: 500_000 },
  ];
  expect(lineOf('cluster', '', runs)).toBe(
    '2 servers; up to 4 calls in flight per client; clocks off by up to 500ms',
  );
});

test.each([
  ['', 'clocks do not drift'],
  ['assumes: { steadyClocks: false, maxDrift: 500ppm }', 'clocks drift by at most 500 ppm'],
  ['assumes: { maxSkew: 250ms }', 'wall clocks differ by at most 250ms'],
  ['assumes: { maxOutage: 30s }', 'no fault lasts longer than 30s'],
  ['assumes: { clientsStayUp: true }', 'clients do not crash'],
  ['assumes: { sequentialClients: true }', 'a client makes one call at a time'],
  ['assumes: { majorityUp: true }', 'a majority of the servers stays up'],
])('with %j, it is assumed that %s', (lines, text) => {
  expect(lineOf('assumed', lines)).toContain(text);
});

test.each([
  'nemesis: { faults: [{ kind: clock, variants: [drift] }] }',
  'nemesis: { faults: [kill], targets: [one-client], budget: { down: none } }\nassumes: { clientsStayUp: true }',
  'clocks: { skew: 1s, drift: 5000ppm }\nassumes: { maxSkew: 5ms }',
  'nemesis: { lasts: 1m, faults: [pause] }\nassumes: { maxOutage: 30s }',
])('an assumption that the scenario breaks is left out: %j', (lines) => {
  expect(lineOf('assumed', lines)).toBe('all servers recover from their faults');
});

test('programs that are not searched as a cluster are called a service, with the reason', () => {
  const machines = {
    api: programSchema.parse({ run: './api.js' }),
    worker: programSchema.parse({ run: './worker.js' }),
  };
  const lineFor = (label: string, workload: object) =>
    lineOf(label, '', [{ servers: 2 }], {}, { machines, workload: { type: 'http', ...workload } });
  expect(lineFor('application', {})).toMatch(/^2 servers; not searched as a cluster, .* no model$/);
  expect([lineFor('application', { model: 'kv' }), lineFor('cluster', { model: 'kv' })]).toEqual([
    undefined,
    '2 servers',
  ]);
});

test('a pass says if the timeouts could not be learnt, and how many near misses it has followed', () => {
  expect([lineOf('timeouts', ''), lineOf('near misses', '')]).toEqual([undefined, undefined]);
  expect(lineOf('timeouts', '', [{ isPaceGuessed: true }])).toContain('too short or too rare');
  const seeds = ['1', '1~500.1', '1~500.2', '1~700.3'].map((seed) => ({ seed }));
  expect(lineOf('near misses', '', seeds)).toMatch(/^2 repeated .* 3 seeds/);
});

test('a pass says why the clients could not be directed', () => {
  const lineWith = (...fixed: string[]) => lineOf('weaker search', '', [{ undirected: { fixed } }, {}]);
  expect(lineOf('weaker search', '')).toBeUndefined();
  expect(lineWith('duration', 'workload.rate')).toContain('remove duration and workload.rate');
  expect(lineWith()).toContain('in 1 seed, because their workload did not call think');
});
