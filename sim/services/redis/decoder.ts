/** Turns the bytes of a Redis connection into commands with their results. */

import {
  type Decoder,
  type Effect,
  QueryError,
  type SessionState,
  type StatementListener,
  shownText,
  shownValue,
} from '../dialect.ts';
import { footprintOf, hasChanged, type RedisCommand } from './footprint.ts';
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

interface Pending extends RedisCommand {
  readonly isOffer: boolean;
  readonly text: string;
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
      const words = isShown ? value.slice(1).map(word) : [];
      this.#isStream ||= /^(p?sync|monitor)$/.test(name);
      this.#hasSubscribed ||= subscription.test(name);
      const text = shownText([name.toUpperCase(), ...words].join(' '));
      const isOffer = offer.test(`${name} ${args[0]}`);
      const effect = { origin: this.#listener.originOf(name), footprint: footprintOf({ name, args }) };
      this.#pending.push({ name, args, isOffer, text, effect });
    }
  }

  fromServer(bytes: Uint8Array): void {
    if (this.#isStream) return;
    for (const { type, value } of this.#replies.add(bytes)) {
      const kind = Array.isArray(value) && (type === '>' || this.#hasSubscribed) ? String(value[0]) : '';
      const isPush = type === '>' || /^[ps]?message$/.test(kind) || subscription.test(kind);
      // A subscription is confirmed once for each channel.
      if (isPush && kind !== this.#pending[0]?.name) continue;
      const command = this.#pending.shift();
      if (command !== undefined && !command.isOffer) this.#finish(command, value);
    }
  }

  #finish(command: Pending, reply: Value): void {
    const { name, text, effect } = command;
    const listener = this.#listener;
    const changes = this.#carriedOut(command, reply).filter(
      ([done, result]) => done.effect.footprint.writes.length > 0 && hasChanged(done, result),
    );
    const isError = reply instanceof QueryError;
    const isRoutine = routine.test(name);
    if (isRoutine && !isError) return;
    if (isError) effect.error = { code: reply.code, message: reply.message };
    if (name === 'exec') effect.isCommit = changes.length > 0;
    const result = listener.isDetailed ? shownText(shown(reply)) : '';
    const offset = isRoutine ? undefined : this.#replies.offset;
    listener.report({ stage: 'done', text, result, ...(isError && { isError }) }, effect, offset);
    for (const [change] of changes) listener.committed(change.effect);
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

function word(value: Value): string {
  const text = shown(value);
  return /^\S+$/.test(text) ? text : `'${text}'`;
}

function shown(value: Value): string {
  if (value === null) return 'nil';
  if (value instanceof QueryError) return value.message;
  if (Buffer.isBuffer(value)) return shownValue(value);
  if (typeof value === 'number') return String(value);
  return `[${[...value.slice(0, elementsShown).map(shown), ...(value.length > elementsShown ? ['…'] : [])].join(', ')}]`;
}
