/** The values that seeds may draw for a role or an option, besides its default, according to what the protocol declares. */
import type { Option, OptionValues } from '../../protocols/options.ts';
import type { Role } from '../../protocols/protocol.ts';

/**
 * The numbers of machines of a role. Most failures need no more than three (Yuan et al., *Simple Testing Can Prevent Most Critical
 * Failures*, OSDI 2014, §3.2), so that number comes up most often. A role of one or two machines only grows if it has a `countMax`.
 */
export function countsOf({ count, countMin = 1, countMax = count < 3 ? count : Infinity }: Role): number[] {
  const fewest = Math.max(countMin, Math.min(count, 3));
  const counts = [0, 0, 0, 0, 0, 1, 1, 2].map((more) => Math.min(countMax, fewest + more));
  return counts.every((one) => one === count) ? [] : counts;
}

/** Empty if the option does not vary. */
export function alternativesOf(option: Option): OptionValues[string][] {
  const { varies = option.type === 'duration' || option.type === 'integer' } = option;
  const values = typeof varies === 'object' ? varies : varies ? declaredValues(option) : [];
  return [...new Set<OptionValues[string]>(values)].filter((value) => value !== option.default);
}

function declaredValues(option: Option): readonly OptionValues[string][] {
  switch (option.type) {
    case 'flag':
      return [true, false];
    case 'choice':
      return option.of;
    case 'duration':
      // Bounds are often generous, and with timeouts that far from their defaults no protocol would work.
      return withinBounds(option, [option.default / 4], [2 * option.default]);
    case 'integer': {
      // Limits such as "a snapshot every 1,000 entries" must be reached several times by a run of a few dozen operations.
      const { min = 0 } = option;
      return withinBounds(option, [min, Math.min(option.default, min + 3)], [4 * option.default]);
    }
    default:
      return [];
  }
}

/** Small values only if there is a lower bound, and large ones only if there is an upper one. */
const withinBounds = (
  { min, max }: { readonly min?: number; readonly max?: number },
  small: readonly number[],
  large: readonly number[],
): number[] => [
  ...(min === undefined ? [] : small.map((value) => Math.max(min, value))),
  ...(max === undefined ? [] : large.map((value) => Math.min(max, value))),
];
