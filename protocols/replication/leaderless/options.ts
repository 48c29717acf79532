import { retryOptions } from '../../calls.ts';
import { compactionOptions } from '../../compacted-journal.ts';
import { consistencyOption } from '../../consistency.ts';
import type { OptionsOf, OptionTable } from '../../options.ts';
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
  replicas: {
    type: 'integer',
    default: 3,
    min: 1,
    about: 'Number of servers that store each key (N).',
  },
  regions: {
    type: 'integer',
    default: 1,
    min: 1,
    about:
      'Number of regions. Machines belong to them in turn: of three regions, n1, n4 and c1 are in the first one. Clients prefer ' +
      'replicas in their own region.',
  },
  readLevel: {
    type: 'choice',
    default: 'quorum',
    of: levels,
    about:
      'Replicas that must answer a read (R): one, a majority, all, or a majority in the region of the client (local-quorum) or in ' +
      'each region (each-quorum).',
  },
  readReplicas: {
    type: 'integer',
    default: 0,
    min: 0,
    about: 'R as a number; 0 to use readLevel.',
  },
  writeLevel: {
    type: 'choice',
    default: 'quorum',
    of: levels,
    about: 'Replicas that must store a write (W), likewise.',
  },
  writeReplicas: {
    type: 'integer',
    default: 0,
    min: 0,
    about: 'W as a number; 0 to use writeLevel.',
  },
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
      'What orders writes, unless siblings are kept: a logical clock based on a quorum read, or the wall ' +
      'clock of the coordinator, with which writes are lost if its clock is behind.',
  },
  writeBack: {
    type: 'flag',
    default: true,
    about: 'If R + W > N, a read stores its result on as many replicas as a write before returning it.',
  },
  readRepair: {
    type: 'flag',
    default: true,
    about: 'After a read, replicas whose answers were outdated are updated.',
  },
  hintedHandoff: {
    type: 'flag',
    default: true,
    about: 'If a replica does not accept a write in time, the coordinator stores it and delivers it later.',
  },
  sloppyQuorum: {
    type: 'flag',
    default: false,
    about:
      'Other servers stand in for replicas that do not answer, and count towards W and R. More writes ' +
      'succeed, but reads may miss them.',
  },
  antiEntropy: {
    type: 'flag',
    default: true,
    about: 'Replicas regularly compare their data and exchange what differs.',
  },
  antiEntropyInterval: {
    type: 'duration',
    default: 1000,
    min: 1,
    about: 'How often a server compares its data with another replica.',
  },
  handoffInterval: {
    type: 'duration',
    default: 500,
    min: 1,
    about: 'How often a server tries to deliver writes that it has stored for others.',
  },
  tombstoneGrace: {
    type: 'duration',
    default: 600_000,
    min: 1,
    about:
      'Minimum time for which deletions are remembered. It must exceed two requestTimeouts plus the ' +
      'longest message delay and the longest pause of a machine. Afterwards, a deletion is forgotten as soon ' +
      'as all replicas have it.',
  },
  callTimeout: {
    type: 'duration',
    default: 100,
    min: 1,
    about: 'Time after which a call between servers fails.',
  },
  attemptTimeout: {
    ...retryOptions.attemptTimeout,
    default: 300,
    about: `${retryOptions.attemptTimeout.about} It must exceed two callTimeouts.`,
  },
  requestTimeout: retryOptions.requestTimeout,
  ...compactionOptions,
} as const satisfies OptionTable;

export type LeaderlessOptions = OptionsOf<typeof leaderlessOptions>;
