/** The modules `fs` and `fs/promises` of a simulated process: Node's own, on bindings for the simulated disk. */

import { constants } from 'node:fs';
import type { SimulatedDisk } from '../../../engine/world/disk/host-disk.ts';
import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import { nodeInternals } from '../../../sandbox/modules/node-internals.ts';
import { bindClass, derive } from '../node-library.ts';
import type { Project } from '../project.ts';
import type { Runtime } from '../runtime.ts';
import { FileAccesses } from './accesses.ts';
import { decodePath, encoded, type PathArgument } from './arguments.ts';
import { attributeCalls } from './attribute-calls.ts';
import { contentCalls } from './content-calls.ts';
import { copyingCalls } from './copying.ts';
import { Descriptors, type Devices } from './descriptors.ts';
import { NativeFileHandle } from './file-handle.ts';
import { folderBinding, nameCalls, temporaryPath } from './name-calls.ts';
import { type AwaitDisk, FSReqCallback, kUsePromises, Requests, step } from './requests.ts';
import { type Caller, FileTree } from './tree.ts';
import { createFSEvent, createStatWatcher, type WatchTools } from './watchers.ts';

const { O_CREAT, O_EXCL, O_RDWR } = constants;

/** What the file system needs from its process. */
export type FileUser = Pick<Runtime, 'library' | 'loop' | 'process' | 'outputs'>;

export function addFiles(
  user: FileUser,
  host: ProcessHost,
  project: Pick<Project, 'find' | 'noteRead'>,
): void {
  const { library } = user;
  let made: ReturnType<typeof createBindings> | undefined;
  const bindings = () => {
    made ??= createBindings(user, host, project);
    return made;
  };
  library.add({
    copies: /^(fs|fs\/promises|internal\/fs\/.*|internal\/streams\/fast-utf8-stream)$/,
    bindings: {
      fs: () => bindings().fs,
      fs_dir: () => bindings().folders,
      fs_event_wrap: () => bindings().events,
    },
    modules: {
      'internal/blob': () =>
        derive(nodeInternals().require('internal/blob'), {
          createBlobFromFilePath: (path: PathArgument, given: { readonly type: string }) =>
            new Blob([library.require('fs').readFileSync(path)], given),
        }),
    },
  });
}

function createBindings(user: FileUser, host: ProcessHost, project: Pick<Project, 'find' | 'noteRead'>) {
  const { library, loop } = user;
  const disk = host.disk as SimulatedDisk;
  const { files } = disk.immediate;
  // The project is at the root, so /run may be one of its own folders.
  if (files.memoryFolders.length === 0) files.memoryFolders = ['/dev/shm/'];
  const caller = callerOf(host, user);
  const tree = new FileTree(files, project, caller);
  const descriptors = new Descriptors(tree, disk.immediate, devicesOf(host, user), caller);
  const awaitDisk: AwaitDisk = (operation, then) =>
    void disk.delay(operation).then(loop.delayed('FSReqCallback', then));
  const requests = new Requests(disk.immediate, awaitDisk, new FileAccesses(host, loop, caller.cwd));
  const content = contentCalls(tree, descriptors);
  const { readWhole, writeWhole, ...contentFunctions } = content;
  const tools: WatchTools = { loop, awaitDisk, ended: host.ended };
  const calls = requests.offerAll({
    ...contentFunctions,
    ...attributeCalls(tree, descriptors, files),
    ...nameCalls(tree, host.random),
    *openFileHandle(path: PathArgument, flags: number, mode: number) {
      return new NativeFileHandle(content, requests, yield* content.open(path, flags, mode));
    },
    *mkstemp(prefix: PathArgument, encoding: unknown, request: unknown) {
      const path = temporaryPath(prefix, host.random);
      const call = { syscall: 'mkstemp', path: `${decodePath(prefix)}XXXXXX` };
      const fd = yield* step('write', call, () => descriptors.open(path, O_RDWR | O_CREAT | O_EXCL, 0o600));
      return [
        encoded(path, encoding),
        request === kUsePromises ? new NativeFileHandle(content, requests, fd) : fd,
      ];
    },
  });
  const fs = {
    ...calls,
    ...copyingCalls(() => library.require('fs'), caller.cwd),
    ReadFileJob: requests.job(readWhole),
    WriteFileJob: requests.job(writeWhole),
    FileHandle: bindClass(NativeFileHandle, content, requests),
    FSReqCallback,
    kUsePromises,
    kFsStatsFieldsNumber: 18,
    statValues: new Float64Array(36),
    StatWatcher: createStatWatcher(tree, tools),
  };
  return {
    fs,
    folders: folderBinding(tree, requests, host),
    events: { FSEvent: createFSEvent(tree, tools) },
  };
}

const callerOf = (host: ProcessHost, { process, loop }: FileUser): Caller => ({
  nowMs: () => loop.clock.now(),
  startMs: host.run.startUs / 1000,
  cwd: () => process.cwd(),
  umask: () => process.umask(),
  owner: () => ({ uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 }),
  // Calls are logged so that explanations of failures can show them, and faults can wait for them.
  log: ({ syscall, path, dest }) => {
    if (!loop.tasks.isUnobserved) host.log(syscall, { path, ...(dest !== undefined && { dest }) });
  },
});

function devicesOf(host: ProcessHost, { outputs }: FileUser): Devices {
  const random = {
    read: (length: number) => Uint8Array.from({ length }, () => host.random.below(256, '/dev/urandom')),
  };
  return {
    '/dev/stdin': {},
    '/dev/stdout': { write: (bytes) => outputs[1].write(bytes) },
    '/dev/stderr': { write: (bytes) => outputs[2].write(bytes) },
    '/dev/null': {},
    '/dev/zero': { read: (length) => new Uint8Array(length) },
    '/dev/random': random,
    '/dev/urandom': random,
  };
}
