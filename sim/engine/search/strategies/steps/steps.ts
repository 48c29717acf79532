/** The strategies in which a director decides when clients act, and the branches in which one takes over at a near miss. */

import { weightedTimeouts } from '../../../run/profile/calibration.ts';
import { createSetting } from '../../../run/settings/chosen.ts';
import { stopAfter } from '../../../run/settings/slow.ts';
import type { RunContext, Strategy } from '../../../run/strategy.ts';
import { writesOption } from '../../../scenario/catalogue/key-writes.ts';
import { systemKindOf } from '../../../scenario/kind.ts';
import { formatDuration, rounded } from '../../../scenario/notation/units.ts';
import { writeDistribution } from '../../../scenario/notation/write-values.ts';
import { fixedPaceOf, isOpen, sparesDefault } from '../../../scenario/open.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import { Moments } from '../../nemesis/moments.ts';
import {
  after,
  freeClientsAtLast,
  hasTimeLeft,
  holdSafety,
  takeOver,
  withNemesis,
} from '../../nemesis/script.ts';
import { includingClients, mayGoOn, overstaying } from '../../nemesis/settings.ts';
import { watchTimeouts } from '../../nemesis/steps.ts';
import { planStop, stoppingKinds } from '../../nemesis/stops.ts';
import { direct, type RunKnowledge } from './director.ts';

/** The safety phase ends after so many timeouts or events, even if steps are left. */
const [timeoutsMax, eventsMax] = [400, 4000];

export const steps: Strategy = {
  name: 'steps',
  about: 'Clients act one at a time, and a write or a recovery is interrupted at one of its steps.',
  appliesTo: (subject) =>
    systemKindOf(subject).isCluster &&
    subject.nemesis !== undefined &&
    fixedPaceOf(subject).length === 0 &&
    // The strategy `leases` directs the clients of that workload.
    subject.workload?.type !== 'mutex',
  contention: [1, 1],
  settings({ given, scenario, choices, calibration }) {
    if (calibration === undefined || !steps.appliesTo(given)) return [];
    const random = choices.stream('draw steps');
    const timeoutUs = weightedTimeouts(calibration, given)[0]!;
    const callTimeoutUs = Math.min(timeoutUs, calibration.callTimeoutsUs[0] ?? timeoutUs);
    const meanUs = rounded(callTimeoutUs / random.pick([100, 100, 40, 20]));
    const latency = { dist: 'exponential', meanUs } as const;
    const sync = {
      dist: 'exponential',
      meanUs: rounded(Math.min(callTimeoutUs / 8, meanUs * random.pick([0.05, 0.05, 1, 6]))),
    } as const;
    // The default has a bound, which would end a cut before a slow system has reacted to it.
    const lasts = { dist: 'exponential', meanUs: timeoutUs } as const;
    const durationUs = Math.max(given.durationUs, mayGoOn(given) ? timeoutsMax * timeoutUs : 0);
    const shortRunEvents = calibration.startEvents + eventsMax;
    const clients = random.pick([3, 3, 4]);
    // A contended run has drawn several keys only in order to exceed a capacity.
    const keys = Math.max(scenario.workload.keys, random.pick([1, 1, 2]));
    const writes = random.pick(['chain', 'chain', 'overwrite']);
    // A workload of a user may have an option of the same name.
    const writesKeys = given.workload.options.writes === writesOption.default;
    const rate = Math.max(1, rounded(8_000_000 / timeoutUs));
    const temporarily = (path: 'network.latency' | 'disk.sync' | 'workload.rate') => ({
      temporary: { [path]: true },
    });
    return [
      createSetting('duration', `up to ${formatDuration(durationUs)}`, { durationUs, shortRunEvents }),
      stopAfter(given, durationUs),
      createSetting('nemesis.lasts', writeDistribution(lasts), { nemesis: { lasts } }),
      createSetting('network.latency', writeDistribution(latency), {
        network: { latency },
        ...temporarily('network.latency'),
      }),
      createSetting('disk.sync', writeDistribution(sync), { disk: { sync }, ...temporarily('disk.sync') }),
      createSetting('workload.rate', rate, { workload: { rate }, ...temporarily('workload.rate') }),
      createSetting('workload.clients', clients, { workload: { clients } }),
      createSetting('workload.keys', keys, { workload: { keys } }),
      ...(writesKeys
        ? [createSetting('workload.writes', writes, { workload: { options: { writes } } })]
        : []),
      ...includingClients(scenario),
      ...overstaying(choices),
    ];
  },
  // Other faults would blur the steps, and a client that only reads could not be asked to write.
  undrawn: [
    'network.loss',
    'network.duplicate',
    'network.reorder',
    'network.partitions',
    'nemesis.faults',
    'nemesis.every',
    'workload.readers',
  ],
  install: withNemesis((run) => {
    if (!mayDirect(run)) return run.nemesis.start();
    takeOver(run);
    const knowledge = watch(run);
    run.nemesis.warmUp.afterwards(() => direct(run, knowledge, 'steps'));
  }),
};

export const members: Strategy = {
  ...steps,
  name: 'members',
  about:
    'Servers are added and removed. A change that a fault interrupts is abandoned, and competes with the next one.',
  appliesTo: (subject) => steps.appliesTo(subject) && isOpen(subject, 'spares'),
  undrawn: [...steps.undrawn!, 'nodes'],
  settings(drawn) {
    const { given } = drawn;
    const usual = steps.settings!(drawn);
    if (usual.length === 0 || !isOpen(given, 'spares')) return usual;
    const faults = [...given.nemesis!.faults, { kind: 'members', weight: 1 } as const];
    return [...usual, createSetting('spares', sparesDefault, { spares: sparesDefault, nemesis: { faults } })];
  },
};

const watch = (run: RunContext): RunKnowledge => ({
  timeouts: watchTimeouts(run),
  moments: new Moments(run.world),
});

/** Whether the scenario has left it to the seed how long the run is, and how busy its clients are. */
const mayDirect = ({ given, scenario }: RunContext): boolean =>
  steps.appliesTo(given) && scenario.shortRunEvents !== undefined;

/** Injects a fault where each branch of a seed begins, at the machine that has just had a near miss. */
export const injectAtBranches = withNemesis((first) => {
  const { world, seed, nearMisses } = first;
  let run = first;
  let actor: Machine | undefined;
  nearMisses.subscribe(({ machine }) => {
    actor = machine;
  });
  freeClientsAtLast(run);
  const branch = (label: string, knowledge: RunKnowledge) => {
    const { nemesis } = run;
    if (actor === undefined || !nemesis.warmUp.isOver || !hasTimeLeft(run)) return;
    const random = world.choices.stream(label);
    if (!mayDirect(run)) {
      const kinds = stoppingKinds.filter((kind) => nemesis.permissions.allows(kind));
      const planned = kinds.length > 0 ? planStop(run, actor, random.pick(kinds)) : undefined;
      if (planned !== undefined) nemesis.begin(planned);
      return;
    }
    run = { ...run, nemesis: nemesis.handOver() };
    // From now on, the steps decide when the safety phase ends.
    holdSafety(run);
    direct(run, knowledge, `${label} steps`, { actor, steps: random.pick([0, 0, 1, 2, 4]) });
  };
  for (const [place, { atUs }] of seed.redraws.entries()) {
    const knowledge = watch(run);
    after(world, atUs - world.nowUs, () => branch(`branch ${place + 1}`, knowledge));
  }
});
