/** How a sweep is measured against the routes that its programs have. */

import { describe, expect, test } from 'vitest';
import { adviceFor } from '../../../reports/terminal/advice.ts';
import type { Scenario, Sweep } from '../../../sim/engine/index.ts';
import { unexecutedIn } from '../../../sim/sweep/pages/unexecuted.ts';
import { plugins } from '../../install.ts';
import type { WebFacts } from '../../races/unproven.ts';
import { reportPlugin } from '../../reports/plugin.ts';
import { routeLines, routeSummaries } from '../../reports/routes.ts';
import { testedRoutes, withRoutes } from '../../routes/table.ts';
import type { ServedRoute } from '../../routes/tested-routes.ts';
import { testedRoutesOf } from '../../routes/tested-routes.ts';
import { untestedRoutes } from '../../routes/untested.ts';
import { includesRouteOf } from '../../sweep/limit.ts';

const routeOf = (title: string): ServedRoute => {
  const [, method = '', path = '', operation, sameAs] = /^(\S+) (\S+)(?: \((\w+)\))?(?: = (.*))?$/.exec(
    title,
  )!;
  return {
    method,
    path,
    isWrite: method !== 'GET',
    ...(operation && { operation }),
    ...(sameAs && { sameAs }),
  };
};

const scenarioWith = (settings: object) =>
  ({
    machines: {
      api: { kind: 'program' },
      mail: { kind: 'program' },
      pay: { kind: 'mock' },
      lb: { kind: 'balancer', balancer: 'http://api' },
    },
    workload: { settings: { target: 'http://api', ...settings } },
    atLeast: { operations: 1, overlapping: [0, 1], faults: 0 },
  }) as unknown as Scenario;

function standingsOf(titles: readonly string[], settings: object, received: readonly string[] = []) {
  const exercised = { kinds: {}, received: received.map((title) => ({ entry: 'api', ...routeOf(title) })) };
  const { rows } = testedRoutes(scenarioWith(settings), { api: titles.map(routeOf) }, [{ exercised }]);
  return rows.map(({ standing }) => standing);
}

describe('the standing of a route', () => {
  test.each([
    [
      'a variable fills a parameter',
      ['PUT /a/{id}', 'POST /a/{id}'],
      { a: 'PUT /a/{key}?x=1' },
      ['requested', 'untested'],
    ],
    ['a literal value fills one', ['PUT /a/{id}'], { a: 'PUT /a/seven/' }, ['requested']],
    [
      'the most specific route gets a request',
      ['PUT /a/{id}', 'PUT /a/me'],
      { a: 'PUT /a/me' },
      ['untested', 'requested'],
    ],
    [
      'each step of a flow counts',
      ['PUT /a', 'PUT /b'],
      { a: ['PUT /a', 'PUT /b'] },
      ['requested', 'requested'],
    ],
    ['a request through a balancer counts', ['PUT /a'], { a: 'PUT http://lb/a' }, ['requested']],
    ['a request to a mock does not', ['PUT /a'], { a: 'PUT http://pay/a' }, ['untested']],
    [
      'a second mount is a duplicate',
      ['PUT /a', 'PUT /v1/a = PUT /a'],
      { a: 'PUT /v1/a' },
      ['duplicate', 'requested'],
    ],
    ['a renamed route is unknown', ['PUT /b'], { a: 'PUT /a' }, ['untested', 'unknown']],
    [
      'each operation of GraphQL is a route',
      ['POST /gql (add)', 'POST /gql (addAll)'],
      { a: { request: 'POST /gql', json: { query: 'mutation {\nadd(n: 1) }' } } },
      ['requested', 'untested'],
    ],
  ])('%s', (_, titles, requests, standings) => expect(standingsOf(titles, { requests })).toEqual(standings));

  test('logins and webhooks request routes, too', () => {
    expect(
      standingsOf(['POST /login', 'POST /hooks/{id}'], { login: ['POST /login'] }, ['POST /hooks/7']),
    ).toEqual(['set-up', 'called']);
  });

  test('leftOut names routes by patterns, in which a parameter is no wildcard', () => {
    const titles = [
      'POST /admin',
      'PUT /admin/a/b',
      'PUT /administer',
      'DELETE /u/{id}',
      'DELETE /u/me',
      'PUT /u/{id}',
    ];
    expect(
      standingsOf(titles, { leftOut: { why: ['/admin/*', 'DELETE /u/:user'] } })
        .map((standing) => standing[0])
        .join(''),
    ).toBe('lluluu');
  });

  test.each([['b'], ['PUT /b/:id'], ['/b/*']])('%s limits a sweep', (entry) => {
    const requests = { a: 'PUT /a', b: 'PUT /b/{key}' };
    expect(standingsOf(['PUT /a', 'PUT /b/{id}'], { requests, routes: [entry] })).toEqual([
      'skipped',
      'requested',
    ]);
  });

  test('a limited sweep can only miss the accepted findings of its own routes', () => {
    const scenario = scenarioWith({ requests: { a: 'PUT /a/{key}', b: 'PUT /b' }, routes: ['a'] });
    const entries = [{ routes: ['PUT /b', 'PUT /a/{id}'] }, { routes: ['PUT /b'] }, {}];
    expect(entries.map((entry) => includesRouteOf(entry, scenario))).toEqual([true, false, false]);
  });

  test('two programs may have the same route', () => {
    const listed = { api: [routeOf('PUT /a')], mail: [routeOf('PUT /a')] };
    const { rows } = testedRoutes(scenarioWith({ requests: { a: 'PUT http://mail/a' } }), listed, []);
    expect(rows.map(({ program, title, standing }) => `${program}: ${title} ${standing}`)).toEqual([
      'api: PUT /a untested',
      'mail: PUT /a requested',
    ]);
  });
});

describe('a pass', () => {
  const raceCoverage = {
    writes: { a: true },
    collided: [['a', 'a']],
    injected: { a: [{ by: 'kill', on: 'db/item', after: 1 }] },
  };
  const outcomes = [{ methodResults: { raceCoverage }, exercised: { kinds: { a: { succeeded: 1 } } } }];
  const passed = {
    file: 'api.yaml',
    outcomes,
    verdict: 'passed',
    expected: true,
    reasons: [],
  } as unknown as Sweep;
  const judged = (titles: readonly string[], settings = {}, sweep = passed) => {
    const scenario = scenarioWith({ requests: { a: 'PUT /a' }, ...settings });
    const routes = testedRoutes(scenario, { api: titles.map(routeOf) }, sweep.outcomes);
    const facts: WebFacts = { untestedRoutes: untestedRoutes(scenario, sweep.outcomes, routes) };
    const reasons = [...plugins[0]!.untested!(sweep.outcomes, facts), ...sweep.reasons];
    const verdict = reasons.length > 0 ? 'inconclusive' : 'passed';
    return { scenario, sweep: withRoutes({ ...sweep, reasons, verdict }, routes) };
  };

  test.each([[undefined], [['*']]])(
    'is inconclusive while a route that writes is untested (routes: %j)',
    (routes) => {
      const result = judged(['PUT /a', 'PUT /b', 'GET /c'], { routes });
      expect(result.sweep).toMatchObject({
        verdict: 'inconclusive',
        reasons: [{ type: 'web/untested-routes', routes: ['PUT /b'] }],
      });
      expect(adviceFor({ ...result, plugins: [reportPlugin] } as never).join()).toMatch(
        /run skerry init api\.yaml.*leftOut.*'PUT \/b'.*routes: some/,
      );
    },
  );

  test.each([['some'], [['a']]])('only lists that route with routes: %j', (routes) => {
    const { sweep } = judged(['PUT /a', 'GET /c', 'PUT /b'], { routes });
    expect([sweep.verdict, routeLines(testedRoutesOf(sweep))]).toEqual([
      'passed',
      ['not requested: PUT /b, GET /c'],
    ]);
  });

  test('counts a requested GET route as a write once it has changed something', () => {
    const { sweep } = judged(['GET /a', 'GET /b'], { requests: { a: 'GET /a', b: 'GET /b' } });
    expect(testedRoutesOf(sweep)!.rows.map(({ isWrite }) => isWrite)).toEqual([true, false]);
  });

  test('names a route that writes and is only sent to log in', () => {
    const { sweep } = judged(['PUT /a', 'POST /login'], { login: ['POST /login'] });
    expect([sweep.verdict, routeLines(testedRoutesOf(sweep))]).toEqual([
      'passed',
      [expect.stringMatching(/only sent by.*: POST \/login$/)],
    ]);
  });

  test('says if the routes cannot be listed', () => {
    const { sweep } = judged([]);
    expect([sweep.verdict, routeLines(testedRoutesOf(sweep))]).toEqual([
      'passed',
      [expect.stringContaining('routes of api cannot be listed')],
    ]);
  });

  test('blames a renamed route for a request that never succeeds', () => {
    const reasons = [{ type: 'never-succeeded', f: 'a', attempts: 1, isAfterFaults: false }] as const;
    const result = judged(['GET /b'], {}, { ...passed, verdict: 'inconclusive', reasons });
    expect(adviceFor({ ...result, plugins: [reportPlugin] } as never)).toEqual([
      expect.stringContaining('If a route was renamed'),
    ]);
  });

  test('has a row for each route on its page', () => {
    expect(routeSummaries(judged(['PUT /a', 'PUT /b']) as never)).toMatchObject([
      { title: 'PUT /a', result: 'worked', rivals: ['PUT /a'], faults: ['crashed after db/item'] },
      { title: 'PUT /b', result: 'untested', rivals: [], faults: [] },
    ]);
  });

  const stopped = { remaining: { stage: 'once', faults: 3 } };
  test.each([
    ['some steps', [stopped]],
    ['some steps', [{ isCutShort: true }]],
    ['some steps', [{}, { ...stopped, variant: 'declined' }]],
    ['each step', [stopped, {}]],
    ['each step', [{ remaining: { stage: 'twice', faults: 3 } }]],
  ])('says that it has broken %s after the searches %j', (steps, tables) => {
    const endStates = tables.map((table) => ({
      request: 'a',
      runs: { once: 1, twice: 0, paired: 0 },
      ...table,
    }));
    const sweep = { ...judged(['PUT /a']).sweep, outcomes: [{ methodResults: { endStates } }] };
    expect(routeSummaries({ sweep } as never)[0]!.faults).toEqual([expect.stringContaining(steps)]);
  });

  test('shows the lines that never ran, each run of them with the line before it', () => {
    const file = { file: 'a.js', lines: [1, 2, 4, 5, 9], faultFree: [1], faults: [5] };
    const [{ count, excerpts }] = unexecutedIn([file], () => [...'abcdefghi'].join('\n')) as [
      ReturnType<typeof unexecutedIn>[0],
    ];
    const shown = excerpts.map((lines) =>
      lines.map(({ text, hasRun }) => (hasRun ? text : text.toUpperCase())).join(''),
    );
    expect([count, shown]).toEqual([3, ['aBcD', 'hI']]);
  });
});
