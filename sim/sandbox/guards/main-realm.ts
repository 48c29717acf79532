/** The real global object and the real `process`. Under jest, skerry runs in another realm, which only has a copy of `process`. */
import { runInThisContext } from 'node:vm';

export const mainGlobal: typeof globalThis = runInThisContext('globalThis');
export const mainProcess: NodeJS.Process = mainGlobal.process;
