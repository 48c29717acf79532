/** The breakpoints on the atomic instructions of one address space, at which its threads can be paused before they take a lock. */

import { unlessItFails } from '../abi/errors.ts';
import { MAP_SHARED, PROT_EXEC } from '../abi/flags.ts';
import { ints, longs } from '../abi/structs.ts';
import { lockHitsMax, locksAt, locksMax } from '../managed/layout.ts';
import type { AddressSpace, MemoryRegion } from '../processes/address-space.ts';
import { atomicsIn, lockPrefix } from '../processes/atomics.ts';
import { elfFileOf } from '../processes/binaries.ts';
import type { ElfFile } from '../processes/elf.ts';

const breakpoint = 0xcc;
/**
 * Each hit of a breakpoint costs a signal, so one that has had `lockHitsMax` hits is removed for a while. Breakpoints are put back at a
 * pace that allows this many hits for each system call.
 */
const hitsPerCall = 2;
/** All callers of a library's lock function reach the same instruction. These bits of the stack pointer tell the callers apart. */
const stackMaskInLibraries = 0xff8;
/** The bytes by which an atomic instruction is recognised: its prefix, perhaps REX, the opcode and ModRM. */
const signatureBytes = 5;

const atomicsByFile = new WeakMap<ElfFile, readonly number[] | undefined>();

/** Whether a lock belongs to the inner workings of the C library or of Go's runtime. Those would use up the pauses, and find nothing. */
export function isInternal(path: string, functionName = ''): boolean {
  if (/\/(libc|libpthread|ld)[.-][^/]*$/.test(path))
    return !/(mutex|rwlock|spin)_\w*lock|sem_/.test(functionName);
  return /^(runtime|internal\/(runtime|poll))[./]|^sync\.\(\*[pP]ool/.test(functionName);
}

interface Site {
  readonly stackMask: number;
  /** What follows the prefix. If that changes, something else has been mapped there. */
  readonly rest: Buffer;
}

export class Breakpoints {
  /** False if the atomic instructions of some code could not be found, for lack of a disassembler. */
  areComplete = true;
  readonly #space: AddressSpace;
  readonly #aimsAtAll: boolean;
  readonly #regions: Set<MemoryRegion>;
  /** By address. */
  readonly #sites: Map<number, Site>;
  /** The addresses of the breakpoints that are removed for a while, in the order of their removal. */
  readonly #resting: number[];
  #calls = 0;

  /**
   * @param aimsAtAll whether every lock is worth a pause, or only one that its thread has just used before
   * @param parent the breakpoints of the address space of which this one is a copy
   */
  constructor(space: AddressSpace, aimsAtAll: boolean, parent?: Breakpoints) {
    this.#space = space;
    this.#aimsAtAll = aimsAtAll;
    this.#regions = new Set(parent ? parent.#regions : []);
    this.#sites = new Map(parent ? parent.#sites : []);
    this.#resting = parent ? [...parent.#resting] : [];
  }

  /** Sets breakpoints in the code that has been mapped since the last call. */
  update(): void {
    const [space, known] = [this.#space, this.#sites.size];
    for (const region of space.regions) {
      if (this.#regions.has(region)) continue;
      this.#regions.add(region);
      for (const at of this.#atomicsIn(region)) {
        const bytes = unlessItFails(() => space.managed.read(at, signatureBytes));
        if (bytes?.[0] !== lockPrefix || this.#sites.size === locksMax) continue;
        const isInLibrary = region.file!.path !== space.regions[0]!.file?.path;
        this.#sites.set(at, { stackMask: isInLibrary ? stackMaskInLibraries : 0, rest: bytes.subarray(1) });
        space.managed.write(at, Buffer.of(breakpoint));
      }
    }
    if (this.#sites.size === known) return;
    const entries = [...this.#sites]
      .sort(([left], [right]) => left - right)
      .flatMap(([at, { stackMask }]) => [longs(at), ints(0, stackMask)]);
    space.managed.write(
      locksAt,
      Buffer.concat([longs(this.#sites.size, Number(this.#aimsAtAll)), ...entries]),
    );
  }

  /** Removes a breakpoint that has been hit too often, until `countCall` puts it back. */
  rest(at: number): void {
    this.#space.managed.write(at, Buffer.of(lockPrefix));
    this.#resting.push(at);
  }

  /** Counts a system call, and now and then puts back the breakpoint that was removed first. */
  countCall(): void {
    this.#calls += 1;
    const at = this.#calls % (lockHitsMax / hitsPerCall) === 0 ? this.#resting.shift() : undefined;
    if (at === undefined) return;
    const { managed } = this.#space;
    const bytes = unlessItFails(() => managed.read(at, signatureBytes));
    if (bytes?.[0] === lockPrefix && bytes.subarray(1).equals(this.#sites.get(at)!.rest))
      managed.write(at, Buffer.of(breakpoint));
  }

  #atomicsIn(region: MemoryRegion): number[] {
    const { at, size, offset, protection, flags, file } = region;
    const elf = file && protection & PROT_EXEC && !(flags & MAP_SHARED) ? elfFileOf(file) : undefined;
    if (elf === undefined) return [];
    if (!atomicsByFile.has(elf))
      atomicsByFile.set(
        elf,
        atomicsIn(elf.code())?.filter((each) => !isInternal(file!.path, elf.functionAt(each))),
      );
    const offsets = atomicsByFile.get(elf);
    this.areComplete &&= offsets !== undefined;
    return (offsets ?? [])
      .map((each) => at + each - offset)
      .filter((address) => address >= at && address < at + size && this.#space.regionAt(address) === region);
  }
}
