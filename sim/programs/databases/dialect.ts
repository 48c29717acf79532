/** What differs between the kinds of database, whichever engine runs them: their wire protocols and their scripts. */

import type { DatabaseSpec } from '../../engine/scenario/machines/spec.ts';
import type { PushFacts, StatementFacts } from '../../engine/world/events.ts';
import type { Access, AccessOrigin, StatementReadWriteSet } from '../../engine/world/programs/accesses.ts';

export interface Dialect {
  readonly port: number;
  /** How long a typical request takes the server. */
  readonly processingUs: number;
  /**
   * The server's settings for TCP keepalive: the idle time and the interval between keepalive probes in milliseconds, and the
   * number of probes.
   */
  keepAlive(spec: DatabaseSpec): readonly [number | undefined, number, number];
  /** Settings for the server that runs `init`. */
  readonly preparationSettings: Readonly<Record<string, string>>;
  /** The endings of the files that `init` takes from a folder. */
  readonly scriptEnding: string;
  /** Variables that tell a migration program where the database is. */
  environment(name: string, spec: DatabaseSpec): Record<string, string>;
  /** The statements that create the user and the database of a database. They run in a session that names neither. */
  setUp(spec: DatabaseSpec): string[];
  /** @throws ScriptError */
  split(script: string): ScriptStatement[];
  /** Begins a session. The client sends nothing until it gets a request. */
  client(spec: DatabaseSpec, send: (bytes: Uint8Array) => void): Client;
  /** Loads what decoders need to understand statements. */
  load(): Promise<void>;
  /** Follows a connection from its first byte on. */
  decoder(listener: StatementListener): Decoder;
  /** A statement that makes each sequence skip this many numbers. Absent if the database has no sequences. */
  advanceSequences?(count: number): string;
  /** The server's processes that hold or await the lock for which one of them waits. Absent if the database has no locks. */
  blockersOf?(query: (text: string) => unknown, processId: number): number[];
  /** Everything that the database stores, as plain data that is equal for equal contents. */
  contents(query: (text: string, parameters?: readonly unknown[]) => unknown): Record<string, unknown>;
}

export interface DatabaseRequest {
  readonly text: string;
  readonly parameters?: readonly unknown[];
  /** The rows for `COPY … FROM stdin`. */
  readonly input?: string;
}

export interface ScriptStatement extends DatabaseRequest {
  /** The line of the script at which the statement begins, from 1. */
  readonly line: number;
}

export class ScriptError extends Error {
  readonly line: number;
  constructor(message: string, line: number) {
    super(message);
    this.line = line;
  }
}

/** The server has refused a request. `code` is an SQLSTATE, such as `40001`, or the first word of an error of Redis. */
export class QueryError extends Error {
  override readonly name = 'QueryError';
  readonly code: string;
  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

/** Gets a result, or a `QueryError`. */
export type Done = (result: unknown) => void;

/** A minimal client. Requests are answered in order. */
export interface Client {
  request(request: DatabaseRequest, done: Done): void;
  received(bytes: Buffer): void;
  /** Fails the requests that are left. */
  closed(): void;
}

export type Statement = Pick<
  StatementFacts,
  | ('stage' | 'text' | 'parameters' | 'result' | 'isError' | 'values')
  | ('sendsScript' | 'isIneffective' | 'scriptWrites' | 'published' | 'subscribed')
>;

export type Push = Pick<PushFacts, 'kind' | 'channel' | 'text' | 'values'>;

/** Stands for all tables or keys, where it is not known which a statement touches. */
export const anything = '*';

/** What one statement does. The decoder completes it as the replies come. */
export interface Effect {
  readonly origin: AccessOrigin;
  /** Its names do not begin with the machine yet. */
  readonly readWriteSet: StatementReadWriteSet;
  /** As in `RemoteAccess`. */
  readonly summary: string;
  /** As in `RemoteAccess`. */
  readonly parameters?: readonly string[] | undefined;
  /** The keys that it has changed. Only for Redis. */
  changedKeys?: readonly string[];
  /** Whether it has changed rows. Only for servers whose statements overlap. */
  hasChanged?: boolean;
  /** Set if it commits a transaction: whether that has changed something. */
  isCommit?: boolean;
  error?: Access['error'];
  /** As in `RemoteAccess`. */
  missedKey?: Readonly<Record<string, string>>;
}

export interface StatementListener {
  /** Whether somebody reads the texts, parameters and results of statements. Otherwise they may be incomplete. */
  readonly isDetailed: boolean;
  /** Whether somebody reads `Effect.missedKey`. */
  readonly notesMisses?: boolean;
  /** Whether somebody reads `Effect.parameters`. */
  readonly notesParameters?: boolean;
  /**
   * Who has sent the bytes that are being decoded.
   * @param key that of a `Claim`, if they make the server carry out a statement
   */
  originOf(key?: string): AccessOrigin;
  /** @param offset where its reply begins in the stream of the server; absent if it waits, or only concerns the connection */
  report(statement: Statement, effect: Effect, offset?: number): void;
  /** Others can now see the change of a statement that has been reported. */
  committed(effect: Effect): void;
  /**
   * The server sends something that answers no statement. Called only if `isDetailed`.
   * @param end where it ends in the stream of the server
   */
  pushed(push: Push, end: number): void;
  /** The commands by which the scripts of a command have just written. Undefined if the server does not tell. */
  scriptWritesOf(command: readonly Buffer[]): Buffer[][] | undefined;
}

export interface SentStatement {
  readonly statement: Pick<Statement, 'text' | 'parameters'>;
  readonly effect: Effect;
}

export interface SessionState {
  /** What the server calls the connection. */
  readonly processId?: number | undefined;
  readonly isInTransaction: boolean;
  /** Whether the client has asked for notifications, for which it must keep the connection. */
  readonly isListening: boolean;
  /** The first statement that has no result yet. */
  readonly running: SentStatement | undefined;
}

export interface Decoder {
  readonly session: SessionState;
  fromClient(bytes: Uint8Array): void;
  fromServer(bytes: Uint8Array): void;
  /** Called when the server has done what it can for now, so any statement without a result is waiting. */
  settled(): void;
}

const textLengthMax = 1000;
const valueLengthMax = 80;
const cut = (text: string, lengthMax: number) =>
  text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text;

/** A statement on one line. */
export const shownText = (text: string): string => cut(text.trim().replace(/\s+/g, ' '), textLengthMax);

/** A parameter or a value: as text, or in hexadecimal. */
export function shownValue(bytes: Buffer): string {
  const text = bytes.toString('utf8', 0, 4 * valueLengthMax);
  const isBinary = /[^\P{Cc}\t\n\r]|\ufffd(?!$)/u.test(text);
  return cut(
    isBinary ? `\\x${bytes.toString('hex', 0, valueLengthMax)}` : text.replace(/\s+/g, ' '),
    valueLengthMax,
  );
}
