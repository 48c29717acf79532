/** Has a system measured once for a sweep, before the first jobs that need it, and hands its profile to those jobs. */
import { missingParts, type ProfilePart } from '../../engine/run/profile/profile.ts';
import type { Scenario } from '../../engine/scenario/scenario.ts';
import { partsFor } from '../../engine/search/profile/needs.ts';
import type { Loaded } from '../load/load.ts';
import type { Job, JobBatch, JobResult, JobRunner, MeasuringJob, SystemMeasurement } from './job-data.ts';
import { settingsOf } from './job-data.ts';
import { withKnownResults } from './known-results.ts';

/** A place where jobs run. */
export interface Workplace extends JobRunner {
  /** @param batch the jobs that wait for the result */
  measure(loaded: Loaded, job: MeasuringJob, batch: JobBatch): Promise<MeasuringEnd>;
}

export type MeasuringEnd =
  | { readonly type: 'measured'; readonly measurement: SystemMeasurement }
  /** A run has hung, for example. `resultOf` gives the result of a seed that has met that. */
  | { readonly type: 'aborted'; resultOf(seed: string): JobResult }
  /** By the signal of the batch. */
  | { readonly type: 'stopped' };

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
    let measurement = known?.catalogue === catalogue ? known.measurement : undefined;
    const first = batch.jobs.find((_, index) => missingParts(measurement?.profile, needs[index]!).length > 0);
    if (first !== undefined) {
      const { coverage, findsCode } = first;
      const job = {
        type: 'measure',
        parts: [...new Set(needs.flat())],
        measurement,
        coverage,
        findsCode,
      } as const;
      const end = await this.#workplace.measure(loaded, job, batch);
      if (end.type === 'stopped') return 'aborted';
      // The trouble may have been a passing one, so the other jobs try for themselves.
      if (end.type === 'aborted')
        return withKnownResults(this.#workplace, {
          resultOf: (_, other) => (other === first ? end.resultOf(first.seed) : undefined),
        }).run(loaded, batch);
      measurement = end.measurement;
      this.#known.set(scenario, { catalogue, measurement });
    }
    const jobs = batch.jobs.map((job, index) => (needs[index]!.length > 0 ? { ...job, measurement } : job));
    return this.#workplace.run(loaded, { ...batch, jobs });
  }
}
