/**
 * The near misses of an event log. It is safe as long as each new leader of a partition finds every event that an earlier one has committed,
 * or may still commit (Junqueira, Kelly & Reed, *Durability with BookKeeper*, 2013).
 */
import type { EventLogFact } from '../../../protocols/contracts/index.ts';
import { getOrCreate } from '../../../sim/check/collections.ts';
import { same } from '../../../sim/check/plain.ts';
import type { NearMissRule } from '../../../sim/engine/index.ts';

interface StoredEvent {
  readonly event: unknown;
  readonly replicas: Set<string>;
  /** How often the partition had been taken over when the first replica stored the event. */
  readonly takeovers: number;
}

/** What all machines have reported about one partition. */
class Partition {
  /** The broker that has last begun to take over. */
  leader: string | undefined;
  takeovers = 0;
  readonly replicas = new Set<string>();
  /** By offset: the event that was last stored there. */
  readonly stored = new Map<number, StoredEvent>();
  readonly committed = new Set<number>();
  storedMax = -1;
  committedMax = -1;

  note(fact: EventLogFact, host: string): void {
    if (fact.type === 'leads') {
      this.leader = host;
      this.takeovers += 1;
    } else if (fact.type === 'committed') {
      this.committed.add(fact.offset);
      this.committedMax = Math.max(this.committedMax, fact.offset);
    } else {
      const { offset, event } = fact;
      if (!this.stored.has(offset) || this.hasOtherThan(event, offset))
        this.stored.set(offset, { event, replicas: new Set(), takeovers: this.takeovers });
      this.stored.get(offset)!.replicas.add(host);
      this.replicas.add(host);
      this.storedMax = Math.max(this.storedMax, offset);
    }
  }

  hasOtherThan(event: unknown, offset: number): boolean {
    return this.stored.has(offset) && !same(this.stored.get(offset)!.event, event);
  }
}

/** @param isNearMiss sees the partition as it was before the fact */
const nearMiss = (
  name: string,
  about: string,
  isNearMiss: (fact: EventLogFact, partition: Partition, host: string) => boolean,
): NearMissRule<readonly EventLogFact[]> => ({
  name,
  about,
  start() {
    const partitions = new Map<string, Partition>();
    return {
      enters({ host, state: facts = [] }) {
        let hasEntered = false;
        for (const fact of facts) {
          const partition = getOrCreate(partitions, fact.partition, () => new Partition());
          hasEntered ||= isNearMiss(fact, partition, host);
          partition.note(fact, host);
        }
        return hasEntered;
      },
    };
  },
});

export const eventLogNearMisses = [
  nearMiss(
    'uncommitted-tail',
    'A broker takes over while the last event is stored, but not committed.',
    ({ type }, { storedMax, committedMax }) => type === 'leads' && storedMax > committedMax,
  ),
  nearMiss(
    'late-copy',
    'A replica stores an uncommitted event that dates from before a takeover.',
    (fact, { stored, committed, takeovers }, host) => {
      if (fact.type !== 'stored' || committed.has(fact.offset)) return false;
      const known = stored.get(fact.offset);
      if (known === undefined || known.replicas.has(host)) return false;
      return known.takeovers < takeovers && same(known.event, fact.event);
    },
  ),
  nearMiss(
    'late-commit',
    'A broker is the first to commit an event, although another one has begun to take over.',
    (fact, { committed, leader }, host) =>
      fact.type === 'committed' && !committed.has(fact.offset) && (leader ?? host) !== host,
  ),
  nearMiss(
    'contested-offset',
    'An event is stored at an offset at which another one has been stored.',
    (fact, partition) => fact.type === 'stored' && partition.hasOtherThan(fact.event, fact.offset),
  ),
  nearMiss(
    'lone-copy',
    'An event is committed while only one of several replicas has stored it.',
    (fact, { stored, committed, replicas }) =>
      fact.type === 'committed' &&
      !committed.has(fact.offset) &&
      replicas.size > 1 &&
      stored.get(fact.offset)?.replicas.size === 1,
  ),
];
