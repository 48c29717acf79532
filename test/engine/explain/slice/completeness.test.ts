/** A slice shows all that its failure is known to need, and says what it leaves out. */
import { describe, expect, test } from 'vitest';
import { diagramOfSteps } from '../../../../reports/diagram.ts';
import { plainStyle } from '../../../../reports/style.ts';
import { counterexampleLines } from '../../../../reports/terminal/counterexample.ts';
import { diagramLines } from '../../../../reports/terminal/diagram-text.ts';
import { omissionsText } from '../../../../reports/words/omissions.ts';
import { chatter, Story, shownIn } from './story.ts';

describe('an operation that shrinking has kept', () => {
  function linesWith(scriptedOperations: number) {
    const story = new Story();
    story.timer('n1');
    story.expose({ total: 0 });
    story.operate('c1', { f: 'deposit' }, (called) => {
      const served = story.call(called, 'n1', 'add');
      story.expose({ total: 5 });
      story.answer(served, null);
    });
    story.operate('c2', { f: 'probe' }, () => {});
    const wrong = story.timer('n2');
    return story.lines(shownIn([wrong], { total: 9 }), { necessity: [], scriptedOperations });
  }

  test('is shown with what it has changed, although no chain of causes leads to it', () => {
    expect(linesWith(1)).toEqual(['n1: total 0 → 5', 'c1: deposit', 'n2: total 9']);
  });

  test('is left out if there are too many to read', () => {
    expect(linesWith(400)).toEqual(['n2: total 9']);
  });
});

describe('a message from a machine to itself', () => {
  test('is drawn beside its lane', () => {
    const story = new Story();
    const swept = story.send(story.timer('n1'), 'n1', 'sweep');
    const diagram = diagramOfSteps(story.record, story.counterexample(shownIn([swept])));
    expect(diagramLines(diagram, plainStyle)[1]).toMatch(/│↺ +sweep$/);
  });

  test('does not make the messages between machines look late', () => {
    const story = new Story();
    for (let round = 0; round < 20; round += 1) story.send(story.timer('n1'), 'n1', 'tick');
    const sender = story.timer('n1');
    story.wait(10);
    expect(story.lines(shownIn([story.send(sender, 'n2', 'vote')]))).toContain('n1 → n2: vote');
  });
});

describe('what may have decided', () => {
  test('a message keeps all of its plain fields, however many there are before them', () => {
    const story = new Story();
    const fields = Array.from({ length: 11 }, (_, at) => [`counterNumber${at}`, at + 1]);
    const body = { ...Object.fromEntries(fields), log: Array(80).fill(1), floor: 0 };
    const [line] = story.lines(shownIn([story.send(story.timer('n1'), 'n2', 'append', body)]));
    expect(line).toMatch(/counterNumber10 11, .*floor 0/);
  });

  test('a change keeps the fields that the violation shows, even without room', () => {
    const story = new Story();
    const stateOf = (value: number) => ({ ['a'.repeat(40)]: value, ['b'.repeat(40)]: value });
    story.timer('n1');
    story.expose(stateOf(1));
    const changed = story.timer('n1');
    story.expose(stateOf(2));
    expect(story.lines(shownIn([changed], stateOf(2))).join()).toContain('bbb 1 → 2');
  });
});

describe('what is left out', () => {
  const lastLine = (story: Story, ...violation: Parameters<typeof shownIn>) =>
    counterexampleLines(
      { counterexample: story.counterexample(shownIn(...violation)) },
      undefined,
      plainStyle,
    ).at(-1);

  test('is counted by kind, without the answers and without what is shown', () => {
    const story = new Story();
    story.operate('c1', { f: 'get' }, () => {});
    for (let round = 0; round < 40; round += 1)
      story.answer(story.call(story.timer('n8'), 'n9', 'ping', round), 1);
    chatter(story, 'vote', (round) => round);
    story.wait(5000);
    expect(lastLine(story, [story.send(story.timer('n1'), 'n2', 'vote')])).toBe(
      '  Left out: 1 operation and 80 messages (ping ×40, vote ×40).',
    );
  });

  test('may be nothing, so that a message without a step has never arrived', () => {
    const story = new Story();
    expect(lastLine(story, [story.send(story.timer('n1'), 'n2', 'vote')])).toBe('  No request is left out.');
  });

  test('names the rarest kinds if there are many', () => {
    const messages = [1, 2, 3, 4].map((count) => ({ message: `kind${count}`, count }));
    expect(omissionsText({ omitted: { messages, operations: 0 } }, 2)).toContain(
      '10 messages (kind1 ×1, kind2 ×2, 2 other kinds)',
    );
  });
});
