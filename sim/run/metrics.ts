/** Numbers that describe single runs, and how they are distributed over the seeds of a sweep. */
import type { ServiceByPeriod } from '../check/index.ts';
import type { World } from '../world/world.ts';
import { Distribution } from './distribution.ts';
import { numbersIn } from './exposed.ts';
import type { Outcome, Percentiles } from './outcome.ts';

/**
 * The numbers that the servers expose at the end of a run, by name: the largest of all servers. Those in nested objects are
 * left out, because their names may contain keys of the workload.
 */
export function exposedNumbers({ serverMachines }: World): Record<string, number> {
  const largest: Record<string, number> = {};
  for (const machine of serverMachines) {
    for (const [name, value] of numbersIn(machine.state() ?? {}, 1)) {
      if (Number.isFinite(value)) largest[name] = Math.max(largest[name] ?? value, value);
    }
  }
  return largest;
}

/** Percentiles over all runs that have a number, by its name. Runs that ended without a result have none. */
export function metricsOf(outcomes: readonly Outcome[]): Record<string, Percentiles> {
  const distributions = new Map<string, Distribution>();
  for (const outcome of outcomes) {
    if (outcome.isLost) continue;
    for (const [name, value] of metricsIn(outcome)) {
      const distribution = distributions.get(name) ?? new Distribution();
      distributions.set(name, distribution);
      distribution.add(value);
    }
  }
  return Object.fromEntries(
    [...distributions].map(([name, distribution]): [string, Percentiles] => [
      name,
      {
        seeds: distribution.size,
        p10: distribution.percentile(10)!,
        p50: distribution.percentile(50)!,
        p90: distribution.percentile(90)!,
        p99: distribution.percentile(99)!,
        max: distribution.percentile(100)!,
      },
    ]),
  );
}

function* metricsIn(outcome: Outcome): Generator<readonly [name: string, value: number]> {
  const { operations, virtualUs, messages, syncs, availability, figures = {}, exposed = {} } = outcome;
  if (virtualUs > 0) yield ['operationsPerSecond', (operations.ok * 1_000_000) / virtualUs];
  if (operations.ok > 0) {
    yield ['messagesPerOperation', messages.sent / operations.ok];
    if (syncs !== undefined) yield ['syncsPerOperation', syncs / operations.ok];
  }
  if (availability !== undefined) yield* served(availability.overall);
  for (const [name, value] of Object.entries(figures)) yield [`figures.${name}`, value];
  for (const [name, value] of Object.entries(exposed)) yield [`exposed.${name}`, value];
}

function* served(overall: ServiceByPeriod): Generator<readonly [name: string, value: number]> {
  for (const period of ['faultFree', 'faults'] as const) {
    const service = overall[period];
    if (service === undefined) continue;
    const { operations, inTime, latencyUsP50, latencyUsP99, gapUs } = service;
    yield [`${period}.available`, inTime / operations];
    if (latencyUsP50 !== null) yield [`${period}.latencyUsP50`, latencyUsP50];
    if (latencyUsP99 !== null) yield [`${period}.latencyUsP99`, latencyUsP99];
    yield [`${period}.longestGapUs`, gapUs];
  }
}
