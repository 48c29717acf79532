/** Invariants about critical sections on one machine. */

import { sectionsView } from '../../protocols/locks/local/sections.ts';
import {
  defineInvariant,
  defineSometimes,
  type SometimesAssertion,
  shownByStates,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { madeFor } from '../general/made-for.ts';

const sections = sectionsView.of;

export const sectionsAreExclusive = defineInvariant(
  'sections-exclusive',
  'Only one task at a time is in a critical section of a key, and no update is lost.',
  sections,
  () =>
    ({ host, state: view, atUs }) => {
      const taskOf = new Map<string, number>();
      for (const { key, task } of view.inside) {
        const other = taskOf.get(key);
        taskOf.set(key, task);
        // The lock is reentrant.
        if (other === undefined || other === task) continue;
        const message = `tasks ${other} and ${task} are both in a critical section of "${key}" at ${host}`;
        return {
          message,
          ...shownByStates([{ host, sinceUs: atUs, shows: { inside: [other, task] } }], { key }),
        };
      }
      const lost = view.counters.find(({ writes, value }) => writes !== value);
      if (lost === undefined) return undefined;
      const message = `"${lost.key}" was incremented ${lost.writes} times at ${host}, but is ${lost.value}`;
      return { message, ...shownByStates([{ host, sinceUs: atUs, shows: { ...lost } }], { key: lost.key }) };
    },
);

/** Without this, a run says nothing about lost locks. */
const sectionStopped: SometimesAssertion = defineSometimes(
  'section-stopped',
  'A critical section is aborted because its lock is lost.',
  sections,
  ({ state }) => state.stopped > 0,
);

export const sectionChecks: readonly Check[] = madeFor(['locks/local'], sectionsAreExclusive, sectionStopped);
