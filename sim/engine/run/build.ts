/** Builds the parts of a run, and connects them. */

import type { AnyProgram, Host } from '../../../protocols/host.ts';
import type { Violation } from '../../check/index.ts';
import { Choices, type ChoicesOptions } from '../kernel/choices.ts';
import { limitsDefault } from '../kernel/loop.ts';
import { LockRecorder } from '../locks/recorder.ts';
import { besideStandingErrors } from '../scenario/assumptions.ts';
import type { Catalogue } from '../scenario/catalogue/catalogue.ts';
import { isBuiltIn } from '../scenario/catalogue/catalogue.ts';
import type { FinishedRun } from '../scenario/catalogue/content.ts';
import { missingMethodError } from '../scenario/catalogue/implemented.ts';
import {
  callsFunctions,
  isCluster,
  isClusterOfPrograms,
  isJudgedAsApplication,
} from '../scenario/cluster.ts';
import { changesMembers, hostsOf, operatorId, testHostId } from '../scenario/hosts.ts';
import type { Scenario } from '../scenario/index.ts';
import type { Machines } from '../scenario/machines/spec.ts';
import { isMaelstromNode, protocolsOf } from '../scenario/machines/spec.ts';
import { type System, systemOf } from '../scenario/machines/system.ts';
import { workloadOf } from '../scenario/notation/workload-model.ts';
import { isOpen, withoutOpenSettings } from '../scenario/open.ts';
import { findReplicas, roleNameOf } from '../scenario/replicas/replicas.ts';
import { isScripted } from '../scenario/scenario.ts';
import { isComparedSerially } from '../scenario/self-model.ts';
import { isGranted, isSlowStart, waitingFor, warmUpOdds } from '../scenario/slow-start.ts';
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
import { type Calibration, needsCalibration } from './settings/calibration.ts';
import { type ChosenSetting, createSetting, replacing, withSettings } from './settings/chosen.ts';
import { drawSettings } from './settings/draw.ts';
import { drawIncident } from './settings/incidents.ts';
import { drawLinuxChoices } from './settings/linux.ts';
import { drawLockPauses } from './settings/lock-pauses.ts';
import { laterStop, withTimeToRecover } from './settings/time-to-recover.ts';
import type { Seed } from './strategy.ts';

export interface BuildOptions {
  /** `full` adds `Outcome.record`. It does not change the run. */
  readonly record?: 'lean' | 'full';
  /** Takes random choices from a tape. It has precedence over the changes that the seed names. */
  readonly replay?: ChoicesOptions['replay'];
  /** Default: the script of the scenario if it has one, and otherwise its workload. */
  readonly driver?: Driver;
  /** Starts the machines of a test before the driver, the strategy and the phases begin. */
  readonly setUp?: TestSetUp | undefined;
  /**
   * How fast the system was in a fault-free run. Without this, seeds draw no times, and those that the scenario omits keep their defaults.
   */
  readonly calibration?: Calibration | undefined;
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
export function buildRun(given: Scenario, seed: Seed, catalogue: Catalogue, options: BuildOptions): Run {
  const { record, replay, setUp, watchTrace } = options;
  const driver = afterSetUp(setUp, options.driver ?? driverOf(given));
  const choices = createChoices(seed, { record: record === 'full', ...(replay && { replay }) });
  const chosen = settingsOf(given, seed, catalogue, options, choices);
  if (options.driver === undefined) chosen.push(...drawLinuxChoices(given, choices, chosen));
  if (drawsSettings(seed, options) && !seed.strategy.hasSingleFault)
    chosen.push(...drawLockPauses(given, choices));
  const system = systemOf(given, catalogue);
  const drawn = withSettings(given, chosen);
  const patient = options.calibration
    ? withTimeToRecover(drawn, given, options.calibration, catalogue)
    : drawn;
  const later = laterStop(patient, given, catalogue);
  const start = mayWarmUp(given, seed, options) ? options.calibration?.start : undefined;
  if (
    start &&
    isSlowStart(start, options.calibration!.operationUs, given) &&
    choices.chance(warmUpOdds, 'draw warm-up')
  )
    later.push(
      createSetting('nemesis.start', 'at the first success', waitingFor(start, withSettings(patient, later))),
    );
  const settings = replacing(chosen, later);
  const { study } = options.calibration ?? {};
  const scenario = withSettings(study ? { ...patient, study } : patient, later);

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
  const { machines, membership } = createMachines(scenario, system, driver, (host: Host<never>) =>
    host.id === operatorId ? world.operator!.boot(host as ProcessHost) : driving!.boot(host),
  );
  const world: World = World.build(
    worldSpec(scenario, catalogue, driver),
    machines,
    choices,
    observer,
    membership,
  );
  const followsRequests = driver.followsRequests === true || needsAccesses(scenario);
  world.programs.accesses.isFollowing = world.observers.isTraced || followsRequests;
  world.programs.accesses.judgesRequests = followsRequests;
  if (!followsRequests && !isJudgedAsApplication(scenario)) world.programs.stacks.beSparing();
  world.programs.missingFeatures.trustsTasks = followsRequests;
  world.programs.exported.areCalled = callsFunctions(scenario);
  world.programs.processIds.mayChange = !isComparedSerially(scenario.workload);
  world.programs.hasLockPauses = scenario.lockPauses === true;
  world.programs.lacksDisassembler = scenario.lacksDisassembler === true;
  checks.watch(world);
  // For a user's cluster, assume that it elects a leader. A built-in protocol needs no such guess, because it says which server leads.
  const leadership = isCluster(scenario) && !isBuiltIn(scenario, catalogue) ? 'elected' : 'none';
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
    catalogue,
    system,
    workload: workloadOf(scenario.workload, catalogue),
    world,
    faults,
    script,
    nemesis,
    phases: new Phases(world, nemesis, scenario, options.calibration?.startEvents),
    calibration: needsCalibration(given) ? options.calibration : undefined,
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

/** What a seed draws in place of the scenario's values. The numbers of machines do not depend on `options.calibration`. */
export function settingsOf(
  scenario: Scenario,
  seed: Seed,
  catalogue: Catalogue,
  options: BuildOptions,
  choices = createChoices(seed),
): ChosenSetting[] {
  const { contention = [1, 3], allowsIncidents, hasSingleFault, undrawn = [] } = seed.strategy;
  const varying = drawsSettings(seed, options) ? scenario : withoutOpenSettings(scenario);
  const calibration = needsCalibration(scenario) ? options.calibration : undefined;
  const settings = drawSettings(varying, choices, { catalogue, calibration, contention });
  if (seed.strategy.settings !== undefined && isOpen(scenario) && options.driver?.controlsRun !== true) {
    const wanted = seed.strategy
      .settings({ given: scenario, scenario: withSettings(scenario, settings), choices, calibration })
      .filter(({ path }) => isOpen(scenario, path));
    const isKept = ({ path }: ChosenSetting) =>
      (wanted.length > 0 || hasSingleFault) &&
      undrawn.some((part) => `${path}.`.startsWith(`${part}.`)) &&
      isOpen(scenario, path);
    return replacing(
      settings.filter((setting) => !isKept(setting)),
      wanted,
    );
  }
  if (scenario.nemesis?.incidents === undefined || !allowsIncidents || !drawsSettings(seed, options))
    return settings;
  return [...settings, ...drawIncident(withSettings(scenario, settings), seed.base, choices, catalogue)];
}

/**
 * Whether the seed draws values for the settings that the scenario leaves out. It does not if a driver such as the body of a test controls
 * the run, because that relies on the machines and the timing that it asked for.
 */
export const drawsSettings = ({ strategy }: Seed, { driver }: BuildOptions): boolean =>
  driver?.controlsRun !== true && strategy.keepsDefaults !== true;

/**
 * Whether the seed may choose a warm-up, in which random faults wait for the first successful operation. Runs with a script or a custom
 * driver have their own timing, and get none.
 */
export const mayWarmUp = ({ nemesis, workload }: Scenario, { strategy }: Seed, { driver }: BuildOptions) =>
  nemesis !== undefined && !nemesis.warmUp && !workload.script && !driver && !strategy.skipsWarmUp;

/** The random choices of a run. */
const createChoices = (seed: Seed, options?: ChoicesOptions): Choices =>
  new Choices(seed.base, { ...seed.strategy.choices?.(seed), ...options });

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
    isApplication: run.driving.context !== undefined && isJudgedAsApplication(run.scenario),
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
  scenario: Scenario,
  system: System,
  { hasMachine }: Driver,
  driven: AnyProgram,
): { readonly machines: WorldMachine[]; readonly membership?: Membership } {
  const { nodes, spares, options, workload } = scenario;
  const { servers, clients } = hostsOf(system, { nodes, spares, clients: workload.clients });
  const ids = servers.map(({ id }) => id);
  // Separate entries of `machines` only count as replicas of each other in a cluster. In an application, each entry is a group of its own.
  const replicas = isClusterOfPrograms(scenario) ? findReplicas(scenario) : [];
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

function worldSpec(scenario: Scenario, { messageReader }: Catalogue, { hasMachine }: Driver): WorldSpec {
  const { machines, network, clocks, date, disk, linux, ties, buggify, limits, assumes } = scenario;
  const handlerSites = sitesByMachines.get(machines) ?? new HandlerSites();
  sitesByMachines.set(machines, handlerSites);
  const hasReplicas = isClusterOfPrograms(scenario);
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
