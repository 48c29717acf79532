/** Consistency models weaker than linearizability as checks of finished histories. */
import { checkers, inconclusive, kv } from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { throughout } from '../../sim/engine/scenario/catalogue/obligation.ts';
import { convergenceOfRuns, hasRead, readsAndWritesIn } from './convergence.ts';

export const consistencyChecks: readonly Check[] = [...checkers.values()]
  .filter(({ kind }) => kind === 'consistency')
  .map(
    ({ name, about, options, judge }): Check => ({
      name,
      about,
      kind: 'history',
      // Scenario files have no options of type `json`.
      options: Object.fromEntries(
        Object.entries(options).flatMap(([key, option]) => (option.type === 'json' ? [] : [[key, option]])),
      ),
      obligation: throughout,
      // A read of siblings returns several values.
      fits: ({ name: workload, operations = [] }) =>
        workload !== 'siblings' &&
        operations.every((f) => f === 'invalidate' || Object.hasOwn(kv.vocabulary, f)),
      judge({ history, isScripted = false }, values) {
        const operations = readsAndWritesIn(history);
        return isScripted || operations.some(hasRead)
          ? judge(operations, values)
          : inconclusive('no read succeeded');
      },
      ...(name === 'convergence' && convergenceOfRuns),
    }),
  );
