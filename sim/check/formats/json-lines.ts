/**
 * JSON lines: either one event per line, in Jepsen's format,
 *
 *     {"process":3,"type":"invoke","f":"write","key":"x","value":7,"time":1234}
 *
 * or one complete operation per line.
 *
 *     {"process":3,"f":"write","key":"x","value":7,"call":1234,"return":5678}
 *
 * Such objects can also be the items of a JSON list, on any lines.
 *
 * `"return":null` means that the outcome is unknown. An operation may have a `value` (the argument) and an `output`
 * (the answer); a query with only a `value` has that as its answer. `"ok":false` is the answer of a conditional
 * operation such as a cas. Other fields are ignored.
 */

import { parseExactly } from './exact-json.ts';
import { Unreadable } from './findings.ts';
import {
  type EventType,
  eventTypes,
  type Format,
  type FormatReader,
  keyText,
  readerByHead,
} from './format.ts';
import { shown } from './jepsen-edn.ts';
import { JsonList } from './json-list.ts';
import { Lines } from './lines.ts';
import { type HistoryRecording, queries, type RecordedEvent, type RecordedOperation } from './recording.ts';
import { withUsualNames } from './transactions.ts';
import { UnnamedProcesses } from './unnamed-processes.ts';

export const jsonLines: Format = {
  name: 'json-lines',
  about: 'events or operations as JSON objects, one per line or in a list',
  example: '{"process":3,"f":"write","key":"x","value":7,"call":1234,"return":5678}',
  looksLike: ({ lines }) => /^\s*\{\s*("|\}|$)/.test(lines[0] ?? '') || isJsonList(lines),
  reader: (recording) =>
    readerByHead(/\S/, (head) => {
      const reader = new JsonLines(recording, firstList.exec(head)?.[1]);
      if (/^\s*\[/.test(head)) return listReader(recording, reader);
      return new Lines((line, number) => reader.line(line, number));
    }),
};

/** Whether a file begins like a JSON list of objects. An EDN vector has no quoted names. */
const isJsonList = (lines: readonly string[]): boolean => /^\s*\[\s*\{\s*"/.test(lines.slice(0, 3).join(' '));

/** The first list of objects inside an object, with its name. */
const firstList = /^\s*\{[^[\]]*"([a-z_]\w*)"\s*:\s*\[\s*\{/i;

function listReader({ findings }: HistoryRecording, reader: JsonLines): FormatReader {
  const list = new JsonList((text, line, column) => reader.line(text, line, column));
  return {
    push: (text) => list.push(text),
    end: () => {
      const line = list.end();
      if (line !== undefined) findings.add(line, 'the list is never closed', 'expected "]" at the end');
    },
  };
}

type Fields = Readonly<Record<string, unknown>>;

/** Functions that cannot answer `false`: with these, `"ok":false` must be a mistake. */
const unconditional: ReadonlySet<string> = new Set([
  'read',
  'get',
  'write',
  'put',
  'delete',
  'append',
  'enqueue',
  'push',
  'txn',
]);

const shapes = { event: 'an event (with "type")', operation: 'an operation (with "call" and "return")' };

class JsonLines {
  readonly #recording: HistoryRecording;
  #shape: keyof typeof shapes | undefined;
  #shapeLine = 0;
  readonly #unnamed = new UnnamedProcesses((line) =>
    this.#recording.findings.add(line, '"process" is missing', 'expected one in every event, or in none'),
  );
  /** Times count from here. It is 0 unless the first one is too large for a number, as nanoseconds since 1970 are. */
  #origin: bigint | undefined;

  /** The name of a list at the beginning of the file that contains the operations if the first line is not one. */
  readonly #list: string | undefined;
  #isFirst = true;
  #isOver = false;

  constructor(recording: HistoryRecording, list: string | undefined) {
    this.#recording = recording;
    this.#list = list;
  }

  /** Reads an object that begins at a line and column. It may go on over several lines. */
  line(text: string, line: number, column = 1): void {
    if (text.trim() === '' || this.#isOver) return;
    const isFirst = this.#isFirst;
    this.#isFirst = false;
    try {
      this.#read(text, line);
    } catch (error) {
      if (!(error instanceof Unreadable)) throw error;
      if (isFirst && this.#list !== undefined) {
        this.#isOver = true;
        const hint = `expected only the list, as "jq .${this.#list}" prints it, or one operation per line`;
        this.#recording.findings.add(line, `this is an object with a list named "${this.#list}"`, hint);
        return;
      }
      const { message, hint } = error;
      const before = text.slice(0, (error.column ?? 1) - 1).split('\n');
      const last = before.at(-1)!.length + (before.length === 1 ? column : 1);
      this.#recording.findings.add(
        line + before.length - 1,
        message,
        hint,
        error.column === undefined ? undefined : last,
      );
    }
  }

  #read(text: string, line: number): void {
    const fields = this.#named(parseObject(text), line);
    const hasTimes = 'call' in fields || 'return' in fields;
    // A line that lacks everything is taken for one of the others, so that the report names what is missing.
    const shape = hasTimes ? 'operation' : 'type' in fields ? 'event' : (this.#shape ?? 'event');
    this.#shape ??= shape;
    this.#shapeLine ||= line;
    if (shape !== this.#shape) {
      const what = `${shapes[shape]} among ${this.#shape}s: line ${this.#shapeLine} is ${shapes[this.#shape]}`;
      throw new Unreadable(what, 'expected all lines to be of the same kind');
    }
    if (fields.process === 'nemesis') this.#recording.skipNemesis();
    else if (shape === 'event') this.#recording.event(parseEvent(this.#timed(fields)), line);
    else this.#recording.operation(parseOperation(this.#timed(fields)), line);
  }

  #timed(fields: Fields): Fields {
    const { call, return: returned, time } = fields;
    const first = call ?? time;
    this.#origin ??= isLongInteger(first) ? BigInt(first) : 0n;
    const origin = this.#origin;
    if (origin === 0n) return fields;
    const since = (at: unknown): unknown =>
      isLongInteger(at) || Number.isSafeInteger(at) ? Number(BigInt(at as string | number) - origin) : at;
    return { ...fields, call: since(call), return: since(returned), time: since(time) };
  }

  /** Transactions may lack a function, and events a process. */
  #named(given: Fields, line: number): Fields {
    const fields = withUsualNames(given);
    // A complete operation may have a `type` too, which is its outcome.
    if (!('call' in fields) || (fields.process ?? undefined) !== undefined)
      return this.#unnamed.named(fields, line);
    return {
      ...fields,
      process: this.#unnamed.named({ f: fields.f, process: fields.process }, line).process,
    };
  }
}

function parseObject(text: string): Fields {
  let value: unknown;
  try {
    value = parseExactly(text);
  } catch (error) {
    throw error instanceof SyntaxError ? syntaxProblem(error, text) : error;
  }
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Fields;
  const what = Array.isArray(value) ? 'a list' : value === null ? 'null' : `a ${typeof value}`;
  throw new Unreadable(`this line is ${what}`, 'expected a JSON object', 1);
}

// Histories have millions of lines, so no temporary objects are created.
function parseEvent(fields: Fields): RecordedEvent {
  const { process, type, f, client, session, key, value, ok, output, time, atUs } = fields;
  assertCommonFields(fields);
  if (!eventTypes.has(type)) {
    throw wrong('type', type, '"invoke", "ok", "fail" or "info" (or "call" and "return")');
  }
  if (time !== undefined && !isTime(time)) throw wrong('time', time, 'a whole number');
  return {
    process: process as number | string,
    client: typeof client === 'string' ? client : undefined,
    session: parseSession(session),
    type: type as EventType,
    f: f as string,
    key: keyText(key),
    value,
    output: ok === false ? false : output,
    time,
    atUs: isTime(atUs) ? atUs : undefined,
  };
}

function parseOperation(fields: Fields): RecordedOperation {
  assertCommonFields(fields);
  const { process, client, session, key, value, ok, call, return: returned, callUs, returnUs } = fields;
  const f = fields.f as string;
  if (!isTime(call)) throw wrong('call', call, 'a whole number');
  if (returned !== null && !isTime(returned)) {
    throw wrong('return', returned, 'a whole number, or null if the outcome is unknown');
  }
  const type = fields.type ?? (returned === null ? 'info' : 'ok');
  if (type === 'invoke' || !eventTypes.has(type)) {
    throw wrong('type', type, '"ok", "fail" or "info", or nothing');
  }
  if (returned !== null && returned < call) {
    const what = `process ${process} returns from ${f} at ${returned}, before its call at ${call}`;
    throw new Unreadable(what, 'expected "return" to be no earlier than "call"');
  }
  if (type === 'ok' && returned === null) {
    const hint = 'expected a whole number as "return", or no "type"';
    throw new Unreadable('this operation is ok but never returned', hint);
  }
  const hasAnswerOnly = type === 'ok' && ok !== false && fields.output === undefined && queries.has(f);
  return {
    process: process as number | string,
    client: typeof client === 'string' ? client : undefined,
    session: parseSession(session),
    f,
    key: keyText(key),
    value: hasAnswerOnly ? undefined : value,
    output: type === 'ok' ? parseAnswer(f, fields) : undefined,
    type: type as RecordedOperation['type'],
    call,
    return: returned,
    callUs: isTime(callUs) ? callUs : undefined,
    returnUs: isTime(callUs) && isTime(returnUs) ? returnUs : undefined,
  };
}

function parseAnswer(f: string, { value, output, ok }: Fields): unknown {
  if (ok === false) return false;
  if (output !== undefined) return output;
  // The value of any other function is its argument, except that a transaction has the answers in it.
  if (queries.has(f)) return value ?? null;
  return typeof value === 'object' ? (value ?? undefined) : ok;
}

/** An unreadable session is an error, since ignoring it could change a verdict. */
function parseSession(session: unknown): number | string | undefined {
  if (session === undefined || session === null) return undefined;
  if (isTime(session) || (typeof session === 'string' && session !== '')) return session;
  throw wrong('session', session, 'a number or a name');
}

function assertCommonFields({ process, f, ok }: Fields): void {
  const isName = typeof process === 'string' && process !== '';
  if (!isName && !(Number.isSafeInteger(process) && (process as number) >= 0)) {
    throw wrong('process', process, 'a non-negative whole number, or a name');
  }
  if (typeof f !== 'string' || f === '') throw wrong('f', f, 'the name of a function, such as "read"');
  if (ok === false && unconditional.has(f)) {
    const hint =
      'only conditional operations (cas, acquire, add …) return false; failed ones have "type":"fail"';
    throw new Unreadable(`${f} has "ok":false`, hint);
  }
}

function wrong(field: string, found: unknown, expected: string): Unreadable {
  const what = found === undefined ? `"${field}" is missing` : `"${field}" is ${shown(found)}`;
  return new Unreadable(what, `expected ${expected}`);
}

const isTime = (value: unknown): value is number => typeof value === 'number' && Number.isFinite(value);

/** Whether a value is a whole number that `parseExactly` returns as a string. */
const isLongInteger = (value: unknown): value is string =>
  typeof value === 'string' && /^\d{16,}$/.test(value);

/** The message of JSON.parse differs between engines; only the position in it is used. */
function syntaxProblem({ message }: SyntaxError, text: string): Unreadable {
  const hint = 'expected a JSON object';
  const at = /position (\d+)/.exec(message)?.[1];
  if (/end of JSON input|^Unterminated/.test(message) || Number(at) >= text.length) {
    return new Unreadable('this line ends in the middle of a JSON value', hint, text.length + 1);
  }
  return new Unreadable('this is not JSON', hint, at === undefined ? undefined : Number(at) + 1);
}
