/** Stops one particular machine from taking part: kills it, pauses it, cuts it off, or restarts it in no time. */
import type { RandomStream } from '../../kernel/choices.ts';
import type { PlannedFault } from '../../world/faults/nemesis.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { Fault, FaultOf } from '../../world/spec.ts';
import type { World } from '../../world/world.ts';
import { build } from './faults.ts';
import { someOf } from './odds.ts';
import { type NemesisRun, soon } from './script.ts';
import { watchSteps } from './steps.ts';

export const stoppingKinds = ['kill', 'pause', 'partition'] as const;

export type StoppingKind = (typeof stoppingKinds)[number];

/** Undefined if the nemesis may not do that to this machine. */
export function planStop(run: NemesisRun, machine: Machine, kind: StoppingKind): PlannedFault | undefined {
  const { nemesis, world } = run;
  const isAllowed =
    kind === 'kill' ? nemesis.permissions.mayKill(machine) : nemesis.permissions.mayTarget(machine);
  const draft = isAllowed ? nemesis.draftOf(kind) : undefined;
  if (draft === undefined) return undefined;
  const planned = nemesis.plan(draft);
  if (planned.fault.kind === 'kill')
    return { ...planned, fault: build.crash([machine], planned.fault.storage) };
  const fault =
    kind === 'pause'
      ? build.pause(machine)
      : cutOff(run, machine, world.choices.stream(`${draft.label} aim`));
  return fault && { ...planned, fault };
}

/** The machine reaches no server, nobody at all, or only some servers; or its messages get through in one direction only. */
function cutOff({ nemesis, world }: NemesisRun, machine: Machine, random: RandomStream): Fault | undefined {
  const servers = world.servers.filter((id) => id !== machine.id);
  const everyone = [...servers, ...world.clientMachines.filter((client) => client !== machine)];
  if (everyone.length === 0) return undefined;
  const some = someOf(servers.length > 0 ? servers : everyone, random);
  const ways = [
    build.isolate(machine),
    build.separate([machine], everyone),
    build.block(machine, some),
    build.block(some, machine),
    ...(some.length < servers.length ? [build.separate([machine], some)] : []),
  ].filter((fault) => nemesis.allows(fault));
  return ways.length === 0 ? undefined : random.pick(ways);
}

/**
 * Limits the restarts. A program with many messages would otherwise do nothing but boot, especially if it sends
 * messages when it boots. Starting an ordinary program costs as much as two hundred of its events.
 */
const bootsAtFirst = { protocols: 20, programs: 6 };
const eventsPerBoot = 2000;

/** Whether a machine has been restarted often enough for now. */
export const isWornOut = ({ boots }: Machine, { hasReplicas, loop }: World): boolean =>
  boots > bootsAtFirst[hasReplicas ? 'programs' : 'protocols'] + loop.event / eventsPerBoot;

/** Whether the search should try to kill a machine now. */
export const isWorthKilling = ({ nemesis, world }: NemesisRun, machine: Machine): boolean =>
  nemesis.permissions.mayKill(machine) && !isWornOut(machine, world);

/**
 * Kills a machine after the current turn and boots it at once. No timeout expires and no message is lost, so the others go on as if it
 * still knew everything. Returns false if it does not try.
 */
export function restartInstantly(run: NemesisRun, machine: Machine, label: string): boolean {
  const { nemesis, world } = run;
  if (!isWorthKilling(run, machine)) return false;
  const { storage } = nemesis.drawFault(nemesis.draftOf('kill', label)!) as FaultOf<'kill'>;
  const fault = build.crash([machine], storage === 'lose-unsynced' ? 'lose-all' : storage);
  soon(world, () => machine.up && nemesis.begin({ label, fault, lastsUs: 1 }));
  return true;
}

/** Restarts some machines right after they have told somebody something: after one in so many of their messages. */
export function restartAfterSending(
  run: NemesisRun,
  every: number,
  isTarget: (machine: Machine) => boolean,
): void {
  const random = run.world.choices.stream('restarts after sending');
  let count = 0;
  watchSteps(run.world, {
    sent({ from }) {
      if (isTarget(from) && random.chance([1, every]))
        restartInstantly(run, from, `restart after sending ${++count}`);
    },
  });
}
