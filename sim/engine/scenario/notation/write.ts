/** Writes scenarios for files, such as those that shrinking produces. */

import { stringify } from 'yaml';
import type { z } from 'zod';
import type { Guarantees } from '../../../../protocols/guarantees.ts';
import type { OptionValues } from '../../../../protocols/options.ts';
import type { ClockSpec, LinkSpec, NetworkSpec } from '../../world/spec.ts';
import { writeAssumptions } from '../assumptions.ts';
import type { Catalogue } from '../catalogue/catalogue.ts';
import { timingOfCheck } from '../catalogue/check-timing.ts';
import type { Check } from '../catalogue/content.ts';
import { pluginKeys, scriptFromPlugin, valuesFor } from '../catalogue/plugin.ts';
import { writeNemesis } from '../faults/nemesis.ts';
import { writeTimedFault } from '../faults/timed-fault.ts';
import { configuredParts, guaranteedProgressOf, guaranteesIn, workloadDefaults } from '../guarantees.ts';
import { writeMachines } from '../machines/section.ts';
import { systemName, unnamed } from '../machines/spec.ts';
import { systemOf } from '../machines/system.ts';
import { drawableSettings, isOpen } from '../open.ts';
import { patientProgressMs, progressCheck } from '../progress-bound.ts';
import { writeSavedRun } from '../saved-run.ts';
import {
  type CheckSpec,
  type Scenario,
  type ScriptedOperation,
  temporarySettings,
  type WorkloadSpec,
} from '../scenario.ts';
import { writeStudy } from '../study.ts';
import { hasPatientBound } from './defaults.ts';
import { writeOption, writeOptions } from './options.ts';
import type { WrittenScenario } from './schema.ts';
import { formatDuration, formatOdds, formatPpm, formatSize } from './units.ts';
import { writeBandwidth, writeDistribution, writeReorder } from './write-values.ts';

type Json = z.core.util.JSONType;
type Written<K extends keyof WrittenScenario> = NonNullable<WrittenScenario[K]>;
type WrittenLink = Pick<
  Written<'network'>,
  'latency' | 'loss' | 'duplicate' | 'reorder' | 'corrupt' | 'bandwidth'
>;

/** A scenario as a file writes it. `readScenario` turns it back into the same scenario. */
export function writeScenario(scenario: Scenario, catalogue: Catalogue): WrittenScenario {
  const file: Record<string, unknown> = writeSections(scenario, catalogue);
  const { varied = [] } = scenario;
  // Leave out `checks` to keep the standby checks: only a file that lists no checks gets those of the contracts to which its machines
  // report.
  if (scenario.standbyChecks !== undefined && scenario.regression === undefined) delete file.checks;
  for (const path of drawableSettings(scenario, catalogue)) {
    // `study` is written as it is. It has no default to write, and giving a part of it still leaves the rest to be measured.
    if (path === 'study') continue;
    const [first = '', second] = path.split('.');
    const [section, key] = second === undefined ? [file, first] : [file[first] as typeof file, second];
    // Seeds draw the settings that a file leaves out. So write every fixed setting, even if it has its default value.
    if (!varied.some((setting) => setting.path === path))
      section[key] ??= writeDefault(first, key, scenario, catalogue);
    else if (isOpen(scenario, path) && path !== 'nemesis.faults') delete section[key];
  }
  const nemesis = file.nemesis as typeof file;
  // A file that lists both `faults` and `every` fixes the kinds of faults. They are still open here, so the original did not list them, and
  // they must be left out again.
  if (isOpen(scenario, 'nemesis.faults') && !isOpen(scenario, 'nemesis.every')) delete nemesis.faults;
  // Likewise, listing the kinds of faults would fix `spares` and `disk.write`. If either is open, the original did not list the kinds.
  if (isOpen(scenario, 'spares') || isOpen(scenario, 'disk.write')) delete nemesis.faults;
  // A list of kinds without `disk` would rule out failed syncs.
  const listsDisk = scenario.nemesis?.faults.some(({ kind, weight }) => kind === 'disk' && weight > 0);
  if (scenario.nemesis?.failsSyncs && !listsDisk) delete nemesis.faults;
  if (varied.some(({ isRequested, alternatives }) => isRequested && !alternatives)) nemesis.swarm = true;
  const { incidents } = scenario.nemesis ?? {};
  if (incidents !== undefined) for (const key of ['every', 'lasts']) delete nemesis[key];
  if (incidents === 'any length') delete file.duration;
  return file as WrittenScenario;
}

function writeDefault(section: string, key: string, scenario: Scenario, catalogue: Catalogue) {
  if (section === 'spares') return 0;
  if (section === 'network') return 'delivery';
  if (section === 'clocks') return formatPpm(0);
  const { options } =
    section === 'options' ? systemOf(scenario, catalogue) : catalogue.workloads.get(scenario.workload.type)!;
  return writeOption(options[key], options[key]!.default);
}

function writeSections(scenario: Scenario, catalogue: Catalogue): WrittenScenario {
  const { name, about, machines, network, workload, nemesis, buggify, expect, limits, ties } = scenario;
  const vary = (scenario.varied ?? []).flatMap(({ path, alternatives }) =>
    alternatives ? [[path, alternatives.map(({ value }) => value as Json)] as const] : [],
  );
  const { roles, ...atLeast } = scenario.atLeast;
  return {
    schema: scenario.schema,
    name,
    ...(about !== '' && { about }),
    ...(unnamed in machines
      ? { protocol: systemName(machines) }
      : { machines: writeMachines(machines, catalogue) }),
    ...(scenario.replicas && { replicas: scenario.replicas.map((set) => [...set]) }),
    ...(scenario.operator && { operator: { ...scenario.operator } }),
    nodes: { ...scenario.nodes },
    ...(scenario.spares !== undefined && { spares: scenario.spares }),
    options: writeOptions(scenario.options, systemOf(scenario, catalogue).options),
    ...(scenario.assumes && { assumes: writeAssumptions(scenario.assumes) }),
    ...(scenario.date !== undefined && { date: scenario.date }),
    duration: formatDuration(scenario.durationUs),
    recovery: formatDuration(scenario.recoveryUs),
    ...(scenario.temporary && { temporary: temporarySettings.filter((path) => scenario.temporary![path]) }),
    core: typeof scenario.core === 'string' ? scenario.core : [...scenario.core],
    ...(scenario.readBack && { readBack: scenario.readBack }),
    ...(scenario.probes && { probes: scenario.probes }),
    ...(scenario.omitted && { omitted: scenario.omitted }),
    ...(scenario.study && { study: writeStudy(scenario.study) }),
    network: writeNetwork(network),
    clocks: writeClocks(scenario.clocks),
    disk: {
      read: writeDistribution(scenario.disk.read),
      write: writeDistribution(scenario.disk.write),
      sync: writeDistribution(scenario.disk.sync),
      ...(scenario.disk.capacityBytes !== undefined && {
        capacity: formatSize(scenario.disk.capacityBytes),
      }),
      renames: scenario.disk.renames ?? 'atomic',
      ...(scenario.disk.afterFailedSync && { afterFailedSync: scenario.disk.afterFailedSync }),
    },
    ...(scenario.linux && { linux: { ...scenario.linux } }),
    workload: writeWorkload(workload, guaranteesIn(scenario, catalogue), catalogue),
    faults: scenario.faults.map(writeTimedFault),
    ...(nemesis !== undefined && { nemesis: writeNemesis(nemesis) }),
    ...(scenario.without && { without: [...scenario.without] }),
    ...(buggify && { buggify: { active: formatOdds(buggify.active), fires: formatOdds(buggify.fires) } }),
    ...((scenario.lockPauses ?? catalogue.hasExecutables) === true && {
      lockPauses: scenario.lockPauses === true,
    }),
    ...(vary.length > 0 && { vary: Object.fromEntries(vary) }),
    checks: writeChecks(scenario, catalogue),
    ...(scenario.invariants && { invariants: scenario.invariants }),
    seeds: [...scenario.seeds],
    expect,
    ...(scenario.warnings && { warnings: scenario.warnings }),
    limits,
    ties,
    atLeast: {
      ...atLeast,
      overlapping: formatOdds(atLeast.overlapping),
      ...(roles && { roles: [...roles] }),
    },
    ...(scenario.regression !== undefined && { regression: scenario.regression }),
    ...(scenario.saved && { saved: writeSavedRun(scenario.saved) }),
    ...structuredClone(valuesFor(pluginKeys(catalogue, 'sections'), scenario)),
  };
}

/**
 * The text of a scenario file. `parseScenario` turns it back into the same scenario.
 * @param changes values that replace those of the scenario, as a file writes them
 */
export const formatScenario = (
  scenario: Scenario,
  catalogue: Catalogue,
  changes: Partial<WrittenScenario> = {},
): string =>
  stringify(
    { ...writeScenario(scenario, catalogue), ...changes },
    { version: '1.2', aliasDuplicateObjects: false, lineWidth: 110 },
  );

function writeWorkload(
  { type, clients, rate, keys, script, options, settings, ...others }: WorkloadSpec,
  guarantees: Guarantees,
  catalogue: Catalogue,
): Written<'workload'> {
  const workload = catalogue.workloads.get(type);
  const table = workload?.options ?? {};
  const writtenOptions = writeOptions(options, table);
  // Always write the options for which the protocol declares a default. If left out, they would get that default, not the workload's own.
  for (const name of Object.keys(workload ? workloadDefaults(workload, guarantees) : {}))
    writtenOptions[name] = writeOption(table[name], options[name]!);
  // The cast is needed because the type treats the values of all unknown keys as options.
  return {
    type,
    ...(clients > 0 && { clients }),
    rate,
    keys,
    ...writtenOptions,
    ...(script && !scriptFromPlugin(others, catalogue) && { script: script.map(writeOperation) }),
    ...structuredClone({ ...settings, ...others }),
  } as Written<'workload'>;
}

function writeOperation({ atUs, value, expects, ids, ...operation }: ScriptedOperation) {
  return {
    ...operation,
    at: formatDuration(atUs),
    ...(value !== undefined && { value: value as Json }),
    ...(expects !== undefined && { expects: expects as 'success' | Record<string, Json> }),
    ...(ids !== undefined && { ids: [...ids] }),
  };
}

function writeClocks({ skewUs, driftPpm, uncertaintyUs, service }: ClockSpec): Written<'clocks'> {
  return {
    skew: formatDuration(skewUs),
    ...(driftPpm !== undefined && { drift: formatPpm(driftPpm) }),
    ...(uncertaintyUs !== undefined && { uncertainty: formatDuration(uncertaintyUs) }),
    ...(service !== undefined && {
      service: {
        every: writeDistribution(service.every),
        error: formatDuration(service.errorUs),
        step: formatDuration(service.stepUs),
        slew: formatPpm(service.slewPpm),
      },
    }),
  };
}

function writeNetwork(network: NetworkSpec): Written<'network'> {
  const { links, regions, between, checksums, partitions, transport, reset } = network;
  return {
    ...writeLink(network),
    links: links.map(({ from, to, ...link }) => ({ from, to, ...writeLink(link) })),
    ...(regions && {
      regions: Object.fromEntries(Object.entries(regions).map(([name, hosts]) => [name, [...hosts]])),
    }),
    ...(between && {
      between: between.map(({ regions: [first, second], ...link }) => ({
        regions: [first, second],
        ...writeLink(link),
      })),
    }),
    ...(checksums !== undefined && { checksums }),
    ...(partitions && { partitions }),
    ...(transport && { transport }),
    ...(reset && { reset: formatOdds(reset) }),
  };
}

function writeLink({
  latency,
  loss,
  duplicate,
  reorder,
  corrupt,
  bandwidth,
}: Partial<LinkSpec>): WrittenLink {
  return {
    ...(latency && { latency: writeDistribution(latency) }),
    ...(loss && { loss: formatOdds(loss) }),
    ...(duplicate && { duplicate: formatOdds(duplicate) }),
    ...(reorder && { reorder: writeReorder(reorder) }),
    ...(corrupt && { corrupt: formatOdds(corrupt) }),
    ...(bandwidth && { bandwidth: writeBandwidth(bandwidth) }),
  };
}

type CheckCatalogue = Pick<Catalogue, 'builtInProtocols' | 'checks' | 'protocols' | 'workloads'>;

/** The checks that another one only tries are left out, since reading the file adds them again. */
function writeChecks(scenario: Scenario, catalogue: CheckCatalogue): Written<'checks'> {
  const implied = catalogue.workloads.get(scenario.workload.type)?.checkOptions;
  return scenario.checks
    .filter(({ triedBy }) => triedBy === undefined)
    .map(
      (check) =>
        writeProgress(check, scenario, catalogue) ??
        writeCheck(check, catalogue.checks.get(check.name), implied?.[check.name]),
    );
}

/** The value of a scenario's `checks` on one line of YAML, such as `[convergence: { settle: 10s }, progress]`. */
export function checksText(scenario: Scenario, catalogue: CheckCatalogue): string {
  const inline = (value: unknown) => stringify(value, { collectionStyle: 'flow', lineWidth: 0 }).trim();
  const entries = writeChecks(scenario, catalogue).map((check) =>
    typeof check === 'string'
      ? check
      : Object.entries(check).map(([name, options]) => `${name}: ${inline(options)}`),
  );
  return `[${entries.join(', ')}]`;
}

/** @param implied the workload's default options for this check, which apply if it is written without any */
function writeCheck(
  { name, options, keepsDefault }: CheckSpec,
  check: Check | undefined,
  implied: OptionValues = {},
): Written<'checks'>[number] {
  const table = check?.options ?? {};
  const written = writeOptions(options, table);
  const kept = keepsDefault ? [timingOfCheck(check!, options).scaledOption!] : [];
  for (const key of [...Object.keys(implied), ...kept])
    written[key] = writeOption(table[key], options[key] ?? table[key]!.default);
  return Object.keys(written).length === 0 ? name : { [name]: written };
}

/**
 * Writes the check `progress` with an explicit `within` if leaving it out would give another default than the check's own, because the
 * protocol guarantees a limit or `patientProgressMs` applies. Undefined in all other cases, which `writeCheck` handles.
 */
function writeProgress(
  { name, options }: CheckSpec,
  scenario: Scenario,
  catalogue: CheckCatalogue,
): Written<'checks'>[number] | undefined {
  if (name !== progressCheck) return undefined;
  const isGuaranteed = configuredParts(scenario, catalogue).some(guaranteedProgressOf);
  if (!isGuaranteed && !hasPatientBound(scenario, catalogue)) return undefined;
  const table = catalogue.checks.get(name)!.options!;
  const { within: _, ...others } = writeOptions(options, table);
  // Leave out the default limit if `recovery` is open, because an explicit `within` would keep seeds from scaling the recovery phase.
  const isImplied = !isGuaranteed && options.within === patientProgressMs && isOpen(scenario, 'recovery');
  const written = isImplied ? others : { within: writeOption(table.within, options.within!), ...others };
  return Object.keys(written).length === 0 ? name : { [name]: written };
}
