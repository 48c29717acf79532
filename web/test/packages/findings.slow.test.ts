/** How the findings in a service with Postgres are named, explained and kept. */

import { describe, expect, test } from 'vitest';
import type { ScenarioValue } from '../../../sim/main.ts';
import { hasPackages, withoutPackages } from '../../../test/packages/installed.ts';
import { hasServers, withoutServers } from '../../../test/programs/databases/servers.ts';
import { reportOf } from '../races/experiments.ts';
import { inWebPackages } from './programs.ts';

/** Each request is sent by a client of its own: `POST /withdraw/1`, with any further keys of its operation. */
function scenarioOf(lines: readonly (string | [string, object])[], env = {}, more = {}): ScenarioValue {
  const operations = lines.map((line, at) => {
    const [request, keys] = typeof line === 'string' ? [line, {}] : line;
    const [method, f, id] = request.split(/[ /]+/);
    return {
      route: `${method} /${f}/{id}`,
      client: `c${at + 1}`,
      at: '1s',
      f,
      value: { id: Number(id) },
      ...keys,
    };
  });
  return {
    machines: {
      db: { service: 'postgres', init: inWebPackages('patterns/schema.sql') },
      api: { run: inWebPackages('patterns/api.js'), env },
    },
    duration: '3s',
    workload: {
      model: 'self',
      target: 'http://api',
      variables: { id: [1, 2] },
      requests: {
        list: 'GET /accounts',
        ...Object.fromEntries(operations.map(({ f, route }) => [f, route])),
      },
      script: operations.map(({ route: _, ...operation }) => operation),
    },
    ...more,
  } as ScenarioValue;
}

const twice = (request: string) => [request, request];
const killed: [string, object] = ['POST /move/1', { interrupt: { by: 'kill', after: 1 } }];

describe.runIf(hasPackages && hasServers)(`findings (${withoutPackages}; ${withoutServers})`, () => {
  test.each([
    [
      'check-then-act',
      twice('POST /withdraw/1'),
      'race condition in POST /withdraw/{id} on db/account',
      /<1> \w reads .*api\.js:\d+.*> +\d+ \| [^\n]*select balance/s,
    ],
    [
      'deadlock',
      ['POST /transfer/1', 'POST /transfer/2'],
      'deadlock in POST /transfer/{id}',
      /holds +a lock on db\/account \(id = \d\).*which B holds.*takes a lock.*takes a lock.*waits here.*waits here/s,
    ],
    [
      'check-then-act',
      twice('POST /book/1'),
      'race condition in POST /book/{id} on db/booking, with a server error',
      /SQLSTATE 23505/,
    ],
    [
      'lost update',
      twice('POST /deposit/1'),
      'race condition in POST /deposit/{id} on db/account',
      /db\/account where id = 1\n.*100.*\n.*110.*\n.*105/,
    ],
    [
      'write skew',
      ['POST /leave/1', 'POST /leave/2'],
      'race condition in POST /leave/{id} on db/doctor',
      /two POST \/leave\/{id} both got 200/,
    ],
    ['missing transaction', [killed], 'partial write in POST /move/{id}', /makes this change permanent/],
  ])(
    '%s in %j is named and explained, and its usual fix passes',
    async (pattern, requests, title, explanation) => {
      const { findings, text } = await reportOf(scenarioOf(requests));
      expect(findings).toMatchObject([{ title }]);
      expect(text).toContain(`Pattern: ${pattern}.`);
      expect(text).toContain(`web/docs/patterns.md#${pattern.replaceAll(' ', '-')}\n`);
      expect(text).toMatch(explanation);
      expect(text).not.toContain('ignore');
      expect((await reportOf(scenarioOf(requests, { FIXED: '1' }))).verdict).toBe('passed');
    },
  );

  test.each<[string, Parameters<typeof scenarioOf>[0], RegExp]>([
    [
      'on a lock that POST /freeze/{id} holds',
      ['POST /freeze/1', ['POST /bonus/1', { at: '2s' }]],
      /waits for ever on connection db#2 for a lock that .* holds on db#1, even after its own response.*A takes a lock.*B waits here.*A responds here.*for update/s,
    ],
    [
      'on the pool of api, which POST /freeze/{id} has emptied',
      ['POST /freeze/1', ['POST /freeze/2', { at: '2s' }], ['POST /bonus/1', { at: '3s' }]],
      /keeps 2 connections.*update account .* never returns/s,
    ],
    [
      'of POST /silent/{id} within api',
      ['POST /silent/1'],
      /Pattern: missing response.*Usual fix: Look for a path/s,
    ],
  ])('a hang %s', async (name, requests, explanation) => {
    const { findings, text } = await reportOf(
      scenarioOf(requests, {}, { checks: ['serial-equivalence', { 'requests-answered': { grace: '1s' } }] }),
    );
    expect(findings).toMatchObject([{ title: `hang ${name}`, severity: 'error' }]);
    expect(text).toMatch(explanation);
  });

  test('requests that each wait for a second connection are a pool deadlock', async () => {
    const { findings, text } = await reportOf(
      scenarioOf(
        twice('POST /nested/1'),
        {},
        { checks: ['serial-equivalence', { 'requests-answered': { grace: '1s' } }] },
      ),
    );
    expect(findings).toMatchObject([{ title: 'pool deadlock in POST /nested/{id}', severity: 'error' }]);
    expect(text).toMatch(/has 2 connections to db.*select 2 … never returns/s);
  });

  test('a queue that is stuck shows the error that its worker swallows', async () => {
    const { text } = await reportOf({
      machines: {
        db: { service: 'postgres', init: inWebPackages('patterns/schema.sql') },
        worker: { run: inWebPackages('patterns/stuck-worker.js') },
      },
      duration: '3s',
      recovery: '2s',
      invariants: { 'the queue drains': { sql: 'select id from note', when: 'after-recovery' } },
    } as ScenarioValue);
    expect(text).toMatch(/insert into account.*ERROR 23505: duplicate\s+key.*; \d+ times from/s);
  });
});
