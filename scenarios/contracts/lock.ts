/** What locks guarantee, and the resource that they protect. */
import { type HeldLock, type LockFact, lockContract } from '../../protocols/contracts/index.ts';
import { getOrCreate } from '../../sim/check/collections.ts';
import {
  defineInvariant,
  hasAny,
  mutualExclusion,
  perMachine,
  select,
  shownByStates,
  sometimesOver,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { lockNearMisses } from './near-misses/lock.ts';
import { factsOf, fromFacts, latestFacts, mayBeIdle, ofType, reading } from './reading.ts';

type Holding = Extract<LockFact, { readonly type: 'holds' }>;
type Write = Extract<LockFact, { readonly type: 'accepted' }>;

const { holds, accepted } = lockContract.facts;
const writes = factsOf([lockContract], lockNearMisses);
const acceptedWrites = select(writes.state, (facts) => ofType(facts, 'accepted'));

/** A machine that reports its locks whenever they change, instead of as a function, holds them until its next report or its end. */
const holdings = reading<readonly HeldLock[]>({
  kinds: [holds],
  start() {
    const latest = latestFacts(({ locks }: Holding, sinceUs) => ({
      sinceUs,
      locks: locks.map((lock) => ({ ...lock })),
    }));
    return (reports, observation) =>
      latest(reports, observation).flatMap(({ sinceUs, locks }) => {
        const passedMs = (observation.atUs - sinceUs) / 1000;
        if (passedMs === 0) return locks;
        return locks.map(({ remainingMs = Number.POSITIVE_INFINITY, ...lock }) => ({
          ...lock,
          remainingMs: remainingMs - passedMs,
        }));
      });
  },
});
const heldLocks = holdings.state;

/**
 * A lease lasts as long as its holder said in its last report. A client that is paused for longer does not hold the
 * lock any more, even if it still believes so when it continues: `fencing` checks what it does then.
 */
const leasesDoNotOverlap = mutualExclusion(
  'mutual-exclusion',
  'No two clients hold the same lock at the same time, unless they share it.',
  (state, atUs) =>
    heldLocks(state)?.map(({ key, isShared = false, limit = 0, remainingMs = Number.POSITIVE_INFINITY }) => ({
      resource: key,
      isShared,
      ...(limit > 0 && { limit }),
      ...(Number.isFinite(remainingMs) && { untilUs: atUs + Math.floor(remainingMs * 1000) }),
    })),
);

type Accepted = Write & { readonly sinceUs: number };

/** The writes that one machine has accepted. */
class Resource {
  /** By key. */
  readonly #last = new Map<string, Accepted>();
  /** By key and owner: the first write of the next holder. */
  readonly #followers = new Map<string, Accepted>();
  #incarnation: number | undefined;
  /** By key, owner and token: the incarnation that first reported such a write. */
  readonly #firstReports = new Map<string, number>();
  /** The last incarnation that has reported a write which no earlier one had. */
  #lastWithNews: number | undefined;

  /**
   * A machine that replays its journal after a restart reports old writes again. Only the last one of each key says where it stands.
   * That holds for one turn only: over several, a replay has the same facts as old holders who write to a resource that has forgotten them.
   */
  withoutReplay(writes: readonly Write[], incarnation: number): readonly Write[] {
    if (writes.length === 0) return writes;
    const hasRestarted = (this.#incarnation ?? incarnation) !== incarnation;
    this.#incarnation = incarnation;
    for (const { key, owner, token } of writes) {
      const first = getOrCreate(this.#firstReports, `${key} ${owner} ${token}`, () => incarnation);
      if (first === incarnation) this.#lastWithNews = incarnation;
    }
    return hasRestarted ? [...new Map(writes.map((write) => [write.key, write])).values()] : writes;
  }

  /** Whether the machine has restarted, and has only repeated its earlier reports since then. */
  get mayBeReplaying(): boolean {
    return this.#lastWithNews !== this.#incarnation;
  }

  /** Returns what is wrong with a write, and the earlier one that shows it. */
  accept(write: Accepted): readonly [words: string, other: Accepted] | undefined {
    const { key, owner, token } = write;
    const last = this.#last.get(key);
    if (last?.owner === owner && last.token === token) return undefined;
    this.#last.set(key, write);
    if (last === undefined) return undefined;
    if (last.token !== null && (token === null || token < last.token))
      return [
        `a write to "${key}" from ${owner} with token ${token}, after one from ${last.owner} with the newer token ${last.token}`,
        last,
      ];
    const follower = this.#followers.get(`${key} ${owner}`);
    if (follower)
      return [
        `a write to "${key}" from ${owner}, after one from the next holder of the lock, ${follower.owner}`,
        follower,
      ];
    this.#followers.set(`${key} ${last.owner}`, write);
    return undefined;
  }
}

/**
 * The holders of a lock write to the resource one after another (Kleppmann, *How to do distributed locking*, 2016): tokens
 * never decrease, and no holder writes again after a later one, even if the lock has no tokens.
 */
const fencing = defineInvariant(
  'fencing',
  'The resource accepts no write of a holder after it has accepted one of a later holder.',
  acceptedWrites,
  () => {
    // The replicas of a resource may lag behind each other.
    const resourceOf = perMachine(() => new Resource());
    return ({ host, incarnation, state: writes, atUs }) => {
      const resource = resourceOf(host);
      for (const write of resource.withoutReplay(writes, incarnation)) {
        const accepted = { ...write, sinceUs: atUs };
        const [words, other] = resource.accept(accepted) ?? [];
        if (other === undefined) continue;
        const states = [other, accepted].map(({ sinceUs, ...shows }) => ({ host, sinceUs, shows }));
        const about = { key: write.key, ids: [other.owner, write.owner] };
        const cure = `; if ${host} is only replaying its log after a restart, let it report nothing meanwhile, and then the last write of each key`;
        return {
          message: `${host} accepted ${words}${resource.mayBeReplaying ? cure : ''}`,
          ...shownByStates(states, about),
        };
      }
      return undefined;
    };
  },
  hasAny,
);

const lockPassedOn = sometimesOver(
  'lock-passed-on',
  'Two holders of a lock write to the resource, one after the other.',
  () => {
    const lastOf = new Map<string, string>();
    let hasHappened = false;
    return ({ state }) => {
      for (const { key, owner: holder } of acceptedWrites(state) ?? []) {
        hasHappened ||= lastOf.has(key) && lastOf.get(key) !== holder;
        lastOf.set(key, holder);
      }
      return hasHappened;
    };
  },
);

/** Without this, a run says nothing about shared locks. */
const lockShared = sometimesOver('lock-shared', 'Two clients share a lock.', () => {
  const sharedBy = new Map<string, readonly string[]>();
  let hasHappened = false;
  return ({ host, state }) => {
    const shared = heldLocks(state)?.filter(({ isShared }) => isShared) ?? [];
    sharedBy.delete(host);
    const others = [...sharedBy.values()].flat();
    hasHappened ||= shared.some(({ key }) => others.includes(key));
    if (shared.length > 0)
      sharedBy.set(
        host,
        shared.map(({ key }) => key),
      );
    return hasHappened;
  };
});

/** Fencing depends on this. Only tokens that reached a client count, because a server may lose others in a crash and reissue them. */
const tokensUnique = defineInvariant(
  'tokens-unique',
  'No fencing token is issued twice for one key.',
  heldLocks,
  () => {
    const ownerOf = new Map<string, { owner: string; host: string; sinceUs: number }>();
    return ({ host, state: locks, atUs }) => {
      for (const { key, owner = host, token = null } of locks) {
        if (token === null) continue;
        const other = ownerOf.get(`${token} ${key}`);
        if (other?.owner === owner) continue;
        ownerOf.set(`${token} ${key}`, { owner, host, sinceUs: atUs });
        if (other === undefined) continue;
        const message = `token ${token} of "${key}" was given to ${other.owner}, and to ${owner} at ${host}`;
        const states = [
          { host: other.host, sinceUs: other.sinceUs, shows: { token, owner: other.owner } },
          { host, sinceUs: atUs, shows: { token, owner } },
        ];
        const about = { key, ids: [String(token), other.owner, owner] };
        return { message, ...shownByStates(states, about) };
      }
      return undefined;
    };
  },
  (locks) => locks.some(({ token }) => typeof token === 'number'),
);

export const lockChecks: readonly Check[] = [
  ...[leasesDoNotOverlap, lockShared].map((check) => fromFacts(check, holdings, [holds])),
  mayBeIdle(fromFacts(tokensUnique, holdings, [holds])),
  ...[fencing, lockPassedOn].map((check) => fromFacts(check, writes, [accepted])),
];
