import { expect, test } from 'vitest';
import { type ElectionView, election } from '../../../protocols/election/main.ts';
import type { AnyProgram, Host } from '../../../protocols/host.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import { until } from '../../contract/lab.ts';
import { nodeLab } from '../../contract/node.ts';

test('over TCP, a leader that is killed is replaced by one of a later term', {
  timeout: 30_000,
}, async () => {
  const options = { ...defaultsOf(election.options), electionTimeout: 60, heartbeatInterval: 15 };
  const program = election.roles.node.program(options) as AnyProgram;
  const ids = ['n1', 'n2', 'n3'];
  await nodeLab().play({ n1: program, n2: program, n3: program }, async (host, control) => {
    const viewOf = (id: string) => control.view(id) as ElectionView | undefined;
    const leading = (among = ids) => among.find((id) => viewOf(id)?.role === 'leader');
    const first = await until(host, 'a leader', () => leading());
    const { term } = viewOf(first)!;
    control.kill(first);
    const others = ids.filter((id) => id !== first);
    const next = await until(host, 'another leader', () => leading(others));
    expect(viewOf(next)!.term).toBeGreaterThan(term);
    const group = election.clients.election(host as unknown as Host<never>, others, options);
    expect(await until(host, 'an answer', () => group.leader())).toMatchObject({ leader: next });
  });
});
