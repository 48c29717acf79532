/** How replicas move from one view to the next (Castro & Liskov, ACM TOCS 2002, §4.5). */
import type { Host, HostId } from '../host.ts';
import type { PbftWire, ViewChange, ViewChanges, Vote } from './messages.ts';
import type { Plan } from './new-view.ts';
import { faultsOf } from './quorums.ts';
import type { Rules } from './rules.ts';
import type { Store } from './store.ts';
import { Vouchers } from './vouchers.ts';

export class Views {
  readonly #host: Host<PbftWire>;
  readonly #store: Store;
  readonly #rules: Rules;
  readonly #window: number;
  readonly #begin: (plan: Plan) => void;
  readonly #others: readonly HostId[];
  #vouchers = new Vouchers();
  /** What the new primary bases its view on, until enough replicas vouch for it. */
  #offered: ViewChanges | undefined;

  /**
   * @param window how far the requests in progress are from a stable checkpoint, at most
   * @param begin called when a view begins
   */
  constructor(host: Host<PbftWire>, store: Store, rules: Rules, window: number, begin: (plan: Plan) => void) {
    this.#host = host;
    this.#store = store;
    this.#rules = rules;
    this.#window = window;
    this.#begin = begin;
    this.#others = host.peers.filter((id) => id !== host.id);
    for (const [author, change] of store.viewState.changes) this.#vouchers.report(host.id, author, change);
  }

  get current(): number {
    return this.#store.viewState.view;
  }

  get primary(): HostId {
    const { peers } = this.#host;
    return peers[this.current % peers.length]!;
  }

  /** Whether this replica takes part in the view. Otherwise it waits for the primary. */
  get isActive(): boolean {
    return this.#store.viewState.isActive;
  }

  /** Whether this replica is the primary. */
  get isLed(): boolean {
    return this.primary === this.#host.id;
  }

  /** The requests with which the current view began; undefined in the first one. */
  get plan(): Plan | undefined {
    return this.#planOf(this.#store.viewState.changes);
  }

  /** Leaves the current view. Until another one begins, this replica takes part in none. */
  leaveFor(view: number): void {
    const { id } = this.#host;
    const { stable, checkpoints, prepared, accepted } = this.#store;
    const change: ViewChange = { view, stable, checkpoints: [...checkpoints.keys()], prepared, accepted };
    this.#store.enter({ view, isActive: false, changes: [[id, change]] });
    this.#offered = undefined;
    this.#vouchers = new Vouchers();
    this.#host.log('view change', { view });
    this.#store.afterSync(() => {
      if (this.current === view) this.#vouchFor(id, change);
    });
  }

  viewChange({ view, changes }: Parameters<PbftWire['viewChange']>[0], from: HostId): void {
    if (view !== this.current || !this.#others.includes(from)) return;
    for (const [author, change] of changes) {
      if (!this.#host.peers.includes(author) || !this.#isPlausible(change)) continue;
      this.#vouchers.report(from, author, change);
      if (author === from && !this.#vouchers.has(this.#host.id, author)) this.#vouchFor(author, change);
    }
    this.#tryToBegin();
  }

  newView({ view, changes }: Parameters<PbftWire['newView']>[0], from: HostId): void {
    if (view !== this.current || from !== this.primary) return;
    this.#offered = changes;
    this.#tryToBegin();
  }

  /** Sends another replica what it needs to take part in the current view. */
  sendTo(peer: HostId): void {
    const { view, isActive, changes } = this.#store.viewState;
    this.#host.send(peer, 'viewChange', { view, changes: this.#vouchers.reportedBy(this.#host.id) });
    if (isActive && this.isLed) this.#host.send(peer, 'newView', { view, changes });
  }

  #vouchFor(author: HostId, change: ViewChange): void {
    this.#vouchers.report(this.#host.id, author, change);
    const report = { view: this.current, changes: [[author, change]] as const };
    for (const peer of this.#others) this.#host.send(peer, 'viewChange', report);
    this.#tryToBegin();
  }

  /** Whether a correct replica could have sent this. */
  #isPlausible({ view, stable, prepared, accepted }: ViewChange): boolean {
    const isPast = (vote: Vote) =>
      vote.view < view && vote.sequence > stable && vote.sequence <= stable + this.#window;
    return view === this.current && prepared.every(isPast) && accepted.every(isPast);
  }

  /** The primary begins when the view changes leave no choice open, the others when they know that its view changes are authentic. */
  #tryToBegin(): void {
    if (this.isActive) return;
    const quorum = this.#rules.quorumOf(this.#host.peers.length);
    const changes = this.isLed ? this.#vouchers.reportedByAtLeast(quorum) : (this.#offered ?? []);
    const authors = new Set(changes.map(([author]) => author));
    if (authors.size < changes.length || !changes.every((change) => this.#isAuthentic(...change))) return;
    const plan = this.#planOf(changes);
    if (plan === undefined) return;
    const { current: view, isLed } = this;
    for (const [author, change] of changes) this.#vouchers.report(this.#host.id, author, change);
    this.#store.enter({ view, isActive: true, changes });
    this.#host.log('view entered', { view });
    this.#begin(plan);
    this.#store.afterSync(() => {
      if (isLed && this.current === view) for (const peer of this.#others) this.sendTo(peer);
    });
  }

  /** Whether this replica, or one of f + 1 others, got a view change from its author. */
  #isAuthentic(author: HostId, change: ViewChange): boolean {
    const isOwn = this.#vouchers.isReportedBy(this.#host.id, author, change);
    return isOwn || this.#vouchers.countFor(author, change) > faultsOf(this.#host.peers.length);
  }

  #planOf(changes: ViewChanges): Plan | undefined {
    return this.#rules.planOf(
      changes.map(([, change]) => change),
      this.#host.peers.length,
    );
  }
}
