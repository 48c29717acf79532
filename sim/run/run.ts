/** Runs a scenario with one seed. */
import type { AnyProgram } from '../../protocols/host.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import { overlap, type Violation } from '../check/index.ts';
import type { ChoicesOptions } from '../kernel/choices.ts';
import { limitsDefault, type Pump, type Stop } from '../kernel/loop.ts';
import type { Catalogue } from '../scenario/catalogue.ts';
import type { FinishedRun } from '../scenario/content.ts';
import { changesMembers, hostsOf, operatorId } from '../scenario/hosts.ts';
import type { Scenario } from '../scenario/index.ts';
import { CoveragePoints } from '../search/branching.ts';
import { Alternatives, offerCrashes } from '../search/exploration.ts';
import type { TraceEvent } from '../world/events.ts';
import { allowsBareMajorities } from '../world/faults/bare-majorities.ts';
import { chooseCore } from '../world/faults/core.ts';
import { Faults } from '../world/faults/faults.ts';
import { Nemesis } from '../world/faults/nemesis.ts';
import { Script } from '../world/faults/script.ts';
import { starveMessages } from '../world/faults/starvation.ts';
import type { Machine } from '../world/machine.ts';
import { Membership } from '../world/membership.ts';
import { Postponements } from '../world/order/postponements.ts';
import { Priorities } from '../world/order/priorities.ts';
import { World, type WorldHost, type WorldSpec } from '../world/world.ts';
import { Assertions } from './assertions.ts';
import { measureRunAvailability, surroundingsOf } from './availability.ts';
import { CheckRunner, entryOf } from './check-runner.ts';
import { clientProgram } from './client-program.ts';
import { toJson } from './exposed.ts';
import { exposedNumbers } from './metrics.ts';
import type { HostNow, NondeterminismSource, Outcome } from './outcome.ts';
import { listen, type Probe } from './probe.ts';
import type { RunReason } from './reason.ts';
import { Recorder } from './recorder.ts';
import { createChoices, parseSeed, type Seed } from './seed.ts';
import { StateLog } from './state-log.ts';
import { type Driver, type DriverContext, driverHosts, testCheck } from './test-body/driver.ts';
import { chooseSettings, withSettings } from './variation.ts';

/** The options of a run that are plain data, and can be sent to a worker. */
export interface RunSettings {
  /** `full` adds `Outcome.record`. It does not change the run. */
  readonly record?: 'lean' | 'full';
  /** Measures how well clients were served by the operations of this function only. Default: by all. */
  readonly operation?: string;
  readonly replay?: ChoicesOptions['replay'];
  /** Stops the run at this virtual time. Only what was violated until then is reported. */
  readonly untilUs?: number;
  /** What to collect in `Outcome.observed`. It does not change the run. */
  readonly observe?: 'alternatives' | 'coverage-points';
}

export interface RunOptions extends RunSettings {
  /** Is called with everything that affects the run. */
  readonly probe?: Probe;
  /** Receives a function that reports code which uses real time, real randomness or the outside world. */
  readonly watchNondeterminism?: (
    report: (reached: Omit<NondeterminismSource, 'host' | 'atUs'>) => void,
  ) => void;
  /** Controls the run in place of the workload. The run ends when the driver ends it, or after the safety phase. */
  readonly driver?: Driver;
}

/** @throws TypeError if the catalogue lacks something that the scenario names; this cannot happen to a parsed scenario */
export async function simulate(
  scenario: Scenario,
  seed: string,
  catalogue: Catalogue,
  pump: Pump,
  options: RunOptions = {},
): Promise<Outcome> {
  const startMs = pump.nowMs();
  const run = new Run(scenario, seed, catalogue, options);
  const stop = await run.world.run(run.assertions.watching(pump));
  return run.outcome(stop, pump.nowMs() - startMs);
}

class Run {
  readonly world: World;
  readonly assertions: Assertions;
  readonly #scenario: Scenario;
  readonly #seed: string;
  readonly #plan: Seed;
  readonly #catalogue: Catalogue;
  readonly #protocol: Protocol;
  readonly #driver: Driver | undefined;
  readonly #operation: string | undefined;
  readonly #checks: CheckRunner;
  readonly #recorder: Recorder;
  readonly #faults: Faults;
  readonly #script: Script;
  /** Random choices for the run as a whole, by name. */
  readonly #drawn: Record<string, string> = {};
  readonly #trace: TraceEvent[] = [];
  readonly #states: StateLog | undefined;
  readonly #alternatives: Alternatives | undefined;
  readonly #coveragePoints: CoveragePoints | undefined;
  #escape: NondeterminismSource | undefined;
  #isRecovering = false;
  /** What is healed at the end of the safety phase. */
  #healed: readonly Machine[] | undefined;
  #isStopped = false;

  constructor(given: Scenario, seed: string, catalogue: Catalogue, options: RunOptions) {
    const isRecorded = options.record === 'full';
    const plan = parseSeed(seed);
    const choices = createChoices(plan, {
      record: isRecorded,
      ...(options.replay && { replay: options.replay }),
    });
    const settings = chooseSettings(given, choices);
    const scenario = withSettings(given, settings);
    for (const { path, value } of settings) this.#drawn[path] = value;
    this.#scenario = scenario;
    this.#seed = seed;
    this.#plan = plan;
    this.#catalogue = catalogue;
    this.#protocol = entryOf('protocol', catalogue.protocols, scenario.protocol);
    this.#driver = options.driver;
    this.#operation = options.operation;
    this.#states = isRecorded ? new StateLog() : undefined;
    this.#checks = new CheckRunner(scenario, catalogue);
    this.#recorder = new Recorder(
      () => this.world.nowUs,
      (host, { f, key, type, value }) => {
        this.world.fingerprint.addText(type);
        this.world.trace('operation', this.world.indexOf(host), () => ({
          stage: type,
          f,
          ...(key !== undefined && { key }),
          ...(value !== undefined && { value }),
        }));
      },
    );
    const { hosts, membership } = this.#hosts();
    this.world = World.build(
      worldSpec(scenario),
      hosts,
      choices,
      {
        turn: (machine) => this.#turn(machine),
        uncaught: (machine, error) => this.#uncaught(machine, error),
        ...(isRecorded && { trace: (event: TraceEvent) => void this.#trace.push(event) }),
      },
      membership,
    );
    this.assertions = new Assertions(this.world, (violation) => this.#violated(violation));
    if (options.probe !== undefined) listen(this.world, options.probe);
    if (options.observe === 'alternatives')
      this.#alternatives = new Alternatives(seed, this.#plan, this.world, scenario.durationUs);
    if (options.observe === 'coverage-points') {
      this.#coveragePoints = new CoveragePoints(this.world, scenario.durationUs);
      this.#checks.onSometimes = this.#coveragePoints.note;
      this.assertions.onSometimes = this.#coveragePoints.note;
    }
    this.#faults = new Faults(this.world, new Set(scenario.without));
    this.#script = new Script(this.world, this.#faults, scenario.faults, scenario.durationUs);
    this.#schedule(options);
    options.watchNondeterminism?.((reached) => this.#escaped(reached));
  }

  /** The servers, the clients or the driver with its clients, and the operator that changes the members. */
  #hosts(): { hosts: WorldHost[]; membership: Membership | undefined } {
    const { nodes, spares, options, workload } = this.#scenario;
    const protocol = this.#protocol;
    const { servers, clients } = hostsOf(protocol, { nodes, spares, clients: workload.clients });
    const ids = servers.map(({ id }) => id);
    const all = servers.map(
      ({ id, role, isSpare }): WorldHost => ({
        id,
        program: role.program(options as never),
        role: role.isSheltered === true ? 'operator' : isSpare ? 'spare' : 'server',
        ...(role.sharesDisk === true && { sharesDisk: true }),
      }),
    );
    const hosts = all.filter(({ role }) => role !== 'operator');
    if (this.#driver !== undefined) {
      hosts.push(...driverHosts(this.#driver, clients, () => this.#driverContext()));
    } else {
      const program = clientProgram(
        this.#scenario,
        this.#catalogue,
        protocol,
        ids,
        this.#recorder,
        () => this.world,
      );
      hosts.push(...clients.map((id): WorldHost => ({ id, program, role: 'client' })));
    }
    hosts.push(...all.filter(({ role }) => role === 'operator'));
    if (!changesMembers(this.#scenario)) return { hosts, membership: undefined };
    const connect = protocol.clients.learners ?? protocol.clients.members;
    if (connect === undefined) throw new TypeError(`${protocol.name} does not support membership changes`);
    const membership = new Membership(servers.filter(({ isSpare }) => !isSpare).map(({ id }) => id));
    const program: AnyProgram = membership.program((host) => connect(host, ids, options as never));
    hosts.push({ id: operatorId, program, role: 'operator' });
    return { hosts, membership };
  }

  #driverContext(): DriverContext {
    return {
      seed: this.#seed,
      protocol: this.#protocol,
      options: this.#scenario.options,
      world: this.world,
      faults: this.#faults,
      session: (host) => this.#recorder.session(host),
      history: () => this.#recorder.history(),
      verdictOf: (check) => this.#checks.verdictOf(check, this.#finished()),
      end: (violation) => {
        if (violation !== undefined) this.#checks.violations.push(violation);
        this.world.loop.stop();
      },
    };
  }

  /** Starts the faults, and schedules the phases of the run. */
  #schedule({ untilUs }: RunOptions): void {
    const { world } = this;
    const { nemesis, durationUs, recoveryUs } = this.#scenario;
    this.#script.start();
    const { strategy } = this.#plan;
    if (strategy === 'priorities') world.order = new Priorities(world, durationUs);
    if (strategy === 'fault-free') {
      world.order = new Postponements(world);
      offerCrashes(world, this.#scenario, this.#plan);
    } else if (nemesis !== undefined) {
      const random = new Nemesis(
        world,
        this.#faults,
        nemesis,
        durationUs,
        strategy === 'events' || strategy === 'firsts',
      );
      Object.assign(this.#drawn, random.drawn);
      if (strategy === 'majorities' && allowsBareMajorities(nemesis)) random.shiftMajorities();
      random.start();
      if (strategy === 'firsts') random.strikeAtFirsts();
      if (strategy === 'priorities') starveMessages(world, this.#faults, nemesis, durationUs);
      if (this.#driver === undefined) world.at(durationUs - 1, () => this.#abandon());
    }
    world.at(durationUs, () => (this.#driver === undefined ? this.#recover() : world.loop.stop()));
    world.at(durationUs + recoveryUs, () => world.loop.stop());
    for (const { atUs, seed } of this.#plan.redraws) world.at(atUs, () => world.choices.reseed(seed));
    if (untilUs === undefined) return;
    world.at(untilUs, () => {
      this.#isStopped = true;
      world.loop.stop();
    });
  }

  #core(): readonly Machine[] {
    const { core } = this.#scenario;
    this.#healed ??= core === 'all' ? this.world.machines : chooseCore(this.world, core);
    return this.#healed;
  }

  /** Kills the servers outside the core in half of the runs. Otherwise they might help it, although it must suffice. */
  #abandon(): void {
    const { world } = this;
    const core = this.#core();
    const others = world.serverMachines.filter((machine) => !core.includes(machine)).map(({ id }) => id);
    if (others.length === 0 || world.choices.below(2, 'recovery without the others') === 0) return;
    this.#faults.start({ kind: 'kill', targets: others, storage: 'keep' }, { label: 'recovery' });
  }

  /** Ends the safety phase and heals the core. */
  #recover(): void {
    const { world } = this;
    const { core } = this.#scenario;
    this.#isRecovering = true;
    const healed = this.#core();
    world.membership?.end(core === 'all');
    if (core === 'all') this.#faults.endAll();
    else {
      const servers = healed.filter((machine) => world.serverMachines.includes(machine));
      this.#drawn['recovery core'] = servers.map(({ id }) => id).join(', ');
      this.#faults.heal(healed);
    }
    world.traceWorld('recovery', () => ({ core: healed.map(({ id }) => id) }));
  }

  #turn(machine: Machine): void {
    if (!machine.up) this.#recorder.killed(machine.id);
    this.#states?.observe(machine, this.world);
    this.#coveragePoints?.observe(machine);
    if (this.#checks.observe(machine, this.world)) this.world.loop.stop();
  }

  #uncaught(machine: Machine, error: unknown): void {
    // The error may be that of a guard. The escape says more.
    if (this.#escape !== undefined) return;
    const { text, evidence } = thrown(error);
    this.#violated({
      check: 'no-uncaught-error',
      message: `${machine.id} did not catch ${text}`,
      ...(evidence && { evidence }),
      about: { hosts: [machine.id] },
      atUs: this.world.nowUs,
    });
  }

  /** Ends the run. */
  #violated(violation: Violation): void {
    this.#checks.violations.push(violation);
    this.world.loop.stop();
  }

  #escaped(reached: Omit<NondeterminismSource, 'host' | 'atUs'>): void {
    this.#escape ??= { ...reached, host: this.world.runningHost() ?? 'the scenario', atUs: this.world.nowUs };
    this.world.loop.stop();
  }

  outcome(stop: Stop, wallMs: number): Outcome {
    const { world } = this;
    const faults = this.#faults.counts();
    const { violations, reasons } = this.#judge(stop);
    const history = this.#recorder.history();
    const measured = history.filter(({ f }) => this.#operation === undefined || f === this.#operation);
    const availability = measureRunAvailability(measured, this.#faults.started, world.nowUs);
    const { sent, delivered, duplicated } = world.network.counters;
    return {
      seed: this.#seed,
      verdict: violations.length > 0 ? 'failed' : reasons.length > 0 ? 'inconclusive' : 'passed',
      violations,
      reasons,
      fingerprint: world.fingerprint.hex(),
      events: world.loop.event + 1,
      virtualUs: world.nowUs,
      wallMs,
      faults,
      drawn: { ...this.#drawn, ...buggifyDrawn(world) },
      ...diskFailures(world),
      messages: { sent, delivered, lost: world.network.vanished, duplicated },
      syncs: world.syncs,
      figures: this.#checks.figures(() => this.#finished()),
      exposed: exposedNumbers(world),
      operations: {
        invoked: history.length,
        ok: history.filter(({ type }) => type === 'ok').length,
        fail: history.filter(({ type }) => type === 'fail').length,
        info: history.filter(({ type }) => type === 'info').length,
        overlapping: overlap(history)[0],
      },
      ...(availability && { availability }),
      sometimes: { ...this.#checks.sometimes(), ...this.assertions.sometimes },
      ...(this.#escape && { nondeterminismSource: this.#escape }),
      ...(this.#alternatives && { observed: this.#alternatives.seeds }),
      ...(this.#coveragePoints && { observed: [...this.#coveragePoints.firstUs] }),
      ...(this.#states && {
        record: {
          trace: this.#trace,
          history,
          tape: world.choices.tape(),
          faults: this.#faults.started.map(({ line }) => line),
          hits: this.#faults.started.map(({ line, hosts, tookEffect }) => ({
            kind: line.fault.kind,
            hosts,
            hadEffect: tookEffect(),
          })),
          states: this.#states.changes,
          hosts: world.machines.map((machine) => hostNow(machine, world)),
        },
      }),
    };
  }

  /** A run with violations has no reasons. A run with neither has held. */
  #judge(stop: Stop): {
    readonly violations: readonly Violation[];
    readonly reasons: readonly RunReason[];
  } {
    const { violations } = this.#checks;
    const because = (...reasons: RunReason[]) => ({ violations: [], reasons });
    const atUs = this.world.nowUs;
    if (this.#escape !== undefined) {
      const { host, what } = this.#escape;
      return because({ type: 'escape', host, what });
    }
    if (violations.length > 0) return { violations, reasons: [] };
    if (stop.reason === 'limit') {
      const { limit, value } = stop;
      if (limit !== 'instantEvents') return because({ type: 'limit', limit, value, atUs: stop.atUs });
      const seconds = (stop.atUs / 1_000_000).toFixed(3);
      const message = `more than ${value} events happened at ${seconds} s, without time passing`;
      const host = this.world.runningHost();
      const about = host === undefined ? {} : { hosts: [host] };
      return { violations: [{ check: 'no-livelock', message, about, atUs: stop.atUs }], reasons: [] };
    }
    if (this.#isStopped) return because({ type: 'stopped', atUs });
    const unfinished = this.#driver?.unfinished();
    if (unfinished !== undefined) {
      return { violations: [{ check: testCheck, message: unfinished, about: {}, atUs }], reasons: [] };
    }
    const reasons = this.#checks.finish(this.#finished());
    if (violations.length > 0) return { violations, reasons: [] };
    // A saved failure answers one question: whether it still happens. Only a checker that gave up leaves it open.
    if (this.#scenario.regression !== undefined)
      return because(...reasons.filter(({ budget }) => budget !== undefined));
    return because(...(reasons.length > 0 ? reasons : this.#vacuity()));
  }

  #finished(): FinishedRun {
    const { durationUs, recoveryUs, workload } = this.#scenario;
    const { workloads, models } = this.#catalogue;
    const { model = entryOf('workload', workloads, workload.type).model } = workload;
    return {
      isScripted: workload.script !== undefined || this.#driver !== undefined,
      history: this.#recorder.history(),
      surroundings: surroundingsOf(this.#faults.started, this.world.nowUs),
      model: model === undefined ? undefined : entryOf('model', models, model),
      ...(this.#healed && { healed: new Set(this.#healed.map(({ id }) => id)) }),
      recoveryUs:
        this.#isRecovering && recoveryUs > 0 ? { from: durationUs, to: durationUs + recoveryUs } : undefined,
    };
  }

  /** Why a run without violations shows nothing. */
  #vacuity(): RunReason[] {
    const { workload, atLeast, machines } = this.#scenario;
    // A driver, or a scenario that says so, may test that operations fail. An exploration needs them in its fault-free run only.
    const mayFail =
      (atLeast.operations === 0 &&
        (workload.script !== undefined || workload.type === 'none' || machines !== undefined)) ||
      this.#driver !== undefined ||
      this.#plan.changes.size > 0;
    if (this.#recorder.ok === 0 && !mayFail) return [{ type: 'no-operations' }];
    const fault = this.#script.idle();
    return fault === undefined ? [] : [{ type: 'idle-fault', fault }];
  }
}

function worldSpec({ network, clocks, disk, ties, buggify, limits }: Scenario): WorldSpec {
  return {
    network,
    clocks,
    disk,
    ties,
    ...(buggify && { buggify }),
    limits: { ...limitsDefault, ...limits },
  };
}

function buggifyDrawn({ buggify }: World): Record<string, string> {
  if (buggify === undefined) return {};
  return { 'buggify sites': buggify.sites.join(', ') || 'none', 'buggify fired': String(buggify.fired) };
}

/** Damage to disks, and programs that exited because of a disk error. */
function diskFailures({ ledger, machines }: World): Pick<Outcome, 'damage' | 'halts'> {
  const damage = ledger.totals();
  const halts = machines.reduce((sum, machine) => sum + machine.halts, 0);
  return {
    ...(Object.values(damage).some((count) => count > 0) && { damage }),
    ...(halts > 0 && { halts }),
  };
}

/** A host at the end of the run, as plain data. */
function hostNow(machine: Machine, { serverMachines }: World): HostNow {
  const { id, up, paused, boots } = machine;
  const state = machine.state();
  return {
    host: id,
    isServer: serverMachines.includes(machine),
    isUp: up,
    isPaused: paused,
    lives: boots,
    ...(state !== undefined && { state: JSON.parse(toJson(state)) }),
  };
}

/** `RangeError: out of range (at read (store.ts:12:7))`. */
function thrown(error: unknown): Pick<Violation, 'evidence'> & { readonly text: string } {
  if (!(error instanceof Error) && typeof (error as Error | undefined)?.message !== 'string') {
    const name = typeof error;
    return { text: `a thrown ${name}: ${String(error)}`, evidence: { type: 'error', name } };
  }
  const { name, message: own, stack, cause } = error as Error;
  // `fetch` says only that it failed.
  const message = cause instanceof Error ? `${own}: ${cause.message}` : own;
  const frame = stack
    ?.split('\n')
    .find((line) => /^\s+at .*:\d+\)?$/.test(line) && !/node:|skerry\/dist/.test(line));
  if (frame === undefined) return { text: `${name}: ${message}`, evidence: { type: 'error', name } };
  const where = frame.trim().replace(/^at /, '');
  return { text: `${name}: ${message} (${where})`, evidence: { type: 'error', name, where } };
}
