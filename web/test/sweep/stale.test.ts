/** When a sweep has shown that the bug of an accepted finding is gone, decided on made-up outcomes. */

import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import type { AcceptedFinding, ReportedFinding } from '../../../reports/result.ts';
import type { Outcome, Scenario } from '../../../sim/engine/index.ts';
import { createCatalogue } from '../../../sim/engine/scenario/catalogue/catalogue.ts';
import { AcceptedFindings } from '../../../sim/sweep/findings/accepted-findings.ts';
import { withPlugins } from '../../../test/load.ts';
import { staleEntries } from '../../sweep/stale.ts';

const catalogue = await withPlugins(createCatalogue({}));

const requests = { book: 'POST /seats/{key}', pay: 'POST /payments' };
const race: AcceptedFinding = {
  finding: 'a race',
  kind: 'race condition',
  routes: ['POST /seats/{seat}'],
  reason: 'old',
  program: 'api.js',
  scenario: 'skerry.yaml',
};

function staleIn({
  entry = race,
  parts = [1, 2],
  coverage = {},
  notCompared = [] as object[],
  workload = {},
  machines = {},
  findings = [] as object[],
}) {
  const scenario = {
    machines,
    expect: { verdict: 'passed' },
    workload: { type: 'http', settings: { target: 'http://api', requests }, ...workload },
  } as unknown as Scenario;
  const tried = { parts: 2, collided: [['book', 'book']], injected: {}, ...coverage };
  const outcomes = parts.map((part) => ({
    methodResults: { raceCoverage: { part, ...tried }, notCompared },
  }));
  return staleEntries(
    { name: 'shop', file: resolve('skerry.yaml'), scenario, catalogue },
    outcomes as unknown as Outcome[],
    findings as ReportedFinding[],
    new AcceptedFindings(resolve('skerry-accepted.yaml'), [entry]),
  )?.findings;
}

const partialWrite = { ...race, kind: 'partial write' };

test('an entry is stale if the whole agenda has looked for its bug in vain', () => {
  expect(staleIn({})).toEqual(['a race']);
  expect(staleIn({ entry: partialWrite, coverage: { injected: { book: [{ by: 'kill' }] } } })).toHaveLength(
    1,
  );
});

test.each([
  ['its bug has occurred', { findings: [{ accepted: race }] }],
  ['a part of the agenda has not run', { parts: [1, 1] }],
  ['there is no agenda', { parts: [] }],
  ['the sweep was limited to some routes', { workload: { settings: { requests, routes: ['book'] } } }],
  ['only some pairs were tried', { workload: { rounds: 1 } }],
  ['its route has not collided', { entry: { ...race, routes: ['POST /payments'] } }],
  ['its bug needs a crash, and there was none', { entry: partialWrite }],
  ['its bug may need a lucky seed', { entry: { ...race, kind: 'hang' } }],
  ['it belongs to another scenario', { entry: { ...race, scenario: 'package.json', name: 'other' } }],
  ['transactions could not overlap', { machines: { db: { kind: 'service', engine: 'embedded' } } }],
  ['another finding has hidden experiments', { coverage: { hidden: [{ of: 'book × pay' }] } }],
  ['a suspect was not confirmed', { notCompared: [{ reason: 'unconfirmed' }] }],
])('it is not if %s', (_, change) => {
  expect(staleIn(change)).toBeUndefined();
});
