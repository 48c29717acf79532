/** Histories whose events have no process, as some of Elle's and elle-cli's: each operation gets a process of its own. */
import { canonical } from '../plain.ts';
import { Unreadable } from './findings.ts';
import { queries } from './recording.ts';

/** The relevant fields of an event. */
interface Fields {
  readonly process?: unknown;
  readonly type?: unknown;
  readonly f?: unknown;
  readonly key?: unknown;
  readonly value?: unknown;
}

interface Pending {
  readonly process: number;
  readonly event: Fields;
  readonly request: string;
  readonly line: number;
}

/** A transaction may always lack its process. Other events may if all of them do, since a single gap is a mistake. */
export class UnnamedProcesses {
  readonly #onMixed: (line: number) => void;
  readonly #pending: Pending[] = [];
  #count = 0;
  #hasNamed = false;
  #firstUnnamedLine: number | undefined;

  /** @param onMixed gets the line of an event that lacked a process, once a later one turns out to have one */
  constructor(onMixed: (line: number) => void) {
    this.#onMixed = onMixed;
  }

  /**
   * The event with a process, if it may lack one.
   * @throws Unreadable it could complete several operations
   */
  named<Given extends Fields>(event: Given, line: number): Given {
    const { process, f } = event;
    if (process !== undefined && process !== null) {
      if (this.#hasNamed || process === 'nemesis') return event;
      this.#hasNamed = true;
      if (this.#firstUnnamedLine !== undefined) this.#onMixed(this.#firstUnnamedLine);
      return event;
    }
    if (f !== 'txn') {
      if (this.#hasNamed || event.type === undefined) return event;
      this.#firstUnnamedLine ??= line;
    }
    return { ...event, process: this.#processOf(event, line) };
  }

  #processOf(event: Fields, line: number): number {
    const isCompletion = event.type !== 'invoke' && event.type !== undefined;
    const invoked = isCompletion ? this.#invocationOf(event) : undefined;
    if (invoked !== undefined) {
      this.#pending.splice(this.#pending.indexOf(invoked), 1);
      return invoked.process;
    }
    const process = this.#count++;
    if (event.type === 'invoke') this.#pending.push({ process, event, request: requestIn(event), line });
    return process;
  }

  #invocationOf(completion: Fields): Pending | undefined {
    const { f, key } = completion;
    const request = requestIn(completion);
    const similar = this.#pending.filter(
      ({ event }) => event.f === f && (key === undefined || canonical(event.key) === canonical(key)),
    );
    const same = similar.filter((pending) => pending.request === request);
    const [first, second] = same.length > 0 ? same : similar;
    if (second === undefined || f === 'txn') return first;
    // A wrong guess would move the beginning of an operation, and could turn a correct history into a violation.
    throw new Unreadable(
      `this event has no process, and could complete the ${f} of line ${first!.line} or that of line ${second.line}`,
      'expected a process in every event, since these operations overlap',
    );
  }
}

/** What an event asks for, without what it has read. */
function requestIn({ f, value = null }: Fields): string {
  if (f !== 'txn') return queries.has(f as string) ? '' : canonical(value);
  if (!Array.isArray(value) || !value.every(Array.isArray)) return '';
  return canonical(value.map(([step, key, argument]) => [step, key, step === 'r' ? null : argument]));
}
