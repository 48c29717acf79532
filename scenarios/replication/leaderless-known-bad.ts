/** Leaderless stores with one bug each. */
import type { Protocol } from '../../protocols/protocol.ts';
import {
  joined,
  type LeaderlessRules,
  lastWriteWins,
  leaderlessWith,
} from '../../protocols/replication/index.ts';

const storeWith = (name: string, about: string, rules: Partial<LeaderlessRules>): Protocol => ({
  ...leaderlessWith({ rules }),
  name,
  about,
});

export const knownBadLeaderless: readonly Protocol[] = [
  {
    ...leaderlessWith({ resolution: { ...lastWriteWins, includes: () => true } }),
    name: 'zoo/leaderless-ignores-versions',
    about:
      'A leaderless store whose replicas answer reads although they lack the version that the client asks for.',
  },
  storeWith(
    'zoo/leaderless-trusts-clocks',
    'A leaderless store that orders writes by the wall clocks of its servers.',
    { trustsClocks: () => true },
  ),
  storeWith(
    'zoo/leaderless-reads-unwritten',
    'A leaderless store that relies on R + W > N, because its reads do not write back what they return.',
    { writesBack: () => false },
  ),
  storeWith(
    'zoo/leaderless-sloppy-quorum',
    'A leaderless store whose quorums may include servers that do not store the key (Dynamo, §4.6).',
    { isSloppy: () => true },
  ),
  storeWith(
    'zoo/leaderless-never-repairs',
    'A leaderless store whose replicas never receive a write that they missed.',
    { repairsReads: () => false, comparesTrees: () => false },
  ),
  storeWith(
    'zoo/leaderless-reuses-stamps',
    'A leaderless store whose timestamps consist of a time and a server, so two writes may have the same one.',
    { dotOf: () => [0, 0] },
  ),
  storeWith(
    'zoo/leaderless-without-dots',
    'A leaderless store whose version vectors have no dots, and cannot identify single writes (Preguiça et al. 2010).',
    { seen: (context, writer, count) => joined(context, { [writer]: [1, count] }) },
  ),
  storeWith(
    'zoo/leaderless-forgets-early',
    'A leaderless store that drops tombstones after a while, even if some replicas have not received them.',
    { mayForget: () => true },
  ),
  storeWith(
    'zoo/leaderless-switches-at-once',
    'A leaderless store that uses only the new replicas of a key before these have read it from the old ones (RAMBO, DISC 2002).',
    { replacedBy: (_, next) => ({ current: next, next: null }) },
  ),
];
