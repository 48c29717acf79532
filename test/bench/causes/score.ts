/** How many counterexamples of the frozen failures show their guilty turn, and how long they are. */
import { diagramOfSteps } from '../../../reports/diagram.ts';
import { plainPalette } from '../../../reports/palette.ts';
import { diagramLines } from '../../../reports/terminal/diagram-text.ts';
import { type FrozenFailure, runFrozen } from './frozen-failure.ts';
import { type Grade, gradeOf } from './grade.ts';
import { readMarks } from './marks.ts';

export interface GradedFailure {
  readonly name: string;
  /** `stale`: the run has changed since its guilty turn was found. */
  readonly grade: Grade | 'stale';
  readonly lines: number;
}

/** The counterexample as a terminal shows it. */
export const drawingOf = ({
  outcome,
  counterexample,
}: Pick<FrozenFailure, 'outcome' | 'counterexample'>): string[] =>
  diagramLines(diagramOfSteps(outcome.record!, counterexample), { palette: plainPalette, nameWidth: 0 });

export async function gradeAll(names: readonly string[]): Promise<GradedFailure[]> {
  const marks = readMarks();
  const graded: GradedFailure[] = [];
  for (const name of names) {
    const [mark, failure] = [marks.get(name), await runFrozen(name)];
    const trace = failure?.outcome.record?.trace ?? [];
    if (failure && mark && trace.some(({ host, atUs }) => host === mark.host && atUs === mark.atUs))
      graded.push({
        name,
        grade: gradeOf(failure.counterexample.steps, trace, mark),
        lines: drawingOf(failure).length,
      });
    else graded.push({ name, grade: 'stale', lines: 0 });
  }
  return graded;
}

export const scoreOf = (graded: readonly GradedFailure[]) => ({
  shown: graded.filter(({ grade }) => grade === 'shown').length,
  linesMean: graded.reduce((sum, { lines }) => sum + lines, 0) / graded.length,
});
