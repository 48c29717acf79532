/** The service that the guide composes of protocols: in the simulator, and unchanged on real sockets. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, expect, test } from 'vitest';
import { isRelease } from '../release.ts';
import { Cluster } from './cluster.ts';
import { workplace } from './skerry.ts';

const place = workplace('built');
const scenario = (name: string) =>
  fileURLToPath(new URL(`../../scenarios/programs/${name}.yaml`, import.meta.url));

let cluster: Cluster | undefined;
afterEach(() => cluster?.end());

// `test/zoo/pins.slow.test.ts` catches its twin, which trusts its locks.
test('it passes under the default nemesis, and says that no client has read its cache directly', async () => {
  const { code, out } = await place.skerry('run', scenario('devices'), '--seeds', isRelease ? '4' : '2');
  expect(code, out).toBe(0);
  expect(out).toContain('fresh-as-promised had nothing to judge');
});

test('it runs on real sockets', async () => {
  const ids = ['locks-n1', 'cache-n1', 'cache-s1', 'workers-w1', 'workers-w2'];
  cluster = await Cluster.start(place, scenario('devices'), ids);
  const { code } = await place.skerry(
    ...['cluster', 'drive', scenario('devices'), '--servers', cluster.servers, '--workload', 'readings'],
    ...['--operations', '200', '--set', 'rate=50', '--history', 'readings.jsonl'],
  );
  const numbers = readFileSync(join(place.folder, 'readings.jsonl'), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
    .filter(({ f, type }) => f === 'report' && type === 'ok')
    .map(({ key, value }) => `${key} ${value}`);
  expect(code).toBe(0);
  expect(numbers.length).toBeGreaterThan(20);
  expect(numbers).toEqual([...new Set(numbers)]);
  expect(numbers).toContainEqual(expect.stringMatching(/ 2$/));
});
