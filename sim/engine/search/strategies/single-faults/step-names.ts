/** Names what machines do, so that a step of one run can be recognised in another, whatever language its program is written in. */

import type { CensusActivity, DistinctStep } from '../../../run/profile/census.ts';
import { operatorId } from '../../../scenario/hosts.ts';
import type { TurnPoint } from '../../../world/faults/context.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import type { Attacker } from '../../nemesis/attacker.ts';
import { connectionsOf, isStreamed, type PeerMessage, watchSteps } from '../../nemesis/steps.ts';

// Each name of a role has a space in it, so that it cannot be the name of a machine.
/** The roles of clients: the one whose operation is watched, any other, and those that hold a lock and wait for it. */
export const clientRoles = {
  caller: 'the client',
  other: 'another client',
  holder: 'the holder',
  waiter: 'a waiter',
};
export const replicaRoles = { leader: 'the leader', follower: 'a follower' };
/** The roles of the operator, and of the server that its task concerns. */
export const operatorRoles = { operator: 'the operator', subject: "the operator's target" };

export const isClientRole = (role: string | undefined): boolean => Object.values(clientRoles).includes(role!);

export const isOfClient = ({ actor, receiver }: DistinctStep): boolean =>
  isClientRole(actor) || isClientRole(receiver);

/** A step as it happens. */
export interface Occurrence {
  readonly step: DistinctStep;
  /** The name of the step without its number. */
  readonly kind: string;
  readonly actor: Machine;
  /** The client whose operation is watched. */
  readonly caller: Machine | undefined;
  readonly message?: PeerMessage;
}

export interface NamedStepListener {
  step(occurrence: Occurrence): void;
  /** Is called before each effect of a program, after all the steps that precede it. It may kill the program. */
  beforeEffect?(point: TurnPoint): void;
}

/** The client whose operation is watched, and how far that has got. */
export interface WatchedCaller {
  readonly client: Machine | undefined;
  /** The server that a task of the operator concerns, if that is watched instead. */
  readonly subject?: Machine;
  /** Begins the names of steps, if an operation has several stages. */
  stage(): string;
}

/**
 * How many steps of one kind are told apart. The first two are half a broadcast, and the answer that completes a quorum. Opaque bytes get
 * more, since all of them look alike.
 */
const ordinalsMax = { named: 2, opaque: 4 };

export const isOpaque = ({ message }: Occurrence): boolean =>
  /^(tcp|udp)\/data$/.test(message?.packet.kind.name ?? '');

/** Returns the role that each server has at this moment: one of `replicaRoles`, or else the name of its group of replicas. */
function serverRoles({ run, study, replicas }: Attacker): (server: Machine) => string {
  const leader = (study.leader ?? 'none') === 'none' ? undefined : run.faults.leader.among(replicas);
  return (server) => {
    if (leader === undefined || !replicas.includes(server)) return server.group;
    return server === leader ? replicaRoles.leader : replicaRoles.follower;
  };
}

/** Unless a leader is known, replicas may only look alike, so each of them has steps of its own while the system is at rest. */
const nameAtRest = (machine: Machine, role: string): string => (role === machine.group ? machine.id : role);

/** The servers that a fault may hit while they are idle, by the names that such steps give them. */
export function idleServers(attacker: Attacker): Map<string, Machine> {
  const roleOf = serverRoles(attacker);
  const { replicas, run } = attacker;
  const leaderFirst = replicas.toSorted(
    (left, right) =>
      Number(roleOf(right) === replicaRoles.leader) - Number(roleOf(left) === replicaRoles.leader),
  );
  const servers = [...leaderFirst, ...run.world.serverMachines.filter((each) => !replicas.includes(each))];
  return new Map(servers.map((server) => [nameAtRest(server, roleOf(server)), server]));
}

/** Tells the listener about each step from now on. Returns a function that stops that. */
export function watchNamedSteps(
  attacker: Attacker,
  activity: CensusActivity,
  caller: WatchedCaller,
  listener: NamedStepListener,
): () => void {
  const { world } = attacker.run;
  const roleOfServer = serverRoles(attacker);
  const roleOf = (machine: Machine) => {
    if (machine.id === operatorId) return operatorRoles.operator;
    if (machine === caller.subject) return operatorRoles.subject;
    if (!world.clientMachines.includes(machine)) return roleOfServer(machine);
    return machine === caller.client ? clientRoles.caller : clientRoles.other;
  };
  const lastSentUs = new Map<Machine, number>();
  const counts = new Map<string, number>();

  function note(type: DistinctStep['type'], deed: string, machine: Machine, message?: PeerMessage): void {
    const [actor, receiver] = [roleOf(machine), message && roleOf(message.to)];
    const told = (nameOf: (machine: Machine) => string) =>
      `${caller.stage()}${nameOf(machine)} ${deed}${message ? ` to ${nameOf(message.to)}` : ''}`;
    const kind = told(roleOf);
    // In an operation, the part that a machine plays may depend on the key. At rest it does not, so each machine can be aimed at.
    const name = activity === 'rest' ? told((each) => nameAtRest(each, roleOf(each))) : kind;
    const ordinal = (counts.get(name) ?? 0) + 1;
    counts.set(name, ordinal);
    const step = {
      activity,
      name: `${name} #${ordinal}`,
      type,
      actor,
      receiver,
      followsMessage: lastSentUs.get(machine) === world.nowUs,
      sharesLink: type === 'segment' && connectionsOf(message!) > 1,
      isCancellable: caller.client !== undefined && world.programs.cancellableCalls.has(caller.client.id),
    };
    if (message) lastSentUs.set(machine, world.nowUs);
    const occurrence = { step, kind, actor: machine, caller: caller.client, ...(message && { message }) };
    const isRepetition = activity === 'rest' || type === 'crossing';
    if (ordinal <= (isRepetition ? 1 : ordinalsMax[isOpaque(occurrence) ? 'opaque' : 'named']))
      listener.step(occurrence);
  }

  const noteCrossing = (machine: Machine) => {
    if (activity === 'many writes' && machine.files.mayTear)
      note('crossing', 'writes across sectors', machine);
  };
  return watchSteps(world, {
    sent(message) {
      const { from, to, packet } = message;
      if (from !== to)
        note(isStreamed(packet) ? 'segment' : 'datagram', `sends ${packet.kind.name}`, from, message);
    },
    effect({ machine, effects, kind, request }) {
      noteCrossing(machine);
      listener.beforeEffect?.({ machine, effects });
      const isOfFiles = typeof kind === 'string' && request === undefined;
      if (isOfFiles && machine.up) note(/sync/i.test(kind) ? 'sync' : 'change', `calls ${kind}`, machine);
    },
    turn: noteCrossing,
  });
}
