/**
 * Changes of the members. Those of the current configuration agree on the next one; from then on, operations need quorums of both, until
 * enough new replicas have read every key from a quorum of the old ones (Lynch & Shvartsman, *RAMBO*, DISC 2002; Gilbert, Lynch &
 * Shvartsman, *Distributed Computing* 23, 2010). A server refuses requests that rely on another membership than it knows, so that no
 * operation can use the old replicas alone once the new ones have begun to read.
 */
import { inBackground } from '../../building-blocks/background.ts';
import { answerOf } from '../../building-blocks/calls.ts';
import type { ChangeReply } from '../../building-blocks/log/changes.ts';
import { majority } from '../../building-blocks/quorum.ts';
import { type HostId, type RequestOf, TimedOut } from '../../host.ts';
import { synchronize, type Trees } from './anti-entropy.ts';
import { keptRanges, type Membership, stageOf, storedRanges, successorOf } from './configuration.ts';
import { demandsOf } from './consistency.ts';
import type { ServerContext } from './context.ts';
import { handoverQuorum, type Level } from './level.ts';
import type { LeaderlessWire, Outdated } from './messages.ts';
import { poll } from './poll.ts';
import { Reconfiguration } from './reconfiguration.ts';
import { neededOf, type Quorum, quorumsOf } from './regions.ts';

const pauseMsMin = 10;

export class Members {
  readonly #node: ServerContext;
  readonly #trees: Trees;
  readonly reconfiguration: Reconfiguration;
  #adopting: Promise<void> = Promise.resolve();
  /** The stage for which this server has all data. */
  #readyFor = 0;

  constructor(node: ServerContext, trees: Trees) {
    this.#node = node;
    this.#trees = trees;
    this.reconfiguration = new Reconfiguration(node);
    if (node.placement.membership.next !== null) this.#begin();
  }

  /** Serves a request of a server that knows the same members. If that one knows a later membership, this one adopts it first. */
  async serve<T>(stage: number, from: HostId, handle: () => T | Promise<T>): Promise<T | Outdated> {
    const { host, placement, options } = this.#node;
    if (stage > placement.stage) {
      const asked = host.call(from, 'membership', null, { timeoutMs: options.callTimeout });
      const membership = await answerOf(asked);
      if (membership !== undefined) await this.adopt(membership);
    }
    const reply = stage === placement.stage ? await handle() : undefined;
    // The members may have changed in the meantime.
    return reply === undefined || stage !== placement.stage ? { outdated: placement.membership } : reply;
  }

  /** Adopts a membership, unless this server knows a later one. Resolves when that is durable. */
  adopt(membership: Membership): Promise<void> {
    this.#adopting = this.#adopting.then(() => this.#adopt(membership));
    return this.#adopting;
  }

  async #adopt(membership: Membership): Promise<void> {
    const { host, placement, table } = this.#node;
    const known = placement.membership;
    if (stageOf(membership) <= placement.stage) return;
    const { current, next } = membership;
    const last = known.next ?? known.current;
    // Hints stay only with a server that has been a member all the time: see `mayKeepHints`.
    const hints =
      current.number <= last.number + 1 && [last, current].every(({ nodes }) => nodes.includes(host.id));
    const stores = storedRanges(host.id, membership);
    await table.adopt(membership, { ranges: keptRanges(host.id, known, membership), hints, stores });
    placement.membership = membership;
    host.log('members changed', { members: (next ?? current).nodes, stage: placement.stage });
    if (next !== null) this.#begin();
  }

  /** Reads the data that this server is going to store, and ends the change when enough servers have theirs. */
  #begin(): void {
    const { host } = this.#node;
    inBackground(host.clock, this.#read());
    inBackground(host.clock, this.#finish());
  }

  /** Reads every key of the ranges with new replicas from a quorum of the old ones. */
  async #read(): Promise<void> {
    const { host, placement, table, call } = this.#node;
    const { stage, membership } = placement;
    for (const range of placement.changing) {
      if (!membership.next!.ranges[range]!.includes(host.id)) continue;
      const before = this.#quorum(membership.current.ranges[range]!);
      await this.#repeatDuring(stage, async () => {
        const { enough, all } = poll([before], async (replica) => {
          if (replica !== host.id) {
            await synchronize(this.#node, this.#trees, replica, [range]);
            // Later writes must win against tombstones that some replicas still have.
            await table.raiseFloor((await call(replica, 'floor', {})).time);
          }
          if (placement.stage !== stage) throw new TimedOut('the members have changed');
        });
        // A write of a lower level may be on a single replica.
        await all;
        return (await answerOf(enough)) !== undefined;
      });
    }
    if (placement.stage === stage) this.#readyFor = stage;
  }

  /** Whether this server has all data of the ranges that it is going to store. */
  isReady(): boolean {
    return this.#readyFor === this.#node.placement.stage;
  }

  async #finish(): Promise<void> {
    const { placement, call } = this.#node;
    const { stage, membership } = placement;
    const next = membership.next!;
    const after = placement.changing.map((range) => this.#quorum(next.ranges[range]!));
    await this.#repeatDuring(stage, async () => {
      const ready = poll(after, async (node) => {
        if (!(await call(node, 'isReady', {})).yes) throw new TimedOut(`${node} is not ready`);
      });
      if ((await answerOf(ready.enough)) === undefined) return false;
      await this.adopt({ current: next, next: null });
      return true;
    });
  }

  /** Repeats a task until it succeeds or the members have changed, after longer and longer pauses. */
  async #repeatDuring(stage: number, task: () => Promise<boolean>): Promise<void> {
    const { host, placement, options } = this.#node;
    for (let pauseMs = pauseMsMin; placement.stage === stage && !(await task()); pauseMs *= 2) {
      await host.clock.sleep(Math.min(pauseMs, options.handoffInterval));
    }
  }

  /** Enough of these replicas to share one with every quorum of an operation. */
  #quorum(nodes: readonly HostId[]): Quorum {
    const { host, options } = this.#node;
    const { reads, writes } = demandsOf(options);
    const needed = (level: Level) => neededOf(quorumsOf(level, nodes, host.id, options.regions));
    return { nodes, needed: handoverQuorum(nodes.length, needed(reads), needed(writes)) };
  }

  /** Begins to add or remove a server. The client asks again until there is nothing left to do. */
  async change({ change, server, index }: RequestOf<LeaderlessWire, 'change'>): Promise<ChangeReply> {
    const { placement, options, rules, call } = this.#node;
    const { current, next } = placement.membership;
    const busy: ChangeReply = { status: 'busy', index: current.number, term: 0 };
    if (next !== null || current.number !== index) return busy;
    const wanted = successorOf(current, change, server, options.replicas);
    if (wanted === current) {
      // Servers that know a later membership do not answer.
      const members = [{ nodes: current.nodes, needed: majority(current.nodes.length) }];
      const answers = await answerOf(poll(members, (node) => call(node, 'isReady', {})).enough);
      return { status: answers === undefined ? 'unknown' : 'done' };
    }
    if (wanted.nodes.length === 0) return { status: 'impossible', why: `${server} is the last member` };
    const agreed = await answerOf(this.reconfiguration.propose(wanted));
    if (agreed === undefined) return { status: 'unknown' };
    await this.adopt(rules.replacedBy(current, agreed));
    return busy;
  }
}
