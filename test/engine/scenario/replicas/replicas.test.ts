/** Which entries are taken for replicas, given their commands and what they do. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { replicasText } from '../../../../reports/words/treatment.ts';
import type { Scenario } from '../../../../sim/engine/index.ts';
import { observedReplicas, systemKindOf } from '../../../../sim/engine/scenario/kind.ts';
import { programSchema } from '../../../../sim/engine/scenario/machines/program.ts';
import type { Machines } from '../../../../sim/engine/scenario/machines/spec.ts';
import { codeOf } from '../../../../sim/engine/scenario/replicas/code.ts';
import { replicaIssues } from '../../../../sim/engine/scenario/replicas/notation.ts';
import {
  type Behaviour,
  findReplicas,
  replicatedMachinesOf,
} from '../../../../sim/engine/scenario/replicas/replicas.ts';

const mapped = <From, To>(record: Record<string, From>, change: (value: From) => To) =>
  Object.fromEntries(Object.entries(record).map(([name, value]) => [name, change(value)]));

const running = (commands: Record<string, string>): Machines =>
  mapped(commands, (run) => programSchema.parse({ run }));
const counted = (run: string, count: number) => programSchema.parse({ run, count });

type Deeds = Record<string, Partial<Behaviour>>;
const behaving = (deeds: Deeds) =>
  mapped(
    deeds,
    (done): Behaviour => ({
      ports: [80],
      callees: [],
      servesClients: false,
      unpromptedTo: [],
      sent: {},
      ...done,
    }),
  );

describe('the code of a command', () => {
  test.each([
    ['./src/node.js', 'sleep 1 && node src/node.js --join a', 'cd src && node -r ./trace.js node.js'],
    ['/usr/bin/python3 node.py alpha', 'ID=2 python3 -u node.py other.py', 'sh -c "exec python3 node.py"'],
    ['etcd --name a', 'mkdir -p /data && etcd --name b --config-file b.yaml'],
    ['go run ./cmd/kv -id a', './cmd/kv'],
    ['npm start', 'npm start -- --replicaof a', 'npm run start b'],
    ['java -cp a.jar:b.jar Server one', 'java -Xmx1g -cp b.jar Server two'],
  ])('is the same for %s and its variants', (...commands) => {
    expect(new Set(commands.map(codeOf)).size).toBe(1);
  });

  test.each([
    ['./service1.js', './service2.js'],
    ['python3 -m orders', 'python3 -m payments'],
    ['cd orders && npm start', 'cd payments && npm start'],
    ['npm start -w orders', 'npm start -w payments'],
    ['cargo run --bin orders', 'cargo run --bin payments'],
    ['./node a', './run a'],
  ])('differs between %s and %s', (one, other) => {
    expect(codeOf(one)).not.toBe(codeOf(other));
  });
});

describe('before any run', () => {
  test('entries that run the same code are replicas, whatever they are called', () => {
    const machines = running({ n1: './proxy.js', n2: './app a', b: './app b', d: './app --join a' });
    expect(findReplicas({ machines })).toEqual([['n2', 'b', 'd']]);
    expect(systemKindOf({ machines }).hasMajority).toBe(true);
  });

  test('so are those among which clients choose', () => {
    const machines = running({ a: 'npm run a', b: 'npm run b', proxy: 'npm run proxy' });
    const workload = { settings: { target: ['http://a:80', 'http://b:80'] } };
    expect(findReplicas({ machines, workload })).toEqual([['a', 'b']]);
  });

  test('and databases that are set up alike', () => {
    const redis = { kind: 'service', service: 'redis', init: [], settings: {} } as const;
    const machines = { red: redis, green: redis, follower: { ...redis, replicaOf: 'red' } };
    expect(findReplicas({ machines })).toEqual([['red', 'green']]);
  });

  test('the key replicas has the last word', () => {
    const machines = { ...running({ a: './app', b: './app', d: './other' }), n: counted('./app', 2) };
    expect(replicatedMachinesOf({ machines, replicas: [['d', 'a']] })).toEqual([
      ['a', 'd'],
      ['n1', 'n2'],
    ]);
    expect(
      systemKindOf({ machines: running({ api: './app api', worker: './app worker' }), replicas: [] })
        .isCluster,
    ).toBe(false);
  });

  test('that key may only name entries, and each only once', () => {
    const issues = replicaIssues([['n', 'n2'], ['n']], { n: counted('./app', 2) });
    expect(issues).toMatchObject([
      { code: 'unknown-host', path: ['replicas', 0, 1] },
      { code: 'duplicate', path: ['replicas', 1, 0] },
    ]);
  });
});

const fromClients = { servesClients: true };

/** What the entries a, b and d of one program do, and which of them are replicas. */
const systems: [title: string, deeds: Deeds, replicas: string[][]][] = [
  [
    'a leader sends heartbeats',
    { a: { ...fromClients, callees: ['b', 'd'], unpromptedTo: ['b', 'd'] }, b: {}, d: {} },
    [['a', 'b', 'd']],
  ],
  [
    'followers pass requests on to a leader that has clients, too',
    { a: fromClients, b: { ...fromClients, callees: ['a'] }, d: { ...fromClients, callees: ['a'] } },
    [['a', 'b', 'd']],
  ],
  [
    'each has a port of its own',
    { a: { ports: [81] }, b: { ports: [82] }, d: { ports: [83] } },
    [['a', 'b', 'd']],
  ],
  ['one has not started yet', { a: {}, b: {}, d: { ports: [] } }, [['a', 'b', 'd']]],
  ['only the leader has a second port', { a: { ports: [80, 90] }, b: {}, d: {} }, [['a', 'b', 'd']]],
  [
    'a coordinator only calls participants for its clients',
    { a: { ...fromClients, callees: ['b', 'd'] }, b: {}, d: {} },
    [['b', 'd']],
  ],
  [
    'a controller hears nothing of what the others tell each other',
    {
      a: {},
      b: { sent: { a: ['heartbeat'], d: ['append'] } },
      d: { sent: { a: ['heartbeat'], b: ['ack'] } },
    },
    [['b', 'd']],
  ],
  [
    'the followers of a leader have asked each other for votes',
    { a: {}, b: { sent: { a: ['vote', 'ack'], d: ['vote'] } }, d: { sent: { a: ['ack'], b: ['grant'] } } },
    [['a', 'b', 'd']],
  ],
  [
    'followers only talk to their primary',
    { a: {}, b: { sent: { a: ['pull'] } }, d: { sent: { a: ['pull'] } } },
    [['a', 'b', 'd']],
  ],
  [
    'only one has talked to the first',
    { a: {}, b: { sent: { a: ['join'], d: ['put'] } }, d: {} },
    [['a', 'b', 'd']],
  ],
  ['a sentinel has another port', { a: { ports: [26] }, b: {}, d: {} }, [['b', 'd']]],
  ['a worker has no port', { a: { ports: [], callees: ['b'] }, b: {}, d: {} }, [['b', 'd']]],
];

describe('a run without faults', () => {
  const machines = running({ a: './app', b: './app', d: './app' });

  test.each(systems)('in which %s', (_, deeds, replicas) => {
    expect(findReplicas({ machines }, behaving(deeds))).toEqual(replicas);
  });

  const different = running({ a: 'npm run a', b: 'npm run b', d: 'npm run d' });

  test('joins different commands that all call each other, but not those that call one', () => {
    const mesh = { a: { callees: ['b', 'd'] }, b: { callees: ['a', 'd'] }, d: { callees: ['a', 'b'] } };
    expect(findReplicas({ machines: different }, behaving(mesh))).toEqual([['a', 'b', 'd']]);
    const star = { ...mesh, b: { callees: ['a'] }, d: { callees: ['a'] } };
    expect(findReplicas({ machines: different }, behaving(star))).toEqual([]);
  });

  test('shows who is behind the targets on localhost', () => {
    const workload = { settings: { target: ['http://localhost:81', 'http://127.0.0.1:82'] } };
    const deeds = { a: { ports: [81] }, b: { ports: [82] }, d: {} };
    expect(findReplicas({ machines: different, workload }, behaving(deeds))).toEqual([['a', 'b']]);
  });

  test('never turns a cluster into a service, whose plans would run differently', () => {
    const scenario = { machines: running({ a: './app', b: './app' }), workload: {} } as Scenario;
    const deeds = behaving({ a: { ...fromClients, callees: ['b'] }, b: {} });
    expect(findReplicas(scenario, deeds)).toEqual([]);
    expect(observedReplicas(scenario, deeds)).toEqual([['a', 'b']]);
  });
});

test('renaming the machines, or changing their arguments, leaves the replicas as they are', async () => {
  const entries = ['a', 'b', 'd'];
  const three = <Value>(each: fc.Arbitrary<Value>) => fc.array(each, { minLength: 3, maxLength: 3 });
  const names = fc.shuffledSubarray(['n1', 'n2', 'n3', 'alpha', 'beta', 'db-1'], {
    minLength: 3,
    maxLength: 3,
  });
  const programs = three(fc.constantFrom('etcd', 'python3 node.py', 'node a.js', 'go run .', 'npm start'));
  const words = three(
    fc.constantFrom('1', '2', 'alpha', '--id=3', 'b.js', 'c.py', './1.conf', '-p 80', 'run'),
  );
  const deeds = fc.option(fc.constantFrom(...systems.map(([, each]) => behaving(each))), { nil: undefined });
  await fc.assert(
    fc.property(programs, deeds, names, words, (commands, behaviours, newNames, newWords) => {
      const rename = (entry: string) => newNames[entries.indexOf(entry)]!;
      const before = running(Object.fromEntries(entries.map((entry, at) => [entry, commands[at]!])));
      const after = running(
        Object.fromEntries(newNames.map((name, at) => [name, `${commands[at]} ${newWords[at]}`])),
      );
      const renamed =
        behaviours &&
        Object.fromEntries(
          Object.entries(behaviours).map(([entry, { callees, unpromptedTo, sent, ...rest }]) => [
            rename(entry),
            {
              ...rest,
              callees: callees.map(rename),
              unpromptedTo: unpromptedTo.map(rename),
              sent: Object.fromEntries(Object.entries(sent).map(([to, kinds]) => [rename(to), kinds])),
            },
          ]),
        );
      expect(findReplicas({ machines: after }, renamed)).toEqual(
        findReplicas({ machines: before }, behaviours).map((set) => set.map(rename)),
      );
    }),
  );
});

test('a pass gives the line that declares the replicas, unless the scenario has left no doubt', () => {
  const text = (scenario: object, replicas: string[][]) => replicasText(scenario as Scenario, [{ replicas }]);
  const machines = running({ a: './a', b: './b' });
  expect(text({ machines }, [['a', 'b']])).toContain('replicas: [[a, b]]');
  expect(text({ machines }, [])).toContain('replicas: [[a, b]]');
  expect(text({ machines, replicas: [] }, [])).toBe('');
  expect(text({ machines: { ...machines, n: counted('./n', 3) } }, [])).toBe('');
});
