/** How system calls fail. */
import { constants } from 'node:os';

export type ErrorName = keyof typeof constants.errno;

/** What the handler of a system call throws. */
export class CallFailure extends Error {
  readonly code: ErrorName;

  constructor(code: ErrorName) {
    super(code);
    this.code = code;
  }
}

/** Calls fail all the time, and a new error would record a stack. */
const failures = new Map(
  Object.keys(constants.errno).map((code) => [code, new CallFailure(code as ErrorName)]),
);

export function fail(code: ErrorName): never {
  throw failures.get(code);
}

/** What a call returns when it fails. */
export const failureResult = (code: ErrorName): number => -constants.errno[code];

/** Undefined if the task fails as a system call does. */
export function unlessItFails<T>(task: () => T): T | undefined {
  try {
    return task();
  } catch (error) {
    if (error instanceof CallFailure) return undefined;
    throw error;
  }
}
