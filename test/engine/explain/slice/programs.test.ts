/** The slice of a cluster of ordinary programs, whose messages are only bytes. */
import { expect, test } from 'vitest';
import { messageReader } from '../../../../sim/sweep/load/message-reader.ts';
import { Story, shownIn, type Turn } from './story.ts';

const options = { isClusterOfPrograms: true, messageReader };

const linesOf = (story: Story, last: Turn, more = {}) =>
  story.lines(shownIn([last]), { ...options, ...more });

test('a broadcast that Node sends in several events is one step, with all of its votes', () => {
  const story = new Story();
  const campaign = story.timer('n1');
  const sends = ['n2', 'n3'].map((to) => ({ to, turn: story.soon(campaign) }));
  const asked = sends.map(({ to, turn }) => story.write(turn, to, { type: 'vote', from: 'n1', to, term: 2 }));
  story.write(story.soon(asked[0]!), 'n1', { type: 'denied', term: 3 });
  const elected = story.write(story.soon(asked[1]!), 'n1', { type: 'granted', term: 2 });
  story.log('elected');
  expect(linesOf(story, elected)).toEqual([
    'n1 → n2, n3: vote (term 2) → n2: denied (term 3); n3: granted',
    'n1: elected',
  ]);
});

test('the texts that a sender repeats in every message make way for those that change', () => {
  const story = new Story();
  const labels = ['Address', 'Name', 'Leader', 'Process', 'Zone', 'Rack', 'Disk', 'Key'];
  const append = (from: string, Index: number) =>
    story.write(story.timer(from), 'n3', {
      ...Object.fromEntries(labels.map((label) => [label, `${label}-of-${from}`])),
      Entries: [{ Index }],
      Commit: Index - 1,
    });
  const appends = ['n1', 'n2'].flatMap((from) => [1, 2, 3].map((index) => append(from, index)));
  expect(linesOf(story, appends.at(-1)!).at(-1)).toMatch(/Entries.*Index 3.*Commit 2/);
});

test('an answer that comes much later is found by the identifier that it shares with its request', () => {
  const story = new Story();
  story.write(story.timer('n1'), 'n2', { type: 'lock', id: 'r-17', body: { key: 'a' } });
  story.wait(500);
  const granted = story.write(story.timer('n2'), 'n1', {
    type: 'lock-reply',
    id: 'r-17',
    body: { token: 4 },
  });
  expect(linesOf(story, granted)).toEqual(['n1 → n2: lock (key a) → token 4']);
});

test('an identifier that goes to several machines is not that of a call, and stays', () => {
  const story = new Story();
  const asking = story.timer('n1');
  const [first, second] = ['n2', 'n3'].map((to) => story.write(asking, to, { type: 'prepare', id: 't1' }));
  story.write(first!, 'n1', { type: 'yes', id: 't1' });
  expect(linesOf(story, story.write(second!, 'n1', { type: 'no', id: 't1' }))).toEqual([
    'n1 → n2, n3: prepare (id t1) → n2: yes; n3: no',
  ]);
});

test('requests that cross do not answer each other', () => {
  const story = new Story();
  const [first, second] = [story.timer('n1'), story.timer('n2')];
  const arrivals = [
    story.write(first, 'n2', { type: 'vote', id: 1 }),
    story.write(second, 'n1', { type: 'vote', id: 1 }),
  ];
  expect(story.lines(shownIn(arrivals), options)).toEqual(['n1 → n2: vote (id 1)', 'n2 → n1: vote (id 1)']);
});

test('a lost segment is shown with its arrival, if TCP has sent it again', () => {
  const story = new Story();
  for (let round = 0; round < 40; round += 1) story.write(story.timer('n8'), 'n9', { type: 'release' });
  const release = story.operate('c1', { f: 'release' }, (called) => {
    const segment = { isStream: true, sequence: 0, packet: 999 };
    story.write(called, 'n1', { type: 'release' }, 'tcp', {
      ...segment,
      type: 'lost',
      why: 'cut',
      host: 'c1',
    });
    story.timer('c1', called);
  });
  story.wait(2000);
  story.write({ ...story.timer('n7'), host: 'c1' }, 'n1', { type: 'release' }, 'tcp', {
    isStream: true,
    sequence: 0,
    packet: 999,
  });
  const lines = story.lines({ about: { operations: [{ ...release, type: 'info' }] } }, options);
  expect(lines.filter((line) => line.startsWith('c1 → n1: release'))).toHaveLength(2);
});

test('a segment that has overtaken another arrives after it', () => {
  const story = new Story();
  const asking = story.timer('n1');
  story.write(asking, 'n2', '{"term":2}', 'tcp', { isStream: true, sequence: 1 });
  const head = 'POST /votes HTTP/1.1\r\ncontent-length: 10\r\n\r\n';
  const asked = story.write(asking, 'n2', head, 'tcp', { isStream: true, sequence: 0 });
  expect(linesOf(story, asked)).toEqual(['n1 → n2: POST /votes (term 2)']);
});

test('the later chunks of a streamed response do not delay its beginning', () => {
  const story = new Story();
  const asked = story.write(story.timer('n1'), 'n2', 'GET /watch HTTP/1.1\r\n\r\n', 'tcp');
  const head = 'HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n9\r\n{"rev":1}\r\n';
  const told = story.write(asked, 'n1', head, 'tcp');
  story.wait(5000);
  story.write(story.timer('n2'), 'n1', '9\r\n{"rev":2}\r\n', 'tcp');
  expect(linesOf(story, told)[0]).toBe('n1 → n2: GET /watch → rev 1');
});

test('an address is not shortened, since a password in it could no longer be masked', () => {
  const story = new Story();
  const url = 'postgres://app:hunter2hunter2@db.internal/x';
  expect(linesOf(story, story.write(story.timer('n1'), 'n2', { type: 'join', url }))[0]).toContain(url);
});

test('a forwarded request is not answered by the broadcast that it causes', () => {
  const story = new Story();
  const forwarded = story.write(story.timer('n1'), 'n2', { type: 'forward' });
  story.write(forwarded, 'n3', { type: 'append' });
  expect(linesOf(story, story.write(forwarded, 'n1', { type: 'append' }))).toEqual([
    'n1 → n2: forward',
    'n2 → n1, n3: append',
  ]);
});

test('an HTTP request in two segments is one message, and its handshake is left out', () => {
  const story = new Story();
  const asking = story.timer('n1');
  const knocked = story.signal(asking, 'n2', 'connect');
  const connected = story.signal(knocked, 'n1', 'accept');
  story.write(connected, 'n2', 'POST /votes HTTP/1.1\r\ncontent-length: 10\r\n\r\n', 'tcp');
  const asked = story.write(connected, 'n2', '{"term":2}', 'tcp');
  const refused = story.write(asked, 'n1', 'HTTP/1.1 409 Conflict\r\ncontent-length: 4\r\n\r\nlate', 'tcp');
  expect(linesOf(story, refused)).toEqual(['n1 → n2: POST /votes (term 2) → refused (409 Conflict late)']);
});

test('a closed connection is shown where it is a cause, and not otherwise', () => {
  const story = new Story();
  story.signal(story.timer('n3'), 'n1', 'end');
  const closed = story.signal(story.timer('n1'), 'n2', 'end');
  story.log('released');
  expect(linesOf(story, closed)).toEqual(['n1 → n2: close the connection', 'n2: released']);
});

test('a message for a paused program arrives when the program reads it', () => {
  const story = new Story();
  story.turn('n2', 'pause');
  story.write(story.timer('n1'), 'n2', { type: 'commit' });
  story.wait(900);
  const resumed = story.turn('n2', 'resume');
  const read = story.soon(resumed, 'socket', 0);
  story.log('committed');
  const [step] = story.counterexample(shownIn([read]), options).steps;
  expect(step).toMatchObject({ type: 'exchange', atUs: read.atUs, requests: [{ message: 'udp/commit' }] });
});

const post = (path: string, length = 0, headers = '') =>
  `POST ${path} HTTP/1.1\r\n${headers}content-length: ${length}\r\n\r\n`;
const ok = (json: string) => `HTTP/1.1 200 OK\r\ncontent-length: ${json.length}\r\n\r\n${json}`;

test('a response to pipelined requests is not taken for the answer to the wrong one', () => {
  const story = new Story();
  const asking = story.timer('n1');
  story.write(asking, 'n2', post('/first'), 'tcp');
  const asked = story.write(asking, 'n2', post('/second'), 'tcp');
  const told = story.write(asked, 'n1', ok('{"rev":1}') + ok('{"rev":2}'), 'tcp');
  const third = story.write(told, 'n2', post('/third'), 'tcp');
  const lines = linesOf(story, story.write(third, 'n1', ok('{"rev":3}'), 'tcp'));
  expect(lines).toContain('n1 → n2: POST /second');
  expect(lines.slice(-2)).toEqual(['n1 → n2: POST /third', 'n2 → n1: response (rev 3)']);
});

test('requests that follow each other on one connection each get their own response', () => {
  const story = new Story();
  const first = story.write(story.timer('n1'), 'n2', post('/first'), 'tcp');
  const second = story.write(story.write(first, 'n1', ok('{"rev":1}'), 'tcp'), 'n2', post('/second'), 'tcp');
  expect(linesOf(story, story.write(second, 'n1', ok('{"rev":2}'), 'tcp'))).toEqual([
    'n1 → n2: POST /first → rev 1',
    'n1 → n2: POST /second → rev 2',
  ]);
});

test.each([0, 50])(
  '100 Continue is no answer, and the body that follows it after %i ms belongs to the request',
  (ms) => {
    const story = new Story();
    const asked = story.write(story.timer('n1'), 'n2', post('/votes', 10, 'expect: 100-continue\r\n'), 'tcp');
    const invited = story.write(asked, 'n1', 'HTTP/1.1 100 Continue\r\n\r\n', 'tcp');
    story.wait(ms);
    const sent = story.write(invited, 'n2', '{"term":2}', 'tcp');
    const lines = linesOf(story, story.write(sent, 'n1', ok('{"vote":true}'), 'tcp'));
    expect(lines.filter((line) => line.startsWith('n1'))).toEqual([
      expect.stringContaining('POST /votes (term 2)'),
    ]);
    expect(lines.join()).not.toContain('→ code 100');
    expect(lines.at(-1)).toContain('vote true');
  },
);

test('the segments of a request that wait for a paused program are one message, however far apart they came', () => {
  const story = new Story();
  story.turn('n2', 'pause');
  const asking = story.timer('n1');
  story.write(asking, 'n2', post('/votes', 10), 'tcp', { isStream: true, sequence: 0 });
  story.wait(300);
  story.write(asking, 'n2', '{"term":2}', 'tcp', { isStream: true, sequence: 1 });
  story.wait(600);
  const read = story.soon(story.turn('n2', 'resume'), 'socket', 0);
  const { steps } = story.counterexample(shownIn([read]), options);
  expect(steps.filter(({ type }) => type === 'exchange')).toMatchObject([
    { atUs: read.atUs, requests: [{ message: 'tcp/POST /votes', gist: { term: 2 } }] },
  ]);
});

test('after a pause, each connection is read in a turn of its own', () => {
  const story = new Story();
  story.turn('n2', 'pause');
  for (const from of ['n1', 'n3'])
    story.write(story.timer(from), 'n2', post(`/from${from}`), 'tcp', { isStream: true, sequence: 0 });
  story.wait(600);
  const resumed = story.turn('n2', 'resume');
  const reads = [story.soon(resumed, 'socket', 0), story.soon(resumed, 'socket', 0)];
  const { steps } = story.counterexample(shownIn(reads), options);
  expect(steps.filter(({ type }) => type === 'exchange')).toMatchObject([
    { event: reads[0]!.event, requests: [{ from: 'n1' }] },
    { event: reads[1]!.event, requests: [{ from: 'n3' }] },
  ]);
});

test('fields that a serialiser has filled with defaults are left out', () => {
  const story = new Story();
  const blank = { term: 0, index: 0, entries: [], reject: false };
  const first = story.write(story.timer('n1'), 'n2', { type: 5, ...blank, term: 1 });
  const second = story.write(first, 'n3', { type: 3, ...blank, index: 7 });
  expect(linesOf(story, story.write(second, 'n4', { type: 4, ...blank, reject: true }))).toEqual([
    'n1 → n2: type 5 (term 1)',
    'n2 → n3: type 3 (index 7)',
    'n3 → n4: type 4 (reject true)',
  ]);
});

test('an operation that has called a function leads to what that function has sent', () => {
  const story = new Story();
  for (let round = 0; round < 40; round += 1) story.write(story.timer('n8'), 'n9', { type: 'append' });
  const put = story.operate('c1', { f: 'put' }, (called) => {
    const stored = story.write(story.turn('n1', 'timer', called), 'n2', { type: 'append', index: 3 });
    story.turn('c1', 'timer', story.write(stored, 'n1', { type: 'appended' }));
  });
  expect(story.lines({ about: { operations: [put] } }, options)).toEqual([
    'n1 → n2: append (index 3) → appended',
    'c1: put',
  ]);
});

test.each([
  [false, []],
  [true, ['n1: mkdir /lock']],
])('calls of the file system are only shown if the disk is shared (%s)', (sharesDisk, lines) => {
  const story = new Story();
  story.write(story.timer('n8'), 'n9', 'hello');
  const locked = story.timer('n1');
  story.log('mkdir', { path: '/lock' });
  expect(linesOf(story, locked, { sharesDisk }).filter((line) => line.startsWith('n1'))).toEqual(lines);
});

test('a printed line counts if its words name what the violation is about', () => {
  const story = new Story();
  for (const id of ['t1', 't2', ...Array.from({ length: 60 }, (_, at) => `u${at}`)]) {
    story.timer('n2');
    story.log('stdout', { line: `voted yes for ${id}` });
  }
  const lines = story.lines(shownIn([story.timer('n2')], {}, ['t2']), options);
  expect(lines).toContain('n2: stdout: voted yes for t2');
  expect(lines).not.toContain('n2: stdout: voted yes for t1');
});

test('a service that keeps making a call in vain shows the error once, although it does not print it', () => {
  const linesAfter = (...statuses: string[]) => {
    const story = new Story();
    for (const status of statuses) {
      const asked = story.write(story.timer('api'), 'mail', 'POST /send HTTP/1.1\r\n\r\n', 'tcp');
      story.write(asked, 'api', `HTTP/1.1 ${status}\r\n\r\n`, 'tcp');
    }
    return story.lines({ about: {} }, { messageReader });
  };
  const denied = Array<string>(4).fill('401 Unauthorized');
  expect(linesAfter(...denied)).toEqual([
    'api → mail: POST /send → refused (401 Unauthorized); 4 times from 0.003s to 0.012s',
  ]);
  expect(linesAfter(...denied, '200 OK')).toEqual([]);
});

test('so does one whose connections are refused', () => {
  const story = new Story();
  for (let attempt = 0; attempt < 3; attempt += 1)
    story.signal(story.signal(story.timer('api'), 'mail', 'connect'), 'api', 'reset');
  expect(story.lines({ about: {} }, { messageReader })).toEqual([
    'api → mail: connect → refused (port 80); 3 times from 0.003s to 0.009s',
  ]);
});

test('a response keeps the value that was read if it has other fields', () => {
  const story = new Story();
  const get = story.operate('c1', { f: 'get', output: null }, (called) => {
    const asked = story.write(called, 'n1', 'GET /kv HTTP/1.1\r\n\r\n', 'tcp');
    story.write(asked, 'c1', 'HTTP/1.1 200 OK\r\n\r\n{"key":"a","value":null}', 'tcp');
  });
  expect(story.lines({ about: { operations: [get] } }, options)[0]).toContain('key a, value null');
});

test('a message that is only its name is not repeated', () => {
  const story = new Story();
  expect(linesOf(story, story.write(story.timer('n1'), 'n2', 'HEARTBEAT\n'))).toEqual(['n1 → n2: HEARTBEAT']);
});

test('the frames of a printed stack trace are left out', () => {
  const story = new Story();
  const failed = story.write(story.timer('n1'), 'n2', 'hello');
  story.log('stderr', { line: 'Error: no vote' });
  story.log('stderr', { line: '    at file:///app/chunk.js:1185:40' });
  const printed = linesOf(story, failed).filter((line) => line.includes('stderr'));
  expect(printed).toEqual(['n2: stderr: Error: no vote']);
});

test('a change of state is shown even if Node has made it in an event of its own', () => {
  const story = new Story();
  const had = story.write(story.timer('n2'), 'n1', 'hello');
  story.expose({ cursors: { a: 1 } });
  const dropped = story.soon(story.timer('n1'));
  story.expose({ cursors: {} });
  story.timer('n9');
  const states = [
    { ...had, value: 1 },
    { ...dropped, value: null },
  ].map(({ host, atUs, value }) => ({ host, sinceUs: atUs, shows: { 'cursors.a': value } }));
  expect(
    story.lines({ about: { hosts: ['n1'] }, evidence: { type: 'states', states } }, options).slice(-2),
  ).toEqual(['n1: cursors.a 1', 'n1: cursors.a null']);
});

test.each([
  [0, false],
  [100, true],
])('a packet to a database is only shown if it is slow (%i ms)', (ms, isShown) => {
  const story = new Story();
  const sender = story.timer('n1');
  story.wait(ms);
  const asked = story.write(sender, 'db', 'PING\n', 'tcp');
  story.add('statement', {
    client: 'n1',
    connection: 1,
    stage: 'done',
    text: 'PING',
    task: {},
    reads: [],
    writes: [],
  });
  expect(story.counterexample(shownIn([asked]), options).steps.some(({ type }) => type === 'exchange')).toBe(
    isShown,
  );
});
