/**
 * Reads what a scenario's protocols declare (their guarantees, assumptions and conflicts) for the options that the scenario gives them. No
 * other module reads those declarations.
 */

import type { Part } from '../../../protocols/building-blocks/system.ts';
import { roleNameIn } from '../../../protocols/building-blocks/system.ts';
import type { Guarantees, KnownBug, OptionConflict } from '../../../protocols/guarantees.ts';
import { declared } from '../../../protocols/guarantees.ts';
import type { OptionValues } from '../../../protocols/options.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import type { Assumptions, Protocol } from '../../../protocols/protocol.ts';
import type { Catalogue } from './catalogue/catalogue.ts';
import { zeroWeights } from './catalogue/implemented.ts';
import type { Workload } from './catalogue/workload.ts';
import { unnamed } from './machines/spec.ts';
import { partsOf } from './machines/system.ts';
import { progressCheck } from './progress-bound.ts';
import type { Scenario } from './scenario.ts';

type Entries = Pick<Catalogue, 'protocols' | 'workloads'>;
type Configuration = Pick<Scenario, 'machines' | 'options' | 'nodes'>;

/** Each protocol with its options, and with the number of machines for all of its roles. */
export const configuredParts = ({ machines, options, nodes }: Configuration, catalogue: Entries): Part[] =>
  partsOf(machines, catalogue).map((part) => {
    const roles = Object.entries(part.protocol.roles);
    const counts = roles.map(([role, { count }]) => [
      role,
      nodes[part.name === unnamed ? role : roleNameIn(part, role)] ?? part.counts[role] ?? count,
    ]);
    return { ...part, ...(part.name === unnamed && { options }), counts: Object.fromEntries(counts) };
  });

export const guaranteesOf = (part: Part): Guarantees => declared(part.protocol.guarantees, part) ?? {};

export const checkNamesIn = ({ checks = [] }: Guarantees): string[] =>
  checks.flatMap((check) => (typeof check === 'string' ? check : Object.keys(check)));

/** The options of `progress` that a protocol guarantees, as a scenario writes them. They also apply if a scenario lists the check without any. */
export const guaranteedProgressOf = (part: Part): OptionValues | undefined =>
  guaranteesOf(part)
    .checks?.map((check) => (typeof check === 'string' ? undefined : check[progressCheck]))
    .find((options) => typeof options === 'object');

export const assumptionsOf = (part: Part): Assumptions | undefined => declared(part.protocol.assumes, part);

export const conflictIn = ({ protocol, options, counts }: Part): OptionConflict | undefined =>
  protocol.validate?.(options as never, counts);

/** The workload that a protocol names, or else the first that it has a client for. */
export function ownWorkloadOf(part: Part, { workloads }: Entries): Workload | undefined {
  const { type } = guaranteesOf(part).workload ?? {};
  return [...workloads.values()].find(
    ({ name, needs }) => needs.of(part.protocol) !== undefined && (type === undefined || name === type),
  );
}

/** A protocol with its default options and numbers of machines. */
export const byDefault = (protocol: Protocol): Part => ({
  name: unnamed,
  protocol,
  options: defaultsOf(protocol.options),
  counts: Object.fromEntries(Object.entries(protocol.roles).map(([role, { count }]) => [role, count])),
});

/** The protocol whose guarantees apply to a workload: the one that serves it, through the same client library as its own workload. */
export function guarantorFor(
  { needs }: Workload,
  parts: readonly Part[],
  catalogue: Entries,
): Part | undefined {
  const part = parts.find(({ protocol }) => needs.of(protocol) !== undefined);
  return part && ownWorkloadOf(part, catalogue)?.needs.name === needs.name ? part : undefined;
}

/** The defaults that guarantees give to the options of a workload, as a scenario would write them. */
export function workloadDefaults(
  { options: table, weights = {} }: Workload,
  { workload = {}, operations }: Guarantees,
): OptionValues {
  const given = Object.entries(workload).filter(([name]) => Object.hasOwn(table, name));
  return { ...Object.fromEntries(given), ...zeroWeights(weights, (f) => operations?.includes(f) ?? true) };
}

/** The guarantees that apply to the workload of a scenario. */
export function guaranteesIn(scenario: Scenario, catalogue: Entries): Guarantees {
  const workload = catalogue.workloads.get(scenario.workload.type);
  const part = workload && guarantorFor(workload, configuredParts(scenario, catalogue), catalogue);
  return part === undefined ? {} : guaranteesOf(part);
}

/** Whether all protocols can work with these options and numbers of machines. */
export const isPossible = (scenario: Configuration, catalogue: Entries): boolean =>
  !configuredParts(scenario, catalogue).some(conflictIn);

/**
 * Whether the protocols still work, and guarantee and assume the same, with other options or numbers of machines. Seeds and shrinking make no
 * other changes, since a failure would then say nothing about the system that the scenario describes.
 */
export function keepsGuarantees(
  scenario: Configuration,
  changed: Configuration,
  catalogue: Entries,
): boolean {
  const termsOf = (each: Configuration) =>
    JSON.stringify(configuredParts(each, catalogue).map((part) => [guaranteesOf(part), assumptionsOf(part)]));
  return isPossible(changed, catalogue) && termsOf(changed) === termsOf(scenario);
}

/** A protocol of a scenario that is wrong by design. */
export interface KnownBadProtocol extends KnownBug {
  readonly protocol: string;
}

export const knownBugsIn = (scenario: Scenario, catalogue: Entries): KnownBadProtocol[] =>
  partsOf(scenario.machines, catalogue).flatMap(({ protocol: { name, knownBug } }) =>
    knownBug ? { protocol: name, ...knownBug } : [],
  );
