/** What a simulated run shows about a violation beyond what its check can see. Reports put it into their headline. */

export type Diagnosis = LostWrite | Panic | HalfOpenWait;

/**
 * The write that a read has missed seems to be gone, and not merely late: no later operation has found it, and either a server has crashed
 * since it was called, or the faults were over when the read was called.
 */
interface LostWrite {
  readonly type: 'lost-write';
}

/** A program has printed a panic of Go or Rust, or the uncaught exception of a thread of Java or Python. It may have kept running. */
interface Panic {
  readonly type: 'panic';
  readonly host: string;
  /** The first such line of its standard error. */
  readonly line: string;
}

/** A machine that a stall concerns is waiting for a reply on a TCP connection that the other end has forgotten. */
interface HalfOpenWait {
  readonly type: 'half-open';
  readonly host: string;
  readonly peer: string;
}
