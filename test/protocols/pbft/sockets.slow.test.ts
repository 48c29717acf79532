/** The same program over sockets and files. */
import { expect, test } from 'vitest';
import type { AnyProgram, Host } from '../../../protocols/host.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import { pbft } from '../../../protocols/pbft/main.ts';
import { nodeLab } from '../../contract/node.ts';

test('over TCP, a cluster survives the loss of its primary', { timeout: 30_000 }, async () => {
  const options = { ...defaultsOf(pbft.options), checkpointInterval: 5 };
  const program = pbft.roles.node.program(options) as AnyProgram;
  const servers = { n1: program, n2: program, n3: program, n4: program };
  await nodeLab().play(servers, async (host, control) => {
    const client = pbft.clients.kv(host as unknown as Host<never>, Object.keys(servers), options);
    for (let n = 0; n < 12; n++) await client.put(`k${n}`, n);
    control.kill('n1');
    expect(await client.cas('k7', 7, 'seven')).toBe(true);
    control.restart('n1');
    expect(await client.get('k7')).toBe('seven');
    expect(await client.get('k11')).toBe(11);
  });
});
