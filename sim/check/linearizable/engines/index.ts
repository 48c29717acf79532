import type { LinearizabilityEngine } from '../engine.ts';
import { appendListEngine } from './append-list.ts';
import { counterEngine } from './counter.ts';
import { growOnlySetEngine } from './grow-only-set.ts';
import { risingIdsEngine, uniqueIdsEngine } from './ids.ts';
import { lazy } from './lazy.ts';
import { multiRegisterEngine } from './multi-register.ts';
import { mutexEngine } from './mutex.ts';
import { priorityQueueEngine } from './priority-queue.ts';
import { queueEngine, repeatingQueueEngine } from './queue.ts';
import { setEngine } from './set.ts';
import { stackEngine } from './stack.ts';
import { zones } from './zones.ts';

/** All engines. Those that know the same model are tried in this order. */
export const engines: readonly LinearizabilityEngine[] = [
  zones,
  lazy,
  multiRegisterEngine,
  queueEngine,
  repeatingQueueEngine,
  stackEngine,
  priorityQueueEngine,
  setEngine,
  growOnlySetEngine,
  appendListEngine,
  mutexEngine,
  counterEngine,
  uniqueIdsEngine,
  risingIdsEngine,
];
