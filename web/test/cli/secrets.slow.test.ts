/** A key from an env file appears in no output, and its failure can still be replayed. */
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { failureIn, workplace } from '../../../test/cli/skerry.ts';

const { folder, write, skerry, reported } = workplace();

const api = `import { createServer } from 'node:http';
process.loadEnvFile('local.env');
let seats = 1;
createServer(async (request, response) => {
  if (seats === 0) return response.writeHead(409).end();
  console.log('paying with', process.env.PAY_KEY);
  await fetch('http://pay/charges?key=' + process.env.PAY_KEY, { method: 'POST' });
  seats = 0;
  response.writeHead(201).end(process.env.PAY_KEY);
}).listen(80);`;

/** All files that skerry has written, with what is compressed in them. */
function written(): string[] {
  const texts = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && entry.name !== 'local.env')
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), 'utf8'));
  const packed = texts.flatMap((text) => text.match(/H4sI[\w+/=]+/g) ?? []);
  expect(packed).not.toEqual([]);
  return [...texts, ...packed.map((text) => gunzipSync(Buffer.from(text, 'base64')).toString())];
}

test('a planted secret is masked everywhere, and a replay notices another env file', {
  timeout: 120_000,
}, async () => {
  write('package.json', '{}');
  write('api.mjs', api);
  write('local.env', 'PAY_KEY=not-a-real-key-CANARY-4242');
  write(
    'skerry.yaml',
    `schema: 1
name: seats
machines: { api: ./api.mjs, pay: { routes: { POST /charges: {} } } }
workload: { model: self, requests: { book: 'POST http://api/seat' } }`,
  );
  const files = ['github', 'markdown', 'junit', 'json', 'html'].flatMap((name) => [
    '--reporter',
    `${name}:out.${name}`,
  ]);
  const file = failureIn((await reported('run', '--bail', '--seeds', '1', ...files)).report);
  const replay = await skerry('replay', file, '--log', 'api', '--trace', 'trace.ndjson');
  expect(replay).toMatchObject({ code: 1, error: '', out: expect.stringContaining('(secret:PAY_KEY)') });
  const printed = [replay, await skerry('try', 'book'), await skerry('keep', file, 'seat')];
  expect([JSON.stringify(printed), ...written()].filter((text) => /CANARY|not-a-real/.test(text))).toEqual(
    [],
  );

  expect(readFileSync(join(folder, 'regressions/seat.yaml'), 'utf8')).not.toContain('machines:');

  write('local.env', 'PAY_KEY=another-key-1234');
  expect(await skerry('replay', file)).toMatchObject({
    code: 1,
    error: expect.stringContaining('local.env'),
  });
  write('api.mjs', api.replace(/process.loadEnvFile.*/, '').replace(/await fetch.*/, ''));
  rmSync(join(folder, 'local.env'));
  expect(await skerry('replay', file)).toMatchObject({ code: 2, out: expect.stringContaining('local.env') });
});
