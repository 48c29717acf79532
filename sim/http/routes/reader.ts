/** The interface of route readers, and their helpers. */

import { unlessFailed } from '../../check/plain.ts';
import type { Untyped } from '../../sandbox/modules/node-internals.ts';
import type { Received } from '../messages.ts';
import type { ApplicationRoute } from './route.ts';

export type { Untyped };

/** Sends a request to a path of the application. The result is undefined if no response came. */
export type AskApplication = (method: string, url: string, json?: unknown) => Promise<Received | undefined>;

export interface RunningApplication {
  readonly ask: AskApplication;
  /** What the earlier readers have returned. */
  readonly routes: readonly ApplicationRoute[];
  /** The program's objects and functions that have a value for each of these keys. */
  objectsWith(...keys: string[]): Untyped[];
  /** Whether some file of the program contains all of these words. This costs far less than `objectsWith`, which searches the heap. */
  mentions(...words: string[]): boolean;
  expressApplications(): Untyped[];
  /** Makes `objectsWith` look again, after requests have loaded more code. */
  refresh(): void;
}

/** A route as a reader finds it. `handler` is any object that identifies the route when its router is mounted at several paths. */
export type FoundRoute = ApplicationRoute & { readonly handler?: unknown };

export interface RouteReader {
  readonly name: string;
  /** A method may be `ALL`. A path that ends with `/*` is a mount point, below which later readers look. */
  read(application: RunningApplication): FoundRoute[] | Promise<FoundRoute[]>;
}

/** Like `flatMap`, but skips the items for which `read` throws, since they only resembled the objects that it expects. */
export const readEach = <T, R>(items: readonly T[], read: (item: T) => R | R[]): R[] =>
  items.flatMap((item) => unlessFailed(() => read(item)) ?? []);

/** Where a library may be mounted: the known paths that `hint` matches, then its usual paths, then all other mount points. */
export function mountPoints(
  { routes }: RunningApplication,
  hint: Pick<RegExp, 'test'>,
  usual: readonly string[],
): string[] {
  const baseOf = ({ path }: ApplicationRoute) => path.replace(/\/(\*|\{\w+\})?$/, '');
  const hinted = routes.map(baseOf).filter((path) => hint.test(path));
  const mounts = routes.filter(({ path }) => path.endsWith('*')).map(baseOf);
  return [...new Set([...hinted, ...usual, ...mounts])].filter((path) => !path.includes('{')).slice(0, 20);
}

/** The body of a response, if there was one. */
export const bodyOf = (response: Received | undefined): Untyped => response?.body;
