import type { Strategy } from '../../run/strategy.ts';
import { timing } from '../timings.ts';
import { events } from './events/events.ts';
import { faultFree } from './fault-free.ts';
import { firsts } from './firsts.ts';
import { majorities } from './majorities.ts';
import { messages } from './messages.ts';
import { overlaps } from './overlaps.ts';
import { priorities } from './priorities.ts';
import { quorums } from './quorums.ts';
import { random } from './random.ts';

/** All search strategies. A sweep takes turns with those that apply to its scenario, in this order. */
export const strategies: readonly Strategy[] = [
  random,
  events,
  priorities,
  firsts,
  majorities,
  messages,
  overlaps,
  quorums,
  faultFree,
  timing,
];
