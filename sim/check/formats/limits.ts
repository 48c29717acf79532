/** The limits of a history file. They keep a file that is something else from filling the memory. */

export const historyLimits = {
  /** The characters of a line, or of an item of a JSON list. */
  lineLength: 1 << 26,
  /** The characters of an operation in EDN. A longer form must have lost its closing bracket. */
  formLength: 1 << 24,
  /** The brackets that are open at once. */
  depth: 200,
} as const;

/** Ends the reading of a history at a line or an item beyond `historyLimits.lineLength`. */
export class TooLong extends Error {
  readonly line: number;

  constructor(what: 'line' | 'item', line: number) {
    super(`this ${what} is longer than ${historyLimits.lineLength} characters`);
    this.line = line;
  }
}
