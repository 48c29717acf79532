/** Colours by meaning. The terminal provides them. Colour is never the only sign. */

type Paint = (text: string) => string;

export interface Palette {
  /** As expected. */
  readonly good: Paint;
  /** A failure. */
  readonly bad: Paint;
  /** Nothing proved either way. */
  readonly caution: Paint;
  /** Should be read first. */
  readonly strong: Paint;
  /** May be skipped. */
  readonly faint: Paint;
  /** A command to type. */
  readonly command: Paint;
}

const same: Paint = (text) => text;

/** For files, pipes and tests. */
export const plainPalette: Palette = {
  good: same,
  bad: same,
  caution: same,
  strong: same,
  faint: same,
  command: same,
};
