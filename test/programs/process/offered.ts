/** Everything that the running Node offers. Another process looks, because loading some modules changes others. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { projectOf } from './projects.ts';

type Members = Record<string, string[]>;

const preamble = `const ofLanguage = new Set(require('vm').runInNewContext('Object.getOwnPropertyNames(globalThis)'));
  const ofNode = Object.getOwnPropertyNames(globalThis).filter((name) => !ofLanguage.has(name) && globalThis[name] !== undefined);
  const ofFunctions = ['length', 'name', 'prototype', 'arguments', 'caller'];
  const membersOf = (owner) => Object.getOwnPropertyNames(owner).filter((key) =>
    key !== 'constants' && !(typeof owner === 'function' && ofFunctions.includes(key)) && Object(owner[key]) === owner[key]);
  const found = {};`;

function survey(script: string): Members {
  const text = `${preamble} ${script} process.stdout.write(JSON.stringify(found));`;
  const file = join(projectOf({ 'survey.cjs': text }), 'survey.cjs');
  return JSON.parse(execFileSync(process.execPath, ['--no-warnings', file], { encoding: 'utf8', env: {} }));
}

/** By module, with Node's global variables as `globalThis`. Numbers, strings, symbols and `constants` are left out. */
export const offered = (): Members =>
  survey(`found.globalThis = ofNode;
    for (const name of require('module').builtinModules) found[name.replace('node:', '')] = membersOf(require(name));`);

/** The static members of global classes, and the members of global objects, apart from those that are modules too. */
export const membersOfGlobals = (): Members =>
  survey(`for (const name of [...ofNode, 'Atomics', 'WebAssembly'].filter((name) => !['global', 'process'].includes(name))) {
      const value = globalThis[name];
      const isInstance = typeof value === 'object' && value.constructor !== Object;
      const keys = isInstance ? Object.getOwnPropertyNames(Object.getPrototypeOf(value)) : membersOf(value);
      found[name] = keys.filter((key) => key !== 'constructor');
    }`);
