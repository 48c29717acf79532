/** The same program over sockets and files. */
import { expect, test } from 'vitest';
import type { AnyProgram, Host } from '../../../protocols/host.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import { shards } from '../../../protocols/shards/main.ts';
import { nodeLab } from '../../contract/node.ts';

test('shards move over TCP while one server is down, and transactions go on', {
  timeout: 30_000,
}, async () => {
  const options = { ...defaultsOf(shards.options), requestTimeout: 10_000 };
  const node: AnyProgram = shards.roles.node.program(options);
  const servers = { n1: node, n2: node, n3: node };
  await nodeLab().play(servers, async (host, control) => {
    const store = shards.clients.shards(host as unknown as Host, Object.keys(servers), options);
    await store.put('a', 1);
    control.kill('n1');
    await store.move('a', 0);
    await store.move('a', 1);
    await store.transact(['a', 'b'], (values) => ({ b: values.get('a')! }));
    expect(await store.get('b')).toBe(1);
  });
});

test('a server leaves all of its groups over TCP, is switched off, and joins them again', {
  timeout: 30_000,
}, async () => {
  const options = { ...defaultsOf(shards.options), requestTimeout: 10_000 };
  const node: AnyProgram = shards.roles.node.program(options);
  const servers = { n1: node, n2: node, n3: node, n4: node };
  await nodeLab().play(servers, async (host, control) => {
    const ids = Object.keys(servers);
    const store = shards.clients.shards(host as unknown as Host, ids, options);
    const members = shards.clients.members(host as unknown as Host, ids, options);
    const all = { a: 1, b: 2 };
    await store.transact(['a', 'b'], () => all);
    await members.remove('n1');
    control.kill('n1');
    await store.move('a', 0);
    expect(Object.fromEntries(await store.transact(['a', 'b']))).toEqual(all);
    control.restart('n1');
    await members.add('n1');
    await members.remove('n2');
    control.kill('n2');
    expect(Object.fromEntries(await store.transact(['a', 'b']))).toEqual(all);
  });
});
