/** `npm run bench -- causes`. See the README of this folder. */
import { parseArgs } from 'node:util';
import { moment } from '../../../reports/numbers.ts';
import { suspectReasons } from '../../../reports/words/suspects.ts';
import { frozenNames, runFrozen } from './frozen-failure.ts';
import { gradeOf } from './grade.ts';
import { guiltyTurnOf } from './guilty-turn.ts';
import { type GuiltMark, markOf, readMarks, writeMarks } from './marks.ts';
import { drawingOf, gradeAll, scoreOf } from './score.ts';
import { type Marking, markingOf, suspectsOf } from './suspects.ts';

export async function causes(args: string[]): Promise<void> {
  const { values, positionals: words } = parseArgs({
    args,
    allowPositionals: true,
    options: { mark: { type: 'boolean' }, suspects: { type: 'boolean' } },
  });
  if (values.mark) await markAll();
  const names = frozenNames().filter(
    (name) => words.length === 0 || words.some((word) => name.includes(word)),
  );
  if (values.suspects) return printSuspects(names);
  if (words.length === 0) return printScore();
  for (const name of names) await printGuiltyTurn(name);
}

async function printScore(): Promise<void> {
  const graded = await gradeAll(frozenNames());
  for (const { name, grade, lines } of graded)
    console.log(`${name.padEnd(48)}${grade.padEnd(8)}${String(lines).padStart(3)} lines`);
  const { shown, linesMean } = scoreOf(graded);
  console.log(
    `${shown} of ${graded.length} show their guilty turn, in ${linesMean.toFixed(1)} lines on average.`,
  );
}

async function printSuspects(names: readonly string[]): Promise<void> {
  const marks = readMarks();
  const counts: Record<Marking, number> = { guilty: 0, innocent: 0, unmarked: 0 };
  for (const name of names) {
    const [mark, failure] = [marks.get(name), await runFrozen(name)];
    if (mark === undefined || failure === undefined) continue;
    const suspects = await suspectsOf(name, failure);
    const marking = markingOf(suspects, failure, mark);
    counts[marking] += 1;
    console.log([name.padEnd(48) + marking, ...suspectReasons({ suspects })].join('\n  '));
  }
  console.log(
    `The guilty turn is marked in ${counts.guilty}, only innocent ones in ${counts.innocent}, and nothing in ${counts.unmarked}.`,
  );
}

async function markAll(): Promise<void> {
  const marks = new Map<string, GuiltMark>();
  for (const name of frozenNames()) {
    const { guilty } = (await examine(name)) ?? {};
    if (guilty !== undefined) marks.set(name, markOf(guilty));
  }
  writeMarks(marks);
}

async function printGuiltyTurn(name: string): Promise<void> {
  const examined = await examine(name);
  if (examined === undefined) return;
  const { failure, guilty } = examined;
  const { outcome, counterexample } = failure;
  const { host, atUs, start } = guilty.turn;
  const grade = gradeOf(counterexample.steps, outcome.record!.trace, markOf(guilty));
  const lines = [
    `${name}: ${outcome.violations[0]!.message}`,
    ...drawingOf(failure),
    `The guilty turn (${grade}) is that of ${host} at ${moment(atUs)}, which began with: ${start}`,
    ...guilty.wrong.map(({ kind, details }) => `  only with the bug: ${kind} ${details}`),
    ...guilty.omitted.map(({ kind, details }) => `  only without it:   ${kind} ${details}`),
  ];
  console.log(`${lines.join('\n')}\n`);
}

/** Prints the reason if a failure has no guilty turn. */
async function examine(name: string) {
  const failure = await runFrozen(name);
  const guilty = failure && (await guiltyTurnOf(failure));
  if (failure && guilty) return { failure, guilty };
  console.log(
    `${name} ${failure ? 'has no switch for its bug, or also fails when that is off' : 'no longer fails'}`,
  );
  return undefined;
}
