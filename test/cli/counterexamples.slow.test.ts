/** The counterexample of a user's protocol shows the cause of its failure. */
import { expect, test } from 'vitest';
import { fixture, scenario, workplace } from './skerry.ts';

const { write, skerry } = workplace();
const slow = { timeout: 60_000 };

test('machines that disagree have columns, with the answers that made them disagree', slow, async () => {
  write(
    'commit.yaml',
    `schema: 1
name: two participants learn different outcomes
protocol: ${fixture('forgets-decision')}
duration: 3s
recovery: 1s
faults: [{ at: 1s, kill: { targets: [t1], storage: keep }, restartAfter: 100ms }]
checks: [{ agrees: decided }]
`,
  );
  const { out } = await skerry('replay', 'commit.yaml', '--seed', '1');
  expect(out).toMatch(/^ +t1 +p1 +p2$/m);
  expect(out).toMatch(
    /outcome → decision commit.*p1: decided null → commit.*t1 was killed.*outcome → decision abort.*p2: decided null → abort/s,
  );
  expect(out.match(/ping.*/g)).toEqual([expect.stringMatching(/^ping ×\d+/)]);
});

test('a failure that needs skew says how the clocks differed, and so does its replay', slow, async () => {
  const workload = '{ type: kv, cas: 0, deletes: 0, clients: 2, keys: 1 }';
  write(
    'skew.yaml',
    scenario(fixture('last-write-wins'), {
      nodes: '1',
      duration: '2s',
      clocks: '{ skew: 100ms }',
      faults: '[]',
      workload,
    }),
  );
  const sentence = /c\d's clock was \d+ ms behind c\d's/;
  const { out } = await skerry('run', 'skew.yaml', '--seed', '1');
  expect(out).toMatch(sentence);
  expect((await skerry('replay', /skerry replay (\S+\.json)/.exec(out)![1]!)).out).toMatch(sentence);
});

test('steps name the lines of their calls, handlers and log events', slow, async () => {
  write(
    'loud.ts',
    `import { storeWith } from ${JSON.stringify(fixture('store'))};
export const protocol = storeWith({ onGet: (host) => host.log('asked') });`,
  );
  const script = '[{ client: c1, at: 1s, f: put, key: a, value: 1 }, { client: c1, at: 3s, f: get, key: a }]';
  write(
    'forgets.yaml',
    scenario('./loud.ts', {
      duration: '4s',
      faults: '[{ at: 2s, for: 10ms, kill: { targets: [n1] } }]',
      workload: `{ type: kv, script: ${script} }`,
    }),
  );
  const { out } = await skerry('run', 'forgets.yaml', '--seed', '1', '--no-shrink');
  expect(out).toMatch(/c1 → n1: get.* \[store.ts:\d+, \d+\]\n.*n1: asked \[loud.ts:2\]/);
});

test('a message that arrives as in no passing run is marked, also in a replay', slow, async () => {
  write(
    'copies.ts',
    `const server = (host) => {
  let version = 0;
  host.on('copy', (copy) => void (version = copy.version));
  host.expose(() => ({ version }));
  const send = (version) => host.send('n2', 'copy', { version });
  for (let at = 1; host.id === 'n1' && at <= 30; at += 1) host.clock.after(20 * at, () => send(at));
  if (host.id === 'n1' && host.random.below(20, 'bug') === 0) host.clock.after(50, () => send(-1));
};
export const protocol = { name: 'copies', about: 'Copies.', options: {}, roles: { node: { prefix: 'n', count: 2, program: () => server } }, clients: {} };`,
  );
  write(
    'copies.yaml',
    'protocol: ./copies.ts\nduration: 1s\nfaults: []\nchecks: [{ never-decreases: version }]',
  );
  const marked = /^▶ .*copy \(version -1\).*copies.ts:5.*^▶ .*passing runs/ms;
  const { out } = await skerry('run', 'copies.yaml', '--seeds', '60');
  expect(out).toMatch(marked);
  expect((await skerry('replay', /skerry replay (\S+\.json)/.exec(out)![1]!)).out).toMatch(
    /^▶ .*version -1/m,
  );
});
