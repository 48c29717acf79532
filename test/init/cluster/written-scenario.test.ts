import { expect, test } from 'vitest';
import { clientLines } from '../../../sim/init/cluster/scenario-text.ts';
import { workloadOfCluster } from '../../../sim/init/cluster/written-scenario.ts';
import { inProject } from '../projects.ts';

const nodes = 'machines: { a: ./a.js, b: ./a.js }';

test.each([
  [`${nodes}\nworkload: { model: kv }`, 'blank'],
  [`${nodes}\nworkload: { model: kv, requests: { get: 'GET /TODO/{key}' } }`, 'blank'],
  [`# How do the nodes start?\n${nodes}\nworkload: { type: TODO, run: TODO }`, 'blank'],
  ["machines: { a: { run: ./a.js, count: 3, args: ['{peers}'] } }", 'blank'],
  [`${nodes}\nworkload: { model: kv, requests: { get: 'GET /{key}' } }`, 'requests'],
  [`${nodes}\nworkload: { type: transfer, run: TODO }`, 'client'],
  [`${nodes}\nworkload: { type: mutex }`, 'functions'],
  [nodes, undefined],
  [`{ ${nodes}, workload: { model: kv } }`, undefined],
  [`${nodes}\nworkload: { model: self, requests: { list: GET / } }`, undefined],
  ['protocol: raft', undefined],
])('the workload of %j is %s', async (text, expected) => {
  expect(await inProject({}, () => workloadOfCluster(text)?.is)).toBe(expected);
});

test.each([
  [{ lease: '10s' }, true],
  [{ lease: '10s', hold: '15s' }, false],
  [{ expires: false }, false],
])('a lock with %j gets the advice about renewed leases: %s', (options, isAdvised) => {
  expect(
    clientLines({ type: 'mutex', ...options }, undefined)
      .join()
      .includes('add a hold'),
  ).toBe(isAdvised);
});
