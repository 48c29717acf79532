/** The errors of system calls on files. */
import { getSystemErrorMap } from 'node:util';
import { isDiskError } from '../../../../protocols/host.ts';

/** What a system call throws. It has only a code, because the paths in Node's errors are those that the program gave. */
export class Errno extends Error {
  readonly code: string;
  readonly errno: number;

  constructor(code: string, errno: number, message: string) {
    super(message);
    this.code = code;
    this.errno = errno;
  }
}

const known = new Map(
  [...getSystemErrorMap()].map(([number, [code, message]]) => [code, new Errno(code, number, message)]),
);

/** @param code such as `ENOENT` */
export const errno = (code: string): Errno => known.get(code)!;

export interface SystemCall {
  readonly syscall: string;
  readonly path?: string | undefined;
  readonly dest?: string | undefined;
  /** For a call that reads or changes an open file: its path. Errors do not show it. */
  readonly openPath?: () => string | undefined;
  /** For `open` and `copyfile`: what it does with a file that exists. Otherwise, it takes that as it is. */
  readonly existing?: 'discards' | 'refuses' | undefined;
}

/** An error like Node's: `ENOENT: no such file or directory, open '/x'`. */
function systemError(code: string, { syscall, path, dest }: SystemCall): NodeJS.ErrnoException {
  const { errno, message } = known.get(code)!;
  const names = [path, dest].filter((name) => name !== undefined).map((name) => `'${name}'`);
  const text = `${code}: ${message}, ${syscall}${names.length > 0 ? ` ${names.join(' -> ')}` : ''}`;
  return Object.assign(new Error(text), {
    errno,
    code,
    syscall,
    ...(path !== undefined && { path }),
    ...(dest !== undefined && { dest }),
  });
}

/** What a program sees of a failed call. The cause tells the simulator that the disk is to blame if nothing catches the error. */
export function errorFor(reason: unknown, call: SystemCall): unknown {
  if (reason instanceof Errno) return systemError(reason.code, call);
  if (!isDiskError(reason)) return reason;
  const error = systemError(reason.code === 'full' ? 'ENOSPC' : 'EIO', call);
  return Object.defineProperty(error, 'cause', { value: reason, enumerable: false });
}
