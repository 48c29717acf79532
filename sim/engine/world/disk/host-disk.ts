/** The `Disk` of a simulated machine. */

import type { Disk } from '../../../../protocols/host.ts';
import type { RandomStream } from '../../kernel/choices.ts';
import { invariant } from '../../kernel/invariant.ts';
import { eventKind } from '../machines/context.ts';
import { type Incarnation, neverSettles } from '../machines/incarnation.ts';
import type { DiskOperation } from './disk-faults.ts';
import { diskLabel, slowUsMin } from './disks.ts';
import { ImmediateDisk } from './immediate-disk.ts';

/** A file operation that has begun, and the payload of the event that ends it. */
export class PendingDiskOperation<T = unknown> {
  readonly incarnation: Incarnation;
  readonly delayUs: number;
  /** The error with which the operation fails, if it does. */
  error: unknown;
  #end: End<T> | undefined;
  #resolve!: (result: T) => void;
  #reject!: (error: unknown) => void;

  constructor(incarnation: Incarnation, delayUs: number, error: unknown) {
    this.incarnation = incarnation;
    this.delayUs = delayUs;
    this.error = error;
  }

  /** Schedules the end of the operation. */
  wait(end: End<T>): Promise<T> {
    this.#end = end;
    this.incarnation.diskOperationsBegun += 1;
    this.incarnation.machine.schedule(this.delayUs, eventKind.disk, this);
    return new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
  }

  complete(): void {
    this.incarnation.diskOperationsEnded += 1;
    invariant(
      this.incarnation.diskOperationsEnded <= this.incarnation.diskOperationsBegun,
      'a disk operation ends only once',
    );
    try {
      this.#resolve(this.#end!(this.error));
    } catch (reason) {
      this.#reject(reason);
    }
  }
}

/** Runs when an operation ends. Returns its result, or throws the error that it receives. */
type End<T> = (error: unknown) => T;

function throwIfFailed(error: unknown): void {
  if (error !== undefined) throw error;
}

export class SimulatedDisk implements Disk {
  /** Immediate access to the same files, under their full names. */
  readonly immediate: ImmediateDisk;
  readonly #incarnation: Incarnation;
  readonly #prefix: string;
  /** Full names by the names that the program uses. Saves checking them again. */
  readonly #names = new Map<string, string>();
  readonly #delays = new Map<DiskOperation, RandomStream>();

  constructor(incarnation: Incarnation, prefix: string) {
    this.immediate = new ImmediateDisk(incarnation);
    this.#incarnation = incarnation;
    this.#prefix = prefix;
  }

  read(file: string, offset: number, length: number): Promise<Uint8Array> {
    const name = this.#name(file);
    checkExtent('offset', offset);
    checkExtent('length', length);
    return this.#read('read', name, () => this.immediate.read(name, offset, length));
  }

  size(file: string): Promise<number> {
    const name = this.#name(file);
    return this.#read('size', name, () => this.#files.size(name));
  }

  list(): Promise<string[]> {
    this.#incarnation.machine.usesStorage = true;
    return this.#read('list', '', () => this.#files.list(this.#prefix));
  }

  write(file: string, offset: number, bytes: Uint8Array): Promise<void> {
    const name = this.#name(file);
    checkExtent('offset', offset);
    return this.#write('write', name, () => this.immediate.write(name, offset, bytes));
  }

  truncate(file: string, length: number): Promise<void> {
    const name = this.#name(file);
    checkExtent('length', length);
    return this.#write('truncate', name, () => this.immediate.truncate(name, length));
  }

  rename(from: string, to: string): Promise<void> {
    const [source, target] = [this.#name(from), this.#name(to)];
    return this.#write('rename', source, () => this.#files.rename(source, target));
  }

  remove(file: string): Promise<void> {
    const name = this.#name(file);
    return this.#write('remove', name, () => this.#files.remove(name));
  }

  sync(file: string): Promise<void> {
    return this.#sync('sync', this.#name(file));
  }

  syncNames(): Promise<void> {
    return this.#sync('syncNames', '');
  }

  get #files() {
    return this.#incarnation.machine.files;
  }

  get #faults() {
    return this.#incarnation.machine.diskFaults;
  }

  #name(file: string): string {
    const known = this.#names.get(file);
    if (known !== undefined) return known;
    this.#incarnation.machine.usesStorage = true;
    const isSafe = /^[\w.-]+(\/[\w.-]+)*$/.test(file) && !/(^|\/)\.\.?(\/|$)/.test(file);
    if (!isSafe) throw new TypeError(`'${file}' is not a file name; expected letters, digits and . _ - /`);
    const name = this.#prefix + file;
    this.#names.set(file, name);
    return name;
  }

  /** Performs a read. It sees the files as they are when the operation ends. */
  #read<T>(method: keyof Disk, file: string, look: () => T): Promise<T> {
    if (!this.#incarnation.alive) return neverSettles();
    return this.#begin<T>('read', method, file).wait((error) => {
      throwIfFailed(error);
      return look();
    });
  }

  /** Performs a write. Readers see the change at once, but success is only reported when the operation ends. */
  #write(method: keyof Disk, file: string, change: () => void): Promise<void> {
    if (!this.#incarnation.effect(method)) return neverSettles();
    this.immediate.beforeChange();
    const pending = this.#begin<void>('write', method, file);
    try {
      if (pending.error === undefined) change();
    } catch (error) {
      pending.error = error;
    }
    return pending.wait(throwIfFailed);
  }

  /** Performs a sync. What readers see when it starts becomes durable when it ends. */
  #sync(method: 'sync' | 'syncNames', file: string): Promise<void> {
    const [{ machine }, files] = [this.#incarnation, this.#files];
    const hasChanges = method === 'sync' && files.isDirty(file);
    if (hasChanges && !machine.sharesDisk) machine.world.disks.syncingHosts.add(machine.id);
    if (!this.#incarnation.effect(method)) return neverSettles();
    machine.world.disks.syncs += 1;
    const end = method === 'sync' ? files.beginSync(file) : files.beginSyncNames();
    const lies =
      this.#faults.length > 0 && this.#lies(method === 'sync' ? hasChanges : !files.namesAreDurable);
    return this.#begin<void>('sync', method, file).wait((refused) => {
      const failed = hasChanges ? this.immediate.failureToWriteBack(file) : undefined;
      if (failed !== undefined) this.#incarnation.diskTrouble.syncFailed(failed);
      const error = refused ?? failed;
      end(error === undefined ? (lies ? 'lies' : 'honest') : 'fails');
      throwIfFailed(error);
      for (const fault of this.#faults) fault.afterSync?.();
    });
  }

  #lies(isDirty: boolean): boolean {
    return this.#faults.some((fault) => fault.lies?.(isDirty));
  }

  /** Resolves after the time that an operation takes. */
  delay(operation: DiskOperation): Promise<void> {
    if (!this.#incarnation.alive) return neverSettles();
    return this.#begin<void>(operation, undefined, '').wait(throwIfFailed);
  }

  /** Draws how long an operation takes, with the faults that are in force. */
  durationUs(operation: DiskOperation, file = ''): number {
    const { diskFaults, world, index, id: host } = this.#incarnation.machine;
    const latency = world.disks.latencies[operation];
    const drawn = this.#delaysOf(operation).below(2 ** 32);
    const drawnUs = world.order?.diskLatencyUs?.(latency, drawn, index) ?? latency.sample(drawn);
    let delayUs = drawnUs;
    for (const fault of diskFaults) delayUs = fault.delay?.(delayUs) ?? delayUs;
    if (delayUs >= slowUsMin && world.choices.needsLabels) {
      const times = { atUs: world.nowUs, tookUs: delayUs, drawnUs, usualUs: latency.medianUs };
      world.disks.slowOperations.push({
        host,
        operation,
        ...(file && { file }),
        event: world.loop.event,
        ...times,
      });
    }
    return delayUs;
  }

  /**
   * Decides how long an operation takes, and whether a fault makes it fail.
   * @param method what the program called; without one, it cannot fail
   * @param file with the names of the mounts; empty for methods that concern all files
   */
  #begin<T>(operation: DiskOperation, method: keyof Disk | undefined, file: string): PendingDiskOperation<T> {
    const mayFail = this.#faults.length > 0 && method !== undefined;
    const error = mayFail ? this.immediate.failure(operation, method, file) : undefined;
    return new PendingDiskOperation(this.#incarnation, this.durationUs(operation, file), error);
  }

  #delaysOf(operation: DiskOperation): RandomStream {
    let delays = this.#delays.get(operation);
    if (delays === undefined) {
      const { world, id } = this.#incarnation.machine;
      delays = world.choices.stream(diskLabel(id, operation));
      this.#delays.set(operation, delays);
    }
    return delays;
  }
}

function checkExtent(what: string, value: number): void {
  if (!(Number.isSafeInteger(value) && value >= 0)) {
    throw new RangeError(`${what} is ${value}; expected an integer, 0 or more`);
  }
}
