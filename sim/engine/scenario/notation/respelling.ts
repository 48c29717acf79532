/** Lets a scenario write names in any letter case. Checking it shows where it has names, and which ones are known there. */
import { spelledAsKnown } from '../../../check/names/letter-case.ts';
import type { Issue } from '../problem.ts';
import type { Source } from './source.ts';

/** A name only gets checked once those that it depends on are known, as a model depends on its workload. No chain is this long. */
const roundsMax = 10;

/** Checks a source. As long as it has names that are only unknown for their letter case, corrects them in it and checks it again. */
export function respelled<Checked extends { readonly issues: readonly Issue[] }>(
  source: Source,
  check: () => Checked,
): Checked {
  for (let round = 1; ; round++) {
    const checked = check();
    const corrected = checked.issues.filter(
      (issue) =>
        issue.code === 'unknown-name' &&
        source.rename(issue.path, issue.name, spelledAsKnown(issue.name, issue.known)),
    );
    if (corrected.length === 0 || round === roundsMax) return corrected.length === 0 ? checked : check();
  }
}
