/** The errors of Node's `fs` module. */
import { getSystemErrorMap } from 'node:util';
import { isDiskError } from '../../../protocols/host.ts';

/** Number and message, by code. */
const known = new Map([...getSystemErrorMap()].map(([errno, [code, message]]) => [code, { errno, message }]));

interface SystemCall {
  readonly syscall: string;
  readonly path?: string | undefined;
  readonly dest?: string | undefined;
}

/** An error like Node's: `ENOENT: no such file or directory, open '/x'`. */
export function systemError(code: string, { syscall, path, dest }: SystemCall): NodeJS.ErrnoException {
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

/** What a program sees of a disk fault. The cause tells the simulator that the disk is to blame if nothing catches the error. */
export function errorFor(reason: unknown, call: SystemCall): unknown {
  if (!isDiskError(reason)) return reason;
  const error = systemError(reason.code === 'full' ? 'ENOSPC' : 'EIO', call);
  return Object.defineProperty(error, 'cause', { value: reason, enumerable: false });
}

export const invalidArgument = (name: string, expected: string, received: unknown): TypeError =>
  Object.assign(new TypeError(`The "${name}" argument must be ${expected}. Received ${typeof received}`), {
    code: 'ERR_INVALID_ARG_TYPE',
  });
