/** The memory of a process, which is a real process. After `vfork`, parent and child share one. */
import { fail } from '../abi/errors.ts';
import {
  MAP_ANONYMOUS,
  MAP_FIXED,
  MAP_PRIVATE,
  MAP_SHARED,
  O_RDONLY,
  O_RDWR,
  PROT_READ,
  PROT_WRITE,
} from '../abi/flags.ts';
import { pageEnd } from '../abi/structs.ts';
import { heapAt, slotsMax } from '../managed/layout.ts';
import type { ManagedProcess } from '../managed/managed-process.ts';
import type { Zygote } from '../managed/zygote.ts';
import type { FutexKey } from '../scheduling/futexes.ts';

const heapBytesMax = 2 ** 36;

/** A file that can be mapped. */
export interface MappableFile {
  /** As programs know it. */
  readonly path: string;
  /** A real file with its content. */
  readonly realPath: string;
  /** Whether shared mappings may change that file. */
  readonly isWritable: boolean;
  /** Absent unless it is on the simulated disk, or a segment of shared memory. */
  readonly inode?: object;
}

/** The arguments of `mmap`. */
export interface MapRequest {
  readonly at: number;
  readonly size: number;
  readonly protection: number;
  readonly flags: number;
  readonly offset: number;
}

/** A mapping of a file, or a shared one. It may since have been unmapped. */
export interface MemoryRegion extends MapRequest {
  readonly file: MappableFile | undefined;
  /** Is the same for all regions that share their pages. */
  readonly owner: object;
}

export class AddressSpace {
  readonly managed: ManagedProcess;
  /** A later one hides an earlier one. */
  regions: readonly MemoryRegion[] = [];
  #heapEnd = heapAt;
  readonly #zygote: Zygote;
  /** Those in which threads keep their registers. */
  readonly #slots = new Set<number>();

  constructor(zygote: Zygote, managed = zygote.spawn()) {
    this.#zygote = zygote;
    this.managed = managed;
  }

  /** A copy without threads. */
  fork(): AddressSpace {
    const copy = new AddressSpace(this.#zygote, this.#zygote.copy(this.managed));
    copy.regions = this.regions;
    copy.#heapEnd = this.#heapEnd;
    return copy;
  }

  takeSlot(): number {
    let slot = 0;
    while (this.#slots.has(slot)) slot += 1;
    if (slot === slotsMax) fail('EAGAIN');
    this.#slots.add(slot);
    return slot;
  }

  /** The real process ends with the last thread. */
  freeSlot(slot: number): void {
    this.#slots.delete(slot);
    if (this.#slots.size === 0) this.#zygote.kill(this.managed);
  }

  /** Returns the raw result of `mmap`. */
  map(request: MapRequest, file?: MappableFile): number {
    const { at, size, protection, flags, offset } = request;
    const mapFrom = (fd: number) => this.managed.call('mmap', at, size, protection, flags, fd, offset);
    const start =
      file === undefined
        ? mapFrom(-1)
        : this.managed.withFile(file.realPath, file.isWritable ? O_RDWR : O_RDONLY, mapFrom);
    if (start > 0 && (file !== undefined || flags & MAP_SHARED))
      this.regions = [...this.regions, { ...request, at: start, file, owner: file?.inode ?? {} }];
    return start;
  }

  unmap(region: MemoryRegion): void {
    this.managed.call('munmap', region.at, region.size);
    this.regions = this.regions.filter((other) => other !== region);
  }

  /** Returns the raw result of `mremap`. */
  remap(at: number, size: number, newSize: number, flags: number, to: number): number {
    const [region, start] = [this.regionAt(at), this.managed.call('mremap', at, size, newSize, flags, to)];
    if (start > 0 && region !== undefined)
      this.regions = [
        ...this.regions,
        { ...region, at: start, size: newSize, offset: region.offset + at - region.at },
      ];
    return start;
  }

  mapZeros(at: number, size: number, protection = PROT_READ | PROT_WRITE): number {
    return this.map({
      at,
      size,
      protection,
      flags: MAP_PRIVATE | MAP_ANONYMOUS | (at === 0 ? 0 : MAP_FIXED),
      offset: 0,
    });
  }

  regionAt(address: number): MemoryRegion | undefined {
    return this.regions.findLast(({ at, size }) => address >= at && address < at + size);
  }

  /** @param isPrivate whether the program promises that no other process uses the word */
  futexKey(address: number, isPrivate: boolean): FutexKey {
    const region = isPrivate ? undefined : this.regionAt(address);
    if (region === undefined || (region.flags & MAP_SHARED) === 0) return { owner: this, offset: address };
    return { owner: region.owner, offset: address - region.at + region.offset };
  }

  /** Moves the end of the heap if it can, and returns where that is then. */
  brk(wanted: number): number {
    if (wanted < heapAt || wanted > heapAt + heapBytesMax) return this.#heapEnd;
    const [from, to] = [pageEnd(this.#heapEnd), pageEnd(wanted)];
    if (to > from && this.mapZeros(from, to - from) < 0) return this.#heapEnd;
    if (to < from) this.managed.call('munmap', to, from - to);
    this.#heapEnd = wanted;
    return wanted;
  }
}
