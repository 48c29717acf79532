/** The real global object and the real `process`. Under jest, skerry runs in another realm, which only has a copy of `process`. */
import { runInThisContext } from 'node:vm';
import { outdatedNode } from '../../platform/required-node.ts';

// Whatever can run a simulation imports this file, before it needs anything that an older Node lacks.
const outdated = outdatedNode();
if (outdated !== undefined) throw new Error(outdated);

export const mainGlobal: typeof globalThis = runInThisContext('globalThis');
export const isMainRealm = mainGlobal === globalThis;
export const mainProcess: NodeJS.Process = mainGlobal.process;
