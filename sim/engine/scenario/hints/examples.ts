/**
 * Valid pieces of scenarios, in YAML. They show what a value looks like, and where a key belongs. The first that fits is preferred.
 * A key in angle brackets stands for any name, and a comment is shown with the example.
 */
import type { OptionTable } from '../../../../protocols/options.ts';
import { faultPages } from '../faults/kinds.ts';
import { writeOption } from '../notation/options.ts';

const faultExamples = (isWanted: (kind: string) => boolean): string[] =>
  [...faultPages].flatMap(([kind, { examples }]) =>
    isWanted(kind) ? examples.map((fault) => `faults: [${fault}]`) : [],
  );

/** Each of these is valid in a scenario for Raft with two spare servers. */
export const generalExamples: readonly string[] = [
  'protocol: raft',
  'extends: raft/partition',
  'name: a lost write',
  'about: The leader is cut off.',
  'nodes: 5',
  'spares: 2',
  'duration: 10s',
  'recovery: 5s',
  'core: all',
  'core: [n1, n2]',
  'readBack: restart',
  'probes: twice',
  'study: { failover: 5s }',
  'omitted: { ledger: it is not a Node program }',
  'ties: fifo',
  'warnings: fail',
  'temporary: [network.loss]',
  'assumes: { maxSkew: 100ms, maxDrift: 500ppm }',
  'assumes: { majorityUp: true, maxOutage: 5s }',
  'assumes: { allServers: true, clientsStayUp: true, sequentialClients: true }',
  'assumes: { steadyClocks: true, synchrony: true }',
  'network: { latency: 20ms, loss: 5% }',
  'network: { latency: { dist: uniform, min: 1ms, max: 50ms } }',
  'network: { duplicate: 1%, reorder: 10%, corrupt: 1% }',
  'network: { reorder: { odds: 10%, by: 20ms } }',
  'network: { bandwidth: { rate: 1MB/s, queue: 64KB } }',
  'network: { transport: stream, reset: 1% }',
  'network: { checksums: false }',
  'network: { partitions: send } # to separate machines, add a partition to faults',
  'network: { links: [{ from: n1, to: n2, latency: 80ms }] }',
  'network: { regions: { <eu>: [n1, n2], <us>: [n3] }, between: [{ regions: [eu, us], latency: 80ms }] }',
  'clocks: { skew: 100ms, drift: 100ppm }',
  'clocks: { uncertainty: 7ms, service: { every: 8s, error: 1ms } }',
  'disk: { read: 1ms, write: 1ms, sync: 10ms }',
  'disk: { capacity: 10MB, renames: torn }',
  'disk: { afterFailedSync: restart }',
  'linux: { unsortedDirectories: true, timeWait: true, acceptQueueLimit: true, vanishingNames: false }',
  'workload: { type: kv, clients: 3 }',
  'workload: { rate: 50, keys: 2 }',
  'workload: { script: [{ client: c1, at: 1s, f: put, key: x, value: 1 }] }',
  'faults: [{ at: 2s, for: 3s, kill: leader }] # for random ones, write nemesis: { faults: [kill] }, and for none, faults: []',
  'faults: [{ at: 2s, for: 3s, kill: [n1] }]',
  'faults: [{ at: 2s, for: 3s, pause: [n1] }]',
  'faults: [{ every: 2s, times: 3, for: 1s, pause: leader }]',
  'faults: [{ when: leader elected, after: 5ms, kill: leader }]',
  'faults: [{ when: { state: { <role>: leader } }, kill: leader }]',
  'nemesis: { faults: [partition, kill] } # for no random faults, leave out nemesis and write faults: []',
  'nemesis: { every: 2s, lasts: 1s }',
  'nemesis: { every: { dist: exponential, mean: 2s }, lasts: { dist: uniform, min: 1s, max: 3s } }',
  'nemesis: { faults: [{ kind: partition, weight: 3, variants: [halves] }] }',
  'nemesis: { targets: [leader, [n1, n2]] }',
  'nemesis: { budget: { down: minority, damage: none } }',
  'nemesis: { storage: [torn], swarm: true }',
  'lockPauses: false',
  'buggify: true',
  'buggify: { active: 25%, fires: 25% }',
  'without: [clock]',
  'vary: { <nodes>: [5, 7] }',
  'checks: [linearizable, { <progress>: { within: 2s } }]',
  'seeds: [17] # these run first; for a number of runs, use --seeds 100, or the option seeds of a test',
  'expect: failed',
  'expect: { verdict: failed, by: linearizable, within: 100 }',
  'limits: { events: 1000000, instantEvents: 10000 }',
  'atLeast: { operations: 100, overlapping: 10%, faults: 1 }',
  ...faultExamples((kind) => kind !== 'chore'),
];

/** For scenarios with ordinary programs. Plug-ins have more. */
export const programExamples: readonly string[] = [
  'machines: { <api>: { run: ./server.js, count: 2 } }',
  'machines: { <api>: { run: ./server.js, args: [--quiet], env: { <MODE>: test } } }',
  'machines: { <api>: { run: ./server.js, modules: { <stripe>: ./fake-stripe.js } } }',
  'machines: { <db>: { service: postgres, init: ./schema.sql } }',
  'machines: { <locks>: { protocol: locks/raft, count: 3 } }',
  "operator: { <snapshot>: './ctl snapshot {machine}' }",
  ...faultExamples((kind) => kind === 'chore'),
  'replicas: [[alpha, beta, gamma]]',
  'invariants: { <no-debts>: select * from accounts where balance < 0 } # built-in ones go under checks',
  'date: 2026-11-03',
];

/** An example for each option of a protocol or a workload, with its default. */
export const optionExamples = (section: 'options' | 'workload', table: OptionTable = {}): string[] =>
  Object.entries(table).map(([name, option]) =>
    JSON.stringify({ [section]: { [name]: writeOption(option, option.default) } }),
  );
