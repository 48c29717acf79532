import { expect, test } from 'vitest';
import type { Host } from '../../../protocols/host.ts';
import { defineInvariant, type Protocol } from '../../../sim/main.ts';
import { loadInput } from '../../load.ts';
import { check, checkBody } from '../../results.ts';

const protocol: Protocol = {
  name: 'silent',
  about: 'Servers that work by themselves.',
  guarantee: 'None.',
  options: {},
  roles: { server: { prefix: 'n', count: 2, program: () => (host: Host) => host.expose(() => ({})) } },
  clients: {},
};

test.each([
  ['passed', undefined],
  ['failed', { message: 'it is wrong', about: { hosts: ['n1'] } }],
])(
  'a protocol without clients needs no workload, and its invariants decide: %s',
  async (verdict, violation) => {
    const checks = [defineInvariant('own', 'Nothing is wrong.', () => () => violation)];
    const scenario = { protocol, duration: '1s', faults: [], checks: ['own'] };
    expect(await check(scenario, { seeds: 1, checks })).toMatchObject({ verdict });
  },
);

test('it gets no client machines unless the scenario asks for some', async () => {
  const clientsOf = async (more: object) =>
    (await loadInput({ protocol, duration: '1s', checks: [], ...more }, {})).loaded.scenario.workload.clients;
  expect(await clientsOf({})).toBe(0);
  expect(await clientsOf({ workload: { clients: 2 } })).toBe(2);
});

test('an unknown protocol is the only problem of a test body', async () => {
  await expect(checkBody({ protocol: 'primary-secondary', seeds: 1 }, async () => {})).rejects.toMatchObject({
    problems: [{ suggestion: 'replication/primary-secondary' }],
  });
});
