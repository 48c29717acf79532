/** The changes of state that deserve a look, whether or not a chain of causes leads from them to the violation. */

import { isMap } from '../../../check/plain.ts';
import type { Scene } from '../scene.ts';
import type { Distances } from './distances.ts';
import { showsAll } from './faults.ts';
import type { ReadableRun } from './reading.ts';
import { mayHaveStalled } from './stops.ts';
import type { TracedMessage, Turn } from './turns.ts';
import { commonness, weights } from './weights.ts';

/**
 * Returns the turning points at which it has started.
 * @param named the turns that the violation names
 */
export function startAtTurningPoints(
  named: readonly Turn[],
  distances: Distances,
  reading: ReadableRun,
): Set<Turn> {
  // Of each kind, the later turns are more suspect.
  const startAt = (turns: readonly Turn[], distance: number) => {
    const latestFirst = [...new Set(turns)].sort((left, right) => right.event - left.event);
    for (const [later, turn] of latestFirst.entries()) distances.put(turn, distance + commonness(1 + later));
    return latestFirst;
  };
  const rolledBack = startAt(rollbacks(reading), weights.essential);
  const reunited = startAt(reunions(reading), weights.suspect);
  const forgotten = startAt(forgottenTurns(reading), weights.suspect);
  const sequels = startAt(
    named.flatMap((turn) => sequelsOf(turn, distances, reading)),
    weights.suspect,
  );
  // A sequel may belong to another transaction, which would otherwise count against its message.
  for (const turn of sequels) distances.put(turn.received, distances.of(turn));
  // Others may rely on what a machine has told them and then forgotten.
  for (const turn of forgotten)
    for (const message of turn.sent) distances.put(message, distances.of(turn) + weights.message);
  return new Set([...rolledBack, ...reunited, ...forgotten, ...sequels]);
}

/** Where shrinking has left many faults, most of them only matter for the timing. */
const needsEachFault = (scene: Scene): boolean => scene.isShrunk && showsAll(scene);

/** The turns in which running machines have rolled back a counter. */
const rollbacks = ({ turns, setbacks, gists }: ReadableRun): Turn[] =>
  turns.all.filter(({ host, differences }) =>
    differences.some((difference) => setbacks.has(difference) && gists.relevanceOf(difference, host) > 0),
  );

/** For each fault of a shrunk run, the first message of a server that has changed a machine afterwards. It often merges two pasts. */
function reunions({ scene, turns, faults, gists }: ReadableRun): Turn[] {
  const changes = turns.all.filter(
    ({ host, received, differences }) =>
      scene.servers.has(received?.end.from ?? '') && gists.relevanceOfAll(differences, host) > 0,
  );
  return needsEachFault(scene)
    ? faults.flatMap(({ untilUs }) => changes.find(({ atUs }) => atUs >= untilUs) ?? [])
    : [];
}

/**
 * If a machine has waited ever since some turn, the reason comes after the message that made it wait. This finds the next message about
 * the same transaction, and the next one about the same key that has changed the machine's state.
 */
function sequelsOf(waiting: Turn, distances: Distances, { scene, turns }: ReadableRun): Turn[] {
  if (!mayHaveStalled(scene)) return [];
  const receipts = turns.on(waiting.host).flatMap(({ received }) => received ?? []);
  const hasId = (message: TracedMessage) => distances.bearingOf(message) === 'id';
  const at = receipts.findLastIndex((message) => message.end.event <= waiting.event && hasId(message));
  if (at < 0) return [];
  // The violation may not know the key, so any text that two messages have in the same field counts as one.
  const keys = textFieldsOf(receipts[at]!);
  const changesKey = (message: TracedMessage) =>
    message.receiver!.differences.length > 0 && textFieldsOf(message).some((field) => keys.includes(field));
  return [hasId, changesKey].flatMap((matches) => receipts.slice(at + 1).find(matches)?.receiver ?? []);
}

const textFieldsOf = ({ end: { body } }: TracedMessage): string[] =>
  Object.entries(isMap(body) ? body : {}).flatMap(([field, value]) =>
    typeof value === 'string' ? `${field} ${value}` : [],
  );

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
