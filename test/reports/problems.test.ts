/** How problems with scenarios are worded. */
import { formatProblem } from '../../sim/engine/index.ts';
import { parse } from '../engine/scenario/fixture.ts';
import { mistakes } from '../engine/scenario/mistakes.ts';
import { transcript } from '../transcripts/transcript.ts';

transcript('reports/problems', ([group = '']) => {
  const { text, rows } = mistakes[group]!;
  return rows
    .flatMap(([written]) => {
      const parsed = parse(text(written));
      const problems = parsed.ok ? [] : parsed.problems;
      const title = JSON.stringify(written.length > 200 ? `${written.slice(0, 60)}…` : written).slice(1, -1);
      return [title, ...problems.map((problem) => `  ${formatProblem(problem)}`)];
    })
    .join('\n');
});
