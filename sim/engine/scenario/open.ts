/**
 * Decides which settings vary between seeds: those that the file leaves out (*open* settings), and those that it asks to vary with `vary`
 * or `nemesis.swarm`. `run/settings/draw.ts` draws their values.
 */

import type { OptionTable } from '../../../protocols/options.ts';
import { isMap } from '../../check/plain.ts';
import { allowsFault } from '../world/faults/permissions.ts';
import { isUntimed } from '../world/faults/script.ts';
import { alternativesOf, countsOf } from './alternatives.ts';
import { type Catalogue, isBuiltIn } from './catalogue/catalogue.ts';
import { classOf } from './catalogue/check-timing.ts';
import { systemKindOf } from './kind.ts';
import { holdsObjects } from './machines/objects.ts';
import { protocolsOf, soleProtocol } from './machines/spec.ts';
import { systemOf } from './machines/system.ts';
import type { DataMap } from './notation/source.ts';
import { workloadOf } from './notation/workload-model.ts';
import { hasRandomFaults, type Scenario, type VariedSetting } from './scenario.ts';
import { isComparedSerially } from './self-model.ts';

/** The settings of swarm testing: the kinds of faults, how often they start, and how long they last. */
const swarmPaths = ['nemesis.faults', 'nemesis.every', 'nemesis.lasts'];

/** How many spare servers a seed gets, if it changes the members of a cluster whose scenario has not asked for that. */
export const sparesDefault = 2;

/** Whether a setting varies only because the file leaves it out. Without a path: whether any does. */
export const isOpen = ({ varied = [] }: Pick<Scenario, 'varied'>, path?: string): boolean =>
  varied.some((setting) => !setting.isRequested && (path === undefined || setting.path === path));

/** The settings that keep the search from deciding when clients act: it needs to choose them itself, but the scenario has fixed them. */
export const fixedPaceOf = (scenario: Pick<Scenario, 'varied'>): string[] =>
  ['duration', 'workload.rate', 'nemesis.every', 'nemesis.lasts'].filter((path) => !isOpen(scenario, path));

/** The scenario in which open settings keep their defaults. What the file asks to vary still varies. */
export const withoutOpenSettings = ({ varied, ...scenario }: Scenario): Scenario => ({
  varied: varied?.filter(({ isRequested }) => isRequested),
  ...scenario,
});

/** All settings that vary, with one entry for each. `listed` are those under `vary`. */
export function variedSettings(
  scenario: Scenario,
  written: DataMap,
  catalogue: Catalogue,
  listed: readonly VariedSetting[],
): VariedSetting[] {
  const isListed = (path: string) =>
    listed.some((other) => `${path}.`.startsWith(`${other.path}.`) || other.path.startsWith(`${path}.`));
  const isGiven = (path: string) => isWritten(written, path.split('.')) || isListed(path);
  const swarm = isMap(written.nemesis) ? written.nemesis.swarm : undefined;
  // The recovery phase must suit the bound of `progress`, so both are scaled or neither is.
  const isBoundGiven =
    Array.isArray(written.checks) &&
    written.checks.some(
      (check) => isMap(check) && isMap(check.progress) && Object.keys(check.progress).length > 0,
    );
  // A short run would end before the writes stop, and leave the copies no time to converge.
  const stopsWrites = Number(scenario.workload.options.writesUntil) > 0 || isListed('workload.writesUntil');
  const isLengthFixed = isGiven('duration') || stopsWrites;
  const isFixed: Readonly<Record<string, boolean>> = {
    // A list of kinds alone only says which faults are allowed, so seeds still pick among them. Together with `every`, it fixes the kinds
    // for each run.
    'nemesis.faults': swarm === true || (isGiven('nemesis.faults') && isGiven('nemesis.every')),
    ...(swarm === false && Object.fromEntries(swarmPaths.map((path) => [path, true]))),
    spares:
      isGiven('spares') || scenario.spares !== undefined || isGiven('nemesis.faults') || swarm === false,
    // If `disk.write` is open, the search may stall a disk. That is an extra kind of fault, so it is ruled out if the file lists the kinds
    // of faults, or sets the disk's write or sync times.
    'disk.write':
      isGiven('disk.write') || isGiven('disk.sync') || isGiven('nemesis.faults') || swarm === false,
    // Giving a part of `study` leaves the rest to be measured. But if the file fixes the length of faults, the measurements would have no
    // use.
    study: isGiven('nemesis.lasts') || swarm === false,
    recovery: isGiven('recovery') || isBoundGiven,
    duration: isLengthFixed,
    core: isGiven('core') || isLengthFixed || scenario.faults.length > 0,
  };
  const open = drawableSettings(scenario, catalogue).filter((path) => !(isFixed[path] ?? isGiven(path)));
  const reopened = swarm ? swarmPaths.filter((path) => !open.includes(path)) : [];
  const drawn = [...open, ...reopened].filter((path) => !isListed(path));
  return [...drawn.map((path) => (open.includes(path) ? { path } : { path, isRequested: true })), ...listed];
}

/**
 * Lets the seeds of an application draw incidents (lasting trouble for one machine, such as a long outage), unless the file says how often
 * faults occur or how long they last.
 */
export function withIncidents(scenario: Scenario, written: DataMap, catalogue: Catalogue): Scenario {
  const { nemesis, machines, faults, varied = [] } = scenario;
  const isDescribed =
    ['every', 'lasts', 'swarm'].some((key) => isWritten(written, ['nemesis', key])) ||
    varied.some(({ path }) => path.startsWith('nemesis'));
  if (
    nemesis === undefined ||
    isDescribed ||
    protocolsOf(machines).length > 0 ||
    systemKindOf(scenario).isCluster ||
    !isRandom(scenario, catalogue)
  )
    return scenario;
  const incidents = 'duration' in written || faults.length > 0 ? 'within the duration' : 'any length';
  return { ...scenario, nemesis: { ...nemesis, incidents } };
}

/**
 * Lets some seeds pause the threads of executables at their locks. Any Linux may do that, so it needs no faults. But it is left out if the
 * scenario describes one particular run, relies on bounded delays, or compares runs with each other.
 */
export function withLockPauses(scenario: Scenario, written: DataMap, catalogue: Catalogue): Scenario {
  const { workload, regression, assumes, without } = scenario;
  const isParticular = workload.script !== undefined || regression !== undefined;
  const needsSpeed = assumes?.synchrony || without?.includes('pause') || measuresTime(scenario, catalogue);
  const isRuledOut = 'lockPauses' in written || isParticular || needsSpeed || isComparedSerially(workload);
  return catalogue.hasExecutables && !isRuledOut ? { ...scenario, lockPauses: 'sometimes' } : scenario;
}

const measuresTime = ({ checks }: Scenario, catalogue: Catalogue): boolean =>
  checks.some(({ name }) => classOf(name, catalogue) === 'rate');

/** Whether the file gives a value for a path. A value that is not a map covers all paths below it: `nodes: 3` also gives `nodes.server`. */
function isWritten(data: unknown, [key, ...rest]: readonly string[]): boolean {
  if (key === undefined || !isMap(data)) return data !== undefined;
  return isWritten(data[key], rest);
}

/** The paths of the settings that seeds would draw if the scenario gave none of them. */
export function drawableSettings(scenario: Scenario, catalogue: Catalogue): string[] {
  // Only scenarios with random, short runs draw settings. The others describe one particular system, course of events or measurement, so
  // what they leave out keeps its default.
  if (!isRandom(scenario, catalogue) || !systemKindOf(scenario).hasShortRuns) return [];
  const { network, workload, assumes, nemesis } = scenario;
  const { roles, options, clients } = systemOf(scenario, catalogue);
  // The number of servers is fixed if the entry gives a `count`, and always for programs, which know their peers from their own
  // configuration.
  const isCounted =
    systemKindOf(scenario).isClusterOfPrograms || soleProtocol(scenario.machines)?.count !== undefined;
  const sizes = Object.keys(roles).filter((name) => !isCounted && countsOf(roles[name]!).length > 0);
  const names = (section: string, keys: readonly string[]) => keys.map((key) => `${section}.${key}`);
  const varying = (table: OptionTable) =>
    Object.keys(table).filter((name) => alternativesOf(table[name]!).length > 0);
  const hasOneLatency = network.links.length === 0 && network.between === undefined;
  const allowsPackets = (variant: string) => nemesis !== undefined && allowsFault(nemesis, 'packet', variant);
  const allowsClocks = (variant: string) =>
    nemesis !== undefined && allowsFault(nemesis, 'clock', variant) && !scenario.without?.includes('clock');
  const { preserving, inBulk = {}, operations, options: workloadOptions } = workloadOf(workload, catalogue);
  const mayBeSlow = !assumes?.synchrony;
  const mayGrow = Object.entries(roles)
    .slice(0, 1)
    .some(
      ([name, { count, countMax = Infinity }]) => (scenario.nodes[name] ?? count) + sparesDefault <= countMax,
    );
  const hasClients = workload.clients > 0 && operations?.length !== 0;
  const mayOverlap = systemKindOf(scenario).runsClientCode && !assumes?.sequentialClients;
  // Whether experiments measure the system's timeouts before the sweep. Not for a built-in protocol, whose timeouts are known; not for
  // locks, whose clients wait for each other and whose lease sets the pace; and not for a test of objects, which may start other machines
  // in each run.
  const isStudied =
    !isBuiltIn(scenario, catalogue) &&
    !holdsObjects(scenario.machines) &&
    hasClients &&
    !['mutex', 'lock'].includes(workload.type);
  const paths = [
    ...(namesMachines(scenario)
      ? []
      : [...names('nodes', sizes), ...(hasClients ? ['workload.clients'] : [])]),
    ...names('options', varying(options)),
    ...(mayEndEarly(scenario) ? ['duration'] : []),
    'recovery',
    ...(scenario.core === 'majority' || systemKindOf(scenario).mayLoseServers ? ['core'] : []),
    ...names('network', [
      ...(hasOneLatency && mayBeSlow ? ['latency'] : []),
      ...(allowsPackets('loss') ? ['loss'] : []),
      ...(allowsPackets('duplicate') ? ['duplicate'] : []),
      ...(allowsPackets('delay') ? ['reorder'] : []),
      'partitions',
    ]),
    ...(mayBeSlow ? ['disk.sync'] : []),
    ...(hasClients ? ['workload.rate', 'workload.keys'] : []),
    ...names('workload', [...new Set([...varying(workloadOptions), ...Object.keys(inBulk)])]),
    ...(systemKindOf(scenario).isClusterOfPrograms && 'timeout' in workloadOptions
      ? ['workload.timeout']
      : []),
    ...names('workload', preserving ? [preserving.option] : []),
    ...swarmPaths,
    ...(isStudied ? ['study'] : []),
    // The remaining settings are not drawn at random. Only search strategies give them values.
    'nemesis.targets',
    ...(mayBeSlow && isStudied ? ['disk.write'] : []),
    ...(clients.members !== undefined && mayGrow && mayBeSlow && !namesMachines(scenario) ? ['spares'] : []),
    ...(allowsClocks('offset') ? ['clocks.skew'] : []),
    ...(allowsClocks('drift') ? ['clocks.drift'] : []),
    ...('concurrency' in workloadOptions && mayOverlap ? ['workload.concurrency'] : []),
    ...names(
      'workload',
      ['overstay', 'autoRenew', 'stopAfter'].filter((name) => name in workloadOptions),
    ),
  ];
  return nemesis === undefined ? paths.filter((path) => !needsNemesis(path)) : paths;
}

/**
 * Whether seeds may shorten the run, which must not end before the faults that the file lists are over. Without a nemesis, the search that
 * places untimed faults knows when they are over. A run with a nemesis ends without regard to them, so it must list no faults.
 */
const mayEndEarly = ({ faults, nemesis }: Scenario): boolean =>
  nemesis === undefined ? faults.every(isUntimed) : faults.length === 0;

/** Whether a setting belongs to a nemesis, or to a strategy that works with one. */
const needsNemesis = (path: string): boolean =>
  path.startsWith('nemesis.') ||
  ['core', 'study', 'disk.write', 'workload.concurrency', 'workload.stopAfter'].includes(path);

/** Whether faults and operations are random, and no check measures time. */
function isRandom(scenario: Scenario, catalogue: Catalogue): boolean {
  return (
    hasRandomFaults(scenario) && !measuresTime(scenario, catalogue) && scenario.workload.script === undefined
  );
}

/**
 * Whether the scenario refers to particular machines, so that seeds must not change their number. Any listed fault counts, because it was
 * written for a cluster of one size.
 */
const namesMachines = ({ network, core, faults, nemesis }: Scenario): boolean =>
  faults.length > 0 ||
  network.links.length > 0 ||
  network.regions !== undefined ||
  [core, ...(nemesis?.targets ?? [])].some((targets) => typeof targets !== 'string');
