/** Why a step of a counterexample is a suspect, in words. */
import type { Counterexample, CounterexampleStep, SuspectStep } from '../../sim/engine/index.ts';
import { grouped } from '../numbers.ts';
import { listed } from './faults.ts';
import { messageName } from './messages.ts';

export const suspectStepsOf = ({
  steps,
  suspects = [],
}: Pick<Counterexample, 'steps' | 'suspects'>): ReadonlySet<CounterexampleStep> =>
  new Set(suspects.flatMap(({ step }) => steps[step] ?? []));

/** One sentence for each reason: `Possible cause: n3 acted on a duplicate copy message; in 20 passing runs, that never happened.` */
export function suspectReasons({ suspects = [] }: Pick<Counterexample, 'suspects'>): string[] {
  return [...Map.groupBy(suspects, ({ order }) => JSON.stringify(order)).values()].map((same, at) => {
    const { order, passing } = same[0]!;
    const hosts = listed([...new Set(same.map(({ host }) => host))].sort());
    const rarity =
      passing.alike === 0
        ? 'that never happened'
        : `that only happened to ${grouped(passing.alike)} of ${grouped(passing.messages)} such messages`;
    return `${at === 0 ? 'Possible cause' : 'Another'}: ${orderText(order, hosts)}; in ${passing.runs} passing runs, ${rarity}.`;
  });
}

function orderText(order: SuspectStep['order'], hosts: string): string {
  const name = messageName(order.message, {});
  switch (order.type) {
    case 'setback':
      return `this ${name} message lowered "${order.field}" on ${hosts}`;
    case 'older':
      return `${hosts} acted on an older ${name} message (by "${order.field}") after a newer one`;
    case 'restart':
      return `${hosts} restarted between two ${name} messages with the same "${order.field}"`;
    case 'overtaken':
      return `${hosts} acted on this ${name} message after a later ${messageName(order.by, {})} had overtaken it`;
    case 'duplicate':
      return `${hosts} acted on a duplicate ${name} message`;
    case 'late':
      return `${hosts} acted on a long-delayed ${name} message`;
  }
}
