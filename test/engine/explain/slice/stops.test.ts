/** A stall is explained by what has stopped. */
import { describe, expect, test } from 'vitest';
import { diagramOfSteps } from '../../../../reports/diagram.ts';
import { stopsIn } from '../../../../sim/engine/explain/slice/stops.ts';
import { weights } from '../../../../sim/engine/explain/slice/weights.ts';
import { messageReader } from '../../../../sim/sweep/load/message-reader.ts';
import { Story, shownIn } from './story.ts';

const lostInPartition = { type: 'lost', why: 'cut' };
const segment = { isStream: true, ports: [5000, 80], content: 'data' };
const stall = { isMissing: true };

/** Ends a run with so many faults that none is shown without a reason. */
function goOn(story: Story): void {
  for (let crash = 0; crash < 5; crash += 1) {
    story.wait(5000);
    story.kill('n9');
    story.boot('n9');
  }
}

describe('a silent machine', () => {
  const linesOf = (story: Story) => {
    story.wait(5000);
    story.timer('n9');
    return story.lines({ about: {} }, stall);
  };

  test('is shown with its last request, the fault that met it, and what it waits for', () => {
    const story = new Story();
    const heal = story.partition(['n1'], ['n2']);
    story.call(story.timer('n1'), 'n2', 'join', null, lostInPartition);
    heal();
    expect(linesOf(story)).toEqual([
      expect.stringContaining('partitioned'),
      'n1 → n2: join: lost in the partition',
      expect.stringContaining('healed'),
      "n1 had been silent since 0.002s, and still lacked n2's answer to its join",
    ]);
  });

  test('may have ignored what it was sent', () => {
    const story = new Story();
    story.timer('n1');
    story.log('draining');
    story.send(story.timer('c1'), 'n1', 'work');
    expect(linesOf(story)).toContain('n1 had been silent since 0.001s, although it had received 1 message');
  });

  test('is not one whose messages are being held', () => {
    const story = new Story();
    story.call(story.timer('n1'), 'n2', 'join', null, lostInPartition);
    story.wait(3000);
    story.send(story.timer('n1'), 'n2', 'join', null, { type: 'held' });
    expect(linesOf(story).join()).not.toContain('silent');
  });

  test('does not wait for an answer just because a copy of its request was lost', () => {
    const story = new Story();
    const sender = story.timer('n1');
    story.answer(story.call(sender, 'n2', 'join', null, { packet: 99 }), null);
    story.call(sender, 'n2', 'join', null, { packet: 99, ...lostInPartition });
    expect(linesOf(story).join()).not.toContain('still lacked');
  });

  test('is not one that is down, or that nobody has asked', () => {
    const story = new Story();
    story.answer(story.call(story.timer('n1'), 'n2', 'ping'), null);
    story.kill('n1');
    expect(linesOf(story).join()).not.toContain('silent');
  });
});

test('the servers of a stalled system show the state in which they have remained', () => {
  const story = new Story();
  story.timer('n1');
  story.expose({ applied: 0, peers: ['n2'], name: 'one' });
  expect(story.lines({ about: {} }, stall)).toEqual(['n1 still had applied 0']);
});

describe('a stalled system whose machines keep running', () => {
  test('shows the first two distinct requests that got stuck, and what its server still holds', () => {
    const story = new Story();
    for (const locked of [[], ['a', 'b']]) {
      story.timer('n1');
      story.expose({ locked });
    }
    for (const [at, keys] of ['ab', 'ab', 'ba', 'a', 'b', 'a'].entries()) {
      story.askInVain(`c${at}`, 'n1', 'lock', { keys: [...keys] });
      story.wait(100);
    }
    expect(story.lines({ about: {} }, stall)).toEqual(
      expect.arrayContaining([
        'c0 → n1: lock (keys [a, b]): not answered yet',
        'c2 → n1: lock (keys [b, a]): not answered yet',
        'n1 still had locked [a, b]',
      ]),
    );
  });

  test('shows all that its servers keep telling each other, and the last state of each', () => {
    const story = new Story();
    story.timer('n2');
    story.log('voted');
    story.add('fact', { fact: { type: 'state', lastIndex: 4 }, isStanding: true });
    const body = { term: 3, previousIndex: 4, previousTerm: 2, commitIndex: 4, entries: [] };
    for (let round = 0; round < 40; round += 1) {
      story.answer(story.call(story.timer('n1'), 'n2', 'append', body), { ok: true });
      story.answer(story.call(story.timer('n1'), 'n4', 'append', body), { ok: false });
      story.timer('n3');
      story.log(`noise${round}`);
    }
    const text = story.lines({ about: {} }, stall).join('\n');
    expect(text).toContain('n2: state (lastIndex 4)');
    expect(text).toContain('commitIndex 4, entries []) → ok true; 40 times');
    expect(text).toContain('commitIndex 4, entries []) → ok false; 40 times');
  });

  test.each([
    [false, true],
    [true, false],
  ])('has not given up a request if the next one is being held (%s)', (isHeld, hasStopped) => {
    const story = new Story();
    story.call(story.timer('n1'), 'n2', 'join', null, lostInPartition);
    if (isHeld) story.send(story.timer('n1'), 'n2', 'join', null, { type: 'held' });
    story.wait(5000);
    story.send(story.timer('n1'), 'n2', 'ping');
    expect(story.lines({ about: {} }, stall).join().includes('sent no join')).toBe(hasStopped);
  });
});

describe('a request whose connection has broken', () => {
  function linesOf(nextPath: string, isOfEnd = true, firstPath = '/db/changes?since=1'): string[] {
    const story = new Story();
    const ask = (path: string, port: number) => {
      const asked = story.write(story.timer('n1'), 'n2', `GET ${path} HTTP/1.1\r\n\r\n`, 'tcp', {
        isStream: true,
        ports: [port, 80],
      });
      story.write(asked, 'n1', 'HTTP/1.1 200 OK\r\n\r\n', 'tcp', { isStream: true, ports: [80, port] });
    };
    ask(firstPath, 5000);
    const heal = story.partition(['n1'], ['n2']);
    story.write(story.timer('n2'), 'n1', 'rest', 'tcp', {
      isStream: true,
      ports: [80, 5000],
      ...lostInPartition,
    });
    story.turn('n1', 'reset', undefined, { from: 'n1', to: 'n2', ports: [5000, 80], failure: 'timeout' });
    heal();
    goOn(story);
    ask(nextPath, 5001);
    return story.lines({ about: { hosts: ['n3'] } }, { isOfEnd, isClusterOfPrograms: true, messageReader });
  }

  test('is shown with its fault if it is never made again, although other requests succeed', () => {
    expect(linesOf('/db/other')).toEqual([
      expect.stringContaining('/db/changes?since=1'),
      expect.stringContaining('partitioned'),
      expect.stringContaining('lost in the partition'),
      "n1's connection to n2 timed out",
      expect.stringContaining('healed'),
      expect.stringMatching(/^n1 had sent no GET .*\/db\/changes.* to n2 since 0.001s$/),
    ]);
  });

  test('has not stopped if it is made again', () => {
    expect(linesOf('/db/changes?since=2').join()).not.toContain('had sent no');
  });

  test('is the same request if only an id in its path differs', () => {
    expect(linesOf('/db/af3', true, '/db/3fa').join()).not.toContain('had sent no');
    expect(linesOf('/db/v1/other', true, '/db/v1/changes').join()).toContain('had sent no');
  });

  test('explains nothing if the check has not waited for anything', () => {
    expect(linesOf('/db/other', false).join()).not.toContain('had sent no');
  });
});

test('a failed assertion of a worker shows the command that it has not sent since its database crashed', () => {
  const story = new Story();
  const command = (key: string, port: number) => {
    const sent = story.write(story.timer('app'), 'db', '\x01', 'tcp', { isStream: true, ports: [port, 80] });
    story.add('statement', {
      client: 'app',
      connection: port,
      stage: 'done',
      text: `BLPOP ${key}`,
      task: {},
      reads: [`db/${key}`],
      writes: [],
    });
    return sent;
  };
  command('jobs', 5000);
  story.kill('db');
  story.boot('db');
  story.wait(5000);
  command('mails', 5001);
  const lines = story.lines(
    { about: { hosts: ['app'] }, evidence: { type: 'assertion' } },
    { messageReader },
  );
  expect(lines.filter((line) => line.includes('killed'))).toHaveLength(1);
  expect(lines.at(-1)).toBe(
    'app had sent no request for jobs to db since 0.001s; the last one got no answer',
  );
});

test('a worker has not stopped asking its database if it goes on after a command was lost', () => {
  const story = new Story();
  const write = (port: number, more = {}) =>
    story.write(story.timer('app'), 'db', '\x01', 'tcp', { isStream: true, ports: [port, 80], ...more });
  const heal = story.partition(['app'], ['db']);
  write(5000, lostInPartition);
  heal();
  story.wait(5000);
  write(5001);
  story.add('statement', {
    client: 'app',
    connection: 5001,
    stage: 'done',
    text: 'BLPOP jobs',
    task: {},
    reads: ['db/jobs'],
    writes: [],
  });
  const lines = story.lines(
    { about: { hosts: ['app'] }, evidence: { type: 'assertion' } },
    { messageReader },
  );
  expect(lines.join()).not.toContain('had sent no');
});

/** What has stopped five seconds later, when only the `running` machines still log something. */
function stopsOf(story: Story, running: readonly string[], hosts: readonly string[] = []) {
  story.wait(5000);
  for (const host of running) {
    story.timer(host);
    story.log('running');
  }
  return stopsIn(story.read({ about: { hosts } }, stall));
}

describe('a request has not stopped', () => {
  test('if it has always been sent at long intervals', () => {
    const story = new Story();
    for (const fate of [{}, lostInPartition]) {
      story.wait(3000);
      story.call(story.timer('n1'), 'n2', 'renew', null, fate);
    }
    expect(stopsOf(story, ['n1'])).toEqual([]);
  });

  test('if it arrived, and its sender has given up waiting', () => {
    const story = new Story();
    const { request } = story.call(story.timer('n1'), 'n2', 'join');
    story.turn('n1', 'timeout', undefined, { call: request!.call });
    expect(stopsOf(story, ['n1'])).toEqual([]);
  });

  test('if its connection only failed during a later request', () => {
    const story = new Story();
    story.answer(story.call(story.timer('n1'), 'n2', 'login', null, segment), null);
    story.call(story.timer('n1'), 'n2', 'watch', null, { ...segment, ...lostInPartition });
    expect(stopsOf(story, ['n1'])).toMatchObject([{ silence: { message: 'watch' } }]);
  });

  test('if it was lost twice, and then delivered and answered', () => {
    const story = new Story();
    const sender = story.timer('n1');
    const transmit = (fate = {}) => story.call(sender, 'n2', 'join', null, { packet: 99, ...fate });
    transmit(lostInPartition);
    transmit(lostInPartition);
    story.answer(transmit(), null);
    expect(stopsOf(story, ['n1', 'n2'])).toEqual([]);
  });

  test('if another machine has answered the same broadcast', () => {
    const story = new Story();
    const sender = story.timer('n1');
    story.call(sender, 'n2', 'vote', null, lostInPartition);
    story.answer(story.call(sender, 'n3', 'vote'), true);
    expect(stopsOf(story, ['n1', 'n3'])).toEqual([]);
  });

  test.each([
    ['tcp/connect', 0],
    ['tcp/end', 1],
  ])('if a new connection is held, as opposed to a close (%s)', (signal, count) => {
    const story = new Story();
    story.call(story.timer('n1'), 'n2', 'join', null, lostInPartition);
    story.send(story.timer('n1'), 'n2', signal, null, { type: 'held', isStream: true, ports: [80, 80] });
    expect(stopsOf(story, ['n1'])).toHaveLength(count);
  });
});

test('a silence counts from the last packet, even if that is still held', () => {
  const story = new Story();
  story.call(story.timer('n1'), 'n2', 'join', null, lostInPartition);
  story.wait(995);
  story.send(story.timer('n1'), 'n2', 'join', null, { type: 'held' });
  story.wait(10);
  story.timer('n9');
  expect(stopsIn(story.read({ about: {} }, stall))).toEqual([]);
});

test('the stops of named machines come first, and a message that was only sent once comes last', () => {
  const story = new Story();
  story.send(story.timer('n1'), 'n4', 'hello', null, lostInPartition);
  for (const host of ['n2', 'n3']) story.call(story.timer(host), 'n4', 'join', null, lostInPartition);
  expect(stopsOf(story, ['n1', 'n2', 'n3'], ['n3']).map(({ silence }) => silence.host)).toEqual(['n3', 'n2']);
});

test('a silence without a lost message is blamed on the fault during which it began', () => {
  const story = new Story();
  story.partition(['n1'], ['n2']);
  story.timer('n1');
  story.log('waiting');
  expect(stopsOf(story, ['n2'])[0]!.faults).toHaveLength(1);
});

test('a connection that times out is blamed on the fault before it', () => {
  const story = new Story();
  story.call(story.timer('n1'), 'n2', 'watch', null, segment);
  story.partition(['n1'], ['n2']);
  story.turn('n1', 'reset', undefined, { from: 'n1', to: 'n2', ports: [5000, 80], failure: 'timeout' });
  expect(stopsOf(story, ['n1'])[0]!.faults).toHaveLength(1);
});

test('a silent machine shows what started its last turn', () => {
  const story = new Story();
  story.call(story.send(story.timer('c1'), 'n1', 'drain'), 'n2', 'leave', null, lostInPartition);
  goOn(story);
  expect(story.lines({ about: {} }, stall)).toContain('c1 → n1: drain');
});

describe('the final state of a stalled system', () => {
  test('has at most six plain fields and two collections, and gives way to a reported state', () => {
    const story = new Story();
    for (const list of [[], [1]]) {
      story.timer('n1');
      story.expose({ a: 1, b: 1, c: 1, d: 1, e: 1, f: 1, g: 1, x: list, y: list, z: list });
    }
    const statesOf = () => story.lines({ about: {} }, stall).filter((line) => line.includes('still had'));
    expect(statesOf()).toEqual([expect.stringMatching(/f 1$/), expect.stringMatching(/y \[1\]$/)]);
    story.add('fact', { fact: { type: 'state', a: 1 }, isStanding: true });
    expect(statesOf()).toEqual([]);
  });

  test.each(['exposed', 'reported'])(
    'is shown for only a few of 25 servers, including the named one (%s)',
    (way) => {
      const story = new Story();
      for (let applied = 1; applied <= 25; applied += 1) {
        story.timer(`n${applied}`);
        if (way === 'exposed') story.expose({ applied });
        else story.add('fact', { fact: { type: 'state', applied }, isStanding: true });
      }
      const operations = [story.askInVain('c1', 'n1', 'lock', null)];
      const text = story.lines({ about: { hosts: ['n20'], operations } }, stall).join();
      expect(text).toContain('applied 20');
      expect(text).toContain('c1 → n1: lock');
    },
  );

  test.each([
    [{}, { a: 'c1' }, 1],
    [[], [0], 1],
    [{}, { n2: false }, 1],
    [['a'], [], 0],
    [{ a: ['c1'] }, { a: [] }, 0],
  ])('includes a collection that went from %j to %j, unless it is empty', (before, after, count) => {
    const story = new Story();
    for (const locks of [before, after]) {
      story.timer('n1');
      story.expose({ locks });
    }
    expect(story.lines({ about: {} }, stall).filter((line) => line.includes('still had locks'))).toHaveLength(
      count,
    );
  });
});

test('a request is not stuck on a server that has restarted since', () => {
  const story = new Story();
  story.askInVain('c1', 'n1', 'before', null);
  story.kill('n1');
  story.boot('n1');
  story.askInVain('c2', 'n1', 'after', null);
  const distanceOf = story.distances({ about: {} }, stall);
  expect(distanceOf('after')).toBeLessThan(distanceOf('before'));
});

test('a machine that waits for ever shows what next reached it about the same key and transaction', () => {
  const story = new Story();
  story.timer('n1');
  story.expose({ locks: 0 });
  const locked = story.send(story.timer('c1'), 'n1', 'lock', { key: 'a', id: 't2' });
  story.send(story.timer('c2'), 'n1', 'get', { key: 'a', id: 't1' });
  for (const [at, key] of ['b', 'a'].entries()) {
    story.send(story.timer('c2'), 'n1', 'rollback', { key, id: 't1' });
    story.expose({ locks: 1 - at });
  }
  story.send(story.timer('c1'), 'n1', 'commit', { id: 't2' });
  story.timer('n9');
  const violation = shownIn([locked], {}, ['t2']);
  const [waiting, other] = [story.distances(violation, { isOfEnd: true }), story.distances(violation)];
  expect(waiting('rollback (key a')).toBeLessThan(weights.background);
  expect(waiting('rollback (key b')).toBeGreaterThan(weights.background);
  expect(waiting('commit')).toBeLessThan(other('commit'));
});

test('a machine is no longer drawn as cut off once the recovery phase has healed it', () => {
  const story = new Story();
  story.partition(['n1'], ['n2'], ['n3']);
  const recovery = story.turn('', 'recovery', undefined, { core: ['n1', 'n2'], host: undefined });
  const last = story.send(story.timer('n2'), 'n3', 'ping');
  const { spans } = diagramOfSteps(story.record, story.counterexample(shownIn([last]), stall));
  expect(spans).toMatchObject([
    { host: 'n2', untilUs: recovery.atUs },
    { host: 'n3', untilUs: last.atUs },
  ]);
});

test('a stall shows when the recovery phase began', () => {
  const story = new Story();
  story.turn('', 'recovery', undefined, { core: ['n1'], host: undefined });
  story.timer('n1');
  expect(story.lines({ about: {} }, stall).join()).toContain('the recovery phase began');
});

test('a request that was given up before the last success does not explain a stall', () => {
  const story = new Story();
  Object.assign(story.askInVain('c1', 'n1', 'lock', null), { returnUs: 2000 });
  story.operate('c2', { f: 'get' }, (called) => story.timer('c2', called));
  expect(story.lines({ about: {} }, stall)).toEqual([]);
});

test('an idle machine does not explain a wrong final state', () => {
  const story = new Story();
  story.timer('n1');
  story.log('done');
  goOn(story);
  expect(stopsIn(story.read({ about: { hosts: ['n1'] } }, { isOfEnd: true }))).toEqual([]);
});

test('an unanswered request is shown with its retransmission and the closing of its connection', () => {
  const story = new Story();
  const sender = story.timer('n1');
  for (const fate of [lostInPartition, {}])
    story.call(sender, 'n2', 'watch', null, { ...segment, packet: 99, ...fate });
  story.send(story.timer('n2'), 'n1', 'tcp/end', null, { isStream: true, ports: [80, 5000] });
  expect(stopsOf(story, ['n1'])[0]!.messages.map(({ lost, end }) => lost ?? end.message)).toEqual([
    'cut',
    'watch',
    'tcp/end',
  ]);
});

test('a lost request is blamed on the fault that made its link unreliable', () => {
  const story = new Story();
  story.turn('', 'fault', undefined, { fault: { kind: 'packet' }, hosts: ['n2'], host: undefined });
  story.call(story.timer('n1'), 'n2', 'join', null, { type: 'lost', why: 'lost' });
  expect(stopsOf(story, ['n1'])[0]!.faults).toHaveLength(1);
});

test('a machine that has restarted no longer waits for an answer', () => {
  const story = new Story();
  story.call(story.timer('n1'), 'n2', 'join');
  story.kill('n1');
  story.boot('n1');
  expect(stopsOf(story, ['n1'])).toEqual([]);
});
