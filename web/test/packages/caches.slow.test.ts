/** The sections in web/docs/patterns.md about caches in memory quote code that runs. */

import { describe, expect, test } from 'vitest';
import type { ScenarioValue } from '../../../sim/main.ts';
import { hasPackages, withoutPackages } from '../../../test/packages/installed.ts';
import { hasServers, withoutServers } from '../../../test/programs/databases/servers.ts';
import { runOrSweep, staleReplica, stampede } from '../races/experiments.ts';
import { wording } from '../wording.ts';
import { misquoted, quotes } from './patterns-page.ts';
import { inWebPackages } from './programs.ts';

const show = 'GET /price';
const change = { request: 'PUT /price', json: { price: '{value}' } };
const sections = [
  {
    section: 'stale replica',
    count: 2,
    requests: { show, change },
    experiment: staleReplica('show', 'change'),
  },
  { section: 'cache stampede', count: 1, requests: { show }, experiment: stampede('show') },
];

function runOf(version: string, { count, requests, experiment }: (typeof sections)[number]) {
  const machines = {
    db: { service: 'postgres', init: inWebPackages('caches/schema.sql') },
    api: { run: inWebPackages('caches/api.js'), args: [version], count },
  };
  const scenario = {
    machines,
    workload: { model: 'self', target: 'http://api', requests },
    warnings: 'fail',
  };
  return runOrSweep(experiment, scenario as ScenarioValue);
}

test.each(sections)('the section $section quotes the fixed program', ({ section }) => {
  expect(misquoted(section, [inWebPackages('caches/fixed.js')])).toEqual([]);
});

describe.runIf(hasPackages && hasServers)(`caches (${withoutPackages}; ${withoutServers})`, () => {
  test.each(sections)('the bug of $section is reported in the words of its section', async (subject) => {
    const { text, failure } = await runOf('broken', subject);
    expect(wording(text)).toContain(wording(quotes.get(subject.section)!.report));
    expect(failure!.counterexample!.pattern).toBe(subject.section);
  });

  test('a query that sets up each connection is no stampede', async () => {
    expect((await runOf('uncached', sections[1]!)).findings).toEqual([]);
  });

  test.each(sections)('the fix of $section passes', async (subject) => {
    expect(await runOf('fixed', subject)).toMatchObject({ verdict: 'passed', findings: [] });
  });
});
