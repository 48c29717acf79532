/** What differs between the kinds of service, whichever engine runs them: their wire protocols and their scripts. */
import type { ServiceSpec } from '../scenario/machines/spec.ts';
import type { StatementFacts } from '../world/events.ts';

export interface Dialect {
  readonly port: number;
  /** How long a typical request takes the server. */
  readonly serviceUs: number;
  /**
   * The server's settings for TCP keepalive: the idle time and the interval between probes in milliseconds, and the
   * number of probes.
   */
  keepAlive(spec: ServiceSpec): readonly [number | undefined, number, number];
  /** Settings for the server that runs `init`. */
  readonly preparationSettings: Readonly<Record<string, string>>;
  /** The endings of the files that `init` takes from a folder. */
  readonly scriptEnding: string;
  /** Variables that tell a migration program where the service is. */
  environment(name: string, spec: ServiceSpec): Record<string, string>;
  /** The statements that create the user and the database of a service. They run in a session that names neither. */
  setUp(spec: ServiceSpec): string[];
  /** @throws ScriptError */
  split(script: string): ScriptStatement[];
  /** Begins a session. The client sends nothing until it gets a request. */
  client(spec: ServiceSpec, send: (bytes: Uint8Array) => void): Client;
  /** Follows a connection from its first byte on. */
  decoder(report: StatementListener): Decoder;
  /** A statement that makes each sequence skip this many numbers. Absent if the service has no sequences. */
  advanceSequences?(count: number): string;
  /** Everything that the service stores, as plain data that is equal for equal contents. */
  contents(query: (text: string, parameters?: readonly unknown[]) => unknown): Record<string, unknown>;
}

export interface ServiceRequest {
  readonly text: string;
  readonly parameters?: readonly unknown[];
  /** The rows for `COPY … FROM stdin`. */
  readonly input?: string;
}

export interface ScriptStatement extends ServiceRequest {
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
  request(request: ServiceRequest, done: Done): void;
  received(bytes: Buffer): void;
  /** Fails the requests that are left. */
  closed(): void;
}

export type Statement = Omit<StatementFacts, 'client' | 'connection'>;

/** @param effect whether the statement has changed rows, or has ended a transaction; only for servers whose statements overlap */
export type StatementListener = (statement: Statement, effect?: 'write' | 'commit') => void;

export interface Decoder {
  /** @param where the line of the program that has sent them */
  fromClient(bytes: Uint8Array, where: string | undefined): void;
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
