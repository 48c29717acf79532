/**
 * The first process in the namespaces of a watched command. The network there has only a loopback interface, and the file system
 * consists of overlays, which discard all writes and do not pass Unix sockets through. The only way out is through the listening
 * sockets that this process hands to skerry.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  copyFileSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createServer, type Server } from 'node:net';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { propertiesOf } from '../../../../sim/check/plain.ts';

export interface SandboxPlan {
  readonly command: string;
  readonly env: NodeJS.ProcessEnv;
  /** The only folder whose changes are kept. */
  readonly folder: string;
  /** The names and ports of the servers that skerry provides. */
  readonly hosts: readonly string[];
  readonly ports: readonly number[];
}

/** `serve` comes with a listener inside the sandbox. */
export type SandboxMessage = { readonly kind: 'serve'; readonly port: number } | { readonly kind: 'started' };

/** Larger files, such as swap files, are not copied into the sandbox, whose root is in memory. */
const copyBytesMax = 2 ** 26;

const [plan] = (await once(process, 'message')) as [SandboxPlan];
const scratch = join(plan.folder, 'scratch');
const root = join(scratch, 'root');
const send = (message: SandboxMessage, listener?: Server) =>
  new Promise((done) => process.send!(message, listener, undefined, done));
const run = (tool: string, args: readonly string[], cwd = '/') =>
  execFileSync(tool, args, { cwd, stdio: 'pipe', env: { PATH: `${process.env.PATH}:/usr/sbin:/sbin` } });

// The kernel ends all other processes of the namespace together with this one.
process.on('disconnect', () => process.exit(1));
try {
  run('ip', ['link', 'set', 'lo', 'up']);
  buildRoot();
  const inside = [`--root=${root}`, `--wd=${process.cwd()}`, 'sh', '-c'];
  run('unshare', [...inside, 'true']);
  for (const port of plan.ports) {
    const listener = createServer().listen(port);
    await once(listener, 'listening');
    await send({ kind: 'serve', port }, listener);
    listener.close();
  }
  await send({ kind: 'started' });
  spawn('unshare', [...inside, plan.command], { env: plan.env, stdio: ['pipe', 1, 1] }).on('exit', (status) =>
    process.exit(status ?? 1),
  );
} catch (error) {
  const { code, path, stderr, message } = propertiesOf(error);
  process.stderr.write(code === 'ENOENT' ? `${path} is missing` : String(stderr ?? message));
  process.exit(1);
}

function buildRoot(): void {
  mkdirSync(scratch);
  run('mount', ['-t', 'tmpfs', 'tmpfs', scratch]);
  const mountPoints = readFileSync('/proc/mounts', 'utf8')
    .split('\n')
    .map((line) => (line.split(' ')[1] ?? '').replaceAll('\\040', ' '))
    .filter((path) => path !== scratch);
  mirror('/', mountPoints);
  // The project gets its own overlay: a failure here must not be silent, and it must be writable whoever owns the folders above.
  if (!mountPoints.some((path) => path.startsWith(`${process.cwd()}/`))) overlay(process.cwd());
  mkdirSync(`${root}/dev/shm`, { recursive: true });
  for (const name of ['null', 'zero', 'random', 'urandom']) bind(`/dev/${name}`);
  for (const [name, target] of Object.entries({ fd: '', stdin: 0, stdout: 1, stderr: 2 }))
    symlinkSync(`/proc/self/fd/${target}`, `${root}/dev/${name}`);
  bind('/proc');
  bind(plan.folder);
  writeFileSync(`${scratch}/hosts`, `127.0.0.1 localhost ${hostname()} ${plan.hosts.join(' ')}\n`);
  bind(`${scratch}/hosts`, '/etc/hosts');
}

/** An overlay cannot span mount points, so the folders above them are rebuilt entry by entry. */
function mirror(path: string, mountPoints: readonly string[]): void {
  if (['/proc', '/sys', '/dev'].includes(path)) return;
  try {
    const stats = lstatSync(path);
    if (stats.isSymbolicLink()) symlinkSync(readlinkSync(path), root + path);
    else if (stats.isFile() && stats.size < copyBytesMax) copyFileSync(path, root + path);
    else if (!stats.isDirectory()) return;
    else if (!mountPoints.some((point) => point.startsWith(join(path, '/')))) overlay(path);
    else {
      mkdirSync(root + path);
      for (const name of readdirSync(path)) mirror(join(path, name), mountPoints);
    }
  } catch {
    // The command does not see what cannot be mirrored.
  }
}

function overlay(path: string): void {
  const layer = join(scratch, String(readdirSync(scratch).length));
  for (const folder of [`${layer}/upper`, `${layer}/work`, root + path])
    mkdirSync(folder, { recursive: true });
  // Mounting through a symlink avoids having to escape the path in the mount options.
  symlinkSync(path, `${layer}/lower`);
  run(
    'mount',
    ['-t', 'overlay', 'overlay', '-o', 'lowerdir=lower,upperdir=upper,workdir=work,userxattr', root + path],
    layer,
  );
}

function bind(source: string, path = source): void {
  if (lstatSync(source).isDirectory()) mkdirSync(root + path, { recursive: true });
  else if (!existsSync(root + path)) writeFileSync(root + path, '');
  run('mount', ['--bind', source, root + path]);
}
