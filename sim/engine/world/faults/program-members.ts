/**
 * The fault `members` in a cluster of programs. Such a cluster has no spare servers, since each program is configured with its peers.
 * So one member at a time is removed, and may then be added again. A leader that nobody could replace always stays.
 */
import type { Machine } from '../machines/machine.ts';
import type { Operator } from '../machines/operator.ts';
import type { FaultOf } from '../spec.ts';
import type { FaultContext } from './context.ts';
import type { Injection } from './injector.ts';

export function changeMembersOfPrograms(
  fault: FaultOf<'members'>,
  context: FaultContext,
  operator: Operator,
): Injection | undefined {
  const server = 'servers' in fault ? toAdd(fault.servers, operator) : toRemove(fault, context, operator);
  if (server === undefined) return undefined;
  const tasks = fault.change === 'replace' ? ['remove', 'add'] : [fault.change];
  const [first] = tasks.map((task) => operator.order(task, server.id));
  const hosts = [server.id];
  return {
    fault: 'servers' in fault ? { ...fault, servers: hosts } : { ...fault, targets: hosts },
    hosts,
    undo() {},
    tookEffect: () => first!.isDone,
  };
}

const toAdd = (
  wanted: 'one-spare' | readonly string[],
  { replicas, planned }: Operator,
): Machine | undefined =>
  replicas.find(
    (server) => !planned.at(-1)!.includes(server) && (wanted === 'one-spare' || wanted.includes(server.id)),
  );

function toRemove(
  { targets }: Extract<FaultOf<'members'>, { readonly targets: unknown }>,
  context: FaultContext,
  { replicas, planned }: Operator,
): Machine | undefined {
  if (replicas.length < 2 || planned.at(-1)!.length < replicas.length) return undefined;
  if (context.world.disks.damageAccount.damaged.size > 0 && context.damage !== 'any') return undefined;
  const leavesMajority = (server: Machine) =>
    context.isWithinBudget(
      replicas.filter((other) => other !== server),
      context.shared.down,
    );
  const removable = replicas.filter((server) => !context.shared.leader.isFixed(server));
  return context
    .choose(targets, targets === 'leader' ? replicas : removable)
    .find((server) => removable.includes(server) && leavesMajority(server));
}
