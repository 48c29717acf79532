/**
 * An undo restores the stores, but not the memory of programs. The *retention* of a request is the time for which programs still remember
 * it after that, in virtual microseconds.
 */

/** Only a fresh start makes programs forget such a request. A restart of the programs alone would cost nearly as much. */
export const forever = Number.POSITIVE_INFINITY;

/** No time at all, a little more than the two usual lifetimes of a cache, and for ever. */
const retentionsUs = [0, 61_000_000, 361_000_000, forever];

/** The retention to assume once another has turned out to be too short. */
export const longerRetentionUs = (us: number): number => retentionsUs.find((next) => next > us) ?? forever;
