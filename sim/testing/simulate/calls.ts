/** Performs the calls that the body of a test makes on handles, and records them as its history. */
import type { Host } from '../../../protocols/host.ts';
import { isRefused, Refused } from '../../../protocols/host.ts';
import { getOrCreate } from '../../check/collections.ts';
import type { DriverContext } from '../../engine/run/driver.ts';
import type { Invocation, Reply, Session } from '../../engine/scenario/catalogue/session.ts';
import type { StepFaults } from '../../engine/search/step-faults/step-faults.ts';
import { inTurnOf } from '../../engine/world/machines/timers.ts';
import { Crashed } from '../../programs/objects/crashed.ts';
import {
  type Handles,
  type HandleTarget,
  invoke,
  methodName,
  resolveTarget,
} from '../../programs/objects/handles.ts';
import type { ObjectMachine, RunningObject } from '../../programs/objects/running-object.ts';
import { asOutcomeOfCaller } from '../../programs/objects/transport.ts';
import { briefly, copyOfData, shown } from '../../programs/objects/values.ts';
import type { BodyWaits } from './waiting.ts';

type Result = { readonly value: unknown } | { readonly error: unknown };

interface Call {
  readonly target: HandleTarget;
  readonly name: string;
  run(running: RunningObject): unknown;
}

const taskName = 'a task';

/** The operations of the model `kv`, by the names of the methods that perform them. */
const storeOperations: Readonly<Record<string, string>> = {
  get: 'get',
  put: 'put',
  set: 'put',
  delete: 'delete',
  cas: 'cas',
};

const isOfStore = (name: string, [key]: readonly unknown[]): boolean =>
  Object.hasOwn(storeOperations, name) && (typeof key === 'string' || typeof key === 'number');

/**
 * - `store`: only calls of a store are allowed, because checks judge them
 * - `none`: the history belongs to a workload
 */
export type RecordedCalls = 'all' | 'store' | 'none';

export class TestCalls {
  /** Those with which calls have rejected. */
  readonly errors = new Set<unknown>();
  readonly #run: DriverContext;
  readonly #host: Host<never>;
  readonly #handles: Handles;
  readonly #waiting: BodyWaits;
  readonly #recording: RecordedCalls;
  readonly #faults: StepFaults | undefined;
  readonly #sessions = new Map<ObjectMachine, Session>();
  /** When the latest call of each machine begins. A pause must not let another one overtake it. */
  readonly #latestStartsUs = new Map<ObjectMachine, number>();
  /** No two calls begin at the same time, because reports tell the operations of a client apart by that. */
  readonly #startsUs = new Set<number>();
  /** For each boot, the functions that end the calls which are waiting for it. */
  readonly #open = new Map<RunningObject, Set<() => void>>();

  constructor(
    run: DriverContext,
    host: Host<never>,
    handles: Handles,
    waiting: BodyWaits,
    recording: RecordedCalls,
    faults?: StepFaults,
  ) {
    [this.#run, this.#host, this.#handles, this.#waiting] = [run, host, handles, waiting];
    [this.#recording, this.#faults] = [recording, faults];
  }

  /** @throws TypeError if checks could not judge it, or nobody can wait for it */
  call(target: HandleTarget, args: unknown[]): Promise<unknown> {
    const name = methodName(target);
    if (this.#waiting.inCondition !== undefined)
      throw new TypeError(
        `the function of ${this.#waiting.inCondition} cannot call ${name}, which returns a promise: read a property or a getter, or use sim.eventually`,
      );
    if (this.#recording === 'store' && !isOfStore(name, args))
      throw new TypeError(
        `the checks only understand get(key), put(key, value) or set, delete(key) and cas(key, from, to): adapt ${name} in the machine's closure, or call it through sim.on if it neither reads nor writes`,
      );
    // Machines that get the same argument must not share it.
    const copies = copyOfData(args);
    const run = ({ object }: RunningObject) =>
      invoke(
        target,
        object,
        copies.map((arg) => this.#handles.atHome(arg, target.owner)),
      );
    return this.#perform(
      { target, name, run },
      this.#recording === 'none' ? undefined : this.#invocationOf(name, args),
    );
  }

  /** Runs a task with the object to which a handle leads. */
  runWith(target: HandleTarget, task: (object: unknown) => unknown): Promise<unknown> {
    const run = ({ object }: RunningObject) => task(resolveTarget(target, object));
    const title = this.#run.isRecorded ? briefly(String(task).replace(/\s+/g, ' ')) : undefined;
    return this.#perform(
      { target, name: taskName, run },
      this.#recording === 'all' ? { f: 'task', ...(title && { title }) } : undefined,
    );
  }

  #invocationOf(name: string, args: readonly unknown[]): Invocation {
    const title = this.#run.isRecorded && {
      title: `${name}(${args.map((arg) => briefly(JSON.stringify(shown(arg)))).join(', ')})`,
    };
    // No model may mistake a method for the operation of the same name.
    if (!isOfStore(name, args)) return { f: `${name}()`, ...title };
    const [f, [first, second, third]] = [storeOperations[name]!, args];
    const value = f === 'put' ? shown(second) : f === 'cas' ? shown([second, third]) : undefined;
    return {
      f,
      key: String(first),
      ...(value !== undefined && { value }),
      ...title,
    };
  }

  #perform(call: Call, invocation: Invocation | undefined): Promise<unknown> {
    const { world } = this.#run;
    const { owner } = call.target;
    const { machine } = owner;
    const stopWaiting = this.#waiting.begin(
      () =>
        `${call.name} on ${machine.id}${machine.up ? (machine.paused ? ', which is paused' : '') : ', which is down'}`,
    );
    // Its stack must lead to the line of the test.
    const crashed = this.#run.isRecorded ? new Crashed() : undefined;
    return new Promise((resolve, reject) => {
      const begin = () => {
        this.#faults?.beforeCall(machine, call.name);
        const record = invocation && this.#record(owner, invocation);
        this.#onMachine(call, crashed, (result) => {
          stopWaiting();
          if ('error' in result) this.errors.add(result.error);
          const settle = () => ('error' in result ? reject(result.error) : resolve(result.value));
          if (record === undefined) settle();
          else void record(result).then(settle);
        });
      };
      const atUs = this.#startOfCallOn(owner);
      if (atUs === world.nowUs) begin();
      else this.#waiting.after(atUs - world.nowUs, begin);
    });
  }

  #startOfCallOn(owner: ObjectMachine): number {
    const earliestUs = this.#run.world.nowUs + (this.#faults?.drawPauseUs() ?? 0);
    let atUs = Math.max(earliestUs, this.#latestStartsUs.get(owner) ?? 0);
    while (this.#startsUs.has(atUs)) atUs += 1;
    this.#startsUs.add(atUs);
    this.#latestStartsUs.set(owner, atUs);
    return atUs;
  }

  /** Records that an operation begins, and returns a function that records its end. */
  #record(owner: ObjectMachine, invocation: Invocation): (result: Result) => Promise<unknown> {
    const session = getOrCreate(this.#sessions, owner, () => this.#run.recorder.session(this.#host));
    const by = owner.machine.id;
    let end!: (result: Result) => void;
    const run = () =>
      new Promise<Reply>((resolve, reject) => {
        end = (result) => {
          if ('value' in result)
            return resolve({ ...this.#replyTo(invocation, result.value), answer: { kind: 'success', by } });
          // The test may expect even a programming error, which the session would report as a bug.
          const stand = isRefused(asOutcomeOfCaller(result.error)) ? new Refused() : new Error();
          reject(
            Object.assign(stand, {
              answer: { kind: 'error', label: briefly(String(shown(result.error))), by },
            }),
          );
        };
      });
    const recorded = session.operate(invocation, run);
    return (result) => {
      end(result);
      return recorded;
    };
  }

  #replyTo({ f }: Invocation, value: unknown): Reply {
    if (f === 'cas') return { ok: Boolean(value) };
    const isShown =
      f === 'get' ||
      (value !== undefined && f !== 'put' && f !== 'delete' && this.#handles.targetOf(value) === undefined);
    const target = this.#handles.targetOf(value);
    return isShown ? { value: shown(target ? resolveTarget(target, target.owner.sample) : value) } : {};
  }

  /** Waits for the machine if it is down. `done` is called in a turn of the test. */
  #onMachine(call: Call, crashed: Crashed | undefined, done: (result: Result) => void): void {
    const { owner, origin } = call.target;
    const finish = (result: Result) => void this.#waiting.after(1, () => done(result));
    const fail = (why: string) =>
      finish({ error: Object.assign(crashed ?? new Crashed(), { message: `${owner.machine.id} ${why}` }) });
    const start = (running: RunningObject) => {
      const open = this.#openOn(running);
      let hasBegun = false;
      const onEnd = () => (hasBegun || origin ? fail(`crashed during ${call.name}`) : owner.whenReady(start));
      const settle = (result: Result) => {
        if (!running.incarnation.alive || !open.delete(onEnd)) return;
        if (call.name !== taskName) owner.methods.note(owner.machine.group, call.name, result);
        finish(result);
      };
      const succeed = (value: unknown) =>
        settle({ value: this.#handles.forResult(running, value) ?? copyOfData(value) });
      open.add(onEnd);
      inTurnOf(running.incarnation, 1, () => {
        hasBegun = true;
        new Promise((resolve) => resolve(call.run(running))).then(succeed, (error) => settle({ error }));
      });
    };
    if (origin === undefined) owner.whenReady(start);
    else if (origin.running.incarnation.alive) start(origin.running);
    else fail('has crashed since it returned that object');
  }

  #openOn(running: RunningObject): Set<() => void> {
    return getOrCreate(this.#open, running, () => {
      const open = new Set<() => void>();
      void running.incarnation.ended.then(() => {
        for (const onEnd of open) onEnd();
      });
      return open;
    });
  }
}
