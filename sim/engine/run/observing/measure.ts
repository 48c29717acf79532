/** Counts what has happened in a run. */

import { overlap } from '../../../check/index.ts';
import { isClient } from '../../scenario/hosts.ts';
import { fixedPaceOf, isOpen } from '../../scenario/open.ts';
import { hasArgument, isGranted } from '../../scenario/slow-start.ts';
import type { FaultKind, FaultVariant } from '../../world/spec.ts';
import type { World } from '../../world/world.ts';
import { finishedRun, type Run } from '../build.ts';
import { unhealthyIn } from '../judging/unhealthy.ts';
import type { Judgement, Measurements, Outcome } from '../outcome.ts';
import { withoutIdleChoices } from '../settings/linux.ts';
import { createFaultTimeline, measureRunAvailability } from './availability.ts';
import { exercisedIn } from './exercised.ts';
import { numbersIn } from './exposed.ts';

/** To be called when the run has been judged. */
export function describeRun(
  run: Run,
  measurements: Measurements,
): Omit<Outcome, keyof Judgement | 'seed' | 'wallMs'> {
  const { world, recording } = run;
  const missingFeatures = world.programs.missingFeatures.list();
  const { unexpectedReplies = 0, steerableTo } = run.driving.report();
  const { readBack, probes } = run.ending;
  const reportedFacts = [...run.checks.facts.reported];
  return {
    fingerprint: world.fingerprint.hex(),
    events: world.loop.event + 1,
    ...(world.programs.systemCalls > 0 && { systemCalls: world.programs.systemCalls }),
    virtualUs: world.nowUs,
    exercised: exercisedIn(run),
    sometimes: Object.assign(run.checks.sometimes(), run.assertions.sometimes),
    ...(reportedFacts.length > 0 && { reportedFacts }),
    ...(unexpectedReplies > 0 && { unexpectedReplies }),
    ...measurements,
    ...unhealthyIn(run),
    ...messagesWithoutHandler(run),
    ...(missingFeatures.length > 0 && { missingFeatures }),
    ...forwardedPortsIn(world),
    ...(world.observers.hasPrinted && { hasPrinted: true }),
    ...(world.usesGlobals && { usesGlobals: true }),
    ...(recording && {
      record: recording.finish(world, run.faults, {
        history: run.recorder.history(),
        ...(run.driving.script && { script: run.driving.script() }),
        ...(steerableTo && { steerableTo }),
        settings: withoutIdleChoices(run.settings, world.programs.linux),
        checks: run.checks.applied.map(({ name, options, triedBy }) => ({
          name,
          options,
          ...(triedBy && { triedBy }),
        })),
        core: run.recovery.plannedCore,
        phases: run.phases.lengths,
        ending: { ...(readBack !== 'none' && { readBack }), ...(probes !== 'none' && { probes }) },
      }),
    }),
  };
}

/**
 * Measures what the workload and the faults have done. Call it before the final reads, which would distort the numbers.
 * @param operation if set, only operations with this `f` count for availability
 */
export function measure(run: Run, operation: string | undefined): Measurements {
  const { world, faults, checks } = run;
  const history = run.recorder.history();
  const count = (wanted: string) => history.filter(({ type }) => type === wanted).length;
  const measured = history.filter(({ f }) => operation === undefined || f === operation);
  // The pauses between the calls of a test say nothing about the system.
  const availability = run.driver.controlsRun
    ? undefined
    : measureRunAvailability(measured, faults.started, world);
  const { sent, delivered, duplicated } = world.network.counters;
  const { callsInFlight } = run.recorder;
  const { skewUs, driftPpm = 0 } = run.scenario.clocks;
  const damage = world.disks.damageAccount.totals();
  const halts = world.machines.reduce((sum, machine) => sum + machine.halts, 0);
  return {
    faults: faults.counts(),
    ...extentOfFaults(run),
    ...(run.scenario.replicas && { replicas: run.scenario.replicas }),
    ...(run.scenario.study && { study: run.scenario.study, writesUnderFaults: writesUnderFaults(run) }),
    ...(Object.keys(run.attacks.effective).length > 0 && { attacks: run.attacks }),
    ...(run.singleFaults.total > 0 && { singleFaults: run.singleFaults }),
    ...(callsInFlight > 1 && { callsInFlight }),
    ...(run.calibration?.isReliable === false && { isPaceGuessed: true }),
    ...whyUndirected(run),
    ...(run.script.hasMissedLeader && { hasMissedLeader: true }),
    ...(skewUs > 0 && { skewUs }),
    ...(driftPpm > 0 && { driftPpm }),
    servers: world.servers.length,
    drawn: Object.assign(
      Object.fromEntries(
        withoutIdleChoices(run.settings, world.programs.linux).map(({ path, value }) => [path, value]),
      ),
      run.recovery.drawn,
      world.buggify?.drawn,
    ),
    ...(Object.values(damage).some((total) => total > 0) && { damage }),
    ...(halts > 0 && { halts }),
    ...(run.kind.runsProcesses && {
      processes: world.serverMachines.reduce((sum, { boots }) => sum + boots, 0),
    }),
    messages: { sent, delivered, lost: world.network.wire.vanished, duplicated },
    syncs: world.disks.syncs,
    figures: checks.figures(() => finishedRun(run)),
    exposed: exposedNumbers(world),
    operations: {
      invoked: history.length,
      ok: count('ok'),
      fail: count('fail'),
      info: count('info'),
      overlapping: overlap(history)[0],
    },
    ...(availability && { availability }),
  };
}

/**
 * The numbers that the servers expose at the end of a run, by name: the largest of all servers. Those in nested objects are
 * left out, because their names may contain keys of the workload.
 */
function exposedNumbers({ serverMachines }: World): Record<string, number> {
  const largest: Record<string, number> = {};
  for (const machine of serverMachines) {
    for (const [name, value] of numbersIn(machine.state() ?? {}, 1)) {
      if (Number.isFinite(value)) largest[name] = Math.max(largest[name] ?? value, value);
    }
  }
  return largest;
}

function forwardedPortsIn({ network, names }: World): Pick<Outcome, 'forwardedPorts'> {
  const ports = [...network.localhost.forwarded].map(([port, machine]) => [port, names[machine]!]);
  return ports.length === 0 ? {} : { forwardedPorts: Object.fromEntries(ports) };
}

function messagesWithoutHandler({ world, faults }: Run): Pick<Outcome, 'undelivered' | 'handled'> {
  const { undelivered, network } = world;
  // After data may have been corrupted, a message to an unknown machine is not the program's mistake, because the name may be garbled.
  const mayBeDamaged =
    network.counters.corrupted > 0 ||
    faults.started.some(({ line: { fault } }) => fault.kind === 'byzantine' || fault.kind === 'disk');
  const messages = undelivered.list().filter(({ why }) => why === 'no-handler' || !mayBeDamaged);
  return {
    ...(messages.length > 0 && { undelivered: messages }),
    ...(undelivered.handled.size > 0 && { handled: [...undelivered.handled].sort() }),
  };
}

function writesUnderFaults({ faults, world, recorder, workload }: Run): number {
  const periods = createFaultTimeline(faults.started, world.nowUs).faults.filter(({ started }) =>
    started.tookEffect(),
  );
  const writes = recorder
    .history()
    .filter((each) => isGranted(each) && (workload.isWrite ?? hasArgument)(each));
  return writes.filter(({ returnUs }) =>
    periods.some(({ fromUs, toUs }) => fromUs < returnUs! && returnUs! < toUs),
  ).length;
}

function extentOfFaults({
  faults,
  world,
}: Run): Pick<Measurements, 'longestFaultsUs' | 'clientFaults' | 'serverFaults' | 'faultVariants'> {
  const longestFaultsUs: Partial<Record<FaultKind, number>> = {};
  const [clientFaults, serverFaults] = [new Set<FaultKind>(), new Set<FaultKind>()];
  const variants = new Set<FaultVariant>();
  for (const { started, fromUs, toUs } of createFaultTimeline(faults.started, world.nowUs).faults) {
    if (!started.tookEffect()) continue;
    const { fault } = started.line;
    const { kind } = fault;
    if (kind === 'client') variants.add(fault.action);
    if (kind === 'disk') variants.add(fault.shape);
    // A fault that never ended has shown no recovery.
    if (toUs < world.nowUs) longestFaultsUs[kind] = Math.max(longestFaultsUs[kind] ?? 0, toUs - fromUs);
    for (const host of started.hosts) (isClient(host) ? clientFaults : serverFaults).add(kind);
  }
  return {
    longestFaultsUs,
    ...(clientFaults.size > 0 && { clientFaults: [...clientFaults].sort() }),
    ...(serverFaults.size > 0 && { serverFaults: [...serverFaults].sort() }),
    ...(variants.size > 0 && { faultVariants: [...variants].sort() }),
  };
}

/**
 * Why the search could not decide when clients act. Fixed settings are not reported for built-in protocols, whose scenarios fix their pace
 * on purpose, for the body of a test, or for the workload `mutex`, whose clients are directed in another way.
 */
function whyUndirected({ given, driver, isBuiltIn, pacing, recorder }: Run): Pick<Outcome, 'undirected'> {
  if (pacing.hasNeverWaited) return { undirected: { fixed: [] } };
  if (
    !isOpen(given) ||
    driver.controlsRun ||
    recorder.ok === 0 ||
    given.workload.type === 'mutex' ||
    isBuiltIn
  )
    return {};
  const fixed = given.nemesis === undefined ? [] : fixedPaceOf(given);
  return fixed.length === 0 ? {} : { undirected: { fixed } };
}
