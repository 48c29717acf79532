/** One run of the body of a test. The body has a machine of its own, which no fault affects. */

import type { ClientKind } from '../../../protocols/clients.ts';
import { type Host, type HostId, isRefused, isTimedOut } from '../../../protocols/host.ts';
import type { History } from '../../check/index.ts';
import { propertiesOf } from '../../check/plain.ts';
import type { DriverContext } from '../../engine/run/driver.ts';
import { formatThrown } from '../../engine/run/judging/assertions.ts';
import { formatDuration } from '../../engine/scenario/index.ts';
import { runsProcesses } from '../../engine/scenario/machines/spec.ts';
import type { StepFaults } from '../../engine/search/step-faults/step-faults.ts';
import { testCheck } from '../../engine/verdict/results.ts';
import { type Incarnation, neverSettles } from '../../engine/world/machines/incarnation.ts';
import { Objects } from '../../programs/objects/objects.ts';
import type { RunningObject } from '../../programs/objects/running-object.ts';
import { isOfAssertion } from '../../programs/objects/transport.ts';
import { isDiscard } from '../calling-property.ts';
import { type Arbitrary, type Draws, isArbitrary } from '../draws.ts';
import { type RecordedCalls, TestCalls } from './calls.ts';
import { Eventually } from './eventually.ts';
import { BodyInvariants } from './invariants.ts';
import { checkedGroupOptions } from './options.ts';
import type { Runner } from './runner.ts';
import { connectTo, fetchFrom } from './scenario-clients.ts';
import { ScriptedFaults } from './scripted-faults.ts';
import type { BodyUsage } from './search.ts';
import { Sparing } from './sparing.ts';
import { hasMessageUnderWay, Survivors } from './survivors.ts';
import type { GroupOptions, Sim, TestFault, Victims } from './types.ts';
import { BodyWaits, microseconds, usualRunOn } from './waiting.ts';

/** The machines of a scenario boot within the first ten milliseconds. */
const bootedUs = 10_001;
/** The messages that are under way when the body returns get this long to arrive. */
const arrivalUs = 100_000;
const linkUsMax = 5_000_000;
/** A body that has been woken so often is taken to poll for ever. */
const turnsMax = 50_000;

export interface BodySetting {
  readonly runner: Runner;
  readonly draws: Draws;
  readonly recording: RecordedCalls;
  /** Absent unless random faults are aimed at the steps of this body. */
  readonly faults?: StepFaults | undefined;
  readonly hasDefaultFaults: boolean;
  /** Is called at each boot of a machine that the body has started. */
  onBoot?(running: RunningObject): void;
}

export class RunningBody {
  readonly objects: Objects;
  readonly waiting: BodyWaits;
  /** The error that has ended the run, if the body or one of its machines has thrown it. */
  thrown: { readonly error: unknown } | undefined;
  isFinished = false;
  /** Whether `fc.pre` has discarded its run. */
  isCutShort = false;
  readonly eventually: Eventually;
  readonly #run: DriverContext;
  readonly #incarnation: Incarnation;
  readonly #setting: BodySetting;
  readonly #calls: TestCalls;
  readonly #scripted: ScriptedFaults;
  #turns = 0;
  /** The calls of `until` and `eventually` that are under way. */
  readonly #unfinished: string[] = [];
  readonly #invariants: BodyInvariants;
  readonly #sparing: Sparing;
  readonly #survivors: Survivors;
  /** Whether the body has returned, and only what it has left behind is running. */
  #hasReturned = false;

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
        this.#survivors.watch(running);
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
    this.#invariants = new BodyInvariants({
      waiting: this.waiting,
      assertions: runner.assertions,
      ownerOf: (handle) => this.#targetOf(handle).owner,
      fail: (error) => this.fail(error),
    });
    this.#sparing = new Sparing(world, this.objects.machines, setting.hasDefaultFaults);
    world.spares = (machine, kind) => this.#sparing.spares(machine, kind);
    this.#survivors = new Survivors(run);
    this.eventually = new Eventually(run, this.waiting, setting, !this.#onlySetsUp);
    this.#scripted = new ScriptedFaults(world, run.faults);
    runner.platform.useFor(world, hasPrograms);
    add(this.#incarnation, host);
    this.#incarnation.onUncaught = (error) => {
      // A call that the body has left open may well fail once the system goes on.
      const isOfCall = this.#calls.errors.has(error) || isTimedOut(error) || isRefused(error);
      if (!this.#hasReturned || !isOfCall || isOfAssertion(error)) this.fail(error);
      return true;
    };
  }

  /** Whether the body only prepares the objects for a workload. */
  get #onlySetsUp(): boolean {
    return this.#setting.recording === 'none';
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
        if (this.#unfinished.length > 0)
          throw new TypeError(`the body has returned before ${this.#unfinished[0]} has: await it`);
        if (result === false && !this.#onlySetsUp)
          throw new Error(
            'the body has returned false; if that is no failure, put it in braces, without return',
          );
        if (!this.#onlySetsUp && this.waiting.hasOpenWork) await this.#held(() => this.#finishOpenWork());
        if (!this.#onlySetsUp && hasMessageUnderWay(world))
          await this.#held(() => this.waiting.sleep(arrivalUs));
        onReturn(result);
        this.isFinished = true;
      } catch (error) {
        this.fail(runner.test.takeSoftError() ?? error);
      }
    });
  }

  /**
   * Lets the calls and timers that the body has left behind finish, so that no assertion after one of them is lost.
   * @throws TypeError if the body should have waited for them
   */
  async #finishOpenWork(): Promise<void> {
    const { assertions, test } = this.#setting.runner;
    const ownCount = () => assertions.count - this.#invariants.assertionCount;
    const count = ownCount();
    this.#hasReturned = true;
    this.#run.faults.endAll();
    await this.waiting.runOn(usualRunOn.us, () => !this.waiting.hasOpenWork);
    const soft = test.takeSoftError();
    if (soft !== undefined) throw soft;
    // A loop that watches the system never ends, and has had its chance to fail.
    if (ownCount() > count && !this.waiting.hasOpenWork)
      throw new TypeError(
        'the body has returned before one of its assertions has run: await it, as in await Promise.all(nodes.map(async (node) => …))',
      );
  }

  get usage(): BodyUsage {
    const { world, faults } = this.#run;
    const { usesStorage, standIns, exempted } = this.#sparing;
    const lengthsUs = faults.started.flatMap(({ line, endedUs = world.nowUs, tookEffect }) =>
      tookEffect() ? endedUs - line.atUs : [],
    );
    return {
      hasDefaultFaults: this.#setting.hasDefaultFaults,
      usesStorage,
      standIns,
      exempted,
      survivor: this.#survivors.found,
      methods: this.objects.methods.all,
      longestFaultUs: Math.max(0, ...lengthsUs),
      cutHoldUs: this.eventually.cutHoldUs,
    };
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
    this.isCutShort = isDiscard(error);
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
      machines: (...given) => this.#held(() => this.#startMachines(...given)) as never,
      on: (handle, task) => this.#calls.runWith(this.#targetOf(handle), task as never) as never,
      draw: (arbitrary) => this.#draw(arbitrary),
      sleep: (time) => this.waiting.sleep(microseconds(time)),
      until: (condition, { within = '10s', what = 'a condition' } = {}) =>
        this.#awaited('sim.until', () => this.#until(condition, microseconds(within), what)),
      always: (...given: unknown[]) => this.#invariants.add(given),
      eventually: (assertion, options) =>
        this.#awaited('sim.eventually', () => this.eventually.assert(assertion, options)),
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
    const soft = this.#unfinished.includes('sim.eventually')
      ? undefined
      : this.#setting.runner.test.takeSoftError();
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
    options: GroupOptions = {},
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
    const without = checkedGroupOptions(options);
    if (without.length > 0) this.#sparing.exempt(name, without);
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
    if (!objects.areLinked) await waiting.becomesTrue(() => objects.areLinked, linkUsMax);
    return owners.map((owner) => objects.handles.of(owner));
  }

  async #awaited(method: string, wait: () => Promise<void>): Promise<void> {
    this.#unfinished.push(method);
    try {
      await wait();
    } finally {
      this.#unfinished.splice(this.#unfinished.indexOf(method), 1);
    }
  }

  /** Random faults may have taken up all the time, so the condition gets at least as long again without them. */
  async #until(condition: () => boolean, withinUs: number, what: string): Promise<void> {
    const { faults } = this.#setting;
    const wait = (us: number) => this.waiting.becomesTrue(condition, us);
    if (await wait(withinUs)) return;
    const wasDisturbed = faults !== undefined && faults.injected.length > 0;
    faults?.endAll();
    if (wasDisturbed && (await faults.held(() => wait(Math.max(withinUs, faults.recoveryUs))))) return;
    const again = wasDisturbed ? ', and at least as long again without random faults' : '';
    throw new Error(`timed out after ${formatDuration(withinUs)} waiting for ${what}${again}`);
  }
}
