/** The lines of the user's code that have registered handlers, sent messages and logged events, for the steps of a counterexample. */
import type { SourceLocation } from '../../source-location.ts';

/** Captures the current stack. The function that it returns reads the user's line from it, which takes much longer. */
export type CaptureCaller = () => () => SourceLocation | undefined;

/** By `handlerKey` and `deedKey`. */
export type CodeLineTable = Readonly<Record<string, SourceLocation>>;

export const handlerKey = (host: string, message: string): string => `${host} handles ${message}`;

/** @param name the kind of message that the machine has sent in this event of the loop, or the name of what it has logged */
export const deedKey = (event: number, host: string, name: string): string => `${event} ${host} ${name}`;

/** Of a long run, only the lines of its last deeds are kept. */
const deedsMax = 2000;

export class CodeLines {
  readonly #capture: CaptureCaller;
  readonly #handlers = new Map<string, ReturnType<CaptureCaller>>();
  readonly #deeds: [key: string, read: ReturnType<CaptureCaller>][] = [];
  #deedCount = 0;

  constructor(capture: CaptureCaller) {
    this.#capture = capture;
  }

  noteHandler(host: string, message: string): void {
    this.#handlers.set(handlerKey(host, message), this.#capture());
  }

  noteDeed(event: number, host: string, name: string): void {
    this.#deeds[this.#deedCount++ % deedsMax] = [deedKey(event, host, name), this.#capture()];
  }

  /** Leaves out a deed if several lines have done the same in one turn, since its key does not tell them apart. */
  table(): CodeLineTable {
    const lines = new Map<string, SourceLocation | undefined>();
    for (const [key, read] of [...this.#handlers, ...this.#deeds]) {
      const line = read();
      const other = lines.has(key) ? lines.get(key) : line;
      lines.set(key, other?.file === line?.file && other?.line === line?.line ? line : undefined);
    }
    return Object.fromEntries([...lines].flatMap(([key, line]) => (line === undefined ? [] : [[key, line]])));
  }
}
