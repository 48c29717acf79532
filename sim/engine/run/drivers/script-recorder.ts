/**
 * Records what the clients of a run are asked to do, as the script that `script.ts` replays.
 *
 * A generator only runs when one of its timers fires or one of its operations ends. Each entry says which of the two it was, so that the
 * replay gives the client's machine the same events. That matters if the machine is paused or slow, because each event then waits its turn.
 */
import type { HostId } from '../../../../protocols/host.ts';
import { isJson } from '../../../check/plain.ts';
import type { ClientCommand, Reply } from '../../scenario/catalogue/session.ts';
import { type ExpectedReply, idle, type ScriptedOperation } from '../../scenario/scenario.ts';
import { loggedFieldsOf } from '../../world/machines/copy.ts';
import type { ClientTimer } from '../../world/machines/timers.ts';
import type { World } from '../../world/world.ts';
import { IdFinder } from './returned-ids.ts';

interface Entry {
  operation: ScriptedOperation;
  readonly group?: number | undefined;
  /** The part of the operation's reply that the generator has read so far. Absent until the operation has succeeded. */
  seen?: ExpectedReply;
}

export class ScriptRecorder {
  readonly #world: World;
  readonly #entries: Entry[] = [];
  readonly #ids = new IdFinder<Entry>();
  /** The timers that have not fired, with their clients. */
  readonly #timers = new Map<ClientTimer, HostId>();

  constructor(world: World) {
    this.#world = world;
  }

  /** The entries in the order in which they began. Groups are numbered from 1, and a group of one has no number. */
  script(): ScriptedOperation[] {
    const grouped = this.#entries.filter(({ group }) => group !== undefined);
    const groups = [...Map.groupBy(grouped, ({ group }) => group).values()].filter(
      ({ length }) => length > 1,
    );
    const numbers = new Map(groups.map(([first], at) => [first!.group, at + 1]));
    // The kinds of operations that are followed by others in some group, so that their reply may decide what comes next. The script expects
    // the same reply again: for example, no release was recorded after a failed acquire, so that acquire must fail in the replay, too.
    const followed = new Set(
      groups.flatMap((group) => group.slice(0, -1).map(({ operation }) => operation.f)),
    );
    const matters = (entry: Entry) =>
      this.#ids.sources.has(entry) || (entry.group !== undefined && followed.has(entry.operation.f));
    const operations = this.#entries.map((entry) => {
      const { operation, group, seen = 'failure' } = entry;
      return {
        ...operation,
        ...(numbers.has(group) && { group: numbers.get(group)! }),
        // Even the last operation of a group, such as a release, must succeed again, because the generator might have retried it otherwise.
        ...(numbers.has(group) && seen !== 'failure' && { expects: 'success' as const }),
        ...(matters(entry) && { expects: seen }),
      };
    });
    // A timer that was due, but still queued on a paused or slow client when that client or the run ended, has delayed other events. It
    // gets an idle entry, so that the replay has the same delays.
    const waiting = [...this.#timers].flatMap(([{ deferredUs: atUs }, client]) =>
      atUs === undefined ? [] : [{ client, atUs, f: idle, overlaps: true }],
    );
    return [...operations, ...waiting];
  }

  /** Returns the functions that record one boot of a client. */
  follow(client: HostId) {
    const [world, entries, finder] = [this.#world, this.#entries, this.#ids];
    let open = 0;
    /** When an operation or a timer of this client last began or ended, or else when the client started. */
    let busyUs = world.nowUs;
    /** The number of the event in which a timer last fired. An operation that begins in that event replaces the timer's idle entry. */
    let wakingEvent: number | undefined;
    return {
      set: (timer: ClientTimer): void => void this.#timers.set(timer, client),
      fired: (timer: ClientTimer): void => {
        this.#timers.delete(timer);
        const atUs = timer.deferredUs ?? world.nowUs;
        const overlaps = open > 0 || busyUs > atUs;
        entries.push({ operation: { client, atUs, f: idle, ...(overlaps && { overlaps }) } });
        // An operation that is due just as the previous one ends is replayed without a timer, which would lose the delay of a zero-length
        // timer that fired late. So such a timer keeps its own idle entry.
        const isLateZeroTimer = !overlaps && atUs === busyUs && atUs < world.nowUs;
        wakingEvent = isLateZeroTimer ? undefined : world.loop.event;
        busyUs = world.nowUs;
      },
      /** Returns the functions that record the rest of the operation. */
      asked(command: ClientCommand, group: number | undefined, server?: HostId) {
        const start =
          wakingEvent === world.loop.event
            ? entries.pop()!.operation
            : { client, atUs: world.nowUs, ...(open > 0 && { overlaps: open }) };
        const ids = finder.asked(command);
        // The value may be changed later, by the generator or by the client library.
        const operation = {
          ...start,
          f: command.f,
          ...loggedFieldsOf(command),
          ...(server !== undefined && { server }),
          ...(ids.length > 0 && { ids }),
        };
        const entry: Entry = { operation, group };
        entries.push(entry);
        wakingEvent = undefined;
        open += 1;
        return {
          wentTo(server: HostId): void {
            entry.operation = { ...operation, server };
          },
          /** Returns what the generator should get in place of the reply. */
          ended(reply: Reply | undefined): Reply | undefined {
            open -= 1;
            busyUs = world.nowUs;
            return reply && watched(reply, entry, finder);
          },
        };
      },
    };
  }
}

/** A copy of a reply that notes which of its fields are read. A script must not expect the others, such as a token that only the handlers use. */
function watched(reply: Reply, entry: Entry, finder: IdFinder<Entry>): Reply {
  entry.seen = 'success';
  if (typeof reply !== 'object') return reply;
  const copy = { ...reply };
  const read: Record<string, unknown> = {};
  for (const field of (['ok', 'value'] as const).filter((name) => name in reply)) {
    let value = reply[field];
    // The client library may change the value before the generator reads it.
    const original = isJson(value ?? null) ? loggedFieldsOf({ [field]: value ?? null }) : undefined;
    Object.defineProperty(copy, field, {
      get() {
        if (original !== undefined) entry.seen = Object.assign(read, original);
        finder.read(original, entry);
        return value;
      },
      set(next) {
        value = next;
      },
    });
  }
  return copy;
}
