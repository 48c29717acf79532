import { availableParallelism, totalmem } from 'node:os';

/** A container may have less than the computer. */
const totalMb = Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY) / 2 ** 20;
const shareMb = totalMb / 2 / availableParallelism();

/** The memory limit of a worker, by what it runs. */
export const memoryMbOf = {
  /** Far more than any run needs. With a higher limit, a protocol that never frees memory would take minutes to fail. */
  protocols: Math.floor(Math.min(1024, totalmem() / 2 ** 21 / availableParallelism())),
  /** At least what Node gives to one process, because one worker holds all processes of a run. */
  programs: Math.floor(Math.max(shareMb, Math.min(4096, totalMb / 2))),
};
