/**
 * The kinds of events of a run, so that random faults can wait for one of them.
 *
 * Elections are rare and heartbeats are not. A fault at a random time nearly always falls between two heartbeats, whereas a
 * fault that waits for a random kind of event is as likely to follow an election. In the same way a crash can wait for a
 * random kind of effect. So it is as likely to come right after a file was renamed as before one of many messages.
 */

import type { RandomStream } from '../../kernel/choices.ts';
import type { TurnPoint } from '../../world/faults/context.ts';
import type { Machine } from '../../world/machines/machine.ts';
import { MessageKind } from '../../world/network/packet.ts';
import type { World } from '../../world/world.ts';
import { EarlyAnswers } from './early-answers.ts';
import { type ComingEffect, watchSteps } from './steps.ts';

type Action = (point: TurnPoint) => void;

/** The actions that wait for each kind of event. Any value can identify a kind. */
class Waiting {
  /** Called when a kind occurs for the first time. */
  onFirst: Action | undefined;
  readonly #indices = new Map<unknown, number>();
  readonly #actions: Action[][] = [];

  happened(kind: unknown, point: TurnPoint): void {
    const index = this.#indices.get(kind);
    if (index === undefined) {
      this.#indices.set(kind, this.#actions.length);
      this.#actions.push([]);
      this.onFirst?.(point);
    } else if (this.#actions[index]!.length > 0) {
      for (const action of this.#actions[index]!.splice(0)) action(point);
    }
  }

  /** Waits for a random kind among those that have occurred; for nothing if there are none. */
  add(random: RandomStream, action: Action): void {
    if (this.#actions.length > 0) random.pick(this.#actions).push(action);
  }
}

export class EventKinds {
  readonly #world: World;
  readonly #events = new Waiting();
  readonly #effects = new Waiting();
  /** By machine: messages that left before all changes to its disk were durable. */
  readonly #sentBeforeSync = new Map<Machine, Waiting>();
  #replacements: readonly { readonly among: readonly Machine[]; readonly action: Action }[] = [];
  /** By machine, since it booted. */
  readonly #earlyAnswers = new Map<Machine, EarlyAnswers>();
  /** By machine: the exposed fields when it last had a turn. */
  readonly #states = new Map<Machine, Map<string, unknown>>();

  constructor(world: World) {
    this.#world = world;
    const begin = (machine: Machine) => this.#earlyAnswers.set(machine, new EarlyAnswers(machine));
    // The machines of a test have booted during its set-up.
    for (const machine of world.machines) if (machine.incarnation !== undefined) begin(machine);
    watchSteps(world, {
      received: ({ to, packet }) => {
        this.#earlyAnswers.get(to)?.arrived(packet, world.nowUs);
        this.#happened(packet.kind, to);
      },
      event: (name, machine) => {
        this.#happened(name, machine);
        if (name === 'boot') begin(machine);
      },
      effect: (effect) => this.#beforeEffect(effect),
      turn: (machine) => {
        this.#earlyAnswers.get(machine)?.turned(world.nowUs);
        this.#turned(machine);
      },
    });
  }

  /** Calls `action` after the next event of a random kind: a message, a log event, or a change of an exposed field. */
  afterEvent(random: RandomStream, action: Action): void {
    this.#events.add(random, action);
  }

  /** Calls `action` whenever an event is the first of its kind. Nothing can wait for such an event, and it may not occur again. */
  atEachFirst(action: Action): void {
    this.#events.onFirst = action;
  }

  /** Calls `action` before the next effect of a random kind: a message, or an operation that changes files. */
  beforeEffect(random: RandomStream, action: Action): void {
    this.#effects.add(random, action);
  }

  /**
   * Calls `action` when a message of a random kind leaves one of these machines before all changes to its disk are durable. Usually the
   * two are unrelated. If the message says that the changes are durable, a power loss at this moment proves it wrong.
   *
   * @returns false if no such message has occurred, so that nothing will happen
   */
  atSendBeforeSync(random: RandomStream, among: readonly Machine[], action: Action): boolean {
    const machines = among.filter((machine) => this.#sentBeforeSync.has(machine));
    if (machines.length === 0) return false;
    this.#sentBeforeSync.get(random.pick(machines))!.add(random, action);
    return true;
  }

  /** Calls `action` when one of these machines replaces a file, which it does to remove what it no longer needs. */
  atReplacement(among: readonly Machine[], action: Action): void {
    this.#replacements = [...this.#replacements, { among, action }];
  }

  /** Calls `action` after an answer of one of these machines that may promise too much; see `early-answers.ts`. */
  afterEarlyAnswer(among: readonly Machine[], action: (machine: Machine) => void): void {
    for (const machine of among) this.#earlyAnswers.get(machine)?.add(() => action(machine));
  }

  #happened(kind: unknown, machine: Machine): void {
    this.#events.happened(kind, { machine, effects: 0 });
  }

  #beforeEffect(point: ComingEffect): void {
    const { machine, kind, request } = point;
    const { nowUs } = this.#world;
    const early = this.#earlyAnswers.get(machine)!;
    this.#effects.happened(kind, point);
    if (request !== undefined) early.answers(request, nowUs);
    else if (!(kind instanceof MessageKind)) early.changesFile(nowUs);
    if (kind instanceof MessageKind && machine.files.hasUnsynced) {
      const waiting = this.#sentBeforeSync.get(machine) ?? new Waiting();
      this.#sentBeforeSync.set(machine, waiting);
      waiting.happened(kind, point);
    }
    if (kind === 'rename') this.#replaces(point);
  }

  #replaces(point: TurnPoint): void {
    if (this.#replacements.length === 0) return;
    const isOver = ({ among }: { readonly among: readonly Machine[] }) => among.includes(point.machine);
    const due = this.#replacements.filter(isOver);
    this.#replacements = this.#replacements.filter((replacement) => !isOver(replacement));
    for (const { action } of due) action(point);
  }

  #turned(machine: Machine): void {
    const state = machine.incarnation?.ownState();
    if (state === undefined) return;
    let last = this.#states.get(machine);
    if (last === undefined) {
      last = new Map();
      this.#states.set(machine, last);
    }
    for (const field in state) {
      const value = (state as Readonly<Record<string, unknown>>)[field];
      // Objects would have to be compared in depth.
      if (typeof value === 'object' || last.get(field) === value) continue;
      last.set(field, value);
      this.#happened(`${field} changed`, machine);
    }
  }
}
