/** What every report of a violation begins with. */
export interface Headline {
  /** The usual name of the anomaly, with a capital letter: `Stale read`. */
  readonly name: string;
  /** What happened, without a full stop. It only begins with a capital letter if it begins with a name. */
  readonly sentence: string;
}

/** A name as it stands within a sentence: `read skew (G-single)`. */
export const inSentence = (name: string): string => `${name[0]!.toLowerCase()}${name.slice(1)}`;
