import { retryOptions } from '../../building-blocks/calls.ts';
import { compactionOptions } from '../../building-blocks/compacted-journal.ts';
import { consistencyOption } from '../../building-blocks/consistency.ts';
import { duration, flag, integer, type OptionsOf, type OptionTable } from '../../options.ts';
import { levels, offered } from './level.ts';

export const leaderlessOptions = {
  consistency: consistencyOption(offered, [
    'readLevel',
    'readReplicas',
    'writeLevel',
    'writeReplicas',
    'writeBack',
    'timestamps',
    'sloppyQuorum',
  ]),
  replicas: integer(3, 'Number of servers that store each key (N).'),
  regions: integer(
    1,
    'Number of regions. Machines are assigned round-robin: with three regions, n1, n4 and c1 are in the first one. ' +
      'Clients prefer replicas in their own region.',
  ),
  readLevel: {
    type: 'choice',
    default: 'quorum',
    of: levels,
    about:
      'Replicas that must answer a read (R): one, a majority, all, or a majority in the region of the client (local-quorum) or in ' +
      'each region (each-quorum).',
  },
  readReplicas: integer(0, 'R as a number; 0 to use readLevel.'),
  writeLevel: {
    type: 'choice',
    default: 'quorum',
    of: levels,
    about: 'Replicas that must store a write (W). Takes the same values as readLevel.',
  },
  writeReplicas: integer(0, 'W as a number; 0 to use writeLevel.'),
  conflict: {
    type: 'choice',
    default: 'last-write-wins',
    of: ['last-write-wins', 'first-write-wins', 'siblings'],
    about: 'How concurrent versions of a key are resolved: one of them wins, or all are kept as siblings.',
  },
  timestamps: {
    type: 'choice',
    default: 'logical',
    of: ['logical', 'wall-clock'],
    about:
      'How writes are ordered, unless siblings are kept: by a logical clock based on reading readReplicas copies, or by the ' +
      "coordinator's wall clock, which loses writes if that clock is behind.",
  },
  writeBack: flag(
    true,
    'If R + W > N, a read stores its result on as many replicas as a write before returning it.',
  ),
  readRepair: flag(true, 'After a read, replicas whose answers were outdated are updated.'),
  hintedHandoff: flag(
    true,
    'If a replica does not accept a write in time, the coordinator stores it and delivers it later.',
  ),
  sloppyQuorum: flag(
    false,
    'Other servers stand in for replicas that do not answer, and count towards W and R. More writes ' +
      'succeed, but reads may miss them.',
  ),
  antiEntropy: flag(true, 'Replicas regularly compare their data and exchange what differs.'),
  antiEntropyInterval: duration(1000, 'How often a server compares its data with another replica.'),
  handoffInterval: duration(500, 'How often a server tries to deliver writes that it has stored for others.'),
  tombstoneGrace: duration(
    600_000,
    'Minimum time for which deletions are remembered. It must exceed two requestTimeouts plus the ' +
      'longest message delay and the longest pause of a machine. Afterwards, a deletion is forgotten as soon ' +
      'as all replicas have it.',
  ),
  callTimeout: duration(100, 'Time after which a call between servers fails.'),
  attemptTimeout: {
    ...retryOptions.attemptTimeout,
    default: 300,
    about: `${retryOptions.attemptTimeout.about} It must exceed two callTimeouts.`,
  },
  requestTimeout: retryOptions.requestTimeout,
  ...compactionOptions,
} as const satisfies OptionTable;

export type LeaderlessOptions = OptionsOf<typeof leaderlessOptions>;
