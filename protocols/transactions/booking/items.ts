import { count, object, optional, text } from '../../building-blocks/shape.ts';
import { Refused } from '../../host.ts';
import type { StepsView } from '../saga/service.ts';
import type { ServiceState, StepContext } from '../saga/state.ts';

export interface ServiceView extends StepsView {
  /** Number of items that are given away. */
  readonly given: number;
}

export type Booking = {
  readonly item: number;
  /** The name of the booking before it, on whose result this one relies. */
  readonly after?: string;
};

type Saved = readonly (readonly [item: number, holder: string])[];

const holderOf = ({ saga, step }: StepContext) => `${saga} ${step}`;

/** Numbered items, each of which can be given to one step. */
export class Items implements ServiceState<Booking, number, Saved> {
  readonly request = object({ item: count, after: optional(text) });
  readonly #count: number;
  /** By item: the step that has it. */
  #holders = new Map<number, string>();

  constructor(count: number) {
    this.#count = count;
  }

  act({ item, after }: Booking, context: StepContext): number {
    if (after !== undefined && context.results[after] === undefined)
      throw new TypeError(
        `step ${context.step} of saga ${context.saga} did not get the result of "${after}"`,
      );
    if (item >= this.#count) throw new Refused(`there is no item ${item}`);
    if (this.#holders.has(item)) throw new Refused(`item ${item} is given away`);
    this.#holders.set(item, holderOf(context));
    return item;
  }

  compensate(_: Booking, context: StepContext): void {
    for (const [item, holder] of this.#holders) {
      if (holder === holderOf(context)) this.#holders.delete(item);
    }
  }

  /** The items that are given away. */
  read(): number[] {
    return [...this.#holders.keys()];
  }

  save(): Saved {
    return [...this.#holders];
  }

  load(holders: Saved): void {
    this.#holders = new Map(holders);
  }

  view(): Pick<ServiceView, 'given'> {
    return { given: this.#holders.size };
  }
}
