/** A Percolator is checked for the isolation level that it declares, or for the one that a scenario asks for. */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { exitCodes } from '../../sim/cli/exit.ts';
import { firstViolation } from '../first-violation.ts';
import { workplace } from './skerry.ts';

const { write, skerry } = workplace();
const protocol = fileURLToPath(new URL('fixtures/percolator.ts', import.meta.url));
const inOneLine = (text: string) => text.replaceAll(/\s+/g, ' ');
const scenario = (lines: string) => write('store.yaml', `protocol: ${JSON.stringify(protocol)}\n${lines}`);

test('Percolator has snapshot isolation, and a pass says so', async () => {
  const { code, out } = await skerry('run', scenario(''), '--seeds', '8');
  expect(inOneLine(out)).toMatch(/snapshot isolation for all transactions/i);
  expect(code).toBe(exitCodes.ok);
});

test('Percolator is not serializable, because it allows write skew', async () => {
  expect(await firstViolation({ protocol, workload: { isolation: 'serializable' } }, 8)).toMatchObject({
    check: 'transactions-isolated',
    evidence: { name: 'G2-item' },
  });
});

test('Percolator loses snapshot isolation once reads ignore locks', async () => {
  expect(await firstViolation({ protocol, options: { readsIgnoreLocks: true } }, 8)).toMatchObject({
    check: 'transactions-isolated',
    evidence: { rulesOut: expect.arrayContaining(['snapshot-isolation']) },
  });
});

test.each([
  ['no level', 'workload: { isolation: undeclared }', 'write workload: { isolation: serializable }'],
  ['a misspelt level', 'workload: { isolation: serialisable }', 'did you mean "serializable"'],
  [
    'a weak level that the workload does not know about',
    'checks: [{ transactions-isolated: { level: read-committed } }]',
    'write workload: { isolation: read-committed }',
  ],
  [
    'lists that could lose updates',
    'workload: { isolation: read-committed, values: lists }',
    'needs the method execute',
  ],
])('a scenario with %s is refused', async (_, lines, message) => {
  const { code, error } = await skerry('run', scenario(lines), '--seeds', '1');
  expect([code, inOneLine(error).toLowerCase()]).toEqual([exitCodes.usage, expect.stringContaining(message)]);
});
