/** Tells the HTTP requests that programs serve apart by their routes. It needs nothing of Node, so that pages can use it. */
import type { HostId } from '../../protocols/host.ts';
import type { Task } from '../engine/world/programs/accesses.ts';

/** The version of an API. Some APIs use a date for that, as the first segment of their paths. */
const isVersion = (segment: string, at: number): boolean =>
  /^(v\d\w{0,6}|oauth2)$/.test(segment) || (at === 1 && /^\d{4}-\d\d-\d\d$/.test(segment));

/** Drops the query of a path, and replaces the segments that look like ids. */
export const withoutIds = (path: string, placeholder: (at: number) => string): string =>
  path
    .replace(/\?.*/, '')
    .split('/')
    .map((segment, at) =>
      at > 0 && /[\d@%{}]/.test(segment) && !isVersion(segment, at) ? placeholder(at) : segment,
    )
    .join('/');

/** The name of a task without its query, and without the parts of its path that look like ids. */
export const guessRoute = ({ name }: Task): string => withoutIds(name, () => '*');

/** One request of each route that each machine has received in a run. */
export class ReceivedRequests {
  readonly #byRoute = new Map<string, ReceivedRequest>();

  add(task: Task, request: ReceivedRequest): void {
    this.#byRoute.set(`${request.host} ${guessRoute(task)}`, request);
  }

  list(): ReceivedRequest[] {
    return [...this.#byRoute.values()];
  }
}

interface ReceivedRequest {
  readonly host: HostId;
  readonly method: string;
  /** Without its query. */
  readonly path: string;
}
