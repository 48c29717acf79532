/** Which settings a scenario leaves open, for each seed to draw. `draws.ts` has their values. */
import type { OptionTable } from '../../protocols/options.ts';
import { allowsFault } from '../world/faults/permissions.ts';
import { alternativesOf, countsOf } from './alternatives.ts';
import type { Catalogue } from './catalogue.ts';
import { hasQuorum, runsProcesses, soleProtocol } from './machines/spec.ts';
import { systemOf } from './machines/system.ts';
import type { Scenario } from './scenario.ts';
import { isComparedSerially } from './serial.ts';
import { type DataMap, isMap } from './source.ts';

/** The paths, as for `--set`, of the settings that could be drawn and that the file neither gives nor varies. */
export function openSettings(scenario: Scenario, written: DataMap, catalogue: Catalogue): string[] {
  const varied = Object.keys(isMap(written.vary) ? written.vary : {});
  const isGiven = (path: string) =>
    isWritten(written, path.split('.')) || varied.some((own) => `${path}.`.startsWith(`${own}.`));
  // A list of kinds says what is allowed. Only together with `every` does it describe each run.
  const isKindsGiven = isGiven('nemesis.swarm') || (isGiven('nemesis.faults') && isGiven('nemesis.every'));
  // The recovery phase must suit the bound of `progress`, so both are scaled or neither is.
  const isBoundGiven =
    Array.isArray(written.checks) &&
    written.checks.some(
      (check) => isMap(check) && isMap(check.progress) && Object.keys(check.progress).length > 0,
    );
  const isImplied: Readonly<Record<string, boolean>> = {
    'nemesis.swarm': isKindsGiven,
    recovery: isBoundGiven,
    core: isGiven('duration') || scenario.faults.length > 0,
  };
  return drawableSettings(scenario, catalogue).filter((path) => !isGiven(path) && !isImplied[path]);
}

/** A value that is not a map gives everything below it: `nodes: 3`. */
function isWritten(data: unknown, [key, ...rest]: readonly string[]): boolean {
  if (key === undefined || !isMap(data)) return data !== undefined;
  return isWritten(data[key], rest);
}

/** The paths of the settings that seeds would draw if the scenario gave none of them. */
export function drawableSettings(scenario: Scenario, catalogue: Catalogue): string[] {
  if (!isSearch(scenario, catalogue)) return [];
  const { network, workload } = scenario;
  const { roles, options, assumes } = systemOf(scenario, catalogue);
  const isCounted = soleProtocol(scenario.machines)?.count !== undefined;
  const sizes = Object.keys(roles).filter((name) => !isCounted && countsOf(roles[name]!).length > 0);
  const names = (section: string, own: readonly string[]) => own.map((name) => `${section}.${name}`);
  const varying = (table: OptionTable) =>
    Object.keys(table).filter((name) => alternativesOf(table[name]!).length > 0);
  const hasOneLatency = network.links.length === 0 && network.between === undefined;
  const allowsPackets = (variant: string) => allowsFault(scenario.nemesis!, 'packet', variant);
  const mayBeSlow = !assumes?.synchrony;
  const hasClients = workload.clients > 0 && catalogue.workloads.get(workload.type)!.operations?.length !== 0;
  return [
    ...(namesMachines(scenario)
      ? []
      : [...names('nodes', sizes), ...(hasClients ? ['workload.clients'] : [])]),
    ...names('options', varying(options)),
    ...(scenario.faults.length > 0 ? [] : ['duration']),
    'recovery',
    ...(scenario.core === 'majority' ? ['core'] : []),
    ...names('network', [
      ...(hasOneLatency && mayBeSlow ? ['latency'] : []),
      ...(allowsPackets('loss') ? ['loss'] : []),
      ...(allowsPackets('duplicate') ? ['duplicate'] : []),
      ...(allowsPackets('delay') ? ['reorder'] : []),
      'partitions',
    ]),
    ...(mayBeSlow ? ['disk.sync'] : []),
    ...(hasClients ? ['workload.rate', 'workload.keys'] : []),
    ...names('workload', varying(catalogue.workloads.get(workload.type)!.options)),
    ...names('nemesis', ['swarm', 'every', 'lasts']),
  ];
}

/**
 * Whether a scenario is a random search for failures of a protocol. Others describe one system, one course of events or one
 * measurement, and the settings that they leave out have their defaults.
 */
function isSearch(scenario: Scenario, { checks }: Catalogue): boolean {
  const { nemesis, machines, workload } = scenario;
  const measuresTime = scenario.checks.some(({ name }) => checks.get(name)!.needsLoad);
  const isScripted = workload.script !== undefined;
  const isProtocol = hasQuorum(machines) && !runsProcesses(machines);
  return nemesis !== undefined && !measuresTime && !isScripted && isProtocol && !isComparedSerially(workload);
}

/** Timed faults count as naming them: they are written for a cluster of one size. */
const namesMachines = ({ network, core, faults, nemesis }: Scenario): boolean =>
  faults.length > 0 ||
  network.links.length > 0 ||
  network.regions !== undefined ||
  [core, ...(nemesis?.targets ?? [])].some((targets) => typeof targets !== 'string');
