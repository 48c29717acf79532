/** Aims faults at events. `event-kinds.ts` explains why this finds more than faults at random times. */
import type { RunContext } from '../../../run/strategy.ts';
import type { TurnPoint } from '../../../world/faults/context.ts';
import type { FaultDraft, Nemesis, PlannedFault } from '../../../world/faults/nemesis.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import type { Timeouts } from '../../../world/machines/timeouts.ts';
import type { Fault, FaultOf } from '../../../world/spec.ts';
import { nearTimeout, watchTimeouts } from '../aim.ts';
import { EventKinds } from './event-kinds.ts';
import { awaitMoment } from './kill-moments.ts';

/** A fault waits for up to this many gaps between faults, then it starts anyway. */
const timeoutGaps = 4;
/** A machine that is back this soon receives messages that were meant for its previous incarnation. */
export const quickUsMax = 10_000;

export class AimedFaults {
  readonly kinds: EventKinds;
  readonly #timeouts: Timeouts;
  readonly #run: RunContext;
  readonly #nemesis: Nemesis;

  constructor(run: RunContext, nemesis: Nemesis) {
    this.#timeouts = watchTimeouts(run);
    this.kinds = new EventKinds(run.world);
    this.#run = run;
    this.#nemesis = nemesis;
  }

  /** Starts the nemesis, and lets half of its faults wait. */
  start(): void {
    this.#nemesis.start((draft) => {
      const planned = this.#plan(draft);
      if (this.#run.world.choices.below(2, `${draft.label} waits`) === 0) this.#nemesis.begin(planned);
      else this.#beginAtEvent(planned);
    });
  }

  /** Starts one more fault now, on this machine if it is one for a random machine. */
  inject(machine: Machine): void {
    const planned = this.#plan(this.#nemesis.draft());
    this.#nemesis.begin({ ...planned, fault: this.#aimedAt(planned.fault, machine) });
  }

  /** The servers that a kill may affect. */
  serversAmong({ targets }: FaultOf<'kill'>): readonly Machine[] {
    if (targets === 'one-client') return [];
    const { serverMachines } = this.#run.world;
    const { permissions } = this.#nemesis;
    return serverMachines.filter((machine) =>
      typeof targets === 'string' ? permissions.mayTarget(machine) : targets.includes(machine.id),
    );
  }

  /** Aims a fault for one random machine at this one, if the nemesis may target it. */
  #aimedAt(fault: Fault, machine: Machine): Fault {
    const isFree =
      'targets' in fault && fault.targets === 'one' && this.#nemesis.permissions.mayTarget(machine);
    return isFree ? { ...fault, targets: [machine.id] } : fault;
  }

  #plan(draft: FaultDraft): PlannedFault {
    const planned = nearTimeout(this.#nemesis.plan(draft), this.#timeouts, this.#run.world);
    const { fault, label } = planned;
    // Heartbeats hide what a late copy of a rare message would do.
    const isRare = fault.kind === 'packet' && this.#run.world.choices.below(2, `${label} how`) === 1;
    if (!isRare) return planned;
    const targets = this.#nemesis.permissions.mayTargetAll ? 'all' : fault.targets;
    return { ...planned, fault: { ...fault, targets, rare: true } };
  }

  #beginAtEvent({ label, kind, fault, lastsUs }: PlannedFault): void {
    const { world } = this.#run;
    const nemesis = this.#nemesis;
    const random = world.choices.stream(`${label} waits for`);
    const timeoutUs = timeoutGaps * nemesis.drawGapUs(`${label} patience`);
    let hasBegun = false;
    const begin = (aimed: Fault, interrupts?: TurnPoint) => {
      if (hasBegun) return;
      hasBegun = true;
      nemesis.begin({ label, kind, fault: aimed, lastsUs }, interrupts);
    };
    const beginLater = (aimed: Fault, afterUs = 0) => world.at(world.nowUs + 1 + afterUs, () => begin(aimed));
    if (fault.kind === 'kill') {
      const moment = world.choices.stream(`${label} moment`);
      if (moment.below(2) === 1) lastsUs = Math.min(lastsUs, moment.below(quickUsMax));
      const isAwaited = awaitMoment(fault, {
        events: this.kinds,
        random: moment,
        among: this.serversAmong(fault),
        permissions: nemesis.permissions,
        provoke(other) {
          const forUs = Math.min(timeoutUs, nemesis.untilUs - world.nowUs);
          nemesis.inject(other, { label: `${label} ${other.kind}`, forUs });
        },
        begin: beginLater,
      });
      if (!isAwaited)
        this.kinds.beforeEffect(random, (point) => begin(this.#aimedAt(fault, point.machine), point));
    } else this.kinds.afterEvent(random, ({ machine }) => beginLater(this.#aimedAt(fault, machine)));
    world.at(world.nowUs + timeoutUs, () => begin(fault));
  }
}
