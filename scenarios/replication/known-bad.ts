import { Refused } from '../../protocols/host.ts';
import { capWith } from '../../protocols/replication/cap/index.ts';
import { joined } from '../../protocols/replication/conflicts/context.ts';
import { lastWriteWins } from '../../protocols/replication/conflicts/stamped.ts';
import { leaderlessWith } from '../../protocols/replication/leaderless/index.ts';
import { multiPrimaryWith } from '../../protocols/replication/main.ts';
import { primarySecondaryWith } from '../../protocols/replication/primary-secondary/index.ts';
import { quorumsOf } from '../../protocols/replication/primary-secondary/quorums.ts';
import { variant } from '../general/variant.ts';

/** A primary and its secondaries with one mistake each, which the checks must find. */
export const knownBadPrimaries = [
  variant(
    'zoo/primary-acknowledges-alone',
    'A primary that acknowledges writes before any secondary has stored them.',
    primarySecondaryWith({
      quorums: (options, servers) => ({ ...quorumsOf(options, servers), acknowledgements: 0 }),
    }),
  ),
  variant(
    'zoo/primary-unfenced',
    'Secondaries that store entries from the primary of an earlier epoch than they have promised.',
    primarySecondaryWith({ isStale: () => false }),
  ),
  variant(
    'zoo/primary-session-forgets-writes',
    'Clients that read from any server, and do not say what they have written.',
    primarySecondaryWith({
      tokenAfter: (token, index, access) => (access === 'write' ? token : Math.max(token, index)),
    }),
    { options: { reads: 'any' } },
  ),
  variant(
    'zoo/primary-session-forgets-reads',
    'Clients that read from any server, and do not say what they have read.',
    primarySecondaryWith({
      tokenAfter: (token, index, access) => (access === 'read' ? token : Math.max(token, index)),
    }),
    { options: { reads: 'any' } },
  ),
  variant(
    'zoo/primary-promotes-stale-log',
    'A failover whose coordinator becomes primary even if other servers have a fresher log.',
    primarySecondaryWith({ freshest: (ends) => [...ends.keys()][0]! }),
  ),
  variant(
    'zoo/primary-promised-by-too-few',
    'A failover with a majority of the servers, of which none may have an acknowledged write.',
    primarySecondaryWith({
      quorums: (options, servers) => ({ ...quorumsOf(options, servers), promises: (servers >>> 1) + 1 }),
    }),
    { options: { acknowledgements: 1 } },
  ),
  variant(
    'zoo/primary-forgets-former-members',
    'A primary that counts only the new members while a failover may still start among the former ones.',
    primarySecondaryWith({ inForce: ({ configuration }) => [configuration] }),
    { options: { acknowledgements: 1 } },
  ),
  variant(
    'zoo/primary-asks-former-members',
    'A failover that counts the members which its coordinator knows, even if another server knows later ones.',
    primarySecondaryWith({ electorate: (self) => self }),
    {
      options: { acknowledgements: 1 },
      faults: [{ kind: 'members', weight: 3 }, { kind: 'partition', weight: 3 }, 'kill'],
    },
  ),
  variant(
    'zoo/primary-promoted-unfenced',
    'A server that becomes primary although the others have not promised to ignore the former one.',
    primarySecondaryWith({
      quorums: (options, servers) => ({ ...quorumsOf(options, servers), promises: 1 }),
    }),
  ),
];

/** Leaderless stores with one bug each. */
export const knownBadLeaderless = [
  variant(
    'zoo/leaderless-ignores-versions',
    'A leaderless store whose replicas answer reads although they lack the version that the client asks for.',
    leaderlessWith({ resolution: { ...lastWriteWins, includes: () => true } }),
    { options: { consistency: 'eventual' }, workload: { type: 'versioned-kv' } },
  ),
  variant(
    'zoo/leaderless-trusts-clocks',
    'A leaderless store that orders writes by the wall clocks of its servers.',
    leaderlessWith({ rules: { trustsClocks: () => true } }),
  ),
  variant(
    'zoo/leaderless-reads-unwritten',
    'A leaderless store that relies on R + W > N, because its reads do not write back what they return.',
    leaderlessWith({ rules: { writesBack: () => false } }),
  ),
  variant(
    'zoo/leaderless-sloppy-quorum',
    'A leaderless store whose quorums may include servers that do not store the key (Dynamo, §4.6).',
    leaderlessWith({ rules: { isSloppy: () => true } }),
  ),
  variant(
    'zoo/leaderless-never-repairs',
    'A leaderless store whose replicas never receive a write that they missed.',
    leaderlessWith({ rules: { repairsReads: () => false, comparesTrees: () => false } }),
    { options: { readLevel: 'one', writeLevel: 'one', hintedHandoff: false } },
  ),
  variant(
    'zoo/leaderless-reuses-stamps',
    'A leaderless store whose timestamps consist of a time and a server, so two writes may have the same one.',
    leaderlessWith({ rules: { dotOf: () => [0, 0] } }),
  ),
  variant(
    'zoo/leaderless-without-dots',
    'A leaderless store whose version vectors have no dots, and cannot identify single writes (Preguiça et al. 2010).',
    leaderlessWith({
      rules: { seen: (context, writer, count) => joined(context, { [writer]: [1, count] }) },
    }),
    { options: { conflict: 'siblings' } },
  ),
  variant(
    'zoo/leaderless-forgets-early',
    'A leaderless store that drops tombstones after a while, even if some replicas have not received them.',
    leaderlessWith({ rules: { mayForget: () => true } }),
    {
      options: {
        tombstoneGrace: 500,
        requestTimeout: 150,
        callTimeout: 30,
        attemptTimeout: 70,
        readRepair: false,
      },
      faults: ['partition', 'kill'],
    },
  ),
  variant(
    'zoo/leaderless-switches-at-once',
    'A leaderless store that uses only the new replicas of a key before these have read it from the old ones (RAMBO, DISC 2002).',
    leaderlessWith({ rules: { replacedBy: (_, next) => ({ current: next, next: null }) } }),
    { faults: [{ kind: 'members', weight: 3 }, { kind: 'partition', weight: 3 }, 'kill'] },
  ),
];

/** Multi-primary stores with one bug each. */
export const knownBadMultiPrimaries = [
  variant(
    'zoo/multi-primary-reuses-slots',
    'A multi-primary store whose servers number their writes from 1 again after a restart.',
    multiPrimaryWith({ rules: { dotOf: (_, count) => [0, count] } }),
    { workload: { type: 'objects' } },
  ),
  variant(
    'zoo/multi-primary-last-received-wins',
    'A multi-primary store that replaces the versions that it has by those that it receives.',
    multiPrimaryWith({
      rules: {
        merge: (known, { siblings, context }) => ({ siblings, context: joined(known.context, context) }),
      },
    }),
  ),
  variant(
    'zoo/multi-primary-answers-early',
    'A multi-primary store that acknowledges writes before they are on disk.',
    multiPrimaryWith({ rules: { acknowledged: () => Promise.resolve() } }),
    { workload: { type: 'objects' } },
  ),
  variant(
    'zoo/multi-primary-never-exchanges',
    'A multi-primary store whose servers never receive a write that was lost on the way.',
    multiPrimaryWith({ rules: { exchanges: false } }),
    { options: { conflict: 'siblings' } },
  ),
  variant(
    'zoo/multi-primary-forgets-former-members',
    'A multi-primary store that ignores a server once it is removed, even if it has writes that the others lack.',
    multiPrimaryWith({ rules: { hearsFormerMembers: false } }),
    { workload: { type: 'objects' } },
  ),
];

/** A store that detects partitions, with one bug. */
export const knownBadCap = [
  variant(
    'zoo/cap-forgets-begun-writes',
    'A store whose clients report a write as refused when a partition interrupts it, although it may take effect.',
    capWith({ interrupted: (message) => new Refused(message) }),
  ),
];
