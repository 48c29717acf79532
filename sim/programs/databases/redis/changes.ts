/**
 * Reads and undoes the changes in a Redis server. It keeps a copy of the saved keys, and the server announces each key that is written,
 * as it does for clients with a cache. All keys are read again only after a flush or a restart.
 */
import { isUtf8 } from 'node:buffer';
import type { Change, Store } from '../../../engine/world/programs/store.ts';
import { QueryError } from '../dialect.ts';
import { directAddress, type Server, type ServerConnection } from '../engine.ts';
import { succeeds, type TrackedServer } from '../tracked.ts';
import { encodeCommand, Parser, trackingCommand, type Value } from './wire.ts';

type Command = readonly unknown[];

/** The number of a database, a space, and the bytes of a key as Latin-1. */
type KeyId = string;

interface Entry {
  /** As a `Change` shows it. */
  readonly json: string;
  readonly dump: Buffer;
  /** Set for a stream with consumer groups. The server does not announce their progress, and only the dump shows it. */
  readonly hasGroups: boolean;
  /** By the wall clock; Infinity for never. */
  expiresMs: number;
}

const databaseOf = (id: KeyId): number => Number.parseInt(id, 10);
const keyOf = (id: KeyId): Buffer => Buffer.from(id.slice(id.indexOf(' ') + 1), 'latin1');

/** Bytes that are not UTF-8 are shown in hexadecimal. */
const textOf = (bytes: Buffer): string => (isUtf8(bytes) ? String(bytes) : `\\x${bytes.toString('hex')}`);

function objectOf(flat: Buffer[], parse: (bytes: Buffer) => unknown = textOf): object {
  const pairs = flat.flatMap((name, at) => (at % 2 ? [] : [[textOf(name), parse(flat[at + 1]!)] as const]));
  return Object.fromEntries(pairs.sort(([a], [b]) => (a < b ? -1 : 1)));
}

const scoreOf = (bytes: Buffer) => (bytes.includes('inf') ? String(bytes) : Number(String(bytes)));

/** For each type: what makes data of a reply, the command that gets it, and its arguments after the key. */
const readers: Readonly<Record<string, readonly [(reply: never) => unknown, ...Command]>> = {
  string: [textOf, 'GET'],
  hash: [objectOf, 'HGETALL'],
  list: [(items: Buffer[]) => items.map(textOf), 'LRANGE', 0, -1],
  set: [(members: Buffer[]) => members.map(textOf).sort(), 'SMEMBERS'],
  zset: [(pairs: Buffer[][]) => objectOf(pairs.flat(), scoreOf), 'ZRANGE', 0, -1, 'WITHSCORES'],
  stream: [
    (entries: [Buffer, Buffer[]][]) =>
      entries.map(([id, flat]) => ({ id: String(id), fields: objectOf(flat) })),
    ...['XRANGE', '-', '+'],
  ],
};

export class RedisStore implements Store {
  readonly #server: TrackedServer;
  readonly #saved = new Map<KeyId, Entry>();
  /** How long each saved key that expires had left to live. */
  readonly #lifetimesMs = new Map<KeyId, number>();
  /** What the first state had in place of the keys that were saved later. Undefined until there is one. */
  #first: Map<KeyId, readonly [entry: Entry | undefined, lifetimeMs: number | undefined]> | undefined;
  readonly #withGroups = new Set<KeyId>();
  /** What the keys hold that may differ from the saved ones. */
  readonly #current = new Map<KeyId, Entry | undefined>();
  /** The keys that were written since they were last read, in whichever database. Undefined if any key may have been. */
  #written: Set<string> | undefined;
  readonly #databases = new Set([0]);
  readonly #replies: Value[] = [];
  #connection: ServerConnection | undefined;
  #boot = 0;
  #activity = -1;

  constructor(server: TrackedServer) {
    this.#server = server;
  }

  changes(): Change[] {
    this.#refresh();
    return [...this.#current.keys()].sort().flatMap((id): Change[] => {
      const [before, after] = [this.#saved.get(id), this.#alive(this.#current.get(id))];
      if (after === undefined ? !this.#alive(before) : after.json === before?.json) return [];
      const lifetimeMs = (after ?? before)!.expiresMs - this.#server.wallMs();
      const sides = {
        ...(before && { before: JSON.parse(before.json) }),
        ...(after && { after: JSON.parse(after.json) }),
        ...(Number.isFinite(lifetimeMs) && { lifetimeMs }),
      };
      return [{ store: 'redis', place: `${this.#server.id}/${keyOf(id)}`, ...sides }];
    });
  }

  undo(): boolean {
    return succeeds(() => {
      this.#refresh();
      const lifetimes = [...this.#lifetimesMs];
      const renewed = this.#forKeys(lifetimes.map(([id, ms]) => [id, ['PEXPIRE', keyOf(id), ms]]));
      this.#written?.clear();
      for (const [at, [id, ms]] of lifetimes.entries()) {
        this.#saved.get(id)!.expiresMs = this.#server.wallMs() + ms;
        if (renewed[at] === 0) this.#current.set(id, undefined);
      }
      // These keys are read again, because a blocked client may take what comes back.
      this.#forKeys([...this.#current].flatMap(([id, entry]) => this.#restoring(id, entry)));
      this.#current.clear();
      return this.#server.isPrimary();
    });
  }

  save(): void {
    this.#refresh();
    for (const id of new Set([...this.#current.keys(), ...this.#lifetimesMs.keys()])) {
      const entry = this.#alive((this.#current.has(id) ? this.#current : this.#saved).get(id));
      if (!this.#first?.has(id)) this.#first?.set(id, [this.#saved.get(id), this.#lifetimesMs.get(id)]);
      this.#keep(id, entry, entry && entry.expiresMs - this.#server.wallMs());
    }
    this.#current.clear();
    this.#first ??= new Map();
  }

  reset(): boolean {
    for (const [id, first] of this.#first ?? []) {
      if (!this.#current.has(id)) this.#current.set(id, this.#saved.get(id));
      this.#keep(id, ...first);
    }
    this.#first?.clear();
    return this.undo();
  }

  #keep(id: KeyId, entry: Entry | undefined, lifetimeMs: number | undefined): void {
    for (const index of [this.#saved, this.#lifetimesMs, this.#withGroups]) index.delete(id);
    if (entry === undefined) return;
    this.#saved.set(id, entry);
    if (entry.hasGroups) this.#withGroups.add(id);
    if (Number.isFinite(lifetimeMs)) this.#lifetimesMs.set(id, lifetimeMs!);
  }

  #restoring(id: KeyId, entry: Entry | undefined): [KeyId, Command][] {
    const saved = this.#saved.get(id);
    if (saved === undefined) return entry === undefined ? [] : [[id, ['DEL', keyOf(id)]]];
    if (saved.json === entry?.json && (!saved.hasGroups || saved.dump.equals(entry.dump))) return [];
    return [[id, ['RESTORE', keyOf(id), this.#lifetimesMs.get(id) ?? 0, saved.dump, 'REPLACE']]];
  }

  #alive(entry: Entry | undefined): Entry | undefined {
    return entry !== undefined && entry.expiresMs > this.#server.wallMs() ? entry : undefined;
  }

  /** Brings `#current` up to date. */
  #refresh(): void {
    const { isAvailable, boots, call, spec, activity } = this.#server;
    if (!isAvailable() || this.#connection === undefined || this.#boot !== boots()) {
      call((server) => this.#connect(server));
      this.#send([['HELLO', 3, ...(spec.password === undefined ? [] : ['AUTH', 'default', spec.password])]]);
      this.#send([trackingCommand]);
      this.#boot = boots();
    }
    const grouped = [...this.#current].flatMap(([id, entry]) => (entry?.hasGroups ? [id] : []));
    const unannounced = activity() === this.#activity ? [] : [...this.#withGroups, ...grouped];
    this.#read([...new Set([...this.#writtenIds(), ...unannounced])].sort());
    this.#written = new Set();
    this.#activity = activity();
  }

  #writtenIds(): KeyId[] {
    if (this.#written?.size === 0) return [];
    for (const [, number] of String(this.#send([['INFO', 'keyspace']])).matchAll(/^db(\d+):/gm))
      this.#databases.add(Number(number));
    const allIn = (database: number) =>
      (this.#forKeys([[`${database} `, ['KEYS', '*']]])[0] as Buffer[]).map((key) => key.toString('latin1'));
    const ids = [...this.#databases].flatMap((database) =>
      [...(this.#written ?? allIn(database))].map((key) => `${database} ${key}`),
    );
    return this.#written ? ids : [...ids, ...this.#saved.keys(), ...this.#current.keys()];
  }

  #read(ids: readonly KeyId[]): void {
    const types = this.#forKeys(ids.map((id) => [id, ['TYPE', keyOf(id)]])).map(String);
    const found = ids.flatMap((id, at) => {
      const key = keyOf(id);
      const [parse, name, ...rest] = readers[types[at]!] ?? [textOf, 'DUMP'];
      const groups = types[at] === 'stream' ? [['XINFO', 'GROUPS', key]] : [];
      const commands = [[name, key, ...rest], ['DUMP', key], ['PTTL', key], ...groups];
      return types[at] === 'none' ? [] : [{ id, parse, commands }];
    });
    const replies = this.#forKeys(
      found.flatMap(({ id, commands }) => commands.map((command) => [id, command] as const)),
    ).values();
    for (const id of ids) this.#current.set(id, undefined);
    for (const { id, parse, commands } of found) {
      const [reply, dump, leftMs, groups = []] = commands.map(() => replies.next().value) as [
        never,
        Buffer,
        number,
        Value[]?,
      ];
      this.#current.set(id, {
        json: JSON.stringify({ value: parse(reply), ...(leftMs >= 0 && { expires: true }) }),
        dump: Buffer.from(dump),
        hasGroups: groups.length > 0,
        expiresMs: leftMs < 0 ? Number.POSITIVE_INFINITY : this.#server.wallMs() + leftMs,
      });
    }
  }

  /** Runs each command in the database of its key, all in one round trip. */
  #forKeys(commands: readonly (readonly [KeyId, Command])[]): Value[] {
    const all = commands.flatMap(([id, command], at) =>
      at > 0 && databaseOf(commands[at - 1]![0]) === databaseOf(id)
        ? [command]
        : [['SELECT', databaseOf(id)], command],
    );
    return this.#send(all).filter((_, at) => all[at]![0] !== 'SELECT');
  }

  /** @throws QueryError one of the commands has failed, or has to wait */
  #send(commands: readonly Command[]): Value[] {
    if (commands.length === 0) return [];
    this.#server.call(() => this.#connection?.write(Buffer.concat(commands.map(encodeCommand))));
    const replies = this.#replies.splice(0);
    if (replies.length < commands.length) {
      this.#server.call(() => this.#connection?.reset());
      this.#connection = undefined;
      throw new QueryError('WAIT', 'the command has to wait');
    }
    for (const reply of replies) if (reply instanceof QueryError) throw reply;
    return replies;
  }

  #connect(server: Server): void {
    const parser = new Parser();
    const received = (bytes: Buffer) => {
      if (this.#connection !== connection) return;
      for (const { type, value } of parser.add(bytes)) {
        if (type === '>') this.#noteWritten((value as (Buffer[] | null)[])[1]!);
        else this.#replies.push(value);
      }
    };
    const closed = () => {
      if (this.#connection === connection) this.#connection = undefined;
    };
    let connection: ServerConnection | undefined;
    connection = server.accept({ address: directAddress, port: 1 }, { received, closed });
    this.#connection = connection;
    this.#written = undefined;
    this.#boot = 0;
  }

  /** @param keys null after a flush */
  #noteWritten(keys: readonly Buffer[] | null): void {
    if (keys === null) this.#written = undefined;
    else for (const key of keys) this.#written?.add(key.toString('latin1'));
  }
}
