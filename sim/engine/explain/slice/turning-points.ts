/** The changes of state that deserve a look, whether or not a chain of causes leads from them to the violation. */

import type { Scene } from '../scene.ts';
import type { Distances } from './distances.ts';
import { showsAll } from './faults.ts';
import type { ReadableRun } from './reading.ts';
import type { Turn } from './turns.ts';
import { commonness, weights } from './weights.ts';

/** Of each kind, the later turns are more suspect. Returns all of them. */
export function startAtTurningPoints(distances: Distances, reading: ReadableRun): Set<Turn> {
  const startAt = (turns: readonly Turn[], distance: number) => {
    const latestFirst = [...new Set(turns)].sort((left, right) => right.event - left.event);
    for (const [later, turn] of latestFirst.entries()) distances.put(turn, distance + commonness(1 + later));
    return latestFirst;
  };
  const rolledBack = startAt(rollbacks(reading), weights.message);
  const reunited = startAt(reunions(reading), weights.suspect);
  const forgotten = startAt(forgottenTurns(reading), weights.suspect);
  // Others may rely on what a machine has told them and then forgotten.
  for (const turn of forgotten)
    for (const message of turn.sent) distances.put(message, distances.of(turn) + weights.message);
  return new Set([...rolledBack, ...reunited, ...forgotten]);
}

/** Where shrinking has left many faults, most of them only matter for the timing. */
const needsEachFault = (scene: Scene): boolean => scene.isShrunk && showsAll(scene);

/** The turns in which running machines have rolled back a counter. */
const rollbacks = ({ turns, setbacks, gists }: ReadableRun): Turn[] =>
  turns.all.filter(({ host, differences }) =>
    differences.some((difference) => setbacks.has(difference) && gists.relevanceOf(difference, host) > 0),
  );

/** For each fault of a shrunk run, the first message of a server that has changed a machine afterwards. It often merges two pasts. */
function reunions({ scene, turns, faults, gists, servers }: ReadableRun): Turn[] {
  const changes = turns.all.filter(
    ({ host, received, differences }) =>
      servers.has(received?.end.from ?? '') && gists.relevanceOfAll(differences, host) > 0,
  );
  return needsEachFault(scene)
    ? faults.flatMap(({ untilUs }) => changes.find(({ atUs }) => atUs >= untilUs) ?? [])
    : [];
}

/** The turns of a shrunk run in which a machine last raised a counter that a crash has then set back. */
function forgottenTurns({ scene, turns, setbacks }: ReadableRun): Turn[] {
  return (needsEachFault(scene) ? turns.restarts : []).flatMap(({ boot, differences }) => {
    const paths = differences.filter((difference) => setbacks.has(difference)).map(({ path }) => path);
    const last = turns
      .on(boot.host)
      .findLast((turn) => turn.event < boot.event && turn.differences.length > 0);
    return last?.differences.some(({ path }) => paths.includes(path)) ? last : [];
  });
}
