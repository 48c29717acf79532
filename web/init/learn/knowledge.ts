/** What has been learnt about a service. It is plain data, so learning can go on in another run or another worker. */
import type { FullStep, SetUpStep, StatementStep } from '../../../sim/http/requests/notation.ts';
import type { ApplicationRoute, RouteLink } from '../../../sim/http/routes/route.ts';
import type { WorkingRequest } from '../../races/survey/preconditions.ts';

export interface ServiceKnowledge {
  routes: ApplicationRoute[];
  /** Where the routes were found, as text for the user. */
  origins: string[];
  /** Whether a request for the API's documentation was refused, so that a session may show more routes. */
  mayHideRoutes: boolean;
  /** Undefined until signing in has been tried. */
  signIn?: SignIn | undefined;
  /** The requests that work, by their ids, in the order in which they were learnt. */
  readonly requests: Map<string, LearntRequest>;
  readonly sources: ValueSource[];
  /** The fields that middleware looks for in any request: `body.apikey`. */
  readonly ambient: Set<string>;
  /** The names that clients have chosen for resources such as keys or queues, indexed by the part of the path before the name. */
  readonly names: Map<string, string>;
  /** The values between which a field alternates, by the name of its variable. The first is the one with which it was learnt. */
  readonly pools: Map<string, readonly unknown[]>;
  /** Why the other routes are left out, by their titles. */
  readonly obstacles: Map<string, Obstacle>;
  /** The routes in `obstacles` that may still work once more is known. */
  readonly setbacks: Map<string, Setback>;
  /** The first crash or leak of each route, by its title. */
  readonly bugs: Map<string, RouteBug>;
  /** Only set while a rehearsal is unfinished. */
  rehearsal?: RehearsalProgress | undefined;
}

/** The progress of a rehearsal, which resends the learnt requests in a fresh simulation to check that they still work. */
export interface RehearsalProgress {
  /** The learnt requests as the rehearsal has left them, serialised. It starts over if they have changed since. */
  basis: string;
  /**
   * Working copies of the learnt requests. Results go into `ServiceKnowledge.requests` instead, so that the names in `working` and the
   * sequences in `tried` stay valid.
   */
  readonly requests: Map<string, LearntRequest>;
  /** How many of the fallback fixes for failing requests have been tried; see `fallbacks` in `rehearsal.ts`. */
  fallbacks: number;
  /** The requests that have worked in the rehearsal, by their names in the scenario. */
  readonly working: Map<string, WorkingRequest>;
  /** The request sequences that were tried without success, serialised. */
  readonly tried: Set<string>;
  /** Why each failing request failed, by id. A request that the scenario lists under several names only counts if none of them worked. */
  readonly failures: Map<string, Obstacle>;
  /** Whether a request has run into a rate limit. */
  isThrottled: boolean;
}

export const noKnowledge = (): ServiceKnowledge => ({
  routes: [],
  origins: [],
  mayHideRoutes: false,
  requests: new Map(),
  sources: [],
  ambient: new Set(),
  names: new Map(),
  pools: new Map(),
  obstacles: new Map(),
  setbacks: new Map(),
  bugs: new Map(),
});

export type HeaderTemplates = Readonly<Record<string, string>>;

/** How clients sign in. */
export interface SignIn {
  /** `own`: each client signs up. `shared`: all use one account or key. `written`: the user's scenario says how. */
  account: 'own' | 'shared' | 'written' | 'unneeded' | 'missing';
  setup: LearntRequest[];
  login: LearntRequest[];
  headers: HeaderTemplates;
  /** The pools of values that the user's own steps may need. */
  variables?: Readonly<Record<string, unknown>>;
  /** The sender of requests that only an administrator may make. */
  admin?: OtherAccount;
  /** The headers for requests that must come from a second user, the guest. */
  guestHeaders?: HeaderTemplates;
  /** The users whose roles were set in the database. Undefined until a route has been refused to all others. */
  roles?: readonly RoleAccount[];
  /** The role column, such as `users.role`, if we could not create users with other roles because it is in SQLite. */
  sqliteRole?: string | undefined;
  /** The rows that steps of `setup` and `login` insert, because no request creates them. */
  addedRows?: readonly MissingRow[];
  /** The last steps of `setup` or `login`, which start a new session for the same account. */
  renewal: LearntRequest[];
  /** A request that is refused without a session. */
  guarded?: FullStep | undefined;
  /** The templates with which the account was made, by the names of their fields. */
  identity: Readonly<Record<string, unknown>>;
  /** Set if the steps have worked once, but not for all clients of a new run. */
  isUnrepeatable?: true;
  /** If clients cannot sign in: the steps that the owner most likely has to complete. */
  example?: readonly SetUpStep[];
  /** The service's responses to the failed attempts to sign in. */
  readonly refusals: string[];
}

/** A user as whom any client can act. */
export interface OtherAccount {
  /** The steps of `setup` that only get into the scenario if a request has these headers. */
  readonly steps: readonly LearntRequest[];
  readonly headers: HeaderTemplates;
}

/** A user with another role. */
export interface RoleAccount extends OtherAccount {
  /** As SQL: `"role" = 'admin'`. */
  readonly assignment: string;
}

/** A route that has not worked yet, with the request that has got furthest. */
export interface Setback extends Pick<LearntRequest, 'step' | 'fields'> {
  readonly references: readonly ReferringField[];
  /** The best values that were known for it, serialised. The route is searched again when they change. */
  readonly offer: string;
  /** The failed attempts to make the route work by sending other requests first, serialised. */
  readonly tried: Set<string>;
  /** Set if its handler has looked for a row in vain. */
  missingRow?: MissingRow | undefined;
}

/** A row that a handler needs. */
export interface MissingRow {
  readonly table: string;
  /** The table's name as written in SQL, with its schema if it needs one. */
  readonly relation: string;
  /** The columns by which it is looked up. */
  readonly key: readonly string[];
  /** The step that inserts it. It belongs in `login` if each client needs a row of its own. */
  readonly step: StatementStep;
  readonly stage: 'setup' | 'login';
  /** Whether its key refers to the guest, the second user that the set-up may create. */
  readonly isOfGuest: boolean;
  /** False if it refers to a row that a new run may lack at that stage. */
  readonly isRepeatable: boolean;
}

/** A field that may refer to something. */
export interface ReferringField {
  readonly name: string;
  /** The kind of resource that the field refers to if it is just called `id`. */
  readonly subject: string;
  /** The path or operation of its route; for a parameter, only the part before it. */
  readonly path: string;
  readonly isParameter: boolean;
  /** The tables that its foreign key leads to, or in which the handler has searched in vain. */
  readonly tables: readonly string[];
  readonly link?: RouteLink | undefined;
}

export interface LearntRequest {
  /** The title of its route. Further requests to the same route add a suffix, such as ` #new`. */
  readonly id: string;
  readonly route: ApplicationRoute;
  step: FullStep;
  /** The step with which it first worked, if optional fields have been added since. */
  plainStep?: FullStep | undefined;
  /** For an additional request to the same route: the field that distinguishes it, plus the value if only the value differs. */
  readonly feature?: RouteFeature | undefined;
  /** The tables, keys and files that the request has read. */
  readonly read: readonly string[];
  /** The tables, keys and files that the request has changed. */
  readonly changed: readonly string[];
  /** How likely it is to have a race that matters; see `prospectOf`. */
  readonly prospect: number;
  /** A capability that the request tried to use but that is not simulated. The request succeeded anyway. */
  readonly lacks?: MissingCapability | undefined;
  /** The fields that the learner filled in, with their values. */
  readonly fields: readonly SentField[];
  /** The fields that the handler has looked for, or that its schema declares, and that the request lacks. */
  readonly missed: (readonly string[])[];
  /** Whether its optional fields and other values have been tried. */
  isExplored?: boolean;
  /** The id of a write that must precede it. */
  after?: string | undefined;
  /** Whether the client has to log in again afterwards. */
  logsOut?: boolean;
  /** Whether it only belongs in the scenario if another request needs its response. */
  isAuxiliary?: boolean;
}

export interface MissingCapability {
  readonly capability: string;
  readonly instead: string;
}

export type RouteFeature = Pick<SentField, 'path'> & { readonly value?: unknown };

/** Empty defaults for the observed properties of a `LearntRequest`, for requests whose effects do not matter. */
export const unobserved = (): Pick<LearntRequest, 'read' | 'changed' | 'prospect' | 'fields' | 'missed'> => ({
  prospect: 0,
  read: [],
  changed: [],
  fields: [],
  missed: [],
});

/** A text, number, flag or empty structure in a request. All values are templates. */
export interface SentField {
  /** Such as `['body', 'items', '0', 'id']`. */
  readonly path: readonly string[];
  readonly value: unknown;
  /** Values that would give the request another meaning, such as the other members of an enum. */
  readonly choices: readonly unknown[];
  /** Other values that could be stored in its place. Absent for references and passwords. */
  readonly alternatives?: readonly unknown[] | undefined;
}

interface RouteBug {
  /** Completes the sentence "The request …". */
  readonly what: string;
  /** The request that has shown it, as a line of a scenario. */
  readonly line: string;
  /** How the service has answered, if that was not a success. */
  readonly detail: string | undefined;
}

/** A value in a response, which later requests can use. */
export interface ValueSource {
  /** Its name in templates until the scenario is written: `v12`. */
  readonly variable: string;
  /** The id of the request whose response contains the value. */
  readonly request: string;
  readonly capture: string;
  /** For `lineitem.id`, `resource` is `lineitem` and `field` is `id`. Both are in lower case, without separators. */
  readonly resource: string;
  readonly field: string;
  /** Whether the value belongs to the main object of the response, rather than to a nested or referenced one. */
  isMain: boolean;
  /** Set once its request has been left out. */
  isLost?: boolean;
  /** `self` is the client's own account, and `guest` that of somebody else. */
  readonly origin: 'created' | 'listed' | 'mail' | 'self' | 'guest';
  /** The path of the request. */
  readonly path: string;
  /** The tables in which the value may identify a row. */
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
    | 'duplicate'
    | 'time';
  /** What the service has said. It may be private, so it is never written to a file. */
  readonly detail?: string;
}

/** Returns the writes that must precede a request, in order, followed by the request itself. */
export function chainOf(
  { requests }: Pick<ServiceKnowledge, 'requests'>,
  request: LearntRequest,
): LearntRequest[] {
  const before = requests.get(request.after ?? '');
  return [...(before ? chainOf({ requests }, before) : []), request];
}

/** Leaves out a route, and the requests that need it. */
export function forget(knowledge: ServiceKnowledge, id: string, obstacle: Obstacle): void {
  const { requests, sources, obstacles } = knowledge;
  obstacles.set(id, obstacle);
  knowledge.setbacks.delete(id);
  if (!requests.delete(id)) return;
  for (const source of sources) source.isLost ||= source.request === id;
  const placeholders = sources.flatMap(({ request, variable }) => (request === id ? `{${variable}}` : []));
  for (const other of requests.values()) {
    const text = JSON.stringify(other.step);
    if (other.after === id || placeholders.some((placeholder) => text.includes(placeholder)))
      forget(knowledge, other.id, { kind: 'missing', detail: `it needs ${id}` });
  }
}

/** Leaves out the requests that have failed in the rehearsal so far, and ends it. */
export function endRehearsal(knowledge: ServiceKnowledge): void {
  for (const [id, obstacle] of knowledge.rehearsal?.failures ?? []) forget(knowledge, id, obstacle);
  knowledge.rehearsal = undefined;
}
