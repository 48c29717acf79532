/** A server's work while it follows a primary: storing entries, and removing those that the primary does not have. */

import type { Replica } from '../../building-blocks/log/replica.ts';
import {
  type Conflict,
  conflictAt,
  followerCommit,
  keptTo,
  noConflict,
} from '../../building-blocks/log/replication.ts';
import { IncomingSnapshot } from '../../building-blocks/log/snapshot.ts';
import type { Host } from '../../host.ts';
import type {
  InstallReply,
  InstallRequest,
  PrimarySecondaryWire,
  ReplicateReply,
  ReplicateRequest,
} from './messages.ts';
import type { Rules } from './rules.ts';
import { comparable, covers, type Known } from './snapshot.ts';
import type { Statistics } from './statistics.ts';

/** What a secondary needs from its server. */
export interface Post {
  readonly host: Host<PrimarySecondaryWire>;
  readonly rules: Rules;
  readonly replica: Replica;
  readonly statistics: Statistics;
  /** Identifies the incarnation of this server. */
  readonly incarnation: number;
  /** The latest epoch that this server has promised. */
  readonly epoch: number;
  /** The epoch of the primary that it follows. */
  follows: number;
}

export class Secondary {
  readonly #post: Post;
  readonly #snapshot = new IncomingSnapshot();
  /** The primary's commit index. */
  knownCommit = 0;
  /** The log is equal to that of the primary of `epoch` up to `index`. */
  #agreed = { epoch: 0, index: -1 };

  constructor(post: Post) {
    this.#post = post;
  }

  accept(request: ReplicateRequest): ReplicateReply | Promise<ReplicateReply> {
    const { replica } = this.#post;
    const { log, snapshot } = replica;
    const known = this.#follow(request.epoch);
    this.knownCommit = request.commitIndex;
    const stretch = comparable(known, request);
    if (stretch === null) return this.#needsSnapshot();
    const { prevIndex, prevTerm, entries } = stretch;
    const conflict = conflictAt(log, prevIndex, prevTerm);
    if (conflict !== null) {
      return prevIndex <= snapshot.lastIndex ? this.#needsSnapshot() : this.refuse(conflict);
    }
    const kept = keptTo(log, prevIndex, entries);
    if (kept < snapshot.lastIndex) return this.#needsSnapshot();
    const truncates = kept < log.lastIndex;
    if (truncates) this.#truncateAfter(kept);
    const lastNew = prevIndex + entries.length;
    while (log.lastIndex < lastNew) replica.append(entries[log.lastIndex - prevIndex]!);
    this.#agree(request.epoch, lastNew);
    replica.commitTo(followerCommit(request.commitIndex, lastNew, log.lastIndex));
    if (lastNew <= replica.savedTo && !truncates) return this.#accepted();
    return this.#acceptWhenSaved(request.epoch);
  }

  /** Installs a snapshot from the primary unless the log already covers it. */
  async install(request: InstallRequest): Promise<InstallReply> {
    const { rules, replica, incarnation } = this.#post;
    const { epoch, lastIndex, length } = request;
    const refusal = () => ({ epoch: this.#post.epoch, received: null });
    if (!rules.isForIncarnation(request.incarnation, incarnation)) return refusal();
    if (!covers(this.#follow(epoch), request)) {
      const text = this.#snapshot.add(epoch, request);
      if (text.length < length) return { epoch: this.#post.epoch, received: text.length };
      this.#replaceBy(lastIndex, text);
    }
    this.#agree(epoch, lastIndex);
    replica.commitTo(lastIndex);
    await replica.save();
    return rules.isStale(epoch, this.#post.epoch) ? refusal() : { epoch, received: length };
  }

  #replaceBy(lastIndex: number, text: string): void {
    const { host, replica, statistics } = this.#post;
    const entries = Math.max(0, replica.log.lastIndex - lastIndex);
    const acknowledged = Math.max(0, replica.commitIndex - lastIndex);
    replica.install(text);
    statistics.entriesCut += entries;
    statistics.acknowledgedCut += acknowledged;
    host.log('snapshot installed', { index: lastIndex, entries, acknowledged });
  }

  /** Follows the primary of an epoch. Returns what is known about the two logs. */
  #follow(epoch: number): Known {
    const { replica } = this.#post;
    this.#post.follows = epoch;
    return { log: replica.log, agreedTo: this.#agreed.epoch === epoch ? this.#agreed.index : -1 };
  }

  #agree(epoch: number, index: number): void {
    const before = this.#agreed.epoch === epoch ? this.#agreed.index : -1;
    this.#agreed = { epoch, index: Math.max(before, index) };
  }

  /** Removes entries of an earlier primary, perhaps of this server itself, that the current one does not have. */
  #truncateAfter(index: number): void {
    const { host, replica, statistics } = this.#post;
    const entries = replica.log.lastIndex - index;
    const acknowledged = replica.truncateAfter(index);
    statistics.entriesCut += entries;
    statistics.acknowledgedCut += acknowledged;
    host.log('divergent tail cut', { after: index, entries, acknowledged });
  }

  async #acceptWhenSaved(epoch: number): Promise<ReplicateReply> {
    const { replica, rules } = this.#post;
    await replica.save();
    // Otherwise a later primary may have removed what was saved.
    return rules.isStale(epoch, this.#post.epoch) ? this.refuse() : this.#accepted();
  }

  #accepted(): ReplicateReply {
    return { ...this.refuse(), accepted: true };
  }

  #needsSnapshot(): ReplicateReply {
    return { ...this.refuse(), needsSnapshot: true };
  }

  refuse(conflict: Conflict = noConflict): ReplicateReply {
    const { epoch, incarnation } = this.#post;
    return { epoch, incarnation, accepted: false, ...conflict };
  }
}
