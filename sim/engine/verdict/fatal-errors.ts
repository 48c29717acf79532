/** The wording with which reports describe an error that has ended a program. */

/** The name of the error for a process that has exited with an error status, or was ended by a signal. */
export const processEndName = 'process failure';

/** The line with which Go begins to report a panic. */
export const goPanicLine = /^panic: /;
/** The line with which Rust begins to report a panic. */
export const rustPanicLine = /^thread '.*'.* panicked at /;

/** Whether an error is one that nobody is meant to catch. The names of such errors are plain words, as in `panic: …`. */
export const isFatal = (text: string): boolean => /^(panic|fatal error|process failure): /.test(text);

/** What a machine has done with an error, such as `did not catch TypeError: …`. */
export const endingText = (text: string): string =>
  text.startsWith(processEndName)
    ? text.replace(processEndName, 'went down')
    : `${isFatal(text) ? 'crashed with' : 'did not catch'} ${text}`;
