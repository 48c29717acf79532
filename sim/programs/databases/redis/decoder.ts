/** Turns the bytes of a Redis connection into commands with their results. */

import {
  type Decoder,
  type Effect,
  type Push,
  QueryError,
  type SessionState,
  type Statement,
  type StatementListener,
  shownText,
  shownValue,
} from '../dialect.ts';
import { hasChanged, type RedisCommand, readWriteSetOf } from './read-write-set.ts';
import { Parser, type Value } from './wire.ts';

const elementsShown = 8;
/**
 * The commands that clients and replicas send to set up a connection and to keep it alive. They are shown only if they
 * fail.
 */
const routine = /^(auth|client|command|hello|info|ping|replconf)$/;
/** Clients try these whatever the server's version, and ignore a refusal. */
const offer = /^client (setinfo|maint_notifications)$/i;
const subscription = /^[ps]?(un)?subscribe$/;
const mayRunScripts = /^(eval|evalsha|fcall|exec)$/;
const publication = /^s?publish$/i;

interface Pending extends RedisCommand {
  readonly isOffer: boolean;
  readonly text: string;
  /** As the client has sent them. Empty unless they are shown, or may run scripts. */
  readonly words: readonly Buffer[];
  readonly effect: Effect;
  isWaiting?: boolean;
}

export class RedisDecoder implements Decoder {
  readonly #listener: StatementListener;
  readonly #requests = new Parser();
  readonly #replies = new Parser();
  readonly #pending: Pending[] = [];
  /** The commands since MULTI; undefined outside a transaction. */
  #queued: Pending[] | undefined;
  #hasSubscribed = false;
  /** The connection has become a stream of something else: replication, or the output of MONITOR. */
  #isStream = false;

  constructor(listener: StatementListener) {
    this.#listener = listener;
  }

  get session(): SessionState {
    const [first] = this.#pending;
    const running = first && { statement: { text: first.text }, effect: first.effect };
    // MULTI locks nothing.
    return { isInTransaction: false, isListening: this.#hasSubscribed, running };
  }

  fromClient(bytes: Uint8Array): void {
    if (this.#isStream) return;
    for (const { value } of this.#requests.add(bytes)) {
      if (!Array.isArray(value) || value.length === 0) continue;
      const name = String(value[0]).toLowerCase();
      const args = value.slice(1).map(String);
      const isShown = this.#listener.isDetailed && name !== 'auth' && name !== 'hello';
      const words = isShown || mayRunScripts.test(name) ? value.filter((word) => Buffer.isBuffer(word)) : [];
      this.#isStream ||= /^(p?sync|monitor)$/.test(name);
      this.#hasSubscribed ||= subscription.test(name);
      const text = commandText(name, isShown ? words.slice(1) : []);
      const isOffer = offer.test(`${name} ${args[0]}`);
      const readWriteSet = readWriteSetOf({ name, args });
      const effect = {
        origin: this.#listener.originOf(name),
        readWriteSet,
        summary: summaryOf(name, readWriteSet),
        parameters: args,
      };
      this.#pending.push({ name, args, isOffer, text, words, effect });
    }
  }

  fromServer(bytes: Uint8Array): void {
    if (this.#isStream) return;
    for (const { type, value } of this.#replies.add(bytes)) {
      const kind = Array.isArray(value) && (type === '>' || this.#hasSubscribed) ? String(value[0]) : '';
      const isPush = type === '>' || /^[ps]?message$/.test(kind) || subscription.test(kind);
      const push = isPush && this.#listener.isDetailed ? pushOf(kind, value as Value[]) : undefined;
      if (push !== undefined) this.#listener.pushed(push, this.#replies.end);
      // A subscription is confirmed once for each channel.
      if (isPush && kind !== this.#pending[0]?.name) continue;
      const command = this.#pending.shift();
      if (command !== undefined && !command.isOffer) this.#finish(command, value);
    }
  }

  #finish(command: Pending, reply: Value): void {
    const { name, text, effect } = command;
    const listener = this.#listener;
    const carriedOut = this.#carriedOut(command, reply);
    const changes = carriedOut.filter(
      ([done, result]) => done.effect.readWriteSet.writes.length > 0 && hasChanged(done, result),
    );
    const isError = reply instanceof QueryError;
    const isRoutine = routine.test(name);
    if (isRoutine && !isError) return;
    if (isError) effect.error = { code: reply.code, message: reply.message };
    if (name === 'exec') effect.isCommit = changes.length > 0;
    const result = listener.isDetailed ? shownText(shown(reply)) : '';
    const offset = isRoutine ? undefined : this.#replies.offset;
    const ofScripts = listener.scriptWritesOf(command.words);
    effect.changedKeys = [
      ...changes.flatMap(([done]) =>
        ofScripts && mayRunScripts.test(done.name) ? [] : done.effect.readWriteSet.writes,
      ),
      ...(ofScripts ?? []).flatMap(keysWrittenBy),
    ];
    const details = listener.isDetailed
      ? this.#detailsOf(command, carriedOut, changes.length > 0, ofScripts)
      : {};
    listener.report({ stage: 'done', text, result, ...(isError && { isError }), ...details }, effect, offset);
    for (const [change] of changes) listener.committed(change.effect);
  }

  #detailsOf(
    { name, words, effect }: Pending,
    carriedOut: readonly (readonly [Pending, Value])[],
    mayHaveChanged: boolean,
    ofScripts: Buffer[][] | undefined,
  ): Partial<Statement> {
    const succeeded = carriedOut.flatMap(([done, result]) =>
      result instanceof QueryError ? [] : [done.words],
    );
    const published = [...succeeded, ...(ofScripts ?? [])]
      .filter(([first]) => publication.test(String(first)))
      .map(([, channel, message]) => ({ channel: shown(channel ?? null), text: shown(message ?? null) }));
    const scriptWrites = (ofScripts ?? []).map((write) => ({
      text: commandText(String(write[0]), write.slice(1)),
      keys: keysWrittenBy(write),
    }));
    const isWrite = effect.readWriteSet.writes.length > 0 && carriedOut.length > 0;
    return {
      ...(isWrite && (!mayHaveChanged || ofScripts?.length === 0) && { isIneffective: true }),
      ...(/^eval(_ro)?$/.test(name) && { sendsScript: true }),
      ...(scriptWrites.length > 0 && { scriptWrites }),
      ...(published.length > 0 && { published }),
      ...(/^s?subscribe$/.test(name) && { subscribed: words.slice(1).map(shown) }),
    };
  }

  /** The commands that take effect with a reply, each with its result. */
  #carriedOut(command: Pending, reply: Value): (readonly [Pending, Value])[] {
    const { name } = command;
    const queued = this.#queued;
    if (queued === undefined) {
      if (name === 'multi' && !(reply instanceof QueryError)) this.#queued = [];
      return [[command, reply]];
    }
    if (['exec', 'discard', 'reset'].includes(name)) this.#queued = undefined;
    else if (!(reply instanceof QueryError)) queued.push(command);
    return Array.isArray(reply) ? queued.map((done, at) => [done, reply[at]]) : [];
  }

  settled(): void {
    const [first] = this.#pending;
    if (this.#isStream || first === undefined || first.isWaiting === true || routine.test(first.name)) return;
    first.isWaiting = true;
    this.#listener.report({ stage: 'wait', text: first.text }, first.effect);
  }
}

const keysWrittenBy = ([name, ...args]: readonly Buffer[]): readonly string[] =>
  readWriteSetOf({ name: String(name).toLowerCase(), args: args.map(String) }).writes;

/** A client sends the text of a script at first and its hash later, so the number of keys has to tell scripts apart. */
function summaryOf(name: string, { reads, writes }: Effect['readWriteSet']): string {
  const keys = writes.length > 0 ? writes : reads;
  const more = keys.length > 1 ? ` (+${keys.length - 1})` : '';
  return `${name.replace('evalsha', 'eval').toUpperCase()} ${keys[0] ?? ''}${more}`.trim();
}

const commandText = (name: string, args: readonly Value[]): string =>
  shownText([name.toUpperCase(), ...args.map(word)].join(' '));

/** Undefined unless it is a published message, or tells a client to drop keys from its cache. */
function pushOf(kind: string, parts: readonly Value[]): Push | undefined {
  if (!/^([ps]?message|invalidate)$/.test(kind)) return undefined;
  return { kind: 'message', channel: shown(parts.at(-2) ?? null), text: shown(parts.at(-1) ?? null) };
}

function word(value: Value): string {
  const text = shown(value);
  return /^\S+$/.test(text) ? text : `'${text}'`;
}

/** Text with a few other bytes in it, as binary encodings of messages have, is shown as redis-cli shows it. */
function escaped(bytes: Buffer): Buffer {
  const start = bytes.toString('latin1', 0, 100);
  if (start.length < 8 || !shownValue(bytes).startsWith('\\x')) return bytes;
  const others = /[^ -~]/g;
  if (4 * (start.match(others)?.length ?? 0) > start.length) return bytes;
  return Buffer.from(start.replace(others, (byte) => `\\x${Buffer.from(byte, 'latin1').toString('hex')}`));
}

function shown(value: Value): string {
  if (value === null) return 'nil';
  if (value instanceof QueryError) return value.message;
  if (Buffer.isBuffer(value)) return shownValue(escaped(value));
  if (typeof value === 'number') return String(value);
  return `[${[...value.slice(0, elementsShown).map(shown), ...(value.length > elementsShown ? ['…'] : [])].join(', ')}]`;
}
