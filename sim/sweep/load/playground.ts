/** The scenario with which a protocol is played: no faults, few operations, and messages that are slow enough to be seen. */
import { catalogue } from '../../../scenarios/catalogue.ts';
import { readScenario } from '../../engine/index.ts';
import { type Loading, loadFromValue } from './load.ts';

/** @param set replaces values, as `--set` does */
export async function playgroundOf(protocol: string, set: readonly string[]): Promise<Loading> {
  const read = (more: object) => {
    const network = { latency: { dist: 'uniform', min: '8ms', max: '14ms' } };
    const value = {
      schema: 1,
      name: protocol,
      protocol,
      duration: '15s',
      recovery: '3s',
      core: 'all',
      network,
      faults: [],
      ...more,
    };
    return readScenario(value, { file: protocol, catalogue, set });
  };
  const usual = read({ workload: { clients: 2, keys: 2, rate: 2 } });
  // In a store, the person who plays makes the requests. A single scripted write shows how that works.
  const store = {
    workload: { clients: 2, script: [{ client: 'c1', at: '600ms', f: 'put', key: 'x', value: 1 }] },
  };
  // Students compare Raft with its paper, which has five servers, neither of the later extensions, and no delay for disks.
  const paper = protocol === 'raft' && {
    nodes: 5,
    checks: ['election-safety', 'linearizable'],
    options: { preVote: false, checkQuorum: false },
    disk: { write: '0ms', sync: '0ms' },
  };
  const parsed = usual.ok && usual.scenario.workload.type === 'kv' ? read({ ...store, ...paper }) : usual;
  return parsed.ok ? { ok: true, loaded: await loadFromValue(protocol, protocol, parsed.scenario) } : parsed;
}
