/** How a leader changes the members of its cluster, one server at a time (Ongaro's thesis, §4.1 and §4.2.1). */
import type { Clock, HostId } from '../../host.ts';
import { count, object, oneOf, text } from '../shape.ts';
import { CatchUp, type CatchUpStatus } from './catch-up.ts';
import { type Change, changed, type mayChange } from './configuration.ts';
import type { Replica } from './replica.ts';
import type { Unknown } from './requests.ts';
import type { NotLeader, Relayed } from './route.ts';
import { relayed } from './shapes.ts';
import type { Done } from './state.ts';

/** The configuration to change, so that a late copy of a request changes nothing. */
interface Edition {
  readonly index: number;
  readonly term: number;
}

type ChangeRequest = Change & Edition;

export type ChangeReply =
  | NotLeader
  | Unknown
  | { readonly status: 'done' }
  /** Nothing was changed: another change is not committed yet, or this is the latest configuration. */
  | ({ readonly status: 'busy' } & Edition)
  /** Nothing was changed: the new server does not keep up, or no voter would be left. */
  | { readonly status: 'impossible'; readonly why: string };

export type ChangeWire = {
  change(request: ChangeRequest & Relayed): ChangeReply;
};

const edition = { index: count, term: count };

export const changeShapes = {
  change: object({ ...relayed, change: oneOf('add', 'remove'), server: text, ...edition }),
};

/** The same for protocols with learners. */
export const learnerChangeShapes = {
  change: object({ ...relayed, change: oneOf('add', 'addLearner', 'remove'), server: text, ...edition }),
};

/** What changes need from the leader. */
interface Leadership {
  readonly replica: Replica;
  readonly term: number;
  readonly clock: Clock;
  readonly mayChange: typeof mayChange;
  /** A round of replication that takes less is quick enough for a new server. */
  readonly quickMs: number;
  /** The longest that a round may take. */
  readonly roundMsMax: number;
  isOver(): boolean;
  /** The last entry that every later leader will have. */
  settledTo(): number;
  /** Replicates to the members, and to `joining`. */
  follow(): void;
  /** The last entry that a server is known to store. */
  storedTo(server: HostId): number;
  /** Resolves to whether this server still leads. */
  confirmed(): Promise<boolean>;
  /** Learners are undefined if there are none. */
  propose(voters: readonly HostId[], learners?: readonly HostId[]): Promise<Done | Unknown>;
}

export class MemberChanges {
  /** A server that receives the log, but is no voter yet. */
  joining: HostId | null = null;
  readonly #leadership: Leadership;
  #progress: CatchUp | null = null;
  #settle: (status: CatchUpStatus) => void = () => {};

  constructor(leadership: Leadership) {
    this.#leadership = leadership;
  }

  /**
   * Adds a voter once it has caught up, adds a learner at once, or removes a server. Resolves when the change is committed;
   * undefined if the leadership ends before the change starts.
   */
  async change(request: ChangeRequest): Promise<ChangeReply | undefined> {
    const { replica, confirmed, isOver, propose } = this.#leadership;
    if (this.joining !== null || !this.#mayChange(request)) return this.#busy();
    const before = replica.configuration;
    const after = changed(before, request);
    if (after === before) return (await confirmed()) ? { status: 'done' } : undefined;
    if (after.voters.length === 0)
      return { status: 'impossible', why: `${request.server} is the last voter` };
    if (request.change === 'add') {
      const status = await this.#catchUp(request.server);
      if (isOver()) return undefined;
      if (status !== 'caught up') return { status: 'impossible', why: `${request.server} does not keep up` };
      if (!this.#mayChange(request)) return this.#busy();
    }
    return propose(after.voters, after.learners);
  }

  /** To be called when a server has replied, and regularly. */
  check(): void {
    if (this.joining === null) return;
    const { replica, clock, storedTo } = this.#leadership;
    const status = this.#progress!.status(storedTo(this.joining), replica.log.lastIndex, clock.elapsed());
    if (status !== 'behind') this.#settle(status);
  }

  /** The leadership has ended. */
  end(): void {
    this.#settle('too slow');
  }

  async #catchUp(server: HostId): Promise<CatchUpStatus> {
    const { replica, clock, quickMs, roundMsMax, follow } = this.#leadership;
    this.#progress = new CatchUp(replica.log.lastIndex, clock.elapsed(), quickMs, roundMsMax);
    const status = await new Promise<CatchUpStatus>((settle) => {
      this.joining = server;
      this.#settle = settle;
      follow();
    });
    this.joining = null;
    if (status !== 'caught up') follow();
    return status;
  }

  #busy(): ChangeReply {
    const { index, term } = this.#leadership.replica.configuration;
    return { status: 'busy', index, term };
  }

  #mayChange(request: ChangeRequest): boolean {
    const { replica, mayChange, settledTo, term } = this.#leadership;
    const { index, term: changedIn } = replica.configuration;
    if (request.index !== index || request.term !== changedIn) return false;
    const commitIndex = settledTo();
    return mayChange({
      configurationIndex: index,
      commitIndex,
      commitTerm: replica.log.termAt(commitIndex),
      term,
    });
  }
}
