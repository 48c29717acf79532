/** A private Postgres and a private Redis, which listen on the loopback interface and keep nothing. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Redis } from 'ioredis';
import { installedPostgres } from '../../../../sim/programs/databases/postgres/engine.ts';
import { findProgram } from '../../../../sim/programs/databases/real/instance.ts';
import { serverAccount } from '../../../../sim/programs/databases/real/temporary.ts';
import type { Row } from '../catalogue/entries.ts';
import { packagesFolder } from '../scenario.ts';
import { UsageError } from '../spec.ts';

export const loopback = '127.0.0.1';

export interface Servers {
  readonly postgresPort: number;
  readonly redisPort: number;
  readonly redis: Redis;
  rows(sql: string): Promise<Row[]>;
  /** Empties both servers, and creates a schema. */
  reset(schema: string): Promise<void>;
  stop(): Promise<void>;
}

interface PostgresClient {
  connect(): Promise<void>;
  query(sql: string): Promise<{ rows: Row[] }>;
  end(): Promise<void>;
}

export const postgresUrl = (port: number): string => `postgres://postgres@${loopback}:${port}/postgres`;

/** Makes a server listen on a free port, and returns that port. */
export async function listen(server: Server): Promise<number> {
  await once(server.listen(0, loopback), 'listening');
  return (server.address() as AddressInfo).port;
}

export async function startServers(): Promise<Servers> {
  const redisProgram = findProgram(['redis-server', 'valkey-server']);
  if (redisProgram === undefined) throw new UsageError('The hammer needs Redis. Install redis-server.');
  const postgresProgram = installedPostgres().command!;
  const account = serverAccount();
  const folder = mkdtempSync(join(tmpdir(), 'skerry-hammer-'));
  if (account.uid !== undefined) chownSync(folder, account.uid, account.gid!);
  const options = { ...account, cwd: folder, env: { LC_ALL: 'C' } };
  const children: ChildProcess[] = [];
  const stopChildren = async () => {
    await Promise.all(children.map((child) => end(child, 'SIGINT')));
    rmSync(folder, { recursive: true, force: true });
  };
  const start = (program: string, args: string[], sign: RegExp) => {
    const child = spawn(program, args, options);
    children.push(child);
    return printed(child, sign);
  };
  try {
    const initdb = join(dirname(postgresProgram), 'initdb');
    execFileSync(initdb, ['-D', 'data', '-U', 'postgres', '-A', 'trust', '-E', 'UTF8', '--no-sync'], options);
    const postgresPort = await freePort();
    const settings = [
      `listen_addresses=${loopback}`,
      'unix_socket_directories=',
      'fsync=off',
      'deadlock_timeout=100ms',
    ];
    const postgresArgs = [
      '-D',
      'data',
      '-p',
      `${postgresPort}`,
      ...settings.flatMap((setting) => ['-c', setting]),
    ];
    await start(postgresProgram, postgresArgs, /ready to accept connections/);
    const redisPort = await freePort();
    await start(
      redisProgram,
      ['--bind', loopback, '--port', `${redisPort}`, '--save', ''],
      /Ready to accept/,
    );
    return await connect(postgresPort, redisPort, stopChildren);
  } catch (error) {
    await stopChildren();
    throw error;
  }
}

async function connect(
  postgresPort: number,
  redisPort: number,
  stopServers: () => Promise<void>,
): Promise<Servers> {
  const { Client } = createRequire(packagesFolder)(join(packagesFolder, 'pg'));
  const postgres: PostgresClient = new Client(postgresUrl(postgresPort));
  await postgres.connect();
  const redis = new Redis(redisPort, loopback);
  return {
    postgresPort,
    redisPort,
    redis,
    rows: async (sql) => (await postgres.query(sql)).rows,
    async reset(schema) {
      // The sessions of a killed service may still hold locks.
      await postgres.query(`select pg_terminate_backend(pid) from pg_stat_activity
        where backend_type = 'client backend' and pid <> pg_backend_pid()`);
      await postgres.query(`drop schema public cascade; create schema public; ${schema}`);
      await redis.flushall();
    },
    async stop() {
      redis.disconnect();
      await postgres.end();
      await stopServers();
    },
  };
}

async function freePort(): Promise<number> {
  const server = createServer();
  const port = await listen(server);
  await once(server.close(), 'close');
  return port;
}

/** Waits until a process prints something that matches. Rejects with its output if it ends first. */
export function printed(child: ChildProcess, sign: RegExp): Promise<RegExpExecArray> {
  return new Promise((resolve, reject) => {
    let output = '';
    let match: RegExpExecArray | null = null;
    const read = (chunk: Buffer) => {
      if (match !== null) return;
      output += chunk;
      match = sign.exec(output);
      if (match !== null) resolve(match);
    };
    child.stdout!.on('data', read);
    child.stderr!.on('data', read);
    child.on('error', reject);
    child.on('close', () => reject(new Error(`${child.spawnargs.join(' ')} has ended early:\n${output}`)));
  });
}

export async function end(child: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  if (child.exitCode === null && child.signalCode === null && child.kill(signal)) await once(child, 'exit');
}
