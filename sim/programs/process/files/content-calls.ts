/** The functions of Node's binding `fs` that open files, or work on open ones. */
import { constants } from 'node:fs';
import type { DiskOperation } from '../../../engine/world/disk/disk-faults.ts';
import {
  bytesOf,
  checkDescriptor,
  decodePath,
  modeOf,
  numbersOf,
  type PathArgument,
  positionOf,
} from './arguments.ts';
import type { Descriptors } from './descriptors.ts';
import { errno } from './errors.ts';
import { type Steps, step } from './requests.ts';
import type { FileTree } from './tree.ts';

const { COPYFILE_EXCL, COPYFILE_FICLONE_FORCE, O_CREAT, O_EXCL, O_RDONLY, O_TRUNC, O_WRONLY } = constants;

export function contentCalls(tree: FileTree, descriptors: Descriptors) {
  function on<T>(fd: number, operation: DiskOperation, syscall: string, run: () => T): Steps<T> {
    checkDescriptor(fd);
    return step(operation, { syscall, openPath: () => descriptors.pathOf(fd) }, run);
  }

  function open(path: PathArgument, flags: number, permissions: number): Steps<number> {
    const existing = flags & O_EXCL ? 'refuses' : flags & O_TRUNC ? 'discards' : undefined;
    const call = { syscall: 'open', path: decodePath(path), existing } as const;
    const changes = (flags & (O_CREAT | O_TRUNC)) !== 0;
    return step(changes ? 'write' : 'read', call, () => descriptors.open(call.path, flags, permissions));
  }

  const close = (fd: number) => on(fd, 'read', 'close', () => descriptors.close(fd));

  function* write(fd: number, bytes: Uint8Array, position: unknown): Steps<number> {
    const range = yield* on(fd, 'write', 'write', () => descriptors.write(fd, bytes, positionOf(position)));
    if (descriptors.syncsWrites(fd)) yield* on(fd, 'sync', 'write', () => descriptors.sync(fd, range));
    return range.to - range.from;
  }

  /** Goes on after a short write, and so meets the error behind it. */
  function* writeAll(fd: number, bytes: Uint8Array): Steps<void> {
    const count = yield* write(fd, bytes, null);
    if (count < bytes.length) yield* writeAll(fd, bytes.subarray(count));
  }

  const readBuffers = (fd: number, buffers: readonly ArrayBufferView[], position: unknown) =>
    on(fd, 'read', 'read', () => {
      const wanted = buffers.reduce((sum, buffer) => sum + buffer.byteLength, 0);
      const found = descriptors.read(fd, wanted, positionOf(position));
      let offset = 0;
      for (const buffer of buffers) {
        bytesOf(buffer).set(found.subarray(offset, offset + buffer.byteLength));
        offset += buffer.byteLength;
      }
      return found.length;
    });

  const readRest = (fd: number) => descriptors.read(fd, descriptors.entry(fd).inode.size, null).slice();

  /** Runs `use` with a file that is open already, or with one that is closed afterwards. */
  function* opened<T>(
    file: PathArgument | number,
    flags: number,
    mode: number,
    use: (fd: number) => Steps<T>,
  ) {
    if (typeof file === 'number') return yield* use(file);
    const fd = yield* open(file, flags, mode);
    try {
      return yield* use(fd);
    } finally {
      descriptors.close(fd);
    }
  }

  /** Like libuv, creates the copy first and writes to it afterwards. */
  function* copyFile(from: PathArgument, to: PathArgument, mode: unknown): Steps<void> {
    const bits = modeOf(mode);
    const isNew = (bits & COPYFILE_EXCL) !== 0;
    const existing = isNew ? 'refuses' : 'discards';
    const call = { syscall: 'copyfile', path: decodePath(from), dest: decodePath(to), existing } as const;
    const fds: number[] = [];
    const start = () => {
      fds.push(descriptors.open(call.path, O_RDONLY, 0));
      const { inode } = descriptors.entry(fds[0]!);
      if (!isNew && !inode.isFolder && tree.resolve(call.dest).inode === inode) return;
      fds.push(descriptors.open(call.dest, O_WRONLY | O_CREAT | (isNew ? O_EXCL : O_TRUNC), inode.mode));
      if (inode.isFolder || (bits & COPYFILE_FICLONE_FORCE) !== 0) {
        tree.unlink(call.dest);
        throw errno(inode.isFolder ? 'EISDIR' : 'ENOTSUP');
      }
      descriptors.entry(fds[1]!).inode.mode = inode.mode;
    };
    const copy = () => {
      const bytes = readRest(fds[0]!);
      for (let done = 0; done < bytes.length;)
        done = descriptors.write(fds[1]!, bytes.subarray(done), done).to;
    };
    try {
      yield* step('write', call, start);
      if (fds.length > 1) yield* step('write', call, copy);
    } finally {
      for (const fd of fds) descriptors.close(fd);
    }
  }

  return {
    open,
    close,
    copyFile,
    readBuffers,
    read: (fd: number, buffer: ArrayBufferView, offset: number, length: number, position: unknown) =>
      readBuffers(fd, [bytesOf(buffer).subarray(offset, offset + length)], position),
    readFileUtf8: (file: PathArgument | number, flags: number) =>
      opened(file, flags, 0o666, (fd) => on(fd, 'read', 'read', () => Buffer.from(readRest(fd)).toString())),
    writeBuffer(fd: number, buffer: ArrayBufferView, offset: unknown, length: unknown, position: unknown) {
      const rest = bytesOf(buffer).subarray(typeof offset === 'number' ? offset : 0);
      return write(fd, typeof length === 'number' ? rest.subarray(0, length) : rest, position);
    },
    writeBuffers: (fd: number, buffers: readonly ArrayBufferView[], position: unknown) =>
      write(fd, bytesOf(Buffer.concat(buffers.map(bytesOf))), position),
    writeString(fd: number, text: string, position: unknown, encoding: string) {
      const bytes = Buffer.from(text, Buffer.isEncoding(encoding) ? encoding : 'utf8');
      return write(fd, bytesOf(bytes), position);
    },
    writeFileUtf8: (file: PathArgument | number, text: string, flags: number, mode: number) =>
      opened(file, flags, mode, function* (fd) {
        yield* writeAll(fd, bytesOf(Buffer.from(text)));
      }),
    /** Reads a small file. Any other stays open, and Node's JavaScript gets its descriptor and size. */
    *readWhole(path: PathArgument, flags: number, bytesMax: number) {
      const fd = yield* open(path, flags, 0o666);
      const { size, isFolder } = descriptors.entry(fd).inode;
      if (isFolder || size === 0 || size > bytesMax) return [undefined, fd, isFolder ? 0 : size];
      try {
        return [yield* on(fd, 'read', 'read', () => Buffer.from(readRest(fd))), -1];
      } finally {
        descriptors.close(fd);
      }
    },
    writeWhole: (path: PathArgument, flags: number, mode: number, data: ArrayBufferView) =>
      opened(path, flags, mode, function* (fd) {
        yield* writeAll(fd, bytesOf(data));
        return [];
      }),
    fstat: (fd: number, isBig: unknown) =>
      on(fd, 'read', 'fstat', () => numbersOf(descriptors.stat(fd), isBig)),
    fsync: (fd: number) => on(fd, 'sync', 'fsync', () => descriptors.sync(fd)),
    fdatasync: (fd: number) => on(fd, 'sync', 'fdatasync', () => descriptors.sync(fd)),
    ftruncate: (fd: number, length: number) =>
      on(fd, 'write', 'ftruncate', () => descriptors.truncate(fd, length)),
  };
}
