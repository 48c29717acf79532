/**
 * Reuses the WebAssembly instances of Go processes that have ended. A new instance must fill its table and fault in its pages, and each
 * growth of its memory pushes V8 towards a full collection.
 *
 * Resetting the memory is enough: Go never changes its table, and sets its registers when it starts.
 */
import type { Untyped } from '../../../sandbox/modules/node-internals.ts';

/** The functions that a module imports, by namespace and name. None of Go's takes more than three arguments. */
export type Imports = Record<string, Record<string, (a: number, b: number, c: number) => unknown>>;

/** An instance whose imports can be replaced. */
class Slot {
  readonly module: object;
  readonly instance: Untyped;
  /** Undefined while the instance is idle, so that it does not keep its last run alive. */
  imports: Imports | undefined;

  constructor(module: object) {
    const { Instance, Module } = (globalThis as Untyped).WebAssembly;
    const forwarders: Imports = {};
    for (const { module: namespace, name } of Module.imports(module)) {
      forwarders[namespace] ??= {};
      forwarders[namespace][name] = (a, b, c) => this.imports![namespace]![name]!(a, b, c);
    }
    this.module = module;
    this.instance = new Instance(module, forwarders);
  }

  get memory(): Uint8Array {
    return new Uint8Array(this.instance.exports.mem.buffer);
  }
}

export class InstancePool {
  readonly #idleBytesMax: number;
  /** The oldest comes first. */
  readonly #idle: Slot[] = [];
  /** By module: the memory of an instance that has not run yet. */
  readonly #initialMemories = new WeakMap<object, Uint8Array>();

  /** @param idleBytesMax how much memory the idle instances of all modules may have together */
  constructor(idleBytesMax: number) {
    this.#idleBytesMax = idleBytesMax;
  }

  /** Lends an instance whose memory is that of a new one, except that more zeros may follow. */
  borrow(module: object, imports: Imports): Loan {
    const slot = this.#reuse(module) ?? this.#create(module);
    slot.imports = imports;
    return new Loan(slot, this.#keep);
  }

  #create(module: object): Slot {
    const slot = new Slot(module);
    if (!this.#initialMemories.has(module)) this.#initialMemories.set(module, slot.memory.slice());
    return slot;
  }

  #reuse(module: object): Slot | undefined {
    const index = this.#idle.findLastIndex((slot) => slot.module === module);
    if (index < 0) return undefined;
    const slot = this.#idle.splice(index, 1)[0]!;
    const initial = this.#initialMemories.get(module)!;
    slot.memory.fill(0, initial.length).set(initial);
    return slot;
  }

  readonly #keep = (slot: Slot): void => {
    slot.imports = undefined;
    this.#idle.push(slot);
    let bytes = this.#idle.reduce((sum, { memory }) => sum + memory.length, 0);
    while (bytes > this.#idleBytesMax) bytes -= this.#idle.shift()!.memory.length;
  };
}

/** The use of an instance by one process. */
export class Loan {
  #slot: Slot | undefined;
  readonly #onEnd: (slot: Slot) => void;

  constructor(slot: Slot, onEnd: (slot: Slot) => void) {
    this.#slot = slot;
    this.#onEnd = onEnd;
  }

  /** Undefined once the loan has ended. */
  get instance(): object | undefined {
    return this.#slot?.instance;
  }

  /** Gives the instance back, which must not be running. Further calls do nothing. */
  readonly end = (): void => {
    if (this.#slot !== undefined) this.#onEnd(this.#slot);
    this.#slot = undefined;
  };
}
