/** Replaces the program of a process. See execve(2). */
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { fail } from './abi/errors.ts';
import { O_RDONLY, S_IFREG } from './abi/flags.ts';
import { asBuffer } from './abi/structs.ts';
import type { PathUser } from './files/file-system.ts';
import { isOfType, type SeekableFile } from './files/node.ts';
import type { LinuxKernel } from './kernel.ts';
import { AddressSpace } from './processes/address-space.ts';
import { ElfFile, loadImage } from './processes/elf.ts';
import { LinuxThread } from './processes/process.ts';

const scriptsNestedMax = 4;
const interruptsEnabled = 0x202;

/** The arguments of `execve`. */
export interface ExecRequest {
  readonly path: string;
  readonly argv: readonly string[];
  readonly env: readonly string[];
}

/**
 * Returns the one thread of the new program.
 * @throws CallFailure the process is then unchanged
 */
export function execute(kernel: LinuxKernel, user: PathUser, request: ExecRequest): LinuxThread {
  const opened: SeekableFile[] = [];
  const open = (path: string) => {
    const node = kernel.files.existing(user, path);
    if (!isOfType(node, S_IFREG) || (node.mode & 0o111) === 0) fail('EACCES');
    opened.push(node.open(O_RDONLY).hold() as SeekableFile);
    return opened.at(-1)!;
  };
  const elfOf = (file: SeekableFile) =>
    new ElfFile(file.mappable(false), (offset, length) => Buffer.from(file.readAt(offset, length)));
  try {
    let { path, argv } = request;
    let file = open(path);
    for (
      let interpreter = interpreterOf(file);
      interpreter !== undefined;
      interpreter = interpreterOf(file)
    ) {
      if (opened.length > scriptsNestedMax) fail('ELOOP');
      [path, argv] = [interpreter[0]!, [...interpreter, path, ...argv.slice(1)]];
      file = open(path);
    }
    const executable = elfOf(file);
    const linker = executable.interpreter === undefined ? undefined : elfOf(open(executable.interpreter));
    const { process } = user;
    process.dropProgram();
    process.command = { path: file.path, argv, env: request.env };
    const thread = new LinuxThread(process, process.pid, new AddressSpace(kernel.zygote));
    const random = kernel.scheduler.randomBytes(16);
    const start = loadImage(thread.space, {
      ...request,
      argv,
      executable,
      linker,
      vdso: vdsoOf(kernel),
      random,
    });
    const registers = thread.registers();
    registers.general.fill(0);
    registers.set({ ...start, flags: interruptsEnabled }).store(thread.memory, thread.slot);
    thread.name = posix.basename(request.path).slice(0, 15);
    return thread;
  } finally {
    for (const file of opened) file.release();
  }
}

/** The interpreter in the first line of a script, and its one argument if it has any. */
function interpreterOf(file: SeekableFile): string[] | undefined {
  const match = /^#![ \t]*([^ \t\n]+)[ \t]*([^\n]*?)[ \t]*(?:\n|$)/.exec(
    asBuffer(file.readAt(0, 256)).toString(),
  );
  return match?.slice(1).filter((word) => word !== '');
}

let vdso: ElfFile | undefined;

function vdsoOf({ zygote }: LinuxKernel): ElfFile {
  if (vdso !== undefined) return vdso;
  const bytes = readFileSync(zygote.vdsoPath);
  vdso = new ElfFile({ path: '[vdso]', realPath: zygote.vdsoPath, isWritable: false }, (offset, length) =>
    bytes.subarray(offset, offset + length),
  );
  return vdso;
}
