/** Images on disk. They are not compressed, because unpacking one takes longer than starting its server. */
import { readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import type { Image } from '../engine.ts';

export const readImageFile = <Content>(path: string): Content => deserialize(readFileSync(path));

export const writeImageFile = (path: string, content: object): void =>
  writeFileSync(path, serialize(content), { mode: 0o600 });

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
