/**
 * The near misses of isolation. Transactions are isolated as long as all who meet an undecided write order themselves in the same way around
 * it, whatever becomes of it (Adya, *Weak Consistency*, MIT 1999, §3.1).
 */
import {
  type CommitFact,
  type TransactionFact,
  transactionContract,
} from '../../../protocols/contracts/index.ts';
import { getOrCreate } from '../../../sim/check/collections.ts';
import type { NearMissRule } from '../../../sim/engine/index.ts';

type Access = 'read' | 'prepared';

/** A near miss that arises when a transaction touches a key on which another, undecided one has prepared a write. */
const conflict = (
  name: string,
  about: string,
  access: Access,
): NearMissRule<readonly (CommitFact | TransactionFact)[]> => ({
  name,
  about,
  contracts: [transactionContract.name],
  start() {
    const writersByKey = new Map<string, Set<string>>();
    const decided = new Set<string>();
    return {
      enters({ state: facts = [] }) {
        let hasEntered = false;
        for (const fact of facts) {
          if (fact.type === 'decided') decided.add(fact.transaction);
          if (!('key' in fact) || decided.has(fact.transaction)) continue;
          const writers = getOrCreate(writersByKey, fact.key, () => new Set<string>());
          for (const writer of writers) if (decided.has(writer)) writers.delete(writer);
          hasEntered ||= fact.type === access && writers.size > 0 && !writers.has(fact.transaction);
          if (fact.type === 'prepared') writers.add(fact.transaction);
        }
        return hasEntered;
      },
    };
  },
});

export const transactionNearMisses = [
  conflict('read-in-doubt', 'A transaction reads a key that an undecided one has prepared.', 'read'),
  conflict('rival-writes', 'Two undecided transactions have prepared the same key.', 'prepared'),
];
