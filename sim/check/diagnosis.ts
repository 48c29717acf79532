/** What a simulated run shows about a violation beyond what its check can see. Reports put it into their headline. */

export type ViolationDiagnosis = LostWrite | Panic | HalfOpenWait;

/**
 * The write that a read has missed seems to be gone, and not merely late. No other read has found it since, and one of these is true:
 * every server has crashed in between, another read has missed it once the faults were over, or they had been over for a second.
 */
interface LostWrite {
  readonly type: 'lost-write';
}

/** Between the first success, if any, and the violation, a program has printed a panic of Go or Rust, or the uncaught exception of a thread of Java or Python. It may have kept running. */
interface Panic {
  readonly type: 'panic';
  readonly host: string;
  /** The first such line of its standard error. */
  readonly line: string;
}

/** A stalled client is waiting for a reply on a TCP connection that the other end has forgotten. */
interface HalfOpenWait {
  readonly type: 'half-open';
  readonly host: string;
  readonly peer: string;
}
