import {
  intersect,
  isSql,
  kindOfData,
  type ReadWriteSet,
  readBy,
  writtenBy,
} from '../../../sim/engine/world/programs/read-write-sets.ts';
import { leavesOf, scalarsIn } from '../judge/noise.ts';
import type { MoveSequence } from '../moves.ts';
import type { Call, Observed } from '../observation.ts';
import { behaviourOf, comparedAccessesOf } from '../observation.ts';
import { patternOf } from './routine.ts';

/** A state in which a request succeeds, and what it does there. */
export interface Situation {
  readonly walk: MoveSequence;
  readonly call: Call;
  /** The accesses of workers and webhooks, if the request goes on after its response. */
  readonly background: ReadWriteSet;
  /** The places that have changed, also through triggers and cascades. */
  readonly changed: readonly string[];
  /** The changed places in which rows were only added. */
  readonly appended: readonly string[];
  /** The places that the request changed only in the way that every request does, such as a session's last-used time. Not in `changed`. */
  readonly routine: readonly string[];
}

export interface RequestProfile {
  /** Where the request works: the simplest situation, and then those in which it takes another course or reaches a limit. */
  readonly situations: Situation[];
  /** What has led to the first situation. */
  readonly observed: Observed;
  /** Situations that use other values listed in the scenario, but in which the request behaves as in one of `situations`. */
  otherValues?: Situation[];
  /** Whether it has changed a store, called a mock, or changed a later response. */
  hasEffect: boolean;
  /** Whether it has made fewer accesses when it was repeated, or none at all. */
  readonly seemsCached: boolean;
  /** For a read: the second call when it is sent twice in a row to the same machine. */
  repeated?: Call | undefined;
  /**
   * For a read: whether its answer is cached in memory. That is, the repeated call makes no accesses, or makes fewer without consulting a
   * cache in a store.
   */
  isRemembered?: boolean;
  /** For a read: whether it is remembered, or loads nothing but what most requests do, such as their session. */
  mayUseMemory?: boolean;
  /** For a write that only stores what is there already: the fields whose values make it so. */
  readonly idleFields?: readonly string[];
  /** Whether it goes on after its response. */
  isLate: boolean;
  /** The names of the reads whose answers it has changed. */
  readonly shownBy: readonly string[];
  /** The places that reads have looked at after it, which may include the files that it has created. */
  readonly readAfterwards?: readonly string[];
  /**
   * Whether the request updates a counter in memory: some number changed by the same step on each repetition, despite rolled-back stores.
   */
  readonly countsInMemory: boolean;
  /** Set if it was sent only once, so that nothing is known about what it leaves in memory. */
  readonly isTentative?: true;
  /** Whether a few repetitions have brought it to a limit. */
  isLimited?: boolean;
  /** Set if the request still succeeded on its last repetition. */
  repeatable?: Repeatable | undefined;
}

/** The last repetition of a request, from which further ones can go on. */
interface Repeatable {
  readonly situation: Situation;
  /** The situation from which the repetitions began. */
  readonly first: Situation;
  /** Which of the ways to repeat the request has worked, as an index into the result of `repetitionsOf`. */
  readonly way: number;
}

/** The moves that lead to a situation. */
export const stateOf = ({ walk }: Situation): MoveSequence => walk.slice(0, -1);

/** The kinds of data that a request uses. A table that it only appends to, as to a log, is not among those that it depends on. */
export function dataOf({ call, background, changed, appended, routine }: Situation) {
  const readWriteSet = [...call.readWriteSet, ...background];
  const written = [...writtenBy(readWriteSet), ...changed].filter((place) => !routine.includes(place));
  const isLog = (place: string) =>
    appended.includes(place) &&
    readWriteSet.every((access) => isSql(access) || !access.writes.includes(place));
  const ids = scalarsIn([call.sent, call.captured]).filter(({ length }) => length > 3);
  const keys = readWriteSet
    .filter((access) => !isSql(access))
    .flatMap(({ reads, writes }) => [...reads, ...writes]);
  // Mask ids wherever they occur in a key, so that keys match across situations that use different resources.
  const general = (place: string) =>
    keys.includes(place) ? ids.reduce((rest, id) => rest.replace(id, '0'), place) : place;
  const kinds = (places: readonly string[]) => [
    ...new Set([...places, ...places.map(general)].map(kindOfData)),
  ];
  // Match routine keys by pattern rather than by kind. If all keys share a prefix they are all of one kind, and a rate-limit key would make
  // every request depend on every other.
  const routineKeys = routine.filter((place) => keys.includes(place));
  const unlocked = call.readWriteSet.filter(
    ({ writes, syntax }) => writes.length === 0 && !syntax?.takesLock,
  );
  return {
    writes: [...kinds(written), ...written.filter((place) => keys.includes(place)).map(patternOf)],
    dependsOn: [
      ...kinds([
        ...readBy(readWriteSet).filter((place) => !routineKeys.includes(place)),
        ...written.filter((place) => !isLog(place)),
      ]),
      ...routineKeys.map(patternOf),
    ],
    /** What it reads without a lock. */
    peeksAt: kinds(readBy(unlocked)),
  };
}

export type UsedData = ReturnType<typeof dataOf>;

export const affects = (writer: UsedData, other: UsedData): boolean =>
  intersect(writer.writes, other.dependsOn);

/** A key for comparing behaviour. It is the same whenever a request runs the same kinds of statements and gets the same kind of answer. */
export function courseOf({ call, appended }: Pick<Situation, 'call' | 'appended'>): string {
  const statements = comparedAccessesOf(call).map((access) =>
    isSql(access) ? [access.reads, access.writes].join(' ') : access.store,
  );
  const tables = writtenBy(comparedAccessesOf(call).filter(isSql));
  const flags = leavesOf(call.operation.output).filter(
    ({ field, value }) => typeof value === 'boolean' && !field.includes('*'),
  );
  return JSON.stringify([
    behaviourOf(call),
    [...new Set(statements)].sort(),
    appended.filter((place) => tables.includes(place)),
    flags,
  ]);
}
