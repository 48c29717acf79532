/** What the comparison with serial runs has left out, in words. */
import type { Omission, SerialResults } from '../../sim/index.ts';

/** In the order of the report: first what the scenario itself decides. */
const titles: Readonly<Record<Omission['reason'], string>> = {
  ignored: 'what the scenario ignores',
  stale: 'reads while they may be stale',
  partial: 'responses that may show partial state after an error',
  background: 'reads during background work',
  timing: 'the rest of a run after an answer that depends on the exact time',
  unexplained: 'the rest of a run after a wrong answer that could not be reproduced',
  id: 'ids, except that they must correspond one to one',
  time: 'times',
  token: 'tokens',
  unstable: 'fields that also differ between serial runs',
  order: 'the order of lists',
  page: 'the last entry of a full page',
  overlap: 'reads during a write',
  refusal: 'refusals under contention, faults or a rate limit',
  error: 'server errors after faults',
  rejected: 'the final state, where its reads were rejected (has the login expired?)',
  retry: 'responses to retries',
  unread: 'some reads of the final state, because there are too many',
  unrecorded: 'never recorded',
};

const pathsMax = 8;

/** Operations of a function are named after their URLs, so a dot would make a field look like a part of that. */
const pathText = ([f = '', ...fields]: Omission['path']): string =>
  f.includes('/') && fields.length > 0 ? `${f} → ${fields.join('.')}` : [f, ...fields].join('.');

/** A line for each reason that applied in some run: `times: book.createdAt, list.*.createdAt`. */
export function omissionLines(outcomes: readonly SerialResults[]): string[] {
  const paths = new Map(Object.keys(titles).map((reason) => [reason, new Set<string>()]));
  for (const { notCompared = [] } of outcomes) {
    for (const { reason, path } of notCompared) paths.get(reason)!.add(pathText(path));
  }
  return Object.entries(titles).flatMap(([reason, title]) => {
    const all = [...paths.get(reason)!].sort();
    const more = all.length > pathsMax ? `, and ${all.length - pathsMax} more` : '';
    if (all.length === 0) return [];
    return [
      reason === 'unrecorded' ? all.join(', ') : `${title}: ${all.slice(0, pathsMax).join(', ')}${more}`,
    ];
  });
}
