/** What the invariants about declared fields have in common. */
import type { ShownState } from '../../evidence.ts';
import { shownByStates } from '../../verdict.ts';
import type { Contradiction, Observation, Watcher } from '../invariant.ts';
import { fieldsIn, type Sighting, type StateField } from './field.ts';

/** Judges one field during one run. */
export interface FieldWatcher extends Pick<Watcher, 'received' | 'sending'> {
  observe(observation: Observation): Contradiction | undefined;
  /** What must happen in some run, or the invariant cannot fail; and whether it has in this one. */
  coverage(): readonly [what: string, isTrue: boolean];
}

/** @param text matches `fieldsPattern` */
export function watchFields(
  check: string,
  text: string,
  watch: (field: StateField) => FieldWatcher,
): Watcher {
  const fields = fieldsIn(text);
  const watchers = fields.map(watch);
  return {
    observe(observation) {
      for (const watcher of watchers) {
        const found = watcher.observe(observation);
        if (found !== undefined) return { check, atUs: observation.atUs, ...found };
      }
      return undefined;
    },
    ...(watchers.some(({ sending }) => sending !== undefined) && {
      received(host, request) {
        for (const watcher of watchers) watcher.received?.(host, request);
      },
      sending(observation, request) {
        for (const watcher of watchers) watcher.sending?.(observation, request);
      },
    }),
    problem: () => fields.find(({ problem }) => problem !== undefined)?.problem,
    coverage: () => watchers.map((watcher) => watcher.coverage()),
  };
}

export const shownBySightings = (...sightings: readonly Sighting[]) =>
  shownByStates(
    sightings.map(
      ({ host, sinceUs, path, value }): ShownState => ({ host, sinceUs, shows: { [path]: value ?? null } }),
    ),
  );
