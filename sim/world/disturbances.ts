/** Faults that programs inject themselves, as the mock for an outside service does when it fails a call. */
export class Disturbances {
  /** When each was in force, in virtual microseconds. */
  readonly periods: { readonly fromUs: number; readonly toUs: number }[] = [];
  /** When they must all be over. */
  untilUs: () => number = () => 0;
  readonly #nowUs: () => number;

  constructor(nowUs: () => number) {
    this.#nowUs = nowUs;
  }

  get areAllowed(): boolean {
    return this.#nowUs() < this.untilUs();
  }

  /** Notes one that begins now. Returns how many milliseconds it may last, which can be less than it wants. */
  begin(wantedMs: number): number {
    const fromUs = this.#nowUs();
    const toUs = Math.max(fromUs, Math.min(fromUs + wantedMs * 1000, this.untilUs()));
    this.periods.push({ fromUs, toUs });
    return (toUs - fromUs) / 1000;
  }
}
