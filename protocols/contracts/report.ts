import type { Fact, FactTable, Reportable } from '../building-blocks/fact.ts';
import { tellMonitor } from '../building-blocks/monitor.ts';

/**
 * Like `Host.report`, for an ordinary program. Outside a simulation, it does nothing.
 *
 * @example
 * import { lockContract, report } from 'skerry/contracts';
 *
 * export const watch = (election: { isLeader: boolean }) =>
 *   report(lockContract, () => ({ type: 'holds', locks: election.isLeader ? [{ key: 'leader' }] : [] }));
 */
export const report = <const F extends Fact>(contract: FactTable<F>, fact: Reportable<F>): void =>
  tellMonitor('report', contract, fact);
