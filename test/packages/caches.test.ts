/** The pages in docs/races about caches in memory quote code that runs. */

import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { ScenarioValue } from '../../sim/main.ts';
import { hasServers, withoutServers } from '../programs/databases/servers.ts';
import { fencesOf, wording } from '../reports/fences.ts';
import { runOrSweep, staleReplica, stampede } from '../web/races/experiments.ts';
import { hasPackages, inPackages, withoutPackages } from './installed.ts';

const show = 'GET /price';
const change = { request: 'PUT /price', json: { price: '{value}' } };
const pages = [
  { page: 'stale-replica', count: 2, requests: { show, change }, experiment: staleReplica('show', 'change') },
  { page: 'cache-stampede', count: 1, requests: { show }, experiment: stampede('show') },
];
const textOf = (page: string) => readFileSync(`docs/races/${page}.md`, 'utf8');

function runOf(version: string, { count, requests, experiment }: (typeof pages)[number]) {
  const machines = {
    db: { service: 'postgres', init: inPackages('caches/schema.sql') },
    api: { run: inPackages('caches/api.js'), args: [version], count },
  };
  const scenario = {
    machines,
    workload: { model: 'self', target: 'http://api', requests },
    warnings: 'fail',
  };
  return runOrSweep(experiment, scenario as ScenarioValue);
}

test.each(pages)('the page $page quotes its fix as a fix, and its bug as a bug', ({ page }) => {
  for (const section of textOf(page).split(/^## /m)) {
    const file = inPackages(`caches/${section.startsWith('Fix') ? 'fixed' : 'broken'}.js`);
    const code = readFileSync(file, 'utf8').replace(/^export /gm, '');
    expect(
      fencesOf(section).filter(({ language, body }) => language === 'js' && !code.includes(body)),
    ).toEqual([]);
  }
});

describe.runIf(hasPackages && hasServers)(`caches (${withoutPackages}; ${withoutServers})`, () => {
  test.each(pages)('the bug of $page is reported in the words of its page', async (subject) => {
    const { text, failure } = await runOf('broken', subject);
    const [quoted] = fencesOf(textOf(subject.page)).filter(({ language }) => language === 'text');
    expect(wording(text)).toContain(wording(quoted!.body));
    expect(failure!.counterexample!.pattern).toBe(subject.page.replace('-', ' '));
  });

  test('a query that sets up each connection is no stampede', async () => {
    expect((await runOf('uncached', pages[1]!)).findings).toEqual([]);
  });

  test.each(pages)('the fix of $page passes', async (subject) => {
    expect(await runOf('fixed', subject)).toMatchObject({ verdict: 'passed', findings: [] });
  });
});
