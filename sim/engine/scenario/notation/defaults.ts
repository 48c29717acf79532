/** The defaults of a scenario that depend on what its machines run. They only fill in what the file leaves out. */

import type { Part } from '../../../../protocols/building-blocks/system.ts';
import { isMap } from '../../../check/plain.ts';
import { allowsFault } from '../../world/faults/permissions.ts';
import { assumes, respecting, strictestOf } from '../assumptions.ts';
import type { Catalogue } from '../catalogue/catalogue.ts';
import { isBuiltIn } from '../catalogue/catalogue.ts';
import { notationsOf } from '../catalogue/plugin.ts';
import { faultList, nemesis as nemesisSection } from '../faults/nemesis.ts';
import { assumptionsOf, guaranteesOf } from '../guarantees.ts';
import { serverCount } from '../hosts.ts';
import { systemKindOf } from '../kind.ts';
import { isMaelstromNode, soleProtocol } from '../machines/spec.ts';
import { sparesDefault } from '../open.ts';
import { withOperatorFaults } from '../operator.ts';
import { nothingRequired } from '../regression.ts';
import type { SystemDescription } from '../replicas/replicas.ts';
import type { Scenario } from '../scenario.ts';
import { isComparedSerially } from '../self-model.ts';
import { machinesIn } from './declarations.ts';
import type { Sections } from './schema.ts';
import type { DataMap } from './source.ts';

/** Turns the short form into an entry of `machines`, and fills in what suits the entries. */
export function withDefaults(
  parsed: Sections,
  written: DataMap,
  parts: readonly Part[],
  catalogue: Catalogue,
): Sections {
  const warnings =
    parsed.warnings ?? (parsed.regression && warningsOfRegression(parsed.regression, catalogue));
  const given: Sections = {
    ...parsed,
    ...('regression' in written && !('atLeast' in written) && { atLeast: nothingRequired }),
    ...(warnings && { warnings }),
  };
  const machines = machinesIn(given);
  if (machines === undefined) return given;
  const { protocol } = soleProtocol(machines) ?? {};
  // Protocols and libraries are meant to survive faults, so they get some unless the file says what happens.
  const isFaultTolerant =
    protocol === undefined ? systemKindOf(given).callsFunctions : !isMaelstromNode(protocol);
  const declared = parts.flatMap((part) => assumes.optional().parse(assumptionsOf(part)) ?? []);
  const sections = {
    ...given,
    machines,
    ...(declared.length > 0 && { assumes: { ...strictestOf(declared), ...given.assumes } }),
    ...(isFaultTolerant && !describesRun(written) && { nemesis: nemesisSection.parse({}) }),
  };
  if (protocol === undefined)
    return withOperator(
      withAssumptions(withFailedSyncs(forAnySystem(sections, written, catalogue), written), written),
    );
  // With several roles, all servers recover by default, because a majority of all servers might not include any machine of some role.
  const roles = Object.keys(catalogue.protocols.get(protocol)?.roles ?? {});
  const tolerant = withToleratedFaults(sections, written, parts[0]);
  // The built-in protocols have scenarios of their own for failing disks.
  const failing = isBuiltIn(sections, catalogue) ? tolerant : withFailedSyncs(tolerant, written);
  return withAssumptions(failing, written, roles.length > 1);
}

const withOperator = (sections: Sections): Sections =>
  sections.nemesis && sections.operator
    ? { ...sections, nemesis: withOperatorFaults(sections.nemesis, sections.operator) }
    : sections;

/** Gives the nemesis the kinds of faults that a protocol claims to survive, unless the file lists its own. */
function withToleratedFaults(sections: Sections, written: DataMap, part: Part | undefined): Sections {
  const { nemesis } = sections;
  const faults = part && guaranteesOf(part).faults;
  if (!nemesis || !faults || (isMap(written.nemesis) && 'faults' in written.nemesis)) return sections;
  const kinds = faultList.parse(faults);
  const needsSpares = kinds.some(({ kind }) => kind === 'members') && !('spares' in written);
  return {
    ...sections,
    nemesis: { ...nemesis, faults: kinds },
    ...(needsSpares && { spares: sparesDefault }),
  };
}

const warningsOfRegression = (check: string, catalogue: Catalogue) =>
  notationsOf(catalogue).flatMap((notation) => notation.warningsOfRegression(check) ?? [])[0];

const describesRun = (written: DataMap): boolean =>
  (isMap(written.workload) && 'script' in written.workload) ||
  ['nemesis', 'faults', 'regression'].some((key) => key in written);

/**
 * The defaults for a system that is not a single protocol, and so declares no guarantees. All servers are healed for the recovery phase, and
 * there is no workload unless the file describes one. Any number of servers may be down at once, except in a cluster of three or more
 * replicas, which gets nothing done without a majority.
 */
function forAnySystem(sections: Sections, written: DataMap, { workloads }: Catalogue): Sections {
  const { nemesis, core, workload } = sections;
  const isLimited = (isMap(written.nemesis) && 'budget' in written.nemesis) || sections.assumes?.majorityUp;
  const described = [...workloads.values()].find(({ notation }) =>
    Object.keys(workload ?? {}).some((key) => Object.hasOwn(notation?.keys ?? {}, key)),
  );
  return {
    ...sections,
    ...(workload && { workload: Object.assign({ type: described?.name ?? 'none' }, workload) }),
    ...(core && !('core' in written) && { core: 'all' }),
    ...(nemesis &&
      !isLimited &&
      !systemKindOf(sections).hasMajority && { nemesis: { ...nemesis, down: 'none' } }),
  };
}

/**
 * Lets syncs fail, if the file lists `disk` or leaves the kinds of faults open. Like a torn power failure, that can leave a hole
 * in a file. The machine reboots afterwards, so the file must also allow crashes.
 */
function withFailedSyncs(sections: Sections, written: DataMap): Sections {
  const { nemesis, assumes: assumed } = sections;
  const given = isMap(written.nemesis) ? written.nemesis : {};
  const isDefault = !('faults' in given) && given.swarm !== false && !assumed?.synchrony;
  const mayTear = nemesis?.storage?.includes('torn') ?? true;
  if (nemesis === undefined) return sections;
  if (!allowsFault(nemesis, 'kill') || sections.without?.includes('kill')) return sections;
  if (!(isDefault && mayTear) && !allowsFault(nemesis, 'disk')) return sections;
  return { ...sections, nemesis: { ...nemesis, failsSyncs: true } };
}

/** @param needsAll the default of `allServers` */
function withAssumptions(sections: Sections, written: DataMap, needsAll = false): Sections {
  const { core, nemesis, assumes: assumed = {} } = sections;
  const { allServers = needsAll, outageUsMax } = assumed;
  return {
    ...sections,
    // Faults of servers outside the core never end, which would break `allServers` and `maxOutage`. So put all servers into the core.
    ...(core && (allServers || outageUsMax !== undefined) && !('core' in written) && { core: 'all' }),
    ...(nemesis && { nemesis: respecting(assumed, nemesis, isMap(written.nemesis) ? written.nemesis : {}) }),
  };
}

/** With one or two servers, keeping a majority up would rule out most faults. So drop that rule unless the file says otherwise. */
export function withoutMajority(scenario: Scenario): Scenario {
  const { nemesis } = scenario;
  if (nemesis === undefined || serverCount(scenario) > 2 || nemesis.keepsMajority) return scenario;
  return { ...scenario, nemesis: { ...nemesis, down: 'none' } };
}

/** Whether clients can read back at the end of a run. Runs that are compared serially have final reads of their own. */
export const readsBack = (system: SystemDescription): boolean =>
  systemKindOf(system).isCluster && !isComparedSerially(system.workload ?? {});

/**
 * Whether the time limit of `progress` defaults to at least `patientProgressMs`. A tighter default is only safe for a built-in protocol
 * under a nemesis, where seeds raise it to suit the protocol's known timeouts.
 */
export const hasPatientBound = (
  { nemesis, machines }: Pick<Sections, 'nemesis' | 'machines'>,
  catalogue: Parameters<typeof isBuiltIn>[1],
): boolean => nemesis === undefined || !isBuiltIn({ machines }, catalogue);
