/** What a run with `model: self` has tried, out of what its log of accesses shows to be worth trying. */
import { addTo } from '../check/collections.ts';
import {
  type Call,
  changedBy,
  groupsOf,
  intersect,
  kindOfData,
  overlaps,
  readBy,
  wasCrashed,
  wasTurnedDown,
} from '../check/index.ts';
import type { Access } from '../world/programs/accesses.ts';
import { isCrashPoint } from './drivers/interruptions.ts';

export interface RaceCoverage {
  /** How often operations have overlapped and a write among them has succeeded. */
  readonly collisions: number;
  /** For each pair of writes that may conflict, such as `book × cancel`: whether they have overlapped. */
  readonly pairs: Readonly<Record<string, boolean>>;
  /** For each write or commit of each operation, such as `book #2`: whether its program was cut off right after it. */
  readonly crashPoints: Readonly<Record<string, boolean>>;
  /** The largest number of accesses that one operation has made. */
  readonly accessesMax: number;
  /** The longest time that one operation has taken. */
  readonly longestUs: number;
}

const isSuccessfulWrite = ({ operation, isRead, footprint }: Call): boolean =>
  operation.type === 'ok' && !wasTurnedDown(operation) && (!isRead || changedBy(footprint).length > 0);

const pairOf = (left: string, right: string): string => [left, right].sort().join(' × ');

/** @param judged the operations whose answers were compared, which in a run that has failed are only those to blame */
export function raceCoverageOf(calls: readonly Call[], judged: readonly Call[]): RaceCoverage {
  const byName = new Map<string, Call[]>();
  for (const call of calls.filter(isSuccessfulWrite)) addTo(byName, call.operation.f, call);
  const writers = [...byName].map(([f, successes]) => {
    const accesses = successes.flatMap(({ footprint = [] }) => footprint);
    return { f, read: readBy(accesses).map(kindOfData), changed: changedBy(accesses).map(kindOfData) };
  });
  const pairs: Record<string, boolean> = {};
  for (const left of writers) {
    for (const right of writers) {
      // A write that changes nothing outside its program may conflict with any other of that kind.
      const areInMemory = left.changed.length + right.changed.length === 0;
      if (areInMemory || intersect(left.changed, [...right.read, ...right.changed]))
        pairs[pairOf(left.f, right.f)] = false;
    }
  }
  const collisions = groupsOf(judged).filter((group) => group.length > 1 && group.some(isSuccessfulWrite));
  for (const group of collisions) {
    for (const left of group.filter(isSuccessfulWrite)) {
      for (const right of group.filter((other) => overlaps(left, other))) {
        const pair = pairOf(left.operation.f, right.operation.f);
        if (pair in pairs) pairs[pair] = true;
      }
    }
  }
  const crashPoints: Record<string, boolean> = {};
  for (const { operation, footprint = [], wasRepeated } of calls.filter(isSuccessfulWrite)) {
    const points = wasRepeated ? [] : (footprint as readonly Access[]).filter(isCrashPoint);
    for (const index of points.keys()) crashPoints[`${operation.f} #${index + 1}`] = false;
  }
  for (const { operation, interruption } of judged.filter(wasCrashed))
    crashPoints[`${operation.f} #${interruption!.after ?? 1}`] = true;
  const accessesMax = Math.max(0, ...calls.map(({ footprint = [] }) => footprint.length));
  const longestUs = Math.max(
    0,
    ...calls.map(({ operation: { callUs = 0, returnUs } }) => (returnUs ?? 0) - callUs),
  );
  return { collisions: collisions.length, pairs, crashPoints, accessesMax, longestUs };
}
