/**
 * The sessions that could not be renewed after the set-up had waited for a rate limit. Clients do not log in again during an experiment,
 * so one whose session is over would silently take no part in it.
 */
import { getOrCreate } from '../../check/collections.ts';
import type { LoginResponse } from './expiry.ts';

/** How long after a failed renewal a 401 or 403 is blamed on it. A later one may just be due to the time that passes during experiments. */
const telltaleMs = 10_000;

interface OldSession {
  readonly client: string;
  /** Why logging in again has not worked. */
  readonly failure: string;
  readonly atMs: number;
  /** The operations that have got 401 or 403. */
  readonly rejected: Set<string>;
}

export class OldSessions {
  readonly #sessions = new Map<string, OldSession>();
  /** The clients for which each operation has succeeded. */
  readonly #served = new Map<string, Set<string>>();

  add(client: string, failure: string, atMs: number): void {
    this.#sessions.set(client, { client, failure, atMs, rejected: new Set() });
  }

  observe(client: string, { f, status, isSuccess, sentMs }: LoginResponse): void {
    if (this.#sessions.size === 0) return;
    if (isSuccess) getOrCreate(this.#served, f, () => new Set<string>()).add(client);
    const session = this.#sessions.get(client);
    if (session && (status === 401 || status === 403) && sentMs < session.atMs + telltaleMs)
      session.rejected.add(f);
  }

  /** Describes a session that was rejected for an operation which has only worked for others. */
  get lockOut(): string | undefined {
    const session = [...this.#sessions.values()].find(({ client, rejected }) =>
      [...rejected].some((f) => this.#served.get(f)?.has(client) === false),
    );
    return (
      session &&
      `${session.client} is rejected where other clients succeed. Its session may have expired while they waited for a rate limit, ` +
        `and ${session.failure} when it logged in again`
    );
  }
}

/** For `WorkloadContext.shared`. */
export const createOldSessions = (): OldSessions => new OldSessions();
