/** The faults of a script that ends them itself. */
import type { TurnPoint } from '../../world/faults/context.ts';
import type { StartedFault } from '../../world/faults/faults.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { Fault } from '../../world/spec.ts';
import { build } from './faults.ts';
import type { NemesisRun } from './script.ts';
import { isStreamed, type PeerMessage } from './steps.ts';

/** Undefined if the fault has not started. */
export type AttemptedFault = StartedFault | undefined;

/** Whether a fault has started, and has not ended yet. `assumes` may end it at any time. */
export const isInForce = (injected: AttemptedFault): boolean =>
  injected !== undefined && injected.endedUs === undefined;

export class OpenFaults {
  readonly #run: NemesisRun;
  readonly #started: StartedFault[] = [];
  readonly #stalls: { readonly fault: StartedFault; readonly untilUs: number }[] = [];

  constructor(run: NemesisRun) {
    this.#run = run;
  }

  /** @param point where a crash interrupts the turn of a machine */
  start(fault: Fault, point?: TurnPoint, lastsUs = Infinity): AttemptedFault {
    const { nemesis } = this.#run;
    if (!nemesis.allows(fault) || !this.#isWorthTrying(fault)) return undefined;
    const started = nemesis.begin({ label: nemesis.nextLabel(), fault, lastsUs }, point);
    if (started !== undefined) this.#started.push(started);
    return started;
  }

  /** A script breaks links in order to hit particular machines. If those are no targets, it should rather try something else. */
  #isWorthTrying(fault: Fault): boolean {
    const { nemesis, world } = this.#run;
    const isTarget = (id: string) => nemesis.permissions.mayTargetNow(world.machine(id));
    if ('groups' in fault) return fault.groups[0]!.some(isTarget);
    if (fault.kind === 'packet') return [fault.targets].flat().every(isTarget);
    return !('to' in fault) || [fault.from, fault.to].flat().every(isTarget);
  }

  /** Starts a fault that only asks a client or the operator to do something, and so has no end. */
  request(fault: Fault): AttemptedFault {
    const { nemesis } = this.#run;
    const draft = nemesis.draftOf(fault.kind);
    return draft && nemesis.inject(fault, { label: draft.label });
  }

  /** Cuts a server off from the others, in a way that the scenario allows. Clients still reach it. */
  isolate(server: Machine): AttemptedFault {
    const { nemesis, world } = this.#run;
    const others = world.servers.filter((id) => id !== server.id);
    const isolation = build.isolate(server);
    return this.start(nemesis.allows(isolation) ? isolation : build.separate([server], others));
  }

  /** Cuts a server off from all other machines, including the clients. */
  disconnect(server: Machine): AttemptedFault {
    return this.start(
      build.separate(
        [server],
        this.#run.world.names.filter((id) => id !== server.id),
      ),
    );
  }

  /** Blocks each link between a server and the others. Unlike `isolate`, this leaves room in the budget for another server to crash. */
  blockAll(server: Machine): AttemptedFault[] {
    return this.#run.world.serverMachines
      .filter((other) => other !== server)
      .flatMap((other) => [this.start(build.block(server, other)), this.start(build.block(other, server))]);
  }

  /**
   * Keeps a message that is on its way from arriving before the fault ends. TCP would repeat it, so its whole link is blocked. Since TCP
   * backs off, it then arrives later than what other connections send.
   */
  hold(message: PeerMessage): AttemptedFault {
    const held = build.message('held', message);
    const isBlocked = isStreamed(message.packet) || !this.#run.nemesis.allows(held);
    return this.start(isBlocked ? build.block(message.from, message.to) : held);
  }

  /** Makes a server fall silent, in the first way that the scenario allows. */
  silence(server: Machine): AttemptedFault {
    return (
      this.isolate(server) ?? this.start(build.pause(server)) ?? this.start(build.crash([server], 'keep'))
    );
  }

  /** Adds `delayUs` to each file operation that begins within `forUs`. The last of them ends within all limits on the length of a fault. */
  slowDisk(server: Machine, delayUs: number, forUs: number): AttemptedFault {
    const { world, nemesis } = this.#run;
    if (forUs + delayUs > Math.min(nemesis.lastsUsMax, nemesis.untilUs - world.nowUs)) return undefined;
    const fault = build.slowDisk(server, { dist: 'constant', valueUs: Math.ceil(delayUs) });
    const started = this.start(fault, undefined, Math.ceil(forUs));
    if (started) this.#stalls.push({ fault: started, untilUs: world.nowUs + forUs + delayUs });
    return started;
  }

  /** When the last file operation that a fault has slowed down will have ended. */
  get disksBusyUntilUs(): number {
    return Math.max(0, ...this.#stalls.map(({ fault, untilUs }) => (fault.tookEffect() ? untilUs : 0)));
  }

  end(...injected: readonly AttemptedFault[]): void {
    for (const started of injected) if (started !== undefined) this.#run.faults.endNow(started);
  }

  endAll(): void {
    this.end(...this.#started);
  }
}
