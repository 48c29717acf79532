/** Finds out which requests a program was serving when it crashed. */

import type { Violation } from '../../check/index.ts';
import { errorText } from '../../engine/run/judging/assertions.ts';
import type { AnalysedRun } from '../../engine/run/plugin.ts';
import type { Machine } from '../../engine/world/machines/machine.ts';
import type { Crash } from '../evidence.ts';
import { routeText } from '../evidence.ts';
import { routeOf, sentAlongside } from './requests.ts';

/**
 * Adds the circumstances of a program's crash to its violation. Machines that are not programs record none, so theirs is returned as is.
 */
export function explainedCrash(violation: Violation, machine: Machine, run: AnalysedRun): Violation {
  const { accesses, disturbances } = run.world.programs;
  const [{ evidence }, ending] = [violation, accesses.endings.get(machine.id)];
  if (evidence?.type !== 'error' || !ending || !run.kind.isJudgedAsApplication) return violation;
  const { task, error, ...facts } = ending;
  const fault = run.faults.started.length > 0 ? 'fault' : disturbances.periods.at(-1)?.kind;
  const isStart = accesses.starting.has(machine.id) || (!fault && run.recorder.history().length === 0);
  const occasion = isStart ? 'start' : fault;
  const isAnswered = accesses.taskAnsweredUs.has(task);
  // A connection stays attributed to the request that opened it. If a fault breaks it after the response, do not blame that request.
  const operation = fault !== undefined && isAnswered ? undefined : task.operation;
  const crash: Crash = {
    host: machine.id,
    ...facts,
    ...('error' in ending && { error: errorText(error) }),
    ...(operation !== undefined && {
      request: { route: routeText(routeOf(task, run)), operation, isAnswered },
    }),
    alongside: isStart ? [] : sentAlongside(operation, run.world.nowUs, run),
    ...(occasion && { occasion }),
  };
  return { ...violation, evidence: { ...evidence, crash } };
}
