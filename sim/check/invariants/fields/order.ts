/** Fields that never decrease. */
import { show, showUs } from '../../plain.ts';
import { perMachine, type Watcher } from '../invariant.ts';
import type { Sighting } from './field.ts';
import { changesOf } from './tracker.ts';
import { shownBySightings, watchFields } from './watcher.ts';

const isScalar = (value: unknown): boolean => typeof value === 'number' || typeof value === 'boolean';

/** Texts only break ties, as in the ballot `[3, 'n1']`: by themselves, `'10'` would be less than `'9'`. */
export const isOrdered = (value: unknown): boolean =>
  Array.isArray(value) ? value.every((part) => isScalar(part) || typeof part === 'string') : isScalar(value);

/** For values that are ordered. Lists are compared element by element. */
export function isLess(first: unknown, second: unknown): boolean {
  const [left, right] = [[first].flat(), [second].flat()] as [number[], number[]];
  const at = right.findIndex((part, index) => part !== left[index]);
  return at >= 0 && (at === left.length || left[at]! < right[at]!);
}

/**
 * No value of the fields decreases on any machine. One that is null or gone for a while must return at least as high.
 * @param restarts whether that also holds from one incarnation to the next
 */
export function neverDecreases(check: string, fields: string, restarts: 'count' | 'start afresh'): Watcher {
  return watchFields(check, fields, (field) => {
    const changesIn = changesOf(field);
    const memoryOf = perMachine(() => new Map<string, Sighting & { readonly incarnation: number }>());
    return {
      observe(observation) {
        const { host, incarnation } = observation;
        for (const now of changesIn(observation)) {
          if (now.value === undefined || now.value === null) continue;
          if (!isOrdered(now.value)) {
            field.reject(now, 'a number, a boolean or a list such as [round, id]');
            continue;
          }
          const before = memoryOf(host).get(now.subject);
          memoryOf(host).set(now.subject, { ...now, incarnation });
          if (before === undefined || !isLess(now.value, before.value)) continue;
          const hasRestarted = before.incarnation !== incarnation;
          if (hasRestarted && restarts === 'start afresh') continue;
          const message =
            `${now.subject} of ${host} went back from ${show(before.value)} at ${showUs(before.sinceUs)} to ` +
            `${show(now.value)} at ${showUs(now.sinceUs)}${hasRestarted ? ', after a restart' : ''}`;
          return { message, ...shownBySightings(before, now) };
        }
        return undefined;
      },
      coverage: () => [`a machine exposes ${field.text}`, field.hasValue],
    };
  });
}
