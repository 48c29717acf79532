/**
 * An undo restores the stores, but not the memory of programs. The *retention* of a request is the time for which programs still remember
 * it after that, in virtual microseconds.
 */

/**
 * The retention of a request that programs only forget when the whole system starts afresh. Restarting just the programs would cost nearly
 * as much.
 */
export const forever = Number.POSITIVE_INFINITY;

/** The retentions to try, in order: none, a little over the two usual cache lifetimes, and forever. */
const retentionsUs = [0, 61_000_000, 361_000_000, forever];

/** The retention to assume once another has turned out to be too short. */
export const longerRetentionUs = (us: number): number => retentionsUs.find((next) => next > us) ?? forever;
