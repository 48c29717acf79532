/** Counterexamples of known bugs show the turn in which the faulty code did its harm. See `test/bench/causes/README.md`. */
import { expect, test } from 'vitest';
import { frozenNames, runFrozen } from '../bench/causes/frozen-failure.ts';
import { gradeOf } from '../bench/causes/grade.ts';
import { guiltyTurnOf } from '../bench/causes/guilty-turn.ts';
import { markOf, readMarks } from '../bench/causes/marks.ts';
import { drawingOf, gradeAll, scoreOf } from '../bench/causes/score.ts';
import { isRelease } from '../release.ts';

/** These runs are long, and their counterexamples do not show their guilty turns today. */
const tooLong = ['zoo-shipping-committed-first', 'zoo-shards-without-sessions', 'zoo-events-start-at-end'];

const rollbacks = [
  'bench-chain-late-snapshot',
  'bench-lease-late-copy-adopted',
  'bench-viewstamped-late-start-view',
];

/** Outside a release, only these are graded. Each of them shows its guilty turn. */
const sample = [
  ...rollbacks,
  'bench-abd-no-write-back',
  'zoo-cache-fills-stale',
  'zoo-ids-wrap-sequence',
  'zoo-lock-forgets',
  'zoo-pbft-believes-first-answer',
  'zoo-three-phase-commit-splits',
];

test('no fewer counterexamples show their guilty turn than before, and they are no longer', async () => {
  const graded = await gradeAll(isRelease ? frozenNames().filter((name) => !tooLong.includes(name)) : sample);
  const namesOf = (wanted: string) => graded.filter(({ grade }) => grade === wanted).map(({ name }) => name);
  expect(namesOf('stale'), 'These runs have changed. Run: npm run bench -- causes --mark').toEqual([]);
  expect(namesOf('shown')).toEqual(expect.arrayContaining(sample));
  const { shown, linesMean } = scoreOf(graded);
  if (isRelease) expect(shown).toBeGreaterThanOrEqual(81);
  expect(linesMean).toBeLessThanOrEqual(27);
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
