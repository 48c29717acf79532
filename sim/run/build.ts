/** Builds the parts of a run, and connects them. */
import type { AnyProgram } from '../../protocols/host.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import type { Violation } from '../check/index.ts';
import { Choices, type ChoicesOptions } from '../kernel/choices.ts';
import { limitsDefault } from '../kernel/loop.ts';
import { type Catalogue, entryOf } from '../scenario/catalogue.ts';
import type { FinishedRun } from '../scenario/content.ts';
import { changesMembers, hostsOf, operatorId } from '../scenario/hosts.ts';
import type { Scenario } from '../scenario/index.ts';
import { withoutOpenSettings } from '../scenario/open.ts';
import { ownModel } from '../scenario/own-model.ts';
import type { TraceEvent } from '../world/events.ts';
import { Faults } from '../world/faults/faults.ts';
import { Nemesis } from '../world/faults/nemesis.ts';
import { Script } from '../world/faults/script.ts';
import { HandlerSites } from '../world/handler-sites.ts';
import { Membership } from '../world/membership.ts';
import { World, type WorldMachine, type WorldObserver, type WorldSpec } from '../world/world.ts';
import { Assertions, uncaughtViolation } from './assertions.ts';
import { createFaultTimeline } from './availability.ts';
import { CheckRunner } from './check-runner.ts';
import { Clients, type Conductor } from './client-program.ts';
import { DataInvariants } from './data-invariants.ts';
import { Phases } from './phases.ts';
import { ReadBack } from './read-back.ts';
import { Recorder } from './recorder.ts';
import { Recording } from './recording.ts';
import { Recovery } from './recovery.ts';
import { type ChosenSetting, withSettings } from './settings/chosen.ts';
import { drawSettings } from './settings/draw.ts';
import { type Timescales, withTimeToRecover } from './settings/timescales.ts';
import type { Seed, Stage } from './strategy.ts';
import { type Driver, type DriverContext, driverHosts } from './test-body/driver.ts';

export interface BuildOptions {
  /** `full` adds `Outcome.record`. It does not change the run. */
  readonly record?: 'lean' | 'full';
  /** Takes random choices from a tape. It has precedence over the changes that the seed names. */
  readonly replay?: ChoicesOptions['replay'];
  /** Controls the run in place of the workload. The run ends when the driver ends it, or after the safety phase. */
  readonly driver?: Driver;
  readonly conductor?: Conductor;
  /** Without them, the times that the scenario leaves open keep their defaults. */
  readonly timescales?: Timescales | undefined;
  /** Is called with each event of a recorded run when it happens. */
  readonly watchTrace?: (event: TraceEvent) => void;
}

/** The parts of a run. */
export interface Run extends Stage {
  readonly catalogue: Catalogue;
  readonly driver: Driver | undefined;
  /** Undefined if there is a driver. */
  readonly clients: Clients | undefined;
  readonly script: Script;
  readonly recovery: Recovery;
  /** Undefined if there is a driver. */
  readonly readBack: ReadBack | undefined;
  readonly checks: CheckRunner;
  readonly assertions: Assertions;
  readonly invariants: DataInvariants;
  readonly recorder: Recorder;
  readonly recording: Recording | undefined;
}

/** Every machine is about to boot, and no fault is scheduled yet. */
export function buildRun(given: Scenario, seed: Seed, catalogue: Catalogue, options: BuildOptions): Run {
  const { record, replay, driver, conductor, watchTrace } = options;
  const choices = createChoices(seed, { record: record === 'full', ...(replay && { replay }) });
  const settings = settingsOf(given, seed, catalogue, options, choices);
  const protocol = entryOf('protocol', catalogue.protocols, given.protocol);
  const drawn = withSettings(given, settings);
  const scenario = options.timescales
    ? withTimeToRecover(drawn, given, options.timescales, protocol.options)
    : drawn;

  const checks = new CheckRunner(scenario, catalogue);
  const recorder = createRecorder(() => world);
  const recording = record === 'full' ? new Recording() : undefined;
  const end = (violation?: Violation) => {
    if (violation !== undefined) checks.violations.push(violation);
    world.loop.stop();
  };
  const observer: WorldObserver = {
    turn(machine) {
      if (!machine.up) recorder.killed(machine.id);
      recording?.observe(machine, world);
      if (checks.observe(machine, world)) end();
      const violation =
        faults.areHeld || checks.violations.length > 0 ? undefined : run.invariants.observe(machine);
      if (violation !== undefined) end(violation);
    },
    uncaught: (machine, error) => end(uncaughtViolation(machine.id, error, world.nowUs)),
    ...(recording && {
      trace(event) {
        recording.trace.push(event);
        watchTrace?.(event);
      },
    }),
  };

  const driverContext = (): DriverContext => ({
    seed: seed.text,
    protocol,
    options: scenario.options,
    world,
    faults,
    session: (host) => recorder.session(host),
    history: () => recorder.history(),
    verdictOf: (check) => checks.verdictOf(check, finishedRun(run)),
    end,
  });
  let clients: Clients | undefined;
  const { machines, membership } = createMachines(scenario, protocol, (ids, servers) => {
    if (driver !== undefined) return driverHosts(driver, ids, driverContext);
    clients = new Clients({ scenario, catalogue, protocol, servers, recorder, conductor, run: () => run });
    const { program } = clients;
    return ids.map((id) => ({ id, program, role: 'client' }));
  });
  const world: World = World.build(worldSpec(scenario, protocol), machines, choices, observer, membership);
  checks.watchMessages(world);
  const faults = new Faults(world, new Set(scenario.without));
  faults.areHeld = clients?.setUpFailure !== undefined;
  // V8 creates a function in the old generation if it is assigned to a property right away, and there it would keep the whole run alive.
  const disturbedUntilUs = () => (faults.areHeld || conductor !== undefined ? 0 : scenario.durationUs);
  world.disturbances.untilUs = disturbedUntilUs;
  const nemesis = scenario.nemesis && new Nemesis(world, faults, scenario.nemesis, scenario.durationUs);
  const stage: Stage = {
    scenario,
    settings,
    seed,
    world,
    faults,
    nemesis,
    phases: new Phases(world, nemesis, scenario),
  };
  const run: Run = {
    catalogue,
    driver,
    clients,
    script: new Script(world, faults, scenario.faults, scenario.durationUs),
    recovery: new Recovery(world, faults, scenario.core),
    readBack: clients && new ReadBack(stage, clients, recorder),
    checks,
    invariants: new DataInvariants(scenario, catalogue, world),
    assertions: new Assertions(world, end),
    recorder,
    recording,
    ...stage,
  };
  return run;
}

/** What a seed draws in place of the scenario's values. The numbers of machines do not depend on `options.timescales`. */
export function settingsOf(
  scenario: Scenario,
  seed: Seed,
  catalogue: Catalogue,
  options: BuildOptions,
  choices = createChoices(seed),
): ChosenSetting[] {
  const { contention = [1, 3] } = seed.strategy;
  const varying = drawsSettings(seed, options) ? scenario : withoutOpenSettings(scenario);
  return drawSettings(varying, choices, { catalogue, timescales: options.timescales, contention });
}

/** Whether open settings are drawn. The body of a test counts on the machines and the timing that it has asked for. */
export const drawsSettings = ({ strategy }: Seed, { driver }: BuildOptions): boolean =>
  driver === undefined && strategy.keepsDefaults !== true;

/** The random choices of a run. */
const createChoices = (seed: Seed, options?: ChoicesOptions): Choices =>
  new Choices(seed.base, Object.assign({}, seed.strategy.choices?.(seed), options));

/** The run so far, as checks see it. */
export function finishedRun(run: Run): FinishedRun {
  const { durationUs, recoveryUs, workload } = run.scenario;
  const { workloads, models } = run.catalogue;
  const { core, phaseUs } = run.recovery;
  const { model = entryOf('workload', workloads, workload.type).model } = workload;
  const { faults, endUs } = createFaultTimeline(run.faults.started, run.world.nowUs);
  return {
    isScripted: workload.script !== undefined || run.driver !== undefined,
    isComparedSerially: run.clients?.finalReads !== undefined,
    history: run.recorder.history(),
    faultTimeline: { faults: [...faults, ...run.world.disturbances.periods], endUs },
    shutdowns: run.world.machines.some(({ shutdowns }) => shutdowns.length > 0) ? shutdownsOf(run) : [],
    workload: run.clients?.workload,
    model: model === undefined || model === ownModel ? undefined : entryOf('model', models, model),
    ...(core && { healed: new Set(core.map(({ id }) => id)) }),
    recoveryUs: phaseUs,
    hasRecovered: run.recovery.hasEndedEarly,
    restartUs: run.readBack?.restartUs,
    plannedEndUs: Math.max((phaseUs?.from ?? 0) + recoveryUs, durationUs + recoveryUs),
  };
}

function shutdownsOf({ world, faults }: Run): FinishedRun['shutdowns'] {
  const others = faults.started.filter(
    ({ line: { fault } }) => fault.kind !== 'restart' || fault.how !== 'stop',
  );
  const firstUs = Math.min(
    others[0]?.line.atUs ?? Number.POSITIVE_INFINITY,
    world.disturbances.periods[0]?.fromUs ?? Number.POSITIVE_INFINITY,
  );
  return world.machines
    .flatMap(({ shutdowns }) => shutdowns)
    .map((shutdown) => ({ ...shutdown, isDisturbed: firstUs <= shutdown.toUs }))
    .sort((one, other) => one.toUs - other.toUs);
}

/** Operations also go into the fingerprint and the trace. */
const createRecorder = (world: () => World): Recorder =>
  new Recorder(
    () => world().nowUs,
    (host, { f, key, type, value }) => {
      world().fingerprint.addText(type);
      world().operates(world().indexOf(host), {
        stage: type,
        f,
        ...(key !== undefined && { key }),
        ...(value !== undefined && { value }),
      });
    },
  );

/** The servers, the clients, and the operator that changes the members. */
function createMachines(
  scenario: Scenario,
  protocol: Protocol,
  createClients: (clients: readonly string[], servers: readonly string[]) => WorldMachine[],
): { readonly machines: WorldMachine[]; readonly membership?: Membership } {
  const { nodes, spares, options, workload } = scenario;
  const { servers, clients } = hostsOf(protocol, { nodes, spares, clients: workload.clients });
  const ids = servers.map(({ id }) => id);
  const all = servers.map(
    ({ id, role, isSpare }): WorldMachine => ({
      id,
      program: role.program(options as never),
      role: role.isSheltered === true ? 'operator' : isSpare ? 'spare' : 'server',
      ...(role.sharesDisk === true && { sharesDisk: true }),
    }),
  );
  const machines = [
    ...all.filter(({ role }) => role !== 'operator'),
    ...createClients(clients, ids),
    ...all.filter(({ role }) => role === 'operator'),
  ];
  if (!changesMembers(scenario)) return { machines };
  const connect = protocol.clients.learners ?? protocol.clients.members;
  if (connect === undefined) throw new TypeError(`${protocol.name} does not support membership changes`);
  const membership = new Membership(servers.filter(({ isSpare }) => !isSpare).map(({ id }) => id));
  const program: AnyProgram = membership.program((host) => connect(host, ids, options as never));
  return { machines: [...machines, { id: operatorId, program, role: 'operator' }], membership };
}

const sitesByProtocol = new WeakMap<Protocol, HandlerSites>();

function worldSpec(
  { network, clocks, disk, ties, buggify, limits }: Scenario,
  protocol: Protocol,
): WorldSpec {
  const handlerSites = sitesByProtocol.get(protocol) ?? new HandlerSites();
  sitesByProtocol.set(protocol, handlerSites);
  const spec = {
    network,
    clocks,
    disk,
    ties,
    handlerSites,
    limits: Object.assign({}, limitsDefault, limits),
  };
  return buggify === undefined ? spec : { buggify, ...spec };
}
