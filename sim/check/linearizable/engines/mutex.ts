/** Locks that anyone may release: acquisitions and releases alternate; see alternation.ts. */
import { answeredFalse } from '../../models/model.ts';
import { calledAt, named, returnedAt } from '../../wording.ts';
import { illegalBecause, type LinearizabilityEngine } from '../engine.ts';
import { type AlternationTurn, operationsOf, stuckTurn } from './alternation.ts';

const rules = {
  take: 'held-twice',
  return: 'released-while-free',
  'saw taken': 'refused-while-free',
  'saw free': '',
} as const;

export const mutexEngine: LinearizabilityEngine = {
  name: 'turns',
  models: ['mutex'],
  judge(history, model) {
    const turns = history.map((operation): AlternationTurn => {
      const kind = operation.f === 'release' ? 'return' : answeredFalse(operation) ? 'saw taken' : 'take';
      return { operation, kind };
    });
    const stuck = stuckTurn(turns, model.initial === 'held');
    if (stuck === undefined) return { verdict: 'linearizable' };
    const { turn, last } = stuck;
    const isHeld = turn.kind === 'take';
    const since =
      last === undefined ? 'from the start' : `since ${named(last)}, which was called at ${calledAt(last)}`;
    const why =
      `${named(turn.operation)} returned at ${returnedAt(turn.operation)}, although the lock was ` +
      `${isHeld ? 'held' : 'free'} ${since}, and no other ${isHeld ? 'release' : 'acquisition'} had been ` +
      `called that could have come in between`;
    return illegalBecause(rules[turn.kind], why, operationsOf(stuck));
  },
};
