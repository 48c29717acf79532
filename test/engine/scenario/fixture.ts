/** A small catalogue and valid scenario files. */
import { clientKind, kvClients } from '../../../protocols/clients.ts';
import type { Protocol } from '../../../protocols/protocol.ts';
import { passed, register } from '../../../sim/check/index.ts';
import { type Catalogue, createCatalogue } from '../../../sim/engine/scenario/catalogue/catalogue.ts';
import { type Parsed, type Problem, parseScenario } from '../../../sim/engine/scenario/index.ts';

const program = () => () => {};
const judge = () => passed;
const start = () => ({ observe: () => undefined });

const redlock: Protocol = {
  name: 'locks/redlock',
  about: 'A lock on a majority of instances.',
  guarantee: 'Mutual exclusion.',
  options: {
    leaseTtl: { type: 'duration', default: 10_000, min: 1, about: 'How long a lock is held.' },
    retries: { type: 'integer', default: 3, min: 0, max: 10, about: 'Attempts.' },
    fencing: { type: 'flag', default: false, about: 'Hands out tokens.' },
    backoff: { type: 'choice', default: 'linear', of: ['linear', 'exponential'], about: 'Between attempts.' },
    quorum: { type: 'share', default: 0.5, about: 'The instances that must agree.' },
  },
  roles: { instance: { prefix: 'n', count: 5, program } },
  clients: { kv: () => ({}) as never },
};

const paxos: Protocol = {
  ...redlock,
  name: 'paxos',
  options: {},
  roles: { proposer: { prefix: 'p', count: 1, program }, acceptor: { prefix: 'a', count: 3, program } },
};

const gossip: Protocol = { ...redlock, name: 'gossip', options: {}, clients: {} };

const idle = { handlers: () => ({}), async generate() {} };

export const catalogue = createCatalogue({
  protocols: [redlock, paxos, gossip],
  workloads: [
    {
      name: 'register',
      about: 'Reads, writes and compare-and-sets.',
      needs: kvClients,
      model: 'register',
      options: { hold: { type: 'duration', default: 100, about: 'How long.' } },
      checks: ['linearizable'],
      ...idle,
    },
    { name: 'counter', about: 'Adds.', needs: kvClients, options: {}, checks: [], ...idle },
    { name: 'queue', about: 'Enqueues.', needs: clientKind('queue'), options: {}, checks: [], ...idle },
  ],
  checks: [
    { name: 'linearizable', about: 'One copy.', kind: 'history', judge },
    { name: 'mutual-exclusion', about: 'One holder.', kind: 'always', start },
    {
      name: 'progress',
      about: 'Goes on.',
      kind: 'eventually',
      options: { within: { type: 'duration', default: 1_000, about: 'By then.' } },
      judge,
    },
    { name: 'no-uncaught-error', about: 'None.', kind: 'always', everywhere: true, start },
  ],
  models: [register],
});

/** A file with most sections. */
export const EXAMPLE = `schema: 1
name: a lease outlived
about: A client is paused for longer than its lease and comes back believing that it holds the lock.
protocol: locks/redlock            # built in, or ./my-protocol.ts
nodes: 5
options: { leaseTtl: 2s, retries: 5 }
duration: 30s                      # virtual
recovery: 10s
network:
  latency: { dist: lognormal, median: 2ms, p99: 20ms, max: 200ms }
  loss: 0.5%
  links:
    - { from: n1, to: n3, latency: 80ms }
clocks: { skew: 20ms }
workload: { type: register, clients: 5, rate: 20, keys: 2, hold: 1.5ms }
faults:
  - { at: 5s, for: 4s, partition: { groups: [[n1, n2], [n3, n4, n5]] } }
  - { at: 12s, for: 3s, pause: { targets: one-client } }
  - { at: 20s, kill: { targets: leader, storage: lose-unsynced }, restartAfter: 500ms }
nemesis:
  faults: [partition, packet, pause, clock, { kind: kill, weight: 3 }]
  every: { dist: exponential, mean: 4s }
  targets: [one, minority, majority]
  budget: { down: minority }
checks: [mutual-exclusion, progress: { within: 5s }]
seeds: [17]
expect: { verdict: failed, by: mutual-exclusion }
`;

/** The shortest valid scenario, in three lines. */
export const LEAST = 'schema: 1\nname: least\nprotocol: locks/redlock\n';

export const parse = (text: string, set: readonly string[] = [], within: Catalogue = catalogue): Parsed =>
  parseScenario(text, { file: 'x.yaml', catalogue: within, set });

/** The problems of a text without their wording: place, code and fields, as in `4:9 unknown-key los→loss`. */
export const problemsOf = (text: string, set: readonly string[] = []): string[] => factsOf(parse(text, set));

export function factsOf(parsed: Parsed): string[] {
  if (parsed.ok) return [];
  return parsed.problems.map((problem) => {
    const { file, line, column, path, code } = problem;
    const place = line === undefined ? `${file}${path === undefined ? '' : ` ${path}`}` : `${line}:${column}`;
    return [place, code, fieldsOf(problem)].filter((part) => part !== '').join(' ');
  });
}

function fieldsOf(problem: Problem): string {
  switch (problem.code) {
    case 'unknown-key':
    case 'unknown-name':
      return `${problem.name}${problem.suggestion === undefined ? '' : `→${problem.suggestion}`}`;
    case 'unknown-host':
    case 'duplicate':
    case 'reserved-key':
      return problem.name;
    case 'invalid-value':
      return problem.expected.join('|');
    case 'out-of-range':
      return `${problem.min ?? ''}..${problem.max ?? ''}`;
    default:
      return '';
  }
}
