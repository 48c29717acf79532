/** `process.report`. Packages read it to find out which C library the machine has. */

import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { NodeLibrary } from '../node-library.ts';
import { kernel } from './os.ts';

const glibcVersion = '2.36';

export function createReport(process: Untyped, library: NodeLibrary): object {
  const getReport = (error?: Error) => {
    const os = library.require('os');
    return {
      header: {
        reportVersion: 3,
        event: 'JavaScript API',
        trigger: 'GetReport',
        processId: process.pid,
        cwd: process.cwd(),
        commandLine: [...process.argv],
        nodejsVersion: process.version,
        glibcVersionRuntime: glibcVersion,
        glibcVersionCompiler: glibcVersion,
        wordSize: 64,
        arch: process.arch,
        platform: process.platform,
        componentVersions: { ...process.versions },
        release: { ...process.release },
        osName: kernel.type,
        osRelease: kernel.release,
        osVersion: kernel.version,
        osMachine: kernel.machine,
        cpus: os.cpus(),
        host: os.hostname(),
      },
      javascriptStack: { message: String(error ?? ''), stack: error?.stack?.split('\n').slice(1) ?? [] },
      libuv: [],
      workers: [],
      environmentVariables: { ...process.env },
      sharedObjects: ['/lib/x86_64-linux-gnu/libc.so.6'],
    };
  };
  return {
    getReport,
    writeReport(file: string | Error = 'report.json', error?: Error): string {
      const [name, cause] = typeof file === 'string' ? [file, error] : ['report.json', file];
      process.getBuiltinModule('fs').writeFileSync(name, JSON.stringify(getReport(cause), null, 2));
      return name;
    },
    directory: '',
    filename: '',
    compact: false,
    excludeNetwork: false,
    signal: 'SIGUSR2',
    reportOnFatalError: false,
    reportOnSignal: false,
    reportOnUncaughtException: false,
  };
}
