/** The entries of a script that one boot of a client works through, and the alarms that wake it for them. */
import type { Timer } from '../../../../protocols/host.ts';
import { idle, type ScriptedOperation, withOperation } from '../../scenario/scenario.ts';
import type { Incarnation } from '../../world/machines/incarnation.ts';
import { alarm } from '../../world/machines/timers.ts';

/** Goes through a timetable from its current entry. After each wait, it must return if another pass has replaced it. */
type Pass = (isReplaced: () => boolean) => Promise<void>;

export class Timetable {
  readonly #incarnation: Incarnation;
  readonly #pass: Pass;
  #entries: readonly ScriptedOperation[];
  #place = 0;
  #passes = 0;
  /**
   * The alarms of the entries that wait for no earlier operation. They are set up front, because such an entry may become due while the
   * client is paused.
   */
  readonly #earlyAlarms: Map<ScriptedOperation, Promise<void> | undefined>;
  /** The latest alarm that `due` has set. */
  #timer: Timer | undefined;

  constructor(incarnation: Incarnation, entries: readonly ScriptedOperation[], pass: Pass) {
    this.#incarnation = incarnation;
    this.#entries = entries;
    this.#pass = pass;
    const independent = entries.filter(
      ({ atUs, overlaps }, at) => overlaps === true && atUs !== entries[at - 1]?.atUs,
    );
    this.#earlyAlarms = new Map(independent.map((entry) => [entry, this.#alarmAt(entry.atUs)]));
  }

  /** Undefined after the last entry. */
  get current(): ScriptedOperation | undefined {
    return this.#entries[this.#place];
  }

  next(): ScriptedOperation | undefined {
    this.#place += 1;
    return this.current;
  }

  /** Resolves in the turn in which the current entry is due. Undefined if it is due already. */
  due(): Promise<void> | undefined {
    const entry = this.current!;
    const { f, overlaps, atUs } = entry;
    // Even a timer of no length is an event, for which a slow client has to wait.
    if (f === idle && overlaps === undefined && atUs === this.#nowUs) return alarm(this.#incarnation, 0);
    return (
      this.#earlyAlarms.get(entry) ??
      this.#alarmAt(atUs, (timer) => {
        this.#timer = timer;
      })
    );
  }

  /** Starts a pass, which replaces any earlier one. */
  workOff(): Promise<void> {
    const number = ++this.#passes;
    return this.#pass(() => number !== this.#passes);
  }

  /** Adds an operation whose time is still to come. The client gets the same events as if it had been there from the start. */
  add(operation: ScriptedOperation): void {
    if (!this.#incarnation.alive) return;
    this.#entries = withOperation(this.#entries, operation);
    if (this.current !== operation) return;
    this.#timer?.cancel();
    // An error is left unhandled, which ends the run.
    void this.workOff();
  }

  get #nowUs(): number {
    return this.#incarnation.machine.world.loop.nowUs;
  }

  /** An alarm goes by the time of the run, whereas the clock of the client may be wrong. */
  #alarmAt(atUs: number, onSet?: (timer: Timer) => void): Promise<void> | undefined {
    return atUs > this.#nowUs ? alarm(this.#incarnation, atUs - this.#nowUs, onSet) : undefined;
  }
}
