/** The questions of `skerry init`, in a real pseudo-terminal. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { projectsIn, twoScripts } from './cluster-projects.ts';
import { main, workplace } from './skerry.ts';

const place = workplace('built');
const project = projectsIn(place);

const [enter, up, down, clear] = ['\r', '\x1b[A', '\x1b[B', '\x15'];

/** Runs `skerry init`, and types each answer once the text before it has appeared. */
async function interview(name: string, answers: readonly (readonly [shown: string, keys: string])[]) {
  const command = `stty cols 200 rows 50; ${process.execPath} ${main} init`;
  const child = spawn('script', ['-qec', command, '/dev/null'], {
    cwd: join(place.folder, name),
    env: { ...process.env, TERM: 'xterm' },
  });
  let [out, seen, next] = ['', 0, 0];
  child.stdout.on('data', (bytes) => {
    out += stripVTControlCharacters(String(bytes));
    const [shown, keys] = answers[next] ?? [];
    // An open prompt begins with a filled diamond, and ends with a corner.
    const [open] = /◆[^◇◆]*└/.exec(out.slice(seen)) ?? [];
    if (open === undefined) return;
    if (!open.includes(shown!)) return void child.kill();
    [seen, next] = [out.length, next + 1];
    child.stdin.write(keys!);
  });
  const [code] = await once(child, 'close');
  expect(next, out).toBe(answers.length);
  return { code, out, scenario: readFileSync(join(place.folder, name, 'skerry.yaml'), 'utf8') };
}

/** A write to /kv/ reaches the other node, and one to /local/ does not, although both are answered with 200. */
const server = `import { createServer } from 'node:http';
  import { text } from 'node:stream/consumers';
  const [port, values] = [Number(process.argv[2]), {}];
  setInterval(() => fetch(\`http://localhost:\${8003 - port}/beat\`).catch(() => {}), 1000);
  createServer(async (request, response) => {
    const [, route, key] = request.url.split('/');
    if (route === 'beat') return response.end();
    if (route !== 'kv' && route !== 'local') return response.writeHead(404).end();
    if (request.method === 'GET') return response.writeHead(key in values ? 200 : 404).end(values[key]);
    const body = (values[key] = await text(request));
    if (route === 'kv') await fetch(\`http://localhost:\${8003 - port}/local/\${key}\`, { method: 'PUT', body });
    response.end();
  }).listen(port);`;

const hasScript = process.platform === 'linux' && spawnSync('script', ['--version']).status === 0;

describe.skipIf(!hasScript)('in a terminal (needs script from util-linux)', () => {
  test('init asks again if the nodes do not start, and if no other node hears of a write', async () => {
    project('asked', { 'README.md': '# A replicated store of peers', 'server.js': `${server} // peers` });
    const { code, out, scenario } = await interview('asked', [
      ['How do the nodes start?', enter],
      ['How many nodes', `${clear}2${enter}`],
      ['starts node1', `${clear}node server.js 4001${enter}`],
      ['starts node2', `${clear}node server.js nonsense${enter}`],
      ['What now?', enter],
      ['How do the nodes start?', enter],
      ['How many nodes', enter],
      ['starts node1', enter],
      ['starts node2', `${clear}node server.js 4002${enter}`],
      ['How do clients use them?', enter],
      ['With which requests?', enter],
      ['writes a value', `${clear}curl -X PUT localhost:4001/local/{key} -d {value}${enter}`],
      ['reads it', `${clear}GET /kv/{key}${enter}`],
      ['does not seem to replicate', enter],
      ['writes a value', `${clear}PUT /kv/{key} {value}${enter}`],
      ['reads it', enter],
      ['Is it a cache', enter],
      ['What do they promise?', up + enter],
      ['crash and restart', enter],
    ]);
    expect([code, out]).toEqual([
      0,
      expect.stringMatching(/no other node heard of it.*reached node1 and node2/s),
    ]);
    expect(parse(scenario)).toMatchObject({
      machines: { node1: { run: 'node server.js 4001' }, node2: { run: 'node server.js 4002' } },
      workload: { requests: { put: 'PUT /kv/{key} {value}' } },
      checks: [{ convergence: { settle: '10s' } }, 'progress'],
    });
    expect(scenario).not.toMatch(/UNCONFIRMED|TODO/);
  });

  test('a commit is asked for its workload, and gets a client for it', async () => {
    project('commit', { 'package.json': twoScripts, 'README.md': '# Two-phase commit', 'server.js': server });
    const { code, scenario } = await interview('commit', [
      ['As in the scripts of package.json', enter],
      ['How do clients use them?', down + enter],
      ['isolation', enter],
      ['crash and restart', enter],
    ]);
    expect([code, parse(scenario).workload]).toEqual([
      2,
      { type: 'txn', run: './skerry.client.mjs', isolation: 'read-committed' },
    ]);
  });

  test('Ctrl-C keeps the answers so far', async () => {
    project('left', { 'package.json': twoScripts, 'README.md': '# Raft', 'server.js': server });
    const { code, scenario } = await interview('left', [
      ['How do the nodes start?', enter],
      ['How do clients use them?', '\x03'],
    ]);
    expect([code, Object.keys(parse(scenario).machines)]).toEqual([130, ['a', 'b']]);
  });
});
