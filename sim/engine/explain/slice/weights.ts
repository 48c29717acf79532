/**
 * The weights that decide how far something is from a violation. Before you change a weight or add a rule, read `test/bench/causes/README.md`,
 * which says how to measure the effect.
 */
export const weights = {
  // The lengths of the links between turns and messages.

  /** From a turn to the message that has started it, and on to its sender: no cause is more certain. */
  message: 4,
  /** From a turn to the one that has set its timer, which decided when it happens, but hardly what. */
  timer: 10,
  /** From a turn to what it has sent, and on to its arrival: effects explain less than causes. */
  effect: 14,
  /** From a turn to the last decision of its machine, on which it may or may not depend. */
  memory: 20,
  /** Added for what is about another key or transaction, since that seldom matters for more than the timing. */
  detour: 30,

  // How far something is at most, even if no link leads to it.

  /** What a violation makes no sense without, such as the source of a wrong value or the state of a stalled server, ranks with its direct causes. */
  essential: 4,
  /** What is seldom harmless, such as the last write of a wrong value or a packet that a needed fault has hit, must not lose against routine. */
  suspect: 8,
  /** What shares an identifier or a value with the violation is usually a part of its story. */
  related: 16,
  /** What only shares its key, or is merely rare, is worth the room that the causes leave. */
  background: 26,

  // What is added to a distance.

  /** For each doubling of how often something happens, or of the time since: bugs are in paths that seldom run, and mostly show soon. */
  perDoubling: 6,
  /** For a fact or a change of state, which is written for checks, and tells people less than a log event. */
  detail: 8,
  /** For what a reader can guess from the other steps, such as a timeout after a lost request, or one more heartbeat. */
  obvious: 22,
} as const;

/** What is added for one of `count` things of a kind. */
export const commonness = (count: number): number => Math.round(weights.perDoubling * Math.log2(count));
