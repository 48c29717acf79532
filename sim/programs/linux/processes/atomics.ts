/**
 * Finds the atomic instructions with which a binary takes its locks: `lock cmpxchg` and `lock xadd`. The same bytes also occur inside other
 * instructions, so a disassembler confirms each. It only gets the code just before them, because a whole server would take it a minute.
 */
import { spawnSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createTemporaryFolder } from '../../../platform/temporary-folder.ts';

export const lockPrefix = 0xf0;
/** The opcodes of `cmpxchg` and `xadd`, which follow the byte 0f. */
const opcodes = [0xb0, 0xb1, 0xc0, 0xc1];
const [instructionBytesMax, nop] = [15, 0x90];
/** A disassembler that starts in the middle of an instruction falls into step within the first half of these bytes. */
const leadBytes = 256;
/** An excerpt ends with so many `nop`s that the next one starts in step. */
const excerptBytes = leadBytes + 2 * (instructionBytesMax + 1);

/** Machine code, and where it is in its file. */
interface Code {
  readonly offset: number;
  readonly bytes: Buffer;
}

/** The offsets in the file at which atomic instructions begin, in order. Undefined if `objdump` is missing, or does not work. */
export function atomicsIn(parts: readonly Code[]): number[] | undefined {
  const candidates = parts.flatMap(({ offset, bytes }) =>
    candidatesIn(bytes).map((at) => ({ offset: offset + at, excerpt: excerptOf(bytes, at) })),
  );
  if (candidates.length === 0) return [];
  const listing = disassemble(Buffer.concat(candidates.map(({ excerpt }) => excerpt)));
  if (listing === undefined) return undefined;
  const [confirmed, amongData] = [new Set<number>(), new Set<number>()];
  for (const [, hex, lock] of listing.matchAll(/^ *(\w+):\t(?:(lock )|.*\(bad\))/gm)) {
    const address = Number.parseInt(hex!, 16);
    const [index, at] = [Math.floor(address / excerptBytes), address % excerptBytes];
    if (lock !== undefined && at === leadBytes) confirmed.add(index);
    // Code that is written in assembly may have tables between its functions.
    if (lock === undefined && at >= leadBytes / 2 && at < leadBytes) amongData.add(index);
  }
  return candidates.flatMap(({ offset }, index) =>
    confirmed.has(index) && !amongData.has(index) ? offset : [],
  );
}

function candidatesIn(bytes: Buffer): number[] {
  const found: number[] = [];
  for (let at = bytes.indexOf(lockPrefix); at >= 0; at = bytes.indexOf(lockPrefix, at + 1)) {
    const hasRex = bytes[at + 1]! >> 4 === 4;
    const escapeAt = at + (hasRex ? 2 : 1);
    const usesMemory = bytes[escapeAt + 2]! < 0xc0;
    if (bytes[escapeAt] === 0x0f && opcodes.includes(bytes[escapeAt + 1]!) && usesMemory) found.push(at);
  }
  return found;
}

function excerptOf(bytes: Buffer, at: number): Buffer {
  const excerpt = Buffer.alloc(excerptBytes, nop);
  bytes.copy(excerpt, Math.max(0, leadBytes - at), Math.max(0, at - leadBytes), at + instructionBytesMax);
  return excerpt;
}

function disassemble(code: Buffer): string | undefined {
  const folder = createTemporaryFolder(join(tmpdir(), 'skerry-code-'));
  try {
    writeFileSync(join(folder, 'code'), code);
    const { status, stdout } = spawnSync(
      'objdump',
      [
        '--disassemble-all',
        '--disassemble-zeroes',
        '--no-show-raw-insn',
        '-b',
        'binary',
        '-m',
        'i386:x86-64',
        'code',
      ],
      { cwd: folder, encoding: 'latin1', maxBuffer: 2 ** 29 },
    );
    return status === 0 ? stdout : undefined;
  } finally {
    rmSync(folder, { recursive: true });
  }
}
