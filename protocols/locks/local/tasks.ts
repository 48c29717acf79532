import { LeaseClient, type TaskHost } from '../client.ts';
import type { LockClient } from '../lock.ts';
import type { LocalOptions } from '../options.ts';
import { type LockRules, soundRules } from '../rules.ts';
import type { TableState } from '../table.ts';
import { localLocks } from './backend.ts';

export interface LocalTasks {
  /** A lock client for a new task. No other task shares the locks that it holds. */
  task(): LockClient;
  /** The locks that tasks hold or wait for. */
  readonly state: TableState;
}

/**
 * Locks between the tasks of one machine, for as long as its program runs. A task that loses a lock is notified before
 * another one gets it.
 */
export function localTasks(host: TaskHost, options: LocalOptions, rules: LockRules = soundRules): LocalTasks {
  const shared = localLocks(host, rules);
  let count = 0;
  return {
    task() {
      count += 1;
      return new LeaseClient(host, shared, options, rules, `${host.id}.${count}`);
    },
    get state() {
      return shared.state;
    },
  };
}
