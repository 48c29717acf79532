/**
 * Changes the members of a cluster, as an operator would: one change after another, through the protocol's own client
 * library. Also knows which servers are members, as far as the operator can.
 */

import { type AnyProgram, type Host, type HostId, isCallError } from '../../../../protocols/host.ts';
import { type OperatorView, operatorView } from './operator-view.ts';

/** What the client library of a protocol with changing members offers. */
interface MembersClient {
  add(server: HostId): Promise<void>;
  remove(server: HostId): Promise<void>;
  /** Adds a server that does not count for quorums. Only present if the protocol has learners. */
  addLearner?(server: HostId): Promise<void>;
}

/** A server to be added or removed. */
export interface MembershipChange {
  readonly change: 'add' | 'addLearner' | 'remove';
  readonly server: HostId;
  /** Whether the cluster has confirmed the change. */
  isDone: boolean;
}

const retryMs = 50;

export class Membership {
  /** The members at the start of the run. */
  readonly initial: readonly HostId[];
  /** The members once all requested changes are done, except for learners, and for servers whose change may be abandoned. */
  planned: readonly HostId[];
  /** The learners once all requested changes are done. */
  learners: readonly HostId[] = [];
  #confirmed: readonly HostId[];
  /** The changes that are not confirmed yet. */
  #pending: readonly MembershipChange[] = [];
  /** The changes that are tried beside the pending ones, until they are confirmed or abandoned. */
  readonly #ventured = new Set<MembershipChange>();
  /** The unconfirmed changes that were attempted, and so may or may not have taken effect. */
  readonly #attempted = new Set<MembershipChange>();
  #host: Host<never> | undefined;
  #client: MembersClient | undefined;
  #isBusy = false;
  #hasGivenUp = false;

  constructor(initial: readonly HostId[]) {
    this.initial = initial;
    this.planned = initial;
    this.#confirmed = initial;
  }

  /** Every configuration that may be in force: several while the outcome of a change is unknown. */
  get possible(): readonly (readonly HostId[])[] {
    let all = [this.#confirmed];
    for (const change of this.#attempted) all = [...all, ...all.map((members) => changed(members, change))];
    return all;
  }

  /** The servers for which a change was attempted, and has not been confirmed. */
  get undecided(): HostId[] {
    return [...this.#attempted].map(({ server }) => server);
  }

  /** The program of the operator. */
  program(connect: (host: Host<never>) => MembersClient): AnyProgram {
    return (host: Host<never>) => {
      this.#host = host;
      this.#client = connect(host);
      // After a restart, the call that the killed operator was waiting for will never finish.
      this.#isBusy = false;
      host.expose(() => operatorView.mark({ unconfirmed: this.#unconfirmed }));
      void this.#work();
      for (const change of this.#ventured) void this.#insist(change);
    };
  }

  /** Makes the operator carry out a change after the ones before it. */
  request(change: MembershipChange['change'], server: HostId): MembershipChange {
    const requested: MembershipChange = { change, server, isDone: false };
    this.#pending = [...this.#pending, requested];
    this.planned = changed(this.planned, requested);
    this.learners = this.learners.filter((id) => id !== server);
    if (change === 'addLearner') this.learners = [...this.learners, server];
    // The work starts from a timer, because the operator's host must only be used in a turn of the operator.
    this.#host?.clock.after(0, () => void this.#work());
    return requested;
  }

  /** Makes the operator try a change at once, beside any others, until it is confirmed or abandoned. */
  venture(change: MembershipChange['change'], server: HostId): MembershipChange {
    const ventured: MembershipChange = { change, server, isDone: false };
    this.#ventured.add(ventured);
    this.#attempted.add(ventured);
    if (change === 'remove') this.planned = changed(this.planned, ventured);
    this.#host?.clock.after(0, () => void this.#insist(ventured));
    return ventured;
  }

  /** Returns the machine of the operator if it was still trying any of these changes. */
  abandon(changes: readonly MembershipChange[]): HostId | undefined {
    return changes.filter((change) => this.#ventured.delete(change)).length > 0 ? this.#host?.id : undefined;
  }

  /**
   * Starts no further changes. If everything is healed, the operator keeps retrying the changes that it has attempted. Otherwise it
   * gives up, because the leader may have bad links. An attempted change may still take effect.
   */
  end(isAllHealed: boolean): void {
    this.#hasGivenUp = !isAllHealed;
    if (!isAllHealed) this.#ventured.clear();
    this.#pending = this.#pending.filter((change) => isAllHealed && this.#attempted.has(change));
  }

  get #unconfirmed(): OperatorView['unconfirmed'] {
    if (this.#hasGivenUp) return null;
    const attempted = this.#pending.filter((change) => this.#attempted.has(change));
    return attempted.map(({ change, server }) => ({ change, server }));
  }

  async #work(): Promise<void> {
    if (this.#isBusy) return;
    this.#isBusy = true;
    for (let attempt = 0; this.#pending.length > 0; attempt++) {
      const candidates = this.#candidates();
      const next = candidates[attempt % candidates.length]!;
      this.#attempted.add(next);
      if (await this.#attempt(next)) {
        this.#confirm(next);
        this.#pending = this.#pending.filter((change) => change !== next);
      } else await this.#host!.clock.sleep(retryMs);
    }
    this.#isBusy = false;
  }

  async #insist(change: MembershipChange): Promise<void> {
    while (this.#ventured.has(change)) {
      if (await this.#attempt(change)) {
        this.#confirm(change);
        this.#ventured.delete(change);
        this.planned = changed(this.planned, change);
      } else await this.#host!.clock.sleep(retryMs);
    }
  }

  #confirm(change: MembershipChange): void {
    change.isDone = true;
    this.#confirmed = changed(this.#confirmed, change);
    this.#attempted.delete(change);
  }

  /**
   * The changes to attempt in turn. An operator who gets no reply tries the next change as well, unless it is for the
   * same server, or removes a server that the first change is meant to replace.
   */
  #candidates(): MembershipChange[] {
    const [first, second] = this.#pending;
    if (second === undefined || second.server === first!.server) return [first!];
    return first!.change === 'add' && second.change === 'remove' ? [first!] : [first!, second];
  }

  async #attempt({ change, server }: MembershipChange): Promise<boolean> {
    try {
      await this.#client![change]!(server);
      return true;
    } catch (error) {
      if (isCallError(error)) return false;
      throw error;
    }
  }
}

function changed(members: readonly HostId[], { change, server }: MembershipChange): readonly HostId[] {
  if (change !== 'add') return members.filter((id) => id !== server);
  return members.includes(server) ? members : [...members, server];
}
