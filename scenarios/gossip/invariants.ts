/** Invariants about the copies of a gossiped map. */

import { type Entry as GossipEntry, supersedes, timestampText } from '../../protocols/gossip/entries.ts';
import { gossipView } from '../../protocols/gossip/server.ts';
import {
  defineInvariant,
  defineSometimes,
  deletedStaysDeleted,
  select,
  shownByStates,
  type TableEntry,
  where,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { madeFor } from '../general/made-for.ts';

const gossiper = gossipView.of;
const revision = select(gossiper, (view) => view.revision);

/** Sorts like the timestamps. */
const rankOf = ({ version, writer }: GossipEntry): string =>
  `${String(version).padStart(8, '0')} of ${writer}`;

const deleted = deletedStaysDeleted(
  'deleted-stays-deleted',
  'An entry that a server has seen deleted does not reappear there unless it is written again.',
  select(gossiper, function* ({ entries }): Iterable<TableEntry> {
    for (const entry of entries.values()) {
      const isDeleted = entry.value === null;
      yield { key: entry.key, version: rankOf(entry), inWords: timestampText(entry), isDeleted };
    }
  }),
  revision,
);

/** The clock condition (Lamport 1978). A write with too low a version is acknowledged and then ignored, until another one hides that. */
const clockAhead = defineInvariant(
  'clock-ahead',
  'The next write of a server gets a higher version than everything that the server has seen.',
  gossipView.of,
  () =>
    ({ host, state, atUs }) => {
      const { version, entries, seen } = state;
      let latest = Math.max(0, ...Object.values(seen));
      for (const entry of entries.values()) latest = Math.max(latest, entry.version);
      if (latest <= version) return undefined;
      return {
        message: `${host} has seen version ${latest}, and its next write would get version ${version + 1}`,
        ...shownByStates([{ host, sinceUs: atUs, shows: { version, latest } }]),
      };
    },
);

/** Entries are exposed only once they are durable, which `never-decreases` checks. */
const writesStored = defineInvariant(
  'writes-stored',
  'When a server acknowledges a write, it has that entry or a newer one.',
  where(gossiper, ({ acknowledged }) => Boolean(acknowledged)),
  () => {
    const last = new Map<string, GossipEntry>();
    return ({ host, state, atUs }) => {
      const { acknowledged, entries } = state;
      if (!acknowledged || last.get(host) === acknowledged) return undefined;
      last.set(host, acknowledged);
      const { key } = acknowledged;
      if (!supersedes(acknowledged, entries.get(key))) return undefined;
      return {
        message: `${host} has acknowledged version ${timestampText(acknowledged)} of "${key}", and has not stored it`,
        ...shownByStates([{ host, sinceUs: atUs, shows: { ...acknowledged } }], { key }),
      };
    };
  },
);

const forgotten = defineSometimes(
  'tombstone-forgotten',
  'A tombstone is dropped.',
  gossiper,
  ({ state }) => state.tombstonesDropped > 0,
);

export const gossipChecks: readonly Check[] = madeFor(
  ['gossip/map'],
  deleted,
  clockAhead,
  writesStored,
  forgotten,
);
