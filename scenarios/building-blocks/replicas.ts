/** Invariants about all protocols that are built on the replicated log of `protocols/building-blocks/log`. */

import type { Configuration } from '../../protocols/building-blocks/log/entry.ts';
import { duration } from '../../protocols/options.ts';
import {
  atTheEnd,
  defineInvariant,
  defineSometimes,
  failed,
  inconclusive,
  passed,
  shownByStates,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { usualCheckTimings } from '../../sim/engine/scenario/catalogue/check-timing.ts';
import { withOptions } from '../../sim/engine/scenario/catalogue/with-options.ts';
import { madeFor } from '../general/made-for.ts';
import { entriesStay } from './entries-stay.ts';
import { builtOnRaft, type LogServer, leadership, logServer } from './log-servers.ts';

const snapshotInstalled: Check = defineSometimes(
  'snapshot-installed',
  'A server installs a snapshot, because the leader has discarded the entries that it lacks.',
  logServer,
  ({ state }) => state.snapshots.installed > 0,
);

type MembersView = Pick<LogServer, 'role' | 'lastApplied' | 'commitIndex' | 'configuration'>;

const leads = ({ role }: Pick<MembersView, 'role'>): boolean => role === 'leader' || role === 'primary';

export const hasChangedMembers = ({ configuration, commitIndex }: MembersView): boolean =>
  configuration.index > 0 && configuration.index <= commitIndex;

const membersChanged = defineSometimes(
  'members-changed',
  'A configuration other than the first one is committed.',
  logServer,
  ({ state }) => hasChangedMembers(state),
);

/** How a server belongs to a configuration. */
const statusIn = ({ voters, learners = [] }: Configuration, server: string) =>
  voters.includes(server) ? 'voter' : learners.includes(server) ? 'learner' : 'none';

/** The servers that have another status after a change. */
function serversChanged(before: Configuration, after: Configuration): string[] {
  const servers = [before, after].flatMap(({ voters, learners = [] }) => [...voters, ...learners]);
  return [...new Set(servers)].filter((server) => statusIn(before, server) !== statusIn(after, server));
}

/**
 * Quorums of different members may not share one, even if each server follows its own list correctly. If several servers change
 * at once, the majorities before and after may not share one either (Ongaro's thesis, §4.1).
 */
const sameMembers = defineInvariant(
  'same-members',
  'Servers that have applied the same entries of the log know the same members, which change one at a time.',
  logServer,
  () => {
    /** By the last entry that was applied: the first server that was seen there. */
    const first = new Map<
      number,
      { readonly host: string; readonly atUs: number; readonly members: string }
    >();
    const last = new Map<string, Omit<MembersView, 'commitIndex'>>();
    return ({ host, state: view, atUs }) => {
      const { lastApplied: applied, configuration } = view;
      const known = last.get(host);
      if (known?.lastApplied === applied && known.configuration === configuration && known.role === view.role)
        return undefined;
      last.set(host, { role: view.role, lastApplied: applied, configuration });
      // Others may take over several changes at once.
      const atOnce =
        known && leads(known) && leads(view) ? serversChanged(known.configuration, configuration) : [];
      if (atOnce.length > 1) {
        const message = `${host} changed the status of ${atOnce.join(' and ')} in one step`;
        const { voters, learners = [] } = configuration;
        const states = [{ host, sinceUs: atUs, shows: { voters, learners } }];
        return { message, ...shownByStates(states) };
      }
      // A later one is not committed, and may disappear.
      if (configuration.index > applied) return undefined;
      const { voters, learners = [] } = configuration;
      const members = JSON.stringify([[...voters].sort(), [...learners].sort()]);
      const other = first.get(applied);
      if (other === undefined) first.set(applied, { host, atUs, members });
      if (other === undefined || other.members === members) return undefined;
      const message = `${other.host} and ${host} have applied the entries up to ${applied}, and know different members`;
      const states = [
        { host: other.host, sinceUs: other.atUs, shows: { lastApplied: applied, members: other.members } },
        { host, sinceUs: atUs, shows: { lastApplied: applied, members } },
      ];
      return { message, ...shownByStates(states) };
    };
  },
);

interface Commit {
  readonly index: number;
  readonly hash: number;
  readonly applied: number;
  readonly stateHash: number;
}

/**
 * At the end of a run, every healed member has committed what the last leader had committed a while before, and nothing else,
 * and servers that have applied the same entries have the same state. A leader that is not healed may be slow to send its log.
 */
const followersCatchUp: Check = withOptions(
  {
    within: duration(1000, 'The time that a server has to catch up.'),
  },
  ({ within }) =>
    atTheEnd(
      'followers-catch-up',
      'At the end every server has the entries that the leader had committed a while before, and no others.',
      () => {
        const withinUs = within * 1000;
        const lastOf = new Map<string, Commit>();
        /** Of the leader of the latest term: the prefix hash at each committed index, and when it had committed how much. */
        let term = 0;
        let leader = '';
        let members: Configuration | undefined;
        let hashes: number[] = [];
        let steps: { readonly atUs: number; readonly index: number }[] = [];
        return {
          observe({ host, state, atUs }) {
            const view = logServer(state);
            if (view === undefined) {
              lastOf.delete(host);
              return;
            }
            const { log, commitIndex: index, lastApplied: applied, stateHash } = view;
            const hash = log.prefixHashAt(index);
            lastOf.set(host, { index, hash, applied, stateHash });
            const itsTerm = leadership.term(view);
            if (!leadership.leads(view) || itsTerm < term) return;
            if (itsTerm > term) [term, leader, hashes, steps] = [itsTerm, host, [], []];
            members = view.configuration;
            if (index < hashes.length) return;
            // Compacted entries have no hashes of their own.
            const shown = Math.max(hashes.length, log.firstIndex - 1);
            for (let at = shown; at <= index; at++) hashes[at] = log.prefixHashAt(at);
            steps.push({ atUs, index });
          },
          judge(nowUs, healed) {
            if (leader !== '' && healed?.has(leader) === false) return passed;
            const due = steps.findLast(({ atUs }) => atUs <= nowUs - withinUs);
            if (term === 0) return inconclusive('there was no leader');
            // A new leader has not had time to send what it has committed.
            if (due === undefined) return passed;
            for (const [host, { index, hash }] of lastOf) {
              if (healed?.has(host) === false || (members && statusIn(members, host) === 'none')) continue;
              const isBehind = index < due.index;
              if (!isBehind && (hashes[index] === undefined || hashes[index] === hash)) continue;
              const message = isBehind
                ? `at the end ${host} has committed ${index} entries, and the leader had committed ${due.index} ` +
                  `${withinUs / 1000} ms before`
                : `at the end the log of ${host} differs from the leader's, in the first ${index} entries`;
              const shows = { committed: index, due: due.index };
              const shown = shownByStates([{ host, sinceUs: nowUs, shows }], { epoch: term });
              return failed({ check: followersCatchUp.name, message, atUs: nowUs, ...shown });
            }
            const states = new Map<number, { readonly host: string; readonly stateHash: number }>();
            for (const [host, { applied, stateHash }] of lastOf) {
              const other = states.get(applied) ?? { host, stateHash };
              states.set(applied, other);
              if (other.stateHash === stateHash) continue;
              const message = `at the end ${other.host} and ${host} have applied the same ${applied} entries, and have different states`;
              const shown = shownByStates([
                {
                  host: other.host,
                  sinceUs: nowUs,
                  shows: { lastApplied: applied, stateHash: other.stateHash },
                },
                { host, sinceUs: nowUs, shows: { lastApplied: applied, stateHash } },
              ]);
              return failed({ check: followersCatchUp.name, message, atUs: nowUs, ...shown });
            }
            return passed;
          },
        };
      },
    ),
  { ...usualCheckTimings.finally, boundOption: 'within' },
);

export const replicaChecks: readonly Check[] = madeFor(
  [...builtOnRaft, 'replication/primary-secondary'],
  entriesStay(
    'entries-stay',
    'A server never loses entries that it has committed, or acknowledged to the leader of its term.',
  ),
  followersCatchUp,
  snapshotInstalled,
  sameMembers,
  membersChanged,
);
