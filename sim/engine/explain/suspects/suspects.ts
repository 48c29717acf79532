/** Marks the steps of a counterexample in which a message has arrived in a rare order. */
import type { RareOrder } from '../../search/shrink/rare-order.ts';
import type { CounterexampleStep } from '../candidates.ts';
import { textOf } from '../values.ts';

/** A step in which the failure may have its cause, with the evidence for that. */
export interface SuspectStep extends RareOrder {
  /** Its index in the steps, from 0. */
  readonly step: number;
}

const suspectsMax = 3;
/** Each different order takes a sentence in a report. */
const ordersMax = 2;

/** @param rareOrders the rarest first, which are preferred. One that no step shows is left out */
export function suspectsAmong(
  steps: readonly CounterexampleStep[],
  rareOrders: readonly RareOrder[],
): SuspectStep[] {
  const suspects: SuspectStep[] = [];
  for (const rare of rareOrders) {
    const step = steps.findIndex((each) => showsArrival(each, rare));
    const orders = new Set([...suspects, rare].map(({ order }) => textOf(order)));
    if (step >= 0 && orders.size <= ordersMax && suspects.every((other) => other.step !== step))
      suspects.push({ ...rare, step });
  }
  return suspects.slice(0, suspectsMax).sort((left, right) => left.step - right.step);
}

const showsArrival = (step: CounterexampleStep, { host, event }: RareOrder): boolean =>
  step.type === 'exchange' &&
  [...step.requests, ...step.answers].some(
    ({ to, ended, lost }) => to === host && ended.event === event && !lost,
  );
