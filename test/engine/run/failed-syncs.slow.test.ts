/** By default, the syncs of protocols and objects may fail. Stopping after that is no finding, but acknowledging the write is. */
import { expect, test } from 'vitest';
import { storeContract } from '../../../protocols/contracts/index.ts';
import type { Disk, Host } from '../../../protocols/host.ts';
import type { Sim } from '../../../sim/testing/simulate/types.ts';
import { check } from '../../results.ts';
import { failure, Lab } from '../../testing/simulate/lab.ts';

/** Each write gets a file with its number, key and value in the name. It counts once the one byte of that file is on the disk. */
async function storeOn(disk: Disk, ignoresErrors: boolean) {
  const [values, files] = [new Map<string, number>(), (await disk.list()).toSorted()];
  for (const file of files) {
    const [, key, value] = file.split('.');
    await disk.sync(file);
    if ((await disk.read(file, 0, 1))[0] === 1) values.set(key!, Number(value));
  }
  await disk.syncNames();
  let [queue, failed]: [Promise<unknown>, unknown] = [Promise.resolve(), undefined];
  const put = async (key: string, value: number) => {
    if (failed) throw failed;
    if (files.some((file) => file.endsWith(`.${key}.${value}`)))
      throw new Error('this is the copy of a request');
    const file = `${1_000_000 + files.length}.${key}.${value}`;
    files.push(file);
    await disk.write(file, 0, Uint8Array.of(1));
    await disk.sync(file).catch((error) => {
      if (ignoresErrors) return;
      failed = error;
      throw error;
    });
    await disk.syncNames();
    values.set(key, value);
  };
  return {
    get: (key: string) => values.get(key) || null,
    put(key: string, value: number) {
      queue = queue.then(
        () => put(key, value),
        () => put(key, value),
      );
      return queue.then(() => {});
    },
  };
}

test('a protocol', async () => {
  const sweep = (ignoresErrors: boolean) => {
    const server = async (host: Host) => {
      const store = await storeOn(host.disk, ignoresErrors);
      host.on('get', ({ key }) => store.get(key));
      host.on('put', ({ key, value }) => store.put(key, value).catch(() => new Promise(() => {})));
    };
    const call = { timeoutMs: 500 };
    const protocol = {
      name: 'one-disk',
      about: '',
      options: {},
      assumes: { allServers: true },
      roles: { server: { prefix: 'n', count: 1, countMax: 1, program: () => server } },
      clients: storeContract.clients((host) => ({
        get: (key) => host.call('n1', 'get', { key }, call),
        put: async (key, value) => void (await host.call('n1', 'put', { key, value }, call)),
      })),
    };
    const scenario = {
      protocol,
      nemesis: { every: '200ms', lasts: '100ms' },
      duration: '3s',
    };
    return check(scenario, { seeds: 12, shrink: false, bail: true });
  };
  const correct = await sweep(false);
  expect(correct.text).toBe('');
  expect(correct.outcomes.flatMap(({ faultVariants }) => faultVariants)).toContain('failed-sync');
  expect((await sweep(true)).verdict).toBe('failed');
});

const objects = (ignoresErrors: boolean) => (sim: Sim) =>
  sim.machines('db', 1, ({ disk }) => storeOn(disk, ignoresErrors));

const body = (ignoresErrors: boolean) => async (sim: Sim) => {
  const [db] = await objects(ignoresErrors)(sim);
  const stored: string[] = [];
  for (const key of ['a', 'b', 'c'])
    await db.put(key, 7).then(
      () => stored.push(key),
      () => {},
    );
  await sim.eventually(async () => {
    for (const key of stored) expect(await db.get(key)).toBe(7);
  });
};

test.each([
  ['a body', {}, body],
  ['a workload', { workload: 'kv', seeds: 30 }, objects],
] as const)('%s', async (_, options, system) => {
  const lab = new Lab();
  await lab.simulate(options, system(false));
  expect(lab.annotations.join()).toContain('failed syncs');
  expect((await failure(options, system(true))).message).toContain('fail syncs');
});
