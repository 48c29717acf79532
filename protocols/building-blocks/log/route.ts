/**
 * How clients reach the leader (thesis §6.2). Servers that do not lead say who does, or relay the request for clients that
 * cannot reach the leader themselves.
 */
import {
  type Host,
  type HostId,
  isRefused,
  isTimedOut,
  Refused,
  type ReplyOf,
  type RequestOf,
  TimedOut,
  type Wire,
} from '../../host.ts';
import type { LogOptions } from './options.ts';

/** Part of every client request. */
export interface Relayed {
  /** Whether a server that does not lead passes the request on to the leader. */
  readonly relay: boolean;
  /** The same in all attempts at one request, and in no other request. */
  readonly id?: string;
  /** Counts the attempts at one request, to tell a retry from a late copy. */
  readonly attempt?: number;
}

/** The reply of a server that does not lead. */
export interface NotLeader {
  readonly status: 'not leader';
  /** The leader, as far as this server knows. */
  readonly leader: HostId | null;
  /** Whether it is certain that no copy of the request took effect on this server. */
  readonly definite: boolean;
}

/** The replies after which a client tries again, by their status. */
type Retried = NotLeader | { readonly status: 'unknown' } | { readonly status: 'behind' };

/** The outcome of one attempt: a reply, certainly no effect, or an unknown outcome. */
type Attempt<A> = { readonly reply: A } | 'refused' | 'unknown';

export type RouteOptions = Pick<LogOptions, 'attemptTimeout' | 'requestTimeout'>;

const pauseMsMin = 5;
const pauseMsMax = 160;

/** The client's side: finds the leader, and retries until it replies. */
export class LeaderRoute<W extends Wire> {
  readonly #host: Host<W>;
  readonly #servers: readonly HostId[];
  readonly #options: RouteOptions;
  /** Tells the requests of this client from those before its last restart. */
  readonly #incarnation: number;
  #requests = 0;
  /** The server to try next. */
  #target: HostId;
  /**
   * The index of the last server that was chosen without a hint. Hints do not move it: two removed servers that each lead to
   * the other would otherwise keep this machine from ever asking the members.
   */
  #turn: number;
  /** Whether the target must relay the request, because this machine cannot reach the leader. */
  #relay = false;
  /** Whether that relay has been chosen, but not asked yet. */
  #isRelayUntried = false;
  /** Servers that did not reply, and the `elapsed` time until which others relay requests to them. */
  readonly #silentUntil = new Map<HostId, number>();

  /** @param servers all servers that may lead, now or later */
  constructor(host: Host<W>, servers: readonly HostId[], options: RouteOptions) {
    this.#host = host;
    this.#servers = servers;
    this.#options = options;
    this.#incarnation = host.random.below(2 ** 32, 'incarnation');
    this.#turn = host.random.below(servers.length, 'server');
    this.#target = servers[this.#turn]!;
  }

  /** A server leads, according to itself or others: requests go there first. */
  leads(server: HostId): void {
    this.#silentUntil.delete(server);
    this.#turnTo(server);
  }

  /** A random server. */
  anyServer(): HostId {
    return this.#servers[this.#host.random.below(this.#servers.length, 'server')]!;
  }

  /** The `elapsed` time at which a request that starts now is abandoned. */
  deadline(): number {
    return this.#host.clock.elapsed() + this.#options.requestTimeout;
  }

  /**
   * Sends a request to one server after another until the leader replies.
   *
   * @param first the server to try first; by default the last one that replied
   * @throws Refused the request had no effect on any server
   * @throws TimedOut the outcome is unknown
   */
  async request<K extends keyof W & string>(
    kind: K,
    request: Omit<RequestOf<W, K>, 'relay'>,
    deadline: number,
    first?: HostId,
  ): Promise<Exclude<ReplyOf<W, K>, Retried>> {
    const { id: client, clock, random } = this.#host;
    const id = `${client} ${this.#incarnation} ${++this.#requests}`;
    let certainlyNothing = true;
    let pauseMs = pauseMsMin;
    if (first !== undefined) this.#turnTo(first);
    for (let number = 1; deadline - clock.elapsed() >= 1; number++) {
      const attempt = await this.#attempt(kind, request, { id, attempt: number }, deadline - clock.elapsed());
      if (typeof attempt === 'object') return attempt.reply;
      if (attempt === 'unknown') certainlyNothing = false;
      // Random, so that clients do not all come back at once.
      const wait = pauseMs / 2 + random.below(pauseMs * 500, 'retry pause') / 1000;
      pauseMs = Math.min(pauseMsMax, pauseMs * 2);
      await clock.sleep(Math.max(0, Math.min(wait, deadline - clock.elapsed())));
    }
    const message = `no leader served ${kind} within ${this.#options.requestTimeout} ms`;
    throw certainlyNothing ? new Refused(message) : new TimedOut(message);
  }

  /** Tries the target. If it does not serve the request, chooses the next one. */
  async #attempt<K extends keyof W & string>(
    kind: K,
    request: Omit<RequestOf<W, K>, 'relay'>,
    numbers: Omit<Relayed, 'relay'>,
    leftMs: number,
  ): Promise<Attempt<Exclude<ReplyOf<W, K>, Retried>>> {
    const { clock } = this.#host;
    // If the last request ran out of time before it could try a relay, this one does. Otherwise a client with a short timeout and long
    // pauses would go back to the silent leader every time, and never be served.
    if (numbers.attempt !== 1 || !this.#isRelayUntried) this.#forgetSilence();
    this.#isRelayUntried = false;
    const asked = this.#target;
    const relay = this.#relay;
    // The relay is known to be up, but the leader may be slow to reach through it.
    const attemptMs = Math.max(this.#options.attemptTimeout, relay ? leftMs / 2 : 0);
    const timeoutMs = Math.min(leftMs, attemptMs);
    const sent = { ...request, ...numbers, relay } as RequestOf<W, K>;
    let reply: ReplyOf<W, K>;
    try {
      reply = await this.#host.call(asked, kind, sent, { timeoutMs });
    } catch (error) {
      if (!isRefused(error) && !isTimedOut(error)) throw error;
      // Behind a relay it is unknown who was silent.
      if (!relay) this.#silentUntil.set(asked, clock.elapsed() + this.#options.requestTimeout);
      this.#turnTo(this.#next(asked));
      return isRefused(error) && !relay ? 'refused' : 'unknown';
    }
    if (!isRetried(reply)) return { reply: reply as Exclude<ReplyOf<W, K>, Retried> };
    if (reply.status !== 'not leader') {
      this.#turnTo(this.#next(asked));
      return reply.status === 'behind' ? 'refused' : 'unknown';
    }
    this.#turnFrom(asked, reply.leader);
    return reply.definite && !relay ? 'refused' : 'unknown';
  }

  /** Chooses the next target after a server that does not lead: the leader, or the same server as a relay to it. */
  #turnFrom(asked: HostId, leader: HostId | null): void {
    if (leader === null || leader === asked || this.#relay) this.#turnTo(this.#next(asked));
    else if (this.#silentUntil.has(leader)) this.#turnTo(asked, true);
    else this.#turnTo(leader);
  }

  #turnTo(server: HostId, relay = false): void {
    this.#target = server;
    this.#relay = relay;
    this.#isRelayUntried = relay;
  }

  /** Tries silent servers again after a while: they may be back, and are faster than a relay. */
  #forgetSilence(): void {
    const now = this.#host.clock.elapsed();
    for (const [server, until] of this.#silentUntil) {
      if (now < until) continue;
      this.#silentUntil.delete(server);
      this.#relay = false;
    }
  }

  /** Another server than the one that was asked, each in turn. */
  #next(asked: HostId): HostId {
    const { length } = this.#servers;
    this.#turn = (this.#turn + 1) % length;
    if (this.#servers[this.#turn] === asked) this.#turn = (this.#turn + 1) % length;
    return this.#servers[this.#turn]!;
  }
}

function isRetried(reply: unknown): reply is Retried {
  const { status } = reply as { readonly status: string };
  return status === 'not leader' || status === 'unknown' || status === 'behind';
}

/** One attempt at a write. */
interface Attempted extends Relayed {
  readonly session: string;
  readonly seq: number;
}

const refusedMax = 10_000;

const attemptText = ({ session, seq, attempt = 0 }: Attempted): string => `${session} ${seq} ${attempt}`;

/** The server's side: what a server does with client requests while it does not lead. */
export class Redirection<W extends Wire> {
  /** The latest writes that this server has refused, by attempt. Forgotten in a restart. */
  readonly #refused = new Set<string>();
  readonly #host: Host<W>;
  readonly #requestTimeoutMs: number;
  /** Until when this server, or its previous incarnation, may have accepted a copy of a request. */
  #ledUntil: number;

  constructor(host: Host<W>, { requestTimeout }: RouteOptions) {
    this.#host = host;
    this.#requestTimeoutMs = requestTimeout;
    this.#ledUntil = host.clock.elapsed();
  }

  /** To be called when this server ceases to lead. */
  deposed(): void {
    this.#ledUntil = this.#host.clock.elapsed();
  }

  /** Whether this server has told the client that this very attempt had no effect. If it leads by now, a late copy must not have one. */
  hasRefused(write: Attempted): boolean {
    return this.#refused.size > 0 && this.#refused.has(attemptText(write));
  }

  /**
   * Relays a request to the leader if the client asks for it, and otherwise says who leads.
   *
   * @throws TimedOut the leader did not reply; the outcome is unknown
   */
  async reply<K extends keyof W & string>(
    kind: K,
    request: RequestOf<W, K>,
    leader: HostId | null,
  ): Promise<ReplyOf<W, K> | NotLeader> {
    const relayed = request as Relayed;
    if (relayed.relay && leader !== null && leader !== this.#host.id) {
      const direct = { ...relayed, relay: false } as RequestOf<W, K>;
      try {
        return await this.#host.call(leader, kind, direct, { timeoutMs: this.#requestTimeoutMs });
      } catch (error) {
        if (!isRefused(error)) throw error;
      }
    }
    // Copies of a request arrive as long as its client may retry.
    const definite = this.#host.clock.elapsed() - this.#ledUntil > 2 * this.#requestTimeoutMs;
    if (definite && 'seq' in relayed) {
      this.#refused.add(attemptText(relayed as Attempted));
      if (this.#refused.size > refusedMax) this.#refused.delete(this.#refused.values().next().value!);
    }
    return { status: 'not leader', leader, definite };
  }
}
