/** What is known about a route before it is tried. */
import type { RouteName } from '../requests/routes.ts';
import type { Schema } from './json-schema.ts';

export { titleOf } from '../requests/routes.ts';

/** A route of the application, with what is known about its input. Its path has no wildcards. */
export interface ApplicationRoute extends RouteName {
  /** The title of an earlier route that has the same handler, because their router is mounted twice. */
  readonly sameAs?: string;
  /** Set if it is only known from a request in the scenario. */
  readonly isAssumed?: true;
  /** Without a schema, the fields are found by trying. The same holds for a schema that is incomplete or wrong. */
  readonly body?: Schema;
  /** `parameters`, `query` and `headers` are object schemas, with a property for each path parameter, query parameter or header. */
  readonly parameters?: Schema;
  readonly query?: Schema;
  readonly headers?: Schema;
  /** How the body travels. By default it is JSON, or a form if the application ignores JSON. */
  readonly encoding?: BodyEncoding;
  /** The values that come from another route's response. Each key is the value's position in the request, such as `body.csrfToken`. */
  readonly links?: Readonly<Record<string, RouteLink>>;
}

type BodyEncoding =
  | { readonly kind: 'form' }
  /** A file upload, which scenarios cannot describe. */
  | { readonly kind: 'multipart' }
  /** The body holds the variables of this document. */
  | { readonly kind: 'graphql'; readonly document: string }
  /** The body is the input, which a `GET` has in its query. `isWrapped`: it is sent as `{ json: input }`, for superjson. */
  | { readonly kind: 'trpc'; readonly isWrapped: boolean };

export interface RouteLink {
  /** The title (see `titleOf`) of the route whose response has the value. */
  readonly route: string;
  /** The capture that finds the value in that response. */
  readonly capture: string;
}

export const isWrite = ({ method, encoding }: ApplicationRoute): boolean =>
  encoding?.kind === 'graphql' ? /^\s*mutation\b/.test(encoding.document) : method !== 'GET';
