/**
 * Measures several subjects side by side: each round runs every subject briefly, and the results are medians over the
 * rounds. Other load on the machine affects all subjects of a round alike, so ratios are reliable where times are not.
 */

export interface Subject {
  readonly section: string;
  readonly name: string;
  /** The unit that is counted: `messages`, `RPCs`. */
  readonly unit: string;
  /** Starts afresh and works for about this long. */
  round(ms: number): Promise<Round>;
}

export interface Round {
  /** The amount of work, in the subject's unit. */
  readonly count: number;
  /** Processor time. */
  readonly ms: number;
  /** Further results, by name. */
  readonly also?: Readonly<Record<string, number>>;
}

export interface Result {
  readonly subject: Subject;
  /** Per second of processor time; the median over the rounds. */
  readonly rate: number;
  /** This rate divided by that of the baseline in the same round; the median over the rounds. */
  readonly ratio: number;
  readonly also: Readonly<Record<string, number>>;
}

export interface Measuring {
  readonly rounds: number;
  readonly roundMs: number;
}

/** The processor time of this process so far, which includes its threads for garbage collection and compilation. */
export function processorMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** The first subject is the baseline. */
export async function measure(
  subjects: readonly Subject[],
  { rounds, roundMs }: Measuring,
): Promise<Result[]> {
  const measured: Round[][] = subjects.map(() => []);
  for (let round = -1; round < rounds; round += 1) {
    for (const [index, subject] of subjects.entries()) {
      globalThis.gc?.();
      const done = await subject.round(roundMs);
      // Warm-up.
      if (round >= 0) measured[index]!.push(done);
    }
  }
  const rates = measured.map((samples) => samples.map(({ count, ms }) => (count / ms) * 1000));
  return subjects.map((subject, index) => ({
    subject,
    rate: median(rates[index]!),
    ratio: median(rates[index]!.map((rate, round) => rate / rates[0]![round]!)),
    also: medians(measured[index]!.map(({ also }) => also ?? {})),
  }));
}

function medians(samples: readonly Readonly<Record<string, number>>[]): Record<string, number> {
  const names = Object.keys(samples[0] ?? {});
  return Object.fromEntries(names.map((name) => [name, median(samples.map((sample) => sample[name]!))]));
}

function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  const middle = sorted.length >> 1;
  return sorted.length % 2 === 1 ? sorted[middle]! : (sorted[middle - 1]! + sorted[middle]!) / 2;
}
