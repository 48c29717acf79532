/**
 * Chooses how a run ends, and injects its final faults: all servers are restarted, or one minority after another is cut off, and the data
 * is read again. Without these faults, a replica with wrong data would only be noticed if it happened to become the leader.
 */

import { withinOutage } from '../../scenario/assumptions.ts';
import { restartsAll } from '../../scenario/catalogue/stall.ts';
import { minoritiesOf, replicasAmong } from '../../scenario/hosts.ts';
import { readsBack } from '../../scenario/notation/defaults.ts';
import { finalDownUs, progressBoundUs } from '../../scenario/progress-bound.ts';
import type { ProbeTiming, ReadBackKind } from '../../scenario/scenario.ts';
import type { ClusterStudy } from '../../scenario/study.ts';
import type { Nemesis } from '../../world/faults/nemesis.ts';
import type { Run } from '../build.ts';
import type { LastClient } from '../driver.ts';
import type { AppliedCheck } from '../judging/check-runner.ts';

const restartLabel = 'final restart';
const failoverLabel = 'final failover';
export const stepBackLabel = 'final step back';

/** Whether the fault with this label is one of the final faults. The plan of a run omits those, because its replay injects them again. */
export const isFinalFault = (label = ''): boolean =>
  [restartLabel, failoverLabel, stepBackLabel].some((final) => label.startsWith(final));

/** Servers are cut off until the reads are done, but no longer than this: the others may be unable to take over. */
function cutOffUsOf({ scenario, kind }: Pick<Run, 'scenario' | 'kind'>): number {
  const { failoverUs = 0 } = scenario.study ?? (kind.isClusterOfPrograms ? unstudied : {});
  return Math.max(3_000_000, withinOutage(3 * failoverUs, scenario));
}
/** The failover time that is assumed for programs if none has been measured. Real servers may take this long to elect a leader. */
const unstudied: ClusterStudy = { failoverUs: 10_000_000 };
/** The time that servers get to rejoin before others are cut off. */
const rejoinUs = 200_000;

export function chooseReadBack({
  scenario,
  kind,
  workload,
  nemesis,
  world,
  faults,
  recovery,
}: Run): ReadBackKind {
  if (workload.readBack === undefined || !readsBack(scenario)) return 'none';
  const allowed = (kind: ReadBackKind) => (restartsAll(kind) && faults.without.has('kill') ? 'reads' : kind);
  if (scenario.readBack !== undefined) return allowed(scenario.readBack);
  if (scenario.workload.script !== undefined) return 'none';
  if (!nemesis?.isStarted || recovery.hasLostServers) return 'reads';
  // Final failovers are only for short runs, since a long run has already had many. They need three servers or more: with two, neither
  // could safely take over alone.
  const mayFailOver =
    scenario.shortRunEvents !== undefined &&
    world.servers.length > 2 &&
    replicasAmong(world).length > 1 &&
    nemesis.permissions.allows('partition', 'halves') &&
    nemesis.lastsUsMax >= cutOffUsOf({ scenario, kind });
  if (mayFailOver && world.choices.chance([3, 4], failoverLabel)) return 'failovers';
  const storage = nemesis.permissions.restartOfAll;
  if (storage === undefined || (!mayFailOver && world.choices.below(2, restartLabel) === 0)) return 'reads';
  return allowed(storage === 'keep' ? 'restart' : 'power-failure');
}

/**
 * Whether to add probes to a script, which has none by default. If some of its operations failed after the faults were over, only probes
 * can show whether the system stays broken.
 */
export function needsProbesAfterAll({ scenario, workload, driving, ending, recorder }: Run): boolean {
  if (ending.probes !== 'none' || scenario.probes || scenario.readBack) return false;
  if (workload.probe === undefined || driving.lastClient === undefined) return false;
  const { fromUs } = ending.begun[0]!;
  return recorder.history().some(({ type, returnUs }) => type !== 'ok' && (returnUs ?? 0) >= fromUs);
}

/** To be called once the final reads have been chosen. */
export function chooseProbes({
  scenario,
  workload,
  world,
  ending,
  faults,
  checks: { applied },
}: Run): ProbeTiming {
  const { probes, checks, regression, isOriginalRun, nemesis, readBack, workload: spec } = scenario;
  if (workload.probe === undefined) return 'none';
  if (probes !== undefined) return probes;
  const mustProgress = progressBoundUs(checks) !== undefined;
  // A regression test must show that the system serves its clients. Without the check `progress` or a nemesis, that is left to the other
  // timings that its sweep tries.
  if (regression !== undefined && !isOriginalRun)
    return mustProgress || nemesis !== undefined ? 'last' : 'none';
  if (!mustProgress || readBack === 'none' || (spec.script !== undefined && readBack === undefined))
    return 'none';
  // Only probe before the final faults if the probes' writes destroy no evidence. They would if a clock is still wrong, since checks wait
  // for its correction, or if a safety check does not see the probes.
  const isBlind = ({ timing: { class: checkClass, due } }: AppliedCheck) =>
    checkClass === 'safety' && !due.includes('probes');
  const mayBeEarly =
    ending.hasFinalFaults &&
    spec.script === undefined &&
    faults.lasting.length === 0 &&
    !applied.some(isBlind);
  return mayBeEarly && world.choices.chance([1, 4], 'early probes') ? 'twice' : 'last';
}

/** A scenario that says how to read back gets those faults, as it gets the ones that it lists. Otherwise the nemesis has chosen them. */
const startFinal = ({ scenario, nemesis, faults }: Run, ...fault: Parameters<Nemesis['injectFinal']>) =>
  scenario.readBack === undefined ? nemesis!.injectFinal(...fault) : faults.start(...fault);

export async function readAfterRestart(run: Run, client: LastClient): Promise<void> {
  const { world, ending } = run;
  const forUs = withinOutage(finalDownUs, run.scenario);
  const storage = ending.readBack === 'restart' ? 'keep' : 'lose-all';
  world.at(world.nowUs, () => {
    const targets = world.serverMachines
      .filter((machine) => machine.up && !world.spares?.(machine, 'kill'))
      .map(({ id }) => id);
    startFinal(run, { kind: 'kill', targets, storage }, { label: restartLabel, forUs });
  });
  await client.rest(finalDownUs + 1);
  await client.read();
}

/** Reads through each smallest majority of the replicas. The one that has answered last is cut off first, so that another has to answer. */
export async function readWithFailovers(run: Run, client: LastClient): Promise<void> {
  const { world, faults, scenario, kind } = run;
  const cutOffUsMax = cutOffUsOf({ scenario, kind });
  world.network.path.healTheRest();
  for (const left = minoritiesOf(replicasAmong(world)); left.length > 0;) {
    world.at(world.nowUs, () => faults.endAll());
    await client.rest(rejoinUs);
    const place = left.findIndex((minority) => minority.includes(client.lastServer));
    const minority = left.splice(Math.max(0, place), 1)[0]!;
    const groups = [minority, world.names.filter((id) => !minority.includes(id))];
    world.at(world.nowUs, () => {
      const label = `${failoverLabel} of ${minority.join(' ')}`;
      const started = startFinal(run, { kind: 'partition', shape: 'groups', groups }, { label });
      world.at(world.nowUs + cutOffUsMax, () => started && faults.end(started));
    });
    // If the leader has been cut off, wait for the failover first. Until then, programs would forward the reads to the old leader.
    const isDeposed =
      world.hasReplicas && minority.includes(faults.leader.among(world.serverMachines)?.id ?? '');
    const restUs = isDeposed ? Math.min(cutOffUsMax >> 1, scenario.study?.failoverUs ?? 0) : 0;
    await client.rest(restUs + 1);
    await client.read(cutOffUsMax - restUs, minority);
  }
  world.at(world.nowUs, () => faults.endAll());
  await client.rest(1);
}
