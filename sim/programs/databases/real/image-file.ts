/** Images on disk. They are not compressed, because unpacking one takes longer than starting its server. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { crc32 } from 'node:zlib';
import type { Image } from '../engine.ts';

const checksumBytes = 4;

/** @throws Error the file is missing or damaged. A damaged one is removed, so that it is built again */
export function readImageFile<Content>(path: string): Content {
  const bytes = readFileSync(path);
  const content = bytes.subarray(0, -checksumBytes);
  if (content.length > 0 && crc32(content) === bytes.readUInt32BE(content.length))
    return deserialize(content);
  rmSync(path, { force: true });
  throw new Error(`${path} is damaged`);
}

export function writeImageFile(path: string, content: object): void {
  const [bytes, checksum] = [serialize(content), Buffer.alloc(checksumBytes)];
  checksum.writeUInt32BE(crc32(bytes));
  writeFileSync(path, Buffer.concat([bytes, checksum]), { mode: 0o600 });
}

/** Lets equal files of the same name share their bytes, in memory and on disk. The databases of a Postgres server have most files in common. */
export function deduplicated(image: Image): Image {
  const seen = new Map<string, Uint8Array[]>();
  const shared = (name: string, content: Uint8Array) => {
    const namesakes = seen.get(name) ?? [];
    const equal = namesakes.find((other) => areEqual(other, content));
    if (equal === undefined) seen.set(name, [...namesakes, content]);
    return equal ?? content;
  };
  return new Map([...image].map(([path, content]) => [path, content && shared(basename(path), content)]));
}

export const areEqual = (left: Uint8Array, right: Uint8Array): boolean =>
  left === right || Buffer.compare(left, right) === 0;
