/** What a simulated process finds out about its machine. It is the same on every real one: Linux, with one processor. */

import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import { statusOf } from '../net/system.ts';
import type { LibraryPart } from '../node-library.ts';

export const homeFolder = '/root';

export const memoryBytes = { total: 4 * 2 ** 30, free: 2 * 2 ** 30 };
export const kernel = { type: 'Linux', version: '#1 SMP', release: '6.1.0', machine: 'x86_64' };
/** How long a machine has been up when its process starts. Programs take 0 for a missing time. */
export const bootMs = 1000;

type Environment = Readonly<Record<string, string | undefined>>;

type NamedHost = Pick<ProcessHost, 'id' | 'sockets'>;

interface Process {
  readonly pid: number;
  readonly env: Environment;
}

/** The modules `os` and `path`, which reads the working directory of the process. */
export function osPart(host: NamedHost, process: Process, elapsedMs: () => number): LibraryPart {
  let priority = 0;
  /** Node's bindings describe an error in their last argument. */
  const isOwn = (pid: number, context: object, syscall: string): boolean => {
    if (pid === 0 || pid === process.pid) return true;
    Object.assign(context, {
      errno: statusOf('ESRCH'),
      code: 'ESRCH',
      message: 'no such process',
      syscall,
    });
    return false;
  };
  const os = () => ({
    getAvailableParallelism: () => 1,
    getCPUs: () => ['simulated', 2000, 0, 0, 0, Math.floor(bootMs + elapsedMs()), 0],
    getFreeMem: () => memoryBytes.free,
    getTotalMem: () => memoryBytes.total,
    getHomeDirectory: () => process.env.HOME ?? homeFolder,
    getHostname: () => host.id,
    getInterfaceAddresses: () => interfacesOf(host),
    getLoadAvg: (averages: Float64Array) => averages.fill(0),
    getOSInformation: () => [kernel.type, kernel.version, kernel.release, kernel.machine],
    getUptime: () => (bootMs + elapsedMs()) / 1000,
    getUserInfo: userInfo,
    isBigEndian: false,
    getPriority: (pid: number, context: object) =>
      isOwn(pid, context, 'uv_os_getpriority') ? priority : undefined,
    setPriority(pid: number, value: number, context: object) {
      if (!isOwn(pid, context, 'uv_os_setpriority')) return statusOf('ESRCH');
      priority = value;
      return 0;
    },
  });
  return { copies: /^(os|path|path\/posix|path\/win32)$/, bindings: { os } };
}

/** Seven values for each address: interface, address, mask, family, MAC address, whether it is internal, and scope. */
function interfacesOf({ sockets: { address } }: NamedHost): unknown[] {
  const none = '00:00:00:00:00:00';
  const loopback = [
    ...['lo', '127.0.0.1', '255.0.0.0', 'IPv4', none, true, -1],
    ...['lo', '::1', 'ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff', 'IPv6', none, true, 0],
  ];
  const mac = [2, 0x42, ...address.split('.').map(Number)].map((byte) => byte.toString(16).padStart(2, '0'));
  return [...loopback, 'eth0', address, '255.255.0.0', 'IPv4', mac.join(':'), false, -1];
}

function userInfo(options: { encoding?: string } | null | undefined) {
  const text = (value: string) => (options?.encoding === 'buffer' ? Buffer.from(value) : value);
  return { uid: 0, gid: 0, username: text('root'), homedir: text(homeFolder), shell: text('/bin/sh') };
}

/** The binding `credentials`. The process starts as root, which is the only user with a name besides `nobody`. */
export function createCredentials(process: Process): object {
  const ids = { uid: 0, euid: 0, gid: 0, egid: 0 };
  let groups = [0];
  const idOf = (name: string | number) =>
    typeof name === 'number' ? name : { root: 0, nobody: 65534 }[name];
  /** Returns 1 for an unknown name. */
  const setter =
    (syscall: string, ...keys: (keyof typeof ids)[]) =>
    (name: string | number) => {
      const id = idOf(name);
      if (id === undefined) return 1;
      if (
        ids.euid !== 0 &&
        !keys.some((key) => ids[key] === id) &&
        !(syscall === 'seteuid' && id === ids.uid)
      ) {
        throw Object.assign(new Error('EPERM, Operation not permitted'), {
          code: 'EPERM',
          errno: 1,
          syscall,
        });
      }
      for (const key of keys) ids[key] = id;
      return 0;
    };
  return {
    implementsPosixCredentials: true,
    safeGetenv: (name: string) => process.env[name],
    getTempDir: () => (process.env.TMPDIR || process.env.TMP || process.env.TEMP)?.replace(/(.)\/$/, '$1'),
    getuid: () => ids.uid,
    geteuid: () => ids.euid,
    getgid: () => ids.gid,
    getegid: () => ids.egid,
    getgroups: () => [...groups],
    setuid: setter('setuid', 'uid', 'euid'),
    seteuid: setter('seteuid', 'euid'),
    setgid: setter('setgid', 'gid', 'egid'),
    setegid: setter('setegid', 'egid'),
    initgroups: (_: unknown, group: string | number) => (idOf(group) === undefined ? 2 : 0),
    setgroups(names: readonly (string | number)[]) {
      const unknown = names.findIndex((name) => idOf(name) === undefined);
      if (unknown < 0) groups = names.map((name) => idOf(name)!);
      return unknown + 1;
    },
  };
}
