import { withReplaced } from '../../building-blocks/replaced-rules.ts';
import { limitations } from '../../guarantees.ts';
import type { Protocol } from '../../protocol.ts';
import { lockConflict } from '../guarantees.ts';
import { type LocalOptions, localOptions, nodePrefix } from '../options.ts';
import { type LockRules, soundRules } from '../rules.ts';
import { sectionClient, sectionsHost } from './sections.ts';

/** Locks between tasks with some rules replaced, for tests and known-bad protocols. */
export function localLockWith(replaced: Partial<LockRules>) {
  const rules = withReplaced(soundRules, replaced);
  return {
    name: 'locks/local',
    about:
      'Locks between the tasks of one machine: reentrant, first come first served, and free of deadlocks.',
    guarantee:
      'Only one task at a time is in a critical section of a key, provided that its work stops when it is notified ' +
      'that its lock is lost. Tasks get a key in the order in which they asked for it, and may reacquire a key that ' +
      'they already hold. Keys must be acquired in a fixed order, which prevents deadlocks; violations are refused. ' +
      'Coffman, Elphick and Shoshani, System Deadlocks (Computing Surveys, 1971).',
    guarantees: {
      checks: ['sections-exclusive', 'no-overtaking', 'progress'],
      notGuaranteed: limitations.outages,
    },
    validate: lockConflict,
    options: localOptions,
    roles: {
      node: {
        prefix: nodePrefix,
        count: 1,
        program: (options: LocalOptions) => sectionsHost(options, rules),
      },
    },
    clients: { sections: sectionClient },
  } satisfies Protocol;
}

/**
 * `locks/local` provides reentrant, fair locks between the tasks of one machine. Keys must be acquired in a fixed order, which
 * prevents deadlocks; other requests are refused.
 *
 * Source: Coffman, Elphick & Shoshani, *System Deadlocks*, Computing Surveys, 1971.
 */
export const localLock = localLockWith({});
