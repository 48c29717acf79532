/** What the consistency levels mean in this store. */
import { isRegional, type LeaderlessLevel, type Level, offered, readLevelOf, writeLevelOf } from './level.ts';
import type { LeaderlessOptions } from './options.ts';

/** How many replicas the steps of an operation involve. */
export interface Demands {
  readonly reads: Level;
  /** For choosing the timestamp of a write. */
  readonly stamps: Level;
  readonly writes: Level;
  /** Whether a read stores its result on as many replicas as a write before it returns it. */
  readonly writesBack: boolean;
}

const quorums = { reads: 'quorum', stamps: 'quorum', writes: 'quorum' } as const;

/** A count does not say in which regions a result is missing, so that reads cannot write it back. */
const all = (level: Level): Demands => ({ reads: level, stamps: level, writes: level, writesBack: false });

const demands: Readonly<Record<LeaderlessLevel, Demands>> = {
  strong: { ...quorums, writesBack: true },
  quorum: all('quorum'),
  'local-quorum': all('local-quorum'),
  'each-quorum': all('each-quorum'),
  eventual: { ...quorums, reads: 'one', writesBack: false },
  one: all('one'),
};

/** @param level that of an operation; by default, the options decide */
export function demandsOf(options: LeaderlessOptions, level?: LeaderlessLevel): Demands {
  const chosen = level ?? options.consistency;
  if (chosen !== 'custom') return demands[chosen as LeaderlessLevel];
  const [reads, writes] = [readLevelOf(options), writeLevelOf(options)];
  // A count does not say in which regions the result is missing.
  const writesBack = options.writeBack && !isRegional(reads) && !isRegional(writes);
  return { reads, stamps: reads, writes, writesBack };
}

/**
 * The levels that an operation may choose. With wall clocks or sloppy quorums, writes may be lost and reads may miss them, however
 * many replicas answer.
 */
export const offeredTo = ({ timestamps, sloppyQuorum }: LeaderlessOptions): readonly LeaderlessLevel[] =>
  timestamps === 'wall-clock' || sloppyQuorum ? ['one'] : offered;
