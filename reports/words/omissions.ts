/** What the comparison with serial runs has left out, in words. */

import type { Outcome } from '../../sim/engine/index.ts';
import type { Omission } from '../../sim/web/index.ts';
import type { ExcuseName } from '../../sim/web/races/judge/excuses.ts';
import { excuseTable } from '../../sim/web/races/judge/excuses.ts';
import { raceCoveragesOf } from '../../sim/web/races/results.ts';
import { listed } from './faults.ts';

const gaps: Readonly<Record<Exclude<Omission['reason'], ExcuseName>, string>> = {
  unconfirmed: 'suspects that a fresh start did not confirm',
  abandoned: 'the other schedules of requests that violate another check',
  'too-many': 'the interleavings with the most switches',
  'worker-steps': 'requests at some steps of a job, which has too many or is taken at once',
  unrelated: "the replicas' answers after writes that do not seem to concern them",
  unrecorded: 'never recorded',
};

/** In the order of the report. */
const titles = { ...Object.fromEntries(excuseTable.map(({ name, title }) => [name, title])), ...gaps };

const pathsMax = 8;

/** Operations of a function are named after their URLs, so a dot would make a field look like a part of that. */
const pathText = ([f = '', ...fields]: Omission['path']): string =>
  f.includes(' /') && fields.length > 0 ? `${f} → ${fields.join('.')}` : [f, ...fields].join('.');

type Searched = Pick<Outcome, 'methodResults'>;

function unusedIgnores(outcomes: readonly Searched[]): readonly string[] {
  const [first = [], ...others] = raceCoveragesOf(outcomes).map((coverage) => coverage.unusedIgnores ?? []);
  return first.filter((entry) => others.every((unused) => unused.includes(entry)));
}

/** A warning about the entries of `ignore` that have matched nothing in any experiment, if there are any. */
export function unusedIgnoreLines(outcomes: readonly Searched[]): string[] {
  const entries = unusedIgnores(outcomes).map((entry) => `"${entry}"`);
  return entries.length === 0
    ? []
    : [
        `under ignore, ${listed(entries)} matched no field, column, table, key or file in these runs. Check the spelling, or delete ${entries.length > 1 ? 'them' : 'it'}.`,
      ];
}

/** A line for each reason that applied in some run: `reads during a write: list, show`. */
export function omissionLines(outcomes: readonly Searched[]): string[] {
  const paths = new Map(Object.keys(titles).map((reason) => [reason, new Set<string>()]));
  for (const { methodResults } of outcomes) {
    for (const { reason, path } of methodResults?.notCompared ?? []) paths.get(reason)!.add(pathText(path));
  }
  for (const entry of unusedIgnores(outcomes)) paths.get('ignored')!.delete(entry);
  return Object.entries(titles).flatMap(([reason, title]) => {
    const all = [...paths.get(reason)!].sort();
    const more = all.length > pathsMax ? `, and ${all.length - pathsMax} more (see --reporter json)` : '';
    if (all.length === 0) return [];
    return [
      reason === 'unrecorded' ? all.join(', ') : `${title}: ${all.slice(0, pathsMax).join(', ')}${more}`,
    ];
  });
}
