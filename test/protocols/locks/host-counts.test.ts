/** Redlock needs at least three nodes, and a replicated lock exactly one sentinel. */
import { expect, test } from 'vitest';
import type { Host } from '../../../protocols/host.ts';
import { redlockLock, replicatedLock } from '../../../protocols/locks/main.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import { catalogue } from '../../../scenarios/catalogue.ts';
import { parseScenario } from '../../../sim/engine/scenario/index.ts';

/** The positions of the problems in a scenario with these hosts. */
const problemsOf = (protocol: string, nodes: string) => {
  const text = `schema: 1\nname: few\nprotocol: ${protocol}\nnodes: { ${nodes} }\n`;
  const parsed = parseScenario(text, { file: 'x.yaml', catalogue });
  return parsed.ok ? [] : parsed.problems.map(({ line, column }) => `${line}:${column}`);
};

test.each([
  ['locks/redlock', 'node: 1', ['4:16']],
  ['locks/redlock', 'node: 2', ['4:16']],
  ['locks/redlock', 'node: 3', []],
  ['locks/redlock', 'node: 4', []],
  ['locks/replicated', 'node: 3, sentinel: 1', []],
  ['locks/replicated', 'node: 3, sentinel: 2', ['4:29']],
])('a scenario for %s with %s has problems at %j', (protocol, nodes, problems) => {
  expect(problemsOf(protocol, nodes)).toEqual(problems);
});

test('a Redlock client rejects fewer than three nodes', () => {
  const connect = (...servers: string[]) =>
    redlockLock.clients.lock({} as Host<never>, [...servers, 'r1'], defaultsOf(redlockLock.options));
  expect(() => connect('n1', 'n2')).toThrow(RangeError);
  expect(() => connect()).toThrow(RangeError);
});

test('a second sentinel refuses to start, because both would promote replicas', async () => {
  const program = replicatedLock.roles.sentinel.program(defaultsOf(replicatedLock.options));
  const host = { id: 's2', peers: ['n1', 'n2', 'n3', 's1', 's2'] } as unknown as Host<never>;
  await expect(program(host)).rejects.toThrow(RangeError);
});
