/** Faults that name a role. */
import { expect, test } from 'vitest';
import { runBuiltIn } from './built-in.ts';

async function machinesHitIn(settings: string, seed?: string): Promise<string[]> {
  const { record } = await runBuiltIn(
    `{ duration: 2s, recovery: 1s, workload: { rate: 5 }, readBack: none, ${settings} }`,
    seed,
  );
  return record!.faults.map(({ fault }) => ('targets' in fault ? String(fault.targets) : ''));
}

const pausing = (...targets: readonly string[]) =>
  `faults: [${targets.map((target, at) => `{ at: ${1000 + 10 * at}ms, for: 1ms, pause: ${target} }`)}]`;

test('the role of a protocol stands for one of its servers', async () => {
  expect(await machinesHitIn(`protocol: caching, ${pausing('store', 'cache')}`)).toEqual([
    's1',
    expect.stringMatching(/^n\d$/),
  ]);
});

test('so does a role that servers expose, and a primary counts as the leader', async () => {
  const faults = pausing('secondary', 'primaries', 'primary', 'leader', 'leader');
  const [secondary, primary, ...others] = await machinesHitIn(
    `protocol: replication/primary-secondary, nodes: 5, ${faults}`,
  );
  expect(others).toEqual([primary, primary, primary]);
  expect(secondary).not.toBe(primary);
});

test('the search keeps to the role that the nemesis names', async () => {
  const settings = 'protocol: caching, nemesis: { faults: [kill], targets: [store], every: 300ms }';
  expect(new Set(await machinesHitIn(settings, '2+events'))).toEqual(new Set(['s1']));
});

test('Byzantine faults can be kept to the same servers, which are under a third', async () => {
  const nemesis = '{ faults: [{ kind: byzantine, variants: [under-a-third] }], every: 300ms, lasts: 100ms }';
  expect(new Set(await machinesHitIn(`protocol: pbft, nodes: 7, nemesis: ${nemesis}`))).toEqual(
    new Set(['n1,n2']),
  );
});

test('a learner is the server that was added as one', async () => {
  const faults = '[{ at: 500ms, members: { addLearner: [n4] } }, { at: 1s, for: 1ms, pause: learner }]';
  expect((await machinesHitIn(`protocol: raft, nodes: 3, spares: 1, faults: ${faults}`)).at(-1)).toBe('n4');
});
