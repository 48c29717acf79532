/** Ends a command as inconclusive, without a report. The message says why, in one line. */
export class CannotTell extends Error {
  override readonly name = 'CannotTell';
}
