/** The same program over sockets and files. */
import { expect, test } from 'vitest';
import { coordination } from '../../../protocols/coordination/main.ts';
import type { AnyProgram, Host } from '../../../protocols/host.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import { nodeLab } from '../../contract/node.ts';

test('a watch over TCP continues after the loss of the leader', { timeout: 30_000 }, async () => {
  const options = defaultsOf(coordination.options);
  const node: AnyProgram = coordination.roles.node.program(options);
  const servers = { n1: node, n2: node, n3: node };
  await nodeLab().play(servers, async (host, control) => {
    const given = host as unknown as Host<never>;
    const store = coordination.clients.coordination(given, Object.keys(servers), options);
    const session = await store.openSession({ ttl: 10_000 });
    const { revision } = await store.put('workers/a', 'idle', session);
    const watch = store.watch('workers/', revision - 1);
    expect(await watch.next()).toEqual([{ revision, key: 'workers/a', value: 'idle' }]);
    const leader = Object.keys(servers).find(
      (id) => (control.view(id) as { role: string }).role === 'leader',
    )!;
    control.kill(leader);
    const next = watch.next();
    await session.close();
    expect(await next).toEqual([{ revision: revision + 1, key: 'workers/a', value: null }]);
  });
});
