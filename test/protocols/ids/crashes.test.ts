/** Ids that are generated while any host crashes at any possible point. */
import { describe, expect, test } from 'vitest';
import type { Host } from '../../../protocols/host.ts';
import { counter, idClients, leasedSnowflake, ranges, snowflake, uuid } from '../../../protocols/ids/main.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import type { Protocol } from '../../../protocols/protocol.ts';
import { protocols } from '../../../scenarios/ids/index.ts';
import { endingOf, serversOf, storages } from '../lab.ts';

/** Generates ids with a crash after every event, on every host, and returns what went wrong. */
async function failuresOf(protocol: Protocol): Promise<{ crashes: number; failures: string[] }> {
  const options = { ...defaultsOf(protocol.options), attemptTimeout: 60, requestTimeout: 1000, rangeSize: 2 };
  const servers = serversOf(protocol, options, protocol.roles.node ? { node: 2 } : {});
  let ids: string[] = [];
  const execute = async (host: Host<never>) => {
    ids = [];
    const client = idClients.of(protocol)!(host, Object.keys(servers), options as never);
    for (let count = 0; count < 5; count++) ids.push(await client.generate());
  };
  const transaction = { servers, checks: [], execute };
  const { events, result } = await endingOf(transaction);
  expect(result).toBe('done');
  const failures: string[] = [];
  let crashes = 0;
  for (const event of events) {
    for (const [at, host] of [...Object.keys(servers), 'c1'].entries()) {
      const crash = { host, after: { event }, storage: storages[(crashes + at) % storages.length]! };
      const { result, violations, crashed } = await endingOf(transaction, crash);
      expect({ crashed, violations }, JSON.stringify(crash)).toEqual({ crashed: true, violations: [] });
      if (host !== 'c1' && result !== 'done') failures.push(`${JSON.stringify(crash)}: ${result}`);
      if (new Set(ids).size < ids.length) failures.push(`${JSON.stringify(crash)}: ${ids}`);
      crashes += 1;
    }
  }
  return { crashes, failures };
}

describe('ids are unique, and generated soon, whichever host crashes after any event', () => {
  test.each([snowflake, leasedSnowflake, uuid, ranges, counter])('$name', async (protocol) => {
    const { crashes, failures } = await failuresOf(protocol);
    expect(crashes).toBeGreaterThan(20);
    expect(failures).toEqual([]);
  });
});

test('a crash shows that a counter answers before its value is on disk', async () => {
  const broken = protocols.find(({ name }) => name === 'zoo/ids-counter-in-memory')!;
  expect((await failuresOf(broken)).failures).not.toEqual([]);
});
