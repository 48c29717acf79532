/** Which faults and settings a shrunk failure needs. Each function returns one sentence at most. */

import { fewFaults } from '../../sim/engine/explain/few-faults.ts';
import type { Finding, Shrunk } from '../../sim/engine/index.ts';
import { faultName, listed } from './faults.ts';
import { capitalized } from './sentences.ts';
import { neededSettingNames, neededSettingTexts } from './settings.ts';

/** More faults than this are only counted. */
const namedMax = 6;

/** `without the pause of c2 at 5.1 s, the check passes`. */
export function neededFaultTexts(names: readonly string[]): string[] {
  if (names.length <= 1) return names.map((name) => `without ${name}, the check passes`);
  if (names.length <= namedMax)
    return [`without any one of these faults, the check passes: ${distinct(names).join('; ')}`];
  const hidden = names.length > fewFaults.shrunk ? '; the steps may leave out some of them' : '';
  return [`without any one of ${names.length} faults, the check passes${hidden}`];
}

/** Two faults may have the same name, as when each loses one packet of a kind. */
const distinct = (names: readonly string[]): string[] =>
  [...Map.groupBy(names, (name) => name)].map(([name, { length }]) =>
    length > 1 ? `${name} (${length} times)` : name,
  );

export function doubtfulFaultTexts(names: readonly string[]): string[] {
  if (names.length === 0) return [];
  return [
    `shrinking could not tell whether the failure needs ${names.length > namedMax ? `${names.length} of the faults` : listed(distinct(names))}`,
  ];
}

/** The names of the faults that a failure needs, and of those about which shrinking is unsure. */
export function faultNamesOf(
  { necessity, scenario: { readBack } }: Shrunk,
  hasTimes = true,
): Record<'needed' | 'doubtful', string[]> {
  const namesOf = (areNeeded: boolean) =>
    necessity
      .filter(({ isNeeded }) => isNeeded === areNeeded)
      .map(({ line }) => faultName(hasTimes ? line : { fault: line.fault }));
  const restart =
    readBack === 'restart' || readBack === 'power-failure' ? ['the restart of all servers at the end'] : [];
  return { needed: [...namesOf(true), ...restart], doubtful: namesOf(false) };
}

export const failoverTexts = ({ scenario: { readBack } }: Shrunk): string[] =>
  readBack === 'failovers'
    ? ['at the end, servers were cut off in turn to read what the others had stored']
    : [];

/** Faults and settings together: `This run needs the pause of c2 and the option ttl = 300 ms (default: 1 s).` */
export function needsTexts(finding: Pick<Finding, 'shrunk' | 'counterexample'>): string[] {
  const { shrunk } = finding;
  if (shrunk === undefined) return neededSettingTexts(finding).map((text) => `${capitalized(text)}.`);
  // The steps have the moments at which the faults took effect, which may be later than those at which they began.
  const { needed, doubtful } = faultNamesOf(shrunk, false);
  const faults = needed.length > namedMax ? [`${needed.length} faults`] : distinct(needed);
  const all = [...faults, ...neededSettingNames(finding)];
  const isFaultless = shrunk.before.faults > 0 && shrunk.after.faults === 0 && needed.length === 0;
  const clauses = [
    ...(all.length > 0 ? [`this run needs ${listed(all)}`] : isFaultless ? ['this run needs no fault'] : []),
    ...doubtfulFaultTexts(doubtful),
    ...failoverTexts(shrunk),
  ];
  return clauses.length === 0 ? [] : [`${capitalized(clauses.join('; '))}.`];
}
