/** Makes the changes of a replica durable. */
import { CompactedJournal, type LogView } from '../building-blocks/compacted-journal.ts';
import { decodeJson, encodeJson } from '../building-blocks/json.ts';
import type { Disk } from '../host.ts';
import type { Entry, VersionVector } from './entries.ts';

interface Change {
  readonly entries: readonly Entry[];
  readonly seen: VersionVector;
}

export interface Store {
  /** The changes from before the last restart. */
  readonly recovered: readonly Change[];
  readonly log: LogView;
  /** Makes a change durable, then calls `apply`. Changes are applied in the order of the calls. */
  write(change: Change, apply: () => void): Promise<void>;
}

/** For replicas that are not durable. */
export const memoryStore: Store = {
  recovered: [],
  log: { records: 0, rewritten: 0 },
  write: async (_, apply) => apply(),
};

/** @param snapshot everything that has been applied, as one change */
export async function openStore(
  disk: Disk,
  compactionRecords: number,
  snapshot: () => Change,
): Promise<Store> {
  const { journal, records } = await CompactedJournal.open(disk, 'entries.log', compactionRecords);
  /** Not durable yet, and so not part of a snapshot. */
  const pending = new Set<Change>();
  return {
    recovered: records.map((bytes) => decodeJson<Change>(bytes)),
    get log() {
      return journal.view;
    },
    async write(change, apply) {
      pending.add(change);
      journal.append(encodeJson(change));
      if (journal.hasGrown) journal.rewrite([snapshot(), ...pending].map(encodeJson));
      await journal.sync();
      pending.delete(change);
      apply();
    },
  };
}
