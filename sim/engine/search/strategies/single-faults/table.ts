/** The single faults. None of them knows anything about a product, a family of systems or a bug. */

import { distinctBy } from '../../../../check/collections.ts';
import type { DistinctStep } from '../../../run/profile/census.ts';
import type { TurnPoint } from '../../../world/faults/context.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import type { Fault, FaultKind } from '../../../world/spec.ts';
import type { Attacker } from '../../nemesis/attacker.ts';
import { build } from '../../nemesis/faults.ts';
import type { AttemptedFault } from '../../nemesis/open-faults.ts';
import type { Script } from '../../nemesis/script.ts';
import { type AimedFault, aimedFaultsFor, cutLink, lostMessage, type StepType } from '../../nemesis/table.ts';
import { catchUpFromFarBehind, removeWhileCutOff, restartBareMajority } from './preludes.ts';
import { lostWith, type RoundSession } from './session.ts';
import { clientRoles, isClientRole, isOfClient, type Occurrence } from './step-names.ts';

/**
 * - `instant`: it is over at once, like a reboot.
 * - `one write`: it lasts until another client has written.
 * - `long`: it outlasts every timeout and lease. Such a fault is silent: nobody gets a reset or a refusal.
 * - `for good`: it is silent, and never ends.
 */
export type FaultLength = 'instant' | 'one write' | 'long' | 'for good';

/** What a fault is started with. */
interface Aim extends Pick<Occurrence, 'actor' | 'caller' | 'message'> {
  readonly attacker: Attacker;
  /** Where a crash interrupts the turn of the actor. */
  readonly point: TurnPoint | undefined;
  /** How long a long fault lasts at least. */
  readonly longUs: number;
}

export interface SingleFault {
  readonly name: string;
  readonly lasts: FaultLength;
  /** The kind of fault that the scenario must allow, and its variant. Absent if nothing fails. */
  readonly needs?: readonly [kind: FaultKind, variant?: string];
  /** Whom it hits: the machine that takes the step, the receiver of a message, the link between the two, all servers, or the client that waits. */
  readonly target: 'actor' | 'receiver' | 'link' | 'all' | 'caller';
  /** How many rounds it gets, if chance decides how much harm it does. Default: 1. */
  readonly rounds?: number;
  suits(step: DistinctStep): boolean;
  /** What comes before a fault at an idle step. Returns the machine that the fault then hits, or undefined if it cannot go ahead. */
  prelude?(session: RoundSession, actor: Machine): Script<Machine | undefined>;
  start(aim: Aim): AttemptedFault;
}

const isMessage = ({ receiver }: DistinctStep): boolean => receiver !== undefined;

const isIdle = ({ type }: DistinctStep): boolean => type === 'idle';

const isOfFiles = ({ type }: DistinctStep): boolean => type === 'change' || type === 'sync';

const isOrdinary = ({ type }: DistinctStep): boolean => type !== 'crossing';

/** A fault that only begins after a turn would be the same for all messages of that turn. */
const isFirstOfTurn = (step: DistinctStep): boolean => isOrdinary(step) && !step.followsMessage;

const isFirstAnswer = ({ activity, receiver, name }: DistinctStep): boolean =>
  activity === 'write' && receiver === clientRoles.caller && name.endsWith('#1');

export const longWait: SingleFault = {
  name: 'long wait',
  lasts: 'long',
  target: 'all',
  suits: isIdle,
  start: () => undefined,
};

const lossForGood: SingleFault = {
  name: 'loss for good',
  lasts: 'for good',
  target: 'actor',
  suits: isIdle,
  start({ attacker, actor }) {
    const { nemesis, recovery, kind, census } = attacker.run;
    const minority = lostWith(attacker, actor, census!.dispensable);
    const lose = (fault: Fault) => nemesis.inject(fault, { label: 'loss for good' });
    // A client that calls the functions of a frozen process would be frozen with it.
    const mayFreeze = kind.runsClientCode || !kind.callsFunctions;
    const started =
      (mayFreeze ? lose(build.pause(minority)) : undefined) ?? lose(build.kill(minority, 'lose-all'));
    if (started !== undefined) recovery.doWithout(started.down);
    return started;
  },
};

/** The faults that end a run, since nothing can follow them. */
export const lastFaults = {
  lossForGood,
  lossAfterCatchUp: {
    ...lossForGood,
    name: 'loss for good, after a catch-up from far behind',
    prelude: catchUpFromFarBehind,
  },
  removalForGood: {
    name: 'removal for good, while cut off',
    lasts: 'for good',
    needs: ['members'],
    target: 'actor',
    suits: isIdle,
    prelude: removeWhileCutOff,
    // The removal has happened already, and is in force.
    start: ({ attacker }) =>
      attacker.run.faults.started.findLast(({ line }) => line.fault.kind === 'members'),
  },
} satisfies Record<string, SingleFault>;

export const failedSync: SingleFault = {
  name: 'failed sync',
  lasts: 'one write',
  needs: ['disk', 'failed-sync'],
  target: 'actor',
  suits: ({ type, activity }) => type === 'sync' && activity !== 'rest',
  start: ({ attacker, actor }) => attacker.faults.start(build.failedSyncs(actor)),
};

export const staggeredStop: SingleFault = {
  name: 'staggered stop',
  lasts: 'instant',
  needs: ['kill'],
  target: 'all',
  // The order of the replicas varies.
  rounds: 3,
  suits: isIdle,
  prelude: restartBareMajority,
  // That replica has been down since the prelude.
  start: ({ attacker, actor }) => attacker.run.faults.started.findLast(({ down }) => down.includes(actor)),
};

const stepTypes: Partial<Record<DistinctStep['type'], StepType>> = {
  idle: 'operation',
  datagram: 'datagram',
  segment: 'link',
  change: 'write',
  sync: 'write',
};

/** A fault of the table that all searches share. */
const singly = (fault: AimedFault): SingleFault => ({
  name: fault.name,
  lasts: fault.forUs === undefined ? 'long' : 'instant',
  needs: fault.needs,
  target: fault.hits === 'link' ? 'link' : 'actor',
  suits: ({ type }) => fault.at.includes(stepTypes[type]!),
  start: ({ attacker: { faults, run }, actor, message }) =>
    faults.start(fault.build({ victim: actor, message }, run.nemesis)),
});

/** The order decides between pairs that are equally new. */
export const singleFaultTable: readonly SingleFault[] = [
  longWait,
  {
    name: 'freeze',
    lasts: 'long',
    needs: ['pause'],
    target: 'actor',
    suits: (step) => isFirstOfTurn(step) && step.type !== 'change',
    start: ({ attacker, actor }) => attacker.faults.start(build.pause(actor)),
  },
  {
    name: 'isolation',
    lasts: 'long',
    needs: ['partition'],
    target: 'actor',
    suits: (step) => isFirstOfTurn(step) && !isOfFiles(step),
    // If servers never talk to each other, only the loss of its clients means anything to one of them.
    start: ({ attacker, actor }) =>
      attacker.haveServersTalked ? attacker.faults.isolate(actor) : attacker.faults.disconnect(actor),
  },
  {
    name: 'reboot',
    lasts: 'instant',
    needs: ['kill'],
    target: 'actor',
    suits: isOrdinary,
    start: ({ attacker, actor, point }) => attacker.faults.start(build.crash([actor], 'lose-all'), point),
  },
  {
    name: 'long power failure',
    lasts: 'long',
    needs: ['kill'],
    target: 'actor',
    suits: (step) => isOrdinary(step) && step.type !== 'change',
    start: ({ attacker, actor, point }) => attacker.faults.start(build.crash([actor], 'lose-all'), point),
  },
  {
    name: 'crash of the process',
    lasts: 'instant',
    needs: ['kill'],
    target: 'actor',
    suits: (step) => isIdle(step) || isOfFiles(step),
    start: ({ attacker, actor, point }) => attacker.faults.start(build.crash([actor], 'keep'), point),
  },
  {
    name: 'reboot of all servers',
    lasts: 'instant',
    needs: ['kill'],
    target: 'all',
    suits: (step) => isIdle(step) || step.activity === 'write',
    start: ({ attacker, point }) =>
      attacker.faults.start(build.crash(attacker.run.world.serverMachines, 'lose-all'), point),
  },
  staggeredStop,
  {
    name: 'torn write',
    lasts: 'instant',
    needs: ['kill'],
    target: 'actor',
    // Each of the two sectors survives in half of the cases.
    rounds: 6,
    suits: ({ type }) => type === 'crossing',
    start: ({ attacker, actor, point }) => attacker.faults.start(build.crash([actor], 'torn'), point),
  },
  {
    name: 'stalled disk',
    lasts: 'long',
    needs: ['disk', 'slow'],
    target: 'actor',
    suits: ({ type }) => type === 'sync',
    start: ({ attacker, actor, longUs }) => attacker.faults.slowDisk(actor, longUs, longUs / 8),
  },
  failedSync,
  singly(cutLink),
  {
    name: 'client and server split off',
    lasts: 'long',
    needs: ['partition', 'halves'],
    target: 'link',
    suits: (step) => isMessage(step) && isClientRole(step.actor),
    start({ attacker: { faults, run }, message }) {
      const pair = [message!.to, message!.from];
      const { serverMachines, clientMachines } = run.world;
      return faults.start(
        build.separate(
          pair,
          [...serverMachines, ...clientMachines].filter((each) => !pair.includes(each)),
        ),
      );
    },
  },
  {
    name: 'receiver freezes',
    lasts: 'long',
    needs: ['pause'],
    target: 'receiver',
    suits: isMessage,
    start: ({ attacker, message }) => attacker.faults.start(build.pause(message!.to)),
  },
  {
    name: 'receiver reboots',
    lasts: 'instant',
    needs: ['kill'],
    target: 'receiver',
    suits: isMessage,
    start: ({ attacker, message }) => attacker.faults.start(build.crash([message!.to], 'lose-all')),
  },
  singly(lostMessage),
  {
    name: 'reset connection',
    lasts: 'instant',
    needs: ['packet', 'reset'],
    target: 'link',
    // The message still arrives, and the reset meets what its receiver sends next. A client that has its answer sends nothing.
    suits: ({ type, receiver }) => type === 'segment' && !isClientRole(receiver),
    start: ({ attacker, message }) => attacker.faults.start(build.reset(message!.to)),
  },
  {
    name: 'message overtaken by a write',
    lasts: 'one write',
    needs: ['partition', 'one-way'],
    target: 'link',
    suits: (step) => isMessage(step) && step.activity !== 'rest',
    start: ({ attacker, message }) => attacker.faults.hold(message!),
  },
  {
    // What is sent later on another connection arrives first.
    name: 'delayed connection',
    lasts: 'long',
    needs: ['packet', 'delay'],
    target: 'link',
    suits: ({ sharesLink, activity }) => sharesLink && activity !== 'rest',
    start: ({ attacker, message }) => attacker.faults.start(build.message('held', message!)),
  },
  {
    name: 'late message',
    lasts: 'long',
    needs: ['partition', 'one-way'],
    target: 'link',
    suits: (step) => isMessage(step) && !(isOfClient(step) && step.activity === 'rest'),
    start: ({ attacker, message }) => attacker.faults.hold(message!),
  },
  {
    name: 'cancelled call',
    lasts: 'instant',
    needs: ['client', 'cancel'],
    target: 'caller',
    suits: (step) => step.isCancellable && isFirstOfTurn(step) && step.type !== 'change',
    start: ({ attacker, caller }) => attacker.faults.request(build.tell(caller!, 'cancel')),
  },
  {
    name: 'closed client',
    lasts: 'instant',
    needs: ['client', 'close'],
    target: 'caller',
    // It closes once its operation has ended, so the last step of that is as good as any.
    suits: (step) => (isIdle(step) ? isClientRole(step.actor) : isFirstAnswer(step)),
    start: ({ attacker, actor, caller = actor }) => attacker.faults.request(build.tell(caller, 'close')),
  },
  {
    name: 'removal',
    lasts: 'long',
    needs: ['members'],
    target: 'actor',
    suits: (step) => isIdle(step) && !isClientRole(step.actor),
    start: ({ attacker, actor }) => attacker.faults.request(build.order('remove', actor)),
  },
  ...Object.values(lastFaults),
];

/** That table, and the rows of the shared one that it does not list. */
export const allSingleFaults = (): SingleFault[] =>
  distinctBy([...singleFaultTable, ...aimedFaultsFor('single-faults').map(singly)], ({ name }) => name);
