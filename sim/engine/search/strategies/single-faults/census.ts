/** Lists the distinct steps of a system in a calm run. It has a fixed seed, so the result depends on nothing but the scenario and its programs. */

import { getOrCreate } from '../../../../check/collections.ts';
import {
  type Census,
  type CensusActivity,
  type DistinctStep,
  isOfOperator,
} from '../../../run/profile/census.ts';
import type { Scenario } from '../../../scenario/scenario.ts';
import type { Attacker } from '../../nemesis/attacker.ts';
import type { Script } from '../../nemesis/script.ts';
import { countDispensable } from './dispensable.ts';
import { perform, type RoundKind } from './round.ts';
import { isOfLocks, RoundSession } from './session.ts';
import { idleServers, isOfClient, isOpaque, type Occurrence } from './step-names.ts';

/** How often each activity is performed. A step that occurs only once is taken for an accident. The operator's tasks are slow, so each is only done twice. */
const [repetitions, occurrencesMin] = [6, 2];
/** How often an idle system is watched at most, until it shows no new steps. The first ones may belong to its start. */
const settlingMax = 4;

/** Fills in the census as it goes, since a program may crash at any point. */
export function* takeCensus(
  attacker: Attacker,
  round: RoundKind,
  given: Scenario,
  note: (found: Partial<Census>) => void,
): Script {
  const { freedom } = attacker.clients;
  const entryPoints = attacker.run.world.serverMachines.filter(({ id }) => freedom.entryPoints.has(id));
  note({ entryPoints: entryPoints.map(({ id }) => id), drawsKeys: freedom.drawsKeys });
  const session = new RoundSession(attacker, entryPoints);
  // What the holder of a lock and its waiter do is listed with their requests.
  const background = (yield* watchAtRest(session, round)).filter(
    ({ step }) => !(isOfLocks(given) && isOfClient(step)),
  );
  const clients = yield* round.prepare(session, 'rest');
  if (clients === undefined) return;
  const steps = [...idleServers(attacker).keys(), ...clients.keys()].map(idleStep);
  steps.push(...background.map(({ step }) => step));
  note({ steps });

  const backgroundKinds = new Set(background.map(({ kind }) => kind));
  function* addStepsOf(activity: CensusActivity): Script {
    const times = isOfOperator(activity) ? occurrencesMin : repetitions;
    const found = yield* recurringIn(session, round, activity, times, occurrencesMin);
    // A heartbeat may look like a message that carries data, so only its repetitions are dropped. A task of the operator lasts for many heartbeats.
    const isBackground = (each: Occurrence) =>
      (isOfOperator(activity) || (backgroundKinds.has(each.kind) && !isOpaque(each))) &&
      !each.step.name.endsWith('#1');
    steps.push(
      ...found.filter((each) => !isBackground(each) && !isKnown(each.step, steps)).map(({ step }) => step),
    );
  }
  for (const activity of round.activities) if (!isOfOperator(activity)) yield* addStepsOf(activity);
  const mayTear = attacker.run.nemesis.permissions.allowsStorage('torn') && !isOfLocks(given);
  if (mayTear && steps.some(({ type }) => type === 'change')) {
    const found = yield* recurringIn(session, round, 'many writes', 1, 1);
    steps.push(...found.map(({ step }) => step).filter(({ type }) => type === 'crossing'));
  }
  note({ dispensable: yield* countDispensable(session, round, given) });
  // These come last, since the cluster may not get all of its members back.
  for (const activity of round.activities.filter(isOfOperator)) yield* addStepsOf(activity);
}

const idleStep = (actor: string): DistinctStep => ({
  activity: 'rest',
  name: `${actor} is idle`,
  type: 'idle',
  actor,
  followsMessage: false,
  sharesLink: false,
  isCancellable: false,
});

/** Whether a step adds nothing to those that are listed: a cold read may be like any other read, and a read may use files as a write does. */
const isKnown = ({ activity, name, receiver }: DistinctStep, steps: readonly DistinctStep[]): boolean =>
  steps.some(
    (other) =>
      other.name === name &&
      (receiver === undefined || (activity === 'cold read' && other.activity === 'read')),
  );

/** What an idle system does, once it has stopped doing new things. */
function* watchAtRest(session: RoundSession, round: RoundKind): Script<Occurrence[]> {
  const seen = new Set<string>();
  let found: Occurrence[] = [];
  for (let left = settlingMax; left > 0; left -= 1) {
    found = yield* recurringIn(session, round, 'rest', 1, 1);
    const recurring = found.filter(({ step }) => seen.has(step.name));
    if (recurring.length === found.length || left === 1) return recurring;
    for (const { step } of found) seen.add(step.name);
  }
  return found;
}

/** Performs an activity several times, and returns the first occurrence of each step that has occurred at least `least` times. */
function* recurringIn(
  session: RoundSession,
  round: RoundKind,
  activity: CensusActivity,
  times: number,
  least: number,
): Script<Occurrence[]> {
  const byName = new Map<string, Occurrence[]>();
  const step = (occurrence: Occurrence) =>
    void getOrCreate(byName, occurrence.step.name, () => []).push(occurrence);
  for (let attempt = 0; attempt < times && (yield* round.prepare(session, activity)); attempt += 1)
    yield* perform(session, round, activity, attempt, { step });
  return [...byName.values()].flatMap((all) => (all.length >= least ? all[0]! : []));
}
