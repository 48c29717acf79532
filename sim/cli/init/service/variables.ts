/** Supplies the environment variables that a program complains about when it fails to start. */
import { problemLines } from '../../../scenario/problem.ts';
import { plausibleValue } from './environment.ts';
import type { TriedDraft } from './preparation.ts';
import type { ServiceProject } from './project.ts';

/** Many programs name only the first variable that they miss. */
const roundsMax = 6;

/** Tries a draft again for as long as values that are made up change the complaint. */
export async function tryWithVariables(
  project: ServiceProject,
  tryDraft: (project: ServiceProject) => Promise<TriedDraft>,
): Promise<TriedDraft> {
  let last = await tryDraft(project);
  for (let round = 0; round < roundsMax && last.trial?.port === undefined; round += 1) {
    const { program, databases, unset, variables } = last.project;
    const read = last.trial?.health?.unset?.map(({ name }) => name) ?? [];
    const complaint = complaintIn(last);
    const named = [...new Set(complaint.match(/\b[A-Z][A-Z\d]*_[A-Z\d_]+\b|\b(PORT|HOST|SECRET)\b/g))].filter(
      (name) => read.includes(name) || variables.includes(name),
    );
    const changesTo = (names: readonly string[]) =>
      names.flatMap((name) => {
        const value = plausibleValue(name, program.env[name], databases);
        return value === program.env[name] ? [] : [[name, value]];
      });
    // A library that is given no key throws an error which names no variable.
    const changes = [
      named,
      read.filter((name) => unset.includes(name) || /SECRET|HOST$|(DATABASE|REDIS)_URL/.test(name)),
    ]
      .map(changesTo)
      .find(({ length }) => length > 0);
    if (changes === undefined) break;
    const env = { ...program.env, ...Object.fromEntries(changes) };
    const next = await tryDraft({ ...last.project, program: { ...program, env } });
    if (next.trial?.port === undefined && complaintIn(next) === complaint) break;
    last = next;
  }
  return last;
}

function complaintIn({ trial, problems }: TriedDraft): string {
  const { stdout = [], stderr = [], crash = [] } = trial?.health ?? {};
  const ofMigrations = problems.flatMap(problemLines).map((line) => line.replace(/^\S+:\d+:\d+/, ''));
  return [
    ...stdout,
    ...stderr,
    ...crash,
    ...ofMigrations.filter((line) => !line.includes('found no value')),
  ].join('\n');
}
