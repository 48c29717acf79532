/** A slice shows the step that wrote, erased or rolled back what a violation is about, although no message leads there. */
import { describe, expect, test } from 'vitest';
import { Turns } from '../../../../sim/engine/explain/slice/turns.ts';
import type { TraceEvent } from '../../../../sim/engine/index.ts';
import { chatter, Story, shownIn } from './story.ts';

const shrunk = { necessity: [] };

const get = (story: Story, value: unknown) =>
  story.operate('c1', { f: 'get', key: 'a', output: value }, (called) =>
    story.answer(story.call(called, 'n1', 'get', { key: 'a' }), { value }),
  );

/** Lets a field of n1 take these values, one in each turn. */
function count(story: Story, field: string, values: readonly number[]): void {
  for (const value of values) {
    story.timer('n1');
    story.expose({ [field]: value });
  }
}

/** Fills a slice with messages about the key `a`, so that nothing is shown only because there is room. */
function crowd(story: Story): void {
  for (let number = 0; number < 90; number += 1)
    story.send(story.timer('n8'), 'n9', `note${number}`, { key: 'a', value: 7 });
}

const linesOfBystander = (story: Story, options = {}) => story.lines(shownIn([story.timer('n7')]), options);

describe('a counter that is rolled back', () => {
  test('is shown with its message, which keeps the field that has done it', () => {
    const story = new Story();
    count(story, 'version', [0, 1, 2, 3, 4]);
    const flags = Object.fromEntries(Array.from({ length: 20 }, (_, at) => [`flag${at}`, true]));
    story.send(story.timer('n2'), 'n1', 'copy', { ...flags, version: 3 });
    story.expose({ version: 3 });
    expect(linesOfBystander(story).slice(-2)).toEqual([
      expect.stringMatching(/copy .*version 3/),
      'n1: version 4 → 3',
    ]);
  });

  test('is not the same as a number that goes up and down', () => {
    const story = new Story();
    count(story, 'waiting', [0, 1, 2, 3, 0]);
    expect(linesOfBystander(story)).toEqual([]);
  });

  test('is not the same as a corrected guess about another machine', () => {
    const story = new Story();
    count(story, 'followers.n2.nextIndex', [0, 1, 2, 3, 4, 3]);
    expect(linesOfBystander(story)).toEqual([]);
  });

  test('is not folded into the harmless steps that look the same', () => {
    const story = new Story();
    const install = () => {
      story.send(story.timer('n2'), 'n1', 'snapshot', { seq: 3 });
      story.log('installed');
    };
    for (let times = 0; times < 3; times += 1) install();
    count(story, 'seq', [0, 1, 2, 3, 4]);
    install();
    story.expose({ seq: 3 });
    expect(linesOfBystander(story).slice(-3)).toEqual([
      'n2 → n1: snapshot (seq 3)',
      'n1: installed',
      'n1: seq 4 → 3',
    ]);
  });

  test('by a crash leads to what the machine had told others', () => {
    const story = new Story();
    chatter(story, 'prepare');
    count(story, 'op', [0]);
    const prepared = story.timer('n1');
    story.expose({ op: 1 });
    story.send(prepared, 'n2', 'prepare', { op: 1 });
    story.kill('n1');
    story.boot('n1');
    story.expose({ op: 0 });
    expect(linesOfBystander(story, shrunk).slice(0, 2)).toEqual(['n1: op 0 → 1', 'n1 → n2: prepare (op 1)']);
  });

  test.each([
    [1, ['n1 still had commitIndex 1']],
    [2, []],
  ])('from 2 is shown again at a wrong answer, unless it has recovered (%i)', (commitIndex, lines) => {
    const story = new Story();
    count(story, 'commitIndex', [0, 2]);
    story.kill('n1');
    story.boot('n1');
    story.expose({ commitIndex: 0 });
    count(story, 'commitIndex', [commitIndex]);
    const all = story.lines({ about: { operations: [get(story, null)] } });
    expect(all.filter((line) => line.includes('still'))).toEqual(lines);
  });
});

test('the first message that changes a machine after a partition is shown', () => {
  const story = new Story();
  chatter(story, 'heartbeat');
  count(story, 'applied', [0]);
  const heal = story.partition(['n1'], ['n2']);
  story.send(story.timer('n2'), 'n1', 'heartbeat', { next: 2 }, { type: 'lost', why: 'cut' });
  heal();
  story.send(story.timer('n2'), 'n1', 'heartbeat', { next: 2 });
  story.expose({ applied: 1 });
  expect(linesOfBystander(story, shrunk).slice(-2)).toEqual([
    'n2 → n1: heartbeat (next 2)',
    'n1: applied 0 → 1',
  ]);
});

describe('a wrong read leads to', () => {
  function linesOfRead(story: Story, value: unknown): string[] {
    count(story, 'term', [1, 2, 3, 4]);
    crowd(story);
    return story.lines({ about: { operations: [get(story, value)] } });
  }

  test('the message that has brought its value, and the permission which that quotes', () => {
    const story = new Story();
    story.answer(story.call(story.timer('n3'), 'n1', 'lease', { key: 'a' }), { token: 1 });
    story.send(story.timer('n2'), 'n1', 'fill', { key: 'a', value: 7, token: 1 });
    expect(linesOfRead(story, 7).slice(0, 2)).toEqual([
      'n3 → n1: lease (key a) → token 1',
      'n2 → n1: fill (key a, value 7, token 1)',
    ]);
  });

  test('the operation that has written its value', () => {
    const story = new Story();
    story.operate('c2', { f: 'put', key: 'a', value: 7 }, (called) => story.timer('c2', called));
    expect(linesOfRead(story, 7)).toContain('c2: put "a" 7');
  });

  test('the write to the store in which its server has looked the value up', () => {
    const story = new Story();
    story.send(story.timer('n2'), 'store', 'save', { key: 'a', value: 7 });
    crowd(story);
    const read = story.operate('c1', { f: 'get', key: 'a', output: 7 }, (called) => {
      const asked = story.call(called, 'n1', 'get', { key: 'a' });
      const loaded = story.answer(story.call(asked, 'store', 'load', { key: 'a' }), { value: 7 });
      story.answer({ ...asked, ...loaded }, { value: 7 });
    });
    expect(story.lines({ about: { operations: [read] } })).toContain('n2 → store: save (key a, value 7)');
  });

  test('the message that should have brought a missing write to its server', () => {
    const story = new Story();
    const put = story.operate('c2', { f: 'put', key: 'a', value: 7 }, (called) => {
      const asked = story.call(called, 'n2', 'put', { key: 'a', value: 7 });
      story.send(story.send(asked, 'n3', 'update'), 'n1', 'update');
      story.answer(asked, null);
    });
    crowd(story);
    expect(story.lines({ about: { operations: [put, get(story, null)] } })).toContain('n3 → n1: update');
  });

  test('that message even if the write is still pending, and another key was written later', () => {
    const story = new Story();
    const put = story.operate('c2', { f: 'put', key: 'a', value: 7 }, (called) =>
      story.send(story.send(story.call(called, 'n2', 'put'), 'n3', 'update'), 'n1', 'update'),
    );
    Object.assign(put, { type: 'info', return: null, returnUs: null });
    const other = story.operate('c3', { f: 'put', key: 'b', value: 8 }, (called) =>
      story.timer('c3', called),
    );
    crowd(story);
    expect(story.lines({ about: { operations: [put, other, get(story, null)] } })).toContain(
      'n3 → n1: update',
    );
  });

  test('the turn that has erased its key', () => {
    const story = new Story();
    story.timer('n1');
    story.expose({ data: { a: 7 } });
    story.send(story.timer('n2'), 'n1', 'sweep');
    story.expose({ data: {} });
    expect(linesOfRead(story, null).slice(0, 2)).toEqual([
      'n2 → n1: sweep',
      'n1: {a 7} was removed from data',
    ]);
  });

  test('the last decision of the machine that has answered it', () => {
    const story = new Story();
    story.send(story.timer('n2'), 'n1', 'promise');
    story.log('elected');
    story.wait(20_000);
    expect(linesOfRead(story, 7).slice(0, 2)).toEqual(['n2 → n1: promise', 'n1: elected']);
  });

  test('the power failure that has lost data, however many crashes have followed it', () => {
    const story = new Story();
    const put = story.operate('c1', { f: 'put', key: 'a', value: 7 }, (called) => story.timer('c1', called));
    for (let crash = 0; crash < 9; crash += 1) {
      story.wait(10_000);
      story.kill('n2', crash === 2 ? { storage: 'lose-unsynced', changesLost: 3 } : {});
      story.boot('n2');
    }
    const lines = story.lines({ about: { operations: [put, get(story, null)] } });
    expect(lines.filter((line) => line.includes('killed'))).toEqual([
      'n2 was killed by a power failure and lost 3 unsynced writes',
    ]);
  });
});

test('a violation that only names a machine leads to the last crash in which that has lost data', () => {
  const story = new Story();
  for (let crash = 0; crash < 9; crash += 1) {
    story.kill('n2', crash === 2 ? { storage: 'wipe' } : {});
    story.boot('n2');
    story.wait(60_000);
  }
  expect(story.lines(shownIn([story.timer('n2')]))).toContain('n2 was killed and lost its disk');
});

test('a check of the final state that only names a machine leads to its last decision', () => {
  const story = new Story();
  story.timer('n1');
  story.log('gave up');
  story.wait(20_000);
  crowd(story);
  expect(story.lines({ about: { hosts: ['n1'], key: 'a' } })).toContain('n1: gave up');
});

test('a wrong final state leads to the last operation and the last change that have written it', () => {
  const story = new Story();
  story.operate('c1', { f: 'put', key: 'a', value: 7 }, (called) => story.timer('c1', called));
  for (const notes of [{}, { a: 7 }]) {
    story.timer('n1');
    story.expose({ notes });
  }
  count(story, 'term', [1, 2, 3, 4, 5]);
  const end = { ...story.timer('n7'), host: 'n1' };
  expect(story.lines(shownIn([end], { 'notes.a': 7 }))).toEqual(['c1: put "a" 7', 'n1: notes.a 7']);
});

describe('a message', () => {
  test('keeps a field that is null, where others of its kind have a value', () => {
    const story = new Story();
    const read = (after: number | null, attempt: number) => {
      const counters = Object.fromEntries(Array.from({ length: 40 }, (_, at) => [`n${at}`, attempt]));
      return story.send(story.timer('n2'), 'n1', 'read', { ...counters, after });
    };
    read(1, 1);
    expect(story.lines(shownIn([read(null, 2)])).at(-1)).toContain('after null');
  });

  test('keeps all of a nested field that fits', () => {
    const story = new Story();
    const accepted = Object.fromEntries(Array.from({ length: 6 }, (_, at) => [`p${at}`, [2200, 'yes']]));
    const promise = story.send(story.timer('n2'), 'n1', 'promise', { ok: true, accepted });
    expect(story.lines(shownIn([promise])).join()).not.toContain('…');
  });

  test('that was lost is linked to its retransmission, even if it has no socket', () => {
    const packet = { packet: 1, sentIn: 0, role: 'send', from: 'n1', to: 'n2', message: 'add' };
    const trace = [
      { ...packet, event: 0, atUs: 0, host: 'n1', type: 'lost', why: 'lost' },
      { ...packet, event: 1, atUs: 200_000, host: 'n2', type: 'deliver' },
    ] as TraceEvent[];
    const [lost, arrived] = new Turns(trace, []).messages;
    expect(lost!.retransmission).toBe(arrived);
  });

  test('has not gone unanswered if its duplicate was answered', () => {
    const story = new Story();
    const sender = story.timer('n2');
    story.answer(story.call(sender, 'n1', 'vote', null, { packet: 99 }), true);
    const [first, copy] = [1, 1].map((packet) => story.call(sender, 'n1', 'vote', null, { packet }));
    story.answer(copy!, true);
    story.wait(1000);
    story.timer('n7');
    expect(story.lines(shownIn([first!])).join()).not.toContain('not answered');
  });

  test('has its large integers printed exactly', () => {
    const story = new Story();
    const put = story.send(story.timer('n2'), 'n1', 'put', { ts: 176722656072114, share: 1 / 3 });
    expect(story.lines(shownIn([put]))).toEqual(['n2 → n1: put (ts 176722656072114, share 0.333)']);
  });

  test('is a duplicate if the network says so, and not because it looks the same', () => {
    const story = new Story();
    const sender = story.timer('n2');
    const arrivals = [1, 2, 1].map((packet) => story.send(sender, 'n1', 'add', null, { packet }));
    expect(story.lines(shownIn(arrivals))).toEqual([
      'n2 → n1: add',
      'n2 → n1: add',
      'n2 → n1: add: a duplicate',
    ]);
  });

  test('is shown without a duplicate that has changed nothing', () => {
    const story = new Story();
    const sender = story.timer('n2');
    const [first] = [1, 1].map((packet) => story.send(sender, 'n1', 'add', null, { packet }));
    story.timer('n7');
    expect(story.lines(shownIn([first!]))).toEqual(['n2 → n1: add']);
  });

  test('with which a client has only looked for the leader makes way for others', () => {
    const story = new Story();
    crowd(story);
    const put = story.operate('c1', { f: 'put', key: 'a', value: 7 }, (called) => {
      const refused = story.answer(
        story.call(called, 'n2', 'put', { value: 7 }),
        'not the leader',
        'refusal',
      );
      story.answer(story.call(refused, 'n1', 'put', { value: 7 }), null);
    });
    expect(story.lines({ about: { operations: [put] } }).join()).not.toContain('not the leader');
  });
});
