/**
 * Jepsen's histories: EDN maps, one per line or all in one vector or list, tagged or not.
 *
 *     {:process 2, :type :invoke, :f :txn, :value [[:r 1 nil] [:append 2 3]], :time 3296209422, :index 1}
 *
 * The order of the events is that of the file, as for Jepsen's own checkers; `:time` (nanoseconds) is only for
 * messages. Events of the nemesis are skipped.
 */
import { EdnReader, type TextPosition } from './edn.ts';
import { Unreadable } from './findings.ts';
import {
  type EventType,
  eventTypes,
  type Format,
  type FormatOptions,
  type FormatReader,
  keyText,
} from './format.ts';
import type { HistoryRecording, RecordedEvent } from './recording.ts';
import { withUsualNames } from './transactions.ts';
import { UnnamedProcesses } from './unnamed-processes.ts';

export const jepsenEdn: Format = {
  name: 'jepsen',
  about: "Jepsen's history.edn: one map per event, in a vector, in a list, or one per line",
  example: '{:process 0, :type :invoke, :f :read, :value nil, :time 3296209422, :index 1}',
  looksLike: ({ lines }) => /^\s*(\{\s*(:|\}|$)|[[(]|#[a-z_])/i.test(lines[0] ?? '') && !isJson(lines),
  reader: (recording, options) => ednReader(recording, new JepsenEvents(recording, options)),
};

/** JSON lists begin like EDN vectors, but contain other things. */
const isJson = (lines: readonly string[]): boolean => /^\s*\[?\s*[{[]\s*"/.test(lines.slice(0, 3).join(' '));

/** Passes every map in an EDN text to `events`. */
export function ednReader(recording: HistoryRecording, events: JepsenEvents): FormatReader {
  const reader = new EdnReader({
    form: (value, place) => {
      if (typeof value === 'object' && value !== null && !Array.isArray(value)) {
        events.event(value, place);
        return;
      }
      const what = Array.isArray(value) ? 'a list' : JSON.stringify(value).slice(0, 40);
      recording.findings.add(
        place.line,
        `this is ${what}`,
        'expected a map such as {:process 0, …}',
        place.column,
      );
    },
    error: ({ line, column, message, expected }) => recording.findings.add(line, message, expected, column),
  });
  return {
    push: (text) => reader.push(text),
    end: () => {
      reader.end();
      events.end();
    },
  };
}

/** The relevant fields of an event in Jepsen's format. */
export interface JepsenOp {
  readonly process?: unknown;
  readonly type?: unknown;
  readonly f?: unknown;
  readonly key?: unknown;
  readonly value?: unknown;
  readonly time?: unknown;
  readonly error?: unknown;
}

/** Adds events in Jepsen's format to a recording. */
export class JepsenEvents {
  readonly #recording: HistoryRecording;
  readonly #independent: boolean | undefined;
  readonly #withOutcome: (op: JepsenOp, event: RecordedEvent) => RecordedEvent;
  /** The number of invocations, of those whose value could be a key with a value, and the line of the first. */
  #invoked = 0;
  #pairs = 0;
  readonly #unnamed = new UnnamedProcesses((line) =>
    this.#recording.findings.add(line, ':process is missing', 'expected a whole number, or :nemesis', 1),
  );
  #firstLine = 0;

  /** @param withOutcome returns the event with the type that its error implies */
  constructor(
    recording: HistoryRecording,
    { independent }: FormatOptions,
    withOutcome: (op: JepsenOp, event: RecordedEvent) => RecordedEvent = (_, event) => event,
  ) {
    this.#recording = recording;
    this.#independent = independent;
    this.#withOutcome = withOutcome;
  }

  event(given: JepsenOp, place: TextPosition): void {
    this.#recording.findings.guard(place.line, () => {
      const op = this.#unnamed.named(withUsualNames(given), place.line);
      const event = parseEvent(op, place);
      if (event === undefined) this.#recording.skipNemesis();
      else this.#recording.event(this.#withOutcome(op, this.#keyed(event, place)), place.line);
    });
  }

  /** Reports a file in which `[1 2]` may be either a key with a value, or a value. */
  end(): void {
    if (this.#independent !== undefined || this.#invoked === 0 || this.#pairs < this.#invoked) return;
    const what = 'every value is a pair, which may be [key value] of jepsen.independent';
    const hint = 'add --independent if it is, or --no-independent if the pairs are the values';
    this.#recording.findings.add(this.#firstLine, what, hint);
  }

  #keyed(event: RecordedEvent, { line, column }: TextPosition): RecordedEvent {
    const { value, type } = event;
    const isPair = Array.isArray(value) && value.length === 2;
    if (type === 'invoke') {
      this.#invoked++;
      // Two micro-operations of a transaction are a pair as well.
      if (isPair && !Array.isArray(value[0])) this.#pairs++;
      this.#firstLine ||= line;
    }
    if (this.#independent !== true) return event;
    if (isPair) return { ...event, key: keyText(value[0]) ?? 'nil', value: value[1] };
    // A completion without a value has the key of its invocation.
    if (type !== 'invoke' && !Array.isArray(value)) return { ...event, value: undefined };
    const what = `:value is ${value === undefined || value === null ? 'nil' : shown(value)}`;
    throw new Unreadable(what, 'expected [key value], because of --independent', column);
  }
}

/** Undefined for an event of the nemesis, whose process is a name or a negative number. */
function parseEvent(
  { process, type, f, key, value, time }: JepsenOp,
  { column }: TextPosition,
): RecordedEvent | undefined {
  const wrong = (field: string, found: unknown, expected: string): Unreadable => {
    const isMissing = found === undefined || found === null;
    const what = isMissing ? `:${field} is missing` : `:${field} is ${shown(found)}`;
    return new Unreadable(what, `expected ${expected}`, column);
  };
  if (typeof process === 'string' || (process as number) < 0) return undefined;
  if (!Number.isSafeInteger(process)) throw wrong('process', process, 'a whole number, or :nemesis');
  if (!eventTypes.has(type)) throw wrong('type', type, ':invoke, :ok, :fail or :info');
  if (typeof f !== 'string' || f === '') throw wrong('f', f, 'the name of a function, such as :read');
  return {
    process: process as number,
    type: type as EventType,
    f,
    key: keyText(key),
    value,
    atUs: typeof time === 'number' ? Math.floor(time / 1000) : undefined,
  };
}

/** A value as JSON, cut off after 40 characters. */
export function shown(value: unknown): string {
  const text = JSON.stringify(value);
  return text.length <= 40 ? text : `${text.slice(0, 39)}…`;
}
