/** What the comparison with serial runs has left out, in words. */

import { listed } from '../../reports/words/faults.ts';
import type { Outcome } from '../../sim/engine/run/outcome.ts';
import { type Omission, raceCoveragesOf, resultsOf } from '../races/results.ts';

/** In the order of the report: first what the scenario itself decides, and last what was not tried. */
const titles: Readonly<Record<Omission['reason'], string>> = {
  ignored: 'what the scenario ignores',
  stale: 'reads while they may be stale',
  varying: 'values that also vary one at a time, such as new ids and times',
  id: 'new ids and the names of new keys, except that they must not repeat',
  replica: 'fields or words that differ between replicas, with no sign that a write is the cause',
  order: 'the order of lists, which differs between replicas (write consistency: strict if it counts)',
  ambient: 'data that changes without any request',
  sampled: 'tables that get a sample of all requests or the slow ones, and that none reads',
  overload: 'server errors in bursts, which had no effect',
  error: 'error responses after faults',
  'soft-refusal': 'refusals with a successful status, which had no effect',
  refusal: 'the wording of refusals under contention',
  retry: 'the bodies of responses after faults',
  overlap: 'reads during a write',
  'mid-job': 'the bodies of responses while a job is half done',
  'second-success': 'second successes that change and return nothing new',
  hung: 'later reads that a hang has left without a response',
  throttled: 'later reads that a rate limit has turned away',
  rejected: 'requests that were rejected after a fault (was the login lost?)',
  expired: 'collisions during which a session or another deadline has run out',
  dead: 'entries of a cache that are no longer looked up',
  routine: 'what even reads change, if a request did not get through',
  arrival: 'the order in which requests make a change that even reads make',
  capped: 'which of its entries a capped list has dropped, if even reads add to it and none looks at it',
  window: 'counts that even reads raise and none looks at, if their key has expired in only one of two runs',
  gauge: 'numbers that even reads record and none looks at, if they are higher when requests overlap',
  'idle-notes': 'how often a worker makes the same note in a log that no request reads',
  touched: 'leftovers in timestamps',
  'empty-file': 'files that an interrupted request has created, but left empty',
  unread: "leftovers in logs, statistics, files and workers' records that no request was seen to depend on",
  healed: 'leftovers in keys that were seen to expire within an hour',
  library: 'in end states, the bookkeeping of libraries',
  expiring: 'in end states, keys that expire within an hour',
  attempts: 'in end states, how many attempts a job has taken, and its last error',
  copies: 'in end states, a repeated PUT or DELETE, and second copies of a message in a queue',
  lagging:
    'replicas that have missed a write after a fault, as long as a quorum has every acknowledged write and reads give the right answer',
  histories: 'in end states, the versions of rows that a trigger records',
  texts: 'in end states, the contents of files that are not JSON',
  'loop-steps': 'faults at the later repetitions of a step',
  unbroken: 'faults in work that fails or never ends even without them',
  unpaired: 'two pieces of work, since the second is refused',
  'second-faults': 'some of the faults during a recovery',
  'over-budget': 'the faults beyond the budget of the seed recovery (model: self tries them all)',
  missed: 'some faults whose step did not occur again',
  'other-state': 'an end state that only a sweep of the whole scenario judges',
  unfinished: 'experiments whose queued work never ended',
  unconfirmed: 'suspects that a fresh start did not confirm',
  abandoned: 'the other schedules of requests that violate another check',
  'order-dependent': 'what depends on the order of a large burst with distinct values',
  'odd-answer': 'answers in random runs that were never seen one at a time, and were not investigated',
  'too-many': 'the interleavings with the most switches',
  'worker-steps':
    'requests at some steps of a job, which has too many, is taken at once, or must be followed by another request first',
  unrelated: "the replicas' answers after writes that do not seem to concern them",
  unrecorded: 'never recorded',
};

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
  for (const outcome of outcomes) {
    for (const { reason, path } of resultsOf(outcome).notCompared ?? [])
      paths.get(reason)!.add(pathText(path));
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
