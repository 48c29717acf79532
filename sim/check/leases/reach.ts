/** Which hindrances reach the holder of a lock: its own, and those of the *gateways* that pass its requests on to a store. */
import type { PeriodUs } from '../availability.ts';
import { type Hindrance, type LockHold, type LockLayout, type LockLog, stops, touches } from './holds.ts';

export class Reach {
  readonly #layout: LockLayout;
  readonly #holds: readonly LockHold[];
  readonly #holders: ReadonlySet<string>;
  readonly #hindrances: readonly Hindrance[];
  readonly #waits: readonly Hindrance[];

  constructor(log: LockLog) {
    this.#layout = log.layout;
    this.#holds = log.holds;
    this.#holders = new Set(log.holds.map(({ machine }) => machine));
    const all = log.hindrances();
    this.#hindrances = all.filter(({ kind }) => kind !== 'wait');
    this.#waits = all.filter(({ kind }) => kind === 'wait');
  }

  /** What has ever hindered a holder, or a gateway that it has used in a period. That is the whole hold by default. */
  of(
    hold: LockHold,
    period: PeriodUs = { fromUs: hold.askedUs, toUs: hold.untilUs ?? Infinity },
  ): Hindrance[] {
    const servers = this.#serversOf(hold.machine, period);
    const isOfHolder = (each: Hindrance) =>
      each.machine === hold.machine ||
      each.machine === hold.client ||
      (servers.includes(each.machine) && this.#isPassedOn(each));
    // A renewal may have to wait for a row that a hindered rival has locked.
    const blocked = this.#waits
      .filter((wait) => isOfHolder(wait) && wait.fromUs > hold.fromUs)
      .flatMap((wait) =>
        this.#hindrances
          .filter((other) => stops(other) && !isOfHolder(other) && touches(other, wait.fromUs, wait.toUs))
          .map((other) => ({
            ...wait,
            fromUs: Math.max(wait.fromUs, other.fromUs),
            toUs: Math.min(wait.toUs, other.toUs),
          })),
      );
    return [...this.#hindrances.filter(isOfHolder), ...blocked];
  }

  /**
   * The wrong clocks of the others who ask for the same lock, and of their gateways. Some locks expire by the clock of whoever asks.
   * The holder's own machine counts if it runs a rival or serves one.
   */
  clocksOfRivals({ key, client, machine: holder }: LockHold, period: PeriodUs): Hindrance[] {
    const clocks = this.#hindrances.filter(({ kind, peer }) => kind === 'clock' && peer === undefined);
    if (clocks.length === 0) return [];
    const rivals = new Set(
      this.#holds.flatMap((other) => (other.key === key && other.client !== client ? other.machine : [])),
    );
    const gateways = [...rivals]
      .flatMap((rival) => this.#serversOf(rival, period))
      .filter((server) => this.#backendsOf(server).length > 0);
    if ([...rivals].some((rival) => this.#layout.calleesOf(rival).includes(holder))) rivals.add(holder);
    return clocks.filter(({ machine }) => rivals.has(machine) || gateways.includes(machine));
  }

  /** The programs that a machine has used in a period, directly or through others. */
  #serversOf(machine: string, period: PeriodUs): string[] {
    const found = new Set([machine]);
    // The set grows while it is walked.
    for (const caller of found)
      for (const callee of this.#backendsOf(caller))
        if (!this.#layout.isDatabase(callee) && this.#layout.haveTalked(caller, callee, period))
          found.add(callee);
    return [...found].slice(1);
  }

  #backendsOf(machine: string): string[] {
    const replicas = this.#layout.replicasOf(machine);
    return this.#layout
      .calleesOf(machine)
      .filter((callee) => !replicas.includes(callee) && !this.#holders.has(callee));
  }

  /**
   * Whether a hindrance of a server also hinders its clients. Trouble with another client does not. Replicas must cope with trouble
   * between them, but the clock of any one may decide when a lease ends.
   */
  #isPassedOn({ kind, machine, peer }: Hindrance): boolean {
    const backends = this.#backendsOf(machine);
    if (peer === undefined) return backends.length > 0;
    return backends.includes(peer) || (kind === 'clock' && this.#layout.replicasOf(machine).includes(peer));
  }
}
