/** The address of what is shown, after the `#`: run, view and event. */
const views = ['counterexample', 'events', 'operations', 'time', 'change', 'scenario'] as const;
export type View = (typeof views)[number];

export interface Route {
  /** The number of the run, from 1; 0 is the overview of a sweep. */
  readonly run: number;
  readonly view: View;
  /** An event of the trace. */
  readonly event?: number;
}

/** Anything unknown leads to the first page. */
export function readRoute(hash: string): Route {
  const [run = '', view = '', event = ''] = hash.replace(/^#/, '').split('/');
  const known = views.find((name) => name === view) ?? 'counterexample';
  return {
    run: /^\d{1,6}$/.test(run) ? Number(run) : 0,
    view: known,
    ...(/^\d{1,9}$/.test(event) && { event: Number(event) }),
  };
}

export const writeRoute = ({ run, view, event }: Route): string =>
  `#${run}/${view}${event === undefined ? '' : `/${event}`}`;
