/** Looks into the executables and libraries that processes have mapped. */
import { statSync } from 'node:fs';
import { posix } from 'node:path';
import { getOrCreate } from '../../../check/collections.ts';
import { unlessFailed } from '../../../check/plain.ts';
import { readPart } from '../files/installed.ts';
import type { AddressSpace, MappableFile } from './address-space.ts';
import { ElfFile } from './elf.ts';

/** By the path and the version of a real file. */
const known = new Map<string, ElfFile | undefined>();

/** Undefined if it is no ELF file. Unless a program has written the file, all runs of this thread get the same object. */
export function elfFileOf(file: MappableFile): ElfFile | undefined {
  const { path, realPath } = file;
  const parse = () =>
    unlessFailed(
      () =>
        new ElfFile({ path, realPath, isWritable: false }, (from, length) =>
          readPart(realPath, from, length),
        ),
    );
  const stats = realPath.startsWith('/proc/') ? undefined : statSync(realPath, { throwIfNoEntry: false });
  return stats === undefined
    ? parse()
    : getOrCreate(known, `${realPath} ${stats.size} ${stats.mtimeMs}`, parse);
}

/** `serve of store`, or only the name of the file if that has no symbols. Undefined if no file is mapped at the address. */
export function codeAt(space: AddressSpace, address: number): string | undefined {
  const { file, at = 0, offset = 0 } = space.regionAt(address) ?? {};
  if (file === undefined) return undefined;
  const name = unlessFailed(() => elfFileOf(file)?.functionAt(address - at + offset));
  return name === undefined ? posix.basename(file.path) : `${name} of ${posix.basename(file.path)}`;
}
