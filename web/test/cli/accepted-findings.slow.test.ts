/** A team adopts skerry: it lists the findings of its service, accepts them, and hears only of new ones. */
import { readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { workplace } from '../../../test/cli/skerry.ts';
import { isRelease } from '../../../test/release.ts';

const { folder, write, skerry, reported } = workplace();
const read = (path: string) => readFileSync(join(folder, path), 'utf8');

/** Each path can be used up once. Those in `racy` wait between the check and the write. */
const writeService = (racy: readonly string[], heading = '') =>
  write(
    'api.mjs',
    `${heading}import { existsSync, promises, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
createServer(async ({ method, url }, response) => {
  const isUsed = ${JSON.stringify(racy)}.includes(url) ? await promises.readFile('/tmp' + url).catch(() => false) : existsSync('/tmp' + url);
  if (isUsed) return response.writeHead(method === 'DELETE' ? 404 : 409).end();
  writeFileSync('/tmp' + url, 'used');
  response.end();
}).listen(80);`,
  );

const standings = ({ groups }: { groups: readonly { state: string; title: string }[] }) =>
  groups.map(({ state, title }) => `${state} ${/\/\w+/.exec(title)}`);
const run = (...words: string[]) => reported('run', '--seeds', isRelease ? '2' : '1', ...words);

beforeAll(() => {
  writeService(['/draft', '/seat', '/coupon']);
  const requests = '{ draft: DELETE /draft, seat: POST /seat, coupon: POST /coupon, gift: POST /gift }';
  write(
    'skerry.yaml',
    `schema: 1\nname: shop\nmachines: { api: ./api.mjs }\nworkload: { model: self, target: 'http://api', requests: ${requests} }`,
  );
});

test('each race is one finding, the harmless one last, in all reporters', async () => {
  const { code, report } = await run(
    ...['json', 'github', 'junit', 'markdown'].flatMap((name) => ['--reporter', `${name}:out.${name}`]),
  );
  expect(code).toBe(1);
  expect(standings(report).toSorted()).toEqual(['new /coupon', 'new /seat', 'warning /draft']);
  expect(standings(report).at(-1)).toBe('warning /draft');
  const annotations = read('out.github').match(/^::\w+ file=api.mjs,line=\d+/gm);
  expect(new Set(annotations)).toEqual(
    new Set(
      ['error', 'warning'].flatMap((level) => [4, 6].map((line) => `::${level} file=api.mjs,line=${line}`)),
    ),
  );
  expect(read('out.junit').match(/<(failure|skipped)/g)).toEqual(['<failure', '<skipped']);
  expect(read('out.junit')).toMatch(/<failure message="[^"]*\(and 1 other finding\)"/);
  expect(read('out.markdown')).toContain('| warning | harmless race condition in DELETE /draft |');
});

test('once they are accepted, other seeds pass, also in shards and after lines have moved', async () => {
  expect(await skerry('keep', 'out.json', '--accept', 'they are old')).toMatchObject({ code: 0 });
  writeService(['/draft', '/seat', '/coupon'], '\n\n');
  for (const shard of [1, 2])
    expect(
      await skerry('run', '--seeds', '3..4', '--shard', `${shard}/2`, '--reporter', `json:${shard}.json`),
    ).toMatchObject({ code: 0 });
  const { code, out } = await skerry('merge', '1.json', '2.json');
  expect({ code, accepted: out.match(/reason: they are old/g)?.length }).toEqual({ code: 0, accepted: 3 });
  expect(out).toMatch(/covered: 4 of 4 writes worked, (\d+) of \1 conflicting pairs collided/);
});

test('a fourth race fails, and --bail goes on until it', async () => {
  writeService(['/draft', '/seat', '/coupon', '/gift']);
  const { code, report } = await run('--bail');
  expect({ code, fresh: standings(report).filter((text) => !text.startsWith('accepted')) }).toEqual({
    code: 1,
    fresh: ['new /gift'],
  });
});

test('a renamed route needs one command, and a renamed program none', async () => {
  const scenario = read('skerry.yaml');
  writeService(['/draft', '/seat', '/voucher']);
  renameSync(join(folder, 'api.mjs'), join(folder, 'server.mjs'));
  write('skerry.yaml', scenario.replace('api.mjs', 'server.mjs').replace('/coupon', '/voucher'));
  const acceptedFindings = read('skerry-accepted.yaml');
  const { code, report } = await run();
  expect({ code, absent: report.absent, first: report.groups[0] }).toMatchObject({
    code: 1,
    absent: undefined,
    first: { state: 'new', renamed: { command: 'skerry keep skerry.yaml --accept renamed' } },
  });
  await skerry('keep', 'skerry.yaml', '--accept', 'renamed');
  expect(read('skerry-accepted.yaml')).toMatch(/\[ POST \/voucher \]\n.*\n +reason: they are old/);
  write('skerry.yaml', scenario);
  write('skerry-accepted.yaml', acceptedFindings);
});

test('an accepted finding that no longer occurs keeps a whole sweep from passing', async () => {
  writeService(['/draft', '/coupon']);
  const stale = {
    code: 2,
    report: {
      sweeps: [
        { reasons: [{ type: 'stale-acceptance', findings: [expect.stringContaining('POST /seat')] }] },
      ],
    },
  };
  expect(await run('--reporter', 'json:out.json')).toMatchObject(stale);
  expect(await reported('merge', 'out.json')).toMatchObject(stale);
  expect(await run('--set', 'warnings=fail', '--reporter', 'json:set.json')).toMatchObject({ code: 0 });
  expect(await reported('merge', 'set.json')).toMatchObject({ code: 0 });
  const { code, out } = await skerry('run', '.', '--route', 'POST /seat');
  expect([code, out.match(/POST \S+(?=.* no longer occurs)/g)]).toEqual([0, ['POST /seat']]);
});

test('a warning only fails if the scenario says so', async () => {
  write('skerry-accepted.yaml', '# Nothing is accepted.\n');
  writeService(['/draft']);
  const warned = await run('--bail');
  expect(warned).toMatchObject({ code: 0, report: { groups: [{ state: 'warning' }] } });
  expect(warned.report.sweeps[0]!.stopped).toBeUndefined();
  expect(await run('--bail', '--set', 'warnings=fail')).toMatchObject({ code: 1 });
});

test('a harmless race that was kept fails its regression test, without any setting', async () => {
  await skerry('keep', 'skerry.yaml', 'draft', '--seed', '1');
  expect(read('regressions/draft.yaml')).not.toContain('warnings:');
  expect(await skerry('run', 'regressions/draft.yaml')).toMatchObject({ code: 1 });
  rmSync(join(folder, 'regressions'), { recursive: true });
});

test('a mistake in skerry-accepted.yaml is reported with its line', async () => {
  write('skerry-accepted.yaml', 'accepted:\n  - finding: x\n    raeson: y\n');
  expect(await skerry('run')).toMatchObject({
    code: 64,
    error: expect.stringContaining('skerry-accepted.yaml:3'),
  });
});

test('an accepted crash that keeps a request from ever succeeding makes the sweep inconclusive', async () => {
  write('skerry-accepted.yaml', '');
  write('skerry.yaml', read('skerry.yaml').replace(/draft: .*coupon, /, 'seat: POST /seat, '));
  write(
    'api.mjs',
    read('api.mjs').replace('  const isUsed', "  if (url === '/gift') throw new Error('no gifts');\n$&"),
  );
  expect(await run('--no-shrink', '--reporter', 'json:out.json')).toMatchObject({ code: 1 });
  await skerry('keep', 'out.json', '--accept', 'nobody wants one');
  expect(await run()).toMatchObject({
    code: 2,
    report: {
      sweeps: [
        {
          reasons: [
            { type: 'web/hidden-by-finding', hidden: [{ of: 'gift', isBlocked: true }] },
            { type: 'never-succeeded', f: 'gift' },
          ],
        },
      ],
    },
  });
});

test('an accepted crash does not hide the other schedules of its requests', async () => {
  write('skerry-accepted.yaml', '');
  write('skerry.yaml', read('skerry.yaml').replace(/requests: \{.*?\}/, 'requests: { add: POST /add }'));
  write(
    'api.mjs',
    `import { promises, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
let starting = 0;
writeFileSync('/tmp/count', '0');
createServer(async (_, response) => {
  if (starting++ > 0) throw new Error('too early');
  await promises.readFile('/tmp/count');
  starting -= 1;
  const count = Number(readFileSync('/tmp/count'));
  await promises.readFile('/tmp/count');
  writeFileSync('/tmp/count', String(count + 1));
  response.end();
}).listen(80);`,
  );
  const first = await run('--no-shrink', '--reporter', 'json:out.json');
  expect(first.report.groups.map(({ title }) => /\/add/.test(title) && /race/.test(title))).toEqual([false]);
  await skerry('keep', 'out.json', '--accept', 'it is rare');
  const merged = await reported('merge', 'out.json');
  expect([merged.code, merged.report.sweeps[0]!.reasons[0]]).toMatchObject([
    2,
    { type: 'web/hidden-by-finding', hidden: [{ of: 'add × add', isBlocked: false }] },
  ]);
  const { code, report } = await run('--no-shrink');
  expect([code, ...report.groups.map(({ state }) => state)]).toEqual([1, 'new', 'accepted']);
});

test('an accepted crash does not stand for another crash of the same request', async () => {
  write('skerry-accepted.yaml', '');
  write(
    'api.mjs',
    `import { promises, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
let [starting, ending] = [0, 0];
writeFileSync('/tmp/count', '0');
function start() {
  if (starting++ > 0) throw new Error('too early');
  if (ending > 0) end();
}
function end() {
  throw new RangeError('too late');
}
createServer(async (_, response) => {
  start();
  await promises.readFile('/tmp/count');
  [starting, ending] = [0, 1];
  await promises.readFile('/tmp/count');
  writeFileSync('/tmp/count', '1');
  ending = 0;
  response.end();
}).listen(80);`,
  );
  const first = await run('--no-shrink', '--bail', '--reporter', 'json:out.json');
  expect(first.report.groups).toHaveLength(1);
  await skerry('keep', 'out.json', '--accept', 'it is rare');
  const { code, report } = await run('--no-shrink');
  expect([code, ...report.groups.map(({ state }) => state)]).toEqual([1, 'new', 'accepted']);
});

test('a GET that only changes what another GET returns is collided like any write', async () => {
  write('skerry-accepted.yaml', '');
  write(
    'skerry.yaml',
    read('skerry.yaml').replace(/requests: \{.*?\}/, 'requests: { hit: GET /hit, show: GET /hits }'),
  );
  write(
    'api.mjs',
    `import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
let hits = 0;
createServer(async ({ url }, response) => {
  if (url === '/hits') return response.end(String(hits));
  const before = hits;
  await sleep(10);
  hits = before + 1;
  response.end();
}).listen(80);`,
  );
  const { code, report } = await run('--no-shrink', '--bail');
  expect([code, report.groups[0]!.title]).toEqual([1, expect.stringContaining('GET /hit')]);
});
