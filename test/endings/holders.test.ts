/** Our own clients never cause a stall: a living holder releases its lock. */
import { expect, test } from 'vitest';
import { type Lease, lockContract } from '../../protocols/contracts/index.ts';
import { type AnyProgram, type Host, Refused } from '../../protocols/host.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import { catalogue as builtIn } from '../../scenarios/catalogue.ts';
import { parseScenario, simulate } from '../../sim/engine/index.ts';
import { makePump } from '../../sim/sandbox/guards/pump.ts';

type Wire = { acquire(ask: null): boolean; release(ask: null): boolean };

/** One lock that never expires, for which clients wait without a limit. It also has a role that nobody asks for anything. */
function protocolOf(refusedReleases: number): Protocol {
  const server = (host: Host<Wire>) => {
    let [holder, releases]: [string | undefined, number] = [undefined, 0];
    host.on('acquire', (_, from) => {
      if (holder !== undefined) return false;
      holder = from;
      return true;
    });
    host.on('release', () => {
      if (++releases <= refusedReleases) throw new Refused();
      holder = undefined;
      return true;
    });
  };
  const bystander = (host: Host<Wire>) => host.on('acquire', () => false);
  const client = (host: Host<Wire>) => {
    let held: Lease[] = [];
    const acquire = async (key: string) => {
      while (!(await host.call('n1', 'acquire', null, { timeoutMs: 500 }))) await host.clock.sleep(20);
      held = [{ key, owner: host.id, token: null, remaining: () => Number.POSITIVE_INFINITY }];
      return held[0]!;
    };
    const release = () => {
      held = [];
      return host.call('n1', 'release', null, { timeoutMs: 500 });
    };
    return { locks: { acquire, release, held: () => held }, resource: { write: async () => {} } };
  };
  return {
    name: 'lock',
    about: '',
    options: {},
    roles: {
      node: { prefix: 'n', count: 1, program: () => server as AnyProgram },
      bystander: { prefix: 'b', count: 1, program: () => bystander as AnyProgram },
    },
    clients: lockContract.clients(client),
  };
}

async function runOf(refusedReleases: number, workload: string) {
  const catalogue = { ...builtIn, protocols: new Map([['lock', protocolOf(refusedReleases)]]) };
  const text = `{ protocol: lock, duration: 1s, recovery: 1s, faults: [], readBack: reads, workload: { ${workload} } }`;
  const parsed = parseScenario(text, { file: 'lock.yaml', catalogue });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return simulate(parsed.scenario, '1', catalogue, await makePump());
}

test.each([
  ['holds it when the clients stop', 0, 'keys: 1, rate: 200'],
  ['has a script without a release', 0, 'script: [{ client: c2, at: 1s, f: acquire, key: a }]'],
  ['has to repeat its release', 2, 'keys: 1, clients: 2, rate: 200'],
])('a lock that never expires passes if a client %s', async (_, refusedReleases, workload) => {
  expect((await runOf(refusedReleases, workload)).checks.progress).toMatchObject({ is: 'held' });
});

test('a lock that cannot be released fails', async () => {
  expect((await runOf(Number.POSITIVE_INFINITY, 'keys: 1')).checks.progress).toEqual({ is: 'violated' });
});

test('a run names the roles that have taken no part in it', async () => {
  expect((await runOf(0, 'keys: 1')).exercised!.idleRoles).toEqual(['bystander']);
});
