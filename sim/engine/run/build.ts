/** Builds the parts of a run, and connects them. */

import type { AnyProgram, Host } from '../../../protocols/host.ts';
import type { Violation } from '../../check/index.ts';
import { limitsDefault } from '../kernel/loop.ts';
import { LockRecorder } from '../locks/recorder.ts';
import { besideStandingErrors } from '../scenario/assumptions.ts';
import type { Catalogue } from '../scenario/catalogue/catalogue.ts';
import type { FinishedRun } from '../scenario/catalogue/content.ts';
import { missingMethodError } from '../scenario/catalogue/implemented.ts';
import { changesMembers, hostsOf, operatorId, testHostId } from '../scenario/hosts.ts';
import type { Scenario } from '../scenario/index.ts';
import type { Machines } from '../scenario/machines/spec.ts';
import { isMaelstromNode, protocolsOf } from '../scenario/machines/spec.ts';
import { type System, systemOf } from '../scenario/machines/system.ts';
import { workloadOf } from '../scenario/notation/workload-model.ts';
import { findReplicas, roleNameOf } from '../scenario/replicas/replicas.ts';
import { isScripted } from '../scenario/scenario.ts';
import { isGranted } from '../scenario/slow-start.ts';
import type { TraceEvent } from '../world/events.ts';
import { Faults } from '../world/faults/faults.ts';
import { Nemesis } from '../world/faults/nemesis.ts';
import { FaultScript } from '../world/faults/script.ts';
import { HandlerSites } from '../world/machines/handler-sites.ts';
import { Membership } from '../world/machines/membership.ts';
import type { ProcessHost } from '../world/programs/process-host.ts';
import { World, type WorldMachine, type WorldObserver, type WorldSpec } from '../world/world.ts';
import type { ActiveDriver, Driver, DriverContext } from './driver.ts';
import { Pacing } from './drivers/pacing.ts';
import { scriptDriver } from './drivers/script.ts';
import { afterSetUp, type TestSetUp } from './drivers/set-up.ts';
import { workloadDriver } from './drivers/workload.ts';
import { Assertions, uncaughtViolation } from './judging/assertions.ts';
import { CheckRunner } from './judging/check-runner.ts';
import { DataInvariants } from './judging/data-invariants.ts';
import { orphanedLocksOf } from './judging/orphans.ts';
import { createFaultTimeline } from './observing/availability.ts';
import { largestClockErrorUs } from './observing/clock-error.ts';
import { NearMisses } from './observing/near-misses.ts';
import { Recorder } from './observing/recorder.ts';
import { Recording } from './observing/recording.ts';
import { StormWatch } from './observing/storm.ts';
import { addOperator } from './operator.ts';
import { RunEnding } from './phases/ending.ts';
import { Phases } from './phases/phases.ts';
import { Recovery } from './phases/recovery.ts';
import type { AnalysedRun, RunAnalysis } from './plugin.ts';
import { analysesOf } from './plugin.ts';
import type { DrawOptions } from './settings/draw.ts';
import type { DrawnRun } from './strategy.ts';

export interface BuildOptions extends DrawOptions {
  /** Default: the script of the scenario if it has one, and otherwise its workload. */
  readonly driver?: Driver;
  /** Starts the machines of a test before the driver, the strategy and the phases begin. */
  readonly setUp?: TestSetUp | undefined;
  /** Is called with each event of a recorded run when it happens. */
  readonly watchTrace?: (event: TraceEvent) => void;
  /**
   * The run goes on when an invariant is violated, so that it shows the consequences, and the other checks are still judged. Its first
   * violation stays the same. A failed assertion or an uncaught error ends it nevertheless.
   */
  readonly outlastsInvariants?: boolean;
}

/** The parts of a run. */
export interface Run extends AnalysedRun {
  readonly driver: Driver;
  readonly analyses: readonly RunAnalysis[];
  readonly script: FaultScript;
  readonly checks: CheckRunner;
  readonly assertions: Assertions;
  readonly invariants: DataInvariants;
  readonly recording: Recording | undefined;
  readonly storms: StormWatch | undefined;
}

/** Every machine is about to boot, and no fault is scheduled yet. */
export function buildRun(drawn: DrawnRun, catalogue: Catalogue, options: BuildOptions): Run {
  const { given, scenario, seed, settings, choices } = drawn;
  const { kind, isBuiltIn, calibration, census } = drawn.profile;
  const { record, setUp, watchTrace } = options;
  const driver = afterSetUp(setUp, options.driver ?? driverOf(given));
  const system = systemOf(given, catalogue);
  const checks = new CheckRunner(scenario, catalogue, options.outlastsInvariants === true);
  const recorder = createRecorder(
    () => world,
    (f) => nemesis?.warmUp.noteSuccess(f),
  );
  const recording = record === 'full' ? new Recording() : undefined;
  const end = (violation?: Violation) => {
    if (violation !== undefined) checks.violations.push(violation);
    world.loop.stop();
  };
  const observer: WorldObserver = {
    turn(machine) {
      if (!machine.up) recorder.killed(machine.id);
      if (recording !== undefined) recording.observe(machine, world);
      else machine.incarnation?.tryViews(world.usesGlobals || machine.incarnation.hasProgramView);
      if (checks.observe(machine, world)) end();
      const violation = faults.areHeld || checks.haveEndedRun ? undefined : run.invariants.observe(machine);
      if (violation !== undefined && checks.noteBrokenInvariant(violation)) end();
    },
    uncaught(machine, error) {
      // Asking a client for what it does not offer is a mistake in the scenario, not a bug.
      if ((error as Error | undefined)?.name === missingMethodError) world.observers.failure ??= { error };
      const plain = uncaughtViolation(machine.id, error, world.nowUs);
      end(
        run.analyses.reduce((violation, analysis) => analysis.explainCrash(violation, machine, run), plain),
      );
    },
    ...(recording && {
      trace(event) {
        recording.trace.push(event);
        watchTrace?.(event);
      },
    }),
  };

  let driving: ActiveDriver | undefined;
  const { machines, membership } = createMachines(drawn, system, driver, (host: Host<never>) =>
    host.id === operatorId ? world.operator!.boot(host as ProcessHost) : driving!.boot(host),
  );
  const world: World = World.build(
    worldSpec(drawn, catalogue, driver),
    machines,
    choices,
    observer,
    membership,
  );
  const followsRequests = driver.followsRequests === true || needsAccesses(scenario);
  world.programs.accesses.isFollowing = world.observers.isTraced || followsRequests;
  world.programs.accesses.judgesRequests = followsRequests;
  if (!followsRequests && !kind.isJudgedAsApplication) world.programs.stacks.beSparing();
  world.programs.missingFeatures.trustsTasks = followsRequests;
  world.programs.exported.areCalled = kind.callsFunctions;
  world.programs.processIds.mayChange = !kind.isComparedSerially;
  world.programs.hasLockPauses = scenario.lockPauses === true;
  world.programs.lacksDisassembler = scenario.lacksDisassembler === true;
  checks.watch(world);
  // For a user's cluster, assume that it elects a leader. A built-in protocol needs no such guess, because it says which server leads.
  const leadership = kind.isCluster && !isBuiltIn ? 'elected' : 'none';
  const faults = new Faults(world, new Set(scenario.without), scenario.study?.leader ?? leadership);
  addOperator(world, faults, scenario, catalogue);
  // V8 creates a function in the old generation if it is assigned to a property right away, and there it would keep the whole run alive.
  const disturbedUntilUs = (): number => (faults.areHeld ? 0 : plannedDurationUs(context));
  world.programs.missingFeatures.explainsRequests = () =>
    faults.started.length + world.programs.disturbances.periods.length === 0;
  world.programs.disturbances.untilUs = disturbedUntilUs;
  const limited = scenario.nemesis && besideStandingErrors(scenario.nemesis, scenario, given.clocks);
  const nemesis = limited && new Nemesis(world, faults, limited, scenario.durationUs);
  const verdictOf = (check: string) => checks.verdictOf(check, finishedRun(run));
  const script = new FaultScript(world, faults, scenario.faults, scenario.durationUs);
  const context: DriverContext = {
    given,
    scenario,
    settings,
    seed,
    kind,
    isBuiltIn,
    calibration,
    census,
    catalogue,
    system,
    workload: workloadOf(scenario.workload, catalogue),
    world,
    faults,
    script,
    nemesis,
    phases: new Phases(world, nemesis, scenario, kind, drawn.startEvents),
    pacing: new Pacing(),
    attacks: { effective: {}, tried: [], failovers: 0 },
    singleFaults: { total: 0, parts: 0, tried: [], missed: [], skipped: [], rounds: [] },
    nearMisses: new NearMisses(world, checks.facts),
    recovery: new Recovery(world, faults, scenario, given.recoveryUs),
    ending: new RunEnding(),
    recorder,
    isRecorded: recording !== undefined,
    locks: scenario.workload.type === 'mutex' ? new LockRecorder(scenario, world, faults) : undefined,
    verdictOf,
    staleUs: () => checks.staleUs,
    clockErrorUs: () => largestClockErrorUs(faults.started, scenario.clocks, world.nowUs),
    end,
  };
  driving = driver.start(context);
  const run: Run = {
    driver,
    driving,
    analyses: analysesOf(catalogue),
    checks,
    invariants: new DataInvariants(scenario, catalogue, world),
    assertions: new Assertions(world, end),
    recording,
    storms: protocolsOf(scenario.machines).some(isMaelstromNode) ? new StormWatch(world) : undefined,
    followsRequests,
    ...context,
    script,
  };
  return run;
}

/**
 * Whether the run must log what programs access, such as SQL statements and files. The interruptions of a script need that log, and so does
 * the check for leaked database connections.
 */
const needsAccesses = ({ workload, machines }: Scenario): boolean =>
  workload.script?.some(({ interrupt }) => interrupt !== undefined) === true ||
  Object.values(machines).some(({ kind }) => kind === 'service');

function driverOf(scenario: Scenario): Driver {
  const { script } = scenario.workload;
  return script === undefined ? workloadDriver : scriptDriver(script, isScripted(scenario));
}

/** The latest end of the safety phase that leaves the recovery phase its length. */
const plannedDurationUs = ({ scenario, phases }: DriverContext): number =>
  scenario.durationUs + phases.delayUs - phases.droppedUs;

/** The run so far, as checks see it. */
export function finishedRun(run: Run): FinishedRun {
  const { workload, catalogue, ending } = run;
  const [{ clocks }, { network }] = [run.scenario, run.recovery.settings];
  const { core, phaseUs } = run.recovery;
  const { model } = workload;
  const { faults, endUs } = createFaultTimeline(run.faults.started, run.world.nowUs);
  const { diagnosis, unexpectedReplies = 0 } = run.driving.report();
  const databases = run.world.machines.flatMap(({ database }) => database ?? []);
  const finished: FinishedRun = {
    isScripted: run.driver.isScripted,
    history: run.recorder.history(),
    faultTimeline: { faults: [...faults, ...run.world.programs.disturbances.periods], endUs },
    shutdowns: run.world.machines.some(({ shutdowns }) => shutdowns.length > 0) ? shutdownsOf(run) : [],
    ...(databases.length > 0 && {
      keptConnections: databases.flatMap((database) => database.keptConnections()),
    }),
    locks: run.locks,
    orphanedLocks: orphanedLocksOf(run),
    workload,
    model: model === undefined ? undefined : catalogue.models.get(model),
    ...(core && { healed: new Set(core.flatMap(({ id }) => (run.world.operator?.isOutside(id) ? [] : id))) }),
    recoveryUs: phaseUs && { from: phaseUs.from, to: ending.begun[1]?.fromUs ?? run.world.nowUs },
    stages: ending.begun,
    readBack: ending.readBack,
    isLossy: [network, ...network.links].some(({ loss }) => loss?.[0]),
    clockErrorUs: largestClockErrorUs(run.faults.started, clocks, run.world.nowUs),
    stall: ending.stall,
    hasProbes: ending.probes !== 'none',
    probed: ending.probed,
    toleratedFailures: ending.toleratedFailures,
    unverifiedWrites: run.scenario.checks.some(({ name }) => name === 'linearizable')
      ? 0
      : ending.unverifiedWrites,
    workloadOptions: run.scenario.workload.options,
    study: run.scenario.study,
    hasDiverged: unexpectedReplies > 0,
    isApplication: run.driving.context !== undefined && run.kind.isJudgedAsApplication,
    wallClocks: run.recovery.wallClocks,
    diagnosis,
    retransmittedUs: run.recovery.settledUs,
    plannedEndUs: run.phases.recoveryEndUs,
  };
  for (const analysis of run.analyses) Object.assign(finished, analysis.factsOf(run));
  return finished;
}

function shutdownsOf({ world, faults }: Run): FinishedRun['shutdowns'] {
  const others = faults.started.filter(
    ({ line: { fault } }) => fault.kind !== 'restart' || fault.how !== 'stop',
  );
  const firstUs = Math.min(
    others[0]?.line.atUs ?? Number.POSITIVE_INFINITY,
    world.programs.disturbances.periods[0]?.fromUs ?? Number.POSITIVE_INFINITY,
  );
  return world.machines
    .flatMap(({ shutdowns }) => shutdowns)
    .map((shutdown) => ({ ...shutdown, isDisturbed: firstUs <= shutdown.toUs }))
    .sort((left, right) => left.toUs - right.toUs);
}

/** Operations also go into the fingerprint and the trace, and a bug in client code counts like one in a server. */
const createRecorder = (world: () => World, granted: (f: string) => void): Recorder =>
  new Recorder(() => world().nowUs, {
    event(host, { f, key, type, value, ok, answer }) {
      if (type === 'ok' && isGranted({ type, answer, output: ok ?? value })) granted(f);
      world().fingerprint.addText(type);
      world().observers.operates(world().indexOf(host), {
        stage: type,
        f,
        ...(key !== undefined && { key }),
        ...(value !== undefined && { value }),
      });
    },
    bug(host, error) {
      world().observers.uncaught(world().indexOf(host), error);
    },
  });

/** The servers, the clients, the machine of the driver, and the operator. */
function createMachines(
  { scenario, profile }: DrawnRun,
  system: System,
  { hasMachine }: Driver,
  driven: AnyProgram,
): { readonly machines: WorldMachine[]; readonly membership?: Membership } {
  const { nodes, spares, options, workload } = scenario;
  const { servers, clients } = hostsOf(system, { nodes, spares, clients: workload.clients });
  const ids = servers.map(({ id }) => id);
  // Separate entries of `machines` only count as replicas of each other in a cluster. In an application, each entry is a group of its own.
  const replicas = profile.kind.isClusterOfPrograms ? findReplicas(scenario) : [];
  const all = servers.map(
    ({ id, role, isSpare }): WorldMachine => ({
      id,
      entry: role.prefix,
      roleName: Object.keys(system.roles).find((name) => system.roles[name] === role)!,
      group: roleNameOf(role.prefix, replicas),
      program: role.program(options as never),
      role: role.isExemptFromFaults === true ? 'operator' : isSpare ? 'spare' : 'server',
      ...(role.sharesDisk === true && { sharesDisk: true }),
    }),
  );
  const machines: WorldMachine[] = [
    ...all.filter(({ role }) => role !== 'operator'),
    ...clients.map((id) => ({ id, program: driven, role: 'client' as const })),
    ...(hasMachine ? [{ id: testHostId, program: driven, role: 'operator' as const }] : []),
    ...all.filter(({ role }) => role === 'operator'),
  ];
  if (scenario.operator)
    return { machines: [...machines, { id: operatorId, program: driven, role: 'operator' }] };
  if (!changesMembers(scenario)) return { machines };
  const connect = system.clients.learners ?? system.clients.members;
  if (connect === undefined) throw new TypeError(`${system.name} does not support membership changes`);
  const membership = new Membership(servers.filter(({ isSpare }) => !isSpare).map(({ id }) => id));
  const program: AnyProgram = membership.program((host) => connect(host, ids, options as never));
  return { machines: [...machines, { id: operatorId, program, role: 'operator' }], membership };
}

const sitesByMachines = new WeakMap<Machines, HandlerSites>();

/** How many machines a test may start. */
const testMachinesMax = 50;

function worldSpec(
  { scenario, profile }: DrawnRun,
  { messageReader }: Catalogue,
  { hasMachine }: Driver,
): WorldSpec {
  const { machines, network, clocks, date, disk, linux, ties, buggify, limits, assumes } = scenario;
  const handlerSites = sitesByMachines.get(machines) ?? new HandlerSites();
  sitesByMachines.set(machines, handlerSites);
  const hasReplicas = profile.kind.isClusterOfPrograms;
  const spec = {
    network,
    clocks: assumes?.skewUsMax === undefined ? clocks : { ...clocks, isWallSteady: true },
    date,
    disk,
    linux,
    ties,
    handlerSites,
    hasReplicas,
    room: hasMachine ? testMachinesMax : 0,
    messageReader: hasReplicas ? messageReader : undefined,
    limits: { ...limitsDefault, ...limits },
  };
  return buggify === undefined ? spec : { buggify, ...spec };
}
