import type { ShrinkProgress } from '../index.ts';

const slots = { runs: 0, faults: 1, operations: 2, nodes: 3, isStopped: 4 } as const;

/** How far shrinking has come and whether it must stop, in memory that a worker shares with the thread that waits for it. */
export class SharedShrinkProgress {
  readonly memory: SharedArrayBuffer;
  readonly #values: Int32Array;

  constructor(memory = new SharedArrayBuffer(Object.keys(slots).length * Int32Array.BYTES_PER_ELEMENT)) {
    this.memory = memory;
    this.#values = new Int32Array(memory);
  }

  read(): ShrinkProgress {
    const [runs = 0, faults = 0, operations = 0, nodes = 0] = this.#values;
    return { runs, faults, operations, nodes };
  }

  write({ runs, faults, operations, nodes }: ShrinkProgress): void {
    this.#values.set([runs, faults, operations, nodes]);
  }

  get isStopped(): boolean {
    return this.#values[slots.isStopped] === 1;
  }

  stop(): void {
    this.#values[slots.isStopped] = 1;
  }
}
