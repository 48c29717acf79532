/** `skerry try`. */
import { expect, test } from 'vitest';
import { workplace } from '../../../test/cli/skerry.ts';

const { write, skerry } = workplace();

write('package.json', '{}');
write(
  'api.js',
  `if (!process.env.SHOP_NAME) { console.log('starting'); throw new Error('SHOP_NAME is required'); }
  require('http').createServer(({ method, url, headers }, response) => {
    if (url === '/login') return response.end('{"token":"t"}');
    if (url === '/doubt') return response.end('{"ok":false}');
    if (url === '/crash') throw new Error('boom');
    if (headers.authorization !== 'Bearer t') return console.error('a stranger'), response.writeHead(401).end('who?');
    if (method === 'POST') require('fs').writeFileSync('item', url);
    console.log(method, url);
    response.end('{"id":7}');
  }).listen(8080);`,
);
const machines = 'machines: { api: { run: ./api.js, env: { SHOP_NAME: a } } }';
write(
  'skerry.yaml',
  `extends: ./skerry.learnt.yaml
${machines}
workload:
  headers: { authorization: 'Bearer {token}' }
  login: [{ request: POST /login, capture: { token: $.token } }]
  requests:
    list: { request: GET /items, capture: { item: $.id } }
    add-part: { request: 'POST /items/{item}/parts', capture: { part: $.id } }
    add: { request: POST /items, capture: { item: $.id } }`,
);

test('finds the port, signs in, and first sends the writes that capture the variables of a request', async () => {
  const { code, out } = await skerry(
    'try',
    'GET /parts/{part}',
    '{ request: PUT /a, json: { b: 1 } }',
    'add',
    '--reporter',
    'json',
  );
  const { ok, target, requests } = JSON.parse(out);
  expect([code, ok, target]).toEqual([0, true, 'http://api:8080']);
  expect(requests).toMatchObject([
    { name: 'add', neededFor: 'item', captured: { item: 7 } },
    { name: 'add-part', neededFor: 'part' },
    { response: { status: 200, body: { id: 7 } }, printed: [{ line: 'GET /parts/7' }] },
    { request: { body: { b: 1 } }, statements: [] },
    { name: 'add', respondedAt: { line: 9 } },
  ]);
  expect(requests.at(-1).statements[0]).toMatchObject({ store: 'file', where: { file: 'api.js', line: 7 } });
});

test('needs only machines, goes on after a refusal, and shows a crash', async () => {
  const { code, out } = await skerry(
    'try',
    write('bare.yaml', machines),
    'GET /items',
    'POST /doubt',
    'GET /crash',
    'GET /later',
  );
  expect(out).toContain('✗ GET /items\n    │ a stranger\n  → 401 who?  api.js:6');
  expect(out).toContain('✗ POST /doubt');
  expect(out).toMatch(/✗ api did not catch Error: boom.*api\.js:5.*not sent: GET \/later/s);
  expect(code).toBe(1);
});

test('shows the step at which the set-up fails', async () => {
  const { code, out } = await skerry(
    'try',
    write('set-up.yaml', `${machines}\nworkload: { setup: [POST /users] }`),
  );
  expect(out).toMatch(
    /the set-up has failed\n {2}set-up.yaml:2:\d+: POST \S+users got 401 who\?.*│ a stranger/s,
  );
  expect(code).toBe(2);
});

test('shows why the program does not start', async () => {
  const { code, out } = await skerry('try', write('unset.yaml', 'machines: { api: ./api.js }'), 'GET /');
  expect(out).toMatch(/did not start.*│ starting.*SHOP_NAME is required.*Add it to machines.api.env/s);
  expect(code).toBe(2);
});

test('suggests the name of a request', async () => {
  expect(await skerry('try', 'add-prat')).toMatchObject({
    code: 64,
    error: expect.stringContaining('"add-part"'),
  });
});
