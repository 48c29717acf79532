/** The evidence for violations that are about HTTP requests, as plain JSON data. `additions.ts` adds these types to `Violation`. */
import type { BugIdentity, Cause, Severity } from '../check/cause.ts';
import type { CodeLocation } from '../check/evidence.ts';

/** What a request asks for, without any values. */
export interface Route {
  /** Such as `POST /orders/{order}`, or the name of a function. */
  readonly name: string;
  /** The label of the request, where one route may stand for different code, as `POST /graphql` does. */
  readonly label?: string;
}

/** `POST /graphql (pay)`. */
export const routeText = ({ name, label }: Route): string =>
  label === undefined ? name : `${name} (${label})`;

/** The cause of a bug that reports and accepted findings know by the same term. */
export const causeOfKind = (
  kind: string,
  severity: Severity,
  name: string,
  parts: Omit<BugIdentity, 'kind'>,
): Cause => ({ name, identity: { kind, ...parts }, severity, kind });

/** Why a deployment has failed a request. */
export type DeploymentMistake =
  | 'early shutdown'
  | 'closed keep-alive connection'
  | 'unfinished request'
  | 'slow shutdown'
  | 'early readiness';

export interface DeploymentEvidence {
  readonly type: 'deployment';
  readonly mistake: DeploymentMistake;
}

/** How a program has ended, and what it was doing. */
export interface Crash {
  readonly host: string;
  /** Such as `TypeError: cart is undefined`. Absent if the program has exited without one. */
  readonly error?: string;
  /** Set if the program has decided to exit. */
  readonly exitStatus?: number;
  /**
   * The stack of the error, or else of the exit, innermost first. If it has no lines of the program's own code, those of a package are
   * used.
   */
  readonly lines: readonly CodeLocation[];
  /** The request whose code was running. Absent for work in the background. */
  readonly request?: InvolvedRequest;
  /** The other requests that were under way since that one was sent, or else at the moment of the crash. */
  readonly alongside: readonly InvolvedRequest[];
  /** Set if it happened during a start, before any request, or after a fault: one of the world, of a connection, or of a mock. */
  readonly occasion?: 'start' | 'fault' | 'disconnect' | 'delay' | 'mock';
}

export interface InvolvedRequest {
  /** Such as `POST /orders/{order}`. */
  readonly route: string;
  /** The id of the request's operation. */
  readonly operation: string;
  readonly isAnswered: boolean;
}

/** The evidence of `requests-answered`: the wait that most likely has caused all others. */
export interface HangEvidence {
  readonly type: 'hang';
  /**
   * What the request is waiting for. The less obvious values:
   * - `half-open`: a reply on a connection that the peer has forgotten.
   * - `pool`: a free connection.
   * - `second connection`: a free connection, while it already holds one and the other holders are stuck, too.
   * - `program`: something inside its own process.
   * - `each other`: something inside its own process, like all other requests of its burst.
   */
  readonly waitsFor: 'lock' | 'half-open' | 'reply' | 'pool' | 'second connection' | 'program' | 'each other';
  /** The machine of the program that waits. */
  readonly host: string;
  /** The machine that should answer. */
  readonly peer?: string;
  readonly request: Pick<Holder, 'route' | 'operation'>;
  readonly connection?: number;
  /** Who has the lock, or the connections of the pool. */
  readonly holders: readonly Holder[];
  /** For a wait within the program: the other requests that were under way when it began. */
  readonly alongside?: readonly InvolvedRequest[];
}

export interface Holder {
  /** Such as `POST /orders/{order}`, or `background`. */
  readonly route: string;
  /** The id of the request's operation. */
  readonly operation?: string | undefined;
  readonly connection: number;
  readonly hasAnswered: boolean;
  /** Its program has lost the connection, and the server has not noticed. */
  readonly isAbandoned: boolean;
}

/** The evidence of `connections-returned`: the first request that has kept a connection. */
export interface LeakEvidence {
  readonly type: 'leak';
  readonly request: string;
  readonly operation: string;
  readonly isInTransaction: boolean;
}
