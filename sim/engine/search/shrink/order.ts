/**
 * What "smaller" means. Shrinking only accepts a failure that is smaller by this order, so it cannot go round in circles. The one
 * exception is `Shrinker.trade`.
 */
import { conditions } from '../../scenario/conditions.ts';
import { serverCount } from '../../scenario/hosts.ts';
import { probeTimings, readBackKinds, type Scenario } from '../../scenario/scenario.ts';
import type { Fault } from '../../world/spec.ts';

/** A scenario that shrinking tries. */
export interface ShrinkCandidate {
  readonly scenario: Scenario;
  /** How many of the settings that the seed has drawn it still has. */
  readonly drawnSettings: number;
  /** How many calls of its run overlap another one on the same key. */
  readonly overlappingCalls: number;
}

/** The first of these measures in which two candidates differ decides. */
const measures: Readonly<Record<string, (scenario: Scenario, candidate: ShrinkCandidate) => number>> = {
  'drawn settings': (_, { drawnSettings }) => drawnSettings,
  // A few faults that name their packets are easier to understand than links that lose or delay them at random.
  'unreliable links': ({ network: { loss, reorder } }) => Number(loss[0] > 0) + Number(reorder.odds[0] > 0),
  faults: ({ faults }) => faults.length,
  operations: ({ workload: { script = [] } }) => script.length,
  // A bug that needs no concurrency must not look like a race.
  'calls that overlap': (_, { overlappingCalls }) => overlappingCalls,
  servers: serverCount,
  clients: ({ workload }) => workload.clients,
  'harshness of the final reads': ({ readBack = 'none' }) => readBackKinds.indexOf(readBack),
  'servers that do not recover': ({ core }) => Number(core !== 'all'),
  probes: ({ probes = 'none' }) => probeTimings.indexOf(probes),
  duration: ({ durationUs, recoveryUs }) => durationUs + recoveryUs,
  'other sources of chance': (scenario) => {
    const { network, disk, ties } = scenario;
    const varying = [network.latency, disk.read, disk.write, disk.sync].filter(
      ({ dist }) => dist !== 'constant',
    );
    return (
      conditions.filter(({ remove }) => remove(scenario)).length + varying.length + Number(ties !== 'fifo')
    );
  },
  'calls that need not wait': ({ workload: { script = [] } }) =>
    script.filter(({ overlaps }) => overlaps).length,
  'harshness of the faults': ({ faults }) => sum(faults.map(({ fault }) => harshnessOf(fault))),
  // Lengths count in powers of two, so that rounding may make a fault a little longer.
  'length of the faults': ({ faults }) => sum(faults.map(({ forUs = 1 }) => Math.round(Math.log2(forUs)))),
  'digits in times': ({ faults, workload: { script = [] } }) =>
    sum(faults.map(({ atUs, forUs }) => digitsOf(atUs) + digitsOf(forUs))) +
    sum(script.map(({ atUs }) => digitsOf(atUs))),
};

export function isSmaller(candidate: ShrinkCandidate, best: ShrinkCandidate): boolean {
  for (const measure of Object.values(measures)) {
    const difference = measure(candidate.scenario, candidate) - measure(best.scenario, best);
    if (difference !== 0) return difference < 0;
  }
  return false;
}

/** One for each machine that a fault names, and for a kill one more if it loses data, if it loses messages, and if it interrupts a turn. */
function harshnessOf(fault: Fault): number {
  if (fault.kind === 'partition' && fault.shape === 'groups') return fault.groups.flat().length;
  const machines = 'targets' in fault && Array.isArray(fault.targets) ? fault.targets.length : 1;
  if (fault.kind !== 'kill') return machines;
  const extras = [fault.storage !== 'keep', fault.unsentTo, fault.afterEffects];
  return machines + extras.filter(Boolean).length;
}

/** The decimal places of a time in seconds. */
const digitsOf = (us = 0): number =>
  us % 1_000_000 === 0 ? 0 : String(1_000_000 + (us % 1_000_000)).replace(/0+$/, '').length - 1;

const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);
