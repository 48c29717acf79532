/** The native parts of `fs.cp` and `fs.cpSync`. */
import type realFs from 'node:fs';
import { posix } from 'node:path';
import { decodePath, type PathArgument, withCode } from './arguments.ts';

type Flags = [boolean, boolean, boolean, boolean, boolean, mode?: number];

function optionsOf(flags: Flags) {
  const [force, dereference, errorOnExist, verbatimSymlinks, preserveTimestamps, mode = 0] = flags;
  const options = { force, dereference, errorOnExist, verbatimSymlinks, preserveTimestamps, mode };
  // With a filter, Node walks through the folder in JavaScript.
  return { ...options, recursive: true, filter: () => true };
}

/** @param module returns the `fs` of the process */
export function copyingCalls(module: () => typeof realFs, cwd: () => string) {
  return {
    cpSyncCheckPaths(from: PathArgument, to: PathArgument, dereference: boolean, recursive: boolean): void {
      const fs = module();
      const [source, dest] = [decodePath(from), decodePath(to)];
      const stat = dereference ? fs.statSync : fs.lstatSync;
      const [original, old] = [stat(source), stat(dest, { throwIfNoEntry: false })];
      const refuse = (code: string, message: string) => withCode(new Error(message), code);
      if (old?.ino === original.ino)
        throw refuse('ERR_FS_CP_EINVAL', `src and dest cannot be the same ${dest}`);
      if (old !== undefined && old.isDirectory() !== original.isDirectory()) {
        throw old.isDirectory()
          ? refuse(
              'ERR_FS_CP_NON_DIR_TO_DIR',
              `Cannot overwrite directory ${dest} with non-directory ${source}`,
            )
          : refuse(
              'ERR_FS_CP_DIR_TO_NON_DIR',
              `Cannot overwrite non-directory ${source} with directory ${dest}`,
            );
      }
      if (original.isDirectory()) {
        if (posix.resolve(cwd(), dest).startsWith(`${posix.resolve(cwd(), source)}/`)) {
          throw refuse('ERR_FS_CP_EINVAL', `Cannot copy ${source}/ to a subdirectory of self ${dest}`);
        }
        if (!recursive) {
          throw refuse('ERR_FS_EISDIR', `Recursive option not enabled, cannot copy a directory: ${source}/`);
        }
      }
      fs.mkdirSync(posix.dirname(dest), { recursive: true });
    },

    cpSyncOverrideFile(from: string, to: string, mode: number, preserveTimestamps: boolean): void {
      module().unlinkSync(to);
      module().cpSync(from, to, { mode, preserveTimestamps, dereference: true });
    },

    cpSyncCopyDir(from: string, to: string, ...flags: Flags): void {
      module().cpSync(from, to, optionsOf(flags));
    },

    CpDirJob: function CpDirJob(from: string, to: string, ...flags: Flags) {
      return {
        run(this: { ondone(error?: unknown): void }): void {
          module().promises.cp(from, to, optionsOf(flags)).then(this.ondone, this.ondone);
        },
      };
    },
  };
}
