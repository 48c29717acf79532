/** Only compiled, never run: the mistakes that an editor must find, and what it must accept. */
import * as fc from 'fast-check';
import { assertHolds } from 'skerry';
import { raft } from 'skerry/protocols/raft';
import { type Machine, simulate } from 'skerry/sim';
import { faultSchedule, topology, workload } from '../../../sim/testing/fast-check.ts';
import { Store } from './store.ts';

const build = (m: Machine) => new Store(m.peers, { request: m.request, onRequest: m.onMessage }, false);

export const scenarios = [
  // @ts-expect-error
  assertHolds({ protocol: 'rfat' }),
  // @ts-expect-error
  assertHolds({ protocol: raft, nemesis: { faults: ['partiton'] } }),
  // @ts-expect-error
  assertHolds({ protocol: raft, checks: ['linearisable'] }),
  // @ts-expect-error
  assertHolds({ protocol: 'raft', checks: [{ progress: { withn: '5s' } }] }),
  // @ts-expect-error
  assertHolds({ protocol: raft, workload: { type: 'kv', kyes: 3 } }),
  // @ts-expect-error
  assertHolds({ protocol: raft, workload: { type: 'kvv' } }),
  // @ts-expect-error
  assertHolds({ protocol: raft, options: { prevote: false } }),
  // @ts-expect-error
  assertHolds({ protocol: 'raft', options: { prevote: false } }),
  // @ts-expect-error
  assertHolds({ protocol: raft, netwrok: {} }),
  // @ts-expect-error
  assertHolds({ protocol: raft, network: { los: '1%' } }),
  assertHolds({
    protocol: 'raft',
    options: { preVote: fc.boolean() },
    checks: ['linearizable', { progress: { within: '5s' } }],
  }),
  assertHolds({ protocol: 'raft', faults: faultSchedule(), workload: workload('kv') }),
  assertHolds({ protocol: './own.ts', checks: ['own-check'], workload: { type: 'own', option: 1 } }),
  assertHolds(topology().map((cluster) => ({ protocol: 'raft', ...cluster }))),
];

export const tests = [
  // @ts-expect-error
  simulate({ seed: 5 }, () => {}),
  // @ts-expect-error
  simulate({ faults: ['partiton'] }, () => {}),
  // @ts-expect-error
  simulate({ checks: ['linearisable'] }, () => {}),
  // @ts-expect-error
  simulate({ workload: 'kw' }, (sim) => sim.machines('n', 3, build)),
  // @ts-expect-error
  simulate({ workload: { type: 'mutex', leese: '3s' } }, (sim) =>
    sim.machines('n', 3, () => ({ acquire() {} })),
  ),
  // @ts-expect-error
  simulate({ workload: 'kv' }, (sim) => sim.machines('n', 3, () => ({ read: () => 1 }))),
  // @ts-expect-error
  simulate({ scenario: { protocol: 'rfat' } }, () => {}),
  simulate({ workload: 'kv' }, (sim) => sim.machines('n', 3, build)),
  simulate({ workload: { type: 'mutex', lease: '3s' } }, (sim) =>
    sim.machines('n', 3, () => ({ acquire() {} })),
  ),
  simulate({ scenario: { protocol: raft } }, async (sim) => {
    await sim.on('c1', (host) => host.call('n1', 'ping', null, { timeoutMs: 1 }));
    // @ts-expect-error
    sim.partition('halfs');
    // @ts-expect-error
    await sim.sleep('1 minute or so');
  }),
  simulate(async (sim) => {
    const nodes = await sim.machines('n', 3, build);
    // @ts-expect-error
    await nodes[0].putt('k', 1);
    // @ts-expect-error
    await nodes[0].put('k', sim.draw(fc.string()));
    // @ts-expect-error
    await nodes[3].get('k');
    // @ts-expect-error
    await sim.machines('p', 2, (m: Machine<{ type: 'ping' }>) => m.send('p1', { type: 'pong' }));
  }),
];
