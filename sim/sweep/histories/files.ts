/** Opens recorded histories: files, compressed files, result folders and standard input. */
import { constants, createReadStream, fstatSync, read } from 'node:fs';
import { open, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline, Readable } from 'node:stream';
import { decodedStream } from '../../platform/text.ts';
import { UsageError } from '../../platform/usage-error.ts';

export interface HistoryPlace {
  /** The file, or `-` for standard input. */
  readonly path: string;
  /** The name of the history in messages. */
  readonly name: string;
  /** Whether the history is in a result folder of Maelstrom. */
  readonly isMaelstrom: boolean;
  /** The size of the history in bytes, if known in advance. */
  readonly bytes: number | undefined;
}

/** History files in result folders; the first that exists is read. */
const inFolder = ['history.edn', 'history.edn.gz', 'history.txt', 'history.jsonl'];

/**
 * Finds the history for a path: a file, a result folder of Jepsen or Maelstrom (`store/<test>/<time>`),
 * or standard input (`-`).
 * @throws UsageError there is no history
 */
export async function findHistory(path: string): Promise<HistoryPlace> {
  if (path === '-') {
    // Unlike a pipe, a socket cannot be reopened, and reading it would block. Node's stream makes it non-blocking.
    if (fstatSync(0).isSocket()) void process.stdin;
    return { path, name: 'stdin', isMaelstrom: false, bytes: undefined };
  }
  const found = await stat(path).catch((error: NodeJS.ErrnoException) => {
    throw troubleOf(path, error);
  });
  if (!found.isDirectory()) {
    return { path, name: path, isMaelstrom: false, bytes: found.isFile() ? found.size : undefined };
  }
  for (const name of inFolder) {
    const file = join(path, name);
    const inside = await stat(file).catch(() => undefined);
    if (inside?.isFile() !== true) continue;
    const isMaelstrom = (await stat(join(path, 'node-logs')).catch(() => undefined)) !== undefined;
    return { path: file, name: file, isMaelstrom, bytes: inside.size };
  }
  throw new UsageError(
    `${path} is a folder without a history`,
    `A Jepsen or Maelstrom folder contains ${inFolder.slice(0, 3).join(', ')}. Specify store/<test>/<time>, or the file itself.`,
  );
}

const chunkBytes = 1 << 20;
const options = { highWaterMark: chunkBytes };

/**
 * Reads text in chunks and decompresses gzip.
 * @param onText gets each piece, and how many bytes of the file are read so far; answers whether to go on
 * @throws UsageError it cannot be read to the end
 */
export async function readText(
  place: HistoryPlace,
  onText: (text: string, bytesRead: number) => boolean,
): Promise<void> {
  const { path } = place;
  let bytesRead = 0;
  async function* counted(): AsyncGenerator<Buffer> {
    for await (const bytes of path === '-' ? standardInput() : createReadStream(path, options)) {
      bytesRead += bytes.length;
      yield bytes;
    }
  }
  try {
    for await (const text of decodedStream(await uncompressed(counted())))
      if (!onText(text, bytesRead)) return;
  } catch (error) {
    throw troubleOf(place.name, error as NodeJS.ErrnoException);
  }
}

const waitMs = 5;

/**
 * Standard input for a worker. A blocking read could not be interrupted, so a pipe or terminal is reopened in non-blocking
 * mode and polled.
 */
async function* standardInput(): AsyncGenerator<Buffer> {
  const kind = fstatSync(0);
  const mayWait = kind.isFIFO() || kind.isCharacterDevice();
  const again = mayWait
    ? await open('/dev/stdin', constants.O_RDONLY | constants.O_NONBLOCK).catch(() => {})
    : undefined;
  try {
    for (;;) {
      const bytes = Buffer.allocUnsafe(chunkBytes);
      const count = await readSome(again?.fd ?? 0, bytes);
      if (count === 0) return;
      if (count === undefined) await new Promise((resolve) => setTimeout(resolve, waitMs));
      else yield bytes.subarray(0, count);
    }
  } finally {
    await again?.close();
  }
}

/** The number of bytes read: 0 at the end, undefined if there are none yet. */
function readSome(fd: number, bytes: Buffer): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    read(fd, bytes, 0, bytes.length, null, (error, count) => {
      if (error === null) resolve(count);
      else if (error.code === 'EAGAIN') resolve(undefined);
      else if (error.code === 'EOF') resolve(0);
      else reject(error);
    });
  });
}

/** The bytes of a stream, decompressed if necessary. */
async function uncompressed(file: AsyncIterable<Buffer>): Promise<AsyncIterable<Buffer>> {
  const pieces = file[Symbol.asyncIterator]();
  const first = await pieces.next();
  async function* whole(): AsyncGenerator<Buffer> {
    if (first.done !== true) yield first.value;
    for (let next = await pieces.next(); next.done !== true; next = await pieces.next()) yield next.value;
  }
  if (first.done === true || first.value[0] !== 0x1f || first.value[1] !== 0x8b) return whole();
  const { createGunzip } = await import('node:zlib');
  const unpacked = createGunzip({ chunkSize: chunkBytes });
  // Errors surface at the last stream.
  pipeline(Readable.from(whole()), unpacked, () => {});
  return unpacked;
}

function troubleOf(name: string, { code, message }: NodeJS.ErrnoException): UsageError {
  switch (code) {
    case 'ENOENT':
    case 'ENOTDIR':
      return new UsageError(`there is no file ${name}`);
    case 'EACCES':
    case 'EPERM':
      return new UsageError(`${name} cannot be read: permission denied`, "Check the file's permissions.");
    case 'EISDIR':
      return new UsageError(`${name} is a folder`, 'Specify a file in that folder.');
    case 'Z_BUF_ERROR':
      return new UsageError(`${name} is a truncated compressed file`);
    default:
      return new UsageError(`${name} cannot be read (${code ?? message})`);
  }
}
