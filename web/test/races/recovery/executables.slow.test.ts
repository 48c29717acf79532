/** Faults between the steps of executables, and what a report says about the steps that cannot be followed. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { goFixture, hasGo, withoutGo } from '../../../../test/programs/go/installed.ts';
import {
  canRunExecutables,
  compile,
  withoutExecutables,
} from '../../../../test/programs/linux/executables.ts';
import { copiesOf, fault, type Report, runOnly, sweepOf } from '../experiments.ts';

const hasRedis = spawnSync('redis-server', ['--version']).status === 0;
const fixture = (name: string) => fileURLToPath(new URL(`fixtures/${name}`, import.meta.url));

function shopWith(request: string, commandOf = (executable: string) => executable, machines = {}) {
  const run = compile(fixture('shop.c'), '-w');
  const requests = { [request]: `POST http://shop/${request}`, stock: 'GET http://depot/' };
  return {
    machines: { shop: { run: commandOf(run) }, depot: { run }, ...machines },
    workload: { model: 'self', clients: 1, requests },
  };
}

const titlesIn = ({ findings }: Report) => findings.map(({ title }) => title);
const unseenIn = ({ outcomes }: Report) =>
  outcomes
    .flatMap(({ missingFeatures = [] }) => missingFeatures)
    .flatMap(({ kind, name }) => (kind === 'unseen-steps' ? name : []));
const orderWith = (step: object) => ({
  kind: 'recovery',
  round: copiesOf('order', 1),
  reads: copiesOf('stock', 1),
  faults: [{ by: 'reset', when: 'before', caller: 'shop', callee: 'depot', nth: 1, ...step }],
});

describe.skipIf(!canRunExecutables)(`an executable (${withoutExecutables})`, () => {
  test('loses work if it never repeats a call, and the search finds that', async () => {
    const report = await sweepOf({ ...shopWith('order'), nemesis: { faults: ['partition', 'packet'] } });
    expect(titlesIn(report)).toEqual([expect.stringMatching(/^lost work/)]);
    expect(report.text).toContain('POST /ship');
    expect(unseenIn(report)).toEqual([]);
    expect(report.text).toContain('the depot is silent');
    expect(report.text).not.toContain('the call has not left');
  });

  test('passes if it repeats the call', async () => {
    const scenario = shopWith('order', (executable) => `${executable} --retry`);
    expect((await runOnly(orderWith({ step: 'POST /ship' }), scenario)).verdict).toBe('passed');
  });

  test.each([
    ['its connection is refused', { step: 'connect' }],
    ['its callee crashes', { by: 'callee-crash', step: 'POST /ship' }],
  ])('loses work if %s', async (_, step) => {
    expect(titlesIn(await runOnly(orderWith(step), shopWith('order')))).toEqual([
      expect.stringMatching(/^lost work/),
    ]);
  });

  test('can be killed between two changes to its files', async () => {
    const report = await runOnly(fault('pay', { by: 'kill', after: 3 }), shopWith('pay'));
    expect(titlesIn(report)).toEqual(['leftovers in shop/data']);
    expect(report.text).toContain('rename /data/draft /data/order.json');
  });

  test('can lose its power after its response', async () => {
    const report = await runOnly(fault('pay', { by: 'power-loss', on: 'response' }), shopWith('pay'));
    expect(report.verdict).toBe('failed');
  });

  test.skipIf(!hasRedis)('can be killed between two statements (skipped without redis-server)', async () => {
    const scenario = shopWith('count', undefined, { cache: { service: 'redis' } });
    const report = await runOnly(fault('count', { by: 'kill', after: 1 }), scenario);
    expect(titlesIn(report)).toEqual([expect.stringMatching(/^partial write/)]);
    expect(unseenIn(report)).toEqual([]);
  });
});

describe.skipIf(!canRunExecutables)(`the steps that cannot be followed (${withoutExecutables})`, () => {
  const inNode = () => fixture('own-protocol.js');
  test.each([
    ['a protocol of its own', 'tcp', undefined, 'messages of shop'],
    ['datagrams', 'udp', undefined, 'messages of shop'],
    ['a mapped file', 'map', undefined, '/data/stock'],
    ['a protocol of its own in Node', 'tcp', inNode, 'messages of shop'],
    ['datagrams from Node', 'udp', inNode, 'messages of shop'],
  ])('include %s', async (_, request, commandOf, name) => {
    const report = await runOnly(fault(request), shopWith(request, commandOf));
    expect(unseenIn(report)).toContainEqual(expect.stringContaining(name));
  });

  test.skipIf(!hasGo)(`include the requests of a Go package (${withoutGo})`, async () => {
    const report = await runOnly(fault('order'), {
      machines: { shop: { run: goFixture('store'), args: ['-address', ':80'] } },
      workload: { model: 'self', clients: 1, requests: { order: 'POST http://shop/order' } },
    });
    expect(unseenIn(report)).toEqual([expect.stringContaining('requests and calls of shop')]);
  });
});
