/** Anti-dependencies from many readers to many writers, with a number of edges linear in both. */
import { type GraphBuilder, rw, through } from './graph.ts';

/** A transaction, and the version that it read or installed. */
export interface VersionAccess {
  readonly transaction: number;
  readonly version: number;
}

const pairsPerEdgeMax = 4;

/**
 * Puts every reader before every writer except itself. The writers are distinct transactions. If there are too many
 * pairs, two chains of waypoints pass all writers, one in each direction, so that a reader that also writes can skip
 * itself by entering both.
 */
export function addAntidependencies(
  builder: GraphBuilder,
  readers: readonly VersionAccess[],
  writers: readonly VersionAccess[],
): void {
  if (readers.length * writers.length <= pairsPerEdgeMax * (readers.length + writers.length)) {
    for (const reader of readers) {
      for (const writer of writers) {
        builder.edge(reader.transaction, writer.transaction, rw, reader.version, writer.version);
      }
    }
    return;
  }
  const forwards = chain(builder, writers);
  const backwards = chain(builder, writers.toReversed()).reverse();
  const places = new Map(writers.map(({ transaction }, at) => [transaction, at]));
  for (const { transaction, version } of readers) {
    const position = places.get(transaction);
    const entries =
      position === undefined ? [forwards[0]] : [forwards[position + 1], backwards[position - 1]];
    for (const waypoint of entries) {
      if (waypoint !== undefined) builder.edge(transaction, waypoint, rw, version);
    }
  }
}

/** One waypoint for each writer, from which it and all later writers are reachable. */
function chain(builder: GraphBuilder, writers: readonly VersionAccess[]): number[] {
  let previous: number | undefined;
  return writers.map(({ transaction, version }) => {
    const waypoint = builder.waypoint();
    builder.edge(waypoint, transaction, through, -1, version);
    if (previous !== undefined) builder.edge(previous, waypoint, through);
    previous = waypoint;
    return waypoint;
  });
}
