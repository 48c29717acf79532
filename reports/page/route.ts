/** The address of what is shown, after the `#`: run, view, event, and what was done by hand. */
const views = ['counterexample', 'story', 'cluster', 'events', 'operations', 'time', 'scenario'] as const;
export type View = (typeof views)[number];

export interface PageRoute {
  /** The number of the run, from 1; 0 is the overview of a sweep. In a lesson: its part. */
  readonly run: number;
  /** Undefined: the first view of the page. */
  readonly view?: View | undefined;
  /** An event of the trace. In the cluster view: a time, in microseconds. In a story: its part. */
  readonly event?: number | undefined;
  /** The actions, as `writeActions` encodes them. */
  readonly actions?: string | undefined;
}

/** Anything unknown leads to the first page. */
export function readRoute(hash: string): PageRoute {
  const [run = '', view = '', event = '', actions = ''] = hash.replace(/^#/, '').split('/');
  return {
    run: /^\d{1,6}$/.test(run) ? Number(run) : 0,
    view: views.find((name) => name === view),
    ...(/^\d{1,15}$/.test(event) && { event: Number(event) }),
    actions,
  };
}

export const writeRoute = ({ run, view, event, actions }: PageRoute): string =>
  `#${[run, view, event, actions].join('/').replace(/\/+$/, '')}`;
