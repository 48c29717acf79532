/** Finds state that has outlived the crash of its machine, as it does if it was created outside the closure. Crashes then test nothing. */
import { inspect } from 'node:util';
import type { Operation } from '../../check/history.ts';
import { isPrimitive, propertiesOf } from '../../check/plain.ts';
import type { DriverContext } from '../../engine/run/driver.ts';
import { Envelope } from '../../engine/world/network/envelope.ts';
import type { ObjectMachine, RunningObject } from '../../programs/objects/running-object.ts';

/** The name of a machine whose state has, or may have, outlived a crash. */
export type Survivor =
  /** Its closure has returned the same object again. One that looks unchanged may still have changed its private fields. */
  | { readonly type: 'changed object' | 'same object'; readonly id: string }
  /** It has answered a read with a value from before a moment at which no copy of that can have existed. */
  | { readonly type: 'read back'; readonly key: string };

const snapshotOf = (object: unknown): string =>
  inspect(object, { depth: 3, customInspect: false, breakLength: Infinity });

export const hasMessageUnderWay = ({ loop }: DriverContext['world']): boolean =>
  loop.queue.payloads.some((payload) => propertiesOf(payload).body instanceof Envelope);

export class Survivors {
  readonly #run: DriverContext;
  /** What each machine has built last, as it was then. */
  readonly #built = new Map<ObjectMachine, { readonly object: unknown; readonly snapshot: string }>();
  #reused: Survivor | undefined;
  /** The moments at which all that was written should have been lost. */
  readonly #blackoutsUs: number[] = [];

  constructor(run: DriverContext) {
    this.#run = run;
  }

  /** To be called at each boot. */
  watch(running: RunningObject): void {
    // If this boot is killed before it has built anything, the task runs after the next one.
    running.owner.whenReady((ready) => ready === running && this.#noteBuilt(running.owner));
    void running.incarnation.ended.then(
      () => this.#isBlackout && this.#blackoutsUs.push(this.#run.world.nowUs),
    );
  }

  get found(): Survivor | undefined {
    const history = this.#blackoutsUs.length > 0 ? this.#run.recorder.history() : [];
    const read = history.find((each) => this.#blackoutsUs.some((atUs) => readsAcross(atUs, each, history)));
    return read === undefined || this.#reused?.type === 'changed object'
      ? this.#reused
      : { type: 'read back', key: String(read.key) };
  }

  #noteBuilt(owner: ObjectMachine): void {
    const [before, object] = [this.#built.get(owner), owner.sample];
    if (isPrimitive(object)) return;
    const snapshot = snapshotOf(object);
    this.#built.set(owner, { object, snapshot });
    if (before?.object !== object || this.#reused?.type === 'changed object') return;
    this.#reused = {
      type: before!.snapshot === snapshot ? 'same object' : 'changed object',
      id: owner.machine.id,
    };
  }

  /** Whether all machines are down, none has stored anything, and no message is under way or held back. */
  get #isBlackout(): boolean {
    const { world, faults } = this.#run;
    return (
      world.serverMachines.every(({ up, usesStorage }) => !up && !usesStorage) &&
      !hasMessageUnderWay(world) &&
      faults.started.every(({ line, endedUs }) => line.fault.kind !== 'packet' || endedUs !== undefined)
    );
  }
}

/** Whether an operation is a read that began after a moment, and has found a value which was only written before it. */
function readsAcross(atUs: number, read: Operation, history: readonly Operation[]): boolean {
  if (read.f !== 'get' || read.type !== 'ok' || read.callUs! <= atUs || !isPrimitive(read.output))
    return false;
  const writes = history.filter(
    ({ f, key, value }) => f !== 'get' && key === read.key && [value].flat().at(-1) === read.output,
  );
  return (
    read.output != null &&
    writes.length > 0 &&
    writes.every(({ type, returnUs }) => type === 'ok' && returnUs! < atUs)
  );
}
