/**
 * Settings that only apply to the safety phase. A protocol must be safe under any latency and load, but it can only be expected to make
 * progress once they are moderate (Dwork, Lynch and Stockmeyer, *Consensus in the Presence of Partial Synchrony*, JACM 1988).
 */
import { duration } from '../../../protocols/options.ts';
import { medianUs } from '../world/distribution.ts';
import type { Distribution, LinkSpec } from '../world/spec.ts';
import { scenarioFile } from './notation/schema.ts';
import type { Scenario } from './scenario.ts';

const { shape } = scenarioFile;
const defaults = {
  network: shape.network.parse({}),
  disk: shape.disk.parse({}),
  workload: shape.workload.parse({}),
};

/** The option `timeout` of the workloads for programs. It is less than the check `progress` allows by default. */
export const timeoutOption = duration(2000, 'How long a client waits for a response.');

/** What links, disks and clients do in the recovery phase. */
export function recoverySettings(scenario: Scenario): Pick<Scenario, 'network' | 'disk' | 'workload'> {
  const { temporary = {}, network, disk, workload } = scenario;
  return {
    network: {
      ...network,
      ...(temporary['network.latency'] && { latency: defaults.network.latency }),
      ...(temporary['network.loss'] && { loss: defaults.network.loss }),
      ...(temporary['network.duplicate'] && { duplicate: defaults.network.duplicate }),
      ...(temporary['network.reorder'] && { reorder: defaults.network.reorder }),
    },
    disk: { ...disk, ...(temporary['disk.sync'] && { sync: defaults.disk.sync }) },
    workload: {
      ...workload,
      ...(temporary['workload.rate'] && { rate: defaults.workload.rate }),
      ...(temporary['workload.timeout'] && {
        options: { ...workload.options, timeout: timeoutOption.default },
      }),
    },
  };
}

/** Links that neither lose, repeat, damage nor hold up a message, and disks that are never slower than usual. */
export function flawlessSettings({
  network,
  disk,
}: Pick<Scenario, 'network' | 'disk'>): Pick<Scenario, 'network' | 'disk'> {
  const { loss, duplicate, reorder } = defaults.network;
  const flawless = <Link extends Partial<LinkSpec>>(link: Link): Link => ({
    ...link,
    ...(link.latency && { latency: atMostUsual(link.latency) }),
    loss,
    duplicate,
    reorder,
    corrupt: loss,
  });
  return {
    network: {
      ...flawless(network),
      links: network.links.map(flawless),
      ...(network.between && { between: network.between.map(flawless) }),
    },
    disk: {
      ...disk,
      read: atMostUsual(disk.read),
      write: atMostUsual(disk.write),
      sync: atMostUsual(disk.sync),
    },
  };
}

/** Limits a distribution of times to its median. The times still vary, because competing machines may need that to get out of lockstep. */
function atMostUsual(times: Distribution): Distribution {
  const maxUs = Math.round(medianUs(times));
  return { dist: 'uniform', minUs: Math.ceil(maxUs / 2), maxUs };
}
