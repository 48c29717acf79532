/** What programs read about their machine and themselves in /proc, /sys, /dev and /etc. None of it depends on the real machine. */

import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import { PROT_EXEC, PROT_WRITE, userId } from '../abi/flags.ts';
import { noBytes, pageEnd } from '../abi/structs.ts';
import { stackBytes, stackTop } from '../managed/layout.ts';
import { type Processor, processorName } from '../managed/processor.ts';
import { nameServer } from '../network/name-server.ts';
import type { LinuxProcess, LinuxThread } from '../processes/process.ts';
import type { Scheduler } from '../scheduling/scheduler.ts';
import type { MadeUpEntry, MadeUpFiles } from './made-up.ts';
import { memoryFolders } from './volume.ts';

export const machineFacts = {
  release: '6.1.0',
  memoryBytes: 4 * 2 ** 30,
  residentBytes: 64 * 2 ** 20,
  home: '/home/user',
};

/** With one processor, runtimes such as Go's would let nothing else run while a thread is paused. */
export const processorsOf = ({ run }: ProcessHost): number[] => (run.hasLockPauses ? [0, 1] : [0]);

const lines = (...texts: string[]) => texts.map((line) => `${line}\n`).join('');
const texts = (files: Readonly<Record<string, string | (() => string)>>): MadeUpFiles =>
  Object.fromEntries(
    Object.entries(files).map(([path, text]) => [
      path,
      { text: typeof text === 'string' ? () => `${text}\n` : text },
    ]),
  );

export function machineFiles(host: ProcessHost, scheduler: Scheduler, processor: Processor): MadeUpFiles {
  const { release, memoryBytes, home } = machineFacts;
  const uuid = () =>
    scheduler
      .randomBytes(16)
      .toString('hex')
      .replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  const bootId = uuid();
  const random = (length: number) => scheduler.randomBytes(Math.min(length, 1 << 20));
  const uptime = () => scheduler.clock.nowNs / 1e9;
  const memory = {
    MemTotal: 1,
    MemFree: 0.75,
    MemAvailable: 0.75,
    Buffers: 0,
    Cached: 0,
    Active: 0.25,
    Inactive: 0,
    SwapTotal: 0,
    SwapFree: 0,
    Shmem: 0,
    SReclaimable: 0,
  };
  const processors = processorsOf(host);
  const cpuOf = (number: number) => ({
    processor: number,
    vendor_id: 'GenuineIntel',
    'model name': processorName,
    'cpu MHz': '1000.000',
    'physical id': 0,
    siblings: processors.length,
    'core id': number,
    'cpu cores': processors.length,
    flags: processor.features.join(' '),
  });
  const cpuLines = (number: number) =>
    Object.entries(cpuOf(number)).map(([name, value]) => `${name}\t: ${value}`);
  return {
    '/dev/null': { device: 0x103, read: () => noBytes },
    '/dev/zero': { device: 0x105, read: (length) => Buffer.alloc(length) },
    '/dev/random': { device: 0x108, read: random },
    '/dev/urandom': { device: 0x109, read: random },
    '/dev/fd': { link: '/proc/self/fd' },
    '/dev/stdin': { link: '/proc/self/fd/0' },
    '/dev/stdout': { link: '/proc/self/fd/1' },
    '/dev/stderr': { link: '/proc/self/fd/2' },
    '/proc/mounts': { link: 'self/mounts' },
    '/var/run': { link: '/run' },
    '/etc/mtab': { link: '/proc/self/mounts' },
    '/etc/localtime': { link: '/usr/share/zoneinfo/Etc/UTC' },
    ...texts({
      '/etc/hostname': host.id,
      // Asking the name server for another machine would take a dozen system calls.
      '/etc/hosts': () =>
        lines(
          '127.0.0.1 localhost',
          '::1 localhost',
          `${host.sockets.address} ${host.id}`,
          ...host.sockets.otherHosts().map(({ address, name }) => `${address} ${name}`),
        ),
      '/etc/host.conf': 'multi on',
      '/etc/gai.conf': '',
      '/etc/ld.so.preload': '',
      '/etc/resolv.conf': `nameserver ${nameServer.address}`,
      '/etc/nsswitch.conf': () =>
        lines('passwd: files', 'group: files', 'hosts: files dns', 'services: files', 'protocols: files'),
      '/etc/passwd': () => lines('root:x:0:0::/root:/bin/sh', `user:x:${userId}:${userId}::${home}:/bin/sh`),
      '/etc/group': () => lines('root:x:0:', `user:x:${userId}:`),
      '/etc/machine-id': Buffer.from(host.id.padStart(16).slice(-16)).toString('hex'),
      '/etc/timezone': 'Etc/UTC',
      '/proc/cpuinfo': () => processors.map((number) => lines(...cpuLines(number), '')).join(''),
      '/proc/meminfo': () =>
        lines(
          ...Object.entries(memory).map(([name, share]) => `${name}: ${(share * memoryBytes) / 1024} kB`),
        ),
      '/proc/stat': () => {
        const ticks = `0 0 0 ${Math.floor(100 * uptime())} 0 0 0 0 0 0`;
        return lines(
          `cpu  ${ticks}`,
          ...processors.map((number) => `cpu${number} ${ticks}`),
          'intr 0',
          'ctxt 0',
          `btime ${Math.floor(scheduler.clock.epochUs / 1e6)}`,
          'processes 1',
          'procs_running 1',
          'procs_blocked 0',
        );
      },
      '/proc/uptime': () => lines(`${uptime().toFixed(2)} ${uptime().toFixed(2)}`),
      '/proc/loadavg': '0.00 0.00 0.00 1/1 1',
      '/proc/version': `Linux version ${release}`,
      '/proc/filesystems': 'nodev\ttmpfs\n\text4',
      '/proc/diskstats': () => '',
      '/proc/net/dev': () =>
        lines(
          'Inter-| Receive | Transmit',
          ' face |bytes|bytes',
          ...['lo', 'eth0'].map((name) => `  ${name}:${' 0'.repeat(16)}`),
        ),
      '/proc/net/if_inet6': `${'1'.padStart(32, '0')} 01 80 10 80       lo`,
      '/proc/net/route': () =>
        lines(
          'Iface\tDestination\tGateway\tFlags\tRefCnt\tUse\tMetric\tMask\tMTU\tWindow\tIRTT',
          'eth0\t00000000\tFEFF000A\t0003\t0\t0\t0\t00000000\t0\t0\t0',
        ),
      '/proc/sys/fs/file-max': '1048576',
      '/proc/sys/kernel/hostname': host.id,
      '/proc/sys/kernel/osrelease': release,
      '/proc/sys/kernel/pid_max': '4194304',
      '/proc/sys/kernel/random/boot_id': bootId,
      '/proc/sys/kernel/random/uuid': () => lines(uuid()),
      '/proc/sys/net/core/somaxconn': '4096',
      '/proc/sys/net/ipv4/ip_local_port_range': '32768\t60999',
      '/proc/sys/vm/max_map_count': '262144',
      '/proc/sys/vm/overcommit_memory': '1',
      '/sys/devices/system/cpu/online': processors.join('-'),
      '/sys/devices/system/cpu/possible': processors.join('-'),
      '/sys/devices/system/cpu/present': processors.join('-'),
      ...Object.fromEntries(
        processors.flatMap((number) => [
          [`/sys/devices/system/cpu/cpu${number}/topology/core_id`, String(number)],
          [`/sys/devices/system/cpu/cpu${number}/topology/physical_package_id`, '0'],
        ]),
      ),
      '/sys/kernel/mm/transparent_hugepage/enabled': 'always madvise [never]',
    }),
  };
}

/** The part of `processFiles` that programs poll. It is far cheaper to make than all of them. */
export const statusFiles = (process: LinuxProcess): MadeUpFiles =>
  texts(threadFiles(process, [...process.threads][0], `/proc/${process.pid}/`));

/** The folder of a process in /proc, with that of each thread. */
export function processFiles(process: LinuxProcess): MadeUpFiles {
  const { pid, command, descriptors } = process;
  const threads = [...process.threads];
  const [main] = threads;
  const pages = machineFacts.residentBytes / 4096;
  const descriptorLinks = [...descriptors.files].map(([fd, file]): [string, MadeUpEntry] => [
    `fd/${fd}`,
    /^\/(?!\(deleted)/.test(file.name) ? { link: file.name } : { link: file.name, file },
  ]);
  const threadNames = threads.map((thread): [string, MadeUpEntry] => [
    `task/${thread.id}/comm`,
    {
      text: () => lines(thread.name),
      write(bytes) {
        thread.name = bytes.toString().slice(0, 15);
      },
    },
  ]);
  const files: MadeUpFiles = {
    exe: { link: command.path },
    cwd: { link: process.cwd },
    root: { link: '/' },
    ...Object.fromEntries(descriptorLinks),
    ...texts({
      ...threadFiles(process, main, ''),
      ...Object.assign({}, ...threads.map((thread) => threadFiles(process, thread, `task/${thread.id}/`))),
      cmdline: () => command.argv.map((word) => `${word}\0`).join(''),
      environ: () => command.env.map((word) => `${word}\0`).join(''),
      statm: `${pages} ${pages} 0 0 0 ${pages} 0`,
      maps: () => (main === undefined ? '' : mapsOf(main)),
      cgroup: '0::/',
      mounts: () =>
        lines('/dev/sda1 / ext4 rw 0 0', ...memoryFolders.map((path) => `tmpfs ${path} tmpfs rw 0 0`)),
      mountinfo: () =>
        lines(
          '1 0 8:1 / / rw - ext4 /dev/sda1 rw',
          ...memoryFolders.map((path, at) => `${at + 2} 1 0:24 / ${path} rw - tmpfs tmpfs rw`),
        ),
      io: () =>
        lines(
          ...['rchar', 'wchar', 'syscr', 'syscw', 'read_bytes', 'write_bytes', 'cancelled_write_bytes'].map(
            (name) => `${name}: 0`,
          ),
        ),
      limits: () =>
        lines(
          ...[
            ['Limit', 'Soft Limit', 'Hard Limit', 'Units'],
            ['Max open files', descriptors.limit, descriptors.limit, 'files'],
          ].map((row) => row.map((cell, at) => String(cell).padEnd(at === 0 ? 26 : 21)).join('')),
        ),
    }),
    ...Object.fromEntries(threadNames),
  };
  return Object.fromEntries(Object.entries(files).map(([path, entry]) => [`/proc/${pid}/${path}`, entry]));
}

function threadFiles(process: LinuxProcess, thread: LinuxThread | undefined, folder: string) {
  const { pid, parent, group, session, threads, termination } = process;
  const { id = pid, name = '' } = thread ?? {};
  const { residentBytes } = machineFacts;
  const state = termination === undefined ? 'S' : 'Z';
  // The numbers are those of the fields in proc(5).
  const stat: Record<number, number> = {
    4: parent?.pid ?? 0,
    5: group,
    6: session,
    18: 20,
    20: threads.size,
    22: 10_000,
    23: residentBytes,
    24: residentBytes / 4096,
    28: stackTop - 4096,
  };
  const ids = Array(4).fill(userId).join('\t');
  const status = {
    Name: name,
    State: state,
    Tgid: pid,
    Pid: id,
    PPid: parent?.pid ?? 0,
    TracerPid: 0,
    Uid: ids,
    Gid: ids,
    VmSize: `${residentBytes / 1024} kB`,
    VmRSS: `${residentBytes / 1024} kB`,
    Threads: threads.size,
    Cpus_allowed_list: processorsOf(process.kernel.host).join('-'),
    voluntary_ctxt_switches: 0,
    nonvoluntary_ctxt_switches: 0,
  };
  return {
    [`${folder}comm`]: name,
    [`${folder}stat`]: () =>
      lines(`${id} (${name}) ${state} ${Array.from({ length: 49 }, (_, at) => stat[at + 4] ?? 0).join(' ')}`),
    [`${folder}status`]: () => lines(...Object.entries(status).map(([key, value]) => `${key}:\t${value}`)),
  };
}

/** Only the mapped files and the stack, which is how the C library and the JVM find the end of that. */
function mapsOf({ space }: LinuxThread): string {
  const hex = (value: number) => value.toString(16).padStart(8, '0');
  const files = space.regions
    .filter((region) => region.file !== undefined && space.regionAt(region.at) === region)
    .toSorted((left, right) => left.at - right.at);
  return lines(
    ...files.map(({ at, size, protection, offset, file }, index) => {
      const permissions = `r${protection & PROT_WRITE ? 'w' : '-'}${protection & PROT_EXEC ? 'x' : '-'}p`;
      const end = Math.min(pageEnd(at + size), files[index + 1]?.at ?? Number.POSITIVE_INFINITY);
      return `${hex(at)}-${hex(end)} ${permissions} ${hex(offset)} 08:01 1 ${file!.path}`;
    }),
    `${hex(stackTop - stackBytes)}-${hex(stackTop)} rw-p 00000000 00:00 0 [stack]`,
  );
}
