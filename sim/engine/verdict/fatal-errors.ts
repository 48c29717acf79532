/** The words for an error that has ended a program. */

/** Whether an error is one that nobody is meant to catch. The names of such errors are plain words, as in `panic: …`. */
export const isFatal = (text: string): boolean => /^(panic|fatal error): /.test(text);

/** What a machine has done with an error, such as `did not catch TypeError: …`. */
export const endingText = (text: string): string =>
  `${isFatal(text) ? 'crashed with' : 'did not catch'} ${text}`;
