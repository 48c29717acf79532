/** A request that uses up the time of its event. None of these loops ends, so that no result depends on the speed of the machine. */
import { isBuiltin } from 'node:module';
import { expect, test } from 'vitest';
import { workplace } from '../../../test/cli/skerry.ts';
import { isRelease } from '../../../test/release.ts';

const { write, reported, skerry } = workplace();

function writeService(loop: string) {
  write(
    'api.cjs',
    `const fs = require('node:fs');
require('node:http').createServer(() => {
  ${loop}
}).listen(80);`,
  );
  write(
    'skerry.yaml',
    "{ schema: 1, name: long, machines: { api: ./api.cjs }, workload: { model: self, target: 'http://api', requests: { total: POST /totals } } }",
  );
}

function sweepWith(loop: string) {
  writeService(loop);
  return reported('run', '--bail', '--no-shrink', '--budget', 'event=1s');
}

async function expectLimit(loop: string) {
  const { code, report } = await sweepWith(loop);
  const reason = { type: 'long-event', limitMs: 1000, request: 'POST /totals', where: { line: 3 } };
  expect([code, report.sweeps]).toMatchObject([
    2,
    [{ stopped: 'bail', reasons: [{ first: { reasons: [reason] } }] }],
  ]);
}

async function expectEndlessLoop(loop: string) {
  const { code, report } = await sweepWith(loop);
  expect([code, report.results[0]!.violations]).toMatchObject([1, [{ check: 'no-livelock' }]]);
}

test('a request that keeps reading other files has reached a limit', () =>
  expectLimit("for (let row = 0; ; row += 1) fs.existsSync('/tmp/' + row);"));

test('so has one that only computes', () => expectLimit('for (let sum = 0; ; ) sum += 1;'));

test('one that keeps reading the same file is stuck', () =>
  expectEndlessLoop("fs.writeFileSync('/tmp/lock', 'held'); while (fs.readFileSync('/tmp/lock', 'utf8'));"));

// Statements are told apart as the reads of files are.
if (isRelease && isBuiltin('node:sqlite')) {
  const prepare = "const echo = new (require('node:sqlite').DatabaseSync)(':memory:').prepare('select ?');";
  test('a request that keeps sending other statements has reached a limit', () =>
    expectLimit(`${prepare} for (let row = 0; ; row += 1) echo.get(row);`));

  test('one that keeps sending the same statement is stuck', () =>
    expectEndlessLoop(`${prepare} while (echo.get(1));`));
}

test('skerry try names the limit, too', async () => {
  writeService("for (let row = 0; ; row += 1) fs.existsSync('/tmp/' + row);");
  const { out } = await skerry('try', 'POST /totals');
  expect(out.replaceAll(/\s+/g, ' ')).toMatch(/POST \/totals .*reached skerry's limit of 5s/);
});
