/** The values that seeds may draw for a role or an option, besides its default, according to what the protocol declares. */
import type { Option, OptionValues } from '../../../protocols/options.ts';
import type { Role } from '../../../protocols/protocol.ts';

/**
 * The numbers of machines of a role. Most failures need no more than three (Yuan et al., *Simple Testing Can Prevent Most Critical
 * Failures*, OSDI 2014, §3.2), so that number comes up most often. A role of one or two machines only grows if it has a `countMax`.
 */
export function countsOf({ count, countMin = 1, countMax = count < 3 ? count : Infinity }: Role): number[] {
  const fewest = Math.max(countMin, Math.min(count, 3));
  const counts = [0, 0, 0, 0, 0, 1, 1, 2].map((more) => Math.min(countMax, fewest + more));
  return counts.every((other) => other === count) ? [] : counts;
}

/** Empty if the option does not vary. */
export function alternativesOf(option: Option): OptionValues[string][] {
  // By default, an option only varies if it has both bounds. A single bound just rules out nonsense: `min: 1` is no guarantee that a quorum
  // of one is safe.
  const { varies = 'min' in option && 'max' in option } = option;
  const values = typeof varies === 'object' ? varies : varies ? extremesOf(option) : [];
  return [...new Set<OptionValues[string]>(values)].filter((value) => value !== option.default);
}

function extremesOf(option: Option): readonly OptionValues[string][] {
  if (option.type === 'flag') return [true, false];
  if (option.type === 'choice') return option.of;
  if (option.type !== 'duration' && option.type !== 'integer') return [];
  const { default: usual, min = Math.min(usual, 1), max = Infinity } = option;
  // Durations stay close to their defaults, because their bounds are often so generous that no protocol would work there. Integers go down
  // to their minimum, so that a limit such as "a snapshot every 1,000 entries" is reached several times within a few dozen operations.
  const values =
    option.type === 'duration' ? [usual / 4, 2 * usual] : [min, Math.min(usual, min + 3), 4 * usual];
  return values.map((value) => Math.min(max, Math.max(min, value)));
}
