/** js-redis-server as an embedded Redis. */

import { createRequire } from 'node:module';
import { setImmediate as settled } from 'node:timers/promises';
import { deserialize, serialize } from 'node:v8';
import { directAddress } from '../engine.ts';
import { encodeCommand, trackingCommand } from '../redis/wire.ts';
import type { Adapter, AdapterContext } from './messages.ts';

interface Entry {
  readonly key: Buffer;
  readonly value: unknown;
  readonly expiresAt?: number;
}

interface Database {
  entriesSnapshot(): Entry[];
  get(key: Buffer): unknown;
  set(key: Buffer, value: unknown, options: Pick<Entry, 'expiresAt'>): void;
  /** A flush has no key. */
  subscribe(listener: (mutation: { readonly key?: Buffer }) => void): void;
}

interface State {
  readonly databases: readonly Database[];
  getLuaRuntime(): Promise<Lua>;
  close(): void;
}

interface Lua {
  eval(script: unknown, keys: Buffer[], args: Buffer[], ...rest: unknown[]): unknown;
  runRedisCommand(args: Buffer[]): unknown;
}

interface Transport {
  feed(bytes: Buffer): void;
  write(bytes: Buffer): void;
  close(): void;
  on(event: 'close', listener: () => void): void;
}

/** The part of `js-redis-server/core` that is used. */
interface Package {
  RedisServerState: new (options: object) => State;
  InMemoryConnectionTransport: new () => Transport;
  RedisResult: { create(value: object): unknown };
  t: { variadic(item: unknown): unknown; key(): unknown };
  createRedisCommandExecutor(options?: object): unknown;
  attachSession(transport: Transport, options: object): unknown;
}

const databaseCount = 16;

/** A number as Lua prints it if 14 digits may not have been enough. Redis passes 17 digits to commands. */
const roundedNumber = /^-?(\d(\.\d{1,13})?e\+\d\d|(?=[\d.]{15}$)[1-9]\d*\.\d+)$/;
/** Clients try subcommands of CLIENT, and do without them. */
const missingCommand =
  /^-ERR (?:unknown command '([^']*)'|unknown subcommand '([^']*)'(?!. Try CLIENT)|.*Unknown Redis command called from script|internal server error)/;

const trackingRequest = encodeCommand(trackingCommand);

/** The package lacks DUMP and RESTORE. These do only what undoing changes needs, so programs do not get them. */
function dumpCommands({ t, RedisResult }: Package): object[] {
  const command = (name: string, run: (database: Database, ...args: Buffer[]) => Buffer) => ({
    ...{ name, schema: t.variadic(t.key()), flags: [], keys: () => [] },
    execute: (args: Buffer[], { db }: { db: Database }) =>
      RedisResult.create({ kind: 'bulk-string', value: run(db, ...args) }),
  });
  return [
    command('dump', (database, key) => serialize(database.get(key))),
    command('restore', (database, key, lifetime, dump) => {
      const ms = Number(String(lifetime));
      database.set(key, deserialize(dump), ms === 0 ? {} : { expiresAt: Date.now() + ms });
      return Buffer.from('OK');
    }),
  ];
}

/** Does what `trackingCommand` asks for, which the package lacks too. */
function announceWrites({ databases }: State, transport: Transport): void {
  const push = Buffer.from('>2\r\n+invalidate\r\n');
  for (const database of databases)
    database.subscribe(({ key }) =>
      transport.write(Buffer.concat([push, key ? encodeCommand([key]) : Buffer.from('_\r\n')])),
    );
  transport.write(Buffer.from('+OK\r\n'));
}

export class EmbeddedRedis implements Adapter {
  readonly hasTimers = true;
  readonly #context: AdapterContext;
  readonly #transports = new Map<number, Transport>();
  /** The data that the next server starts with. */
  #saved: Uint8Array;
  #running: { readonly redis: Package; readonly state: State; readonly executor: unknown } | undefined;

  constructor(context: AdapterContext) {
    this.#context = context;
    this.#saved = context.data ?? serialize([]);
  }

  async start(): Promise<void> {
    const { entry, spec } = this.#context;
    // The package keeps counters and its time of start in its module, so each server loads its own copy.
    const require = createRequire(entry);
    Reflect.deleteProperty(require.cache, entry);
    const redis = require(entry) as Package;
    const state = new redis.RedisServerState({ databaseCount, requirepass: spec.password });
    for (const [index, entries] of (deserialize(this.#saved) as Entry[][]).entries()) {
      for (const { key, value, ...options } of entries) state.databases[index]!.set(key, value, options);
    }
    this.#watchNumbers(await state.getLuaRuntime());
    this.#running = { redis, state, executor: redis.createRedisCommandExecutor() };
  }

  accept(connection: number, clientAddress: string): void {
    const { emit, refuse } = this.#context;
    const { redis, state } = this.#running!;
    const isDirect = clientAddress.startsWith(`${directAddress}:`);
    const executor = isDirect
      ? redis.createRedisCommandExecutor({ extraCommands: dumpCommands(redis) })
      : this.#running!.executor;
    const transport = new redis.InMemoryConnectionTransport();
    transport.write = (bytes) => {
      const missing = missingCommand.exec(bytes.toString('latin1', 0, 300));
      if (missing) refuse(`the command ${missing[1] ?? missing[2] ?? 'that was sent last'}`);
      // A view would take the whole of its buffer to the other thread.
      if (this.#transports.has(connection))
        emit({ type: 'received', connection, bytes: new Uint8Array(bytes) });
    };
    const feed = transport.feed.bind(transport);
    transport.feed = (bytes) =>
      isDirect && bytes.equals(trackingRequest) ? announceWrites(state, transport) : feed(bytes);
    transport.on('close', () => {
      if (this.#transports.delete(connection)) emit({ type: 'closed', connection });
    });
    this.#transports.set(connection, transport);
    redis.attachSession(transport, { state, executor, clientAddress });
  }

  async write(connection: number, bytes: Buffer): Promise<void> {
    this.#transports.get(connection)?.feed(bytes);
  }

  async close(connection: number): Promise<void> {
    this.#transports.get(connection)?.close();
  }

  /** A Redis that is killed keeps its writes only if it has a log of them. */
  async stop(isGraceful: boolean): Promise<void> {
    if (this.#running === undefined) return;
    const { state } = this.#running;
    if (isGraceful || this.#context.spec.settings.appendonly === 'yes')
      this.#saved = serialize(state.databases.map((database) => database.entriesSnapshot()));
    for (const transport of [...this.#transports.values()]) transport.close();
    await settled();
    state.close();
    this.#running = undefined;
  }

  async snapshot(): Promise<Uint8Array> {
    return this.#saved;
  }

  /** A text that the script was given is passed on unchanged, whatever it looks like. */
  #watchNumbers(lua: Lua): void {
    const [evaluate, run] = [lua.eval.bind(lua), lua.runRedisCommand.bind(lua)];
    let given: Buffer[] = [];
    lua.eval = (script, keys, args, ...rest) => {
      given = [...keys, ...args];
      return evaluate(script, keys, args, ...rest);
    };
    lua.runRedisCommand = (args) => {
      const isRounded = (arg: Buffer) =>
        arg.length < 24 &&
        roundedNumber.test(arg.toString()) &&
        !given.some((original) => original.equals(arg));
      if (args.some(isRounded)) this.#context.refuse('a number of more than 14 digits in a Lua script');
      return run(args);
    };
  }
}
