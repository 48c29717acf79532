/** Which stages follow the safety phase of a run, and how far it has got in them. */

import type { Stage } from '../../scenario/catalogue/check-timing.ts';
import type { FinalStall } from '../../scenario/catalogue/stall.ts';
import type { ProbeTiming, ReadBackKind } from '../../scenario/scenario.ts';

export class RunEnding {
  /** These two are chosen when the safety phase ends. */
  readBack: ReadBackKind = 'none';
  probes: ProbeTiming = 'none';
  /** The stages that have begun, each with its virtual time in microseconds. */
  readonly begun: { readonly name: Stage; readonly fromUs: number }[] = [];
  /** Whether a stage was left out because the run had already failed or stalled. */
  hasSkippedStages = false;
  /** Set once a final read or a probe has gone unserved for too long. */
  stall: FinalStall | undefined;
  /** The number of probes that have succeeded. */
  probed = 0;
  /**
   * The number of operations that failed after the probes, but were tolerated: the failures stopped in time, or the scenario allows that
   * many.
   */
  toleratedFailures = 0;
  /** The number of writes after the probes whose effect was not awaited, because a wrong clock may have overruled them. */
  unverifiedWrites = 0;

  /** Undefined in the safety phase. */
  get stage(): Stage | undefined {
    return this.begun.at(-1)?.name;
  }

  /** The final faults that have hit so far. */
  get lastFaults(): ReadBackKind {
    return this.begun.some(({ name }) => name === 'final-faults') ? this.readBack : 'none';
  }

  get hasFinalFaults(): boolean {
    return this.readBack !== 'none' && this.readBack !== 'reads';
  }

  /** Probes overwrite evidence, so they come last. But the final faults may cure a stall, so some runs also probe before them. */
  get stages(): Stage[] {
    const all: (Stage | false)[] = [
      'recovery',
      'quiet',
      this.readBack !== 'none' && 'reads',
      this.hasFinalFaults && this.probes === 'twice' && 'probes',
      this.hasFinalFaults && 'final-faults',
      'right-clocks',
      this.probes !== 'none' && 'probes',
    ];
    return all.filter((stage) => stage !== false);
  }
}
