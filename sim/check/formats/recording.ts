/**
 * A history while it is being read. Pairs invocations with their completions, remembers the lines of every operation,
 * and finds impossible events such as a completion without an invocation.
 *
 * A process is sequential. After an operation of unknown outcome it continues as another process, as in Jepsen. If
 * the file lets it keep its number, it gets a new one here, and the old one becomes its name.
 */
import type { Operation } from '../history.ts';
import { HistoryProblems } from './findings.ts';

/** Functions without an argument: a value recorded with them is the answer. */
export const queries: ReadonlySet<string> = new Set([
  'read',
  'get',
  'dequeue',
  'pop',
  'peek',
  'poll',
  'drain',
  'take',
  'generate',
  'size',
]);

/** An event in a file. */
export interface RecordedEvent {
  /** A number, or a name of any kind. */
  readonly process: number | string;
  readonly client?: string;
  readonly session?: number | string | undefined;
  readonly type: 'invoke' | 'ok' | 'fail' | 'info';
  readonly f: string;
  readonly key?: string;
  readonly value?: unknown;
  /** For an `ok` event: the answer, if it is not `value`. */
  readonly output?: unknown;
  readonly time?: number;
  readonly atUs?: number;
}

/** A complete operation in a file. */
export type RecordedOperation = Omit<Operation, 'process'> & { readonly process: number | string };

/** The contents of a file. */
export interface Recorded {
  readonly operations: readonly Operation[];
  /** The lines of each operation, in pairs: that of its call, and that of its return (0 if there is none). */
  readonly lines: Float64Array;
  /** What was left out, described in the singular, with its count. */
  readonly skipped: ReadonlyMap<string, number>;
  readonly findings: HistoryProblems;
}

type Draft = { -readonly [Field in keyof Operation]: Operation[Field] };

/** A process of the file, from one operation of unknown outcome to the next. */
interface Process {
  /** The id of the process. A negative id is replaced by a new one once all ids of the file are known. */
  readonly id: number;
  readonly client: string | undefined;
  /** The index of the operation that the process waits for. */
  pending: number | undefined;
  lastLine: number;
  lastReturn: number;
  /** Whether the last operation of the process had an unknown outcome. */
  isRetired: boolean;
}

const nemesisEvent = 'event of the nemesis';
const sequentialHint = 'a process does one thing at a time: give the other operation its own process';
const textsMax = 1_000_000;

export class HistoryRecording {
  readonly findings = new HistoryProblems();
  readonly #operations: Draft[] = [];
  #lines = new Float64Array(1024);
  readonly #skipped = new Map<string, number>();
  readonly #processes = new Map<number | string, Process>();
  readonly #texts = new Map<string, string>();
  /** The greatest process id of the file, and the last negative one that was assigned here. */
  #idMax = -1;
  #idMin = 0;
  #events = 0;
  #isTimed: boolean | undefined;
  #hasInvocations: boolean | undefined;
  /** Complete operations of a process were not in the order of their calls. */
  #isUnordered = false;

  get operationCount(): number {
    return this.#operations.length;
  }

  /** Counts something that is not part of the history. */
  skip(what: string): void {
    this.#skipped.set(what, (this.#skipped.get(what) ?? 0) + 1);
  }

  /** Counts an event that is not one of a client. */
  skipNemesis(): void {
    this.skip(nemesisEvent);
  }

  /** A file without any event, even of the nemesis, is not a history of its format. */
  refuseEmpty(example: string | undefined): void {
    if (this.findings.count > 0 || this.#operations.length > 0 || this.#skipped.has(nemesisEvent)) return;
    this.findings.add(1, 'there are no operations in it', example && `expected lines such as ${example}`);
  }

  event(event: RecordedEvent, line: number): void {
    const position = this.#position(event, line);
    const process = this.#process(event.process);
    if (event.type === 'invoke') this.#invoke(process, event, position, line);
    else if (this.#isWithoutInvocations(event))
      this.#addCompleted(process, event, event.type, position, line);
    else this.#complete(process, event, event.type, position, line);
  }

  /** Published histories of transactions may consist of completions only. */
  #isWithoutInvocations({ f }: RecordedEvent): boolean {
    this.#hasInvocations ??= f !== 'txn';
    return !this.#hasInvocations;
  }

  /** An operation that began at an unknown time after the last one of its process. */
  #addCompleted(
    process: Process,
    event: RecordedEvent,
    type: Operation['type'],
    position: number,
    line: number,
  ): void {
    const call = Math.max(process.lastReturn, Math.min(-1, position));
    process.pending = this.#add(event, process, call, line).at;
    this.#complete(process, event, type, position, line);
  }

  operation(operation: RecordedOperation, line: number): void {
    const process = this.#process(operation.process);
    const { call, type, output, return: returned, returnUs } = operation;
    if (call < process.lastReturn || process.isRetired) this.#isUnordered = true;
    const { at, draft } = this.#add(operation, process, call, line);
    Object.assign(draft, { type, output, return: returned });
    if (returnUs !== undefined) draft.returnUs = returnUs;
    this.#lines[at * 2 + 1] = returned === null ? 0 : line;
    process.lastLine = line;
    if (type === 'info') process.isRetired = true;
    else process.lastReturn = returned ?? call;
  }

  /** Ends the recording. */
  end(): Recorded {
    if (this.#isUnordered && this.findings.count === 0) this.#separateProcesses();
    for (const operation of this.#operations) {
      if (operation.process < 0) operation.process = this.#idMax - operation.process;
    }
    return {
      operations: this.#operations,
      lines: this.#lines.subarray(0, this.#operations.length * 2),
      skipped: this.#skipped,
      findings: this.findings,
    };
  }

  /** Interns a string, so that equal strings share their memory. */
  #shared(text: string): string {
    const known = this.#texts.get(text);
    if (known !== undefined) return known;
    if (this.#texts.size < textsMax) this.#texts.set(text, text);
    return text;
  }

  #lineOf(operation: number): number {
    return this.#lines[operation * 2] ?? 0;
  }

  #position(event: RecordedEvent, line: number): number {
    const isTimed = event.time !== undefined;
    this.#isTimed ??= isTimed;
    if (this.#isTimed !== isTimed) {
      const what = isTimed
        ? 'has a time, although events before it have none'
        : 'has no time, although other events have one';
      this.findings.add(line, `this event ${what}`, 'expected "time" in every event, or in none');
    }
    return event.time ?? this.#events++;
  }

  #process(name: number | string): Process {
    const known = this.#processes.get(name);
    if (known !== undefined) return known;
    if (typeof name === 'number') this.#idMax = Math.max(this.#idMax, name);
    const process: Process = {
      id: typeof name === 'number' ? name : --this.#idMin,
      client: typeof name === 'number' ? undefined : name,
      pending: undefined,
      lastLine: 0,
      lastReturn: Number.NEGATIVE_INFINITY,
      isRetired: false,
    };
    this.#processes.set(name, process);
    return process;
  }

  #invoke(process: Process, event: RecordedEvent, position: number, line: number): void {
    const who = `process ${event.process}`;
    if (this.#hasInvocations === false) {
      const what = `${who} invokes ${event.f}, although operations before it were never invoked`;
      this.findings.add(line, what, 'expected an invoke for every operation, or for none');
    }
    this.#hasInvocations = true;
    const pending = process.pending === undefined ? undefined : this.#operations[process.pending];
    if (process.pending !== undefined && pending !== undefined) {
      const what =
        `${who} invokes ${event.f} before its ${pending.f} of line ${this.#lineOf(process.pending)} has ` +
        `completed`;
      this.findings.add(line, what, 'expected its completion (ok, fail or info) first');
    } else if (position < process.lastReturn) {
      const before = `before its last return at ${process.lastReturn} (line ${process.lastLine})`;
      this.findings.add(line, `${who} invokes ${event.f} at ${position}, ${before}`, sequentialHint);
    }
    const current = process.isRetired ? this.#successor(event.process, process) : process;
    current.pending = this.#add(event, current, position, line).at;
  }

  /** The process that continues after an operation of unknown outcome. */
  #successor(name: number | string, { lastLine, lastReturn }: Process): Process {
    const process: Process = {
      id: --this.#idMin,
      client: typeof name === 'number' ? `process ${name}` : name,
      pending: undefined,
      lastLine,
      lastReturn,
      isRetired: false,
    };
    this.#processes.set(name, process);
    return process;
  }

  // Histories have millions of operations, so all have the same fields in the same order.
  #add(
    request: RecordedEvent | RecordedOperation,
    process: Process,
    call: number,
    line: number,
  ): { at: number; draft: Draft } {
    const at = this.#operations.length;
    const { key, value } = request;
    const draft: Draft = {
      process: process.id,
      client: request.client ?? process.client,
      f: this.#shared(request.f),
      key: key === undefined ? undefined : this.#shared(key),
      value: value ?? undefined,
      output: undefined,
      type: 'info',
      call,
      return: null,
    };
    if (request.session !== undefined) draft.session = request.session;
    const callUs = 'atUs' in request ? request.atUs : 'callUs' in request ? request.callUs : undefined;
    if (callUs !== undefined) {
      draft.callUs = callUs;
      draft.returnUs = null;
    }
    this.#operations.push(draft);
    if (at * 2 >= this.#lines.length) {
      const longer = new Float64Array(this.#lines.length * 2);
      longer.set(this.#lines);
      this.#lines = longer;
    }
    this.#lines[at * 2] = line;
    return { at, draft };
  }

  #complete(
    process: Process,
    event: RecordedEvent,
    type: Operation['type'],
    position: number,
    line: number,
  ): void {
    const who = `process ${event.process}`;
    const at = process.pending;
    const invoked = at === undefined ? undefined : this.#operations[at];
    if (at === undefined || invoked === undefined) {
      const what =
        process.lastLine === 0
          ? `${who} completes ${event.f} without having invoked it`
          : `${who} completes ${event.f}, but its last operation has already completed in line ${process.lastLine}`;
      this.findings.add(line, what, 'expected an earlier invoke by the same process');
      return;
    }
    process.pending = undefined;
    process.lastLine = line;
    process.lastReturn = position;
    process.isRetired = type === 'info';
    const began = `in line ${this.#lineOf(at)}`;
    if (invoked.f !== event.f) {
      const what = `${who} completes ${event.f}, but had invoked ${invoked.f} ${began}`;
      this.findings.add(line, what, `expected the completion of ${invoked.f}`);
    } else if (event.key !== undefined && event.key !== invoked.key) {
      const was = invoked.key === undefined ? 'without a key' : `with key ${JSON.stringify(invoked.key)}`;
      const what =
        `${who} completes ${event.f} with key ${JSON.stringify(event.key)}, but had invoked it ${was} ` +
        `${began}`;
      this.findings.add(line, what, 'expected the same key');
    } else if (position < invoked.call) {
      const what = `${who} returns from ${event.f} at ${position}, before its call at ${invoked.call} ${began}`;
      this.findings.add(line, what, 'expected a time no earlier than the call');
    }
    invoked.type = type;
    invoked.return = position;
    // To a query, nothing is an answer.
    if (type === 'ok')
      invoked.output = event.output ?? event.value ?? (queries.has(event.f) ? null : undefined);
    if (event.atUs !== undefined) invoked.returnUs = event.atUs;
    this.#lines[at * 2 + 1] = line;
  }

  /**
   * Complete operations may be recorded in any order, so only now it is known which came after one of unknown outcome
   * and belong to another process.
   */
  #separateProcesses(): void {
    const numbered = this.#operations.map((operation, at) => ({ at, operation }));
    for (const operations of Map.groupBy(numbered, ({ operation }) => operation.process).values()) {
      operations.sort((left, right) => left.operation.call - right.operation.call || left.at - right.at);
      let last: { at: number; operation: Draft } | undefined;
      let successor: number | undefined;
      for (const { at, operation } of operations) {
        if (last?.operation.type === 'info') successor = --this.#idMin;
        else if (last !== undefined && operation.call < (last.operation.return ?? 0)) {
          this.#reportOverlap(last.operation, operation, this.#lineOf(last.at), this.#lineOf(at));
        }
        if (successor !== undefined) {
          operation.client ??= `process ${operation.process}`;
          operation.process = successor;
        }
        last = { at, operation };
      }
    }
  }

  #reportOverlap(before: Operation, after: Operation, lineBefore: number, line: number): void {
    const who = after.client ?? `process ${after.process}`;
    const what =
      `${who} calls ${after.f} at ${after.call}, before its ${before.f} of line ${lineBefore} returned at ` +
      `${before.return}`;
    this.findings.add(line, what, sequentialHint);
  }
}
