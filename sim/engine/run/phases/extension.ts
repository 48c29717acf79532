/**
 * Makes the recovery phase longer while checks of liveness cannot be decided yet. Runs that pass them in the time that the scenario
 * names are not extended.
 */
import { finishedRun, type Run } from '../build.ts';

/** Each extension is twice as long as the one before, up to a limit. */
const firstStepUs = 10_000_000;
const stepUsMax = 40_000_000;

export class Extension {
  readonly #run: Run;
  #stepUs = firstStepUs;

  constructor(run: Run) {
    this.#run = run;
  }

  /** To be called at the end of the recovery phase. Returns when the run should pause next, or undefined if it is over. */
  next(): number | undefined {
    const { world, recovery, checks, recorder, phases } = this.#run;
    const { recoveryUs } = phases.lengths;
    const { phaseUs, settledUs } = recovery;
    if (phaseUs === undefined || !checks.judgesRecovery || recovery.hasEndedEarly) return undefined;
    // If the effects of the faults outlasted the faults themselves, the full recovery time counts from when the effects ended.
    if (settledUs > phaseUs.from && !checks.isLive(finishedRun(this.#run))) {
      recovery.phaseUs = { from: settledUs, to: settledUs + recoveryUs };
      return recovery.phaseUs.to;
    }
    const graceFromUs = Math.max(phaseUs.from + recoveryUs, this.#run.driving.report().doubt?.untilUs ?? 0);
    const waiting = checks
      .waiting(finishedRun(this.#run))
      .filter(({ graceUs }) => graceFromUs + graceUs > world.nowUs);
    if (waiting.length === 0) return undefined;
    const untilUs = Math.min(
      world.nowUs + this.#stepUs,
      ...waiting.map(({ graceUs }) => graceFromUs + graceUs),
    );
    this.#stepUs = Math.min(2 * this.#stepUs, stepUsMax);
    if (waiting.some(({ kind }) => kind === 'eventually')) recovery.phaseUs = { ...phaseUs, to: untilUs };
    else {
      // The run only waits for what has begun already, such as a request that may hang.
      checks.conclude(finishedRun(this.#run), 'eventually');
      recorder.close();
    }
    return untilUs;
  }
}
