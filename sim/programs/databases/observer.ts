/** Reports the statements of one connection: as accesses, and in the trace. */
import type { Access, AccessOrigin } from '../../engine/world/programs/accesses.ts';
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import type { StreamSocket } from '../../engine/world/sockets/api.ts';
import type { World } from '../../engine/world/world.ts';
import type {
  Decoder,
  Dialect,
  Effect,
  Push,
  SentStatement,
  SessionState,
  Statement,
  StatementListener,
} from './dialect.ts';
import type { ServerNotes } from './notes.ts';
import { Origins } from './origin.ts';

export interface ObservedServer {
  readonly host: ProcessHost;
  readonly world: World;
  readonly dialect: Dialect;
  /** When a statement last wrote or committed, and when logical replication last sent a change. Kept only in recorded runs. */
  readonly lastChange: { atUs: number; replicatedUs: number };
  readonly notes: ServerNotes;
}

export class ConnectionObserver implements StatementListener {
  readonly isDetailed: boolean;
  readonly socket: StreamSocket;
  readonly client: string;
  readonly number: number;
  /** The last statement that was carried out. */
  last: SentStatement | undefined;
  readonly #server: ObservedServer;
  readonly #origins: Origins;
  readonly #decoder: Decoder;
  readonly #accesses = new WeakMap<Effect, Access>();
  /** What is done waits here until all that the server has sent with it is decoded, because that may commit it. */
  readonly #done: { readonly access: Access; readonly offset: number }[] = [];
  /** When the running statement began. Undefined once it has been reported as waiting, which shows the overlap by itself. */
  #startUs: number | undefined;
  #isCutOff = false;

  constructor(server: ObservedServer, socket: StreamSocket, client: string, number: number) {
    this.isDetailed = server.world.observers.isTraced;
    this.#server = server;
    this.socket = socket;
    this.client = client;
    this.number = number;
    this.#origins = new Origins(socket.peerNotes.writes, { task: server.world.programs.accesses.background });
    this.#decoder = server.dialect.decoder(this);
  }

  get notesParameters(): boolean {
    return this.#server.world.programs.accesses.notesParameters;
  }

  get notesMisses(): boolean {
    return this.#server.world.programs.accesses.notesMisses;
  }

  get session(): SessionState {
    return this.#decoder.session;
  }

  /** The first statement whose result the client lacks. Only for the end of a run, because it decodes what has not arrived. */
  unanswered(): SentStatement | undefined {
    for (const bytes of this.#origins.missing()) this.fromClient(bytes);
    return this.session.running ?? (this.socket.isSending ? this.last : undefined);
  }

  /** Like `fromClient`, but a driver may reset the connection first. Returns false if the server must then not get the bytes. */
  admits(bytes: Uint8Array): boolean {
    const { host, world } = this.#server;
    const { listener } = world.programs.attempts;
    const isFirst = listener !== undefined && this.session.running === undefined;
    this.fromClient(bytes);
    const summary = isFirst && this.#decoder.session.running?.effect.summary;
    const disconnect = () => {
      this.#isCutOff = true;
      this.socket.resultAt().disconnect!();
    };
    if (summary) listener!.attempted({ host: this.client, server: host.id, summary }, { disconnect });
    return !this.#isCutOff;
  }

  fromClient(bytes: Uint8Array): void {
    this.#startUs = this.#server.world.nowUs;
    for (const part of this.#origins.split(bytes)) this.#decoder.fromClient(part);
  }

  /** Must be called before the bytes are written to the socket. */
  fromServer(bytes: Uint8Array): void {
    this.#decoder.fromServer(bytes);
    for (const { access, offset } of this.#done.splice(0))
      this.#server.world.programs.accesses.add(access, this.socket.resultAt(offset));
  }

  settled(): void {
    if (this.isDetailed) this.#decoder.settled();
  }

  originOf(key?: string): AccessOrigin {
    return this.#origins.take(key);
  }

  report(statement: Statement, effect: Effect, offset?: number): void {
    const { host, world } = this.#server;
    const { origin, readWriteSet, summary, isCommit, error } = effect;
    const changed = effect.changedKeys ?? (effect.hasChanged ? readWriteSet.writes : []);
    const named = (name: string) => `${host.id}/${name}`;
    const access: Access = {
      task: world.programs.accesses.taskOf(origin.task, this.client),
      host: this.client,
      store: readWriteSet.store,
      syntax: readWriteSet.syntax,
      reads: readWriteSet.reads.map(named),
      writes: readWriteSet.writes.map(named),
      atUs: world.nowUs,
      committedUs: undefined,
      isCommit,
      error,
      remote: {
        server: host.id,
        summary,
        parameters: this.notesParameters ? effect.parameters : undefined,
        changed: changed.map(named),
        missedKey: effect.missedKey,
        callers: world.programs.accesses.notesCallers ? origin.callers : undefined,
      },
    };
    if (this.isDetailed) this.#trace(statement, effect, access);
    if (offset === undefined) return;
    this.last = { statement, effect };
    this.#accesses.set(effect, access);
    this.#done.push({ access, offset });
  }

  committed(effect: Effect): void {
    const access = this.#accesses.get(effect);
    if (access !== undefined) access.committedUs = this.#server.world.nowUs;
  }

  pushed(push: Push, end: number): void {
    const { host, world, lastChange } = this.#server;
    const { client, number: connection } = this;
    const facts = { service: host.id, client, connection, offset: end, sentUs: world.nowUs, ...push };
    if (push.kind === 'change') lastChange.replicatedUs = world.nowUs;
    world.programs.traceInStore('push', host.id, { stage: 'sent', ...facts });
    const receiver = world.machines[this.socket.to]!.id;
    this.socket.whenPeerReads(end, () =>
      world.programs.traceInStore('push', receiver, { stage: 'received', ...facts }),
    );
  }

  scriptWritesOf(command: readonly Buffer[]): Buffer[][] | undefined {
    return this.#server.notes.takeScriptWrites(command);
  }

  #trace(statement: Statement, { origin, isCommit, hasChanged, readWriteSet }: Effect, access: Access): void {
    const { task, reads, writes, error } = access;
    const { store, syntax, isLease } = readWriteSet;
    const { host, world, lastChange } = this.#server;
    const startUs = this.#startUs;
    const isDone = statement.stage === 'done';
    const { atUs: changedUs, replicatedUs } = lastChange;
    const followsReplication = (isCommit ?? hasChanged) === true && replicatedUs < world.nowUs;
    const overlapUs = Math.max(isCommit === undefined ? changedUs : 0, followsReplication ? replicatedUs : 0);
    const overlaps = isDone && startUs !== undefined && overlapUs > startUs;
    world.programs.traceStatement(host.id, {
      client: this.client,
      connection: this.number,
      ...statement,
      task,
      callers: origin.callers?.(),
      ...{ store, syntax, reads, writes, ...(isLease && { isLease }) },
      ...(error && { errorCode: error.code }),
      ...(overlaps && { overlapsFromUs: startUs }),
    });
    if (hasChanged || isCommit) lastChange.atUs = world.nowUs;
    this.#startUs = isDone ? world.nowUs : undefined;
  }
}
