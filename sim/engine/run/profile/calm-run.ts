/** The *calm run*, which has no faults, shows how fast a system is, so that what the seeds draw suits it, and which programs are replicas. */

import { faultFreeScenario } from '../../scenario/fault-free.ts';
import type { Scenario } from '../../scenario/index.ts';
import { observedReplicas } from '../../scenario/kind.ts';
import { hasArgument, startIn, withPatientClients } from '../../scenario/slow-start.ts';
import { Timeouts } from '../../world/machines/timeouts.ts';
import type { Run } from '../build.ts';
import { observeBehaviours } from '../observing/behaviours.ts';
import type { Calibration } from './calibration.ts';
import type { Profile } from './profile.ts';

/** What the calm run has shown. */
export type CalmRun = Pick<Profile, 'replicas'> & { readonly calibration: Calibration };

/** The run is looked at this often, and ends once so many operations have succeeded and the system works. */
const stepUs = 500_000;
const operationsMin = 10;
/**
 * The longest calm run. It allows for a system that waits out a one-minute lease when it starts. After half this time, the run also
 * ends if only some kinds of operations succeed, since the others probably never will.
 */
const durationUsMax = 80_000_000;

/** The scenario of the calm run. It has the file's own values, not those that a seed would draw. */
export const calmScenario = (scenario: Scenario): Scenario => ({
  ...withPatientClients(faultFreeScenario(scenario), durationUsMax),
  durationUs: durationUsMax,
  readBack: 'none',
});

/** Watches the run of a `calmScenario`, and ends it as soon as it has seen enough. */
export function watchCalmRun({ world, recorder, system, scenario, workload, kind }: Run): () => CalmRun {
  const [timers, calls, leases] = [new Timeouts(), new Timeouts(), new Timeouts()];
  let startEvents = 0;
  /** Whether the workload has no operations. */
  let isIdle = false;
  world.observers.subscribe({
    wait: (us, isCall) => (isCall ? calls : timers).note(us),
    lease: (_, us) => leases.note(us),
    operation(_, stage) {
      if (stage === 'ok') startEvents ||= world.loop.event;
    },
  });
  const behaviours = kind.hasUnknownReplicas ? observeBehaviours(world) : undefined;
  const start = () => startIn(recorder.history(), workload.isWrite);
  const look = () => {
    const { setUp, exported } = world.programs;
    const mayStillBegin = exported.areCalled || (setUp.isUnderWay && kind.isCluster);
    isIdle = recorder.history().length === 0 && world.nowUs > stepUs && !mayStillBegin;
    const isEnough = recorder.ok >= operationsMin && (2 * world.nowUs >= durationUsMax || start());
    if (isEnough || isIdle) world.loop.stop({ reason: 'interrupted' });
    else world.at(world.nowUs + stepUs, look);
  };
  world.at(stepUs, look);
  return () => {
    const succeeded = recorder.history().filter(({ type }) => type === 'ok');
    const latenciesOf = (some: typeof succeeded) =>
      some
        .map(({ callUs = 0, returnUs }) => (returnUs ?? callUs) - callUs)
        .sort((left, right) => left - right);
    const optionsUs = Object.keys(system.options)
      .filter((name) => system.options[name]!.type === 'duration')
      .map((name) => 1000 * Number(scenario.options[name]))
      .sort((left, right) => left - right);
    const hasTimeouts = [timers.all, calls.all, leases.all, optionsUs].some(({ length }) => length > 0);
    const calibration = {
      timersUs: timers.all,
      longestTimerUs: timers.longestUs,
      callTimeoutsUs: calls.all,
      leasesUs: leases.all,
      optionsUs,
      operationUs: latenciesOf(succeeded)[succeeded.length >> 1] ?? 0,
      writeUs: latenciesOf(succeeded.filter(workload.isWrite ?? hasArgument))[0],
      startEvents,
      operationEvents: (world.loop.event - startEvents) / Math.max(succeeded.length, operationsMin),
      start: start() ?? startIn(succeeded, () => true),
      isReliable: hasTimeouts && (succeeded.length > 0 || isIdle),
    };
    return { calibration, ...(behaviours && { replicas: observedReplicas(scenario, behaviours()) }) };
  };
}
