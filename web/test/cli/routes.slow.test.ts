/** A service that changes: new routes, and sweeps that are limited to some. */

import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { workplace } from '../../../test/cli/skerry.ts';
import { hasPackages, inPackages, withoutPackages } from '../../../test/packages/installed.ts';
import { resultsOf } from '../../races/results.ts';
import { testedRoutesOf } from '../../routes/tested-routes.ts';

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

describe.skipIf(!hasPackages)(`a service (${withoutPackages})`, () => {
  beforeAll(() => {
    symlinkSync(inPackages('node_modules'), join(folder, 'node_modules'));
    write('package.json', '{ "type": "module" }');
    write('api.js', api(atomic));
    write(
      'skerry.yaml',
      `{ schema: 1, name: shop, machines: { api: ./api.js }, workload: { model: self, target: 'http://api',
         requests: { sell: POST /sell, restock: POST /restock, double: POST /double } } }`,
    );
  });

  test('--route collides one route with the others, and leaves an old race between those alone', async () => {
    const { code, report } = await reported('run', '--route', 'POST /sell');
    expect(code).toBe(0);
    expect(testedRoutesOf(report.sweeps[0]!)!.rows.map(({ standing }) => standing)).toEqual([
      'requested',
      'skipped',
      'skipped',
    ]);
    expect(
      report.results.map((result) => resultsOf(result).raceCoverage?.collided.map(String).sort()),
    ).toEqual([['double,sell', 'restock,sell', 'sell,sell']]);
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
    const { code, out } = await skerry(
      'run',
      'clean.yaml',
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
      [{ type: 'web/untested-routes', routes: ['GET /reset/{id}'] }],
    ]);
  });

  test('an empty list of routes selects nothing', async () => {
    write('api.js', api(atomic));
    const { code, out } = await skerry('run', '--set', 'workload.routes=[]');
    expect([code, out]).toEqual([0, expect.stringContaining('covered: nothing')]);
  });

  test.each([
    [['--route', 'POST /sel'], /no request goes to "POST \/sel".*POST \/sell/s],
    [['--set', 'workload.leftOut={ why: [sell] }'], /"sell" is not a route/],
    [['--set', 'workload.routes=[sel]'], /no request goes to sel/],
  ])('%j is a mistake', async (words, message) => {
    const { code, error } = await skerry('run', ...words);
    expect([code, error]).toEqual([64, expect.stringMatching(message)]);
  });
});
