/**
 * Injects faults at clients while they are busy, and lets them have several calls in flight. A client library is part of its protocol: it may
 * write to a quorum, run the steps of a saga, or number its requests.
 */
import type { RunContext, Strategy } from '../../run/strategy.ts';
import { systemKindOf } from '../../scenario/kind.ts';
import { isOpen } from '../../scenario/open.ts';
import type { Nemesis } from '../../world/faults/nemesis.ts';
import type { Machine } from '../../world/machines/machine.ts';
import { isWornOut, someOf } from './aim.ts';
import { includingClients, overstaying, workloadOption } from './client-faults.ts';
import { startServerFaults } from './server-faults.ts';
import { planStop, type StoppingKind } from './stops.ts';

export const clients: Strategy = {
  name: 'clients',
  about:
    'Clients crash, pause or are cut off in the middle of an operation, and have several calls in flight.',
  appliesTo: (subject) =>
    systemKindOf(subject).runsClientCode &&
    (isOpen(subject, 'nemesis.targets') || isOpen(subject, 'workload.concurrency')),
  contention: [1, 2],
  settings: ({ scenario, choices }) => [
    ...includingClients(scenario),
    ...workloadOption('concurrency', [undefined, undefined, 2, 4], choices),
    ...overstaying(choices),
  ],
  install(run) {
    const { nemesis } = run;
    if (nemesis === undefined) return;
    targetBusyClients(run, nemesis);
    startServerFaults(run, nemesis);
  },
};

function targetBusyClients({ world, faults }: RunContext, nemesis: Nemesis): void {
  const random = world.choices.stream('clients');
  const kinds = someOf<StoppingKind>(['kill', 'kill', 'pause', 'partition'], random);
  // In half of the runs, a crashed client is back at once, while its old messages are still under way.
  const restartsAtOnce = random.below(2) === 0;
  const odds = [1, random.pick([6, 16, 40])] as const;
  const inject = (client: Machine, effects: number) => {
    if (!client.up || faults.down.has(client)) return;
    const planned = planStop(client, random.pick(kinds), nemesis, world);
    if (planned === undefined) return;
    const { fault } = planned;
    if (fault.kind !== 'kill') return world.at(world.nowUs + 1, () => nemesis.begin(planned));
    if (isWornOut(client, world)) return;
    if (effects > 0) return nemesis.begin({ ...planned, fault: { ...fault, afterEffects: [effects] } });
    world.at(world.nowUs + 1, () => nemesis.begin(restartsAtOnce ? { ...planned, lastsUs: 1 } : planned));
  };
  world.observers.subscribe({
    // A kill may come between the first messages of an operation, so that only some servers hear of it.
    operation(client, stage) {
      if (random.chance(odds)) inject(world.machines[client]!, stage === 'invoke' ? random.below(3) : 0);
    },
    send(machine) {
      if (world.clientMachines.includes(machine) && random.chance(odds)) inject(machine, 0);
    },
  });
}
