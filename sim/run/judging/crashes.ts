/** Finds out which requests a program was serving when it crashed. */
import type { Crash, Violation } from '../../check/index.ts';
import { isCluster } from '../../scenario/cluster.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { Run } from '../build.ts';
import { routeOf, sentAlongside } from './requests.ts';

/** Adds the circumstances to the violation of a program that has just ended. Other machines do not say how they have ended. */
export function explainedCrash(violation: Violation, machine: Machine, run: Run): Violation {
  const { accesses, disturbances } = run.world.programs;
  const [{ evidence }, ending] = [violation, accesses.endings.get(machine.id)];
  if (evidence?.type !== 'error' || ending === undefined || isCluster(run.scenario)) return violation;
  const { task, ...facts } = ending;
  const isAfterFault = run.faults.started.length + disturbances.periods.length > 0;
  const isAnswered = accesses.taskAnsweredUs.has(task);
  // A connection goes on in the name of the request that has opened it, which is not to blame when it breaks.
  const operation = isAfterFault && isAnswered ? undefined : task.operation;
  const crash: Crash = {
    host: machine.id,
    ...facts,
    ...(operation !== undefined && { request: { route: routeOf(task, run), operation, isAnswered } }),
    alongside: sentAlongside(operation, run.world.nowUs, run),
    isAfterFault,
  };
  return { ...violation, evidence: { ...evidence, crash } };
}
