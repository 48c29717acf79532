/** A simulated machine runs Linux. This hides the places where Node's own JavaScript would notice that the real one does not. */
import fs from 'node:fs';
import os from 'node:os';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { simulatedPaths } from '../../../platform/paths.ts';
import { derive, type LibraryPart } from '../node-library.ts';

/** The real signals, and those that Windows lacks. */
export const signals = {
  ...{ SIGUSR1: 10, SIGUSR2: 12, SIGPIPE: 13, SIGALRM: 14, SIGCHLD: 17, SIGCONT: 18, SIGSTOP: 19 },
  ...(os.constants.signals as object),
} as typeof os.constants.signals;

/** The real constants of `fs`, and those that Windows lacks. */
export const fileConstants = {
  ...{ O_DSYNC: 0o10000, O_DIRECTORY: 0o200000, O_NOFOLLOW: 0o400000, O_SYNC: 0o4010000 },
  ...{ S_IFIFO: 0o10000, S_IFBLK: 0o60000, S_IFSOCK: 0o140000, S_IRWXU: 0o700, S_IXUSR: 0o100 },
  ...{ S_IRWXG: 0o70, S_IRGRP: 0o40, S_IWGRP: 0o20, S_IXGRP: 0o10 },
  ...{ S_IRWXO: 0o7, S_IROTH: 0o4, S_IWOTH: 0o2, S_IXOTH: 0o1 },
  ...(fs.constants as object),
} as typeof fs.constants;

type Process = Pick<NodeJS.Process, 'cwd'>;
type UrlOptions = { readonly windows?: boolean };

/** The members of `node:url` that depend on the system and on the working directory. */
export const fileUrlsOf = (process: Process) => ({
  fileURLToPath: (url: string | URL, options?: UrlOptions) =>
    fileURLToPath(url, { windows: options?.windows ?? false }),
  pathToFileURL(path: string, options?: UrlOptions) {
    const windows = options?.windows ?? false;
    const isComplete = typeof path !== 'string' || windows || path.startsWith('/');
    return pathToFileURL(isComplete ? path : `${process.cwd()}/${path}`, { windows });
  },
});

export function linuxPart(simulated: Process): LibraryPart {
  if (process.platform === 'linux') return {};
  return {
    modules: {
      'internal/util': (below) =>
        derive(below(), {
          isWindows: false,
          isMacOS: false,
          convertToValidSignal: (name: NodeJS.Signals) => signals[name] ?? below().convertToValidSignal(name),
        }),
      'internal/url': (below) =>
        derive(below(), {
          ...fileUrlsOf(simulated),
          toPathIfFileURL: (path: URL) => (below().isURL(path) ? simulatedPaths.fromUrl(path) : path),
        }),
    },
    bindings: {
      constants: (below) =>
        derive(below(), { fs: { ...fileConstants }, os: { ...below().os, signals: { ...signals } } }),
    },
  };
}
