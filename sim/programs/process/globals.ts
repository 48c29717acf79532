/** The global variables and built-in modules of a simulated process, as far as they differ from Node's. */

import type Module from 'node:module';
import { posix } from 'node:path';
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import { addChildren } from './children/children.ts';
import { Commands } from './children/commands.ts';
import type { NodeParent } from './children/node-launcher.ts';
import { addFiles } from './files/fs.ts';
import { noteMissingCommand } from './missing.ts';
import { createNodeHostModule } from './node-host.ts';
import type { Project } from './project.ts';
import { Realm } from './realm/realm.ts';
import { createRuntime } from './runtime.ts';
import { createNodeSqlite } from './sqlite/node-sqlite.ts';
import type { ProcessOptions } from './system/supervision.ts';
import type { Thread } from './system/thread.ts';
import type { WorkerStart } from './threads/workers.ts';
import { bundledGlobals } from './web/fetch.ts';
import { addWeb } from './web/web.ts';

/** What a new process or worker simulates. `realm/allow-list.ts` says what it gets besides. */
export function createGlobals(
  host: ProcessHost,
  project: Project,
  options: ProcessOptions,
  worker?: WorkerStart,
) {
  const fileOf = (realm: Realm, path: string, text: string | undefined) =>
    project.fileOf(
      text === undefined
        ? (realm.builtin('module') as typeof Module).createRequire(path).resolve(path)
        : path,
    );
  const spawn = (start: WorkerStart): Thread => {
    const argv = [start.path, ...start.argv];
    const { realm, runtime } = createGlobals(host, project, { argv, env: {} }, start);
    const { path, text } = start;
    runtime.start(() => realm.run(fileOf(realm, path, text), text));
    return runtime;
  };
  const startNode: NodeParent['startNode'] = (given, text, prepare) => {
    const { realm, runtime } = createGlobals(host, project, { ...options, ...given });
    const path = text === undefined ? given.argv[0]! : posix.join(given.directory!, '[eval].cjs');
    runtime.start(() => {
      prepare(runtime);
      return realm.runMain(fileOf(realm, path, text), text, options.hasTypeScript);
    });
  };
  const runtime = createRuntime(host, options, {
    worker,
    spawn,
    builtin: (name) => realm.builtin(name),
    globals: () => bundledGlobals(realm.global),
  });
  const { loop, library } = runtime;
  addFiles(runtime, host, project);
  const web = addWeb({ host, loop, library });
  const commands = new Commands(project.commands, (name) => noteMissingCommand({ host, loop }, name));
  addChildren({ host, loop, library, outputs: runtime.outputs, startNode }, commands);
  const fs = (): object => runtime.library.require('fs');
  const modules: Readonly<Record<string, () => unknown>> = {
    ...web.modules,
    ...runtime.modules,
    'skerry/node': () => createNodeHostModule(host, loop),
    sqlite: () => createNodeSqlite({ host, loop, library }),
    fs,
    'fs/promises': () => (fs() as { promises: object }).promises,
  };
  const globals = Object.defineProperties(runtime.globals, Object.getOwnPropertyDescriptors(web.globals));
  const realm: Realm = new Realm(project, { host, runtime, modules, globals, adapt: runtime.adapt });
  return { realm, runtime };
}
