type DisturbanceKind = 'disconnect' | 'delay' | 'mock';

/** Faults that programs inject themselves, as the mock for an outside database does when it fails a call. */
export class Disturbances {
  /** When each disturbance was in force, in virtual microseconds. */
  readonly periods: { readonly fromUs: number; readonly toUs: number; readonly kind: DisturbanceKind }[] = [];
  /** The time by which all disturbances must be over. */
  untilUs: () => number = () => 0;
  /** Asked for each call that a mock could disturb in some way. Returns whether a script wants that. */
  isScripted: ((mock: string, fault: string) => boolean) | undefined;
  /** The machines whose start a driver has disturbed. Their programs may give up with an error, and the driver starts them again. */
  readonly disturbedStarts = new Set<string>();
  readonly #nowUs: () => number;

  constructor(nowUs: () => number) {
    this.#nowUs = nowUs;
  }

  get areAllowed(): boolean {
    return this.#nowUs() < this.untilUs();
  }

  /** Notes a disturbance that begins now. Returns how many milliseconds it may last, which can be less than `wantedMs`. */
  begin(wantedMs: number, kind: DisturbanceKind = 'mock'): number {
    const forUs = Math.max(0, Math.min(wantedMs * 1000, this.untilUs() - this.#nowUs()));
    this.note(forUs, kind);
    return forUs / 1000;
  }

  /** Like `begin`, for a driver that decides by itself how long a disturbance lasts. */
  note(forUs: number, kind: DisturbanceKind): void {
    const fromUs = this.#nowUs();
    this.periods.push({ fromUs, toUs: fromUs + forUs, kind });
  }
}
