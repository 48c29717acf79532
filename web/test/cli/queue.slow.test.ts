import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, test } from 'vitest';
import { hasRedis, startRedis, timelessReport, url } from '../../../test/cli/queue.ts';
import { workplace } from '../../../test/cli/skerry.ts';
import { isRelease } from '../../../test/release.ts';

const { folder, start } = workplace();
const reportIn = (name: string) => timelessReport(join(folder, name));

describe.skipIf(!hasRedis)('a queue (skipped without redis-server)', { timeout: 120_000 }, () => {
  beforeAll(() => startRedis(folder));

  test('the parts of an agenda give the same findings as without a queue', async () => {
    const command = [
      'run',
      fileURLToPath(new URL('../../scenarios/programs/lost-update/bug.yaml', import.meta.url)),
      '--set',
      'expect=passed',
      ...(isRelease ? [] : ['--set', 'workload.rounds=1', '--no-shrink']),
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
