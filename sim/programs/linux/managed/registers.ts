/** The saved registers of a thread that is not running. */
import { longAt, setLong } from '../abi/structs.ts';
import { slotBytes, slotsAt } from './layout.ts';
import type { ManagedProcess } from './managed-process.ts';

/** In the order of `gregset_t`. */
const names = [
  'r8',
  'r9',
  'r10',
  'r11',
  'r12',
  'r13',
  'r14',
  'r15',
  'rdi',
  'rsi',
  'rbp',
  'rbx',
  'rdx',
  'rax',
  'rcx',
  'rsp',
  'rip',
  'flags',
  'segments',
  'error',
  'trap',
  'mask',
  'cr2',
  'fs',
] as const;

type RegisterName = (typeof names)[number];

/** A copy, which only takes effect when it is stored. */
export class SavedRegisters {
  readonly #bytes: Buffer;

  constructor(managed: ManagedProcess, slot: number) {
    this.#bytes = managed.read(slotsAt + slot * slotBytes, slotBytes);
  }

  /** The general registers up to the flags, as `mcontext_t` begins. */
  get general(): Buffer {
    return this.#bytes.subarray(0, 8 * names.indexOf('segments'));
  }

  /** The others, in the format of `xsave`. */
  get vectors(): Buffer {
    return this.#bytes.subarray(8 * names.length);
  }

  get(name: RegisterName): number {
    return longAt(this.#bytes, 8 * names.indexOf(name));
  }

  set(values: Partial<Record<RegisterName, number>>): this {
    for (const [name, value] of Object.entries(values))
      if (value !== undefined) setLong(this.#bytes, 8 * names.indexOf(name as RegisterName), value);
    return this;
  }

  store(managed: ManagedProcess, slot: number): void {
    managed.write(slotsAt + slot * slotBytes, this.#bytes);
  }
}
