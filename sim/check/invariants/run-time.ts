/** Deadlines of machines that may be paused: only the time counts in which a machine could react. */
import { showUs } from '../plain.ts';

/** When something began at a machine, and the machine's running time at that moment. */
export interface Beginning {
  readonly sinceUs: number;
  readonly ranUs: number;
}

/** The running time of a machine: virtual microseconds in which it was up, not paused, and its processor kept up. */
export class RunTime {
  #ranUs = 0;
  /** Undefined while the machine is stalled or down. */
  #runningSinceUs: number | undefined;

  /** The running time until `atUs`. */
  ranUs(atUs: number): number {
    return this.#ranUs + Math.max(0, atUs - (this.#runningSinceUs ?? atUs));
  }

  /** The machine runs from now on, or is stalled. Time before `fromUs` does not count. */
  update(isRunning: boolean, atUs: number, fromUs = 0): void {
    if (isRunning === (this.#runningSinceUs !== undefined)) return;
    this.#ranUs = this.ranUs(atUs);
    this.#runningSinceUs = isRunning ? Math.max(atUs, fromUs) : undefined;
  }

  begin(atUs: number, fromUs = 0): Beginning {
    return { sinceUs: Math.max(atUs, fromUs), ranUs: this.ranUs(atUs) };
  }

  /**
   * The deadline in words, if more than `withinUs` of running time have passed since the beginning: `4s`, or `12s
   * (not counting 8s in which n1 was paused or overloaded)`.
   */
  missed({ sinceUs, ranUs }: Beginning, withinUs: number, atUs: number, host: string): string | undefined {
    const lateUs = this.ranUs(atUs) - ranUs - withinUs;
    if (lateUs <= 0) return undefined;
    const dueUs = atUs - lateUs;
    const stalledUs = dueUs - sinceUs - withinUs;
    if (stalledUs <= 0) return showUs(dueUs);
    return `${showUs(dueUs)} (not counting ${showUs(stalledUs)} in which ${host} was paused or overloaded)`;
  }
}
