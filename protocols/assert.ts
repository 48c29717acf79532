/**
 * `skerry/assert` provides assertions that you can put in your application code. A simulation evaluates them and reports them
 * like any other check. With `expose` and `log`, a program also shows its state and its decisions. Outside a simulation all of these do nothing, and the module has no dependencies.
 *
 * Each assertion is identified by its name, which should be a short, constant phrase.
 *
 * @module skerry/assert
 */

import { tellMonitor } from './building-blocks/monitor.ts';

/**
 * Asserts that a condition is true every time this line runs. If it is ever false, the run fails the `assertions` check.
 *
 * @example
 * import { always } from 'skerry/assert';
 *
 * export function withdraw(account: { balance: number }, amount: number) {
 *   account.balance -= amount;
 *   always(account.balance >= 0, 'no account is overdrawn');
 * }
 */
export const always = (condition: boolean, name: string): void => tellMonitor('always', condition, name);

/**
 * Asserts that a condition is true at least once across all runs. If it never is, the verdict is inconclusive, because the runs
 * did not test the case that you intended. Runs that never reach this line do not count.
 *
 * @example
 * import { sometimes } from 'skerry/assert';
 *
 * export function flush(queue: string[]) {
 *   sometimes(queue.length > 1, 'several messages are flushed together');
 *   return queue.splice(0);
 * }
 */
export const sometimes = (condition: boolean, name: string): void =>
  tellMonitor('sometimes', condition, name);

/**
 * Marks a line of code so that the report shows how many runs reached it.
 *
 * @example
 * import { reachable } from 'skerry/assert';
 *
 * export function recover(log: readonly string[]) {
 *   if (log.at(-1) === undefined) reachable('a server recovers from an empty log');
 * }
 */
export const reachable = (name: string): void => tellMonitor('sometimes', true, name);

/**
 * Shows the state of this machine to checks such as `agrees` and `durable`, to `skerry replay --until` and to the cluster view. Faults
 * that aim at the `leader` hit the machines whose `role` is `'leader'`. A later call replaces the view.
 *
 * The view is called after every event, and must be cheap and have no side effects. If it throws, the run fails.
 *
 * @example
 * import { expose } from 'skerry/assert';
 *
 * export function watch(raft: { term: number; isLeader: boolean }) {
 *   expose(() => ({ term: raft.term, role: raft.isLeader ? 'leader' : 'follower' }));
 * }
 */
export const expose = (view: () => object): void => tellMonitor('expose', view);

/**
 * Records an event of this machine. Counterexamples show the events that led to a failure, and faults can wait for one.
 *
 * @example
 * import { log } from 'skerry/assert';
 *
 * export const onElected = (term: number) => log('leader elected', { term });
 */
export const log = (event: string, detail?: object): void => tellMonitor('log', event, detail);
