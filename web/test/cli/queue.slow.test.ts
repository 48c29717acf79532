import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, test } from 'vitest';
import { hasRedis, startRedis, timelessReport, url } from '../../../test/cli/queue.ts';
import { workplace } from '../../../test/cli/skerry.ts';
import { isRelease } from '../../../test/release.ts';

const { folder, write, start } = workplace();
const reportIn = (name: string) => timelessReport(join(folder, name));

/** Both lose an update. The queue carries their results alike, but the small one needs far fewer experiments. */
const replicated = fileURLToPath(new URL('../../scenarios/programs/lost-update/bug.yaml', import.meta.url));
const small = write(
  'stock.yaml',
  'machines: { api: ./stock.mjs }\nworkload: { model: self, requests: { deliver: POST http://api/ } }',
);
write(
  'stock.mjs',
  `import { readFile, writeFile } from 'node:fs/promises';
  import { createServer } from 'node:http';
  await writeFile('stock', '0');
  createServer(async (_, response) => {
    await writeFile('stock', String(Number(await readFile('stock')) + 1));
    response.end();
  }).listen(80);`,
);

describe.skipIf(!hasRedis)('a queue (skipped without redis-server)', { timeout: 120_000 }, () => {
  beforeAll(() => startRedis(folder));

  test('the parts of an agenda give the same findings as without a queue', async () => {
    const command = [
      'run',
      isRelease ? replicated : small,
      '--set',
      'expect=passed',
      ...(isRelease ? [] : ['--no-shrink']),
      '--seeds',
      '1',
      '--reporter',
    ];
    const worker = start(['cluster', 'work', url, '--jobs', '1']);
    const { code } = await start([...command, 'json:races.json', '--queue', url]).ended;
    worker.child.kill('SIGTERM');
    await worker.ended;
    await start([...command, 'json:races-alone.json']).ended;
    expect(code).toBe(1);
    expect(reportIn('races.json')).toEqual(reportIn('races-alone.json'));
  });
});
