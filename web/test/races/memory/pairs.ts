/** Tries services in memory with and without their defect. */

import { describe, expect, test } from 'vitest';
import type { Service } from './steps.ts';
import { regressionVerdictOf, type Setting, sweepOf } from './sweep.ts';

export interface Pair {
  readonly service: (bug: boolean) => Service;
  readonly setting: Setting;
  /** The kind of the experiment that shows the defect. */
  readonly kind: string;
  /** Matches the kind of the finding, a colon and its message. */
  readonly finding: RegExp;
  /** Matches the names of the requests in its failure file. */
  readonly requests?: RegExp;
  /** Whether to try its failure file as a regression test, too. */
  readonly isKept?: true;
}

export function describePairs(pairs: Readonly<Record<string, Pair>>): void {
  describe.each(Object.entries(pairs))('%s', (_, { service, setting, kind, finding, requests, isKept }) => {
    test(`fails with its defect${isKept ? ', and so does its regression test until it is fixed' : ''}`, async () => {
      const [found] = (await sweepOf(service(true), setting)).findings;
      expect(found && `${found.kind}: ${found.message}`).toMatch(finding);
      const { experiment, saved } = found!;
      expect(experiment.kind).toBe(kind);
      if (requests) expect(saved.workload.script!.map(({ f }) => f).join(' ')).toMatch(requests);
      for (const bug of isKept ? [true, false] : [])
        expect(await regressionVerdictOf(saved, service(bug), setting)).toBe(bug ? 'failed' : 'passed');
    });

    test('passes without it', async () => {
      const { verdict, findings } = await sweepOf(service(false), setting);
      expect([verdict, ...findings.map(({ message }) => message)]).toEqual(['passed']);
    });
  });
}
