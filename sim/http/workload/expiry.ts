/**
 * Decides when clients log in again. A refusal looks the same whether a session expired or the application lost it, so clients assume expiry
 * and log in again. Once the faults are over, one client runs a *control*: it leaves a new session unused until it is as old as the refused
 * one was. If the application still accepts it, the old sessions were lost, and clients switch back to them.
 *
 * Times are in milliseconds since the start of the run.
 */
import type { RejectionDiagnosis } from '../../engine/scenario/catalogue/workload.ts';

/** What a client presents to the application. */
export interface Credentials {
  /** Makes the client use them. */
  use(): void;
  /** Whether their tokens and cookies say that they have run out. Undefined if they do not say when they do. */
  haveExpired(): boolean | undefined;
}

/** A response to a request that was sent with a login. */
export interface LoginResponse {
  /** The name of the operation. */
  readonly f: string;
  readonly isRead: boolean;
  readonly status: number;
  readonly isSuccess: boolean;
  readonly sentMs: number;
}

/** The login of one client, or the one that all clients share. */
export interface Login {
  readonly client: string;
  credentials: Credentials;
  sinceMs: number;
  /** When each kind of write has last succeeded in this session. */
  readonly writes: Map<string, number>;
  /** The first refusal since the session last worked. */
  refusal?: { readonly f: string; readonly status: number; readonly atMs: number } | undefined;
  /** The shortest-lived session of this login that was refused and replaced without proof that it had expired. */
  suspect?:
    | { readonly credentials: Credentials; readonly ageMs: number; readonly status: number }
    | undefined;
  /** Why the last attempt to log in again has not worked. */
  failure?: string | undefined;
  /** The application has lost its session. */
  isLost?: boolean;
  isRenewing?: boolean;
}

/** 401 is the status for missing credentials (RFC 9110, §15.5.2), but many applications use 403. */
const [unauthorized, forbidden] = [401, 403];
/** The shortest session lifetime that we assume. It is also the precision of session ages, since tokens count in whole seconds. */
const secondMs = 1000;
/** A write is only taken for a logout if a refusal follows it within this time. */
const logoutMs = 5000;
/**
 * How long a run must continue after clients switch back to their lost sessions. Until then, its last requests still include earlier
 * successes, so the result is in doubt.
 */
const aftermathMs = 10_000;

export class Expiry {
  /** Whether every refusal may be taken for an expiry, because that has been shown or no check depends on it. */
  isTrusted = false;
  readonly #nowMs: () => number;
  readonly #logins: Login[] = [];
  /** The operations that have succeeded, those among them that were refused later, and those that get 403 with a valid session. */
  readonly #worked = new Set<string>();
  readonly #guarded = new Set<string>();
  readonly #forbidden = new Set<string>();
  /** For each kind of write, the operations that have succeeded after it in the same session. `*` is any other write. */
  readonly #followers = new Map<string, Set<string>>();
  /** The login whose new session is left unused until `readyMs`. */
  #control: { readonly login: Login; readonly ageMs: number; unused?: Credentials | undefined } | undefined;
  #readyMs = 0;
  #lostMs = Number.NEGATIVE_INFINITY;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  add(client: string, credentials: Credentials): Login {
    const login = { client, credentials, sinceMs: this.#nowMs(), writes: new Map() };
    this.#logins.push(login);
    return login;
  }

  observe(login: Login, response: LoginResponse): void {
    const { f, status, isSuccess, sentMs } = response;
    if (sentMs < login.sinceMs) return;
    const isControl = this.#control?.login === login;
    if (login.isLost || (isControl && this.#control!.unused)) {
      if (!isSuccess || !this.#guarded.has(f)) return;
      // The refused session still works, so this application refuses requests for other reasons, too.
      [this.isTrusted, login.isLost] = [true, false];
    } else if (isSuccess) {
      this.#noteSuccess(login, response);
      if (isControl && this.#guarded.has(f)) this.#convict();
    } else if (status === unauthorized || (status === forbidden && !this.#forbidden.has(f))) {
      const isYoung = this.#nowMs() - login.sinceMs < secondMs && !isControl;
      if (isYoung && status === forbidden) this.#forbid(f);
      // 403 for a request that has never worked says nothing about the session.
      if (isYoung || !(this.#worked.has(f) || status === unauthorized)) return;
      login.refusal ??= { f, status, atMs: this.#nowMs() };
      if (isControl && this.#guarded.has(f)) {
        this.isTrusted ||= !this.#hasLoggedOut(login);
        [this.#control, login.suspect] = [undefined, undefined];
      }
      this.#guarded.add(f);
    }
  }

  #noteSuccess(login: Login, { f, isRead, sentMs }: LoginResponse): void {
    const { writes, refusal, failure } = login;
    this.#worked.add(f);
    for (const [write, atMs] of writes) {
      const followers = this.#followers.get(write)!;
      if (atMs <= sentMs) followers.add(f).add(isRead || write === f ? f : '*');
    }
    if (!isRead) writes.set(f, this.#nowMs());
    if (!this.#followers.has(f)) this.#followers.set(f, new Set());
    if (refusal === undefined || sentMs < refusal.atMs) return;
    // Without a new session to compare, a 403 is only taken for an expiry as long as nothing works.
    if (refusal.f === f || (refusal.status === forbidden && failure !== undefined)) this.#exempt(login);
  }

  /** The session works again, so its refusal had another reason. */
  #exempt(login: Login): void {
    if (login.refusal!.status === forbidden) this.#forbid(login.refusal!.f);
    Object.assign(login, { refusal: undefined, failure: undefined });
  }

  #forbid(f: string): void {
    this.#forbidden.add(f);
    this.#guarded.delete(f);
    for (const login of this.#logins) if (login.suspect?.status === forbidden) login.suspect = undefined;
  }

  /**
   * Called when the control session still works, so age cannot explain the refusals. Marks the sessions that were refused at about that age
   * as lost, and switches their clients back to them.
   */
  #convict(): void {
    const ageMsMax = 1.25 * this.#control!.ageMs + 2 * secondMs;
    this.#control = undefined;
    this.#lostMs = this.#nowMs();
    for (const login of this.#logins) {
      if (login.suspect === undefined || login.suspect.ageMs > ageMsMax) continue;
      this.replace(login, login.suspect.credentials);
      Object.assign(login, { suspect: undefined, isLost: true });
    }
  }

  /** Whether the refusal has followed a kind of write after which no session has ever been seen to work. */
  #hasLoggedOut({ writes, refusal }: Login): boolean {
    return [...writes].some(([write, atMs]) => {
      const followers = this.#followers.get(write)!;
      const isRecent = refusal !== undefined && refusal.atMs - atMs < logoutMs;
      return isRecent && !followers.has('*') && !followers.has(refusal.f);
    });
  }

  /** Makes a client use other credentials. */
  replace(login: Login, credentials: Credentials): void {
    credentials.use();
    login.writes.clear();
    Object.assign(login, { credentials, sinceMs: this.#nowMs(), refusal: undefined, failure: undefined });
  }

  /**
   * Logs in again if that is due. To be called between the operations of a client.
   * @param logIn resolves with new credentials, or with what has gone wrong
   */
  async renew(
    login: Login,
    areFaultsOver: boolean,
    logIn: () => Promise<Credentials | string>,
  ): Promise<void> {
    if (this.#isControlOver(login)) {
      const control = this.#control!;
      this.replace(login, control.unused!);
      control.unused = undefined;
      if (this.isTrusted) this.#control = undefined;
    }
    const reasons = this.#reasonsToRenew(login, areFaultsOver);
    if (reasons === undefined) return;
    const { hasExpired, isLockedOut, isControl } = reasons;
    const { credentials, refusal, sinceMs } = login;

    login.isRenewing = true;
    const next = await logIn();
    login.isRenewing = false;
    if (login.isLost) return;
    if (typeof next === 'string') {
      // Credentials that say that they are still valid have not expired.
      if (hasExpired !== false) login.failure = next;
    } else if (isControl && this.#control === undefined && login.suspect !== undefined) {
      const { ageMs, credentials: refused } = login.suspect;
      // Use the refused session while the new one ages. The current one may not be stable, as some applications end earlier sessions on login.
      this.replace(login, refused);
      this.#control = { login, ageMs, unused: next };
      this.#readyMs = this.#nowMs() + ageMs + secondMs;
    } else {
      const ageMs = (refusal?.atMs ?? 0) - sinceMs;
      if (refusal && isLockedOut && !hasExpired && !(login.suspect && login.suspect.ageMs <= ageMs))
        login.suspect = { credentials, ageMs, status: refusal.status };
      this.replace(login, next);
    }
  }

  /** Whether `renew` would do anything. */
  isDue(login: Login, areFaultsOver: boolean): boolean {
    return this.#isControlOver(login) || this.#reasonsToRenew(login, areFaultsOver) !== undefined;
  }

  /** Whether this login has set a session aside as a control, and it is time to use that. */
  #isControlOver(login: Login): boolean {
    const control = this.#control;
    return (
      control?.login === login &&
      control.unused !== undefined &&
      (this.isTrusted || this.#nowMs() >= this.#readyMs)
    );
  }

  /** Why this client should log in again now, or undefined if it should not. */
  #reasonsToRenew(login: Login, areFaultsOver: boolean) {
    if (login.isRenewing || login.isLost || this.#control?.login === login) return undefined;
    const hasExpired = this.#nowMs() - login.sinceMs >= secondMs && login.credentials.haveExpired();
    const isLockedOut = login.refusal !== undefined && !this.#hasLoggedOut(login);
    const isControl = areFaultsOver && this.#control === undefined && this.#youngestSuspect() === login;
    return hasExpired || isLockedOut || isControl ? { hasExpired, isLockedOut, isControl } : undefined;
  }

  #youngestSuspect(): Login | undefined {
    const suspects = this.isTrusted ? [] : this.#logins.filter(({ suspect }) => suspect !== undefined);
    return suspects.sort((left, right) => left.suspect!.ageMs - right.suspect!.ageMs)[0];
  }

  get diagnosis(): RejectionDiagnosis {
    const isLost = this.#logins.some((login) => login.isLost);
    const untilUs = 1000 * this.#readyMs;
    const { client, failure } = this.#logins.find((login) => login.failure !== undefined) ?? {};
    if (failure !== undefined)
      return {
        untilUs,
        reason: `the login of ${client} has expired or was lost, and logging in again failed: ${failure}`,
      };
    if (this.#youngestSuspect() !== undefined || (isLost && this.#nowMs() < this.#lostMs + aftermathMs))
      return {
        untilUs,
        reason: 'the run was too short to show whether a login has expired or the application has lost it',
      };
    if (!isLost) return { untilUs };
    return {
      untilUs,
      finding:
        'the application has lost sessions: they were refused at an age at which a new one still worked',
    };
  }
}
