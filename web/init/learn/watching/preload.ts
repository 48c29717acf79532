/** The script that each Node process of a watched command loads first. Its functions are copied as text and must be self-contained. */
import type { Untyped } from '../../../../sim/sandbox/modules/node-internals.ts';

type Require = (name: string) => Untyped;

/** What a Node process has done so far. Its variables may be private. */
export interface WatchedProcess {
  readonly pid: number;
  /** The Node processes above it. */
  readonly ancestors: readonly number[];
  /** The absolute path of its program, and its arguments. */
  readonly argv: readonly string[];
  readonly execArgv: readonly string[];
  readonly folder: string;
  readonly env: Readonly<Record<string, string>>;
  readonly connected: readonly { readonly host: string; readonly port: number }[];
  readonly startMs: number;
  /** Set once it serves HTTP on a port of its own choice. */
  readonly listened?: { readonly address: string; readonly atMs: number };
  readonly ended?: { readonly status: number; readonly atMs: number };
}

/** A CommonJS module that appends a `WatchedProcess` to `log` for each change. */
export const preloadText = (log: string, isIsolated: boolean): string =>
  `(${observeProcess})(require, ${JSON.stringify(log)});${isIsolated ? `(${resolveLocally})(require);` : ''}`;

function observeProcess(load: Require, log: string): void {
  if (!load('node:worker_threads').isMainThread) return;
  const [{ appendFileSync }, { Server }, { Socket }] = ['fs', 'http', 'net'].map((name) =>
    load(`node:${name}`),
  );
  const [{ pid, env }, { now }] = [process, Date];
  const ancestors = env.SKERRY_ANCESTORS?.split(' ').map(Number) ?? [];
  env.SKERRY_ANCESTORS = [...ancestors, pid].join(' ');
  const connected = new Map<string, object>();
  const facts = { pid, ancestors, folder: process.cwd(), startMs: now() };
  // Logs the current state of the process. `argv` and `env` are read each time, since launchers such as ts-node and loaders such as dotenv
  // change them after this script has run.
  const note = (news = {}) => {
    const latest = {
      argv: process.argv.slice(1),
      execArgv: process.execArgv,
      env,
      connected: [...connected.values()],
    };
    try {
      appendFileSync(log, `${JSON.stringify(Object.assign(facts, latest, news))}\n`);
    } catch {
      // The command is no longer watched.
    }
  };
  setTimeout(note, 1000).unref();
  process.on('exit', (status) => note({ ended: { status, atMs: now() } }));
  const [{ listen }, { connect }] = [Server.prototype, Socket.prototype];
  Server.prototype.listen = function (...args: Untyped[]) {
    if (Number(args[0]?.port ?? args[0]) > 0)
      this.once('listening', () => note({ listened: { address: this.address()?.address, atMs: now() } }));
    return listen.apply(this, args);
  };
  Socket.prototype.connect = function (...args: Untyped[]) {
    const [first, second] = args.flat();
    const { host, port } = first?.port ? first : { port: first, host: second };
    const address = { host: typeof host === 'string' ? host : 'localhost', port: Number(port) };
    const { size } = connected;
    if (address.port > 0 && connected.set(JSON.stringify(address), address).size > size) note();
    return connect.apply(this, args);
  };
}

/** Resolves every host name to localhost, where the throwaway servers listen. The isolation does not depend on this. */
function resolveLocally(load: Require): void {
  const dns = load('node:dns');
  const { isIP } = load('node:net');
  dns.lookup = new Proxy(dns.lookup, {
    apply: (lookup, _, [name, ...rest]) => lookup(isIP(name) ? name : '127.0.0.1', ...rest),
  });
}
