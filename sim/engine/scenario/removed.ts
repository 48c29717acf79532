import type { Path } from './problem.ts';

/** The commands, options, reporters, scenario keys, workloads and checks that skerry no longer has, and what replaces each. */
const replacements: ReadonlyMap<string, string> = new Map([
  ['skerry analyze bisect', 'git bisect run, as in docs/guides/replaying.md'],
  [
    'skerry analyze compare --ablate',
    'skerry replay, which says which faults a failure needs, or --set without=[KIND]',
  ],
  ['skerry check --html', '--reporter html:PATH'],
  ['skerry replay --html', '--reporter html:PATH'],
  ['skerry cluster drive --check', 'skerry check, whose arguments drive prints when it ends'],
  ['skerry cluster drive --model', 'skerry check --model'],
  ['skerry maelstrom test --nodes', '--node-count'],
  ['skerry maelstrom test --test-count', '--seeds'],
  ['skerry replay --point-of-no-return', 'skerry replay without it, which says which faults a failure needs'],
  ['--reporter text', '--reporter default'],
  ['--reporter mermaid', '--reporter markdown, which includes the diagram'],
  ['--reporter shiviz', '--reporter html, whose page has the same diagram'],
  ['--reporter perfetto', '--reporter html, whose page shows the same operations, faults and messages'],
  [
    'request.partial',
    'skerry keep --accept for each end state that is intended, as in docs/services/sagas.md',
  ],
  ['restart.rounds', '"cycles"'],
  ['upgrade.args', 'a command as "run", such as node ./api.js --new-editor'],
  ['workload.openapi', 'skerry init, which reads the document and tries each request'],
  ['workload kafka', 'the workload events'],
  ['workload txn-list-append', 'workload: { type: txn, values: lists, isolation: strict-serializable }'],
  ['workload txn-rw-register', 'workload: { type: txn, values: registers, isolation: strict-serializable }'],
  ['check messages-delivered', 'the check events-delivered'],
  ['check lock-granted', 'the check progress'],
  ['check service-recovers', 'the check progress'],
  ['check writes-resume', 'the check progress'],
  ['progress.grace', '"within", which may be longer than the recovery phase'],
]);

/** Those that have no replacement, and what skerry does without each. */
const fixedBehaviours: ReadonlyMap<string, string> = new Map([
  ['balancer.every', 'a healthy replica is always checked every 10 seconds'],
  ['balancer.failures', 'a replica is always dropped after 3 failed checks in a row'],
  [
    'workload.refusals',
    'a redirect that is not followed, or a status of 500 or above, always leaves the outcome unknown',
  ],
]);

export const removals: readonly string[] = [...replacements.keys(), ...fixedBehaviours.keys()];

/** A hint for someone who has written something that was removed. Undefined for anything else. */
export function removalHint(written: string): string | undefined {
  const replacement = replacements.get(written);
  const advice = replacement === undefined ? fixedBehaviours.get(written) : `use ${replacement}`;
  return advice && `it was removed; ${advice}`;
}

/** The same for a key of the map at `path`. Users choose the names of machines, so an entry goes by the first key of its kind, such as `balancer`. */
export const keyRemovalHint = (path: Path, key: string, known: readonly string[]): string | undefined =>
  removalHint(`${path.at(-1)}.${key}`) ?? removalHint(`${known[0]}.${key}`);
