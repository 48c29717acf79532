/** Checks that the judge goes by evidence, and not by the names of fields or the look of values. */

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import { repetitions } from '../../../test/release.ts';
import { isFields } from '../../races/judge/noise.ts';
import type { Call, Observed } from '../../races/observation.ts';
import { type Circumstances, type SerialBehaviour, verdictOf } from './observations.ts';

export type JudgedCase = readonly [
  title: string,
  collision: Observed,
  serial: SerialBehaviour,
  verdict: string,
  circumstances?: Circumstances,
];

export const describeRewritings = (cases: readonly JudgedCase[]) =>
  describe('no verdict changes', () => {
    interface Rewriting {
      name?(name: string): string;
      value?(value: unknown): unknown;
      /** Is called for each response and each written row. */
      extra?(): object;
    }

    function rewritten(
      observation: Observed,
      { name = (same) => same, value = (same) => same, extra }: Rewriting,
    ): Observed {
      const data = (part: unknown): unknown => {
        if (Array.isArray(part)) return part.map(data);
        if (!isFields(part)) return part === undefined ? part : value(part);
        return Object.fromEntries(Object.entries(part).map(([field, inner]) => [name(field), data(inner)]));
      };
      const callOf = (one: Call): Call => {
        const output = extra ? { data: data(one.operation.output), ...extra() } : data(one.operation.output);
        const route = name(one.route!.name);
        return {
          ...one,
          route: { name: route },
          operation: { ...one.operation, f: route, title: route, request: { url: route }, output },
        };
      };
      const side = (part: unknown) => part && { ...(data(part) as object), ...extra?.() };
      const changes = observation.changes.map((change) =>
        change.store === 'postgres'
          ? {
              ...change,
              key: data(change.key) as Change['key'],
              before: side(change.before),
              after: side(change.after),
            }
          : change,
      );
      return {
        ...observation,
        calls: observation.calls.map((one) => one && callOf(one)),
        probes: observation.probes.map(callOf),
        earlier: observation.earlier.map(callOf),
        changes,
      };
    }

    async function holdsFor(rewritings: fc.Arbitrary<Rewriting>): Promise<void> {
      for (const [title, collision, serial, verdict, circumstances] of cases)
        await fc.assert(
          fc.property(rewritings, async (rewriting) => {
            const behave: SerialBehaviour = (...run) => rewritten(serial(...run), rewriting);
            expect(await verdictOf(rewritten(collision, rewriting), behave, circumstances), title).toBe(
              verdict,
            );
          }),
          { numRuns: repetitions(10) },
        );
    }

    const words = fc.oneof(
      fc.constantFrom('id', 'createdAt', 'token', 'logout', 'sign-out', 'key', 'set', 'expires'),
      fc.stringMatching(/^[a-z]{2,8}$/),
    );
    const notations = fc.constantFrom<(n: number) => unknown>(
      (n) => String(n),
      (n) => 1_767_225_600_000 + n,
      (n) => new Date(1_767_225_600_000 + 1000 * n).toISOString(),
      (n) => `0000${String(n).padStart(4, '0')}-0000-4000-8000-000000000000`,
      (n) => Buffer.from(`a long random token ${n}`).toString('base64url'),
      (n) => `${n} items`,
    );

    test('if routes and fields are renamed', () =>
      holdsFor(
        fc.uniqueArray(words, { minLength: 8 }).map((names) => {
          const old: string[] = [];
          return { name: (name) => names[old.includes(name) ? old.indexOf(name) : old.push(name) - 1]! };
        }),
      ));

    test('if values are written in another way', () =>
      holdsFor(
        notations.map((write) => ({ value: (value) => (typeof value === 'number' ? write(value) : value) })),
      ));

    test('if responses and rows get a noisy field', () =>
      holdsFor(
        fc.tuple(words, notations).map(([name, write]) => {
          let count = 100;
          return { extra: () => ({ [`${name}2`]: write(count++) }) };
        }),
      ));
  });
