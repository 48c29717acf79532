/**
 * Keeps the wall clock of a machine close to the true time, like an NTP daemon. From time to time it measures the error
 * of the clock, not quite correctly. A small error is *slewed*: the clock runs slightly fast or slow until the next
 * measurement. A large one is *stepped*: the clock jumps, even backwards. NTP steps above 128 ms and slews by at most
 * 500 ppm (RFC 5905, §11–12).
 */
import type { Choices, RandomStream } from '../../kernel/choices.ts';
import { createSampler, type Sampler } from '../distribution.ts';
import type { TimeServiceSpec } from '../spec.ts';
import type { MachineClock } from './clock.ts';

const million = 1_000_000;

export class TimeService {
  readonly #spec: TimeServiceSpec;
  readonly #clock: MachineClock;
  readonly #every: Sampler;
  readonly #gaps: RandomStream;
  readonly #errors: RandomStream;

  constructor(spec: TimeServiceSpec, clock: MachineClock, choices: Choices, id: string) {
    this.#spec = spec;
    this.#clock = clock;
    this.#every = createSampler(spec.every);
    this.#gaps = choices.stream(`${id} time service every`);
    this.#errors = choices.stream(`${id} time service error`);
  }

  /** The time until the next measurement; at least a microsecond. */
  gapUs(): number {
    return Math.max(1, this.#every.next(this.#gaps));
  }

  /** Measures the error of the clock and corrects it. */
  correct(nowUs: number): void {
    const { errorUs, stepUs, slewPpm } = this.#spec;
    const measuredUs = this.#clock.errorUs(nowUs) + this.#errors.around(errorUs);
    if (Math.abs(measuredUs) > stepUs) {
      this.#clock.slew(nowUs, 0);
      this.#clock.offsetUs -= measuredUs;
      return;
    }
    // The rate at which the error would be gone by the next measurement.
    const gapUs = Math.max(1, this.#every.medianUs);
    const ppm = Math.trunc((-measuredUs * million) / gapUs);
    this.#clock.slew(nowUs, Math.max(-slewPpm, Math.min(slewPpm, ppm)));
  }
}
