/** What has been learnt about a service. It is plain data, so learning can go on in another run or another worker. */
import type { FullStep } from '../http/requests/notation.ts';
import type { ServiceRoute } from './routes/route.ts';

export interface ServiceKnowledge {
  routes: ServiceRoute[];
  /** Where the routes have come from, in words. */
  origins: string[];
  /** Undefined until signing in has been tried. */
  signIn?: SignIn | undefined;
  /** The requests that work, by their ids, in the order in which they were learnt. */
  readonly requests: Map<string, LearntRequest>;
  readonly sources: ValueSource[];
  /** The fields that middleware looks for in any request: `body.apikey`. */
  readonly ambient: Set<string>;
  /** The names that clients have chosen for things, by the path before them. */
  readonly names: Map<string, string>;
  /** Why the other routes are left out, by their titles. */
  readonly obstacles: Map<string, Obstacle>;
}

export const noKnowledge = (): ServiceKnowledge => ({
  routes: [],
  origins: [],
  requests: new Map(),
  sources: [],
  ambient: new Set(),
  names: new Map(),
  obstacles: new Map(),
});

export type HeaderTemplates = Readonly<Record<string, string>>;

/** How clients get in. */
export interface SignIn {
  /** `own`: each client signs up. `shared`: all use one account or key. `written`: the user's scenario says how. */
  account: 'own' | 'shared' | 'written' | 'unneeded' | 'missing';
  setup: LearntRequest[];
  login: LearntRequest[];
  headers: HeaderTemplates;
  /** The pools of values that the user's own steps may need. */
  variables?: Readonly<Record<string, unknown>>;
  /** What requests send that ordinary users may not make. */
  adminHeaders?: HeaderTemplates;
  /** What requests send that have to come from somebody else. */
  guestHeaders?: HeaderTemplates;
  /** The last steps of `setup` or `login`, which start a new session for the same account. */
  renewal: LearntRequest[];
  /** A request that is refused without a session. */
  guarded?: FullStep | undefined;
  /** The templates with which the account was made, by the names of their fields. */
  identity: Readonly<Record<string, unknown>>;
  /** Set if the steps have worked once, but not for all clients of a new run. */
  isUnrepeatable?: true;
  /** What the service has answered to the attempts that failed. */
  readonly refusals: string[];
}

export interface LearntRequest {
  /** The title of its route, with a suffix if the route is used in another way, too. */
  readonly id: string;
  readonly route: ServiceRoute;
  step: FullStep;
  /** The tables, keys and files that it has read, and (below) those that it has changed. */
  readonly read: readonly string[];
  readonly changed: readonly string[];
  /** The same request with another choice in one field. They have not been tried. */
  readonly variants?: readonly FullStep[] | undefined;
  /** The id of a write that must precede it. */
  after?: string | undefined;
  /** Whether the client has to log in again afterwards. */
  logsOut?: boolean;
  /** Whether it only belongs in the scenario if another request needs its response. */
  isAuxiliary?: boolean;
}

/** A value in a response, which later requests can use. */
export interface ValueSource {
  /** Its name in templates until the scenario is written: `v12`. */
  readonly variable: string;
  /** The id of the request. */
  readonly request: string;
  readonly capture: string;
  /** Both in lower case and without separators: the `id` of a `lineitem`. */
  readonly resource: string;
  readonly field: string;
  /** Whether it belongs to what the response is about, rather than to something that this refers to. */
  isMain: boolean;
  /** Set once its request has been left out. */
  isLost?: boolean;
  /** `self` is the client's own account, and `guest` that of somebody else. */
  readonly origin: 'created' | 'listed' | 'mail' | 'self' | 'guest';
  /** The path of the request, and (below) the tables that the value may identify a row of. */
  readonly path: string;
  readonly tables: readonly string[];
}

export interface Obstacle {
  readonly kind:
    | 'refused'
    | 'invalid'
    | 'missing'
    | 'error'
    | 'unsupported'
    | 'upload'
    | 'locks-out'
    | 'unrepeatable'
    | 'no-data'
    | 'time';
  /** What the service has said. It may be private, so it is never written to a file. */
  readonly detail?: string;
}
