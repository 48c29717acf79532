/** The same programs over sockets and files. */
import { expect, test } from 'vitest';
import type { AnyProgram, Host } from '../../../protocols/host.ts';
import { coordinationLock, databaseLock, raftLock } from '../../../protocols/locks/main.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import { nodeLab } from '../../contract/node.ts';

test.each([raftLock, coordinationLock])(
  '$name: a lock survives the loss of the leader and keeps its token',
  { timeout: 30_000 },
  async (protocol) => {
    const options = defaultsOf(coordinationLock.options);
    const node: AnyProgram = protocol.roles.node.program(options);
    const servers = { n1: node, n2: node, n3: node, r1: protocol.roles.resource.program() as AnyProgram };
    await nodeLab().play(servers, async (host, control) => {
      const given = host as unknown as Host<never>;
      const { locks, resource } = protocol.clients.lock(given, Object.keys(servers), options);
      const lock = await locks.acquire('a', { ttl: 10_000 });
      await resource.write(lock, 1);
      const leader = ['n1', 'n2', 'n3'].find(
        (id) => (control.view(id) as { role: string }).role === 'leader',
      )!;
      control.kill(leader);
      expect((await locks.info('a'))?.token).toBe(lock.token);
      expect(await locks.release(lock)).toBe(true);
      const next = await locks.acquire('a', { ttl: 10_000 });
      expect(next.token).toBeGreaterThan(lock.token!);
      await resource.write(next, 2);
      await expect(resource.write(lock, 3)).rejects.toMatchObject({ name: 'Refused' });
    });
  },
);

test('locks/database: transfers in opposite directions both succeed, also after a restart', {
  timeout: 30_000,
}, async () => {
  const options = defaultsOf(databaseLock.options);
  const servers = { n1: databaseLock.roles.node.program(options) as AnyProgram };
  await nodeLab().play(servers, async (host, control) => {
    const bank = databaseLock.clients.bank(host as unknown as Host<never>, ['n1'], options);
    const [a, b] = bank.accounts as [string, string];
    const both = () => Promise.all([bank.transfer(a, b, 1), bank.transfer(b, a, 2)]);
    await both();
    control.kill('n1');
    control.restart('n1');
    await both();
  });
});
