/** What the engines of installed servers have in common. */
import { spawnSync } from 'node:child_process';
import { accessSync, constants, statSync } from 'node:fs';
import { delimiter, resolve } from 'node:path';
import { inherited } from '../../../platform/inherited.ts';
import { unguarded } from '../../../sandbox/guards/guards.ts';
import { DatabaseError, type Image, type Instance } from '../engine.ts';
import { checkPreloading, libraryPath } from './library.ts';
import { type Launch, RealServer } from './server.ts';
import { serverAccount } from './temporary.ts';
import { UnsyncedWrites } from './unsynced.ts';
import { Workspace } from './workspace.ts';

/** @param files what the server needs besides the image, by relative path: its configuration */
export function realInstance(
  image: Image,
  launch: Launch,
  files: Readonly<Record<string, string>>,
): Instance {
  const workspace = unguarded(() => Workspace.take(image));
  const unsynced = new UnsyncedWrites();
  let server: RealServer | undefined;
  return {
    start: (environment) =>
      unguarded(() => {
        for (const [name, content] of Object.entries(files)) workspace.write(name, content);
        server = new RealServer(launch, workspace, unsynced, environment);
        return server;
      }),
    losePower: (below, nowUs) => unguarded(() => unsynced.lose(workspace, below, nowUs)),
    wipe() {
      unsynced.sync(0n);
      unguarded(() => workspace.restore(image));
    },
    snapshot: () => unguarded(() => workspace.snapshot()),
    release() {
      server?.kill();
      workspace.release();
    },
  };
}

/** The first of the programs that is in a folder of PATH, or else in one of the other folders. */
export function findProgram(names: readonly string[], others: readonly string[] = []): string | undefined {
  const folders = [...(process.env.PATH ?? '').split(delimiter).filter(Boolean), ...others];
  return folders.flatMap((folder) => names.map((name) => resolve(folder, name))).find(isExecutable);
}

/**
 * What a program prints for `--version`.
 * @throws DatabaseError it cannot be run with the account of the servers, or with the library
 */
export const versionText = (program: string): string =>
  inherited(`version of ${program}`, () => askForVersion(program));

function askForVersion(program: string): string {
  const account = serverAccount();
  const { error, status, stdout, stderr } = spawnSync(program, ['--version'], {
    ...account,
    cwd: '/',
    encoding: 'utf8',
  });
  if (status === 0) {
    checkPreloading(program);
    return stdout;
  }
  throw new DatabaseError(
    `${program} cannot be run: ${error?.message ?? stderr.trim()}`,
    account.uid === undefined
      ? undefined
      : 'when skerry runs as root, servers run as the user "nobody", so that user must be able to read their files',
  );
}

/** Changes when a server is installed again, or the library that it runs with changes. */
export function installationOf(program: string): string {
  const { size, mtimeMs } = statSync(program);
  return [program, size, mtimeMs, libraryPath()].join();
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
