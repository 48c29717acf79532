/** The fixed addresses in a managed process. `stub.c` and `stub.h` have some of them too. Programs' mappings lie below all of these. */

/** A page for the arguments of the real system calls that skerry makes. */
export const scratchAt = 0x510000001000;

/** The saved registers of a thread take one slot. */
export const [slotsAt, slotBytes, slotsMax] = [0x510000002000, 4096, 4096];

/** The table of the breakpoints at locks, and the most that it has room for. */
export const [locksAt, locksMax] = [slotsAt + slotsMax * slotBytes, 2 ** 16];

/** The kinds of traps at such a breakpoint: the thread is worth pausing, or the breakpoint has been reached `lockHitsMax` times. */
export const [lockReached, lockIsBusy, lockHitsMax] = [-65, -66, 64];

export const [stackTop, stackBytes] = [0x520000000000, 8 << 20];

/** Where the memory begins that `brk` manages. */
export const heapAt = 0x530000000000;

/** The number of the system call with which `vdso.c` reports a thread that polls the clock. */
export const pollsClock = 184;

/** The processor time after which a thread that makes no system call is stopped. */
export const spinSeconds = 3;
