/** The textbook attacks on each family of systems. To add one, write an `Attack` (see `attack.ts`) and list it here. */

import type { WorkloadSpec } from '../../../scenario/scenario.ts';
import type { Attack } from './attack.ts';
import { lateRequest } from './calls.ts';
import { conflictingWrites, lateFill, partialWrite, powerFailure, stalledDisk } from './copies.ts';
import {
  forgetfulLeader,
  interruptedCatchUp,
  isolatedLeader,
  pausedLeader,
  promotedReplica,
  quickFailovers,
  restartedVoters,
  secondVote,
} from './leaders.ts';
import { lateCopies, lostAnswer } from './repeats.ts';

/** An attack that is listed twice gets twice the rounds. */
const onLeaders = [
  isolatedLeader,
  pausedLeader,
  pausedLeader,
  quickFailovers,
  restartedVoters,
  secondVote,
  forgetfulLeader,
  interruptedCatchUp,
  promotedReplica,
];
const onCopies = [partialWrite, lateFill];
const onAll = [
  ...onLeaders,
  lateRequest,
  powerFailure,
  stalledDisk,
  conflictingWrites,
  lostAnswer,
  lateCopies,
];

/** The workloads of commits and sagas. Their servers hold different data, even if they run the same program. */
const commitWorkloads = ['transfer', 'book'];

/** Each attack also asks whether it suits what the study has found. Those on locks are in `strategies/leases.ts`. */
export const attacksOn = ({ type }: WorkloadSpec): readonly Attack[] => [
  ...onAll,
  ...(commitWorkloads.includes(type) ? [lateRequest] : onCopies),
];
