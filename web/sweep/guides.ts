/** Points a report to the section of the documentation that has examples of its bug. */

import type { Counterexample } from '../../sim/engine/explain/counterexample.ts';

/** The patterns that have a section in `web/docs/patterns.md`. A report says all that there is to say about the others. */
export const illustratedPatterns: readonly string[] = [
  'check-then-act',
  'lost update',
  'write skew',
  'missing transaction',
  'deadlock',
  'serialization failure',
  'job taken twice',
  'unsafe retry',
  'dual write',
  'stale cache',
  'stale replica',
  'cache stampede',
  'pool deadlock',
  'endless refusal',
  'start-up race',
];

export function guideTo({ pattern, steps }: Counterexample): string | undefined {
  if (pattern === undefined) return undefined;
  const type = steps.find((step) => step.type === 'violation')?.violation.evidence?.type;
  const section = (page: string, heading: string) => `web/docs/${page}.md#${heading.replaceAll(' ', '-')}`;
  if (pattern === 'skipped retry' || pattern === 'late write') return section('sagas', 'lost work');
  if (type === 'web/end-state') return section('sagas', pattern);
  return illustratedPatterns.includes(pattern) ? section('patterns', pattern) : undefined;
}
