/**
 * Notices answers that may promise too much. A server that has to wait for its disk answers requests of one kind in their order. If an
 * answer does not wait, although changes that this request or an earlier one made are not durable, then it has taken a shortcut: for
 * a retry, for a heartbeat, or because someone forgot to wait. A power loss at this moment shows whether the shortcut was safe.
 */
import type { Machine } from '../../world/machines/machine.ts';
import type { Packet } from '../../world/network/packet.ts';

/** The requests of one kind from one machine that have no answer yet. */
interface Open {
  count: number;
  /** When the last of these requests arrived. */
  arrivedUs: number;
}

export class EarlyAnswers {
  readonly #machine: Machine;
  readonly #open = new Map<number, Open>();
  readonly #actions: (() => void)[] = [];
  /** When the machine last changed a file, and when it last answered at once. */
  #changedUs = -1;
  #answered = { atUs: -1, overtakes: false };

  constructor(machine: Machine) {
    this.#machine = machine;
  }

  /** Calls `action` after the next such answer. */
  add(action: () => void): void {
    this.#actions.push(action);
  }

  arrived(request: Packet, nowUs: number): void {
    if (request.role !== 'call') return;
    const count = this.#open.get(keyOf(request))?.count ?? 0;
    this.#open.set(keyOf(request), { count: count + 1, arrivedUs: nowUs });
  }

  answers(request: Packet, nowUs: number): void {
    const open = this.#open.get(keyOf(request));
    if (open === undefined || open.count === 0) return;
    if (open.arrivedUs === nowUs) this.#answered = { atUs: nowUs, overtakes: open.count > 1 };
    open.count -= 1;
  }

  changesFile(nowUs: number): void {
    this.#changedUs = nowUs;
  }

  /** To be called after each turn of the machine. */
  turned(nowUs: number): void {
    const { atUs, overtakes } = this.#answered;
    if (this.#actions.length === 0 || atUs !== nowUs) return;
    if (!(overtakes || this.#changedUs === nowUs) || !this.#machine.files.hasUnsynced) return;
    for (const action of this.#actions.splice(0)) action();
  }
}

const machinesMax = 2 ** 20;
const keyOf = ({ kind, from }: Packet): number => kind.number * machinesMax + from;
