/** One run of the body of a test. The body has a machine of its own, which no fault affects. */

import type { ClientKind } from '../../../protocols/clients.ts';
import type { Host, HostId } from '../../../protocols/host.ts';
import type { History } from '../../check/index.ts';
import { propertiesOf } from '../../check/plain.ts';
import type { DriverContext } from '../../engine/run/driver.ts';
import { formatThrown } from '../../engine/run/judging/assertions.ts';
import { formatDuration } from '../../engine/scenario/index.ts';
import { runsProcesses } from '../../engine/scenario/machines/spec.ts';
import type { StepFaults } from '../../engine/search/step-faults/step-faults.ts';
import { testCheck } from '../../engine/verdict/results.ts';
import { type Incarnation, neverSettles } from '../../engine/world/machines/incarnation.ts';
import { Crashed } from '../../programs/objects/crashed.ts';
import { Objects } from '../../programs/objects/objects.ts';
import type { RunningObject } from '../../programs/objects/running-object.ts';
import { isDiscard } from '../calling-property.ts';
import { type Arbitrary, type Draws, isArbitrary } from '../draws.ts';
import { type RecordedCalls, TestCalls } from './calls.ts';
import { seemsToLookUp } from './gaps.ts';
import type { Runner } from './runner.ts';
import { connectTo, fetchFrom } from './scenario-clients.ts';
import { ScriptedFaults } from './scripted-faults.ts';
import type { BodyUsage } from './search.ts';
import type { Sim, TestFault, Victims, VirtualTime } from './types.ts';
import { BodyWaits, microseconds } from './waiting.ts';

/** The machines of a scenario boot within the first ten milliseconds. */
const bootedUs = 10_001;
/** `eventually` gives the messages that are under way this long to meet the faults, and those that were held up as long to arrive. */
const settleUs = 50_000;
const [pollUsMin, pollUsMax] = [10_000, 2_000_000];
const linkUsMax = 5_000_000;
/** A body that has been woken so often is taken to poll for ever. */
const turnsMax = 50_000;

export interface BodySetting {
  readonly runner: Runner;
  readonly draws: Draws;
  readonly recording: RecordedCalls;
  /** Absent unless random faults are aimed at the steps of this body. */
  readonly faults?: StepFaults | undefined;
  /** Is called at each boot of a machine that the body has started. */
  onBoot?(running: RunningObject): void;
}

export class RunningBody {
  readonly objects: Objects;
  readonly waiting: BodyWaits;
  /** The error that has ended the run, if the body or one of its machines has thrown it. */
  thrown: { readonly error: unknown } | undefined;
  isFinished = false;
  /** Whether it has thrown an error that ends the run without failing it. */
  isCutShort = false;
  /** The parts of the history that `eventually` has repeated since: from the first position, and before the second. */
  readonly repeated: [number, number][] = [];
  readonly #run: DriverContext;
  readonly #incarnation: Incarnation;
  readonly #setting: BodySetting;
  readonly #calls: TestCalls;
  readonly #scripted: ScriptedFaults;
  #turns = 0;
  /** How many calls of `eventually` are under way. */
  #pollers = 0;
  #hasAcceptedLookup = false;

  constructor(run: DriverContext, host: Host<never>, setting: BodySetting) {
    const { world } = run;
    const { runner } = setting;
    [this.#run, this.#setting, this.#incarnation] = [run, setting, world.machine(host.id).incarnation!];
    const hasPrograms = runsProcesses(run.scenario.machines);
    const add = (incarnation: Incarnation, itsHost: Host<never>) =>
      runner.platform.add(incarnation, itsHost, hasPrograms ? fetchFrom(run, itsHost) : undefined);
    this.waiting = new BodyWaits(world, this.#incarnation);
    this.objects = new Objects({
      world,
      load: (path) => runner.load(path),
      connect: <Client>(kind: ClientKind<Client>, itsHost: Host<never>) => connectTo(run, kind, itsHost),
      callFromTest: (target, args) => (this.#isOver() ? neverSettles() : this.#calls.call(target, args)),
      onBoot: (running) => {
        add(running.incarnation, running.host);
        running.incarnation.onUncaught = (error) => {
          this.thrown ??= { error };
          return false;
        };
        setting.onBoot?.(running);
      },
    });
    this.#calls = new TestCalls(
      run,
      host,
      this.objects.handles,
      this.waiting,
      setting.recording,
      setting.faults,
    );
    this.#scripted = new ScriptedFaults(world, run.faults);
    runner.platform.useFor(world, hasPrograms);
    add(this.#incarnation, host);
    this.#incarnation.onUncaught = (error) => {
      this.fail(error);
      return true;
    };
  }

  /** Runs the body. If it throws or gets stuck, that ends the run. */
  start(body: () => unknown, onReturn: (result: unknown) => void): void {
    const { world, end } = this.#run;
    const { runner, faults } = this.#setting;
    const isHindered = (sinceUs: number) =>
      faults?.injected.some(({ started }) => (started.endedUs ?? Infinity) > sinceUs) === true;
    this.waiting.watch(isHindered, () => {
      if (!this.isFinished) end({ check: testCheck, message: this.stuckText, about: {}, atUs: world.nowUs });
    });
    world.observers.subscribe({ turn: ({ incarnation }) => this.#afterTurn(incarnation) });
    this.waiting.after(bootedUs, async () => {
      try {
        const result = await body();
        const soft = runner.test.takeSoftError();
        if (soft !== undefined) throw soft;
        if (this.#pollers > 0)
          throw new TypeError('the body has returned before sim.eventually has: await it');
        onReturn(result);
        this.isFinished = true;
      } catch (error) {
        this.fail(runner.test.takeSoftError() ?? error);
      }
    });
  }

  get usage(): BodyUsage {
    const { haveStored, machines } = this.objects;
    const survivor = [...machines.values()].find(({ hasReusedObject }) => hasReusedObject)?.machine.id;
    return { hasStored: haveStored, survivor, hasAcceptedLookup: this.#hasAcceptedLookup };
  }

  get stuckText(): string {
    return `the test never ended: it was waiting for ${this.waiting.text}`;
  }

  fail(error: unknown): void {
    const { world, end } = this.#run;
    if (this.thrown !== undefined) return;
    [this.thrown, this.isFinished] = [{ error }, true];
    const text = error instanceof Error ? error.message : `it threw ${formatThrown(error)}`;
    const message = text === '' ? 'it threw an error without a message' : text;
    this.isCutShort = error instanceof Crashed || isDiscard(error);
    end(this.isCutShort ? undefined : { check: testCheck, message, about: {}, atUs: world.nowUs });
  }

  /** What the body gets. No member needs `this`. */
  createSim(): Sim {
    const { world, recorder, faults, verdictOf } = this.#run;
    const scripted = this.#scripted;
    const targetsOf = (machines: readonly Victims[]) => scripted.targets(this.#namesOf(machines));
    const sim: Sim & Pick<DriverContext, 'verdictOf'> = {
      get now() {
        return world.nowUs / 1000;
      },
      get history(): History {
        return recorder.history();
      },
      // For the matcher `toHold`.
      verdictOf,
      machines: (name, count, build) => this.#held(() => this.#startMachines(name, count, build)) as never,
      on: (handle, task) => this.#calls.runWith(this.#targetOf(handle), task as never) as never,
      draw: (arbitrary) => this.#draw(arbitrary),
      sleep: (time) => this.waiting.sleep(microseconds(time)),
      until: (condition, { within = '10s', what = 'a condition' } = {}) =>
        this.waiting.until(condition, microseconds(within), what),
      eventually: (assertion, options) => {
        this.#pollers += 1;
        return this.#held(() => this.#eventually(assertion, options)).finally(() => this.#pollers--);
      },
      kill: (...given: Victims[]) => {
        const last = propertiesOf(given.at(-1));
        const hasOptions =
          given.length > 1 && this.objects.handles.targetOf(last) === undefined && 'storage' in last;
        const storage = hasOptions ? last.storage : 'lose-unsynced';
        return scripted.injectEach(
          targetsOf(hasOptions ? given.slice(0, -1) : given),
          (targets) => ({ kill: { targets, storage } }) as TestFault,
        );
      },
      restart: (...machines) => scripted.restart(this.#namesOf(machines)),
      pause: (...machines) => scripted.inject({ pause: { targets: targetsOf(machines) } } as TestFault),
      isolate: (...machines) => scripted.inject({ partition: { isolate: targetsOf(machines) } } as TestFault),
      partition: (shape) =>
        scripted.inject({
          partition: Array.isArray(shape) ? { groups: shape.map((group) => this.#namesOf(group)) } : shape,
        } as TestFault),
      fault: (fault) => scripted.inject(fault),
      heal: () => faults.endAll(),
    };
    return sim;
  }

  #afterTurn(incarnation: Incarnation | undefined): void {
    const soft = this.#pollers > 0 ? undefined : this.#setting.runner.test.takeSoftError();
    if (soft !== undefined) this.fail(soft);
    if (incarnation !== this.#incarnation || this.isFinished || ++this.#turns < turnsMax) return;
    const { world, end } = this.#run;
    const message = `the test has not ended after ${turnsMax} steps; if it polls in a loop, use sim.until or sim.eventually`;
    end({ check: testCheck, message, about: {}, atUs: world.nowUs });
  }

  /** @throws Error if a handle has outlived its simulation */
  #isOver(): boolean {
    if (!this.#setting.runner.isRunning)
      throw new Error('this handle belongs to a simulation that has ended');
    return !this.#incarnation.alive;
  }

  #held<T>(task: () => Promise<T>): Promise<T> {
    return this.#setting.faults?.held(task) ?? task();
  }

  #draw<T>(arbitrary: Arbitrary<T>): T {
    if (!isArbitrary(arbitrary))
      throw new TypeError('sim.draw takes an arbitrary of fast-check, as in sim.draw(fc.nat(9))');
    return this.#setting.draws.next(arbitrary);
  }

  #targetOf(handle: unknown) {
    const target = this.objects.handles.targetOf(handle);
    if (target === undefined)
      throw new TypeError(`expected a handle from sim.machines, but got ${formatThrown(handle)}`);
    return target;
  }

  #namesOf(machines: readonly Victims[]): HostId[] {
    return machines.flatMap((each) =>
      typeof each === 'string'
        ? each
        : Array.isArray(each)
          ? this.#namesOf(each)
          : this.#targetOf(each).owner.machine.id,
    );
  }

  async #startMachines(
    name: string,
    count: number,
    build: Parameters<Objects['start']>[2],
  ): Promise<unknown[]> {
    if (
      typeof name !== 'string' ||
      !/^[a-z]([a-z0-9-]*[a-z])?$/i.test(name) ||
      !(Number.isInteger(count) && count > 0) ||
      typeof build !== 'function'
    )
      throw new TypeError(
        "sim.machines takes a name that ends in a letter, a count and a function, as in sim.machines('n', 3, (m) => new Store(m))",
      );
    if (name === 'c')
      throw new RangeError(
        'the names c1, c2 and so on are reserved for the clients of workloads: choose another one',
      );
    const { objects, waiting } = this;
    const ids = Array.from({ length: count }, (_, index) => `${name}${index + 1}`);
    const owners = objects.start(name, ids, build);
    const built = owners.map((owner) => new Promise((resolve) => owner.whenReady(resolve)));
    const stop = waiting.begin(
      () => `the closure of ${ids.filter((_, at) => !owners[at]!.ready).join(', ')}`,
    );
    await Promise.all(built);
    stop();
    await waiting.sleep(1);
    // A fault that was in force before may keep a link from opening.
    if (!objects.areLinked) await waiting.until(() => objects.areLinked, linkUsMax, 'links').catch(() => {});
    return owners.map((owner) => objects.handles.of(owner));
  }

  async #eventually(
    assertion: () => unknown,
    options: { readonly within?: VirtualTime } = {},
  ): Promise<void> {
    if (typeof options !== 'object')
      throw new TypeError(`write sim.eventually(assertion, { within: ${JSON.stringify(options)} })`);
    const { world, faults, recorder } = this.#run;
    const withinUs = microseconds(options.within ?? '30s');
    const endUs = world.nowUs + withinUs;
    const settle = () =>
      faults.started.length > 0 && this.waiting.sleep(Math.min(settleUs, Math.floor(withinUs / 2)));
    await settle();
    faults.endAll();
    await settle();
    for (let pollUs = pollUsMin; ; pollUs = Math.min(2 * pollUs, pollUsMax)) {
      const from = recorder.length;
      try {
        const result = await assertion();
        const soft = this.#setting.runner.test.takeSoftError();
        if (soft !== undefined) throw soft;
        this.#hasAcceptedLookup ||= result === undefined && seemsToLookUp(assertion);
        if (result === undefined || result) return;
        throw new Error(
          `the assertion of sim.eventually still returned ${result} after ${formatDuration(withinUs)}`,
        );
      } catch (error) {
        if (world.nowUs >= endUs) throw error;
      }
      this.repeated.push([from, recorder.length]);
      await this.waiting.sleep(Math.min(pollUs, endUs - world.nowUs));
    }
  }
}
