/**
 * A server that can be a member of a group. It probes the others in turn (§3.1, §4.3) and suspects before it condemns
 * (§4.2).
 */

import { AtomicFile } from '../building-blocks/atomic-file.ts';
import { inBackground } from '../building-blocks/background.ts';
import { answerOf } from '../building-blocks/calls.ts';
import { decodeJson, encodeJson } from '../building-blocks/json.ts';
import { count, list, nothing, object, oneOf, text } from '../building-blocks/shape.ts';
import { viewKind } from '../building-blocks/view-kind.ts';
import { type Host, type HostId, Refused, type Shapes, TimedOut } from '../host.ts';
import type { SwimOptions } from './options.ts';
import { type probingRound, sample } from './probing.ts';
import {
  type joiningIncarnation,
  type MemberState,
  type overrides,
  refutation,
  suspicionMs,
  transmissionsMax,
  type Update,
} from './state.ts';
import { UpdateQueue } from './update-queue.ts';

interface Updates {
  readonly updates: readonly Update[];
}

export type SwimWire = {
  ping(request: Updates): Updates;
  /** Requests an indirect ping of `member` (*ping-req* in the paper). */
  pingRequest(request: { readonly member: HostId } & Updates): { readonly isAlive: boolean } & Updates;
  /** Exchanges everything that is known, for members that may have missed updates. */
  sync(request: Updates): Updates;
  members(request: null): { readonly alive: readonly HostId[] };
  /**
   * Makes the server a member of the group to which `contacts` belong.
   * @throws Refused no contact answered
   */
  join(request: { readonly contacts: readonly HostId[] }): null;
  /** Makes the server leave the group. Resolves once another member knows. */
  leave(request: null): null;
};

const updates = list(
  object({ member: text, status: oneOf('alive', 'suspect', 'dead', 'left'), incarnation: count }),
);

const shapes: Shapes<SwimWire> = {
  ping: object({ updates }),
  pingRequest: object({ member: text, updates }),
  sync: object({ updates }),
  members: nothing,
  join: object({ contacts: list(text) }),
  leave: nothing,
};

export interface Rules {
  readonly overrides: typeof overrides;
  readonly joiningIncarnation: typeof joiningIncarnation;
  readonly probingRound: typeof probingRound;
}

/** The state that a `swim` member exposes. */
export interface SwimView {
  readonly incarnation: number;
  readonly isMember: boolean;
  /** Whether the server was not among the initial members. */
  readonly isNew: boolean;
  /** A counter that increases whenever `members` changes. It resets on every boot. */
  readonly revision: number;
  /** The known state of every member, including this server. */
  readonly members: ReadonlyMap<HostId, MemberState>;
}

export const swimView = viewKind<SwimView>('swim');

/** The durable state. */
interface Saved {
  readonly incarnation: number;
  readonly isMember: boolean;
}

export const swimMember =
  (options: SwimOptions, rules: Rules) =>
  async (host: Host<SwimWire>): Promise<void> => {
    const file = new AtomicFile(host.disk, 'member');
    const bytes = await file.read();
    const saved = bytes === null ? undefined : decodeJson<Saved>(bytes);
    const isMember = saved?.isMember ?? host.peers.includes(host.id);
    // Others may consider this member dead, which only a higher incarnation overrides.
    const incarnation = saved === undefined ? 0 : saved.incarnation + (isMember ? 1 : 0);
    const save = (state: Saved) => file.write(encodeJson(state));
    await save({ incarnation, isMember });
    new Member(host, options, rules, { incarnation, isMember }, save).start(saved !== undefined);
  };

class Member {
  readonly #host: Host<SwimWire>;
  readonly #options: SwimOptions;
  readonly #rules: Rules;
  readonly #save: (state: Saved) => Promise<void>;
  readonly #members = new Map<HostId, MemberState>();
  readonly #queue: UpdateQueue;
  readonly #below = (limit: number): number => this.#host.random.below(limit, 'target');
  #isMember: boolean;
  /** The latest incarnation, which may not be durable yet. */
  #incarnation: number;
  #round: HostId[] = [];
  /** How many probes in a row members have missed, as long as further misses would change their status. */
  readonly #missed = new Map<HostId, number>();
  /** Whether updates may have been missed that the others no longer repeat. */
  #needsSync = false;
  #isProbing = false;
  /** Counts joins and leaves, to detect that one was overtaken by another while it waited for the disk. */
  #transitions = 0;
  #revision = 0;

  constructor(
    host: Host<SwimWire>,
    options: SwimOptions,
    rules: Rules,
    { incarnation, isMember }: Saved,
    save: (state: Saved) => Promise<void>,
  ) {
    this.#host = host;
    this.#options = options;
    this.#rules = rules;
    this.#save = save;
    this.#incarnation = incarnation;
    this.#isMember = isMember;
    this.#queue = new UpdateQueue(transmissionsMax(host.peers.length));
    if (isMember) for (const peer of host.peers) this.#set(peer, { status: 'alive', incarnation: 0 });
    this.#announce(incarnation);
  }

  start(needsSync: boolean): void {
    const host = this.#host;
    this.#needsSync = needsSync;
    host.expose(() =>
      swimView.mark({
        incarnation: this.#ownState.incarnation,
        isMember: this.#isMember,
        isNew: !host.peers.includes(host.id),
        revision: this.#revision,
        members: this.#members,
      }),
    );
    host.accept(shapes);
    host.on('ping', ({ updates }, from) => {
      this.#receive(updates, from);
      // It has joined, and the update about that was missed.
      if (this.#isMember && !this.#members.has(from)) inBackground(host.clock, this.#sync(from));
      return { updates: this.#updatesFor(from) };
    });
    host.on('pingRequest', async ({ member, updates }, from) => {
      this.#receive(updates, from);
      return { isAlive: await this.#ping(member), updates: this.#updatesFor(from) };
    });
    host.on('sync', ({ updates }, from) => {
      this.#assertMember();
      this.#receive(updates, from);
      return { updates: this.#allUpdates() };
    });
    host.on('members', () => {
      this.#assertMember();
      const alive = [...this.#members]
        .filter(([, { status }]) => status === 'alive' || status === 'suspect')
        .map(([member]) => member);
      return { alive };
    });
    host.on('join', ({ contacts }) => this.#join(contacts));
    host.on('leave', () => this.#leave());
    this.#startProbing();
  }

  get #ownState(): MemberState {
    return this.#members.get(this.#host.id)!;
  }

  #assertMember(): void {
    if (!this.#isMember) throw new Refused('not a member');
  }

  #startProbing(): void {
    if (this.#isProbing) return;
    this.#isProbing = true;
    this.#runPeriod();
  }

  /** Periods start at fixed intervals, even if the last probe is not finished. */
  #runPeriod(): void {
    this.#isProbing = this.#isMember;
    if (!this.#isProbing) return;
    const { clock } = this.#host;
    clock.after(this.#options.period, () => this.#runPeriod());
    if (this.#needsSync) inBackground(clock, this.#catchUp());
    if (this.#round.length === 0) {
      // All of them: dead members may have come back, and those that left may have joined again through one that left, too.
      const others = [...this.#members.keys()].filter((member) => member !== this.#host.id);
      this.#round = [...this.#rules.probingRound(others, this.#below)];
    }
    const target = this.#round.pop();
    if (target === undefined) return;
    for (const member of new Set([target, ...this.#missed.keys()])) inBackground(clock, this.#probe(member));
  }

  /** All other members, including dead ones. */
  #others(): HostId[] {
    return [...this.#members]
      .filter(([member, { status }]) => status !== 'left' && member !== this.#host.id)
      .map(([member]) => member);
  }

  /** §3.1: pings a member, and asks others to ping it if there is no answer. */
  async #probe(target: HostId): Promise<void> {
    const known = this.#members.get(target)!;
    if (await this.#ping(target)) return;
    const candidates = this.#others().filter((member) => member !== target);
    const helpers = sample(candidates, this.#options.helpers, this.#below);
    const answers = await Promise.all(helpers.map((helper) => this.#pingThrough(helper, target)));
    const status = answers.includes(true) ? undefined : this.#countMiss(target, known);
    if (status === undefined) return;
    // Accuse the incarnation that did not answer: there may be a newer one by now.
    this.#receive([{ member: target, status, incarnation: known.incarnation }]);
    if (status === 'dead') return;
    // It may have been declared dead during the probe, and would then be probed in every period for ever.
    const isSuspect = this.#members.get(target)!.status === 'suspect';
    if (isSuspect && this.#options.failureThreshold > 0) this.#missed.set(target, 0);
    // Gossip may reach the suspect too late for a refutation to overtake the suspicion.
    await this.#ping(target);
  }

  /** Returns the new status of a member that has missed too many probes. */
  #countMiss(member: HostId, known: MemberState): 'suspect' | 'dead' | undefined {
    const { suspicionThreshold, failureThreshold } = this.#options;
    const threshold = { alive: suspicionThreshold, suspect: failureThreshold, dead: 0, left: 0 }[
      known.status
    ];
    if (threshold === 0) return undefined;
    // A probe that began before the last change says nothing about the new state.
    const isCurrent = this.#members.get(member) === known;
    const missed = 1 + (isCurrent ? (this.#missed.get(member) ?? 0) : 0);
    if (missed >= threshold) return known.status === 'alive' ? 'suspect' : 'dead';
    if (isCurrent) this.#missed.set(member, missed);
    return undefined;
  }

  async #ping(target: HostId): Promise<boolean> {
    const timeoutMs = this.#options.pingTimeout;
    const request = { updates: this.#updatesFor(target) };
    const answer = await answerOf(this.#host.call(target, 'ping', request, { timeoutMs }));
    if (answer === undefined) return false;
    this.#missed.delete(target);
    this.#receive(answer.updates, target);
    return true;
  }

  async #pingThrough(helper: HostId, member: HostId): Promise<boolean> {
    const { period, pingTimeout } = this.#options;
    const timeoutMs = Math.max(pingTimeout, period - pingTimeout);
    const request = { member, updates: this.#updatesFor(helper) };
    const answer = await answerOf(this.#host.call(helper, 'pingRequest', request, { timeoutMs }));
    if (answer === undefined) return false;
    if (answer.isAlive) this.#missed.delete(member);
    this.#receive(answer.updates, helper);
    return answer.isAlive;
  }

  async #catchUp(): Promise<void> {
    const others = this.#others();
    if (others.length === 0) return;
    const contact = others[this.#host.random.below(others.length, 'contact')]!;
    if (await this.#sync(contact)) this.#needsSync = false;
  }

  async #sync(other: HostId): Promise<boolean> {
    const timeoutMs = this.#options.period;
    const request = { updates: this.#allUpdates() };
    const answer = await answerOf(this.#host.call(other, 'sync', request, { timeoutMs }));
    if (answer === undefined) return false;
    this.#receive(answer.updates, other);
    return true;
  }

  #allUpdates(): Update[] {
    return [...this.#members].map(([member, state]) => ({ member, ...state }));
  }

  async #join(contacts: readonly HostId[]): Promise<null> {
    if (this.#isMember) return null;
    const { clock, random } = this.#host;
    const { period, requestTimeout } = this.#options;
    const deadline = clock.elapsed() + requestTimeout / 2;
    for (let next = random.below(Math.max(1, contacts.length), 'contact'); ; next++) {
      const leftMs = deadline - clock.elapsed();
      if (leftMs <= 0 || contacts.length === 0) throw new Refused('no contact answered');
      const contact = contacts[next % contacts.length]!;
      const timeoutMs = Math.min(period, leftMs);
      const answer = await answerOf(this.#host.call(contact, 'sync', { updates: [] }, { timeoutMs }));
      if (answer !== undefined) return this.#enter(answer.updates, contact);
      await clock.sleep(Math.min(10, leftMs));
    }
  }

  async #enter(updates: readonly Update[], contact: HostId): Promise<null> {
    this.#transitions += 1;
    const transition = this.#transitions;
    this.#incarnation = this.#rules.joiningIncarnation(this.#incarnation);
    const incarnation = this.#incarnation;
    await this.#save({ incarnation, isMember: true });
    if (transition !== this.#transitions) throw new TimedOut('overtaken by another request to join or leave');
    this.#isMember = true;
    this.#announce(incarnation);
    this.#receive(updates, contact);
    this.#host.log('joined', { incarnation, through: contact });
    this.#startProbing();
    return null;
  }

  /** Also tells the others if this server has left before, because they may not know. */
  async #leave(): Promise<null> {
    this.#transitions += 1;
    const incarnation = this.#incarnation;
    if (this.#isMember) this.#host.log('left', { incarnation });
    this.#isMember = false;
    await this.#save({ incarnation, isMember: false });
    if (this.#isMember) throw new TimedOut('overtaken by a request to join');
    // Not earlier: after a crash, the server could return in an incarnation that others know to have left.
    this.#announce(incarnation);
    const others = this.#others();
    const answers = await Promise.all(others.map((other) => this.#ping(other)));
    if (others.length > 0 && !answers.includes(true)) throw new TimedOut('no other member was reached');
    return null;
  }

  /** Recent updates, and any accusation against the receiver, so that it can refute. */
  #updatesFor(receiver: HostId): Update[] {
    if (!this.#isMember) return [{ member: this.#host.id, ...this.#ownState }];
    const known = this.#members.get(receiver);
    const isAccused = known !== undefined && known.status !== 'alive';
    const { updatesMax } = this.#options;
    // At least one: two members that consider each other dead must exchange refutations, not only accusations.
    const updates = this.#queue.take(isAccused ? Math.max(1, updatesMax - 1) : updatesMax);
    if (isAccused && !updates.some(({ member }) => member === receiver)) {
      updates.push({ member: receiver, ...known });
    }
    return updates;
  }

  #receive(updates: readonly Update[], from?: HostId): void {
    if (!this.#isMember) return;
    for (const { member, status, incarnation } of updates) {
      if (member === this.#host.id) this.#refute({ status, incarnation });
      else this.#update(member, { status, incarnation }, from);
    }
  }

  #update(member: HostId, state: MemberState, from?: HostId): void {
    const known = this.#members.get(member);
    if (known !== undefined && !this.#rules.overrides(state, known)) {
      // Someone missed that it left, and it may no longer be there to say so itself.
      if (known.status === 'left' && state.status !== 'left') this.#queue.add({ member, ...known });
      return;
    }
    this.#set(member, state);
    this.#queue.add({ member, ...state });
    const { status, incarnation } = state;
    if (status !== 'alive' || known?.status !== 'alive') {
      this.#host.log(`member ${status}`, { member, incarnation, ...(from !== undefined && { from }) });
    }
    if (status !== 'suspect' || this.#options.failureThreshold > 0) return;
    // A refutation would win even without the condition below, because its incarnation is higher.
    this.#host.clock.after(suspicionMs(this.#options.suspicion, this.#members.size), () => {
      if (this.#members.get(member) === state) this.#update(member, { ...state, status: 'dead' });
    });
  }

  /** §4.2: a member refutes with a higher incarnation, which must be durable before others see it. */
  #refute(claim: MemberState): void {
    const incarnation = refutation(this.#incarnation, claim);
    if (incarnation === undefined) {
      // Someone still has the old state, although the refutation is no longer repeated.
      const current = this.#ownState;
      if (claim.status !== 'alive' && current.incarnation > claim.incarnation)
        this.#announce(current.incarnation);
      return;
    }
    this.#incarnation = incarnation;
    this.#host.log('refuted', { claim: `${claim.status} in incarnation ${claim.incarnation}`, incarnation });
    const saved = this.#save({ incarnation, isMember: true });
    inBackground(
      this.#host.clock,
      saved.then(() => this.#announce(incarnation)),
    );
  }

  #announce(incarnation: number): void {
    const { id } = this.#host;
    const state: MemberState = { status: this.#isMember ? 'alive' : 'left', incarnation };
    this.#set(id, state);
    if (this.#isMember) this.#queue.add({ member: id, ...state });
  }

  #set(member: HostId, state: MemberState): void {
    this.#members.set(member, state);
    this.#missed.delete(member);
    this.#queue.transmissionsMax = transmissionsMax(this.#members.size);
    this.#revision += 1;
  }
}
