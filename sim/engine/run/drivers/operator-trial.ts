/** In the trial run before a sweep, has the operator do each of its tasks. One that fails without any fault is a mistake in the scenario. */
import type { SetUpFailure } from '../../scenario/catalogue/workload.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { Operator, OperatorOrder } from '../../world/machines/operator.ts';
import type { Clients } from './clients.ts';

const [stepUs, taskUsMax] = [100_000, 60_000_000];
/** A server that has been added again must still be running after this time. It outlasts the operator's patience with a new member. */
const stayUs = 15_000_000;
const outputLinesMax = 6;

/** @param scenario with the faults that its sweep will have */
export async function tryOperator(
  clients: Clients,
  operator: Operator,
  { nemesis, without }: Scenario,
): Promise<SetUpFailure | undefined> {
  const { world, faults } = clients.run;
  async function perform(task: string, { id }: Machine): Promise<OperatorOrder> {
    const [order, untilUs] = [operator.order(task, id), world.nowUs + taskUsMax];
    while (!operator.isIdle && world.nowUs < untilUs) await clients.sleep(stepUs);
    return order;
  }

  for (const chore of operator.chores) {
    // A chore such as a handover may only suit some of the servers.
    let order: OperatorOrder | undefined;
    for (const server of operator.replicas)
      if (!order?.isDone && operator.isIdle) order = await perform(chore, server);
    if (order?.isDone === false) return failureOf(order);
  }
  if (!operator.canChangeMembers) return undefined;
  const leader = faults.leader.among(operator.replicas);
  const server = operator.replicas.findLast((each) => each !== leader);
  if (server === undefined || operator.replicas.length < 2)
    return {
      path: ['operator', 'remove'],
      message: 'no member can be removed, because no two machines are replicas of each other',
      hint: 'if they are, say so, as in replicas: [[a, b, c]]',
    };
  // The scenario is more likely to blame than the program, and this function has the better message for that.
  world.programs.mayExit = (id) => id === server.id;
  for (const task of ['remove', 'add']) {
    const order = await perform(task, server);
    if (!order.isDone) return failureOf(order);
    if (task === 'add') await clients.sleep(stayUs);
    if (task === 'add' && !server.up) return exitOf(server, world.programs.rejoined.has(server.id));
    const repeated = await perform(task, server);
    if (!repeated.isDone) return { ...failureOf(repeated), ...unrepeatable(task) };
  }
  // The search also removes the leader, and must not blame a cluster that was never meant to do without it.
  const isSearched = nemesis !== undefined && !without?.includes('members');
  if (!isSearched || leader === undefined || faults.leader.isFixed(leader)) return undefined;
  world.programs.mayExit = (id) => id === leader.id;
  const removal = await perform('remove', leader);
  return removal.isDone ? undefined : { ...failureOf(removal), hint: adviceAboutLeader(leader) };
}

const failureOf = ({ task, server, failures }: OperatorOrder): SetUpFailure => ({
  path: ['operator', task],
  message: `${task} has not succeeded for ${server}, although nothing was wrong`,
  hint: 'a request must get a status from 200 to 299, and a command must exit with status 0',
  notes: [...new Set(failures.values())].flatMap((failure) => `An attempt: ${failure}`.split('\n')),
});

const adviceAboutLeader = ({ id }: Machine): string =>
  `if ${id} always leads, write study: { leader: ${id} }, and it is never removed; if a leader must hand over first, write a command that does both`;

const unrepeatable = (task: string) => ({
  message: `${task} has worked once, but fails if it is repeated`,
  hint: 'skerry repeats it when an answer is lost, so write a command that also succeeds if nothing is left to do',
});

const exitOf = ({ id, entry, output }: Machine, hasRejoined: boolean): SetUpFailure => ({
  path: hasRejoined ? ['machines', entry, 'rejoin'] : ['operator', 'add'],
  message: `${id} has been removed and added again, but its program does not stay up`,
  hint: hasRejoined
    ? 'rejoin must start a machine that has an empty disk, and joins a running cluster'
    : `say how it joins with an empty disk: give ${entry} a key such as rejoin: { args: [--join] }`,
  notes: (output.stderr.length > 0 ? output.stderr : output.stdout)
    .slice(-outputLinesMax)
    .map((line) => `  │ ${line}`),
});
