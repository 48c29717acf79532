/** jest runs each test file in a context of its own, with a copy of `process`. Node's modules and the inspector see neither. */
import { runInThisContext } from 'node:vm';

/** The global object of the realm in which Node's modules live. */
export const mainGlobal: typeof globalThis = runInThisContext('globalThis');

export const mainProcess: NodeJS.Process = mainGlobal.process;
