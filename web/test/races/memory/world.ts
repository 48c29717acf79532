/** Runs services in memory on a virtual clock. It has as much of the engine's `World` as the code that holds and disturbs requests needs. */

import { setImmediate } from 'node:timers/promises';
import { hashText } from '../../../../sim/engine/kernel/choices.ts';
import type { Scenario } from '../../../../sim/engine/scenario/scenario.ts';
import type { Access, DataStore, Task } from '../../../../sim/engine/world/programs/accesses.ts';
import { Accesses } from '../../../../sim/engine/world/programs/accesses.ts';
import { Attempts } from '../../../../sim/engine/world/programs/attempts.ts';
import type { Change } from '../../../../sim/engine/world/programs/store.ts';
import type { Process, Service, Step } from './steps.ts';

/** How long a message takes in one direction. */
export const latencyUs = 500;
/** How long a program waits for a mock that does not answer. */
const timeoutUs = 1_000_000;
const epochMs = Date.UTC(2026, 0, 1);

/** A program has thrown an error that nothing has caught. */
export class Crashed extends Error {}

/** A fault has made a statement or a call fail. */
export class StepFailed extends Error {}

const storeOf = (place: string): DataStore =>
  place.startsWith('db/') ? 'postgres' : place.startsWith('cache/') ? 'redis' : 'file';

type Entries = ReadonlyMap<string, { readonly value: unknown; readonly endUs: number }>;

/** All tables, keys and files, and what the mocks have received. */
class Stores {
  readonly effects: Change[] = [];
  readonly #nowUs: () => number;
  #entries = new Map() as Map<string, { readonly value: unknown; readonly endUs: number }>;
  /** Their times count from the moment at which they were saved. */
  #saved: Entries = new Map();
  #first: Entries | undefined;
  #savedUs = 0;

  constructor(nowUs: () => number) {
    this.#nowUs = nowUs;
  }

  get(place: string): unknown {
    return this.lifetimeUsOf(place) > 0 ? this.#entries.get(place)!.value : undefined;
  }

  set(place: string, value: unknown, lifetimeMs = Number.POSITIVE_INFINITY): void {
    if (value === undefined) this.#entries.delete(place);
    else this.#entries.set(place, { value, endUs: this.#nowUs() + 1000 * lifetimeMs });
  }

  lifetimeUsOf(place: string): number {
    return (this.#entries.get(place)?.endUs ?? 0) - this.#nowUs();
  }

  save(): void {
    this.#savedUs = this.#nowUs();
    const alive = [...this.#entries].filter(([place]) => this.lifetimeUsOf(place) > 0);
    this.#saved = shifted(new Map(alive), -this.#savedUs);
    this.#first ??= this.#saved;
    this.effects.length = 0;
  }

  undo(to: 'saved' | 'first'): void {
    this.#entries = shifted(to === 'saved' ? this.#saved : this.#first!, this.#nowUs());
    this.save();
  }

  changes(): Change[] {
    const places = [...new Set([...this.#saved.keys(), ...this.#entries.keys()])].sort();
    const stored = places.flatMap((place): Change[] => {
      const [store, old] = [storeOf(place), this.#saved.get(place)];
      const leftUs = this.lifetimeUsOf(place);
      const before = old && sideOf(store, old.value, old.endUs);
      const after = leftUs > 0 ? sideOf(store, this.get(place), leftUs) : undefined;
      if (JSON.stringify(before) === JSON.stringify(after)) return [];
      const lifetimeUs = after ? leftUs : Math.max(0, this.#savedUs + old!.endUs - this.#nowUs());
      return [
        {
          store,
          place,
          ...(store === 'postgres' && { key: { id: 1 } }),
          ...(before && { before }),
          ...(after && { after }),
          ...(Number.isFinite(lifetimeUs) && { lifetimeMs: lifetimeUs / 1000 }),
        },
      ];
    });
    return [...stored, ...this.effects];
  }
}

const shifted = (entries: Entries, byUs: number) =>
  new Map([...entries].map(([place, { value, endUs }]) => [place, { value, endUs: endUs + byUs }]));

/** A value as the real store of its kind shows it in a change. */
function sideOf(store: DataStore, value: unknown, lifetimeUs: number): object {
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  if (store === 'redis') return { value: text, ...(Number.isFinite(lifetimeUs) && { expires: true }) };
  return store === 'file' ? { text } : { id: 1, value };
}

export class MemoryMachine {
  readonly id: string;
  readonly entry: string;
  readonly index: number;
  staysDown = false;
  /** Has an element while it listens. */
  readonly output = { stdout: [], stderr: [] };
  listened: readonly number[] = [];
  process: Process | undefined;
  /** Are called if it is killed. */
  readonly connections = new Set<() => void>();
  readonly #world: MemoryWorld;
  readonly #service: Service;
  #waiting: { readonly holds: () => boolean; readonly resume: () => void }[] = [];

  constructor(world: MemoryWorld, service: Service, id: string, entry: string, index: number) {
    [this.#world, this.#service, this.id, this.entry, this.index] = [world, service, id, entry, index];
  }

  get up(): boolean {
    return this.process !== undefined;
  }

  boot(): void {
    const world = this.#world;
    const process = this.#service({
      id: this.id,
      nowMs: () => epochMs + Math.floor(world.nowUs / 1000),
      randomId: () => world.randomId(),
    });
    this.process = process;
    world.boots += 1;
    this.perform(process.start?.() ?? [].values(), world.programs.accesses.background, () => {
      this.listened = [80];
    });
  }

  kill(): void {
    [this.process, this.listened, this.#waiting] = [undefined, [], []];
    for (const reset of [...this.connections]) reset();
  }

  /** @param finish gets the result, or else the error. Without it, an error is a mistake in the test */
  perform(steps: Iterator<Step, unknown>, task: Task, finish?: (result: unknown) => void): void {
    const { process } = this;
    const resume = (result?: unknown) => {
      if (this.process !== process) return;
      let next: IteratorResult<Step, unknown>;
      try {
        next = result instanceof Error ? steps.throw!(result) : steps.next(result);
      } catch (error) {
        // Only what the world has thrown into the handler is part of the story.
        if (error !== result || finish === undefined) throw error;
        next = { done: true, value: error };
      }
      if (next.done) finish?.(next.value);
      else this.#take(next.value, task, resume);
      const ready = this.#waiting.findIndex(({ holds }) => holds());
      if (ready >= 0) this.#waiting.splice(ready, 1)[0]!.resume();
    };
    resume();
  }

  #take(step: Step, task: Task, resume: (result?: unknown) => void): void {
    const world = this.#world;
    if (step.type === 'crash') throw new Crashed(`${this.id} has crashed`);
    if (step.type === 'sleep') world.after(1000 * step.ms, resume);
    else if (step.type === 'until') this.#waiting.push({ holds: step.holds, resume });
    else if (step.type === 'spawn') {
      this.perform(step.steps, task);
      resume();
    } else if (step.type === 'tell') {
      for (const replica of world.serverMachines.filter(({ entry }) => entry === this.entry))
        world.after(latencyUs, () => replica.process?.hear?.(step.news));
      world.after(2 * latencyUs, resume);
    } else world.after(latencyUs, () => this.#carryOut(step, task, resume));
  }

  #carryOut(step: Step & { type: 'access' | 'call' }, task: Task, resume: (result?: unknown) => void): void {
    const world = this.#world;
    const { stores, nowUs, programs } = world;
    const place = step.type === 'call' ? step.mock : step.place;
    const store = step.type === 'call' ? 'call' : storeOf(place);
    const isWrite = (step.type === 'call' ? step.effect : step.change) !== undefined;
    const [server, summary] = [place.split('/')[0]!, `${isWrite ? 'write' : 'read'} ${place}`];
    let isReset = false;
    const reset = () => {
      isReset = true;
      world.after(latencyUs, () => resume(new StepFailed('the connection was reset')));
    };
    if (store !== 'file')
      programs.attempts.listener?.attempted({ host: this.id, server, summary }, { disconnect: reset });
    if (isReset) return;
    let [result, hasChanged, delayUs]: [unknown, boolean, number] = [undefined, false, latencyUs];
    if (step.type === 'access') {
      result = stores.get(place);
      const value = step.change ? step.change(result as never) : result;
      hasChanged = value !== result || step.isUnconditional === true;
      if (hasChanged) stores.set(place, value, step.lifetimeMs);
    } else {
      const fault = ['error', 'timeout'].find((each) => programs.disturbances.isScripted(place, each));
      if (fault !== undefined) result = new StepFailed(fault);
      if (fault === 'timeout') delayUs = timeoutUs;
      hasChanged = isWrite && fault !== 'error';
      if (hasChanged) stores.effects.push({ store, place, after: { body: step.effect } });
    }
    const access: Access = {
      task: programs.accesses.taskOf(task, this.id),
      host: this.id,
      store,
      ...(step.type === 'access' && step.command && { syntax: { command: step.command } }),
      atUs: nowUs,
      reads: isWrite && store !== 'call' ? [] : [place],
      writes: isWrite ? [place] : [],
      committedUs: hasChanged ? nowUs : undefined,
      ...(store !== 'file' && { remote: { server, summary, changed: hasChanged ? [place] : [] } }),
    };
    let holds = 0;
    const hold = () => {
      holds += 1;
      return () => {
        holds -= 1;
        if (holds === 0) world.after(delayUs, () => resume(result));
      };
    };
    const disconnect = () => {
      result = new StepFailed('the connection was reset');
    };
    const deliver = hold();
    programs.accesses.add(access, { hold, ...(store !== 'file' && { disconnect }) });
    deliver();
  }
}

export class MemoryWorld {
  nowUs = 0;
  readonly loop = { event: 0 };
  boots = 0;
  readonly stores = new Stores(() => this.nowUs);
  /** The machines of programs and of stores. The latter never boot, since the world keeps their data. */
  readonly serverMachines: readonly MemoryMachine[];
  readonly machines: readonly { readonly id: string; readonly entry: string }[];
  readonly programMachines: readonly MemoryMachine[];
  readonly servers: readonly string[];
  readonly clientMachines = [];
  readonly programs = {
    accesses: new Accesses(),
    coins: { tosses: 0, variation: 0 },
    setUp: { isUnderWay: false },
    attempts: new Attempts(),
    disturbances: {
      isScripted: (_mock: string, _fault: string) => false,
      begin() {},
      note() {},
      disturbedStarts: new Set(),
    },
    traceDisturbance() {},
  };
  readonly #seed: string;
  /** The latest first. */
  readonly #queue: { readonly atUs: number; readonly action: () => void; readonly isAwaited: boolean }[] = [];
  #ids = 0;

  /** Each program of the scenario runs the service. */
  constructor({ machines }: Scenario, service: Service, seed: string) {
    this.#seed = seed;
    const named = Object.entries(machines).flatMap(([entry, spec]) =>
      spec.kind === 'program' && spec.count > 1
        ? Array.from({ length: spec.count }, (_, at) => ({ id: `${entry}${at + 1}`, entry }))
        : [{ id: entry, entry }],
    );
    this.serverMachines = named.flatMap(({ id, entry }, index) =>
      machines[entry]!.kind !== 'mock' ? new MemoryMachine(this, service, id, entry, index) : [],
    );
    this.programMachines = this.serverMachines.filter(({ entry }) => machines[entry]!.kind === 'program');
    this.servers = this.serverMachines.map(({ id }) => id);
    this.machines = named.map((machine) => this.machine(machine.id) ?? machine);
  }

  machine(id: string): MemoryMachine {
    return this.serverMachines.find((machine) => machine.id === id)!;
  }

  restart(machine: MemoryMachine): void {
    machine.boot();
  }

  randomId(): string {
    this.#ids += 1;
    return (hashText(`${this.#seed} ${this.#ids}`) >>> 0).toString(16).padStart(8, '0');
  }

  /** A disk in memory has no settings. */
  reconfigure(): void {}

  /** Schedules an action that may resolve a promise. All reactions to that run before the next event. */
  at(atUs: number, action: () => void, isAwaited = true): void {
    const place = this.#queue.findLastIndex((event) => event.atUs > atUs) + 1;
    this.#queue.splice(place, 0, { atUs, action, isAwaited });
  }

  /** Schedules an action of a program, which awaits nothing. */
  after(us: number, action: () => void): void {
    this.at(this.nowUs + us, action, false);
  }

  sleep(us: number): Promise<void> {
    return new Promise((resolve) => this.at(this.nowUs + Math.max(0, us), resolve));
  }

  /** Lets time pass until a task has ended. */
  async during<T>(task: Promise<T>): Promise<T> {
    let isOver = false;
    const end = () => {
      isOver = true;
    };
    task.then(end, end);
    for (let isAwaited = true; ; this.loop.event += 1) {
      if (isAwaited) await setImmediate();
      if (isOver) return task;
      const event = this.#queue.pop();
      if (event === undefined) throw new Error('a task waits for something that will never happen');
      [this.nowUs, isAwaited] = [event.atUs, event.isAwaited];
      event.action();
    }
  }
}
