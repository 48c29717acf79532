/**
 * Injects faults at clients while they are busy, and lets them have several calls in flight. A client library is part of its protocol: it may
 * write to a quorum, run the steps of a saga, or number its requests.
 */

import type { Strategy } from '../../run/strategy.ts';
import { systemKindOf } from '../../scenario/kind.ts';
import { isOpen } from '../../scenario/open.ts';
import type { Machine } from '../../world/machines/machine.ts';
import { build } from '../nemesis/faults.ts';
import { someOf, startWithPartner } from '../nemesis/odds.ts';
import { type NemesisRun, soon, withNemesis } from '../nemesis/script.ts';
import { includingClients, overstaying, workloadOption } from '../nemesis/settings.ts';
import { watchSteps } from '../nemesis/steps.ts';
import { isWornOut, planStop, type StoppingKind } from '../nemesis/stops.ts';

/** @param partners the strategies that may aim the faults of servers meanwhile */
export const clientsWith = (partners: readonly Strategy[]): Strategy => ({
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
  install: withNemesis((run) => {
    targetBusyClients(run);
    startWithPartner(run, partners);
  }),
});

function targetBusyClients(run: NemesisRun): void {
  const { world, faults, nemesis } = run;
  const random = world.choices.stream('clients');
  const kinds = someOf<StoppingKind>(['kill', 'kill', 'pause', 'partition'], random);
  // In half of the runs, a crashed client is back at once, while its old messages are still under way.
  const restartsAtOnce = random.below(2) === 0;
  const odds = [1, random.pick([6, 16, 40])] as const;
  const inject = (client: Machine, effects: number) => {
    if (!client.up || faults.down.has(client)) return;
    const planned = planStop(run, client, random.pick(kinds));
    if (planned === undefined) return;
    const { fault } = planned;
    if (fault.kind !== 'kill') return soon(world, () => nemesis.begin(planned));
    if (isWornOut(client, world)) return;
    if (effects > 0)
      return nemesis.begin({ ...planned, fault: build.crash([client], fault.storage, effects) });
    soon(world, () => nemesis.begin(restartsAtOnce ? { ...planned, lastsUs: 1 } : planned));
  };
  watchSteps(world, {
    // A kill may come between the first messages of an operation, so that only some servers hear of it.
    operation(client, stage) {
      if (random.chance(odds)) inject(client, stage === 'invoke' ? random.below(3) : 0);
    },
    send(machine) {
      if (world.clientMachines.includes(machine) && random.chance(odds)) inject(machine, 0);
    },
  });
}
