/** The questions of `skerry init`, in a real pseudo-terminal. */
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { projectsIn, twoScripts } from './cluster-projects.ts';
import {
  type Answers,
  clear,
  down,
  enter,
  hasScript,
  interviewIn,
  twoRoutes as server,
  up,
} from './interview.ts';
import { workplace } from './skerry.ts';

const place = workplace('built');
const project = projectsIn(place);
const interview = (name: string, answers: Answers) => interviewIn(join(place.folder, name), answers);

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

  test('a lock must be given a lease, or be said to have none', async () => {
    project('lock', { 'package.json': twoScripts, 'README.md': '# Raft', 'server.js': server });
    const { scenario } = await interview('lock', [
      ['How do the nodes start?', enter],
      ['How do clients use them?', down + enter],
      ['does a lock expire', `${enter}n`],
      ['does a lock expire', `ever${enter}`],
      ['crash and restart', enter],
    ]);
    expect(parse(scenario).workload).toMatchObject({ type: 'mutex', expires: false });
  });

  test('nodes can be joined by requests', async () => {
    const joining = server
      .replace(
        "if (route === 'beat')",
        "if (route === 'join') values.joined = 1;\nif (/beat|join/.test(route))",
      )
      .replace("if (route === 'kv')", "if (route === 'kv' && values.joined)");
    project('apart', { 'package.json': twoScripts, 'README.md': '# Raft', 'server.js': joining });
    const { code, scenario } = await interview('apart', [
      ['How do the nodes start?', enter],
      ['How do clients use them?', enter],
      ['With which requests?', up + up + enter],
      ['writes a value', `${clear}PUT /kv/{key} {value}${enter}`],
      ['reads it', `${clear}GET /kv/{key}${enter}`],
      ['does not seem to replicate', down + enter],
      ['joins a node', `POST http://a:4001/join${enter}`],
      ['another one', `POST http://b:4002/join${enter}`],
      ['another one', enter],
      ['Is it a cache', enter],
      ['What do they promise?', enter],
      ['crash and restart', enter],
    ]);
    expect([code, parse(scenario).workload.setup]).toEqual([
      0,
      ['POST http://a:4001/join', 'POST http://b:4002/join'],
    ]);
  });

  test('a README that also shows a single node is offered once, as its cluster', async () => {
    const steps = (title: string, ...ports: string[]) =>
      `## ${title}\n\`\`\`sh\n${ports.map((port) => `node server.js ${port}`).join('\n')}\n\`\`\``;
    const readme = ['# Raft', steps('Alone', '4001 4009'), steps('A cluster', '4001 4002', '4002 4001')];
    project('twice', { 'README.md': readme.join('\n\n'), 'server.js': server });
    const { out } = await interview('twice', [['How do the nodes start?', '\x03']]);
    expect([out.includes('4002 4001'), out.includes('4009')]).toEqual([true, false]);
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
