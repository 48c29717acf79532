/** Counterexamples of known bugs show the turn in which the faulty code did its harm. See `test/bench/causes/README.md`. */
import { expect, test } from 'vitest';
import { frozenNames, runFrozen } from '../bench/causes/frozen-failure.ts';
import { gradeOf } from '../bench/causes/grade.ts';
import { guiltyTurnOf } from '../bench/causes/guilty-turn.ts';
import { markOf, readMarks } from '../bench/causes/marks.ts';
import { drawingOf, gradeAll, scoreOf } from '../bench/causes/score.ts';

/** These runs are long, and their counterexamples do not show their guilty turns today. */
const tooLong = ['zoo-shipping-committed-first', 'zoo-shards-without-sessions', 'zoo-events-start-at-end'];

test('no fewer counterexamples show their guilty turn than before, and they are no longer', async () => {
  const graded = await gradeAll(frozenNames().filter((name) => !tooLong.includes(name)));
  const namesOf = (wanted: string) => graded.filter(({ grade }) => grade === wanted).map(({ name }) => name);
  expect(namesOf('stale'), 'These runs have changed. Run: npm run bench -- causes --mark').toEqual([]);
  const { shown, linesMean } = scoreOf(graded);
  expect(shown).toBeGreaterThanOrEqual(81);
  expect(linesMean).toBeLessThanOrEqual(27);
  const rollbacks = [
    'bench-chain-late-snapshot',
    'bench-lease-late-copy-adopted',
    'bench-viewstamped-late-start-view',
  ];
  expect(namesOf('shown')).toEqual(expect.arrayContaining(rollbacks));
});

test('of the turns that run faulty code, the guilty one is that after which the correct code comes too late', async () => {
  const name = 'bench-chain-late-snapshot';
  const failure = (await runFrozen(name))!;
  const { trace } = failure.outcome.record!;
  const installs = trace.filter((event) => event.type === 'log' && event.name === 'snapshot installed');
  const mark = markOf((await guiltyTurnOf(failure))!);
  expect(mark).toEqual({ ...readMarks().get(name), atUs: installs.at(-1)!.atUs });

  const { steps } = failure.counterexample;
  expect(
    gradeOf(
      steps.filter(({ type }) => type === 'exchange'),
      trace,
      mark,
    ),
  ).toBe('touched');
  expect(
    gradeOf(
      steps.filter(({ atUs }) => atUs < mark.atUs),
      trace,
      mark,
    ),
  ).toBe('absent');
});

test('a watch that starts from now shows that it has named no revision', async () => {
  expect(drawingOf((await runFrozen('zoo-coordination-watches-from-now'))!).join()).toContain('after null');
});
