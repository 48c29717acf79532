/** A fix of one bug may uncover another, which violates the same check with the same seed. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { forRelease } from '../release.ts';
import { failureIn, readOnlyStore, scenario, workplace } from './skerry.ts';

const { folder, write, skerry, reported } = workplace();

/** It never syncs its log, and `get` may not wait until that is loaded. */
const store = (beforeGet: string) => `
import { appendFileSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
const values = new Map();
const loaded = sleep(1000).then(() => {
  const log = readFileSync('log', { encoding: 'utf8', flag: 'a+' });
  for (const [, key, value] of log.matchAll(/<([\\w-]+) (\\d+)>/g)) values.set(key, value);
});
export async function put(key, value) {
  await loaded;
  appendFileSync('log', '<' + key + ' ' + value + '>');
  values.set(key, value);
}
export async function get(key) {
  ${beforeGet}
  return values.get(key);
}`;

write(
  'examples/store/skerry.yaml',
  `machines: { store: ./store.mjs }
workload: { type: kv, clients: 1, rate: 5 }
duration: 3s
nemesis: { faults: [pause] }
readBack: power-failure`,
);
const read = (path: string) => readFileSync(join(folder, path), 'utf8');
const faultsIn = (path: string) => JSON.parse(read(path)).shrunk.violations[0].cause.faults;

test('the second bug is told from the first, and gets a file of its own', { timeout: 120_000 }, async () => {
  write('examples/store/store.mjs', store(''));
  // The scenario is named as its heading names it.
  const first = failureIn((await reported('run', 'store/skerry', '--seed', '1')).report);
  const saved = read(first);
  expect(faultsIn(first)).toEqual(['crash']);

  write('examples/store/store.mjs', store('await loaded;'));
  const { code, out } = await skerry('replay', first);
  expect([code, out]).toEqual([1, expect.stringMatching(/no longer happens.*but here is a different one/)]);
  const [, second] = /replay: skerry replay (\S+)/.exec(out)!;
  expect(faultsIn(second!)).toEqual(['crash', 'power loss']);

  const swept = await reported('run', 'store/skerry', '--seed', '1', '--no-shrink');
  expect(failureIn(swept.report)).not.toBe(first);
  expect(read(first)).toBe(saved);

  // Only the probes of other timings, and the original run, read often enough to meet this third bug.
  write(
    'examples/store/store.mjs',
    store('await loaded; if ((values.reads = (values.reads ?? 0) + 1) > 1) return undefined;'),
  );
  expect((await skerry('replay', first, '--shrink', '--shrink-events', '1')).out).toMatch(
    /cannot tell .* even without the faults/,
  );
});

test('the original run repeats, although a regression test would add probes to it', async () => {
  write(
    'unprobed.yaml',
    'protocol: zoo/multi-primary-last-received-wins\nworkload: { type: kv, cas: 0, deletes: 0 }\nchecks: [linearizable]',
  );
  const file = failureIn((await reported('run', 'unprobed.yaml', '--bail', '--no-shrink')).report);
  const { code, out } = await skerry('replay', file, '--no-shrink');
  expect([code, out]).toEqual([1, expect.stringMatching(/^✗/)]);
});

describe('after a change to a store whose failure has been saved', { timeout: 120_000 }, () => {
  const change = (answer: string) => write('answers.mjs', readOnlyStore(answer));
  async function saved(...options: string[]): Promise<string> {
    change('7');
    write('answers.yaml', scenario('./answers.mjs', { nodes: '1' }));
    const { report } = await reported(
      'run',
      'answers.yaml',
      '--seed',
      String(1 + options.length),
      ...options,
    );
    return failureIn(report);
  }

  test('a pass of a run that was never shrunk is inconclusive', async () => {
    const file = await saved('--no-shrink');
    change('null');
    const { code, out } = await skerry('replay', file);
    expect([code, out]).toEqual([2, expect.stringMatching(/^\?.*cannot tell/s)]);
  });

  test.each<[string[]]>([[[]], ...forRelease<[string[]]>([['--no-shrink']])])(
    'an earlier failure hides it, and gets its own file (%j)',
    async (options) => {
      const file = await saved();
      const before = read(file);
      change('host.missing()');
      const { code, out } = await skerry('replay', file, ...options);
      expect([code, out]).toEqual([1, expect.stringMatching(/cannot tell .* may hide the saved one/)]);
      const [, own] = /replay: skerry replay (\S+)/.exec(out)!;
      expect([JSON.parse(read(own!)).violations[0].check, read(file)]).toEqual(['no-uncaught-error', before]);
      expect(await skerry('replay', own!)).toMatchObject({
        code: 1,
        out: expect.stringMatching(/not fixed/),
      });
      expect((await skerry('keep', file, `hidden-${options.length}`)).error).toMatch(/may not be fixed/);
    },
  );
});

test('a fix has a green heading, even if only other timings have anything to judge', {
  timeout: 120_000,
}, async () => {
  const kept = (await skerry('keep', 'zoo/raft-acknowledges-unsynced', 'unsynced')).out.trim();
  write(kept, read(kept).replace(/protocol: .*/, 'protocol: raft'));
  const { code, out } = await skerry('replay', kept);
  expect([code, out]).toEqual([0, expect.stringMatching(/^✓.* fixed: /s)]);
});

test('a fix that starts a sync, but does not wait for it, is not called a fix', {
  timeout: 120_000,
}, async () => {
  const store = (sync: string) => `
    import { fsyncSync, openSync } from 'node:fs';
    import { open } from 'node:fs/promises';
    import { setTimeout as sleep } from 'node:timers/promises';
    const values = new Map();
    const opened = open('log', 'a+').then(async (log) => {
      fsyncSync(openSync('.', 'r'));
      for (const [, key, value] of (await log.readFile('utf8')).matchAll(/<([\\w-]+) (\\d+)>/g)) values.set(key, value);
      return log;
    });
    export async function put(key, value) {
      const log = await opened;
      await log.appendFile('<' + key + ' ' + value + '>');
      ${sync}
      values.set(key, value);
      await sleep(10);
    }
    export const get = (key) => opened.then(() => values.get(key));`;
  const file = write(
    'syncs/skerry.yaml',
    'machines: { store: ./store.mjs }\nworkload: { type: kv, clients: 1 }\nnemesis: { faults: [kill] }',
  );
  write('syncs/store.mjs', store(''));
  const failure = failureIn((await reported('run', file, '--bail')).report);
  write('syncs/store.mjs', store('void log.sync();'));
  expect((await skerry('replay', failure, '--no-shrink')).out).toContain('  not fixed');
  write('syncs/store.mjs', store('await log.sync();'));
  expect((await skerry('replay', failure, '--no-shrink')).out).toContain('  fixed');
});
