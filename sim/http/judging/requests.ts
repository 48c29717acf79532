/** Names the requests that a crash or a hang is about. */

import type { AnalysedRun } from '../../engine/run/plugin.ts';
import type { Task } from '../../engine/world/programs/accesses.ts';
import { guessRoute } from '../../programs/requests.ts';
import type { InvolvedRequest, Route } from '../evidence.ts';
import { routeText } from '../evidence.ts';

export function routeOf(task: Task, { workload, driving: { context } }: AnalysedRun): Route {
  const known = task.operation && context && workload.routeOf?.(context, task.operation);
  return known || { name: guessRoute(task) };
}

/** The other requests in flight between the start of `operation` and `untilUs`, or exactly at `untilUs` if there is no operation. */
export function sentAlongside(
  operation: string | undefined,
  untilUs: number,
  run: AnalysedRun,
): InvolvedRequest[] {
  const history = run.recorder.history();
  const fromUs = history.find(({ id }) => id !== undefined && id === operation)?.callUs ?? untilUs;
  const open = new Set([...run.world.programs.accesses.open.keys()].map((task) => task.operation));
  return history.flatMap(({ id, f, title = f, type, callUs = 0, returnUs }) =>
    id === undefined || id === operation || callUs > untilUs || (returnUs ?? untilUs) < fromUs
      ? []
      : {
          route: routeText(routeOf({ name: title, operation: id }, run)),
          operation: id,
          isAnswered: type !== 'info' && !open.has(id),
        },
  );
}
