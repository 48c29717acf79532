/** The steps of a slice name the lines of the user's code behind them. */
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { diagramOfSteps } from '../../../reports/diagram.ts';
import { plainStyle } from '../../../reports/style.ts';
import { counterexampleLines, widerViewLines } from '../../../reports/terminal/counterexample.ts';
import { diagramLines } from '../../../reports/terminal/diagram-text.ts';
import { locationText } from '../../../sim/engine/source-location.ts';
import { CodeLines } from '../../../sim/engine/world/machines/code-lines.ts';
import { callerIn } from '../../../sim/sandbox/guards/caller.ts';
import { stepSourcesOf } from '../../../sim/sweep/pages/step-sources.ts';
import { Story, shownIn } from './slice/story.ts';

const file = fileURLToPath(import.meta.url);

/** Two calls from line 12 to a handler in line 30, and an event that line 14 logs. */
function twoVotes() {
  const story = new Story();
  let line = 30;
  const lines = new CodeLines(() => {
    const place = { file, line };
    return () => place;
  });
  lines.noteHandler('n2', 'vote');
  line = 12;
  let turn = story.timer('n1');
  for (const term of [1, 2]) {
    lines.noteDeed(turn.event, 'n1', 'vote');
    turn = story.answer(story.call(turn, 'n2', 'vote', { term }), 'yes');
  }
  line = 14;
  lines.noteDeed(turn.event, 'n1', 'elected');
  story.log('elected');
  story.codeLines = lines.table();
  return { record: story.record, counterexample: story.counterexample(shownIn([turn])) };
}

test('a call names its line and that of its handler, and a log event its own', () => {
  const lines = counterexampleLines(twoVotes(), undefined, plainStyle);
  expect(lines.flatMap((line) => line.match(/\[.*\]/) ?? [])).toEqual([
    '[code-lines.test.ts:12, 30]',
    '[code-lines.test.ts:12, 30]',
    '[code-lines.test.ts:14]',
  ]);
});

test('a diagram names each line once', () => {
  const { record, counterexample } = twoVotes();
  const drawn = diagramLines(diagramOfSteps(record, counterexample), plainStyle).join();
  expect(drawn.match(/ts:\d+/g)).toEqual(['ts:12', 'ts:14']);
});

test('a page gets the code around each line', () => {
  const sources = stepSourcesOf(twoVotes().counterexample, 'skerry.yaml');
  expect(sources[locationText({ file, line: 14 })]!.lines.join()).toContain('const file =');
});

test('a page gets no code from outside the project', () => {
  const home = process.cwd();
  process.chdir(join(dirname(file), 'slice'));
  onTestFinished(() => process.chdir(home));
  expect(stepSourcesOf(twoVotes().counterexample, 'skerry.yaml')).toEqual({});
  expect(stepSourcesOf(twoVotes().counterexample, '../skerry.yaml')).not.toEqual({});
});

test('a deed that two lines have done in one turn has no line', () => {
  let line = 0;
  const lines = new CodeLines(() => () => ({ file, line: ++line }));
  for (const name of ['twice', 'twice', 'once']) lines.noteDeed(1, 'n1', name);
  expect(Object.values(lines.table())).toEqual([{ file, line: 3 }]);
});

test('the caller is neither skerry nor a package, nor a function that only waits', () => {
  const own = ['sim/engine/world/machines/host.ts', 'protocols/raft/raft.ts'].map((path) =>
    fileURLToPath(new URL(`../../../${path}`, import.meta.url)),
  );
  const stackOf = (...frames: string[]) => ['Error', ...frames.map((at) => `    at ${at}:7:3`)].join('\n');
  expect(callerIn(stackOf(...own, '/app/node_modules/log/index.js', '/app/store.ts'))).toEqual({
    file: '/app/store.ts',
    line: 7,
  });
  expect(callerIn(stackOf(...own, 'async /app/store.test.ts'))).toBeUndefined();
});

test('the terminal mentions the wider view if there is a page, and that has more steps', () => {
  const { counterexample } = twoVotes();
  const wider = { ...counterexample, widerSteps: [...counterexample.steps, ...counterexample.steps] };
  const page = 'failure.html';
  expect(widerViewLines({ counterexample: wider, page }, plainStyle).join()).toContain('"Show more" adds 4');
  expect(widerViewLines({ counterexample: wider }, plainStyle)).toEqual([]);
  expect(widerViewLines({ counterexample, page }, plainStyle)).toEqual([]);
});

test('columns of a diagram that are too narrow keep the numbers of their machines', () => {
  const { record, counterexample } = twoVotes();
  const diagram = diagramOfSteps(record, counterexample);
  const lanes = [
    'a-very-long-name-of-a-node-17',
    'a-very-long-name-of-a-node-18',
    'zookeeper-of-the-cluster-1',
    ...diagram.lanes,
  ];
  expect(diagramLines({ ...diagram, lanes }, plainStyle)[0]).toMatch(/^ *a-\S*17 a-\S*18 zoo\D*? /);
});
