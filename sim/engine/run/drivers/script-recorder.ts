/**
 * Records what the clients of a run are asked to do, as the script that `script.ts` replays.
 *
 * A generator only runs when one of its timers fires or one of its operations ends. Each entry says which of the two it was, so that the
 * replay gives the client's machine the same events. That matters if the machine is paused or slow, because each event then waits its turn.
 */
import type { HostId } from '../../../../protocols/host.ts';
import type { ClientCommand } from '../../scenario/catalogue/session.ts';
import { idle, type ScriptedOperation } from '../../scenario/scenario.ts';
import { loggedFieldsOf } from '../../world/machines/copy.ts';
import type { ClientTimer } from '../../world/machines/timers.ts';
import type { World } from '../../world/world.ts';

export class ScriptRecorder {
  readonly #world: World;
  readonly #entries: ScriptedOperation[] = [];
  /** The timers that have not fired, with their clients. */
  readonly #timers = new Map<ClientTimer, HostId>();

  constructor(world: World) {
    this.#world = world;
  }

  /** The entries in the order in which they began. Groups are numbered from 1, and a group of one has no number. */
  script(): ScriptedOperation[] {
    const sizes = new Map<number | undefined, number>();
    for (const { group } of this.#entries) sizes.set(group, (sizes.get(group) ?? 0) + 1);
    const groups = [...sizes].filter(([group, size]) => group !== undefined && size > 1);
    const numbers = new Map(groups.map(([group], at) => [group, at + 1]));
    // A timer that was still waiting when its client or the run ended has held up other events.
    const waiting = [...this.#timers].flatMap(([{ deferredUs: atUs }, client]) =>
      atUs === undefined ? [] : [{ client, atUs, f: idle, overlaps: true }],
    );
    const numbered = this.#entries.map(({ group, ...entry }) =>
      numbers.has(group) ? { ...entry, group: numbers.get(group)! } : entry,
    );
    return [...numbered, ...waiting];
  }

  /** Returns the functions that record one boot of a client. */
  follow(client: HostId) {
    const [world, entries] = [this.#world, this.#entries];
    let open = 0;
    /** When an operation or a timer of this client last began or ended. */
    let busyUs = -1;
    /** The event in which a timer has fired, until an operation takes the place of its entry. */
    let wakingEvent: number | undefined;
    return {
      set: (timer: ClientTimer): void => void this.#timers.set(timer, client),
      fired: (timer: ClientTimer): void => {
        this.#timers.delete(timer);
        const atUs = timer.deferredUs ?? world.nowUs;
        entries.push({ client, atUs, f: idle, ...((open > 0 || busyUs > atUs) && { overlaps: true }) });
        wakingEvent = world.loop.event;
        busyUs = world.nowUs;
      },
      asked(command: ClientCommand, group: number | undefined): void {
        const start =
          wakingEvent === world.loop.event
            ? entries.pop()!
            : { client, atUs: world.nowUs, ...(open > 0 && { overlaps: open }) };
        // The value may be changed later, by the generator or by the client library.
        const copy = loggedFieldsOf(command);
        entries.push({ ...start, f: command.f, ...copy, ...(group !== undefined && { group }) });
        wakingEvent = undefined;
        open += 1;
      },
      ended(): void {
        open -= 1;
        busyUs = world.nowUs;
      },
    };
  }
}
