/** The System V shared memory of a machine; see shmget(2). Like those of a container, its segments end with its last process. */
import { closeSync, ftruncateSync } from 'node:fs';
import { pageEnd } from '../abi/structs.ts';
import type { MemoryFile, Zygote } from '../managed/zygote.ts';
import type { LinuxProcess } from './process.ts';

export const IPC_PRIVATE = 0;

/** What the creator of a segment decides. */
interface SegmentRequest {
  /** `IPC_PRIVATE` if nobody can look it up. */
  key: number;
  permissions: number;
  readonly bytes: number;
  readonly creatorPid: number;
  /** Times are in seconds since 1970, and 0 for never. */
  changedS: number;
}

export interface SharedSegment extends SegmentRequest {
  readonly id: number;
  readonly file: MemoryFile;
  /** Whether it ends as soon as nobody has it attached. */
  isRemoved: boolean;
  lastPid: number;
  attachedS: number;
  /** Only `shmdt` counts, and not the end of a process. */
  detachedS: number;
}

export class SharedMemory {
  readonly #zygote: Zygote;
  readonly #processes: ReadonlyMap<number, LinuxProcess>;
  readonly #segments = new Map<number, SharedSegment>();
  #lastId = 0;

  constructor(zygote: Zygote, processes: ReadonlyMap<number, LinuxProcess>) {
    this.#zygote = zygote;
    this.#processes = processes;
  }

  /** The segments that exist, by id. */
  get segments(): ReadonlyMap<number, SharedSegment> {
    for (const segment of this.#segments.values())
      if (segment.isRemoved && this.attachmentsOf(segment) === 0) this.#destroy(segment);
    return this.#segments;
  }

  create(request: SegmentRequest): SharedSegment {
    this.#lastId += 1;
    const file = this.#zygote.createMemoryFile();
    ftruncateSync(file.fd, pageEnd(request.bytes));
    const segment = {
      ...request,
      id: this.#lastId,
      file,
      isRemoved: false,
      lastPid: 0,
      attachedS: 0,
      detachedS: 0,
    };
    this.#segments.set(segment.id, segment);
    return segment;
  }

  /** A child inherits the attachments of its parent, and loses them with `execve` or its end. */
  attachmentsOf(segment: SharedSegment): number {
    const threads = [...this.#processes.values()].flatMap((process) => [...process.threads]);
    return [...new Set(threads.map(({ space }) => space))]
      .flatMap(({ regions }) => regions)
      .filter(({ owner }) => owner === segment).length;
  }

  close(): void {
    for (const segment of this.#segments.values()) this.#destroy(segment);
  }

  #destroy({ id, file }: SharedSegment): void {
    closeSync(file.fd);
    this.#segments.delete(id);
  }
}
