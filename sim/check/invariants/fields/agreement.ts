/** Fields that are the same on all machines at all times. */
import { same, show, showUs } from '../../plain.ts';
import type { Watcher } from '../invariant.ts';
import type { Sighting } from './field.ts';
import { changesOf } from './tracker.ts';
import { shownBySightings, watchFields } from './watcher.ts';

/** Once a machine has exposed a value, none ever exposes another one in its place. Null stands for a value that is not known yet. */
export function agrees(check: string, fields: string): Watcher {
  return watchFields(check, fields, (field) => {
    const changesIn = changesOf(field);
    const firsts = new Map<string, Sighting>();
    let hasCompared = false;
    return {
      observe(observation) {
        for (const now of changesIn(observation)) {
          if (now.value === undefined || now.value === null) continue;
          const first = firsts.get(now.subject) ?? now;
          firsts.set(now.subject, first);
          hasCompared ||= first.host !== now.host;
          if (same(first.value, now.value)) continue;
          const [left, right] = [first, now].map(
            ({ value, host, sinceUs }) => `${show(value)} on ${host} at ${showUs(sinceUs)}`,
          );
          return { message: `${now.subject} was ${left}, and ${right}`, ...shownBySightings(first, now) };
        }
        return undefined;
      },
      coverage: () => [`two machines expose ${field.text}`, hasCompared],
    };
  });
}
