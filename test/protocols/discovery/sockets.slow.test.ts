import { expect, test } from 'vitest';
import { coordinationDiscovery, gossipDiscovery } from '../../../protocols/discovery/main.ts';
import type { AnyProgram, Host } from '../../../protocols/host.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import { until } from '../../contract/lab.ts';
import { nodeLab } from '../../contract/node.ts';

test('over TCP, clients find the instances that are up', { timeout: 30_000 }, async () => {
  const options = { ...defaultsOf(gossipDiscovery.options), ttl: 400, interval: 20, checkInterval: 20 };
  const { node, instance } = gossipDiscovery.roles;
  const registryServer = node.program(options) as AnyProgram;
  const service = instance.program(options) as AnyProgram;
  const servers = { n1: registryServer, n2: registryServer, i1: service, i2: service };
  await nodeLab().play(servers, async (host, control) => {
    const { registry, request } = gossipDiscovery.clients.discovery(
      host as unknown as Host<never>,
      Object.keys(servers),
      options,
    );
    const isFound = (...expected: string[]) =>
      until(host, `only ${expected} to be found`, async () => {
        const found = await registry.discover('shop').catch(() => []);
        return String(found.map(({ address }) => address)) === String(expected);
      });
    await isFound('i1', 'i2');
    expect(await request({ address: 'i2' }, 1)).toBe(2);
    control.kill('i1');
    await isFound('i2');
    control.kill('n1');
    control.restart('i1');
    await isFound('i1', 'i2');
  });
});

test('over TCP, a registry in the coordination service survives the loss of its leader', {
  timeout: 30_000,
}, async () => {
  const options = { ...defaultsOf(coordinationDiscovery.options), ttl: 1000 };
  const { node, instance } = coordinationDiscovery.roles;
  const [registryServer, service] = [node.program(options), instance.program(options)] as AnyProgram[];
  const servers = {
    n1: registryServer!,
    n2: registryServer!,
    n3: registryServer!,
    i1: service!,
    i2: service!,
  };
  await nodeLab().play(servers, async (host, control) => {
    const given = host as unknown as Host<never>;
    const { registry } = coordinationDiscovery.clients.discovery(given, Object.keys(servers), options);
    const isFound = (...expected: string[]) =>
      until(host, `only ${expected} to be found`, async () => {
        const found = await registry.discover('shop').catch(() => []);
        return String(found.map(({ address }) => address).sort()) === String(expected);
      });
    await isFound('i1', 'i2');
    const isLeader = (id: string) => (control.view(id) as { role?: string } | undefined)?.role === 'leader';
    control.kill(['n1', 'n2', 'n3'].find(isLeader)!);
    control.kill('i1');
    await isFound('i2');
  });
});
