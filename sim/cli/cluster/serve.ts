/** `skerry cluster serve`: runs one server of a protocol as a real process. */

import type { AnyProgram } from '../../../protocols/host.ts';
import { catalogue } from '../../../scenarios/catalogue.ts';
import { isModulePath, type NamedRole, type OptionValues } from '../../engine/index.ts';
import { locationText } from '../../engine/source-location.ts';
import { fileTrouble, UsageError } from '../../platform/usage-error.ts';
import { whereOf } from '../../sandbox/guards/nondeterminism.ts';
import { FolderInUse } from '../../sweep/real/folder-lock.ts';
import { FolderTaken } from '../../sweep/real/folder-owner.ts';
import { isFatal, ListenError, type Served, serve as start } from '../../sweep/real/serve.ts';
import type { Command, CommandContext, ParsedArgs } from '../command.ts';
import { type ExitCode, exitCodes } from '../exit.ts';
import { jsonOption, protocolOption, serversOption } from '../options.ts';
import { loadSecurity, securityOptions } from './security.ts';
import { jsonLog, readableLog, type ServerLog } from './server-log.ts';
import {
  type Address,
  addressText,
  parseAddress,
  parseOptionValues,
  parseServers,
  protocolNamed,
  roleFor,
} from './servers.ts';

const usage = 'skerry cluster serve raft --id n1 --listen 127.0.0.1:7001 --data data/n1';

export const serve: Command = {
  name: 'cluster serve',
  runsUntilStopped: true,
  takes: '<protocol|./protocol.ts>',
  operands: async () => [...catalogue.protocols.keys()],
  options: {
    id: { value: 'NAME', about: 'The name of this server: n1, n2 …', example: 'n1' },
    listen: {
      value: 'HOST:PORT',
      about: 'The address to listen on. Default: its own address in --servers',
      example: '127.0.0.1:7001',
    },
    servers: serversOption,
    data: { value: 'FOLDER', about: 'The folder in which this server stores its data', example: 'data/n1' },
    set: protocolOption,
    metrics: {
      value: '[HOST:]PORT',
      about: 'Serve Prometheus metrics at http://HOST:PORT/metrics. The host defaults to the one in --listen',
      example: '9100',
    },
    ...securityOptions,
    'tls-mutual': {
      group: 'Security',
      about: 'Require clients and other servers to present a certificate signed by --tls-ca',
    },
    reporter: jsonOption,
  },
  examples: [
    [
      'skerry cluster serve raft --id n1 --servers n1=127.0.0.1:7001,n2=127.0.0.1:7002,n3=127.0.0.1:7003 --data data/n1',
      'one of three servers; start the others with --id n2 and n3',
    ],
    [
      'skerry cluster serve ./my-store.ts --id n1 --listen 127.0.0.1:7001 --data data/n1',
      'a protocol of your own',
    ],
  ],
  details: `Prints a line on standard output once it is listening; the protocol's log goes to standard error. SIGTERM or SIGINT \
shuts it down cleanly, a second one stops it immediately. skerry cluster state shows the state that a server exposes, and skerry \
cluster drive sends it operations. Without a secret and TLS, use a network that you trust.

Exit codes: 0 shut down on request, 1 the protocol's program failed, 64 bad arguments, port taken or folder in use, \
70 internal error, 130 stopped immediately.`,
  run: serveCommand,
};

async function serveCommand(given: ParsedArgs, context: CommandContext): Promise<ExitCode> {
  given.atMost(1);
  const { name, protocol } = await protocolNamed(given.positional[0], usage);
  const id = required(given, 'id', 'specify the name of this server');
  const role = roleFor(protocol, id, '--id');
  const peers = parseServers(protocol, given.list('servers'));
  const listen = listenAddress(given.text('listen'), peers[id]);
  const metrics = metricsAddress(given.text('metrics'), listen);
  const folder = required(given, 'data', "specify a folder for the server's data");
  const options = parseOptionValues(given.list('set'), protocol.options, protocol);
  const log = (given.text('reporter') === 'json' ? jsonLog : readableLog)(id, context.terminal);
  const program = programOf(role, options, name);
  const { secret, tls } = await loadSecurity(given);
  const isMutual = given.flag('tls-mutual');
  if (tls?.cert === undefined && (tls !== undefined || isMutual)) {
    throw new UsageError('a server with TLS needs --tls-cert and --tls-key');
  }
  if (context.signal.aborted) return exitCodes.ok;
  const { rejected, stopWatching } = watchRejections(log);
  const served = await start({
    id,
    protocol,
    role: role.name,
    program,
    options,
    listen,
    peers,
    folder,
    ...(metrics && { metrics }),
    ...(secret && { secret }),
    ...(tls && { tls: { ...tls, isMutual } }),
    onPeerFailed: (peer, reason) => log.event('no connection', { to: peer, reason }),
    onLog: (event, detail) => log.event(event, detail),
    onUncaught: (error, during) => log.uncaught(error, during),
  }).catch((error: unknown) => {
    stopWatching();
    const isMetrics = error instanceof ListenError && error.purpose === 'metrics';
    throw explained(error, isMetrics ? metrics! : listen, folder, isMetrics ? '--metrics' : '--listen');
  });
  const address = addressText({ host: listen.host, port: served.port });
  log.listens(address, { protocol: protocol.name, role: role.name, data: folder });
  return await lifeOf(served, rejected, log, context);
}

/**
 * Reports promises that the program leaves rejected. Like errors in handlers they do not end the server, since a request could
 * cause them. `rejected` resolves on a disk error: the program may rely on data that is not durable.
 */
function watchRejections(log: ServerLog) {
  let report: (error: unknown) => void;
  const rejected = new Promise<string>((resolve) => {
    report = (error) => {
      log.uncaught(error, 'program');
      if (isFatal(error)) resolve('program');
    };
    process.on('unhandledRejection', report);
  });
  return { rejected, stopWatching: () => void process.off('unhandledRejection', report) };
}

/** Waits for a signal to stop, or until the program fails. */
async function lifeOf(
  served: Served,
  rejected: Promise<string>,
  log: ServerLog,
  { signal }: CommandContext,
): Promise<ExitCode> {
  const stopped = new Promise<undefined>((resolve) => {
    signal.addEventListener('abort', () => resolve(undefined), { once: true });
    if (signal.aborted) resolve(undefined);
  });
  const failed = await Promise.race([stopped, served.failed, rejected]);
  await served.stop();
  log.stopped();
  return failed === undefined ? exitCodes.ok : exitCodes.violation;
}

function required(given: ParsedArgs, name: 'id' | 'data', question: string): string {
  const value = given.text(name);
  if (value !== undefined) return value;
  throw new UsageError(`--${name} is missing: ${question}`, `For example: ${usage}`);
}

/** A user's module may throw if it does not accept the options. */
function programOf({ role }: NamedRole, options: OptionValues, name: string): AnyProgram {
  try {
    return role.program(options as never);
  } catch (error) {
    if (!isModulePath(name)) throw error;
    const where = whereOf(error);
    throw new UsageError(
      `${name}: its protocol rejects the options: ${error instanceof Error ? error.message : String(error)}`,
      where && `The error was thrown at ${locationText(where)}.`,
    );
  }
}

function listenAddress(text: string | undefined, ownAddress: string | undefined): Address {
  const what = text === undefined ? '--servers' : '--listen';
  const address = text ?? ownAddress;
  if (address !== undefined) return parseAddress(address, what);
  throw new UsageError(
    '--listen is missing: specify the address to listen on',
    "Pass --listen 127.0.0.1:7001, or include this server's address in --servers.",
  );
}

function metricsAddress(text: string | undefined, listen: Address): Address | undefined {
  if (text === undefined) return undefined;
  return parseAddress(
    /^\d+$/.test(text) ? addressText({ host: listen.host, port: Number(text) }) : text,
    '--metrics',
  );
}

/** Problems with port and files are user errors. */
function explained(error: unknown, listen: Address, folder: string, option: string): unknown {
  const at = addressText(listen);
  if (error instanceof FolderInUse) {
    return new UsageError(
      `${folder} is in use by process ${error.pid}: two servers must not write to the same files`,
      'Stop that process, or choose another folder with --data.',
    );
  }
  if (error instanceof FolderTaken) {
    const { protocol, id } = error.owner;
    return new UsageError(
      `${folder} contains the files of ${id}, a server of ${protocol}`,
      'Choose another folder with --data.',
    );
  }
  if (error instanceof ListenError) {
    switch (error.code) {
      case 'EADDRINUSE':
        return new UsageError(
          `${at} is already in use by another process`,
          `Choose another port with ${option}.`,
        );
      case 'EADDRNOTAVAIL':
      case 'ENOTFOUND':
      case 'EAI_AGAIN':
        return new UsageError(
          `${at} is not an address of this machine (${error.code})`,
          `To listen on all of its addresses: ${option} 0.0.0.0:${listen.port}`,
        );
      case 'EACCES':
        return new UsageError(`cannot listen on ${at}: ports below 1024 need privileges`);
      default:
        return new UsageError(`cannot listen on ${at} (${error.code})`);
    }
  }
  const { code, syscall } = (error ?? {}) as NodeJS.ErrnoException;
  if (code !== undefined && syscall !== undefined) {
    return new UsageError(`the folder ${folder} cannot be used: ${fileTrouble(error)}`);
  }
  return error;
}
