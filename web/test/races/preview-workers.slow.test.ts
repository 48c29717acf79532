/** With two workers, the preview runs beside the first part. Which of them ends first must not matter. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { JsonReport } from '../../../reports/index.ts';
import { workplace } from '../../../test/cli/skerry.ts';

const { folder, write, skerry } = workplace();

const server = `import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
await writeFile('stock', '0');
createServer(async ({ method }, response) => {
  if (method === 'POST') await writeFile('stock', String(Number(await readFile('stock')) + 1));
  response.end();
}).listen(80);`;

async function resultWith(jobs: string) {
  await skerry(
    'run',
    'stock.yaml',
    '--seeds',
    '1',
    '--no-shrink',
    '--jobs',
    jobs,
    '--reporter',
    'json:report.json',
  );
  const { results, findings }: JsonReport = JSON.parse(
    readFileSync(join(folder, 'report.json'), 'utf8'),
    (key, value) => (key === 'wallMs' ? 0 : value),
  );
  return { results, findings };
}

test('one worker and two have the same findings', { timeout: 240_000 }, async () => {
  const pages = Array.from({ length: 10 }, (_, at) => [`page${at}`, `GET /pages/${at}`]);
  const workload = {
    model: 'self',
    target: 'http://api',
    routes: ['deliver'],
    requests: { deliver: 'POST /deliver', ...Object.fromEntries(pages) },
  };
  write('stock.mjs', server);
  write(
    'stock.yaml',
    JSON.stringify({ schema: 1, name: 'stock', machines: { api: './stock.mjs' }, workload }),
  );
  const alone = await resultWith('1');
  expect(alone.results[0]).toMatchObject({ seed: 'preview', verdict: 'failed' });
  expect(await resultWith('2')).toEqual(alone);
});
