/** What a sweep has done about each route of a service, as plain data. `table.ts` finds that out. */

/** A route that a running program has. */
export interface ServedRoute {
  readonly method: string;
  /** With its parameters in braces: `/shows/{id}`. */
  readonly path: string;
  /** Tells apart the operations that share a path, as those of GraphQL do. */
  readonly operation?: string;
  /** Whether the route counts as a write: because of its method, or because a request to it wrote something or could not be tried. */
  readonly isWrite: boolean;
  /** The title of another route that has the same handler. */
  readonly sameAs?: string;
}

/** The routes of each program, by its name in the scenario. The list is empty or missing if skerry does not know the program's router. */
export type ListedRoutes = Readonly<Record<string, readonly ServedRoute[]>>;

export interface TestedRoutes {
  readonly listed: ListedRoutes;
  /** The programs that get requests, but whose routes could not be listed. */
  readonly unlisted: readonly string[];
  /** One for each listed route, and for each other one that the scenario requests. */
  readonly rows: readonly RouteRow[];
}

export interface RouteRow {
  /** `POST /shows/{id}`. */
  readonly title: string;
  /** The name of the program that serves the route. Only set if requests go to several programs. */
  readonly program?: string;
  readonly isWrite: boolean;
  /**
   * How the sweep covers the route:
   * - `requested`: the scenario has requests for it.
   * - `skipped`: the scenario has requests for it, but the sweep was limited to other routes.
   * - `unknown`: the scenario has requests for it, but the program does not list it.
   * - `set-up`: only `setup` or `login` requests it.
   * - `called`: it is only requested by a webhook, another program, or the function of the workload.
   * - `duplicate`: its handler is requested under another path.
   * - `left-out`: it is listed under `leftOut`.
   * - `untested`: none of these.
   */
  readonly standing:
    | 'requested'
    | 'skipped'
    | 'unknown'
    | 'set-up'
    | 'called'
    | 'duplicate'
    | 'left-out'
    | 'untested';
  /** The names of the scenario's requests that go to it. */
  readonly requests: readonly string[];
  /** Why it is left out. */
  readonly reason?: string;
}

/** What a sweep has done about each route that the programs have. Undefined unless it has `model: self`. */
export const testedRoutesOf = ({ methodResults }: { readonly methodResults?: object }) =>
  methodResults as TestedRoutes | undefined;
