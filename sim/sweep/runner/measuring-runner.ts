/** Has a system measured once for a sweep, before the first jobs that need it, and hands its profile to those jobs. */
import { missingParts, type ProfilePart } from '../../engine/run/profile/profile.ts';
import type { Scenario } from '../../engine/scenario/scenario.ts';
import { partsFor } from '../../engine/search/profile/needs.ts';
import type { Loaded } from '../load/load.ts';
import type { Job, JobBatch, JobResult, JobRunner, MeasuringJob, SystemMeasurement } from './job-data.ts';
import { settingsOf } from './job-data.ts';

/** A place where jobs run. */
export interface Workplace extends JobRunner {
  /**
   * @param ready jobs that need nothing of the result. They start first, and have all run unless the end is `stopped`
   * @param waitingCount how many jobs wait for the result
   */
  measure(loaded: Loaded, job: MeasuringJob, ready: JobBatch, waitingCount: number): Promise<MeasuringEnd>;
}

export type MeasuringEnd =
  | { readonly type: 'measured'; readonly measurement: SystemMeasurement }
  /** A run has hung, for example. `resultOf` gives the result of a seed that has met that. */
  | { readonly type: 'aborted'; resultOf(seed: string): JobResult }
  /** By the signal of the batch. A survey then tells how far it has come. */
  | { readonly type: 'stopped'; readonly measurement?: SystemMeasurement };

/** A mutant is another program, and a replay without servers also needs their replies to the runs that measure. */
const sharesProfile = (job: Job): boolean =>
  job.mutant === undefined && job.type !== 'live' && job.type !== 'replies';

export class MeasuringRunner implements JobRunner {
  readonly #workplace: Workplace;
  /** Each loading of a scenario has a catalogue of its own, and may have found other programs than the one before. */
  readonly #known = new WeakMap<
    Scenario,
    Pick<Loaded, 'catalogue'> & { readonly measurement: SystemMeasurement }
  >();

  constructor(workplace: Workplace) {
    this.#workplace = workplace;
  }

  async run(loaded: Loaded, batch: JobBatch): Promise<'finished' | 'aborted'> {
    const { scenario, catalogue } = loaded;
    const needs = batch.jobs.map((job): ProfilePart[] =>
      sharesProfile(job) ? partsFor(scenario, job.seed, catalogue, settingsOf(job)) : [],
    );
    const known = this.#known.get(scenario);
    const measurement = known?.catalogue === catalogue ? known.measurement : undefined;
    const informed = (given: SystemMeasurement | undefined): JobBatch => ({
      ...batch,
      jobs: batch.jobs.map((job, index) => (needs[index]!.length > 0 ? { ...job, measurement: given } : job)),
    });
    const place = needs.findIndex((parts) => missingParts(measurement?.profile, parts).length > 0);
    if (place < 0) return this.#workplace.run(loaded, informed(measurement));

    const { seed, coverage, findsCode } = batch.jobs[place]!;
    const end = await this.#workplace.measure(
      loaded,
      { type: 'measure', parts: [...new Set(needs.flat())], measurement, coverage, findsCode },
      partOf(informed(measurement), 0, place),
      needs.length - place,
    );
    switch (end.type) {
      case 'measured':
        this.#known.set(scenario, { catalogue, measurement: end.measurement });
        return this.#workplace.run(loaded, partOf(informed(end.measurement), place));
      case 'aborted':
        batch.onResult(place, end.resultOf(seed));
        // The trouble may have been a passing one, so the other jobs try for themselves.
        return this.#workplace.run(loaded, partOf(batch, place + 1));
      case 'stopped': {
        const survey = end.measurement?.profile.survey;
        if (survey?.type === 'unfinished') batch.onStopped?.({ outcome: { ...survey.outcome, seed } });
        return 'aborted';
      }
    }
  }
}

/** Some consecutive jobs of a batch. Their results are reported with their indices in the whole. */
const partOf = (batch: JobBatch, from: number, to?: number): JobBatch => ({
  ...batch,
  jobs: batch.jobs.slice(from, to),
  onResult: (index, result) => batch.onResult(from + index, result),
});
