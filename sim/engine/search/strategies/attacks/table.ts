/** The textbook attacks on each family of systems. To add one, write an `Attack` (see `attacker.ts`) and list it here. */
import type { WorkloadSpec } from '../../../scenario/scenario.ts';
import type { Attack } from './attacker.ts';
import { crashBetweenSteps, unansweredCall } from './calls.ts';
import { conflictingWrites, lateFill, missedWrite, overwrittenCopies, powerFailure } from './copies.ts';
import { isolatedLeader, pausedLeader, promotedReplica, quickFailovers, stalledLeader } from './leaders.ts';

/** An attack that is listed twice gets twice the rounds. */
const onLeaders = [
  isolatedLeader,
  pausedLeader,
  pausedLeader,
  quickFailovers,
  stalledLeader,
  promotedReplica,
];
const onCopies = [overwrittenCopies, missedWrite, lateFill];
const onSteps = [unansweredCall, crashBetweenSteps];
const onAll = [...onLeaders, ...onSteps, powerFailure, conflictingWrites];

/** The workloads of commits and sagas. Their servers hold different data, even if they run the same program. */
const commitWorkloads = ['transfer', 'book'];

/** Each attack also asks whether it suits what the study has found. Those on locks are in `strategies/leases.ts`. */
export const attacksOn = ({ type }: WorkloadSpec): readonly Attack[] => [
  ...onAll,
  ...(commitWorkloads.includes(type) ? onSteps : onCopies),
];
