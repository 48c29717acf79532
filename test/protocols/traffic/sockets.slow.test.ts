/** The same programs over sockets. */
import { expect, test } from 'vitest';
import type { AnyProgram, Host } from '../../../protocols/host.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import { traffic } from '../../../protocols/traffic/main.ts';
import { nodeLab } from '../../contract/node.ts';

test('requests succeed although one of two servers is lost', { timeout: 30_000 }, async () => {
  const options = { ...defaultsOf(traffic.options), retryBudget: 100, rateLimit: 1000, sharedLimit: true };
  const server = traffic.roles.node.program(options) as AnyProgram;
  const done = await nodeLab().play({ n1: server, n2: server }, async (host, control) => {
    const { work } = traffic.clients.work(host as unknown as Host<never>, ['n1', 'n2'], options);
    for (let at = 0; at < 10; at++) await work('a');
    control.kill('n1');
    for (let at = 0; at < 10; at++) await work('a');
    return (control.view('n2') as { done: number }).done;
  });
  expect(done).toBeGreaterThanOrEqual(10);
});
