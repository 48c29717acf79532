/** Consistency levels, as in Cassandra: how many replicas must answer. */
import { majority } from '../../building-blocks/quorum.ts';

const counts = ['one', 'quorum', 'all'] as const;
const regional = ['local-quorum', 'each-quorum'] as const;
export const levels = [...counts, ...regional] as const;

/** A number of replicas, or a name for it: one, a majority, or all. */
type Count = (typeof counts)[number] | number;

export type Level = Count | (typeof regional)[number];

export const isRegional = (level: Level): level is (typeof regional)[number] =>
  regional.some((candidate) => candidate === level);

/** Between 1 and the number of replicas. */
export function answersNeeded(level: Count, replicas: number): number {
  switch (level) {
    case 'one':
      return 1;
    case 'quorum':
      return majority(replicas);
    case 'all':
      return replicas;
    default:
      return Math.max(1, Math.min(replicas, level));
  }
}

/** The options that set levels; a number of replicas other than 0 takes precedence over a name. */
interface LevelOptions {
  readonly readLevel: string;
  readonly readReplicas: number;
  readonly writeLevel: string;
  readonly writeReplicas: number;
}

export const readLevelOf = ({ readReplicas, readLevel }: LevelOptions): Level =>
  readReplicas > 0 ? readReplicas : (readLevel as Level);

export const writeLevelOf = ({ writeReplicas, writeLevel }: LevelOptions): Level =>
  writeReplicas > 0 ? writeReplicas : (writeLevel as Level);

/** The levels of the option `consistency`. */
export const offered = ['strong', 'quorum', ...regional, 'eventual', 'one'] as const;

export type LeaderlessLevel = (typeof offered)[number];

/** Whether every read quorum shares a replica with every write quorum: R + W > N (Gifford 1979). */
export const overlap = (reads: number, writes: number, replicas: number): boolean =>
  reads + writes > replicas;

/**
 * So many replicas share a member with every quorum of a read or a write, and with each other. If reads may miss writes anyway, a majority is
 * enough.
 */
export function handoverQuorum(replicas: number, reads: number, writes: number): number {
  const intersecting = overlap(reads, writes, replicas) ? replicas - Math.min(reads, writes) + 1 : 0;
  return Math.max(majority(replicas), intersecting);
}
