/**
 * The functions of `fs`, each written once as a sequence of steps. A synchronous call takes all steps at once. Any other waits for
 * the disk before each of them, so that other programs can come in between, and a crash, too.
 */
import { constants } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Random } from '../../../protocols/host.ts';
import type { DiskOperation } from '../../world/disk-faults.ts';
import { invalidArgument, systemError } from './errors.ts';
import { Dirent, type Stats } from './stats.ts';
import type { FileTree } from './tree.ts';

/** What the disk does in one go. */
export interface Step {
  readonly operation: DiskOperation;
  readonly syscall: string;
  /** Empty for open files. */
  readonly path: string;
  readonly run: () => unknown;
}

export type Steps<T> = Generator<Step, T, unknown>;

function* step<T>(operation: DiskOperation, syscall: string, path: string, run: () => T): Steps<T> {
  return (yield { operation, syscall, path, run }) as T;
}

/** Options that are an object, or its most important field. */
type Options = Readonly<Record<string, unknown>>;
const optionsOf = (options: unknown, field = 'encoding'): Options =>
  typeof options === 'object' && options !== null ? (options as Options) : { [field]: options ?? undefined };

function pathOf(path: unknown): string {
  const text = path instanceof URL ? fileURLToPath(path) : Buffer.isBuffer(path) ? path.toString() : path;
  if (typeof text !== 'string') throw invalidArgument('path', 'a string, a Buffer or a URL', path);
  // The working directory of a simulated process is the root.
  return posix.resolve('/', text);
}

function fdOf(fd: unknown): number {
  if (typeof fd !== 'number') throw invalidArgument('fd', 'a number', fd);
  return fd;
}

function flagsOf(flags: unknown): number {
  if (typeof flags === 'number') return flags;
  const { O_RDONLY, O_WRONLY, O_RDWR, O_CREAT, O_TRUNC, O_APPEND, O_EXCL } = constants;
  const [, kind, extra = '', plus] = /^([rwa])([xs]*)(\+?)$/.exec(String(flags ?? 'r')) ?? [];
  if (kind === undefined) throw invalidArgument('flags', 'such as r, w, wx, a or r+', flags);
  const access = plus === '+' ? O_RDWR : kind === 'r' ? O_RDONLY : O_WRONLY;
  const rest = { r: 0, w: O_CREAT | O_TRUNC, a: O_CREAT | O_APPEND }[kind]!;
  return access | rest | (extra.includes('x') ? O_EXCL : 0);
}

/** A time as `utimes` accepts it, in milliseconds. */
const timeOf = (time: unknown): number => (time instanceof Date ? time.getTime() : Number(time) * 1000);

function bytesOf(data: unknown, encoding?: unknown): Uint8Array {
  if (typeof data === 'string') return Buffer.from(data, (encoding ?? 'utf8') as BufferEncoding);
  if (!ArrayBuffer.isView(data))
    throw invalidArgument('data', 'a string, Buffer, TypedArray or DataView', data);
  return new Uint8Array(data.buffer, data.byteOffset, data.byteLength);
}

const encoded = (bytes: Uint8Array, encoding: unknown): Buffer | string => {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  return typeof encoding === 'string' && encoding !== 'buffer'
    ? buffer.toString(encoding as BufferEncoding)
    : buffer;
};

/** The part of a buffer that `read` fills or `write` writes: `(buffer, offset, length, position)` or an object with these. */
function partOf(buffer: unknown, args: readonly unknown[]) {
  const named = [buffer, args[0]].find(
    (one): one is Options => typeof one === 'object' && one !== null && !ArrayBuffer.isView(one),
  );
  const whole = named?.buffer ?? (named === buffer ? Buffer.alloc(16384) : buffer);
  const [offset, length, position] =
    named === undefined ? args : [named.offset, named.length, named.position];
  const bytes = bytesOf(whole).subarray(Number(offset ?? 0));
  const at = position === null || position === undefined || Number(position) < 0 ? null : Number(position);
  return { whole, bytes: bytes.subarray(0, Number(length ?? bytes.length)), at };
}

const letters = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789';

export function createOperations(tree: FileTree, random: Random) {
  function* open(path: unknown, flags?: unknown): Steps<number> {
    const name = pathOf(path);
    const bits = flagsOf(flags);
    const changes = (bits & (constants.O_CREAT | constants.O_TRUNC)) !== 0;
    return yield* step(changes ? 'write' : 'read', 'open', name, () => tree.open(name, bits));
  }
  const close = (fd: unknown) => step('read', 'close', '', () => tree.close(fdOf(fd)));
  const fstat = (fd: unknown) => step('read', 'fstat', '', () => tree.fstat(fdOf(fd)));
  const fsync = (fd: unknown) => step('sync', 'fsync', '', () => tree.fsync(fdOf(fd)));
  const put = (fd: number, bytes: Uint8Array, at: number | null) =>
    step('write', 'write', '', () => tree.write(fd, bytes, at));

  /** Runs `use` with a file that is open already, or with one that is closed afterwards. */
  function* opened<T>(file: unknown, flags: unknown, use: (fd: number) => Steps<T>): Steps<T> {
    if (typeof file === 'number') return yield* use(file);
    const fd = yield* open(file, flags);
    try {
      return yield* use(fd);
    } finally {
      yield* close(fd);
    }
  }

  const readFile = (file: unknown, options?: unknown) => {
    const { encoding, flag } = optionsOf(options);
    return opened(file, flag, function* (fd) {
      const { size } = yield* fstat(fd);
      return encoded(yield* step('read', 'read', '', () => tree.read(fd, size, null)), encoding);
    });
  };

  const writingWith = (standard: string) => (file: unknown, data: unknown, options?: unknown) => {
    const { encoding, flag = standard, flush } = optionsOf(options);
    const bytes = bytesOf(data, encoding);
    return opened(file, flag, function* (fd) {
      if (bytes.length > 0) yield* put(fd, bytes, null);
      if (flush === true) yield* fsync(fd);
    });
  };

  const writeFile = writingWith('w');

  function* stat(path: unknown, options?: unknown): Steps<Stats | undefined> {
    const name = pathOf(path);
    const { bigint, throwIfNoEntry } = optionsOf(options);
    if (bigint === true) throw new Error('fs.stat with bigint: true is not simulated');
    return yield* step('read', 'stat', name, () =>
      throwIfNoEntry === false && !tree.exists(name) ? undefined : tree.stat(name),
    );
  }

  function* mkdir(path: unknown, options?: unknown): Steps<string | undefined> {
    const name = pathOf(path);
    if (optionsOf(options, 'mode').recursive !== true) {
      yield* step('write', 'mkdir', name, () => tree.mkdir(name));
      return undefined;
    }
    return yield* step('write', 'mkdir', name, () => {
      const missing: string[] = [];
      let above = name;
      for (; !tree.exists(above); above = posix.dirname(above)) missing.unshift(above);
      if (!tree.stat(above).isDirectory()) {
        throw systemError(above === name ? 'EEXIST' : 'ENOTDIR', { syscall: 'mkdir', path: name });
      }
      for (const folder of missing) tree.mkdir(folder);
      return missing[0];
    });
  }

  function* readdir(path: unknown, options?: unknown): Steps<(string | Dirent)[]> {
    const name = pathOf(path);
    const { withFileTypes, recursive } = optionsOf(options);
    const found: (string | Dirent)[] = [];
    const waiting = [''];
    for (let below = waiting.shift(); below !== undefined; below = waiting.shift()) {
      const folder = posix.join(name, below);
      for (const entry of yield* step('read', 'scandir', folder, () => tree.readdir(folder))) {
        const own = entry.replace('/', '');
        const isFolder = own !== entry;
        found.push(withFileTypes === true ? new Dirent(own, folder, isFolder) : below + own);
        if (recursive === true && isFolder) waiting.push(below + entry);
      }
    }
    return found;
  }

  function* rm(path: unknown, options?: unknown): Steps<void> {
    const name = pathOf(path);
    const { recursive, force } = optionsOf(options);
    let found: Stats;
    try {
      found = yield* step('read', 'lstat', name, () => tree.stat(name, 'lstat'));
    } catch (error) {
      if (force === true && (error as NodeJS.ErrnoException).code === 'ENOENT') return;
      throw error;
    }
    if (!found.isDirectory()) return yield* step('write', 'unlink', name, () => tree.unlink(name));
    if (recursive !== true) {
      const text = `Path is a directory: rm returned EISDIR (is a directory) ${name}`;
      throw Object.assign(new Error(text), { code: 'ERR_FS_EISDIR', errno: 21, syscall: 'rm', path: name });
    }
    for (const entry of yield* readdir(name)) yield* rm(posix.join(name, entry as string), options);
    yield* step('write', 'rmdir', name, () => tree.rmdir(name));
  }

  function* rename(from: unknown, to: unknown): Steps<void> {
    const [path, dest] = [pathOf(from), pathOf(to)];
    yield* step('write', 'rename', path, () => tree.rename(path, dest));
  }

  function* utimes(path: unknown, _: unknown, modified: unknown): Steps<void> {
    const name = pathOf(path);
    yield* step('write', 'utime', name, () => tree.utimes(name, timeOf(modified)));
  }

  /** Permissions and owners are not simulated: these only check that the file exists. */
  function* touched(path: unknown): Steps<void> {
    const name = pathOf(path);
    yield* step('read', 'access', name, () => void tree.stat(name, 'access'));
  }

  function* realpath(path: unknown): Steps<string> {
    const name = pathOf(path);
    yield* step('read', 'realpath', name, () => tree.stat(name, 'realpath'));
    return name;
  }

  const ftruncate = (fd: unknown, length?: unknown) =>
    step('write', 'ftruncate', '', () => tree.ftruncate(fdOf(fd), Number(length ?? 0)));

  return {
    open,
    close,
    fstat,
    fsync,
    fdatasync: fsync,
    readFile,
    writeFile,
    stat,
    lstat: stat,
    mkdir,
    readdir,
    rm,
    rename,
    utimes,
    lutimes: utimes,
    realpath,
    ftruncate,
    access: touched,
    chmod: touched,
    chown: touched,
    lchown: touched,
    appendFile: writingWith('a'),
    *exists(path: unknown): Steps<boolean> {
      const name = pathOf(path);
      return yield* step('read', 'access', name, () => tree.exists(name));
    },
    *unlink(path: unknown): Steps<void> {
      const name = pathOf(path);
      yield* step('write', 'unlink', name, () => tree.unlink(name));
    },
    *rmdir(path: unknown): Steps<void> {
      const name = pathOf(path);
      yield* step('write', 'rmdir', name, () => tree.rmdir(name));
    },
    *copyFile(from: unknown, to: unknown, mode?: unknown): Steps<void> {
      const isNew = (Number(mode ?? 0) & constants.COPYFILE_EXCL) !== 0;
      yield* writeFile(to, yield* readFile(from), { flag: isNew ? 'wx' : 'w' });
    },
    *mkdtemp(prefix: unknown): Steps<string> {
      const suffix = Array.from({ length: 6 }, () => letters[random.below(letters.length, 'mkdtemp')]);
      const name = `${prefix}${suffix.join('')}`;
      yield* mkdir(name);
      return name;
    },
    truncate: (path: unknown, length?: unknown) => opened(path, 'r+', (fd) => ftruncate(fd, length)),
    futimes: (fd: unknown, _: unknown, modified: unknown) =>
      step('write', 'futime', '', () => tree.futimes(fdOf(fd), timeOf(modified))),
    *read(fd: unknown, buffer?: unknown, ...args: unknown[]): Steps<{ bytesRead: number; buffer: unknown }> {
      const { whole, bytes, at } = partOf(buffer ?? {}, args);
      const found = yield* step('read', 'read', '', () => tree.read(fdOf(fd), bytes.length, at));
      bytes.set(found);
      return { bytesRead: found.length, buffer: whole };
    },
    *write(fd: unknown, data: unknown, ...args: unknown[]): Steps<{ bytesWritten: number; buffer: unknown }> {
      const { bytes, at } =
        typeof data === 'string'
          ? partOf(bytesOf(data, args[1]), [0, undefined, args[0]])
          : partOf(data, args);
      yield* put(fdOf(fd), bytes, at);
      return { bytesWritten: bytes.length, buffer: data };
    },
  };
}
