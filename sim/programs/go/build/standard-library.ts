/** The changes to Go's standard library that connect its port for WebAssembly to a simulated machine. They rely on private names. */
import { join } from 'node:path';
import { type Overlay, ownFile } from './overlay.ts';

/** For each path in the library, our file. */
const files: Readonly<Record<string, string>> = {
  'net/net_fake.go': 'sockets.go',
  'net/sockopt_fake.go': 'options.go',
  'net/interface_stub.go': 'names.go',
  'os/executable_wasm.go': 'executable.go',
  'runtime/skerry.go': 'runtime.go',
  'runtime/skerry_polling.go': 'polling.go',
  'sync/skerry.go': 'sync.go',
  'sync/atomic/skerry.go': 'atomic.go',
  'syscall/skerry_files.go': 'files.go',
  'syscall/skerry_system.go': 'system.go',
  'time/skerry.go': 'clock.go',
  'time/zoneinfo_js.go': 'zone.go',
};

const hidden = ['net/tcpsockopt_stub.go'];

/** At least one of the files must match. An edit keeps the numbers of the lines. */
type Edit = readonly [
  files: string | readonly string[],
  from: RegExp,
  to: string | ((found: string) => string),
];

/** Makes room for our function of the same name, which may call the original as `portName`. */
const renamed = (at: Edit[0], ...names: string[]): Edit[] =>
  names.map((name) => [at, new RegExp(`^(func (?:\\(.*?\\) )?|TEXT ·)${name}\\(`, 'm'), `$1port${name}(`]);

/** Lets a function begin with a statement. */
const beginning = (at: string, signature: string, statement: string): Edit => [
  at,
  new RegExp(`^func ${signature.replace(/[()*]/g, '\\$&')}\\(.*\\{$`, 'm'),
  `$& ${statement}`,
];

const atomics = [
  ...['Int32', 'Int64', 'Uint32', 'Uint64'].flatMap((type) => [`Load${type}`, `CompareAndSwap${type}`]),
  ...['LoadPointer', 'SwapInt32', 'SwapUint32'],
];
const lineBreaksOf = (text: string): string => text.replace(/.+/g, '');

const edits: readonly Edit[] = [
  // Goroutines.
  ['runtime/proc.go', /^const randomizeScheduler = raceenabled$/m, 'const randomizeScheduler = true'],
  beginning('runtime/lock_js.go', 'handleEvent', 'inputArrived()'),
  beginning(
    'runtime/lock_js.go',
    'beforeIdle',
    'if wakePollers() { return nil, true }; now, pollUntil = withNextPoll(now, pollUntil)',
  ),
  ...['Now', 'Since', 'Until'].map((name) => beginning('time/time.go', name, 'clockPoint()')),
  beginning('runtime/proc.go', 'Gosched', 'waitPoint(false)'),
  beginning('runtime/chan.go', 'chansend', 'SwitchPoint()'),
  beginning('runtime/chan.go', 'chanrecv', 'waitPoint(block)'),
  beginning('runtime/select.go', 'selectgo', 'waitPoint(block)'),
  beginning('sync/mutex.go', '(m *Mutex) Lock', 'lockPoint()'),
  beginning('sync/mutex.go', '(m *Mutex) TryLock', 'lockPoint()'),
  beginning('sync/rwmutex.go', '(rw *RWMutex) RLock', 'lockPoint()'),
  ...renamed(['sync/atomic/doc.go', 'sync/atomic/doc_64.go'], ...atomics),
  ...renamed('sync/atomic/asm.s', ...atomics),

  // Signals.
  ['runtime/os_wasm.go', /^const _NSIG = 0$/m, 'const _NSIG = 65'],
  ...renamed('runtime/os_wasm.go', 'sigenable', 'sigdisable', 'sigignore'),
  ['syscall/syscall_js.go', /^const \(\n\t_ Signal = iota[^)]*\)$/m, lineBreaksOf],
  ['syscall/syscall_js.go', /^var signals = .*$/m, ''],

  // Files, names and the rest of the system.
  ...renamed(
    'syscall/fs_js.go',
    'Open',
    'Close',
    'Ftruncate',
    'Write',
    'Pwrite',
    'Seek',
    'Pipe',
    'Dup',
    'Dup2',
  ),
  ...renamed('syscall/syscall_js.go', 'Sysctl', 'Kill', 'StartProcess', 'Syscall', 'Syscall6'),
  ...renamed('syscall/net_js.go', 'SetsockoptInt'),
  ...renamed('net/lookup_unix.go', 'lookupHost', 'lookupIP'),
  // Programs compare messages with "connection refused", as it is on Linux.
  [
    'syscall/tables_js.go',
    /(?<=^\tE[A-Z\d]+: +")[A-Z](?=[a-z])|I\/O(?= error")/gm,
    (found) => (found === 'I/O' ? 'input/output' : found.toLowerCase()),
  ],
  ['os/pipe_wasm.go', /syscall\.ENOSYS/, 'syscall.Missing("os.Pipe")'],
  ['os/exec/lp_wasm.go', /^import \(/m, '$& "syscall"'],
  beginning('os/exec/lp_wasm.go', 'lookPath', 'syscall.Missing("os/exec")'),
];

/**
 * Adds the changes to an overlay.
 * @param root the `GOROOT` of the toolchain
 * @returns the first file that is not as expected, if any
 */
export function adaptStandardLibrary(overlay: Overlay, root: string): string | undefined {
  const pathOf = (file: string) => join(root, 'src', file);
  for (const [file, ours] of Object.entries(files)) overlay.write(pathOf(file), ownFile(ours));
  for (const file of hidden) overlay.hide(pathOf(file));
  for (const [at, from, to] of edits) {
    const path = [at]
      .flat()
      .map(pathOf)
      .find((candidate) => overlay.read(candidate).search(from) >= 0);
    if (path === undefined) return [at].flat()[0];
    overlay.write(path, overlay.read(path).replace(from, to as string));
  }
  return undefined;
}
