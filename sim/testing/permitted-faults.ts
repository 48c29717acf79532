/** Judges the faults of a saved failure by what its scenario permits now. */
import { isDeepStrictEqual } from 'node:util';
import type { Protocol, Scenario } from '../engine/index.ts';
import { withSettings } from '../engine/run/settings/chosen.ts';
import { restartsAll } from '../engine/scenario/catalogue/stall.ts';
import { clientIds, hostsOf } from '../engine/scenario/hosts.ts';
import { hostsNamedBy } from '../engine/scenario/hosts-named.ts';
import { holdsObjects } from '../engine/scenario/machines/objects.ts';
import { formatDuration } from '../engine/scenario/notation/units.ts';
import { isOpen } from '../engine/scenario/open.ts';
import { crashingSeveral, includingClients, withSlowDisks } from '../engine/search/nemesis/settings.ts';
import {
  allowsVariantsOf,
  anyServer,
  clockLimitsOf,
  type FaultTarget,
  Permissions,
} from '../engine/world/faults/permissions.ts';
import type { Fault, NemesisSpec, TimedFault } from '../engine/world/spec.ts';

type SavedFault = Pick<TimedFault, 'fault' | 'forUs'>;

/** Whether seeds may give a setting another value than the scenario has. */
export const varies = ({ varied = [] }: Scenario, path: string): boolean =>
  varied.some((setting) => `${path}.`.startsWith(`${setting.path}.`));

/** The nemesis with all that a seed may add to it. */
function widestNemesisOf(now: Scenario): NemesisSpec | undefined {
  if (now.nemesis === undefined) return undefined;
  const targets = isOpen(now, 'nemesis.targets') ? [...crashingSeveral(now), ...includingClients(now)] : [];
  const nemesis = withSettings(now, [...targets, ...withSlowDisks(now)]).nemesis!;
  const listed = now.varied?.flatMap(({ alternatives = [] }) => alternatives) ?? [];
  const joined = <Key extends 'faults' | 'targets'>(key: Key) =>
    [nemesis[key], ...listed.map(({ changes }) => changes.nemesis?.[key] ?? [])].flat() as NemesisSpec[Key];
  return { ...nemesis, faults: joined('faults'), targets: joined('targets') };
}

/** As in `Nemesis.lastsUsMax`, a constant `lasts` is no bound: the search may make a fault longer. */
function lengthUsMaxOf(now: Scenario): number {
  const { lasts, outageUsMax = Infinity } = now.nemesis!;
  if (varies(now, 'nemesis.lasts') || lasts.dist === 'constant') return outageUsMax;
  return Math.min(outageUsMax, lasts.maxUs ?? Infinity);
}

/** Whether the scenario lists a fault of this kind that may hit the same machines for as long. */
const isListed = ({ fault, forUs = 0 }: SavedFault, { faults }: Scenario): boolean =>
  faults.some(
    (line) =>
      line.fault.kind === fault.kind &&
      forUs <= (line.forUs ?? Infinity) &&
      (!('targets' in line.fault && Array.isArray(line.fault.targets)) ||
        hostsNamedBy(fault).every((id) => hostsNamedBy(line.fault).includes(id))),
  );

/**
 * Says which of these faults a scenario no longer has, if any.
 * @param permits whether the nemesis may start a fault. By default only its kind and its variants count
 */
export function forbiddenIn(
  faults: readonly SavedFault[],
  now: Scenario,
  permits = (fault: Fault) => allowsVariantsOf(now.nemesis!, fault, { servers: [] }),
): string | undefined {
  for (const line of faults) {
    const { fault, forUs = 0 } = line;
    const isLeftOut = now.without?.includes(fault.kind) === true;
    if (!isLeftOut && isListed(line, now)) continue;
    if (isLeftOut || now.nemesis === undefined || !permits(fault))
      return `needs the fault ${fault.kind}, which the test no longer has in that form`;
    if (forUs > lengthUsMaxOf(now))
      return `needs the fault ${fault.kind} for ${formatDuration(forUs)}, which is longer than the test allows`;
  }
  return undefined;
}

/** The permissions of a nemesis for the machines of a plan. Only a run could tell who leads or exposes a role, so any server may. */
function permissionsOf(nemesis: NemesisSpec, plan: Scenario, system: Protocol): Permissions<FaultTarget> {
  const clients = clientIds(plan.workload.clients);
  // The body of a test starts its machines, so only the faults tell their names.
  const serverMachines = holdsObjects(plan.machines)
    ? [...new Set(plan.faults.flatMap(({ fault }) => hostsNamedBy(fault))).difference(new Set(clients))].map(
        (id) => ({ id, roleName: '' }),
      )
    : hostsOf(system, plan).servers.map(({ id, role }) => ({
        id,
        roleName: Object.keys(system.roles).find((name) => system.roles[name] === role)!,
      }));
  const clientMachines = clients.map((id) => ({ id, roleName: 'client' }));
  const all = [...serverMachines, ...clientMachines];
  const known = [...anyServer, 'one-client', ...Object.keys(system.roles)];
  const targets = nemesis.targets.map((each) =>
    typeof each !== 'string' || known.includes(each) ? each : 'one',
  );
  const fleet = {
    servers: serverMachines.map(({ id }) => id),
    serverMachines,
    clientMachines,
    isWallSteady: false,
    machine: (id: string) => all.find((each) => each.id === id) ?? { id, roleName: '' },
  };
  return new Permissions<FaultTarget>({ ...nemesis, targets }, fleet, { among: () => undefined });
}

const isDown = (fault: Fault): boolean =>
  fault.kind === 'kill' ||
  fault.kind === 'pause' ||
  (fault.kind === 'partition' && fault.shape === 'isolate');

/** The most servers that these faults keep down at once. */
function mostDown(
  faults: readonly Required<Pick<TimedFault, 'fault' | 'atUs' | 'forUs'>>[],
  servers: readonly string[],
): number {
  const downAt = (us: number) =>
    faults.flatMap(({ fault, atUs, forUs }) =>
      isDown(fault) && atUs <= us && us < atUs + forUs ? hostsNamedBy(fault) : [],
    );
  return Math.max(0, ...faults.map(({ atUs }) => new Set(downAt(atUs)).intersection(new Set(servers)).size));
}

/** Like `forbiddenIn`, for a plan, which also tells the machines and the times of its faults, its clocks, and how it ends. */
export function forbiddenInPlan(plan: Scenario, now: Scenario, system: Protocol): string | undefined {
  const nemesis = widestNemesisOf(now);
  const permissions = nemesis && permissionsOf(nemesis, plan, system);
  const servers = hostsOf(system, plan).servers.map(({ id }) => id);
  const faults = plan.faults.map(({ fault, atUs = 0, forUs = Infinity }) => ({
    fault,
    atUs,
    forUs: Math.min(forUs, plan.durationUs - atUs),
  }));
  const permits = (fault: Fault) => {
    // The plan has the names of the traitors in place of the word that the nemesis allows.
    if (fault.kind === 'byzantine') return permissions!.allows(fault.kind);
    // One kill may stand for several, and the budget is judged below.
    if (fault.kind === 'kill')
      return allowsVariantsOf(nemesis!, fault, { servers }) && permissions!.allowsFinal(fault);
    return isDeepStrictEqual(permissions!.limit(fault), fault);
  };
  const forbidden = forbiddenIn(faults, now, permits);
  if (forbidden !== undefined) return forbidden;

  const random = faults.filter((line) => !isListed(line, now));
  if (servers.length > 0 && mostDown(random, servers) > (permissions?.downMax ?? Infinity))
    return 'needs more servers down at once than the test allows';
  const restart = restartsAll(now.readBack) ? now.readBack : permissions?.restartOfAll;
  const isMild = restart === 'restart' || restart === 'keep';
  if (restartsAll(plan.readBack) && (restart === undefined || (isMild && plan.readBack === 'power-failure')))
    return 'needs the fault kill for all servers at its end, which the test no longer has in that form';
  const { offsetUsMax = Infinity, driftPpmMax = Infinity } = nemesis ? clockLimitsOf(nemesis) : {};
  const { skewUs, driftPpm = 0 } = plan.clocks;
  if (
    (isOpen(now, 'clocks.skew') && skewUs > offsetUsMax) ||
    (isOpen(now, 'clocks.drift') && driftPpm > driftPpmMax)
  )
    return 'needs clocks that are further off than the test allows';
  return undefined;
}
