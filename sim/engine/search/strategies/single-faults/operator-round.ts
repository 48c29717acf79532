/** Adds the tasks of the operator to the activities of a round, so that faults meet their steps like any others. */

import type { CensusActivity } from '../../../run/profile/census.ts';
import type { OperatorTasks } from '../../../scenario/operator.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import type { Attacker } from '../../nemesis/attacker.ts';
import { build } from '../../nemesis/faults.ts';
import type { Script } from '../../nemesis/script.ts';
import type { RoundKind } from './round.ts';
import { replicaRoles } from './step-names.ts';

/** The task of each activity, and whether it concerns the leader. A server that is added never leads. */
const activitiesOf = (tasks: OperatorTasks) =>
  new Map(
    Object.keys(tasks).flatMap((task) =>
      (task === 'add' ? [false] : [false, true]).map((isOfLeader) => [
        `operator: ${task} ${replicaRoles[isOfLeader ? 'leader' : 'follower']}` as CensusActivity,
        { task, isOfLeader },
      ]),
    ),
  );

const removedFrom = ({ run, replicas }: Attacker): Machine | undefined =>
  replicas.find(({ id }) => run.world.operator!.isOutside(id));

/** Adds the server again that an earlier round has removed. Returns whether the cluster has all of its members. */
function* completeCluster(attacker: Attacker): Script<boolean> {
  const operator = attacker.run.world.operator!;
  if (!(yield* attacker.awaitOperator()) || operator.isComplete) return operator.isComplete;
  attacker.faults.request(build.order('add', removedFrom(attacker)!));
  const isAdded = yield* attacker.awaitOperator();
  yield* attacker.heal(1);
  return isAdded && operator.isComplete;
}

export function withOperatorTasks(round: RoundKind, tasks: OperatorTasks | undefined): RoundKind {
  if (tasks === undefined) return round;
  const activities = activitiesOf(tasks);
  return {
    activities: [...round.activities, ...activities.keys()],
    *prepare(session, activity) {
      const { attacker } = session;
      const isComplete = yield* completeCluster(attacker);
      const { task, isOfLeader } = activities.get(activity) ?? {};
      if (task === undefined) return yield* round.prepare(session, activity);
      if (isComplete && task === 'add') {
        attacker.faults.request(build.order('remove', attacker.besides(attacker.leader())[0]!));
        yield* attacker.awaitOperator();
      }
      // The server that is added has missed this write.
      return isOfLeader && !attacker.electsLeader ? undefined : yield* round.prepare(session, 'rest');
    },
    begin(session, activity, reader) {
      const { attacker } = session;
      const { task, isOfLeader } = activities.get(activity) ?? {};
      if (task === undefined) return round.begin(session, activity, reader);
      const leader = attacker.leader();
      const usual = isOfLeader ? leader : (attacker.besides(leader)[0] ?? leader);
      const subject = (task === 'add' && removedFrom(attacker)) || usual;
      attacker.faults.request(build.order(task, subject));
      return {
        client: undefined,
        subject,
        stage: () => '',
        *finish(until) {
          yield* attacker.awaitOperator(until);
          // Most of the work may come after the answer: an election, or the transfer of a snapshot.
          yield { us: 2 * attacker.unitUs, until };
        },
      };
    },
    moves: round.moves,
  };
}
