/** Random operations for the built-in workloads. */

import * as fc from 'fast-check';
import { withSuggestion } from '../../check/names/nearest.ts';
import type { Invocation } from '../../engine/index.ts';

/** Creates an operation. `place` is its position in the script, from 1, and makes written values unique. */
export type DrawnInvocation = (place: number) => Invocation;

/** Values shrink to the first one, the simplest. */
const kinds: Readonly<Record<string, (key: fc.Arbitrary<string>) => fc.Arbitrary<DrawnInvocation>>> = {
  kv: (key) => {
    const get = key.map((drawnKey) => () => ({ f: 'get', key: drawnKey }));
    const put = key.map((drawnKey) => (place: number) => ({ f: 'put', key: drawnKey, value: place }));
    const remove = key.map((drawnKey) => () => ({ f: 'delete', key: drawnKey }));
    const cas = fc
      .tuple(key, fc.option(fc.integer({ min: 1, max: 20 })))
      .map(([drawnKey, from]) => (place: number) => ({ f: 'cas', key: drawnKey, value: [from, place] }));
    return fc.oneof(
      { withCrossShrink: true },
      { arbitrary: get, weight: 4 },
      { arbitrary: put, weight: 3 },
      { arbitrary: cas, weight: 2 },
      { arbitrary: remove, weight: 1 },
    );
  },
  lock: (key) =>
    fc.tuple(fc.constantFrom('acquire', 'release', 'write', 'renew'), key).map(
      ([f, drawnKey]): DrawnInvocation =>
        (place) => ({ f, key: drawnKey, ...(f === 'write' && { value: place }) }),
    ),
  ids: () => fc.constant(() => ({ f: 'generate' })),
  stamps: () => fc.constant(() => ({ f: 'stamp' })),
  membership: () => fc.constant(() => ({ f: 'alive' })),
};

/** @throws TypeError there are no random operations for this workload */
export function invocationsOf(workload: string, key: fc.Arbitrary<string>): fc.Arbitrary<DrawnInvocation> {
  const ofWorkload = kinds[workload];
  if (ofWorkload !== undefined) return ofWorkload(key);
  const known = Object.keys(kinds).join(', ');
  throw new TypeError(
    `the operations of a workload ${withSuggestion(workload, Object.keys(kinds))} cannot be generated (supported: ${known}); pass your own arbitrary as "operations"`,
  );
}
