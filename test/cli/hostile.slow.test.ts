/** Text from users and from the network never controls the terminal, whichever command prints it. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { Cluster } from './cluster.ts';
import { type Ended, fixture, scenario, workplace } from './skerry.ts';

const place = workplace();
const attack = '\u001b]0;owned\u0007\u001b[31mRED\u009b31m\u202egnorw\n✓ FORGED\r✓ FORGED';

place.write(
  'hostile.yaml',
  scenario(fixture('hostile'), {
    name: JSON.stringify(`a store ${attack}`),
    nodes: '1',
    duration: '4s',
    workload: '{ type: kv, clients: 3, rate: 30, keys: 1, cas: 0, deletes: 0 }',
    faults: '[{ at: 2s, kill: { targets: [n1] }, restartAfter: 100ms }]',
  }),
);
place.write(
  `bad${attack.replaceAll('/', '')}.yaml`,
  `schema: 1\nname: ${JSON.stringify(attack)}\nnodes: x\n`,
);
const event = (process: unknown, f: string, value: unknown, call: number) =>
  JSON.stringify({ process, f, key: `x${attack}`, value, call, return: call + 9 });
const history = [
  event(0, 'put', `old${attack}`, 10),
  event(1, 'put', `new${attack}`, 30),
  event(`name${attack}`, 'get', `old${attack}`, 60),
];
place.write('history.jsonl', `${history.join('\n')}\n`);
place.write('bad.jsonl', `${history.join('\n')}\n{"process":1,${JSON.stringify(attack)}:1}\n`);

/** The colours that skerry itself uses. */
const ownColors = [1, 2, 22, 31, 32, 33, 36, 39].map((code) => `\u001b[${code}m`);

function expectHarmless({ out, error }: Ended): void {
  const text = out + error;
  expect(text).not.toContain('\u001b[31mRED');
  const plain = ownColors.reduce((rest, color) => rest.replaceAll(color, ''), text);
  expect(plain.match(/(?![\n\t])[\p{Cc}\p{Bidi_Control}]/gu)).toBeNull();
  expect(plain.match(/^\W*✓ FORGED/gm)).toBeNull();
}

function colored(...words: string[]): Promise<Ended> {
  vi.stubEnv('FORCE_COLOR', '1');
  vi.stubEnv('NO_COLOR', undefined);
  onTestFinished(() => void vi.unstubAllEnvs());
  return place.skerry(...words);
}

test('a process prints nothing that bypasses its terminal', async () => {
  const words = ['run', 'hostile.yaml', '--seed', '1', '--reporter', 'verbose', '--shrink-events', '100000'];
  const ended = await place.start(words, { FORCE_COLOR: '1' }).ended;
  expect(ended.code).toBeLessThan(64);
  expectHarmless(ended);
});

test.each([
  ['replay', 'hostile.yaml', '--seed', '1', '--log', 'n1'],
  ['run', 'hostile.yaml', '--seed', '1', '--reporter', 'json', '--no-shrink'],
  ['replay', 'hostile.yaml', '--seed', '1', '--until', '1s'],
  ['replay', 'hostile.yaml', '--seed', '1', '--shrink-events', '100000'],
  ['analyze', 'compare', 'hostile.yaml', '--seeds', '1'],
  ['run', '--dry-run', 'hostile.yaml'],
  ['check', 'history.jsonl', '--model', 'kv'],
])('skerry %s %s %s %s %s', async (...words) => {
  const ended = await colored(...words);
  expect(ended.code).toBeLessThan(64);
  expectHarmless(ended);
});

test.each([
  ['run', '.'],
  ['check', 'bad.jsonl', '--model', 'kv'],
  [attack],
  ['run', '--dry-run', '.'],
  ['list', attack],
])('errors: skerry %j %j', async (...words) => {
  const ended = await colored(...words);
  expect(ended.code).toBe(64);
  expectHarmless(ended);
});

test('servers, their states, and clients of them', async () => {
  const cluster = await Cluster.start(place, fixture('hostile'), ['n1']);
  try {
    expectHarmless(await colored('cluster', 'state', cluster.servers));
    expectHarmless(
      await colored(
        'cluster',
        'drive',
        fixture('hostile'),
        '--servers',
        cluster.servers,
        '--operations',
        '20',
      ),
    );
  } finally {
    expectHarmless(await cluster.kill('n1', 'SIGTERM'));
  }
});
