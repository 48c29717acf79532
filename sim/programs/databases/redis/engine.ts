/** The installed Redis or Valkey. */
import { constants } from 'node:os';
import type { DatabaseSpec } from '../../../engine/scenario/machines/spec.ts';
import { type DatabaseEngine, DatabaseError } from '../engine.ts';
import { findProgram, realInstance, versionText } from '../real/instance.ts';
import { libraryPath, preloadedPath } from '../real/library.ts';

const majorMin = 7;
const install =
  'install it: apt-get install redis-server; or add the folder that contains redis-server or valkey-server to PATH';
const configurationFile = 'redis.conf';

/** The settings that the simulation depends on. All others have the defaults of Redis. */
const required = {
  bind: '0.0.0.0',
  'protected-mode': 'no',
  dir: '.',
  daemonize: 'no',
  logfile: '',
  'syslog-enabled': 'no',
  'io-threads': '1',
  'jemalloc-bg-thread': 'no',
  // Otherwise a child process would block on a pipe to its parent.
  'repl-diskless-sync': 'no',
};

/** @throws DatabaseError it is not installed, or cannot be simulated here */
export function installedRedis(): DatabaseEngine {
  libraryPath();
  const command = findProgram(['redis-server', 'valkey-server']);
  if (command === undefined) throw new DatabaseError('neither Redis nor Valkey is installed', install);
  const [, name = 'Redis', version = '0'] = /^(\w+) .*?v=([\d.]+)/.exec(versionText(command)) ?? [];
  if (Number.parseInt(version, 10) < majorMin) {
    throw new DatabaseError(`${command} is ${name} ${version}; ${majorMin} or later is needed`, install);
  }
  const launch = { command, args: [configurationFile], stopSignal: constants.signals.SIGTERM, censor };
  return {
    title: `${name} ${version}`,
    command,
    emptyImage: () => new Map(),
    instantiate: (image, spec) => realInstance(image, launch, { [configurationFile]: configuration(spec) }),
  };
}

function configuration({ settings, user, password }: DatabaseSpec): string {
  const secret = password === undefined ? undefined : JSON.stringify(password);
  const rule = password === undefined ? 'nopass' : JSON.stringify(`>${password}`);
  const all = {
    ...(secret !== undefined && { requirepass: secret, masterauth: secret }),
    ...(user !== undefined && user !== 'default' && { user: `${user} on ${rule} ~* &* +@all` }),
    ...settings,
    ...required,
  };
  // A scenario may load a module, too.
  return [...Object.entries(all), ['loadmodule', preloadedPath]]
    .map(([name, value]) => `${name} ${value === '' ? '""' : value}\n`)
    .join('');
}

/** The start of a reply to INFO, CLIENT LIST or CLIENT INFO, in RESP2 or RESP3. */
const infoReply = /([$=])(\d+)\r\n(?=(?:txt:)?(?:# [A-Z]\w+\r\n|id=\d+ addr=))/g;
/** Fields of INFO that depend on the real machine, its paths or its allocator, or on the length of such fields. */
const realField =
  /^(os|executable|config_file|total_system_memory\w*|used_memory\w*|allocator_\w+|rss_\w+|mem_(?!allocator)\w+|\w+_cow_(?:size|peak)|total_net_\w+|instantaneous_\w+_kbps|client_recent_max_\w+):.*/gm;
/** The number of bytes sent to a client includes its replies to INFO at their real length. */
const sentBytes = /(?<= tot-net-out=)\d+/g;
/** The line of INFO about `module.c`. */
const simulatorModule = /^module:name=skerry,.*\r\n/m;

/** Removes what a reply shows of the real machine. Clients send INFO whenever they connect. */
export function censor(reply: Buffer): Buffer {
  if (!reply.includes('# ') && !reply.includes(' tot-net-out=')) return reply;
  const text = reply.toString('latin1');
  let result = '';
  let done = 0;
  for (const { 0: header, 1: type, 2: size, index } of text.matchAll(infoReply)) {
    const end = index + header.length + Number(size);
    if (index < done || end > text.length) continue;
    const info = text
      .slice(index + header.length, end)
      .replace(realField, '$1:0')
      .replace(simulatorModule, '')
      .replace(sentBytes, '0');
    result += `${text.slice(done, index)}${type}${info.length}\r\n${info}`;
    done = end;
  }
  return Buffer.from(result + text.slice(done), 'latin1');
}
