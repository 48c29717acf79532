/** The `Disk` of a simulated machine. */
import type { Disk } from '../../protocols/host.ts';
import type { RandomStream } from '../kernel/choices.ts';
import { eventKind } from './context.ts';
import type { DiskOperation } from './disk-faults.ts';
import { ImmediateDisk } from './immediate-disk.ts';
import { type Incarnation, neverSettles } from './incarnation.ts';
import type { SyncOutcome } from './stored-file.ts';

/** The payload of the event that ends a file operation. */
export interface PendingDiskOperation {
  readonly incarnation: Incarnation;
  complete(): void;
}

/** A method that a program called, for errors and the trace. */
interface Call {
  readonly method: keyof Disk;
  /** With the names of the mounts; empty for methods that concern all files. */
  readonly file: string;
}

/** How an operation works. */
interface Steps<T> {
  /** Changes what readers see. Runs at once, unless a fault makes the operation fail. */
  readonly begin?: () => void;
  /** Runs when the operation ends. Returns its result, or throws the error that it receives. */
  readonly end: (error: unknown) => T;
}

export class SimulatedDisk implements Disk {
  /** The same files, under their full names. */
  readonly immediate: ImmediateDisk;
  readonly #incarnation: Incarnation;
  readonly #prefix: string;
  /** Full names by the names that the program uses. Saves checking them again. */
  readonly #names = new Map<string, string>();
  readonly #delays: Readonly<Record<DiskOperation, RandomStream>>;

  constructor(incarnation: Incarnation, prefix: string) {
    const { world, id } = incarnation.machine;
    this.immediate = new ImmediateDisk(incarnation);
    this.#incarnation = incarnation;
    this.#prefix = prefix;
    const delays = (operation: DiskOperation) => world.choices.stream(`${id} disk ${operation}`);
    this.#delays = { read: delays('read'), write: delays('write'), sync: delays('sync') };
  }

  read(file: string, offset: number, length: number): Promise<Uint8Array> {
    const name = this.#name(file);
    checkExtent('offset', offset);
    checkExtent('length', length);
    return this.#read({ method: 'read', file: name }, () => this.immediate.read(name, offset, length));
  }

  size(file: string): Promise<number> {
    const name = this.#name(file);
    return this.#read({ method: 'size', file: name }, () => this.#files.size(name));
  }

  list(): Promise<string[]> {
    return this.#read({ method: 'list', file: '' }, () => this.#files.list(this.#prefix));
  }

  write(file: string, offset: number, bytes: Uint8Array): Promise<void> {
    const name = this.#name(file);
    checkExtent('offset', offset);
    return this.#write({ method: 'write', file: name }, () => this.immediate.write(name, offset, bytes));
  }

  truncate(file: string, length: number): Promise<void> {
    const name = this.#name(file);
    checkExtent('length', length);
    return this.#write({ method: 'truncate', file: name }, () => this.immediate.truncate(name, length));
  }

  rename(from: string, to: string): Promise<void> {
    const [source, target] = [this.#name(from), this.#name(to)];
    return this.#write({ method: 'rename', file: source }, () => this.#files.rename(source, target));
  }

  remove(file: string): Promise<void> {
    const name = this.#name(file);
    return this.#write({ method: 'remove', file: name }, () => this.#files.remove(name));
  }

  sync(file: string): Promise<void> {
    const name = this.#name(file);
    return this.#sync(
      { method: 'sync', file: name },
      () => this.#files.beginSync(name),
      () => this.#files.isDirty(name),
    );
  }

  syncNames(): Promise<void> {
    return this.#sync(
      { method: 'syncNames', file: '' },
      () => this.#files.beginSyncNames(),
      () => !this.#files.namesAreDurable,
    );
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
    const isSafe = /^[\w.-]+(\/[\w.-]+)*$/.test(file) && !/(^|\/)\.\.?(\/|$)/.test(file);
    if (!isSafe) throw new TypeError(`'${file}' is not a file name; expected letters, digits and . _ - /`);
    const name = this.#prefix + file;
    this.#names.set(file, name);
    return name;
  }

  /** Reads when the operation ends. */
  #read<T>(call: Call, look: () => T): Promise<T> {
    return this.#schedule('read', call, {
      end: (error) => {
        if (error !== undefined) throw error;
        return look();
      },
    });
  }

  /** Changes what readers see at once, and reports success when the operation ends. */
  #write(call: Call, begin: () => void): Promise<void> {
    if (!this.#incarnation.effect(call.method)) return neverSettles();
    return this.#schedule('write', call, {
      begin,
      end: (error) => {
        if (error !== undefined) throw error;
      },
    });
  }

  /** Makes what readers see at the start durable when the operation ends. */
  #sync(call: Call, begin: () => (outcome: SyncOutcome) => void, isDirty: () => boolean): Promise<void> {
    if (!this.#incarnation.effect(call.method)) return neverSettles();
    this.#incarnation.machine.world.syncs += 1;
    const end = begin();
    const lies = this.#faults.length > 0 && this.#faults.some((fault) => fault.lies?.(isDirty()));
    return this.#schedule('sync', call, {
      end: (error) => {
        end(error === undefined ? (lies ? 'lies' : 'honest') : 'fails');
        if (error !== undefined) throw error;
        for (const fault of this.#faults) fault.afterSync?.();
      },
    });
  }

  /** Resolves after the time that an operation takes. */
  delay(operation: DiskOperation): Promise<void> {
    return this.#schedule(operation, undefined, { end: () => {} });
  }

  #schedule<T>(operation: DiskOperation, call: Call | undefined, { begin, end }: Steps<T>): Promise<T> {
    const incarnation = this.#incarnation;
    if (!incarnation.alive) return neverSettles();
    const { machine } = incarnation;
    const { diskFaults, world, index } = machine;
    const drawn = this.#delays[operation].below(2 ** 32);
    const latency = world.disk[operation];
    let delayUs = world.order?.diskLatencyUs?.(latency, drawn, index) ?? latency.sample(drawn);
    let error: unknown;
    if (diskFaults.length > 0) {
      if (call !== undefined) error = this.immediate.failure(operation, call.method, call.file);
      for (const fault of diskFaults) delayUs = fault.delay?.(delayUs) ?? delayUs;
    }
    if (begin !== undefined && error === undefined) {
      try {
        begin();
      } catch (reason) {
        error = reason;
      }
    }
    return new Promise((resolve, reject) => {
      const pending: PendingDiskOperation = {
        incarnation,
        complete: () => {
          try {
            resolve(end(error));
          } catch (reason) {
            reject(reason);
          }
        },
      };
      machine.schedule(delayUs, eventKind.disk, pending);
    });
  }
}

function checkExtent(what: string, value: number): void {
  if (!(Number.isSafeInteger(value) && value >= 0)) {
    throw new RangeError(`${what} is ${value}; expected an integer, 0 or more`);
  }
}
