/** Aims faults at events. `event-kinds.ts` explains why this finds more than faults at random times. */

import type { RandomStream } from '../../../kernel/choices.ts';
import type { TurnPoint } from '../../../world/faults/context.ts';
import type { FaultDraft, PlannedFault } from '../../../world/faults/nemesis.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import type { Timeouts } from '../../../world/machines/timeouts.ts';
import type { Fault, FaultOf } from '../../../world/spec.ts';
import type { World } from '../../../world/world.ts';
import { EventKinds } from '../../nemesis/event-kinds.ts';
import { build } from '../../nemesis/faults.ts';
import { after, type NemesisRun, next, play, type Script, sleep } from '../../nemesis/script.ts';
import { watchTimeouts } from '../../nemesis/steps.ts';

/** A fault waits for up to this many gaps between faults, then it starts anyway. */
const timeoutGaps = 4;
/** A machine that is back this soon receives messages that were meant for its previous incarnation. */
export const quickUsMax = 10_000;

/** All servers lose their power within this time after an answer. */
const outageUsMax = 20_000;

/** A fault whose moment has come, and the effect that it interrupts, if any. */
type Due = readonly [fault: Fault, interrupts?: TurnPoint];

/** Makes every other fault end, or delay its packets, just before or after a timeout. */
function nearTimeout(planned: PlannedFault, timeouts: Timeouts, { choices }: World): PlannedFault {
  const random = choices.stream(`${planned.label} aim`);
  if (random.below(2) === 0) return planned;
  const { fault } = planned;
  const lastsUs = timeouts.near(planned.lastsUs, random);
  const delays = fault.kind === 'packet' && fault.delay.dist !== 'constant' && lastsUs !== planned.lastsUs;
  if (!delays) return { ...planned, lastsUs };
  // A round trip is delayed twice.
  const delay = { dist: 'uniform', minUs: Math.round(lastsUs / 4), maxUs: lastsUs } as const;
  return { ...planned, lastsUs, fault: { ...fault, delay } };
}

/** Starts the nemesis, and lets half of its faults wait. */
export function startAimedFaults(run: NemesisRun) {
  const { world, nemesis } = run;
  const { permissions } = nemesis;
  const timeouts = watchTimeouts(run);
  const kinds = new EventKinds(world);
  nemesis.start((draft) => {
    const planned = plan(draft);
    if (world.choices.below(2, `${draft.label} waits`) === 0) nemesis.begin(planned);
    else play(world, beginAtEvent(planned));
  });

  /** Starts one more fault now, on this machine if it is one for a random machine. */
  function inject(machine: Machine): void {
    const planned = plan(nemesis.draft());
    nemesis.begin({ ...planned, fault: aimedAt(planned.fault, machine) });
  }

  /** The servers that a kill may affect. */
  function serversAmong({ targets }: FaultOf<'kill'>): readonly Machine[] {
    if (targets === 'one-client') return [];
    return world.serverMachines.filter((machine) =>
      typeof targets === 'string' ? permissions.mayTarget(machine) : targets.includes(machine.id),
    );
  }

  /** Aims a fault for one random machine at this one, if the nemesis may target it. */
  function aimedAt(fault: Fault, machine: Machine): Fault {
    const isFree = 'targets' in fault && fault.targets === 'one' && permissions.mayTarget(machine);
    return isFree ? build.aimedAt(fault, machine) : fault;
  }

  function plan(draft: FaultDraft): PlannedFault {
    const planned = nearTimeout(nemesis.plan(draft), timeouts, world);
    const { fault, label } = planned;
    // Heartbeats hide what a late copy of a rare message would do.
    const isRare = fault.kind === 'packet' && world.choices.below(2, `${label} how`) === 1;
    if (!isRare) return planned;
    const targets = permissions.mayTargetAll ? 'all' : fault.targets;
    return { ...planned, fault: { ...fault, targets, rare: true } };
  }

  function* beginAtEvent({ label, fault, lastsUs }: PlannedFault): Script {
    const random = world.choices.stream(`${label} waits for`);
    const timeoutUs = timeoutGaps * nemesis.drawGapUs(`${label} patience`);
    const moment = world.choices.stream(`${label} moment`);
    if (fault.kind === 'kill' && moment.below(2) === 1) lastsUs = Math.min(lastsUs, moment.below(quickUsMax));
    const awaitEvent = (end: (due: Due) => void) => {
      const endLater = (aimed: Fault, afterUs = 0) => after(world, 1 + afterUs, () => end([aimed]));
      if (fault.kind !== 'kill') kinds.afterEvent(random, ({ machine }) => endLater(aimedAt(fault, machine)));
      else if (!awaitShortcut({ label, fault, lastsUs: timeoutUs }, moment, endLater))
        kinds.beforeEffect(random, (point) => end([aimedAt(fault, point.machine), point]));
    };
    const [aimed, interrupts] = (yield* next(awaitEvent, sleep(timeoutUs))) ?? [fault];
    nemesis.begin({ label, fault: aimed, lastsUs }, interrupts);
  }

  /**
   * Has a kill wait until a server may have taken a shortcut past its disk. A crash at a random time seldom falls into the few milliseconds
   * in which that matters. Returns false if the kill should wait for something else.
   * @param waiting the kill, and how long it waits at most. The faults that provoke a shortcut last as long
   */
  function awaitShortcut(
    waiting: PlannedFault & { readonly fault: FaultOf<'kill'> },
    random: RandomStream,
    begin: (kill: Fault, afterUs?: number) => void,
  ): boolean {
    const { label, fault: kill, lastsUs } = waiting;
    const among = serversAmong(kill);
    const choice = random.below(8);
    if (among.length === 0 || choice === 7) return false;
    // The restart shows whether the new file has everything that is needed.
    if (choice < 2) {
      kinds.atReplacement(among, ({ machine }) => begin(build.crash([machine], 'keep')));
      return true;
    }
    if (kill.storage === 'keep' || !permissions.allowsStorage('lose-all')) return false;
    const mayTargetAll = permissions.mayTargetAll || typeof kill.targets !== 'string';
    const targets = mayTargetAll ? among : kill.targets;
    const forUs = Math.min(lastsUs, nemesis.untilUs - world.nowUs);
    const provoke = (fault: Fault) => nemesis.inject(fault, { label: `${label} ${fault.kind}`, forUs });
    provoke(build.slowDisk(targets, { dist: 'exponential', meanUs: 30_000 }));
    if (choice < 4)
      return kinds.atSendBeforeSync(random, among, ({ machine }) =>
        begin(build.crash([machine], 'lose-all')),
      );
    // Most shortcuts are for requests that arrive again before the disk has the first copy.
    provoke(build.packets(targets, { duplicate: [1, 1] }));
    // What one server has not stored, others may have. If all lose their power, nothing hides the mistake.
    const isOutage = mayTargetAll && permissions.downMax === undefined && random.below(2) === 1;
    const afterUs = isOutage ? random.below(outageUsMax) : 0;
    kinds.afterEarlyAnswer(among, (machine) =>
      begin(build.crash(isOutage ? among : [machine], 'lose-all'), afterUs),
    );
    return true;
  }

  return { kinds, inject, serversAmong };
}

export type AimedFaults = ReturnType<typeof startAimedFaults>;
