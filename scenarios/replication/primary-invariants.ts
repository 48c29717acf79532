/** What a primary and its secondaries promise, read from the state that servers expose. */
import type { PrimarySecondaryView } from '../../protocols/replication/index.ts';
import {
  atMostOneHolder,
  type CoveragePoint,
  holderReplaced,
  type Invariant,
  leaderAppendOnly,
  leaderCompleteness,
  logMatching,
  neverGoesBack,
  type Office,
  type ReplicatedLog,
  shownByStates,
  sometimes,
  stateMachineSafety,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/index.ts';
import { entriesStay } from '../general/entries-stay.ts';
import { replicasCatchUp } from '../general/replicas.ts';

type View = PrimarySecondaryView;

const viewOf = (state: unknown): View | undefined =>
  (state as Partial<View> | undefined)?.follows === undefined ? undefined : (state as View);

const office: Office = {
  holder: 'primary',
  epoch: 'epoch',
  held: (state) => {
    const view = viewOf(state);
    return view?.role === 'primary' ? view.follows : -1;
  },
};

/** An entry was acknowledged in the epoch of the primary that a server follows, or in an earlier one. */
const replicated: ReplicatedLog<View> = {
  words: { leader: 'primary', term: 'epoch' },
  view: viewOf,
  leads: (view) => view.role === 'primary',
  term: (view) => view.follows,
  commitIndex: (view) => view.commitIndex,
  lastApplied: (view) => view.lastApplied,
  stateHash: (view) => view.stateHash,
  log: (view) => view.log,
};

/** Promises survive restarts. After one, `follows` is 0 until the server hears a primary. */
const epochFencing: Invariant = neverGoesBack(
  'epoch-fencing',
  'No server follows the primary of an epoch after it has followed a later one.',
  {
    noun: 'epoch followed',
    restarts: 'keep it',
    value: (state) => viewOf(state)?.follows || undefined,
  },
);

const storedIn = ({ stored }: View) =>
  stored && [...stored].map(([id, { storedTo }]) => [id, storedTo] as const);

const storedStays = entriesStay(
  'stored-stays',
  'A server never loses entries that it has committed, or acknowledged to the primary that it follows.',
  replicated,
  storedIn,
);

const replicatedStays = entriesStay(
  'replicated-stays',
  'A server has the entries that it has acknowledged to the primary that it follows. Asynchronous failovers may lose others.',
  replicated,
  storedIn,
  false,
);

/** Clients only notice a broken lease if a whole failover, a write and a read fit into the rest of it. */
const leaseRespected: Invariant = {
  name: 'lease-respected',
  about: 'While a primary answers reads alone, the secondaries on which its lease relies refuse a failover.',
  kind: 'always',
  reads: (state) => viewOf(state) !== undefined,
  start() {
    const latest = new Map<string, { promised: number; hearsPrimary: boolean; sinceUs: number }>();
    return {
      observe({ host, up, state, atUs }) {
        const view = up ? viewOf(state) : undefined;
        if (view === undefined) return undefined;
        const { voted, follows, leasedFrom, hearsPrimary } = view;
        latest.set(host, { promised: voted?.term ?? 0, hearsPrimary, sinceUs: atUs });
        for (const id of leasedFrom ?? []) {
          const { sinceUs, ...shows } = latest.get(id)!;
          if (shows.hearsPrimary && shows.promised <= follows) continue;
          const why =
            shows.promised > follows ? `has promised epoch ${shows.promised}` : 'would agree to a failover';
          const states = [
            { host: id, sinceUs, shows },
            { host, sinceUs: atUs, shows: { epoch: follows, leasedFrom: id } },
          ];
          return {
            check: 'lease-respected',
            message: `the lease of ${host} in epoch ${follows} relies on ${id}, which ${why}`,
            atUs,
            ...shownByStates(states, { epoch: follows }),
          };
        }
        return undefined;
      },
    };
  },
};

const always: readonly Invariant[] = [
  leaseRespected,
  storedStays,
  replicatedStays,
  atMostOneHolder('one-primary-an-epoch', 'At most one server is primary in an epoch.', office),
  epochFencing,
  leaderAppendOnly(
    'primary-append-only',
    'A primary never overwrites or deletes entries of its log, it only appends.',
    replicated,
  ),
  logMatching(
    'copies-match',
    'Two logs that contain an entry with the same index and epoch are identical up to it.',
    replicated,
  ),
  leaderCompleteness(
    'acknowledged-kept',
    'An entry acknowledged in an epoch is in the log of the primary of every later epoch.',
    // After a restart a server follows no primary, and its snapshot may be from any epoch that it has promised.
    { ...replicated, term: (view) => view.follows || view.epoch },
  ),
  stateMachineSafety(
    'committed-equal',
    'No two servers commit different entries at an index, or have different states after applying the same ones.',
    replicated,
  ),
];

const sometimesTrue: readonly CoveragePoint[] = [
  holderReplaced('primary-replaced', 'A primary is followed by one of a later epoch.', office),
  sometimes(
    'tail-cut',
    'A server removes entries that a later primary does not have.',
    ({ state }) => (viewOf(state)?.statistics.entriesCut ?? 0) > 0,
  ),
  sometimes(
    'acknowledged-lost',
    'A server removes entries that had been acknowledged.',
    ({ state }) => (viewOf(state)?.statistics.acknowledgedCut ?? 0) > 0,
  ),
  sometimes('read-at-secondary', 'A secondary answers a read.', ({ state }) => {
    const view = viewOf(state);
    return view?.role === 'secondary' && view.statistics.reads > 0;
  }),
];

export const primaryChecks: readonly Check[] = [
  ...always,
  ...sometimesTrue,
  replicasCatchUp(
    'secondaries-catch-up',
    'At the end every server has the entries that the primary had acknowledged a while before, and no others.',
    replicated,
  ),
];
