/** The global variables and built-in modules of a simulated process, as far as they differ from Node's. */
import type { ProcessHost } from '../world/process-host.ts';
import { adaptIntrinsics, createPerformance } from './builtins.ts';
import { addFiles } from './files/fs.ts';
import type { Project } from './project.ts';
import { randomnessOf } from './randomness.ts';
import type { Global } from './realm/intrinsics.ts';
import { Realm } from './realm/realm.ts';
import { createRuntime } from './runtime.ts';
import type { ProcessOptions } from './system/supervision.ts';
import { bundledGlobals } from './web/fetch.ts';
import { addWeb } from './web/web.ts';

// Captured at load, because guards replace it during a run.
const RealCrypto = crypto;

const subtle = new Proxy({}, { get: (_, name) => () => Reflect.get(globalThis.crypto.subtle, name) });

/** What a new process simulates. `realm/allow-list.ts` says what it gets besides. */
export function createGlobals(host: ProcessHost, project: Project, options: ProcessOptions) {
  const runtime = createRuntime(host, options, {
    builtin: (name) => realm.builtin(name),
    globals: () => bundledGlobals(realm.global),
  });
  const { process, loop } = runtime;
  const { clock } = loop;
  const performance = createPerformance(clock);
  const random = randomnessOf(host.random);
  const web = addWeb({ host, loop, library: runtime.library }, () => process.env);
  const crypto = Object.create(RealCrypto, {
    randomUUID: { value: random.functions.randomUUID },
    getRandomValues: { value: random.functions.randomFillSync },
    // Packages look at it when they are loaded. Only its functions are not available.
    subtle: { value: subtle },
  });
  addFiles(runtime, host, project);
  const fs = (): object => runtime.library.require('fs');
  const modules: Readonly<Record<string, () => unknown>> = {
    ...web.modules,
    ...runtime.modules,
    perf_hooks: () => ({ performance }),
    crypto: () => ({ ...random.functions, webcrypto: crypto }),
    fs,
    'fs/promises': () => (fs() as { promises: object }).promises,
  };
  const own = {
    ...runtime.globals,
    performance,
    crypto,
  };
  Object.defineProperties(own, Object.getOwnPropertyDescriptors(web.globals));
  const adapt = (global: Global) => adaptIntrinsics(global, () => clock.now(), random.fraction);
  const realm: Realm = new Realm(project, { runtime, modules, globals: own, adapt });
  return { realm, runtime };
}
