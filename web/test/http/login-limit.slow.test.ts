/** A service that allows fewer logins during the life of a token than there are clients. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { workplace } from '../../../test/cli/skerry.ts';

const { folder, write, skerry } = workplace('built');

const server = `import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
let nextLoginMs = 0;
createServer(({ url, headers }, response) => {
  if (url === '/login') {
    if (Date.now() < nextLoginMs) return response.writeHead(429, { 'retry-after': '60' }).end();
    nextLoginMs = Date.now() + 59_000;
    return response.writeHead(200, { token: Date.now() + 30_000 }).end();
  }
  if (headers.authorization < Date.now()) return response.writeHead(401).end();
  writeFileSync('light', 'on');
  response.end();
}).listen(80);`;

test('a sweep in which a client has no valid session does not pass', { timeout: 240_000 }, async () => {
  const workload = {
    model: 'self',
    clients: 2,
    target: 'http://api',
    headers: { authorization: '{token}' },
    login: [{ request: 'POST /login', capture: { token: 'header token' } }],
    requests: { light: 'POST /light' },
  };
  write('light.mjs', server);
  write('light.yaml', JSON.stringify({ machines: { api: { run: './light.mjs' } }, workload }));
  const { code } = await skerry('run', 'light.yaml', '--seeds', '1', '--reporter', 'json:report.json');
  expect(code).toBe(2);
  expect(readFileSync(join(folder, 'report.json'), 'utf8')).toContain('"web/locked-out"');
});
