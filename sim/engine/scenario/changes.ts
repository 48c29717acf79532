/** The differences between two scenarios, as data: what a varied setting changes. */
import { type Changes, type Scenario, variedSections } from './scenario.ts';

/** The parts of `scenario` that are different in `other`, as `other` has them. */
export const changesTo = (other: Scenario, scenario: Scenario): Changes =>
  difference(scenario, other, sections) as Changes;

/** `nodes.server`, `workload.options.fair` and so on. */
export const fieldsOf = (changes: object, path = ''): string[] =>
  Object.entries(changes).flatMap(([key, value]) =>
    sections.has(key) ? fieldsOf(value, `${path}${key}.`) : [path + key],
  );

type Values = Readonly<Record<string, unknown>>;

/** These sections are changed field by field, everything else as a whole. */
const sections: ReadonlySet<string> = new Set([...variedSections, 'settings']);

/** A scenario, or one of its sections, with some `Changes`. */
export const merged = <T extends object>(before: T, changes: object): T => ({
  ...before,
  ...Object.fromEntries(
    Object.entries(changes).map(([key, value]) => [
      key,
      sections.has(key) || key === 'temporary' ? merged((before as Values)[key] as object, value) : value,
    ]),
  ),
});

/** @param keys the fields to compare; all if omitted */
function difference(before: object, after: object, keys?: ReadonlySet<string>): object {
  const changed = Object.entries(after).flatMap(([key, value]): [string, unknown][] => {
    const old = (before as Values)[key];
    if (keys?.has(key) === false || JSON.stringify(value) === JSON.stringify(old)) return [];
    return [[key, sections.has(key) ? difference(old ?? {}, value) : value]];
  });
  return Object.fromEntries(changed);
}
