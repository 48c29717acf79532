/** Splits a JSON list into its items, without reading all of it at once. */
import { historyLimits, TooLong } from './limits.ts';

/** @param onItem gets the text of an item, and the line and column (from 1) at which it begins */
type OnItem = (text: string, line: number, column: number) => void;

const [quote, backslash, newline, comma] = [34, 92, 10, 44];
const opening = new Set([91, 123]);
const closing = new Set([93, 125]);
const blank = new Set([32, 9, newline, comma]);

export class JsonList {
  readonly #onItem: OnItem;
  #line = 1;
  #column = 1;
  #depth = 0;
  #isInString = false;
  #isEscaped = false;
  /** The beginning of the current item, and its text from earlier pieces. */
  #begin: { readonly line: number; readonly column: number } | undefined;
  #text = '';

  constructor(onItem: OnItem) {
    this.#onItem = onItem;
  }

  push(piece: string): void {
    let from = 0;
    const finish = (to: number): void => {
      if (this.#begin === undefined) return;
      this.#onItem(this.#text + piece.slice(from, to), this.#begin.line, this.#begin.column);
      this.#begin = undefined;
      this.#text = '';
    };
    for (let at = 0; at < piece.length; at++) {
      const code = piece.charCodeAt(at);
      if (this.#isInString) {
        if (this.#isEscaped) this.#isEscaped = false;
        else if (code === backslash) this.#isEscaped = true;
        else if (code === quote) this.#isInString = false;
      } else {
        const isEnd = this.#depth === 1 && (blank.has(code) || closing.has(code));
        if (isEnd) finish(at);
        else if (this.#depth === 1 && this.#begin === undefined) {
          this.#begin = { line: this.#line, column: this.#column };
          from = at;
        }
        if (code === quote) this.#isInString = true;
        else if (opening.has(code)) this.#depth++;
        else if (closing.has(code)) this.#depth--;
      }
      if (code === newline) {
        this.#line++;
        this.#column = 1;
      } else this.#column++;
    }
    if (this.#begin === undefined) return;
    this.#text += piece.slice(from);
    if (this.#text.length > historyLimits.lineLength) throw new TooLong('item', this.#begin.line);
  }

  /** Ends the text. Returns the line of the item that is incomplete; undefined if the list was closed. */
  end(): number | undefined {
    return this.#depth === 0 ? undefined : (this.#begin?.line ?? this.#line);
  }
}
