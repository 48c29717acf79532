/** A pinned seed that no longer fails makes no command miss a known bug. */
import { expect, test } from 'vitest';
import { workplace } from './skerry.ts';

const { write, skerry } = workplace();

test('run and replay search on, unless the seeds are given', async () => {
  // Without faults, the bug cannot show. A regression test runs nothing but its pin by default.
  write(
    'stale.yaml',
    'extends: faults/kill-lose-all\nregression: linearizable\nseeds: [1+fault-free]\nexpect: failed\n' +
      'duration: 3s\n',
  );
  expect((await skerry('run', 'stale.yaml', '--seed', '1+fault-free')).code).toBe(1);
  expect((await skerry('run', 'stale.yaml')).code).toBe(0);
  expect((await skerry('replay', 'stale.yaml', '--no-shrink')).code).toBe(1);
});
