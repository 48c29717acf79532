/** Executables and libraries for x86-64. See elf(5), and "Process Initialization" in the System V ABI for AMD64. */
import { countWhile } from '../../../check/collections.ts';
import { fail } from '../abi/errors.ts';
import { MAP_FIXED, MAP_PRIVATE, PROT_EXEC, PROT_READ, PROT_WRITE, userId } from '../abi/flags.ts';
import { cString, longAt, longs, pageBytes, pageEnd, pageStart } from '../abi/structs.ts';
import { stackBytes, stackTop } from '../managed/layout.ts';
import type { AddressSpace, MappableFile } from './address-space.ts';

const [ET_DYN, EM_X86_64, PT_LOAD, PT_INTERP, SHT_SYMTAB, SHT_DYNSYM, STT_FUNC] = [3, 62, 1, 3, 2, 11, 2];
const SHF_EXECINSTR = 4;
const [programHeaderBytes, sectionHeaderBytes, symbolBytes, nameBytesMax] = [56, 64, 24, 1024];
const auxiliary = {
  PHDR: 3,
  PHENT: 4,
  PHNUM: 5,
  PAGESZ: 6,
  BASE: 7,
  ENTRY: 9,
  UID: 11,
  EUID: 12,
  GID: 13,
  EGID: 14,
  PLATFORM: 15,
  CLKTCK: 17,
  SECURE: 23,
  RANDOM: 25,
  EXECFN: 31,
  SYSINFO_EHDR: 33,
};

type ReadAt = (offset: number, length: number) => Buffer;

interface FunctionSymbol {
  readonly at: number;
  readonly size: number;
  /** An offset in the file. */
  readonly nameAt: number;
}

const recordsOf = (table: Buffer, size: number): Buffer[] =>
  Array.from({ length: Math.floor(table.length / size) }, (_, index) =>
    table.subarray(index * size, (index + 1) * size),
  );

export class ElfFile {
  readonly #file: MappableFile;
  readonly #read: ReadAt;
  readonly #header: Buffer;
  readonly #segments;
  /** By address. Of several names for one function, the first in the file comes last. */
  #functions: readonly FunctionSymbol[] | undefined;

  /** @throws CallFailure ENOEXEC */
  constructor(file: MappableFile, read: ReadAt) {
    const header = read(0, 64);
    if (
      header.length < 64 ||
      header.toString('latin1', 0, 5) !== '\x7fELF\x02' ||
      header.readUInt16LE(18) !== EM_X86_64
    )
      fail('ENOEXEC');
    this.#file = file;
    this.#read = read;
    this.#header = header;
    this.#segments = recordsOf(
      read(longAt(header, 32), programHeaderBytes * header.readUInt16LE(56)),
      programHeaderBytes,
    ).map((bytes) => ({
      type: bytes.readUInt32LE(0),
      flags: bytes.readUInt32LE(4),
      offset: longAt(bytes, 8),
      at: longAt(bytes, 16),
      storedBytes: longAt(bytes, 32),
      size: longAt(bytes, 40),
    }));
  }

  /** The path of its dynamic linker. Undefined if it is static. */
  get interpreter(): string | undefined {
    const segment = this.#segments.find(({ type }) => type === PT_INTERP);
    return segment && this.#read(segment.offset, segment.storedBytes - 1).toString();
  }

  /** Returns where it and its parts have ended up. */
  mapInto(space: AddressSpace) {
    const loads = this.#segments.filter(({ type }) => type === PT_LOAD);
    const isMovable = this.#header.readUInt16LE(16) === ET_DYN;
    const base = isMovable ? space.mapZeros(0, Math.max(...loads.map(({ at, size }) => at + size)), 0) : 0;
    for (const { flags, offset, at, storedBytes, size } of loads) {
      const protection =
        (flags & 4 ? PROT_READ : 0) | (flags & 2 ? PROT_WRITE : 0) | (flags & 1 ? PROT_EXEC : 0);
      const [start, storedEnd] = [pageStart(base + at), base + at + storedBytes];
      if (size > storedBytes) space.mapZeros(start, base + at + size - start, protection);
      if (storedBytes === 0) continue;
      space.map(
        {
          at: start,
          size: storedEnd - start,
          protection,
          flags: MAP_PRIVATE | MAP_FIXED,
          offset: pageStart(offset),
        },
        this.#file,
      );
      if (size > storedBytes) space.managed.write(storedEnd, Buffer.alloc(pageEnd(storedEnd) - storedEnd));
    }
    const segmentsAt = base + loads[0]!.at - loads[0]!.offset + longAt(this.#header, 32);
    return { base, entry: base + longAt(this.#header, 24), segmentsAt, segmentCount: this.#segments.length };
  }

  /** Whether it contains Go's runtime. */
  get isGo(): boolean {
    const sections = this.#sections();
    const names = sections[this.#header.readUInt16LE(62)];
    return names !== undefined && this.#contentOf(names).includes('.go.buildinfo\0');
  }

  /** Its machine code, in parts. If it lists no sections, these may also hold constants. */
  code(): { readonly offset: number; readonly bytes: Buffer }[] {
    const sections = this.#sections().filter((section) => section.readUInt32LE(8) & SHF_EXECINSTR);
    if (sections.length > 0)
      return sections.map((section) => ({ offset: longAt(section, 24), bytes: this.#contentOf(section) }));
    return this.#segments
      .filter(({ type, flags }) => type === PT_LOAD && flags & 1)
      .map(({ offset, storedBytes }) => ({ offset, bytes: this.#read(offset, storedBytes) }));
  }

  /** The function whose code is at an offset in the file. Undefined if the file does not say. */
  functionAt(offset: number): string | undefined {
    const segment = this.#segments.findLast((each) => each.type === PT_LOAD && each.offset <= offset);
    const address = offset - (segment?.offset ?? 0) + (segment?.at ?? 0);
    this.#functions ??= this.#readFunctions();
    const found = this.#functions[countWhile(this.#functions, ({ at }) => at <= address) - 1];
    if (found === undefined || address >= found.at + found.size) return undefined;
    return demangled(this.#read(found.nameAt, nameBytesMax).toString().split('\0', 1)[0]!);
  }

  #readFunctions(): FunctionSymbol[] {
    const sections = this.#sections();
    return sections
      .filter((section) => [SHT_SYMTAB, SHT_DYNSYM].includes(section.readUInt32LE(4)))
      .flatMap((table) =>
        recordsOf(this.#contentOf(table), symbolBytes)
          .filter((symbol) => (symbol[4]! & 15) === STT_FUNC && longAt(symbol, 16) > 0)
          .map((symbol) => ({
            at: longAt(symbol, 8),
            size: longAt(symbol, 16),
            nameAt: longAt(sections[table.readUInt32LE(40)]!, 24) + symbol.readUInt32LE(0),
          })),
      )
      .reverse()
      .sort((left, right) => left.at - right.at);
  }

  #sections(): Buffer[] {
    const table = this.#read(longAt(this.#header, 40), sectionHeaderBytes * this.#header.readUInt16LE(60));
    return recordsOf(table, sectionHeaderBytes);
  }

  #contentOf(section: Buffer): Buffer {
    return this.#read(longAt(section, 24), longAt(section, 32));
  }
}

/** The path of a function in C++ or Rust, without its types and its hash. Other names stay as they are. */
function demangled(symbol: string): string {
  const parts: string[] = [];
  // In Rust's own scheme, tags, hashes and references to earlier parts lie between the names.
  const beforeName = symbol.startsWith('_R')
    ? /^(?:N[a-zA-Z]|[sB][\da-zA-Z]*_|[_A-Z])*?([1-9]\d*)_?/
    : /^(?:_Z[NKL]*)?(\d+)/;
  let rest = /^_[RZ]/.test(symbol) ? symbol : '';
  for (let match = beforeName.exec(rest); match !== null; match = beforeName.exec(rest)) {
    const end = match[0].length + Number(match[1]);
    parts.push(rest.slice(match[0].length, end));
    rest = rest.slice(end);
  }
  return parts.filter((part) => !/^h[\da-f]{16}$/.test(part)).join('::') || symbol;
}

/** What a new program is made of. */
export interface ProgramImage {
  readonly executable: ElfFile;
  readonly linker: ElfFile | undefined;
  readonly vdso: ElfFile;
  /** As it was given to `execve`. */
  readonly path: string;
  readonly argv: readonly string[];
  readonly env: readonly string[];
  /** Sixteen bytes, from which the C library makes its stack canary. */
  readonly random: Buffer;
}

/** Maps a program and fills its stack. Returns the registers with which it starts. */
export function loadImage(space: AddressSpace, image: ProgramImage): { rip: number; rsp: number } {
  const [program, linker, vdso] = [
    image.executable.mapInto(space),
    image.linker?.mapInto(space),
    image.vdso.mapInto(space),
  ];
  space.mapZeros(stackTop - stackBytes, stackBytes);
  const blobs = [image.random, ...['x86_64', ...image.argv, ...image.env, image.path].map(cString)];
  const data = Buffer.concat(blobs);
  const dataAt = stackTop - 8 - data.length;
  let next = dataAt;
  const [RANDOM, PLATFORM, ...texts] = blobs.map(({ length }) => {
    next += length;
    return next - length;
  });
  const values = {
    ...{
      PHDR: program.segmentsAt,
      PHENT: programHeaderBytes,
      PHNUM: program.segmentCount,
      ENTRY: program.entry,
    },
    ...{ BASE: linker?.base ?? 0, SYSINFO_EHDR: vdso.base, PAGESZ: pageBytes, CLKTCK: 100, SECURE: 0 },
    ...{ UID: userId, EUID: userId, GID: userId, EGID: userId, RANDOM, PLATFORM, EXECFN: texts.pop() },
  };
  const vector = Object.entries(auxiliary).flatMap(([name, type]) => [
    type,
    values[name as keyof typeof auxiliary]!,
  ]);
  const words = longs(
    image.argv.length,
    ...texts.splice(0, image.argv.length),
    0,
    ...texts,
    0,
    ...vector,
    0,
    0,
  );
  const rsp = dataAt - words.length - ((dataAt - words.length) % 16);
  space.managed.write(dataAt, data);
  space.managed.write(rsp, words);
  return { rip: (linker ?? program).entry, rsp };
}
