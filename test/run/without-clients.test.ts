import { expect, test } from 'vitest';
import type { Host } from '../../protocols/host.ts';
import { always, check, type Protocol } from '../../sim/main.ts';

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
    const checks = [always('own', 'Nothing is wrong.', () => () => violation)];
    const scenario = { protocol, duration: '1s', checks: ['own'] };
    expect(await check(scenario, { seeds: 1, checks })).toMatchObject({ verdict });
  },
);
