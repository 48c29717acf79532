/** What the leaderless store guarantees, which depends mostly on whether its quorums overlap. */

import {
  asDuration,
  type Guarantees,
  limitations,
  type OptionConflict,
  type RoleCounts,
  tooManyCopies,
} from '../../guarantees.ts';
import { settled } from '../../options.ts';
import { lastWriteMayLose, siblingGuarantees } from '../conflicts/guarantees.ts';
import { demandsOf } from './consistency.ts';
import { answersNeeded, isRegional, type Level, overlap } from './level.ts';
import { type LeaderlessOptions, leaderlessOptions } from './options.ts';

const majorityChecks = ['quorums-intersect', 'majorities-store', 'takeover-complete'];

export function leaderlessGuarantees(given: LeaderlessOptions): Guarantees {
  const options = settled(given, leaderlessOptions);
  const { conflict, antiEntropy, antiEntropyInterval, timestamps } = options;
  const settle = asDuration(15 * antiEntropyInterval);
  const { reads, stamps, writes, writesBack } = demandsOf(options);
  if (conflict === 'siblings') return siblingGuarantees(seesWrites(reads, options) ? '0s' : settle);
  const operations = ['get', 'put', 'delete'];
  const rest = [
    ...(conflict === 'last-write-wins' ? ['stored-never-goes-back'] : []),
    'values-kept',
    'progress',
  ];
  // A write only replaces the earlier ones for certain if it has read their timestamps.
  const isOrdered = conflict === 'last-write-wins' && timestamps === 'logical' && seesWrites(stamps, options);
  if (isOrdered && seesWrites(reads, options))
    return writesBack
      ? {
          operations,
          checks: [
            'linearizable',
            ...(reads === 'quorum' && writes === 'quorum' ? majorityChecks : []),
            ...rest,
          ],
          notGuaranteed: limitations.lostDisks,
        }
      : { operations, checks: ['bounded-staleness', ...rest], notGuaranteed: limitations.staleReads };
  // If the first write wins, a later one never shows, which `convergence` would take for a replica that is stuck.
  const agreement = conflict === 'first-write-wins' ? 'replicas-agree' : 'convergence';
  return {
    ...(conflict === 'first-write-wins' && { workload: { type: 'kv', final: 'writes' } }),
    operations,
    checks: [
      ...(antiEntropy ? [{ [agreement]: { settle } }] : []),
      ...(antiEntropy && isOrdered ? ['fresh-at-rest'] : []),
      ...rest,
    ],
    notGuaranteed: {
      'that a read returns the latest write': 'checks: [linearizable]',
      ...(!isOrdered && lastWriteMayLose),
    },
  };
}

/** Whether the replicas that answer at this level always include one that has stored the latest write. */
function seesWrites(level: Level, options: LeaderlessOptions): boolean {
  const { replicas, regions, sloppyQuorum } = options;
  const { writes } = demandsOf(options);
  if (sloppyQuorum) return false;
  const both = [level, writes];
  if (regions > 1 && both.some(isRegional))
    return both.includes('all') || (both.every(isRegional) && both.includes('each-quorum'));
  const [answers, copies] = both.map((each) => answersNeeded(isRegional(each) ? 'quorum' : each, replicas));
  return overlap(answers!, copies!, replicas);
}

export function leaderlessConflict(
  options: LeaderlessOptions,
  { node = 0 }: RoleCounts,
): OptionConflict | undefined {
  const { replicas, regions } = options;
  if (regions > replicas)
    return {
      options: ['regions'],
      message: `each of the ${regions} regions needs a replica, but replicas is ${replicas}`,
      hint: `write replicas: ${regions}`,
    };
  for (const [count, level] of [
    ['readReplicas', 'readLevel'],
    ['writeReplicas', 'writeLevel'],
  ] as const) {
    if (options[count] > replicas)
      return {
        options: [count],
        message: `${count} is ${options[count]}, but replicas is only ${replicas}`,
        hint: `write ${count}: ${replicas}, or raise replicas`,
      };
    if (options[count] > 0 && options[level] !== leaderlessOptions[level].default)
      return {
        options: [level],
        message: `${level} has no effect together with ${count}`,
        hint: 'remove one of them',
      };
  }
  for (const [long, short] of [
    ['tombstoneGrace', 'requestTimeout'],
    ['attemptTimeout', 'callTimeout'],
  ] as const) {
    if (options[long] >= 2 * options[short]) continue;
    const hint = `write ${long}: ${asDuration(3 * options[short])}, or shorten ${short}`;
    return { options: [long, short], message: `${long} must be at least twice as long as ${short}`, hint };
  }
  return tooManyCopies('replicas', replicas, node);
}
