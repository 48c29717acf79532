/** A service that changes from commit to commit: new routes, and sweeps that are limited to some. */
import { execFileSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { hasPackages, inPackages, withoutPackages } from '../packages/installed.ts';
import { workplace } from './skerry.ts';

const { folder, write, skerry, reported } = workplace();

/** `/double` loses updates, which is an old race. */
const api = (sell: string, more = '') => `
import { readFile, writeFile } from 'node:fs/promises';
import { readFileSync, writeFileSync } from 'node:fs';
import express from 'express';

for (const name of ['stock', 'score']) writeFileSync(name, '5');
const app = express();
app.post('/sell', async (_, response) => {
  ${sell}
  response.end();
});
app.post('/restock', (_, response) => response.json(writeFileSync('stock', '7')));
app.post('/double', async (_, response) => {
  await writeFile('score', String(2 * Number(await readFile('score', 'utf8'))));
  response.end();
});
${more}app.listen(80);
`;
const atomic = "writeFileSync('stock', String(readFileSync('stock', 'utf8') - 1));";
const git = (...words: string[]) =>
  execFileSync(
    'git',
    ['-c', 'user.name=a', '-c', 'user.email=a@example.com', '-c', 'commit.gpgsign=false', ...words],
    { cwd: folder },
  );

describe.skipIf(!hasPackages)(`a service in a repository (${withoutPackages})`, () => {
  beforeAll(() => {
    symlinkSync(inPackages('node_modules'), join(folder, 'node_modules'));
    write('package.json', '{ "type": "module" }');
    write('api.js', api(atomic));
    write(
      'skerry.yaml',
      `{ schema: 1, name: shop, machines: { api: ./api.js }, workload: { model: self, target: 'http://api',
         requests: { sell: POST /sell, restock: POST /restock, double: POST /double } } }`,
    );
    for (const words of [
      ['init', '-q'],
      ['add', '.'],
      ['commit', '-qm', 'first'],
    ])
      git(...words);
  });

  test('a change to one handler collides it with the others, and leaves an old race between those alone', async () => {
    write('api.js', api(`response.status(201);\n  ${atomic}`));
    write('README.md', 'A shop.');
    const { code, error, report } = await reported('run', '--changed', 'HEAD');
    expect([code, error]).toEqual([0, expect.stringContaining('can affect 1 of 3 requests')]);
    expect(report.sweeps[0]!.routes!.rows.map(({ standing }) => standing)).toEqual([
      'requested',
      'skipped',
      'skipped',
    ]);
    expect(report.results.map(({ raceCoverage }) => raceCoverage?.collided.map(String).sort())).toEqual([
      ['double,sell', 'restock,sell', 'sell,sell'],
    ]);
  });

  test('a new route that nothing requests is inconclusive, even if the service dies of any other path', async () => {
    write(
      'api.js',
      api(
        atomic,
        "app.post('/coupon', (_, response) => {\n  response.end();\n});\napp.use(() => process.exit(1));\n",
      ),
    );
    write(
      'clean.yaml',
      '{ extends: ./skerry.yaml, schema: 1, name: clean, workload: { requests: { restock: null, double: null } } }',
    );
    git('add', 'clean.yaml');
    git('commit', '-qm', 'second');
    const { code, out } = await skerry(
      'run',
      'clean.yaml',
      '--changed',
      'HEAD',
      '--set',
      'workload.leftOut={ other: [/restock, /double] }',
    );
    expect(out).toMatch(/POST \/coupon may change data.*run skerry init clean\.yaml/s);
    expect(code).toBe(2);
  });

  test('a GET route that nothing requests is inconclusive if it writes', async () => {
    const reads = `app.get('/stock', (_, response) => response.json(readFileSync('stock', 'utf8')));
app.get('/reset/:id', async (_, response) => {
  response.end();
  await writeFile('stock', '5');
});
`;
    write('api.js', api(atomic, reads).replace(/app.post\('\/restock.*?\n\}\);/s, ''));
    const { code, report } = await reported(
      'run',
      'skerry.yaml',
      '--set',
      'workload.requests={ sell: POST /sell }',
    );
    expect([code, report.sweeps[0]!.reasons]).toMatchObject([
      2,
      [{ type: 'untested-routes', routes: ['GET /reset/{id}'] }],
    ]);
  });

  test('a change to the documentation selects nothing', async () => {
    write('api.js', api(atomic));
    const { code, out } = await skerry('run', '--changed', 'HEAD');
    expect([code, out]).toEqual([0, expect.stringContaining('covered: nothing')]);
  });

  test.each([
    [['--route', 'POST /sel'], /no request goes to "POST \/sel".*POST \/sell/s],
    [['--changed', 'nowhere'], /git does not know the revision "nowhere".*fetch-depth/s],
    [['--set', 'workload.leftOut={ why: [sell] }'], /"sell" is not a route/],
    [['--set', 'workload.routes=[sel]'], /no request goes to sel/],
  ])('%j is a mistake', async (words, message) => {
    const { code, error } = await skerry('run', ...words);
    expect([code, error]).toEqual([64, expect.stringMatching(message)]);
  });
});
