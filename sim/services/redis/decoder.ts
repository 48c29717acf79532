/** Turns the bytes of a Redis connection into commands with their results. */
import { type Decoder, QueryError, type Statement, shownText, shownValue } from '../dialect.ts';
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

interface Pending {
  readonly name: string;
  readonly isOffer: boolean;
  readonly sent: Pick<Statement, 'text' | 'where'>;
  isWaiting?: boolean;
}

export class RedisDecoder implements Decoder {
  readonly #report: (statement: Statement) => void;
  readonly #requests = new Parser();
  readonly #replies = new Parser();
  readonly #pending: Pending[] = [];
  #hasSubscribed = false;
  /** The connection has become a stream of something else: replication, or the output of MONITOR. */
  #isStream = false;

  constructor(report: (statement: Statement) => void) {
    this.#report = report;
  }

  fromClient(bytes: Uint8Array, where: string | undefined): void {
    if (this.#isStream) return;
    for (const { value } of this.#requests.add(bytes)) {
      if (!Array.isArray(value) || value.length === 0) continue;
      const name = String(value[0]).toLowerCase();
      const words = name === 'auth' || name === 'hello' ? [] : value.slice(1).map(word);
      this.#isStream ||= /^(p?sync|monitor)$/.test(name);
      this.#hasSubscribed ||= subscription.test(name);
      const text = shownText([name.toUpperCase(), ...words].join(' '));
      const isOffer = offer.test(`${name} ${words[0]}`);
      this.#pending.push({ name, isOffer, sent: { text, ...(where !== undefined && { where }) } });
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
      const isError = value instanceof QueryError;
      if (command === undefined || (routine.test(command.name) && !isError) || command.isOffer) continue;
      this.#report({
        stage: 'done',
        ...command.sent,
        result: shownText(shown(value)),
        ...(isError && { isError }),
      });
    }
  }

  settled(): void {
    const [first] = this.#pending;
    if (this.#isStream || first === undefined || first.isWaiting === true || routine.test(first.name)) return;
    first.isWaiting = true;
    this.#report({ stage: 'wait', ...first.sent });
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
