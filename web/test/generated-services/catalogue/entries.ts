/**
 * The kinds of entries in the catalogue. Their code is JavaScript as text, which `../program.ts` puts together. It may use `sql`,
 * `Conflict`, and everything in `library.ts`.
 */
import type { EndState } from '../../../end-states.ts';

export type Deployment = 'crashes' | 'replicas';

/** The facts about a feature that decide which of the shared guards fit it, and whether they protect it. */
type Trait =
  /** Rival requests write different rows, so Postgres does not notice their conflict below the serializable level. */
  | 'write skew'
  /** A request makes two writes that belong together. */
  | 'two writes'
  /** The section changes something that a rollback does not undo. */
  | 'side effects'
  /** A read takes the guard, too, and must not be refused. */
  | 'guarded read'
  /** Rival requests always come from the same user. */
  | 'one user'
  /** The client repeats a request that has failed, and so never sees a single error. */
  | 'retried'
  /** A worker takes the guard in another process. */
  | 'worker';

/** The circumstances in which a flaw of a guard does harm. */
export type Condition = 'always' | 'write skew' | 'several processes' | 'crashes' | 'crashes between writes';

/** The wrong verdicts that skerry is allowed to give. The rates count them separately. */
export type KnownException = 'retry-counter' | 'counted-refusal';

type ConflictHandling = 'refuses' | 'retries';

/** A way to protect a feature's critical sections, which may be flawed. */
export interface Guard {
  /** A function `(request, section) => answer`, which calls `section(query)`. By default, it passes `sql` and does nothing else. */
  readonly wrapper?: (feature: string) => string;
  /** Replacements for the feature's sections, by the name of the write, or `read` or `worker`. */
  readonly sections?: Readonly<Record<string, string>>;
  readonly schema?: (feature: string) => string;
  /** What goes wrong under each condition. A service is defective if one of these conditions applies to it. */
  readonly flaws?: Readonly<Partial<Record<Condition, string>>>;
  /** What happens to a request that meets a rival, unless it simply waits. */
  readonly onConflict?: ConflictHandling;
  /** With these traits, the label would be wrong or a matter of opinion. */
  readonly unfitFor?: readonly Trait[];
}

/** The route `POST /<feature>/<name>`. */
interface Write {
  /** The body of an async function that sees `request` and `query`, and returns `[status, body]`. Without it, each guard has its own. */
  readonly section?: string;
  /** The values are templates: `{uuid}`, one of the feature's variables, or a captured id. */
  readonly json?: Readonly<Record<string, string>>;
  /** The variable that receives the `id` of the answer. */
  readonly capture?: string;
  /** Marks a write that only hands a job to the background, and so needs no guard. */
  readonly startsJob?: boolean;
  /** How often a client sends it again if it gets no answer. */
  readonly retries?: number;
}

export type Row = Readonly<Record<string, unknown>>;

/** What the hammer knows about one feature once the service is idle again. */
export interface Aftermath {
  /** The first column of the first row of a query, as a number. */
  number(sql: string): Promise<number>;
  rows(sql: string): Promise<readonly Row[]>;
  /** The number in a Redis key or in a field of a hash, or 0 if there is none. */
  stored(key: string, field?: string): Promise<number>;
  /** How many Redis keys match a pattern. */
  keys(pattern: string): Promise<number>;
  /** The bodies of the successful answers to a write. */
  answers(write: string): readonly Row[];
  /** How many requests for a write were left without an answer by a crash. */
  unanswered(write: string): number;
  /** Whether a write can have taken effect this many times, given its answers. */
  tookEffect(write: string, times: number): boolean;
  /** The bodies of the calls that took effect at the provider. */
  readonly calls: readonly Row[];
  /** What the feature's read returns from each replica. */
  readonly shown: readonly Row[];
}

/**
 * A piece of business logic that is right as long as requests come one at a time. Its name is a single word, and begins the names of
 * all its routes, tables and keys. That keeps features apart, and shows which of them a finding concerns.
 */
export interface Feature {
  /** Creates at least a table with the feature's name and a column `id`. The argument is the type of generated ids. */
  readonly schema?: (id: string) => string;
  /** Runs when the program starts. */
  readonly setup?: string;
  readonly variables?: Readonly<Record<string, readonly (string | number)[]>>;
  readonly writes: Readonly<Record<string, Write>>;
  /** The body of `GET /<feature>`, which may call `guarded` itself. By default, it lists the feature's table. */
  readonly read?: string;
  /** Whether the read keeps what it has loaded, so that it can race with a write. */
  readonly hasCache?: boolean;
  readonly worker?: {
    readonly count: number;
    /** Returns whether it has found a job. */
    readonly section?: string;
    /** Whether the deployment `crashes` kills the worker as well as the web server. */
    readonly crashes?: boolean;
  };
  /** A query that counts the jobs that are still to be done. */
  readonly backlog?: string;
  /** Only a feature that lists its traits takes the shared guards. */
  readonly traits?: readonly Trait[];
  /** The guards that only make sense for this feature. */
  readonly guards?: Readonly<Record<string, Guard>>;
  readonly unfitFor?: readonly Deployment[];
  /** The invariant that the hammer checks. skerry never sees it. */
  holds(aftermath: Aftermath): Promise<boolean>;
  /** Whether the owner of the service would accept an end state that skerry leaves open. Without it, the owner expects none. */
  accepts?(state: EndState): boolean;
}

/**
 * Bookkeeping that never touches a feature's data or locks, and so cannot change the right verdict. The names of its tables and keys
 * begin with `ops`.
 */
export interface Noise {
  readonly schema?: string;
  /** Changes the main table of each feature. */
  readonly alter?: (table: string) => string;
  /** The type of generated ids. */
  readonly id?: string;
  /** The end of the query that lists a feature's table. */
  readonly page?: string;
  readonly setup?: string;
  /** Runs before each handler, and sees `request`. */
  readonly before?: string;
  /** Runs after each handler, sees `isSuccess` too, and may change `status` and `body`. */
  readonly after?: string;
  /** The field into which it moves the body of each answer. */
  readonly envelope?: string;
  /** The name of a login that it adds. Clients send the `token` of `POST /<name>` as `x-<name>`, but the hammer stays anonymous. */
  readonly login?: string;
  /** The path of a read that it adds. */
  readonly read?: string;
  /** The known exception that applies if some guard handles conflicts in this way. */
  readonly counts?: { readonly conflicts: ConflictHandling; readonly exception: KnownException };
  /** In these deployments, a reasonable person could call the noise itself a defect. */
  readonly unfitFor?: readonly Deployment[];
}
