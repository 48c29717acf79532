/** Reads histories in any format, from pieces of text. */

import type { Operation } from '../history.ts';
import { spelledAsKnown } from '../names/letter-case.ts';
import { withSuggestion } from '../names/nearest.ts';
import { detected, formats, headOf } from './detect.ts';
import type { HistoryProblem } from './findings.ts';
import type { Format, FormatOptions, FormatReader } from './format.ts';
import { jsonLines } from './json-lines.ts';
import { TooLong } from './limits.ts';
import { HistoryRecording, type Recorded } from './recording.ts';

/** Options for `readHistory`. */
export interface ReadOptions extends FormatOptions {
  /** The name of the format. By default, the format is detected from the content. */
  readonly format?: string;
  /** Whether the file is in the folder of a Maelstrom test. */
  readonly isMaelstrom?: boolean;
}

/** A history parsed by `readHistory`. */
export interface RecordedHistory {
  /** The name of the history's format, or `undefined` if it was not recognized. */
  readonly format: string | undefined;
  readonly operations: readonly Operation[];
  /** Counts the entries that were skipped. Each key describes one kind of entry, in the singular. */
  readonly skipped: ReadonlyMap<string, number>;
  /** The first ten problems, sorted by line. Do not pass a history that has problems to a checker. */
  readonly findings: readonly HistoryProblem[];
  /** The total number of problems. */
  readonly findingCount: number;
  /**
   * Maps each of the given operations to the line numbers of its call and its return, starting at 1. The second number is
   * `undefined` if the operation never returned.
   */
  linesOf(
    operations: readonly Operation[],
  ): ReadonlyMap<Operation, readonly [call: number, returned: number | undefined]>;
}

/** The characters from which a format is recognized. */
const headLength = 1 << 16;

/** Reads a history from pieces of text. */
export class HistoryReader {
  readonly #options: ReadOptions;
  readonly #recording = new HistoryRecording();
  #format: Format | undefined;
  #reader: FormatReader | undefined;
  #head = '';
  #isOver = false;
  #endsWithReturn = false;

  /** @throws RangeError if there is no such format */
  constructor(options: ReadOptions = {}) {
    this.#options = options;
    if (options.format === undefined) return;
    const format = formats.get(spelledAsKnown(options.format, formats.keys()));
    if (format === undefined) {
      throw new RangeError(
        `there is no format ${withSuggestion(options.format, formats.keys())}; the formats are ${[...formats.keys()].join(', ')}`,
      );
    }
    this.#begin(format);
  }

  /** Whether to read on; after more than ten mistakes there is no need. */
  get wantsMore(): boolean {
    return !this.#isOver && !this.#recording.findings.isFull;
  }

  /** The number of operations so far. */
  get operationCount(): number {
    return this.#recording.operationCount;
  }

  push(piece: string): void {
    if (!this.wantsMore || piece === '') return;
    const text = this.#withLineFeeds(piece);
    if (this.#reader !== undefined) this.#read(text);
    else {
      this.#head += text;
      if (this.#head.length >= headLength) this.#detect();
    }
  }

  /** @param isWhole false if the text was cut off, so that its last line may be incomplete */
  end(isWhole = true): RecordedHistory {
    if (!isWhole) return historyFrom(this.#recording.end(), this.#format?.name);
    if (this.#reader === undefined && !this.#isOver) this.#detect();
    if (this.wantsMore) this.#reader?.end();
    this.#recording.refuseEmpty(this.#format?.example);
    return historyFrom(this.#recording.end(), this.#format?.name);
  }

  /** The formats only know `\n`. The two characters of a `\r\n` may be in different pieces. */
  #withLineFeeds(piece: string): string {
    const text = this.#endsWithReturn && piece.startsWith('\n') ? piece.slice(1) : piece;
    this.#endsWithReturn = piece.endsWith('\r');
    return text.includes('\r') ? text.replace(/\r\n?/g, '\n') : text;
  }

  #read(text: string): void {
    try {
      this.#reader?.push(text);
    } catch (error) {
      if (!(error instanceof TooLong)) throw error;
      this.#isOver = true;
      this.#recording.findings.add(error.line, error.message, 'expected one operation per line');
    }
  }

  #detect(): void {
    const head = headOf(this.#head, this.#options.isMaelstrom);
    const format = detected(head);
    const text = this.#head;
    this.#head = '';
    if (format !== undefined) {
      this.#begin(format);
      this.#read(text);
      return;
    }
    this.#isOver = true;
    const { findings } = this.#recording;
    const [first] = head.lines;
    if (first === undefined) findings.add(1, 'it is empty', 'expected a history');
    else if (/^\s*\[/.test(first))
      findings.add(1, 'it is a list of something other than operations', examples);
    else findings.add(1, `its format is not recognized: ${start(first)}`, examples);
  }

  #begin(format: Format): void {
    this.#format = format;
    this.#reader = format.reader(this.#recording, this.#options);
  }
}

const examples = `expected lines such as ${jsonLines.example}, or a format that "skerry check --help" lists`;

const start = (line: string): string => JSON.stringify(line.length <= 40 ? line : `${line.slice(0, 39)}…`);

/** Parses the full text of a history file. Problems in the text are reported in the result's `findings`. */
export function readHistory(text: string, options: ReadOptions = {}): RecordedHistory {
  const reader = new HistoryReader(options);
  // A caller's `readFile(path, 'utf8')` leaves a byte-order mark in the text.
  reader.push(text.replace(/^\uFEFF/, ''));
  return reader.end();
}

function historyFrom(
  { operations, lines, skipped, findings }: Recorded,
  format: string | undefined,
): RecordedHistory {
  return {
    format,
    operations,
    skipped,
    findings: [...findings.kept].sort((left, right) => left.line - right.line),
    findingCount: findings.count,
    linesOf(wanted) {
      // Checkers may have copied operations.
      const isSame = (left: Operation, right: Operation): boolean =>
        left.process === right.process && left.call === right.call && left.f === right.f;
      const calls = new Set([...wanted].map(({ call }) => call));
      const found = new Map<Operation, readonly [number, number | undefined]>();
      operations.forEach((operation, at) => {
        if (!calls.has(operation.call)) return;
        for (const candidate of wanted) {
          if (isSame(candidate, operation))
            found.set(candidate, [lines[at * 2] ?? 0, lines[at * 2 + 1] || undefined]);
        }
      });
      return found;
    },
  };
}
