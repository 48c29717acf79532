/** Invariants about leaderless replication. */

import { majority } from '../../protocols/building-blocks/quorum.ts';
import { leaderlessView } from '../../protocols/replication/leaderless/view.ts';
import type { LeaderlessView, MultiPrimaryView } from '../../protocols/replication/main.ts';
import { multiPrimaryView } from '../../protocols/replication/multi-primary/primary.ts';
import {
  atTheEnd,
  defineInvariant,
  defineSometimes,
  either,
  type FinalInvariant,
  failed,
  inconclusive,
  passed,
  perMachine,
  type Selector,
  type SometimesAssertion,
  select,
  shownByStates,
  siblingsKept,
  tableNeverGoesBack,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { madeFor } from '../general/made-for.ts';
import { onceQuiet } from '../general/once-quiet.ts';
import { ofQuietReads, settleOption } from '../general/quiet-reads.ts';

/** What the servers of leaderless and multi-primary stores have in common. */
type StoredVersions = Pick<LeaderlessView | MultiPrimaryView, 'versions' | 'deleted' | 'stores'>;

const replica: Selector<StoredVersions> = either(leaderlessView.of, multiPrimaryView.of);

const server = leaderlessView.of;

/** Some replicas may already have dropped a tombstone; otherwise all that are up store the same. */
const replicasAgree: FinalInvariant = atTheEnd(
  'replicas-agree',
  'By the end of the run, all replicas of a key are equal.',
  () => {
    const views = new Map<string, StoredVersions>();
    return {
      observe({ host, up, state }) {
        const view = replica(state);
        // The server keeps updating this object.
        if (view !== undefined) views.set(host, view);
        else if (!up) views.delete(host);
      },
      judge(lastUs) {
        const first = new Map<string, { host: string; version: number }>();
        let compared = 0;
        const differ = (message: string, key: string, hosts: readonly string[]) =>
          failed({
            check: replicasAgree.name,
            message: `${message} in the end`,
            about: { hosts, key },
            atUs: lastUs,
          });
        for (const [host, { versions, deleted }] of views) {
          for (const [key, version] of versions) {
            for (const [lacking, { stores, versions: others }] of deleted.has(key) ? [] : views) {
              if (others.has(key) || !stores(key)) continue;
              return differ(`${host} stores "${key}", but ${lacking} still lacks it`, key, [lacking, host]);
            }
            const other = first.get(key);
            if (other === undefined) {
              first.set(key, { host, version });
              continue;
            }
            compared++;
            if (other.version === version) continue;
            return differ(`${other.host} and ${host} store different states of "${key}"`, key, [
              other.host,
              host,
            ]);
          }
        }
        return compared > 0 ? passed : inconclusive('no two servers stored the same key in the end');
      },
    };
  },
);

const storedNeverGoesBack = tableNeverGoesBack(
  'stored-never-goes-back',
  'A replica keeps every version that it has exposed, or a newer one, even after a crash.',
  {
    noun: 'time',
    restarts: 'keep it',
    of: 'keys',
    numbers: select(server, ({ times }) => times),
    // A server that becomes a replica again may receive an old hint before it has read from the others.
    generation: (state, key) => server(state)?.replicaSince?.(key),
  },
);

/** `stored-never-goes-back` says nothing about a key that is gone. Read repair usually restores it before a client notices. */
const valuesKept = defineInvariant(
  'values-kept',
  'A replica drops a key only after it has been deleted.',
  leaderlessView.of,
  () => {
    /** By server: its keys that are not deleted, and since when it has been their replica. */
    const keptBy = perMachine(() => new Map<string, number | undefined>());
    return ({ host, state: { versions, deleted, replicaSince }, atUs }) => {
      const kept = keptBy(host);
      for (const [key, since] of kept) {
        if (versions.has(key) && !deleted.has(key)) continue;
        kept.delete(key);
        if (versions.has(key) || replicaSince(key) !== since) continue;
        return {
          message: `${host} has dropped "${key}", which was not deleted`,
          ...shownByStates([{ host, sinceUs: atUs, shows: { keys: [...versions.keys()] } }], { key }),
        };
      }
      for (const key of versions.keys())
        if (!deleted.has(key) && !kept.has(key)) kept.set(key, replicaSince(key));
      return undefined;
    };
  },
);

/** Replicas may converge without it, by read repair and anti-entropy, but only later. */
const hintsDelivered = defineInvariant(
  'hints-delivered',
  'A server that keeps a write for another one drops it only when that one has stored it, or a newer one. It survives restarts.',
  leaderlessView.of,
  () => {
    /** The latest time that each server has stored, by server and key. */
    const storedBy = perMachine(() => new Map<string, number>());
    const last = new Map<string, ReadonlyMap<string, number>>();
    return ({ host, state, atUs }) => {
      const { times, owed } = state;
      const storedByHost = storedBy(host);
      for (const [key, time] of times) raise(storedByHost, key, time);
      const before = last.get(host);
      if (before === owed) return undefined;
      last.set(host, owed);
      for (const [name, time] of before ?? []) {
        const at = name.indexOf(' ');
        const [target, key] = [name.slice(0, at), name.slice(at + 1)];
        // After a delivery, the server may keep an older write whose coordinator noticed only now that it was lost.
        if (Math.max(owed.get(name) ?? -1, storedBy(target).get(key) ?? -1) >= time) continue;
        const message = `${host} dropped a write of "${key}" that it kept for ${target}, which has not stored it`;
        const states = [{ host, sinceUs: atUs, shows: { key, time } }];
        return { message, ...shownByStates(states, { key }) };
      }
      return undefined;
    };
  },
);

const hasReported = ({ reported }: LeaderlessView): boolean => Boolean(reported);

/** A missing copy seldom shows: read repair, hints and the next write add it before a read depends on it. */
const majoritiesStore = defineInvariant(
  'majorities-store',
  'With the level quorum, a version is reported to its writer or a reader only when a majority of its replicas has it, or a newer one. While they change, that holds for the old and the new ones.',
  server,
  () => {
    /** The latest time that each server has stored, by server and key. */
    const storedBy = perMachine(() => new Map<string, number>());
    const last = new Map<string, LeaderlessView['reported']>();
    return ({ host, state, atUs }) => {
      const { times, reported } = state;
      const storedByHost = storedBy(host);
      for (const [key, time] of times) raise(storedByHost, key, time);
      if (!reported || last.get(host) === reported) return undefined;
      last.set(host, reported);
      const { key, time, replicas } = reported;
      const has = (node: string) => (storedBy(node).get(key) ?? -1) >= time;
      const lacking = replicas.find((nodes) => nodes.filter(has).length < majority(nodes.length));
      if (lacking === undefined) return undefined;
      return {
        message: `${host} has reported a version of "${key}" that no majority of ${lacking.join(', ')} has stored`,
        ...shownByStates([{ host, sinceUs: atUs, shows: { key, time, storedBy: lacking.filter(has) } }], {
          key,
        }),
      };
    };
  },
  hasReported,
);

/** The condition under which RAMBO may retire a configuration (Lynch & Shvartsman, DISC 2002). */
const takeoverComplete = defineInvariant(
  'takeover-complete',
  'With the level quorum, a new replica says that it is ready only when it has every version that was reported before the change began, or a newer one.',
  leaderlessView.of,
  () => {
    /** By key: the latest time that has been reported, and that of the latest tombstone. */
    const [latest, deletions] = [new Map<string, number>(), new Map<string, number>()];
    /** What had been reported when the first server reached a stage. */
    const before = new Map<number, ReadonlyMap<string, number>>();
    return ({ host, state: view, atUs }) => {
      const { stage, times, reported, deleted } = view;
      if (!before.has(stage)) before.set(stage, new Map(latest));
      if (reported) raise(latest, reported.key, reported.time);
      for (const key of deleted) raise(deletions, key, times.get(key) ?? -1);
      for (const [key, time] of before.get(stage)!) {
        // All replicas may have dropped a tombstone.
        if (Math.max(times.get(key) ?? -1, deletions.get(key) ?? -1) >= time || !view.hasTakenOver(key))
          continue;
        const shows = { key, time: times.get(key) ?? null, reported: time };
        return {
          message: `${host} has taken over "${key}" without a version that was reported before the members changed`,
          ...shownByStates([{ host, sinceUs: atUs, shows }], { key }),
        };
      }
      return undefined;
    };
  },
  hasReported,
);

/** Otherwise a coordinator that has missed a change could use the old replicas alone. Not for sloppy quorums, where others answer for a replica. */
const answersCurrent = defineInvariant(
  'answers-current',
  'A coordinator counts no answer of a replica that already knew later members when it was asked.',
  leaderlessView.of,
  () => {
    /** By incarnation of a coordinator. */
    const begun = new Map<string, number>();
    /** By server and stage: the rounds that had begun when the server reached that stage. */
    const reachedBy = perMachine(() => new Map<number, ReadonlyMap<string, number>>());
    return ({ host, incarnation, state, atUs }) => {
      const { stage, rounds } = state;
      const coordinator = `${host} ${incarnation}`;
      const stages = reachedBy(host);
      if (!stages.has(stage)) stages.set(stage, new Map(begun));
      begun.set(coordinator, rounds.begun);
      const { complete } = rounds;
      if (complete === null) return undefined;
      for (const replica of complete.answered) {
        for (const [later, before] of reachedBy(replica)) {
          if (later <= complete.stage || complete.number <= (before.get(coordinator) ?? 0)) continue;
          return {
            message: `${host} has counted an answer of ${replica}, which already knew later members`,
            ...shownByStates([{ host, sinceUs: atUs, shows: { stage: complete.stage, replica, later } }], {
              hosts: [host, replica],
            }),
          };
        }
      }
      return undefined;
    };
  },
);

function raise(times: Map<string, number>, key: string, time: number): void {
  if (time > (times.get(key) ?? -1)) times.set(key, time);
}

const did = (
  name: string,
  about: string,
  statistic: keyof LeaderlessView['statistics'],
): SometimesAssertion => defineSometimes(name, about, server, ({ state }) => state.statistics[statistic] > 0);

const happened: readonly SometimesAssertion[] = [
  did('read-written-back', 'A read writes back the version that it returns.', 'writeBacks'),
  did('read-repaired', 'A read repairs an outdated replica.', 'readRepairs'),
  did('hint-handed-over', 'A server receives writes that another one kept for it.', 'handoffs'),
  did('replicas-exchanged', 'A comparison of replicas finds a missing write.', 'exchanged'),
  did('siblings-read', 'A read returns siblings.', 'siblingReads'),
  defineSometimes(
    'replica-replaced',
    'The members change twice, and keys move to different replicas.',
    server,
    ({ state }) => state.stage >= 4,
  ),
  did('deletion-forgotten', 'All replicas drop a tombstone.', 'forgotten'),
];

const keepsSiblings: Check = {
  name: 'siblings-kept',
  about:
    'An acknowledged write is lost only if a client that had seen it overwrote it, and overwritten values do not return.',
  kind: 'history',
  options: { settle: settleOption },
  fits: ({ name }) => name === 'siblings',
  ...ofQuietReads(({ f }) => f === 'get', siblingsKept),
};

export const leaderlessChecks: readonly Check[] = [
  ...madeFor(['replication/leaderless', 'replication/multi-primary'], onceQuiet(replicasAgree)),
  ...madeFor(
    ['replication/leaderless'],
    storedNeverGoesBack,
    valuesKept,
    hintsDelivered,
    majoritiesStore,
    takeoverComplete,
    answersCurrent,
    ...happened,
  ),
  keepsSiblings,
];
