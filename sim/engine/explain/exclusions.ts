/** The assumptions that would rule out the faults which a failure needs. Whether they are fair is for the owner of the system to say. */
import { isWarning } from '../../check/verdict.ts';
import type { Outcome } from '../run/outcome.ts';
import { type Assumptions, writeAssumptions } from '../scenario/assumptions.ts';
import { isClient, serverCount } from '../scenario/hosts.ts';
import { rounded } from '../scenario/notation/units.ts';
import { isOpen } from '../scenario/open.ts';
import { progressCheck } from '../scenario/progress-bound.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { NeededSetting } from '../search/shrink/needed-settings.ts';
import type { Shrunk } from '../search/shrink/shrunk.ts';
import type { Fault, FaultKind, TimedFault } from '../world/spec.ts';

const outageKinds: readonly FaultKind[] = ['kill', 'pause', 'partition'];
/** Every system should survive a shorter fault. */
const outageUsMin = 5_000_000;
/** The bounds to suggest, unless the failure needs less than ten times as much: good quartz, and NTP over the internet. */
const usual = { driftPpm: 100, skewUs: 100_000 };

/**
 * Only names assumptions that the scenario does not make yet, and that would change its random faults. A bound is an example.
 * @param shrunk a script with only the faults and settings that the failure needs
 */
export function exclusionsFor(scenario: Scenario, shrunk: Scenario): Assumptions {
  const { nemesis, assumes = {} } = scenario;
  if (nemesis === undefined || scenario.faults.length > 0) return {};
  const faults = shrunk.faults.map(({ fault }) => fault);
  const clockFaults = faults.filter((fault) => fault.kind === 'clock');
  const limits = nemesis.faults.find(({ kind }) => kind === 'clock');
  const standing = (path: string, value = 0) => (isOpen(scenario, path) ? value : 0);
  const driftPpm = Math.max(
    standing('clocks.drift', shrunk.clocks.driftPpm),
    ...clockFaults.map((fault) => ('driftPpm' in fault ? Math.abs(fault.driftPpm) : 0)),
  );
  const skewUs = Math.max(
    standing('clocks.skew', shrunk.clocks.skewUs),
    ...clockFaults.map((fault) =>
      'offsetUs' in fault ? Math.abs(fault.offsetUs) : 'freeze' in fault ? Infinity : 0,
    ),
  );
  const outageUs = longestOutageUsIn(shrunk);
  const choosesTargets = isOpen(scenario, 'nemesis.targets');
  const hasOverlaps =
    shrunk.workload.script?.some(({ overlaps }) => overlaps) ??
    Number(shrunk.workload.options.concurrency) > 1;
  return writeAssumptions({
    ...(scenario.core === 'all' && shrunk.core !== 'all' && { allServers: true }),
    ...(choosesTargets && killedBy(faults).some(isClient) && { clientsStayUp: true }),
    ...(isOpen(scenario, 'workload.concurrency') && hasOverlaps && { sequentialClients: true }),
    ...(nemesis.down === 'minority' &&
      ((choosesTargets && losesMajority(shrunk)) ||
        (scenario.readBack === undefined && endsWithRestart(shrunk))) && { majorityUp: true }),
    ...(driftPpm > 0 &&
      (limits?.driftPpmMax ?? assumes.driftPpmMax) === undefined &&
      !assumes.steadyClocks && {
        driftPpmMax: Math.min(usual.driftPpm, Math.ceil(driftPpm / 10)),
      }),
    ...(skewUs > 0 &&
      (limits?.offsetUsMax ?? assumes.skewUsMax) === undefined && {
        skewUsMax: Math.min(usual.skewUs, Math.ceil(skewUs / 10)),
      }),
    ...((isOpen(scenario, 'nemesis.lasts') || nemesis.incidents === 'any length') &&
      outageUs >= outageUsMin &&
      assumes.outageUsMax === undefined && { outageUsMax: rounded(outageUs / 4) }),
  });
}

/** How long the longest kill, pause or partition of a script lasts. */
export const longestOutageUsIn = ({ faults, durationUs }: Scenario): number =>
  Math.max(
    0,
    ...faults
      .filter(({ fault }) => outageKinds.includes(fault.kind))
      .map(({ atUs = 0, forUs = Infinity }) => Math.min(forUs, durationUs - atUs)),
  );

/** The exclusions that runs have shown to matter. Shrinking may have stopped before it tried to do without a fault or a setting. */
export function neededExclusions(
  scenario: Scenario,
  shrunk: Pick<Shrunk, 'scenario' | 'necessity' | 'neededSettings' | 'isCutShort'>,
): Assumptions {
  const { scenario: small, necessity, neededSettings = [] } = shrunk;
  const needs = (wanted: NeededSetting['type']) => neededSettings.some(({ type }) => type === wanted);
  const exclusions = exclusionsFor(scenario, {
    ...small,
    faults: small.faults.filter((_, at) => necessity[at]?.isNeeded),
    clocks: {
      ...small.clocks,
      ...(!needs('skew') && { skewUs: 0 }),
      ...(!needs('drift') && { driftPpm: 0 }),
    },
  });
  // Shorter outages and calls that do not overlap are only tried late.
  const { maxOutage: _, sequentialClients: __, ...early } = exclusions;
  return shrunk.isCutShort ? early : exclusions;
}

/**
 * What a run that was not shrunk needs. A clock that stays wrong, or a server that stays down, explains a stall or a warning, whereas wrong
 * data and errors may need no fault at all.
 */
export function exclusionsOfLastingFaults(
  { faults: timed, core }: Scenario,
  { record, violations: [violation] }: Outcome,
): Assumptions {
  const isExplained = violation?.check === progressCheck || isWarning(violation ?? {});
  if (!isExplained || timed.length > 0 || record === undefined) return {};
  return writeAssumptions({
    ...(core === 'all' && record.core !== 'all' && { allServers: true }),
    ...(record.faults.some(({ fault }) => 'outlastsRecovery' in fault) && { skewUsMax: usual.skewUs }),
  });
}

const killedBy = (faults: readonly Fault[]): string[] =>
  faults.flatMap((fault) =>
    fault.kind === 'kill' && typeof fault.targets !== 'string' ? fault.targets : [],
  );

/** Whether the script restarts all servers at its end, and they are enough for a majority to have kept the data. */
const endsWithRestart = ({ readBack, nodes }: Scenario): boolean =>
  (readBack === 'restart' || readBack === 'power-failure') && Object.values(nodes).some((count) => count > 2);

/** Whether half or more of at least three servers are down at some moment. */
function losesMajority({ faults, nodes }: Scenario): boolean {
  const servers = serverCount({ nodes });
  const isInForce = ({ atUs = 0, forUs = Infinity }: TimedFault, nowUs: number) =>
    atUs <= nowUs && nowUs < atUs + forUs;
  const downAt = (nowUs: number) =>
    new Set(
      killedBy(faults.filter((line) => isInForce(line, nowUs)).map(({ fault }) => fault)).filter(
        (id) => !isClient(id),
      ),
    );
  return servers > 2 && faults.some(({ atUs = 0 }) => 2 * downAt(atUs).size >= servers);
}
