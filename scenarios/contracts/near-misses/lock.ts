/**
 * The near misses of a lock. It is safe as long as nothing that an earlier holder does, or has sent, can affect a later one (Kleppmann,
 * *How to do distributed locking*, 2016).
 */
import type { HeldLock, LockFact } from '../../../protocols/contracts/index.ts';
import type { NearMissRule } from '../../../sim/engine/index.ts';

type Facts = readonly LockFact[];

/** One acquisition of a lock. */
interface Hold {
  readonly host: string;
  readonly owner: string;
  /** When its lease was to end, as of its first report. */
  readonly firstEndUs: number;
  /** When its lease ends, as of its last report. */
  endUs: number;
  /** Whether its holder has stopped reporting it while its lease was still running. */
  isReleased: boolean;
  isExtended: boolean;
}

/** A holder's clock may drift, so a lease only counts as extended if it has grown by this share. */
const extensionMin = 0.1;

type Change = 'granted' | 'extended';

/** Returns a function for one run, which keeps the latest hold of each key, and tells `listener` what happens to it. */
function followHolds(listener: (change: Change, previous: Hold | undefined) => void) {
  const latest = new Map<string, Hold>();
  const note = (
    host: string,
    atUs: number,
    { key, owner = host, remainingMs = Number.POSITIVE_INFINITY }: HeldLock,
  ) => {
    const [hold, endUs] = [latest.get(key), atUs + 1000 * remainingMs];
    if (hold?.owner !== owner || hold.isReleased) {
      latest.set(key, { host, owner, firstEndUs: endUs, endUs, isReleased: false, isExtended: false });
      return listener('granted', hold);
    }
    hold.endUs = endUs;
    if (hold.isExtended || !(endUs - hold.firstEndUs > extensionMin * 1000 * remainingMs)) return;
    hold.isExtended = true;
    listener('extended', hold);
  };
  const update = (host: string, atUs: number, facts: Facts) => {
    for (const fact of facts) {
      if (fact.type !== 'holds') continue;
      const locks = fact.locks.filter(({ isShared, remainingMs = 1 }) => !isShared && remainingMs > 0);
      for (const [key, hold] of latest)
        if (hold.host === host && atUs < hold.endUs && locks.every((lock) => lock.key !== key))
          hold.isReleased = true;
      for (const lock of locks) note(host, atUs, lock);
    }
  };
  return { latest, update };
}

const whenHoldChanges = (
  name: string,
  about: string,
  isNearMiss: (change: Change, previous: Hold | undefined) => boolean,
): NearMissRule<Facts> => ({
  name,
  about,
  start() {
    let hasEntered = false;
    const { update } = followHolds((change, previous) => {
      hasEntered ||= isNearMiss(change, previous);
    });
    return {
      enters({ host, atUs, state: facts = [] }) {
        hasEntered = false;
        update(host, atUs, facts);
        return hasEntered;
      },
    };
  },
});

const lateWrite: NearMissRule<Facts> = {
  name: 'late-write',
  about:
    'The resource accepts a write of a client whose lease has ended, or whose lock has been granted to another.',
  start() {
    const { latest, update } = followHolds(() => {});
    return {
      enters({ host, atUs, state: facts = [] }) {
        update(host, atUs, facts);
        return facts.some((fact) => {
          if (fact.type !== 'accepted') return false;
          const hold = latest.get(fact.key);
          return hold !== undefined && (hold.owner !== fact.owner || hold.endUs <= atUs);
        });
      },
    };
  },
};

export const lockNearMisses = [
  whenHoldChanges(
    'holder-replaced',
    'A client gets a lock that its previous holder has not released.',
    (change, previous) => change === 'granted' && previous?.isReleased === false,
  ),
  whenHoldChanges(
    'lease-extended',
    'A holder relies on its lock for longer than it was first granted, which every later server must know.',
    (change) => change === 'extended',
  ),
  lateWrite,
];
