/** How the playground of a store, a lock, a cache or a transaction begins: one client shows how it works, and leaves the rest to the viewer. */
import type { GuaranteedCheck } from '../../../protocols/guarantees.ts';
import { catalogue } from '../../../scenarios/catalogue.ts';
import { hostsOf, type Scenario, systemOf } from '../../engine/index.ts';

export interface Opening {
  /** Keys of a scenario file. */
  readonly settings: object;
  /** The check that shows the classic failure of such a system, whether or not the protocol guarantees it. */
  readonly limit: GuaranteedCheck;
}

/** Undefined if the clients of the scenario's workload are to make random requests. */
export function openingOf(scenario: Scenario): Opening | undefined {
  const system = systemOf(scenario, catalogue);
  const { servers } = hostsOf(system, scenario);
  const named = (name: string) => servers.flatMap(({ id, role }) => (role === system.roles[name] ? id : []));
  const write = { f: 'put', key: 'x', value: 1 };
  switch (scenario.workload.type) {
    case 'kv':
      return { settings: { workload: scripted(600, [write]) }, limit: 'linearizable' };
    case 'cache': {
      // A miss, a hit, and a write that empties the cache again.
      const read = { f: 'get', key: 'x' };
      const operations = [write, read, read, { ...write, value: 2 }];
      return { settings: { workload: scripted(600, operations) }, limit: 'bounded-staleness' };
    }
    case 'lock':
      return { settings: busyHolder, limit: 'fencing' };
    case 'transfer': {
      const [from, to] = named('participant');
      if (to === undefined) return undefined;
      const transfer = { f: 'transfer', value: [`${from}/1`, `${to}/1`, 10] };
      return {
        settings: { workload: scripted(600, [transfer]) },
        limit: { 'in-doubt': { within: '1s' } },
      };
    }
    case 'book': {
      const booking = { f: 'book', value: named('service').map((service) => [service, 0]) };
      return { settings: { workload: scripted(600, [booking]) }, limit: 'all-or-nothing' };
    }
    default:
      return undefined;
  }
}

/** Requests of c1. The pauses let the effects of one operation settle before the next. */
const scripted = (fromMs: number, operations: readonly object[]) => ({
  clients: 2,
  script: operations.map((operation, index) => ({
    client: 'c1',
    at: `${fromMs + 100 * index}ms`,
    ...operation,
  })),
});

/**
 * The holder works for a while between checking its lock and each write, so a pause usually hits in between. It begins once `ttlMax`
 * is over, because servers without disks grant nothing before that.
 */
const busyHolder = {
  options: { ttl: '2s', ttlMax: '2s' },
  workload: {
    work: '300ms',
    ...scripted(2100, [
      { f: 'acquire', key: 'a' },
      ...[1, 2, 3, 4].map((value) => ({ f: 'write', key: 'a', value })),
    ]),
  },
};
