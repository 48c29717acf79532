/** Names the requests that a crash or a hang is about. */
import { type History, type InvolvedRequest, type Route, routeText } from '../../../check/index.ts';
import { guessRoute, type Task } from '../../world/programs/accesses.ts';
import type { World } from '../../world/world.ts';
import type { ActiveDriver } from '../driver.ts';

/** The parts of a run that know its requests. */
export interface ServedRun {
  readonly world: World;
  readonly driving: ActiveDriver;
  readonly recorder: { history(): History };
}

export const routeOf = (task: Task, { driving }: ServedRun): Route =>
  (task.operation && driving.routeOf?.(task.operation)) || { name: guessRoute(task) };

/** The other requests that were under way between the call of an operation and some moment. Without an operation, at that moment. */
export function sentAlongside(
  operation: string | undefined,
  untilUs: number,
  run: ServedRun,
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
