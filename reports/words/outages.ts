/** What the outages of a sweep did to clients, in words. */
import { type OutageEffect, totalUsOf } from '../../sim/check/outages.ts';
import type { Outage, OutageSubject } from '../../sim/engine/index.ts';
import { listed } from './faults.ts';

/** One line for each server or kind of server, such as `while redis was down, all requests waited`. */
export function outageLines(outages: readonly Outage[]): string[] {
  const sorted = outages.toSorted(
    (left, right) => Number(right.state === 'down') - Number(left.state === 'down'),
  );
  return [...Map.groupBy(sorted, ({ affected }) => subjectOf(affected))]
    .map(([subject, ofSubject]) => {
      const parts = [...Map.groupBy(ofSubject, effectText)].map(
        ([effect, alike]) => `${alike.map(({ state }) => state).join(' or ')}, ${effect}`,
      );
      return `while ${subject} ${parts.join('; while ')}`;
    })
    .sort();
}

function subjectOf(affected: OutageSubject): string {
  switch (affected.type) {
    case 'server':
      return `${affected.name} was`;
    case 'copy':
      return `one of the "${affected.name}" machines was`;
    case 'one':
      return 'one server was';
    case 'several':
      return 'several servers were';
  }
}

/** What happened for less than this share of the time is not named. */
const shareMin = 0.1;

function effectText(effect: OutageEffect): string {
  const shares = Object.entries({
    'were served': effect.servedUs,
    'were refused': effect.refusedUs,
    waited: effect.waitingUs,
  })
    .map(([verb, us]) => ({ verb, share: us / totalUsOf(effect) }))
    .filter(({ share }) => share >= shareMin)
    .sort((left, right) => right.share - left.share);
  const { verb, share } = shares[0]!;
  if (shares.length === 1) return `${share === 1 ? 'all' : 'most'} requests ${verb}`;
  const texts = shares.map(
    (part, at) => `${part.verb} (${Math.round(100 * part.share)}%${at === 0 ? ' of the time' : ''})`,
  );
  return `requests ${listed(texts, 'or')}`;
}
