/** Whole runs of scenarios, with their checks. */

import { readFileSync } from 'node:fs';
import { catalogue } from '../../scenarios/catalogue.ts';
import { parseScenario, type Scenario } from '../../sim/engine/index.ts';
import { makePump } from '../../sim/sandbox/guards/pump.ts';
import { Profiles } from '../profiles.ts';
import { processorMs, type Subject } from './measure.ts';

const busyText = `
schema: 1
name: busy
about: Nothing breaks, and clients ask as fast as they can.
protocol: raft
nodes: 5
duration: 2s
recovery: 1s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 40, rate: 20000, keys: 40 }
faults: []
checks: [election-safety, leader-append-only, log-matching, leader-completeness, state-machine-safety]
`;

export const scenarios: readonly Subject[] = [
  subject('raft/partition', () => readFileSync('scenarios/raft/partition.yaml', 'utf8')),
  subject('shards/swarm', () => readFileSync('scenarios/shards/swarm.yaml', 'utf8')),
  subject('raft, busy without faults', () => busyText),
];

function subject(name: string, text: () => string): Subject {
  let seed = 0;
  return {
    section: 'scenarios',
    name,
    unit: 'events',
    async round(ms) {
      const scenario = scenarioOf(text(), name);
      const profiles = new Profiles();
      const pump = await makePump();
      const startMs = processorMs();
      let [count, virtualUs] = [0, 0];
      do {
        seed += 1;
        const outcome = await profiles.simulate(scenario, String(seed), catalogue, pump);
        count += outcome.events;
        virtualUs += outcome.virtualUs;
      } while (processorMs() - startMs < ms);
      const took = processorMs() - startMs;
      return { count, ms: took, also: { 'simulated seconds/s': virtualUs / 1000 / took } };
    },
  };
}

function scenarioOf(text: string, name: string): Scenario {
  const parsed = parseScenario(text, { file: name, catalogue });
  if (parsed.ok) return parsed.scenario;
  throw new Error(parsed.problems.map(({ message }) => message).join('\n'));
}
