import type { Strategy } from '../../run/strategy.ts';
import { timing } from '../timings.ts';
import { events } from './events/events.ts';
import { faultFree } from './fault-free.ts';
import { leases } from './leases.ts';
import { majorities } from './majorities.ts';
import { messages } from './messages.ts';
import { overlaps } from './overlaps.ts';
import { priorities } from './priorities.ts';
import { quorums } from './quorums.ts';
import { random } from './random.ts';

/** The order in which the seeds of a sweep use the strategies that apply. Those that find more bugs get more turns. */
export const rotations: Readonly<Record<'longRuns' | 'shortRuns', readonly Strategy[]>> = {
  longRuns: [
    random,
    leases,
    events,
    priorities,
    leases,
    events,
    majorities,
    leases,
    messages,
    overlaps,
    quorums,
  ],
  // These have no use for `priorities`: they draw uneven latencies anyway, and `quorums` starves messages, too.
  shortRuns: [
    ...[random, leases, events, leases, majorities, leases, messages, overlaps, leases, quorums],
    ...[majorities, leases, messages, overlaps, leases, quorums, majorities, majorities, majorities],
  ],
};

/** Everything that a seed can name. */
export const strategies: readonly Strategy[] = [
  ...new Set([...rotations.longRuns, ...rotations.shortRuns, faultFree, timing]),
];
