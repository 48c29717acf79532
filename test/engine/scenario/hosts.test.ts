import { describe, expect, test } from 'vitest';
import type { Protocol } from '../../../protocols/protocol.ts';
import { createCatalogue, hostsOf, inOrder, roleOf } from '../../../sim/engine/index.ts';

const role = (prefix: string, count = 2) => ({ prefix, count, program: () => () => {} });
const protocolWith = (roles: Protocol['roles']): Protocol => ({
  name: 'p',
  about: '',
  guarantee: '',
  options: {},
  roles,
  clients: {},
});
const two = protocolWith({ node: role('n'), sentinel: role('s', 1) });

test('servers are numbered role by role, spare ones after the first role, clients from c1', () => {
  const { servers, clients } = hostsOf(two, { nodes: { node: 3 }, spares: 2, clients: 2 });
  expect(servers.map(({ id }) => id)).toEqual(['n1', 'n2', 'n3', 's1', 'n4', 'n5']);
  expect(servers.filter(({ isSpare }) => isSpare).map(({ id }) => id)).toEqual(['n4', 'n5']);
  expect(clients).toEqual(['c1', 'c2']);
});

test('a name tells the role of a server', () => {
  expect(['n12', 's1', 'n', 'n0', 'n01', 'x1'].map((id) => roleOf(two, id)?.name)).toEqual([
    ...['node', 'sentinel'],
    ...Array(4).fill(undefined),
  ]);
  expect(inOrder(two, ['x', 's1', 'n10', 'n2'])).toEqual(['n2', 'n10', 's1', 'x']);
});

describe('roles whose machines could not be told apart are rejected', () => {
  test.each<[string, Protocol['roles'], RegExp]>([
    ['the prefix of clients', { cache: role('c') }, /"cache".*"c".*clients/],
    ['one prefix for two roles', { a: role('n'), b: role('n') }, /"a".*"b".*"n"/],
    ['a digit at the end: n1 + 1 is n11', { a: role('n1') }, /"a".*"n1"/],
    ['no prefix', { a: role('') }, /"a"/],
  ])('%s', (_, roles, names) => {
    expect(() => createCatalogue({ protocols: [protocolWith(roles)] })).toThrow(names);
  });
});
