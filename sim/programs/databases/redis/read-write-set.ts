/** What a command reads and writes, according to the command table of Redis. */
import type { StatementReadWriteSet } from '../../../engine/world/programs/accesses.ts';
import { anything, QueryError } from '../dialect.ts';
import type { Value } from './wire.ts';

const setOf = (names: string) => new Set(names.split(/\s+/));

/** A script is taken to read and write the keys that it declares. */
const scripts = setOf('eval evalsha fcall');
/** What these do and answer does not depend on what was there, unless they have one of the options below. */
const blind = setOf('set setex psetex mset');
const conditions = setOf('nx xx get');
/** These answer 0 exactly if they have changed nothing. */
const counting =
  setOf(`del unlink setnx msetnx hsetnx renamenx hdel sadd srem smove zrem zremrangebyscore zremrangebyrank
  zremrangebylex lrem lpushx rpushx expire pexpire expireat pexpireat persist copy move pfadd xack xdel xtrim`);

let table: typeof import('@ioredis/commands') | undefined;

export async function loadCommands(): Promise<void> {
  table = await import('@ioredis/commands');
}

export interface RedisCommand {
  /** In lower case. */
  readonly name: string;
  readonly args: string[];
}

const optionsOf = ({ name, args }: RedisCommand): string[] =>
  name === 'set' ? args.slice(2).map((option) => option.toLowerCase()) : [];

export function readWriteSetOf(command: RedisCommand): StatementReadWriteSet {
  const { name, args } = command;
  const { exists, getKeyIndexes, hasFlag } = table!;
  if (!exists(name)) return { store: 'redis', reads: [anything], writes: [anything] };
  const isWrite = hasFlag(name, 'write') || scripts.has(name);
  const keys = [...new Set(getKeyIndexes(name, args).flatMap((at) => args[at] ?? []))];
  if (keys.length === 0 && (isWrite || hasFlag(name, 'readonly'))) keys.push(anything);
  const options = optionsOf(command);
  const isBlind = blind.has(name) && !options.some((option) => conditions.has(option));
  const isLease = options.includes('nx') && (options.includes('px') || options.includes('ex'));
  return {
    store: 'redis',
    reads: isBlind ? [] : keys,
    writes: isWrite ? keys : [],
    ...(isLease && { isLease }),
  };
}

/** Whether a command that may write has done so, as far as its reply tells. */
export function hasChanged(command: RedisCommand, reply: Value): boolean {
  const { name } = command;
  const options = optionsOf(command);
  if (reply instanceof QueryError) return false;
  if (scripts.has(name) || name === 'getset') return true;
  if (options.includes('get')) return !options.includes(reply === null ? 'xx' : 'nx');
  if (Array.isArray(reply)) return reply.length > 0;
  return reply !== null && !(reply === 0 && counting.has(name));
}
