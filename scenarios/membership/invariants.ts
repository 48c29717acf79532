/** Invariants about what the members of a group know about each other. */

import { swimView } from '../../protocols/membership/member.ts';
import { rankOf, rankText } from '../../protocols/membership/state.ts';
import { duration } from '../../protocols/options.ts';
import {
  defineInvariant,
  defineSometimes,
  failuresDetected,
  select,
  shownByStates,
  tableNeverGoesBack,
  viewsConverge,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { inTime } from '../../sim/engine/scenario/catalogue/check-timing.ts';
import { madeFor } from '../general/made-for.ts';

const swimMember = swimView.of;
const revision = select(swimMember, (view) => view.revision);

const standings = tableNeverGoesBack(
  'standing-never-goes-back',
  'What a member knows about another one is never replaced by something older.',
  {
    noun: 'standing',
    restarts: 'may take it back',
    of: 'hosts',
    numbers: select(swimMember, function* ({ members }) {
      for (const [member, standing] of members) yield [member, rankOf(standing)] as const;
    }),
    inWords: rankText,
    revision,
  },
);

/** Ignores suspicion, which lost messages can cause at any time. */
const agreement = viewsConverge(
  'members-agree',
  'By the end of the run, all members agree on the list of members, and on which of them are dead.',
  'list of members',
  select(swimMember, (shown) => {
    if (!shown.isMember) return null;
    const members = [...shown.members].filter(([, { status }]) => status !== 'left').sort();
    const dead = members.filter(([, { status }]) => status === 'dead');
    return { members: members.map(([member]) => member), dead: dead.map(([member]) => member) };
  }),
  revision,
);

/**
 * Members may also agree because none of them has detected a failure. With probes in rounds, each member detects it by
 * itself, even if it is cut off (§3: time-bounded completeness; §4.3: within 2n - 1 periods).
 */
const deathsFound: Check = {
  name: 'deaths-found',
  about: 'Every member detects the failure of any other one in bounded time, whatever the network does.',
  kind: 'always',
  timing: inTime,
  reads: (state) => swimMember(state) !== undefined,
  options: {
    within: duration(
      3500,
      'Time to detect a failure while the other member runs: for a group of n, 2n periods and the suspicion timeout, ' +
        'and more if clocks are slow.',
    ),
  },
  start: ({ within }) =>
    failuresDetected(deathsFound.name, deathsFound.about, {
      withinUs: Number(within) * 1000,
      believed: select(swimMember, function* ({ isMember, members }) {
        if (!isMember) return;
        for (const [member, { status, incarnation }] of members) {
          if (status === 'alive' || status === 'suspect') yield [member, incarnation] as const;
        }
      }),
      revision,
    }).start(),
};

/** Otherwise others ignore what the member says about itself, because they know something newer about an earlier life. */
const returnsNewer = defineInvariant(
  'returns-newer',
  'A member that restarts has a higher incarnation than any other member knows of.',
  swimMember,
  () => {
    const known = new Map<string, number>();
    const lives = new Map<string, number>();
    const revisions = new Map<string, number>();
    return ({ host, incarnation: life, state: shown, atUs }) => {
      const isSeen = lives.get(host) === life && revisions.get(host) === shown.revision;
      if (isSeen) return undefined;
      revisions.set(host, shown.revision);
      const hasRestarted = life > (lives.get(host) ?? life);
      lives.set(host, life);
      const before = known.get(host) ?? -1;
      for (const [member, { incarnation }] of shown.members) {
        if (incarnation > (known.get(member) ?? -1)) known.set(member, incarnation);
      }
      if (!hasRestarted || !shown.isMember || shown.incarnation > before) return undefined;
      const message = `${host} restarted in incarnation ${shown.incarnation}, and others know incarnation ${before}`;
      const states = [{ host, sinceUs: atUs, shows: { incarnation: shown.incarnation, known: before } }];
      return { message, ...shownByStates(states) };
    };
  },
);

const condemned = defineSometimes(
  'member-condemned',
  'A member is considered dead.',
  swimMember,
  ({ state }) => [...state.members.values()].some(({ status }) => status === 'dead'),
);

const joined = defineSometimes(
  'member-joined',
  'A server joins that was not among the initial members.',
  swimMember,
  ({ state }) => state.isMember && state.isNew,
);

const left = defineSometimes(
  'member-left',
  'A member leaves, and another one knows it.',
  swimMember,
  ({ state }) => [...state.members.values()].some(({ status }) => status === 'left'),
);

export const membershipChecks: readonly Check[] = madeFor(
  ['membership/swim'],
  standings,
  agreement,
  deathsFound,
  returnsNewer,
  condemned,
  joined,
  left,
);
