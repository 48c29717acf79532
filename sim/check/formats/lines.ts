import { historyLimits, TooLong } from './limits.ts';

/** Splits the pieces of a text into lines, without their line breaks, and passes each on with its number from 1. */
export class Lines {
  readonly #onLine: (line: string, number: number) => void;
  #rest = '';
  #number = 0;

  constructor(onLine: (line: string, number: number) => void) {
    this.#onLine = onLine;
  }

  push(text: string): void {
    let from = 0;
    for (let end = text.indexOf('\n'); end !== -1; end = text.indexOf('\n', from)) {
      const piece = text.slice(from, end);
      this.#line(this.#rest === '' ? piece : this.#rest + piece);
      this.#rest = '';
      from = end + 1;
    }
    this.#rest += from === 0 ? text : text.slice(from);
    if (this.#rest.length > historyLimits.lineLength) this.end();
  }

  /** Passes on the last line, even if it has no line break. */
  end(): void {
    if (this.#rest !== '') this.#line(this.#rest);
    this.#rest = '';
  }

  #line(line: string): void {
    this.#number++;
    if (line.length > historyLimits.lineLength) throw new TooLong('line', this.#number);
    this.#onLine(line, this.#number);
  }
}
