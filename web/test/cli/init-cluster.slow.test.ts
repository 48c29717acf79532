/** What `skerry init` does for projects that are neither plainly a cluster nor a web service. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { projectsIn, twoScripts } from '../../../test/cli/cluster-projects.ts';
import { clear, down, enter, hasScript, interviewIn, twoRoutes, up } from '../../../test/cli/interview.ts';
import { workplace } from '../../../test/cli/skerry.ts';

const place = workplace('built');
const project = projectsIn(place);

test('nodes whose packages are not installed are not taken for an application', async () => {
  const { skerry } = project('uninstalled', {
    'package.json': twoScripts,
    'server.js': `import { replicate } from 'no-such-package';`,
  });
  const { code, error } = await skerry('init');
  expect([code, error]).toEqual([64, expect.stringMatching(/no-such-package[\s\S]*npm install/)]);
});

test('a commit is offered a comparison with itself, with the requests that have succeeded', async () => {
  const { skerry, read, write } = project('commit', {
    'package.json': twoScripts,
    'README.md': `# Two-phase commit\ncurl localhost:4001/commit -d '{"amount":5}'\ncurl localhost:4001/nonsense -d '{}'`,
    'server.js': `import { createServer } from 'node:http';
      const port = process.argv[2];
      createServer(async ({ method, url }, response) => {
        if (method !== 'POST' || url !== (port === '4001' ? '/commit' : '/prepare')) return response.writeHead(404).end();
        if (port === '4001') await fetch('http://localhost:4002/prepare', { method });
        response.end('done');
      }).listen(port);`,
  });
  expect((await skerry('init')).out).toMatch(/model: self .* cannot judge/);
  write(
    'skerry.yaml',
    read()
      .replace(/^workload:.*/m, '')
      .replace('# workload:', 'workload:'),
  );
  const { code, out } = await skerry('init');
  expect([code, out]).toEqual([0, expect.stringContaining('reached a and b')]);
  expect(Object.values(parse(read()).workload.requests)).toEqual([
    { request: expect.stringMatching(/^POST http:.*:4001\/commit$/), json: { amount: 5 } },
  ]);
});

test.skipIf(!hasScript)(
  'in a terminal, the comparison can be chosen after a store has not worked (needs script from util-linux)',
  async () => {
    project('asked', { 'package.json': twoScripts, 'README.md': '# Raft', 'server.js': twoRoutes });
    const { code, scenario } = await interviewIn(join(place.folder, 'asked'), [
      ['How do the nodes start?', enter],
      ['How do clients use them?', enter],
      ['With which requests?', up + up + enter],
      ['writes a value', `${clear}PUT /local/{key} {value}${enter}`],
      ['reads it', `${clear}GET /kv/{key}${enter}`],
      ['does not seem to replicate', down.repeat(3) + enter],
      ['How do clients use them?', up + enter],
      ['Which request commits', `PUT http://a:4001/kv/x 1${enter}`],
      ['another one', enter],
      ['crash and restart', enter],
    ]);
    expect([code, parse(scenario).workload.model, parse(scenario).checks]).toEqual([0, 'self', undefined]);
  },
);
