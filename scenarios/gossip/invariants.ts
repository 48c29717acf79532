/** Invariants about the copies of a gossiped map. */
import {
  type Entry as GossipEntry,
  type GossipView,
  supersedes,
  timestampText,
} from '../../protocols/gossip/index.ts';
import {
  alwaysOver,
  deletedStaysDeleted,
  type Entry,
  shownByStates,
  sometimes,
  tableNeverGoesBack,
  viewsConverge,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/index.ts';

const view = (state: unknown): GossipView | undefined => state as GossipView | undefined;
const revision = (state: unknown): number | undefined => view(state)?.revision;

/** Sorts like the timestamps. */
const rankOf = ({ version, writer }: GossipEntry): string =>
  `${String(version).padStart(8, '0')} of ${writer}`;

const deleted = deletedStaysDeleted(
  'deleted-stays-deleted',
  'An entry that a host has seen deleted does not reappear there unless it is written again.',
  function* (state): Iterable<Entry> {
    for (const entry of view(state)?.entries?.values() ?? []) {
      const isDeleted = entry.value === null;
      yield { key: entry.key, version: rankOf(entry), inWords: timestampText(entry), isDeleted };
    }
  },
  revision,
);

/** What others may have read here is durable. */
const kept = tableNeverGoesBack(
  'entries-never-go-back',
  'No host replaces an entry by an older version, not even in a restart.',
  {
    noun: 'version',
    of: 'keys',
    restarts: 'keep it',
    *numbers(state) {
      for (const { key, version } of view(state)?.entries?.values() ?? []) yield [key, version] as const;
    },
    revision,
  },
);

/** The clock condition (Lamport 1978). A write with too low a version is acknowledged and then ignored, until another one hides that. */
const clockAhead = alwaysOver(
  'clock-ahead',
  'The next write of a host gets a higher version than everything that the host has seen.',
  (state) => view(state)?.seen !== undefined,
  () =>
    ({ host, up, state, atUs }) => {
      const { version, entries, seen } = (up && view(state)) || {};
      if (version === undefined || entries === undefined || seen === undefined) return undefined;
      let latest = Math.max(0, ...Object.values(seen));
      for (const entry of entries.values()) latest = Math.max(latest, entry.version);
      if (latest <= version) return undefined;
      return {
        message: `${host} has seen version ${latest}, and its next write would get version ${version + 1}`,
        ...shownByStates([{ host, sinceUs: atUs, shows: { version, latest } }]),
      };
    },
);

/** Entries are exposed only once they are durable, which `entries-never-go-back` checks. */
const writesStored = alwaysOver(
  'writes-stored',
  'When a host acknowledges a write, it has that entry or a newer one.',
  (state) => Boolean(view(state)?.acknowledged),
  () => {
    const last = new Map<string, GossipEntry>();
    return ({ host, up, state, atUs }) => {
      const { acknowledged, entries } = (up && view(state)) || {};
      if (!acknowledged || last.get(host) === acknowledged) return undefined;
      last.set(host, acknowledged);
      const { key } = acknowledged;
      if (!supersedes(acknowledged, entries?.get(key))) return undefined;
      return {
        message: `${host} has acknowledged version ${timestampText(acknowledged)} of "${key}", and has not stored it`,
        ...shownByStates([{ host, sinceUs: atUs, shows: { ...acknowledged } }], { key }),
      };
    };
  },
);

const converge = viewsConverge(
  'copies-converge',
  'All copies of the map converge.',
  'copy of the map',
  (state) => {
    const entries = view(state)?.entries;
    if (entries === undefined) return undefined;
    return Object.fromEntries(
      [...entries.values()].filter(({ value }) => value !== null).map(({ key, value }) => [key, value]),
    );
  },
  revision,
);

const forgotten = sometimes(
  'tombstone-forgotten',
  'A tombstone is dropped.',
  ({ state }) => (view(state)?.tombstonesDropped ?? 0) > 0,
);

export const gossipChecks: readonly Check[] = [deleted, kept, clockAhead, writesStored, converge, forgotten];
