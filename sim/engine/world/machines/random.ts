/** The random numbers of a machine. */
import type { Random, Ratio } from '../../../../protocols/host.ts';
import type { RandomStream } from '../../kernel/choices.ts';

type Draws = Pick<RandomStream, 'below' | 'chance'>;

/** Gives the draws under a label. */
interface DrawSource {
  stream(label: string): Draws;
}

export class SimulatedRandom implements Random {
  readonly #source: DrawSource;
  readonly #prefix: string;
  readonly #streams = new Map<string, Draws>();
  /** The label of the last draw. */
  #label: string | undefined;
  /** The stream for that label. */
  #last: Draws | undefined;

  /** @param prefix precedes each label: the name of the machine, and those of the mounts */
  constructor(source: DrawSource, prefix: string) {
    this.#source = source;
    this.#prefix = prefix;
  }

  below(limit: number, label: string): number {
    if (!(Number.isInteger(limit) && limit >= 1 && limit <= 4294967296)) {
      throw new RangeError(`below(${limit}, '${label}'): expected an integer from 1 to 2^32`);
    }
    return this.#stream(label).below(limit);
  }

  chance(odds: Ratio, label: string): boolean {
    const [hits, outOf] = odds;
    if (!(Number.isInteger(hits) && Number.isInteger(outOf) && hits >= 0 && outOf >= 1 && hits <= outOf)) {
      throw new RangeError(`chance([${odds}], '${label}'): expected integers, 0 <= hits <= outOf`);
    }
    return this.#stream(label).chance(odds);
  }

  #stream(label: string): Draws {
    if (label === this.#label) return this.#last!;
    let stream = this.#streams.get(label);
    if (stream === undefined) {
      stream = this.#source.stream(this.#prefix + label);
      this.#streams.set(label, stream);
    }
    this.#label = label;
    this.#last = stream;
    return stream;
  }
}
