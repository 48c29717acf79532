/** Bugs that take no rare fault, but clients that behave in a particular way. */
import { describe, expect, test } from 'vitest';
import { idleStore, shortMemory, writeBackCache } from './production/protocols.ts';
import { subject } from './production/runs.ts';

const workload = (more = '') => `workload: { type: kv, cas: 0, deletes: 0, writes: overwrite${more} }`;
const partitions = `${workload()}\nnemesis: { faults: [partition] }`;
const delays = `${workload(', keys: 1')}\nnemesis: { faults: [{ kind: packet, variants: [delay] }] }`;

describe.each([
  ['use more keys than a cache has room for', writeBackCache, partitions],
  ['overtake a held message with several writes', shortMemory, delays],
  ['keep silent for long before they read', idleStore, partitions],
])('clients %s', (_, protocol, lines) => {
  test('and find a bug that needs it', async () => {
    const outcomes = await subject(protocol, lines).runs('steps', 200);
    expect(outcomes.at(-1)!.violations[0]?.check).toBe('linearizable');
  });

  test('and raise no alarm without the bug', async () => {
    const outcomes = await subject(protocol, `${lines}\noptions: { bug: false }`).runs('steps', 20);
    expect(outcomes.map(({ verdict }) => verdict)).not.toContain('failed');
  });
});
