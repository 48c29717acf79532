/** Deployments behind a load balancer, as their clients see them. */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { remedies } from '../../../../reports/words/patterns.ts';
import { firstViolation } from '../../../first-violation.ts';
import { isRelease } from '../../../release.ts';
import { fencesOf, wording } from '../../../reports/fences.ts';
import { fixture, sweepOf } from './scenarios.ts';

const folder = 'scenarios/programs/deployment';
const page = readFileSync('docs/races/dropped-requests.md', 'utf8');
const quoted = (language: string) =>
  fencesOf(page).flatMap((fence) => (fence.language === language ? fence.body : []));

test('the page about dropped requests quotes the program, and has a section for the mistake', () => {
  const program = readFileSync(`${folder}/api.js`, 'utf8');
  expect(quoted('js').filter((code) => !program.includes(code))).toEqual([]);
  const sections = [...page.matchAll(/^### (.*)/gm)].map(([, title]) => title!.toLowerCase());
  expect(Object.keys(remedies)).toEqual(expect.arrayContaining(sections));
});

test('its bug fails as the page says, and its fix passes', async () => {
  const violation = await firstViolation(`${folder}/bug.yaml`);
  expect(violation).toMatchObject({ evidence: { mistake: 'early shutdown' } });
  const plain = (text: string) => wording(text).replace(/\s+/g, ' ').trim();
  expect(plain(violation!.message)).toContain(plain(quoted('text')[0]!));
  expect((await sweepOf({ extends: `./${folder}/fixed.yaml` }, isRelease ? 30 : 1)).verdict).toBe('passed');
});

const restart = { at: '1s', restart: { targets: ['api1'] } };

test.each<[string, string, { STOP?: string; count?: number; lag?: string; faults?: object[] }]>([
  ['resets connections while it stops', 'failed', { STOP: 'reset' }],
  ['has no handler', 'failed', {}],
  ['closes its server at once, behind a balancer without a lag', 'passed', { STOP: 'drain', lag: '0s' }],
  ['has a single replica', 'passed', { count: 1, faults: [{ ...restart, restart: { targets: 'all' } }] }],
  [
    'has met another fault',
    'passed',
    { faults: [{ at: '500ms', for: '100ms', pause: { targets: ['api2'] } }, restart] },
  ],
])(
  'a service that %s has %s',
  async (_, verdict, { STOP = '', count = 2, lag = '2s', faults = [restart] }) => {
    const scenario = {
      machines: {
        api: { run: fixture('replica.js'), count, env: { STOP } },
        lb: { balancer: 'http://api:8080', lag },
      },
      duration: '3s',
      recovery: '1s',
      workload: { clients: 2, rate: 15, requests: { read: 'GET http://lb:8080/' } },
      checks: ['graceful-shutdown'],
      faults,
    };
    expect((await sweepOf(scenario, 1)).verdict).toBe(verdict);
  },
);
