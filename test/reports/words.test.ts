import { describe, expect, test } from 'vitest';
import { operationText, stepText } from '../../reports/words/counterexample.ts';
import { decisionTexts } from '../../reports/words/decisions.ts';
import { faultBegan, faultEnded, faultName } from '../../reports/words/faults.ts';
import { plainOperation } from '../../reports/words/plain.ts';
import { valueText } from '../../reports/words/values.ts';
import type { Fault, Operation, TraceEvent } from '../../sim/engine/index.ts';
import { faultKinds } from '../../sim/engine/scenario/index.ts';

const never = [0, 1] as const;
const noDelay = { dist: 'constant', valueUs: 0 } as const;

const faults: readonly (readonly [Fault, readonly string[], string, string])[] = [
  [
    { kind: 'partition', shape: 'groups', groups: [['n1'], ['n2', 'n3']] },
    ['n1', 'n2', 'n3'],
    'the network was partitioned: {n1} | {n2, n3}',
    'the partition {n1} | {n2, n3} healed',
  ],
  [
    { kind: 'partition', shape: 'groups', groups: [['n1'], ['n2']] },
    ['n1', 'n2', 'n3'],
    'the network was partitioned: {n1} | {n2}, except that n3 reached both sides',
    'the partition {n1} | {n2} healed',
  ],
  [
    { kind: 'partition', shape: 'isolate', targets: ['n1'] },
    ['n1'],
    'n1 was isolated from servers, but not from clients',
    'the isolation of n1 ended',
  ],
  [
    { kind: 'partition', shape: 'isolate', targets: ['n1', 'c1'] },
    ['n1', 'c1'],
    'n1 and c1 were isolated from each other and from servers, but not from the remaining clients',
    'the isolation of n1 and c1 ended',
  ],
  [
    { kind: 'partition', shape: 'random' },
    ['n1', 'n2'],
    'a third of the links between servers were cut, chosen at random',
    'the random partition healed',
  ],
  [
    { kind: 'partition', shape: 'halves' },
    ['n1', 'n2'],
    'the network was partitioned',
    'the partition into halves healed',
  ],
  [
    { kind: 'partition', shape: 'ring' },
    ['n1', 'n2', 'n3'],
    'each server heard only the one before it in the ring n1, n2, n3',
    'the ring partition healed',
  ],
  [
    { kind: 'partition', shape: 'ring' },
    ['n1', 'n2', 'n3', 'n4'],
    'each server reached only its neighbors in the ring n1, n2, n3, n4',
    'the ring partition healed',
  ],
  [
    {
      kind: 'packet',
      targets: ['n1'],
      loss: [1, 5],
      duplicate: never,
      delay: { dist: 'exponential', meanUs: 20_000 },
    },
    ['n1'],
    'the links of n1 began to lose 20% of their packets and delay packets by about 20 ms',
    'the links of n1 became reliable again',
  ],
  [
    { kind: 'bandwidth', targets: ['n1', 'n2'], bytesPerSecond: 4000, queueBytes: 1000 },
    ['n1', 'n2'],
    'the links of n1 and n2 were limited to 4000 bytes per second',
    'the links of n1 and n2 had their full bandwidth again',
  ],
  [{ kind: 'pause', targets: ['n1', 'n2'] }, ['n1', 'n2'], 'n1 and n2 were paused', 'n1 and n2 resumed'],
  [
    { kind: 'slow', targets: ['n1'], cost: noDelay },
    ['n1'],
    'the processor of n1 became slow',
    'the processor of n1 became fast again',
  ],
  [
    { kind: 'clock', targets: ['n1'], offsetUs: -5_000_000 },
    ['n1'],
    'the clock of n1 jumped back by 5 s',
    'the clock of n1 was corrected',
  ],
  [
    { kind: 'clock', targets: ['n1', 'n2'], driftPpm: 200 },
    ['n1', 'n2'],
    'the clocks of n1 and n2 ran 200 ppm too fast',
    'the clocks of n1 and n2 were corrected',
  ],
  [
    { kind: 'clock', targets: ['n1'], freeze: true },
    ['n1'],
    'the clock of n1 stopped',
    'the clock of n1 was corrected',
  ],
  [
    { kind: 'disk', targets: ['n1'], shape: 'lie' },
    ['n1'],
    'the disk of n1 began to ignore syncs',
    'the disk of n1 worked again',
  ],
  [
    { kind: 'byzantine', targets: ['n1'], deceived: ['n2', 'c1'] },
    ['n1'],
    'n1 began to send conflicting messages to n2 and c1',
    'n1 sent the same messages to all again',
  ],
  [
    { kind: 'hold', targets: ['n1'], release: 'in-order' },
    ['n1'],
    'packets from and to n1 were held back',
    'the packets held back for n1 were released',
  ],
  [{ kind: 'kill', targets: ['n1'], storage: 'keep' }, ['n1'], 'n1 was killed', 'n1 restarted'],
  [
    { kind: 'restart', targets: ['n1'], how: 'crash', down: noDelay, gap: noDelay, cycles: 3 },
    ['n1'],
    'n1 began to crash and restart, 3 times',
    'the restarts of n1 ended',
  ],
  [
    { kind: 'kill', targets: ['n1'], storage: 'keep', afterEffects: [3] },
    ['n1'],
    'n1 was about to be killed',
    'n1 restarted',
  ],
  [
    { kind: 'chore', name: 'snapshot', targets: ['n1'] },
    ['n1'],
    'the operator asked for snapshot on n1',
    'the snapshot on n1 was over',
  ],
  [
    { kind: 'client', action: 'cancel', targets: ['c1'] },
    ['c1'],
    'c1 cancelled its call',
    'the cancelled call of c1 was over',
  ],
  [
    { kind: 'dns', targets: ['n1', 'n2'], odds: [1, 2] },
    ['n1', 'n2'],
    'n1 and n2 could not resolve some names',
    'n1 and n2 could resolve all names again',
  ],
  [
    { kind: 'members', change: 'add', servers: ['n4'] },
    ['n4'],
    'the operator was asked to add n4',
    'the operator stopped changing the members',
  ],
];

test.each(faults)('%j', (fault, hosts, began, ended) => {
  const facts = { label: 'fault 1', fault, hosts };
  expect([faultBegan(facts), faultEnded(facts)]).toEqual([began, ended]);
  expect(faultName({ fault, atUs: 5_100_000 })).toMatch(/^the \S.* at 5\.1 s$/);
});

test('a fault for one packet does not claim that the packet came at its time', () => {
  const [packets] = faults.find(([{ kind }]) => kind === 'packet')!;
  const fault = { ...packets, once: true } as typeof packets;
  expect(faultName({ fault, atUs: 16_000_000 })).toMatch(/ after 16 s$/);
});

test('every kind of fault has a description', () => {
  expect(new Set(faults.map(([{ kind }]) => kind))).toEqual(new Set(faultKinds));
});

test.each<[unknown, string]>([
  ['a\nb', '"a\\nb"'],
  ['x'.repeat(2000), `"${'x'.repeat(60)}"… (2,000 characters)`],
  [null, 'null'],
  [undefined, 'undefined'],
  [12n, '12n'],
  [{ id: 4, 'a b': [] }, '{ id: 4, "a b": [] }'],
  [new Map([['a', { b: 1 }]]), '{ a: { b: 1 } }'],
  [new Uint8Array([1, 127, 255]), '3 bytes (01 7f ff)'],
  [Array.from({ length: 100 }, (_, index) => index), '[0, 1, 2, 3, 4, 5, 6, 7, … 92 more]'],
  [new Error('no'), 'Error: no'],
  [[[{ log: [[7, 'a']] }]], '[[{ log: [[7, "a"]] }]]'],
])('the value %o', (value, text) => {
  expect(valueText(value)).toBe(text);
});

describe('steps of a counterexample', () => {
  const position = { seq: 0, event: 0, cause: -1, atUs: 0 };

  test.each<[TraceEvent & { type: 'kill' | 'boot' | 'halt' | 'log' }, string]>([
    [
      { ...position, type: 'kill', host: 'n1', incarnation: 1, storage: 'lose-unsynced', changesLost: 1 },
      'n1 was killed by a power failure and lost 1 unsynced write',
    ],
    [
      { ...position, type: 'kill', host: 'n1', incarnation: 1, storage: 'keep', changesLost: 0 },
      'n1 was killed',
    ],
    [
      {
        ...{ ...position, type: 'kill', host: 'n1', incarnation: 1, storage: 'torn', changesLost: 3 },
        namesLost: [{ kind: 'create', name: 'index' }],
        writesLost: [{ file: 'log', count: 2 }],
      },
      'n1 was killed by a power failure, lost the unsynced creation of index and lost 2 sectors of its unsynced writes to log',
    ],
    [
      {
        ...{ ...position, type: 'kill', host: 'n1', incarnation: 1, storage: 'lose-all', changesLost: 1 },
        writesLost: [{ file: '/data/log', count: 1, writtenAs: '/data/log.tmp' }],
      },
      'n1 was killed by a power failure and lost 1 unsynced write to /data/log (log.tmp was renamed to log before it was synced)',
    ],
    [
      { ...position, type: 'kill', host: 'n1', incarnation: 1, storage: 'wipe', changesLost: 0 },
      'n1 was killed and lost its disk',
    ],
    [{ ...position, type: 'boot', host: 'n1', incarnation: 2 }, 'n1 restarted'],
    [
      {
        ...position,
        type: 'boot',
        host: 'n1',
        incarnation: 2,
        reboot: { dropped: ['log'], inMemory: ['/run/pid'] },
      },
      'n1 rebooted, losing the writes to log whose sync had failed and /run/pid (kept only in memory, on tmpfs)',
    ],
    [
      { ...position, type: 'halt', host: 'n1', incarnation: 2, code: 'io' },
      'n1 exited because of a disk error (io)',
    ],
    [
      { ...position, type: 'log', host: 'n1', name: 'leader elected', fields: { term: 3, votes: ['n2'] } },
      'n1: leader elected (term 3, votes ["n2"])',
    ],
    [{ ...position, type: 'log', host: 'n1', name: 'stdout', fields: { size: 3 } }, 'n1: stdout (size 3)'],
    [
      {
        ...position,
        type: 'log',
        host: 'api',
        name: 'http/request',
        fields: { method: 'GET', url: '/a', status: 200 },
      },
      'api: GET /a → 200',
    ],
    [
      { ...position, type: 'log', host: 'api', name: 'stdout', fields: { line: 'ready' } },
      'api: stdout: ready',
    ],
    [
      { ...position, type: 'log', host: 'api', name: 'rename', fields: { path: '/new', dest: '/old' } },
      'api: rename /new → /old',
    ],
  ])('%j', (event, text) => {
    expect(stepText({ type: 'event', atUs: 0, event })).toBe(text);
  });

  test('a kill says when the host was back', () => {
    const facts = { host: 'n1', incarnation: 1, storage: 'lose-unsynced', changesLost: 2 } as const;
    const kill = { ...position, type: 'kill', ...facts } as const;
    const boot = { ...position, atUs: 100_200, type: 'boot', host: 'n1', incarnation: 2 } as const;
    expect(stepText({ type: 'event', atUs: 0, event: kill, boot })).toBe(
      'n1 was killed by a power failure, lost 2 unsynced writes and restarted 100 ms later',
    );
  });

  test('the recovery phase names the machines that were not healed', () => {
    const event = { ...position, type: 'recovery', core: ['n1'] } as const;
    const unhealed = [
      { host: 'n2', is: 'down' },
      { host: 'n3', is: 'partitioned' },
      { host: 'n4', is: 'up' },
      { host: 'n5', is: 'unable to start' },
    ] as const;
    expect(stepText({ type: 'recovery', atUs: 0, event, unhealed })).toBe(
      'the recovery phase began: n2 stayed down, n3 stayed partitioned, n5 was unable to start',
    );
  });

  test('a packet', () => {
    const event = {
      ...position,
      type: 'lost',
      host: 'c3',
      role: 'call',
      message: 'expire',
      packet: 0,
      sentIn: 0,
      from: 'c3',
      to: 'n1',
      why: 'lost',
      body: { key: 'a' },
    } as const;
    expect(stepText({ type: 'packet', atUs: 0, event, underWayUs: 0 })).toBe(
      'the expire message (key "a") from c3 to n1 was lost',
    );
  });

  test.each<[Partial<Operation>, string]>([
    [{ type: 'ok', output: 7, returnUs: 2 }, 'c1: get "a" → 7 (called at 0.500 s)'],
    [{ type: 'fail', returnUs: 2 }, 'c1: get "a" (called at 0.500 s, refused)'],
    [{ type: 'info', returnUs: 2 }, 'c1: get "a" (outcome unknown)'],
    [{ type: 'info', returnUs: null }, 'c1: get "a" (still running)'],
    [
      { f: 'put', type: 'info', return: null, returnUs: 2, answer: { kind: 'success', label: '204' } },
      'c1: put "a" → status 204 (the failure does not depend on this answer)',
    ],
  ])('an operation: %j', (overrides, text) => {
    const operation = {
      process: 1,
      client: 'c1',
      f: 'get',
      key: 'a',
      call: 1,
      return: 2,
      callUs: 500_000,
      ...overrides,
    };
    expect(operationText(operation as Operation)).toBe(text);
  });
});

test('decisions', () => {
  const packet = { type: 'packet', from: 'n1', to: 'n2', message: 'vote', ordinal: 2, value: 9 } as const;
  expect(
    decisionTexts([
      {
        type: 'fault',
        line: {
          atUs: 2_000_000,
          fault: { kind: 'kill', targets: ['n1'], storage: 'keep', restartAfterUs: 300_000 },
        },
      },
      { type: 'operation', operation: { client: 'c1', atUs: 500_000, f: 'put', key: 'a', value: 1 } },
      { ...packet, aspect: 'loss', fault: 'nemesis 4' },
      { ...packet, aspect: 'delay', delayUs: 2000 },
      { type: 'draw', label: 'n2 election timeout', ordinal: 1, value: 187_213 },
    ]),
  ).toEqual([
    'the kill of n1 at 2 s, disk: keep, restart after 300 ms',
    'c1 put "a" 1 at 0.5 s',
    'vote message 3 from n1 to n2: lost (nemesis 4)',
    'vote message 3 from n1 to n2: took 2 ms',
    'n2 election timeout, random choice 2: 187213',
  ]);
  const draw = (ordinal: number) => ({ type: 'draw', label: 'x', ordinal, value: 1 }) as const;
  expect(decisionTexts(Array.from({ length: 23 }, (_, index) => draw(index))).at(-1)).toBe(
    'and 3 more random choices',
  );
});

test('operations in plain words; those of unknown workloads stay as they are', () => {
  const base = { process: 1, client: 'c1', type: 'ok', call: 1, return: 2 } as const;
  const texts = [
    { ...base, f: 'get', key: 'a', output: null },
    { ...base, f: 'cas', key: 'a', value: [null, 7], output: false },
    { ...base, f: 'put', key: 'a', value: 7, type: 'info' as const },
    { ...base, f: 'put', key: 'a', value: 7, type: 'info' as const, return: null },
    {
      ...base,
      f: 'put',
      key: 'a',
      value: 7,
      type: 'info' as const,
      answer: { kind: 'unavailable' as const, label: '503' },
    },
    { ...base, f: 'transfer', value: ['p1/1', 'p2/1', 40], type: 'fail' as const },
    { ...base, f: 'transfer', value: { amount: 40 } },
    { ...base, f: 'get', output: 1 },
  ].map(plainOperation);
  expect(texts).toEqual([
    'c1 read "a" and got null',
    'c1 did not change "a" from null to 7: it had another value',
    'c1 tried to write 7 to "a", but got no answer',
    'c1 asked to write 7 to "a", and was still waiting when the run ended',
    'c1 tried to write 7 to "a", but got the answer 503',
    'c1 tried to transfer 40 from p1/1 to p2/1, but was refused',
    'c1: transfer { amount: 40 }',
    'c1: get → 1',
  ]);
});
