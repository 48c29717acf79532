/** Invariants about critical sections on one host. */
import type { SectionsView } from '../../protocols/locks/index.ts';
import { type CoveragePoint, type Invariant, shownByStates, sometimes } from '../../sim/check/index.ts';
import type { Check } from '../../sim/index.ts';

const viewOf = (up: boolean, state: unknown): SectionsView | undefined => {
  const view = up ? (state as SectionsView | undefined) : undefined;
  return view?.role === 'sections' ? view : undefined;
};

export const sectionsAreExclusive: Invariant = {
  name: 'sections-exclusive',
  about: 'Only one task at a time is in a critical section of a key, and no update is lost.',
  kind: 'always',
  reads: (state) => viewOf(true, state) !== undefined,
  start: () => ({
    observe({ host, up, state, atUs }) {
      const view = viewOf(up, state);
      if (view === undefined) return undefined;
      const taskOf = new Map<string, number>();
      for (const { key, task } of view.inside) {
        const other = taskOf.get(key);
        taskOf.set(key, task);
        // The lock is reentrant.
        if (other === undefined || other === task) continue;
        const message = `tasks ${other} and ${task} are both in a critical section of "${key}" at ${host}`;
        return {
          check: sectionsAreExclusive.name,
          message,
          atUs,
          ...shownByStates([{ host, sinceUs: atUs, shows: { inside: [other, task] } }], { key }),
        };
      }
      const lost = view.counters.find(({ writes, value }) => writes !== value);
      if (lost === undefined) return undefined;
      const message = `"${lost.key}" was incremented ${lost.writes} times at ${host}, but is ${lost.value}`;
      return {
        check: sectionsAreExclusive.name,
        message,
        atUs,
        ...shownByStates([{ host, sinceUs: atUs, shows: { ...lost } }], { key: lost.key }),
      };
    },
  }),
};

/** Without this, a run says nothing about lost locks. */
const sectionStopped: CoveragePoint = sometimes(
  'section-stopped',
  'A critical section is aborted because its lock is lost.',
  ({ up, state }) => (viewOf(up, state)?.stopped ?? 0) > 0,
);

export const sectionChecks: readonly Check[] = [sectionsAreExclusive, sectionStopped];
