/** The output of `skerry analyze mutate`: which planted bugs no check noticed, and what would show them. */
import type { JudgedMutant, Mutation, MutationKind } from '../../sim/engine/index.ts';
import { counted, grouped } from '../numbers.ts';
import { withoutLineBreaks } from '../printable.ts';
import { type Style, wrapped } from '../style.ts';

const codeMax = 70;
/** At most this many mutants are shown in each section. */
const shownMax = 20;

export function mutationText(
  mutation: Mutation,
  { palette, columns }: Pick<Style, 'palette' | 'columns'>,
): string {
  const { scenarios, seeds, faults, mutants } = withoutLineBreaks(mutation);
  const of = (status: JudgedMutant['status']) => mutants.filter((mutant) => mutant.status === status);
  const count = (status: JudgedMutant['status'], text: string) => {
    const { length } = of(status);
    return length === 0 ? [] : [`${grouped(length)} ${text}`];
  };
  const head = [
    `${palette.strong(scenarios.join(', '))}  ${counted(mutants.length, 'planted bug')}, ${counted(seeds, 'seed')} each: ${grouped(of('caught').length)} caught`,
    ...count('survived', 'survived'),
    ...count('unchanged', 'without effect'),
    ...count('not executed', 'not executed'),
  ].join(', ');
  const section = (
    title: string,
    all: readonly JudgedMutant[],
    hintFor: (mutant: JudgedMutant) => string,
  ) => {
    if (all.length === 0) return [];
    const shown = kinds.flatMap((kind) => all.filter((mutant) => mutant.kind === kind)).slice(0, shownMax);
    const lines = [...new Set(shown.map(hintFor))].flatMap((hint) => [
      ...shown.filter((mutant) => hintFor(mutant) === hint).map((mutant) => `  ${formatLine(mutant)}`),
      palette.faint(`    ${wrapped(hint, 4, 4, columns)}`),
    ]);
    const rest = all.length - shown.length;
    return [
      '',
      palette.strong(title),
      ...lines,
      ...(rest > 0 ? [`  and ${grouped(rest)} more: --reporter json`] : []),
    ];
  };
  const cutShort = mutants.filter((mutant) => mutant.isCutShort).length;
  const missing = [
    ...(of('inconclusive').length > 0 ? [`${counted(of('inconclusive').length, 'bug')} not tried`] : []),
    ...(cutShort > 0 ? [`${counted(cutShort, 'bug')} tried with fewer seeds`] : []),
  ];
  return [
    head,
    ...(missing.length > 0 ? [palette.caution(`Not complete: ${missing.join(', ')}.`)] : []),
    ...section('Survived: runs changed, but no check failed', of('survived'), ({ kind }) =>
      hints[kind](faults.includes('kill')),
    ),
    ...section('Without effect: every run was the same as before', of('unchanged'), ({ kind }) =>
      kind === 'repeat'
        ? 'Nothing is wrong: repeating this message changes nothing.'
        : 'The case that this code handles never occurred, or the code is redundant.',
    ),
    ...section(
      'Not executed',
      of('not executed'),
      () => 'Add an operation, a fault or an option that reaches this code.',
    ),
  ].join('\n');
}

function formatLine({ file, line, kind, code, replacement }: JudgedMutant): string {
  const short = (text: string) => (text.length > codeMax ? `${text.slice(0, codeMax - 1)}…` : text);
  return `${file}:${line}  ${changes[kind]}: ${short(code)}${replacement === undefined ? '' : ` → ${short(replacement)}`}`;
}

/** The words for each kind of mutation. The kinds that matter most in a distributed system come first. */
const changes: Readonly<Record<MutationKind, string>> = {
  sync: 'removed',
  write: 'removed',
  await: 'not awaited',
  repeat: 'messages handled twice',
  stale: 'stale reply accepted',
  false: 'always false',
  true: 'always true',
  negated: 'negated',
  replaced: 'replaced',
  limit: 'limit off by one',
  one: 'without the 1',
  statement: 'removed',
};
const kinds = Object.keys(changes);

const crash = (hasKills: boolean) =>
  hasKills
    ? 'This bug needs one or two crashes at the right moment. Try more crashes, short outages and more seeds: --set nemesis.every=300ms --set nemesis.lasts=50ms --seeds 1000'
    : 'This bug needs a crash, but no machine was killed. Add kill to the faults.';
const noCheck = () =>
  'Clients may never notice it. If it matters, add an invariant about the state of the servers, or an operation whose result depends on it.';

/** What would catch a surviving mutant. */
const hints: Readonly<Record<MutationKind, (hasKills: boolean) => string>> = {
  sync: crash,
  write: crash,
  await: () =>
    'This bug needs a crash, an error or another request before this step completes. Run more seeds, and add disk faults.',
  statement: noCheck,
  negated: noCheck,
  true: noCheck,
  false: noCheck,
  replaced: noCheck,
  limit: () => 'This bug needs a value that is exactly at the limit.',
  one: noCheck,
  repeat: () =>
    'Harmless if a repeated request changes nothing. Otherwise add an operation that is not idempotent, such as cas.',
  stale: () =>
    'Harmless if the caller ignores the reply. Otherwise add faults that make this call fail, and a check of what depends on the reply.',
};
