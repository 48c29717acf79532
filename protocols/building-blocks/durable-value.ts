/** A value in memory, and a copy of it on disk. */

import type { Disk } from '../host.ts';
import { AtomicFile } from './atomic-file.ts';
import { decodeJson, encodeJson } from './json.ts';

/** Resolves when the value is durable. */
export const writeJson = (atomicFile: AtomicFile, value: object): Promise<void> =>
  atomicFile.write(encodeJson(value));

/**
 * Changes apply in memory at once and become durable later. A server that promises something with its value, such as its vote
 * in an election, waits for `settled` before it sends anything that depends on the promise.
 */
export class DurableValue<T extends object> {
  readonly #atomicFile: AtomicFile;
  readonly #persist: (atomicFile: AtomicFile, value: T) => Promise<void>;
  #latest: T;
  #durable: T;
  #saving: Promise<void> | null = null;

  private constructor(
    atomicFile: AtomicFile,
    persist: (atomicFile: AtomicFile, value: T) => Promise<void>,
    value: T,
  ) {
    this.#atomicFile = atomicFile;
    this.#persist = persist;
    this.#latest = value;
    this.#durable = value;
  }

  /**
   * @param initial the value if the file does not exist
   * @param persist writes a value to its file, as `writeJson` does
   * @throws CorruptFile the value is damaged
   * @throws DiskError
   */
  static async open<T extends object>(
    disk: Disk,
    file: string,
    initial: T,
    persist: (atomicFile: AtomicFile, value: T) => Promise<void>,
  ): Promise<DurableValue<T>> {
    const atomicFile = new AtomicFile(disk, file);
    const bytes = await atomicFile.read();
    return new DurableValue(atomicFile, persist, bytes === null ? initial : decodeJson<T>(bytes));
  }

  get latest(): T {
    return this.#latest;
  }

  /** The latest value that survives a crash. */
  get durable(): T {
    return this.#durable;
  }

  get isSettled(): boolean {
    return this.#durable === this.#latest;
  }

  set(value: T): void {
    this.#latest = value;
  }

  /**
   * Resolves when the latest value is durable.
   *
   * @throws DiskError
   */
  async settled(): Promise<void> {
    while (!this.isSettled) {
      this.#saving ??= this.#save(this.#latest);
      await this.#saving;
    }
  }

  async #save(value: T): Promise<void> {
    await this.#persist(this.#atomicFile, value);
    this.#durable = value;
    this.#saving = null;
  }
}
