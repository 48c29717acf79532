/** The page about the patterns of races quotes code that runs: each bug fails as it says, and each fix withstands the same requests. */

import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { requestHeadlineOf, violationText } from '../../../reports/words/anomalies/violation.ts';
import type { Outcome, ScenarioValue } from '../../../sim/main.ts';
import { runFully } from '../../../sim/sweep/runner/one-run.ts';
import { callingThread } from '../../../sim/sweep/runner/perform.ts';
import { loadInput } from '../../../test/load.ts';
import { hasPackages, hasPrisma, withoutPackages, withoutPrisma } from '../../../test/packages/installed.ts';
import { hasServers, withoutServers } from '../../../test/programs/databases/servers.ts';
import { forRelease, isRelease } from '../../../test/release.ts';
import { reportPlugin } from '../../reports/plugin.ts';
import { counterexampleOf } from '../counterexample.ts';
import { wording } from '../wording.ts';
import { misquoted, quotes } from './patterns-page.ts';
import { inWebPackages } from './programs.ts';
import {
  type Aftermath,
  cacheCase,
  capacityCase,
  databaseCases,
  type RaceCase,
  raceScenario,
} from './race-cases.ts';

const cases = [...databaseCases, cacheCase];
const patterns = [...new Set(cases.map(({ pattern }) => pattern))];
const sourceOf = (module: string) =>
  readFileSync(inWebPackages(`races/${module}.js`), 'utf8').replace(/^export /gm, '');
/** `test/packages/clients.slow.test.ts` and `tasks.slow.test.ts` run the statements of further libraries. */
const libraries = ['pg', ...forRelease('typeorm', 'prisma', 'drizzle', 'sequelize', 'knex')];
/** A section only quotes the report of its first case. */
const isQuoted = (race: RaceCase) => race === cases.find(({ pattern }) => pattern === race.pattern);

/** `findings.slow.test.ts` has a case of each of these, too. */
const namedElsewhere = ['check-then-act', 'deadlock', 'write skew', 'missing transaction'];

/** Spells the digits of statuses and SQLSTATEs as letters, because `wording` erases numbers. */
const wordingWithCodes = (text: string) =>
  wording(
    text.replace(/(?<=\b(?:got|gets?|SQLSTATE)\s+)\w+/g, (code) =>
      code.replace(/\d/g, (digit) => 'ABCDEFGHIJ'.charAt(Number(digit))),
    ),
  );

async function run(scenario: ScenarioValue): Promise<Outcome> {
  const { loaded } = await loadInput(scenario, {});
  return runFully(loaded, '1', { pool: callingThread });
}

/** The functions whose results are right. This also catches a "fix" that refuses every request. */
function rightIn({ record }: Outcome, races: readonly RaceCase[]): string[] {
  const { history, trace } = record!;
  const sent = (request: string) => history.filter(({ f }) => f === request);
  const rows: Aftermath['rows'] = (table) => sent(table)[0]!.output as [];
  const aftermath: Aftermath = {
    rows,
    statuses: (request) =>
      sent(request)
        .map(({ answer }) => answer?.label)
        .sort()
        .join(' '),
    balance: (account) => rows('account')[account - 1]!.balance,
    mails: trace.filter((event) => event.type === 'statement' && event.host === 'mail').length,
  };
  return races.filter(({ isRight }) => isRight!(aftermath)).map(({ name }) => name);
}

test('every section has a case', () => {
  // `test/http/servers/deployments.slow.test.ts` has the case for dropped requests, and `load.slow.test.ts` and `caches.slow.test.ts` those of the other sections.
  const others = [
    'dropped requests',
    'pool deadlock',
    'last unit',
    'endless refusal',
    'start-up race',
    'stale replica',
    'cache stampede',
  ];
  expect([...quotes.keys()].sort()).toEqual([...patterns, ...others].sort());
});

test.each(patterns)('the section about %s quotes the fixed programs', (pattern) => {
  const filesOf = (...modules: string[]) => modules.map((module) => inWebPackages(`races/${module}.js`));
  const fixes = filesOf('pg/fixed', 'ioredis/fixed', 'pg/db', 'retry', 'relay');
  expect(misquoted(pattern, fixes)).toEqual([]);
});

/** Without serial orders, which take several fresh starts for each round. */
async function runUncompared(scenario: ScenarioValue): Promise<Outcome> {
  const { loaded } = await loadInput(scenario, {});
  const checks = loaded.scenario.checks.filter(({ name }) => name !== 'serial-equivalence');
  return runFully({ ...loaded, scenario: { ...loaded.scenario, checks } }, '1', { pool: callingThread });
}

async function expectDamage(module: string, races: readonly RaceCase[]): Promise<void> {
  const outcome = await runUncompared(raceScenario(module, races));
  expect(rightIn(outcome, races)).toEqual([]);
  // Any other server error would be a mistake in the program, rather than its race.
  for (const { f, answer } of outcome.record!.history)
    if (answer?.label === '500') expect(['book', 'leave', 'transfer']).toContain(f);
}

describe.runIf(hasPackages && hasServers)(`races (${withoutPackages}; ${withoutServers})`, () => {
  test.each(cases.filter((race) => isRelease || (isQuoted(race) && !namedElsewhere.includes(race.pattern))))(
    '$name is reported as $pattern, in the words of its section',
    async (race) => {
      const outcome = await run(raceScenario(race === cacheCase ? 'ioredis/broken' : 'pg/broken', [race]));
      const violation = outcome.violations[0]!;
      expect(counterexampleOf(outcome)?.pattern).toBe(race.pattern);
      if (!isQuoted(race)) return;
      expect(wordingWithCodes(quotes.get(race.pattern)!.report)).toContain(
        wordingWithCodes(
          requestHeadlineOf(violation, [reportPlugin])
            ? violationText(violation, [reportPlugin])
            : violation.message,
        ),
      );
    },
  );

  // The last three tests have such changes, too.
  if (isRelease)
    test('the changes that only look like fixes still do damage', async () => {
      const races = databaseCases.filter(({ name }) => sourceOf('pg/tempting').includes(`function ${name}(`));
      await expectDamage('pg/tempting', races);
    });

  test.for(libraries)(
    'with %s, the bugs do damage and the fixes pass',
    // For a release, each fix is compared with its serial orders, from fresh starts.
    { timeout: 900_000 },
    async (library, { skip }) => {
      skip(library === 'prisma' && !hasPrisma, withoutPrisma);
      await expectDamage(`${library}/broken`, databaseCases);
      const fixed = await (isRelease ? run : runUncompared)(raceScenario(`${library}/fixed`, databaseCases));
      expect([fixed.verdict, ...fixed.violations.map(({ message }) => message)]).toEqual(['passed']);
      expect(rightIn(fixed, databaseCases)).toEqual(databaseCases.map(({ name }) => name));
    },
  );

  test.each([
    ['counting inside the insert exceeds a capacity limit', 'pg/tempting', ['200', '200']],
    ['locking the parent row enforces a capacity limit', 'pg/fixed', ['200', '409']],
  ])('%s', async (_title, module, statuses) => {
    const { record } = await runUncompared(raceScenario(module, [capacityCase]));
    const enrolments = record!.history.filter(({ f }) => f === 'enrol');
    expect(enrolments.map(({ answer }) => answer?.label).sort()).toEqual(statuses);
  });

  test('writing through the cache fails without versions, and passes with them', async () => {
    const tempting = await run(raceScenario('ioredis/tempting', [cacheCase]));
    expect(counterexampleOf(tempting)?.pattern).toBe('stale cache');
    const { verdict, operations } = await run(raceScenario('ioredis/fixed', [cacheCase]));
    expect([verdict, operations.ok]).toEqual(['passed', operations.invoked]);
  });
});
