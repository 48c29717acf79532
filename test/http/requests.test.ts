/** How requests are written, filled in and searched. */

import { describe, expect, test } from 'vitest';
import { catalogue } from '../../scenarios/catalogue.ts';
import { workloadIssues } from '../../sim/engine/scenario/notation/workload-model.ts';
import type { WorkloadSpec } from '../../sim/engine/scenario/scenario.ts';
import { CookieJar } from '../../sim/http/client/cookies.ts';
import type { Received } from '../../sim/http/messages.ts';
import { fill } from '../../sim/http/requests/fill.ts';
import type { RequestSettings, WrittenFlow } from '../../sim/http/requests/notation.ts';
import { planRequests } from '../../sim/http/requests/plan.ts';
import { find } from '../../sim/http/responses/captures.ts';
import { Memory } from '../../sim/http/workload/memory.ts';

describe('variables', () => {
  const sent = (request: string | WrittenFlow) => {
    const { flows } = planRequests({ target: 'http://api/', requests: { request } });
    return fill(flows[0]!.steps[0]!, { name: 'a/b c', count: 2, link: '/carts/1' }, 'http://api');
  };

  test('are escaped in URLs and forms, unless they are the whole URL', () => {
    expect(sent('GET /users/{{ name }}').url).toBe('http://api/users/a%2Fb%20c');
    expect(sent('GET {link}/items').url).toBe('http://api/carts/1/items');
    expect(sent({ request: 'POST /', form: { user: '{name}' } }).body).toBe('user=a%2Fb+c');
  });

  test.each<[string | WrittenFlow, string]>([
    [
      { request: 'POST /', json: { query: '{seats{count} seat(n: {count}){name}}' } },
      '{"query":"{seats{count} seat(n: 2){name}}"}',
    ],
    [
      'POST / {"query": "mutation {book(who: \\"{name}\\") {count}}"}',
      '{"query": "mutation {book(who: \\"a/b c\\") {count}}"}',
    ],
    [{ request: 'POST /', json: { query: '{name}' } }, '{"query":"a/b c"}'],
  ])('are told from the selections of GraphQL in %j', (request, body) => {
    expect(sent(request).body).toBe(body);
  });

  test('keep their types in JSON', () => {
    const json = { amount: '{count}', note: ['{count} for {name}'] };
    expect(sent({ request: 'POST /', json }).body).toBe('{"amount":2,"note":["2 for a/b c"]}');
    expect(sent('POST / {"a":{"b":{count}}}')).toMatchObject({
      body: '{"a":{"b":2}}',
      headers: { 'content-type': 'application/json' },
    });
  });
});

test.each([
  ['$.user.token', ['t']],
  ['items[1].id', [2]],
  ['jsonpath "$.items[*].id"', [1, 2]],
  ['$..id', [1, 2]],
  ['$.items[?@.id > 1].id', [2]],
  ['$.none[*].id', []],
  ['$.items[*].name', undefined],
  ['header Location', ['/a/1']],
  ['cookie sid', ['x=y']],
  ['regex "token":"(.)"', ['t']],
  ['header ETag', undefined],
])('the capture %s finds %j', (query, values) => {
  const body = { user: { token: 't' }, items: [{ id: 1 }, { id: 2 }], none: [] };
  const headers = new Headers({ location: '/a/1', 'set-cookie': 'sid=x=y; Path=/' });
  const response = { status: 200, headers, body, text: JSON.stringify(body), changesCookies: false };
  expect(find(query, response)?.map(({ value }) => value)).toEqual(values);
});

test('a reference finds its element in a list that has another order, and other ids', () => {
  const valueIn = (...lists: object[][]) => {
    const memory = new Memory();
    const answer = (body: object[]) => {
      const response = { headers: new Headers(), body, text: '' } as Received;
      memory.notes.set('list', { url: 'http://api/', isRead: true, response });
    };
    answer(lists[0]!);
    const item = memory.referenceTo('list', '$.0.id');
    answer(lists[1]!);
    return memory.valuesOf({ item })!.item;
  };
  const [tea, rice] = [{ name: 'tea' }, { name: 'rice' }];
  const first = [
    { id: 1, ...tea },
    { id: 2, ...rice },
  ];
  expect(
    valueIn(first, [
      { id: 3, ...rice },
      { id: 4, ...tea },
    ]),
  ).toBe(4);
  expect(
    valueIn(first, [
      { id: 3, name: 'green tea' },
      { id: 4, ...rice },
    ]),
  ).toBe(3);
});

test.each<[string | WrittenFlow, boolean]>([
  ['HEAD /', true],
  ['POST /', false],
  [{ request: 'POST /search', read: true }, true],
  [{ request: 'GET /next', read: false }, false],
  [{ request: 'POST /', json: { query: '{ seats { id } }' } }, true],
  [{ request: 'POST /', json: { query: '# all\nquery Q { posts(about: "} mutation") { id } }' } }, true],
  ['POST / {"query": "query { seat(number: {value}) }", "variables": {"n": {value}}}', true],
  [{ request: 'POST /', json: { query: 'mutation { book }' } }, false],
  [{ request: 'POST /', json: { query: 'fragment F on Seat { id } mutation { book { ...F } }' } }, false],
  [{ request: 'POST /searches', json: { query: '{key}' } }, false],
])('whether %j only reads: %s', (request, isRead) => {
  expect(planRequests({ requests: { request } }).flows[0]!.steps[0]!.isRead).toBe(isRead);
});

test('cookies are sent to their host and below their path, until they expire', () => {
  const jar = new CookieJar();
  for (const header of [
    'all=1; Path=/',
    'own=2',
    'brief=3; Path=/; Max-Age=1',
    'gone=4; Path=/',
    'gone=; Path=/; Expires=Thu, 01 Jan 1970 00:00:00 GMT',
  ]) {
    jar.store(header, new URL('http://api/admin/login'), 1000);
  }
  expect(jar.header(new URL('http://api/admin/users'), 1500)).toBe('all=1; own=2; brief=3');
  expect(jar.header(new URL('http://api/administrator'), 2000)).toBe('all=1');
  expect(jar.header(new URL('http://other/'), 1500)).toBe('');
});

test.each(['Max-Age=', 'Expires=0', 'Path=elsewhere'])(
  'the malformed attribute %s of a cookie is ignored',
  (attribute) => {
    const [jar, url] = [new CookieJar(), new URL('http://api/')];
    jar.store(`id=1; ${attribute}`, url, Date.UTC(2026, 0));
    expect(jar.header(url, Date.UTC(2026, 1))).toBe('id=1');
  },
);

const get = 'GET http://api/';

test.each<[string, RequestSettings & Partial<WorkloadSpec>, string]>([
  [
    'an unknown variable',
    { requests: { a: 'GET http://api/{seet}' }, variables: { seat: [1] } },
    'requests.a',
  ],
  [
    'a variable that is captured later',
    { setup: ['GET http://api/{id}'], requests: { a: { request: get, capture: { id: 'id' } } } },
    'setup.0',
  ],
  ['a variable that is built in', { requests: { a: get }, variables: { key: [1] } }, 'variables.key'],
  ['a path without a target', { requests: { a: [get, 'GET /'] } }, 'requests.a.1'],
  ['a target that is no machine', { target: 'http://localhost:3000', requests: { a: 'GET /' } }, 'target'],
  ['two bodies', { requests: { a: { request: 'POST http://api/ 1', json: 2 } } }, 'requests.a'],
  ['a result that is no path', { requests: { a: 'GET http://api/ -> items[' } }, 'requests.a'],
  ['a map without a request', { requests: { a: { weight: 2 } } }, 'requests.a'],
])('%s is reported where it is', (_, written, path) => {
  const spec = {
    type: 'http',
    clients: 1,
    rate: 1,
    keys: 1,
    options: {},
    ...written,
    settings: { ...written },
  };
  const issues = workloadIssues(spec, catalogue, ['api']);
  expect(issues.map((issue) => issue.path.join('.'))).toEqual([`workload.${path}`]);
});
