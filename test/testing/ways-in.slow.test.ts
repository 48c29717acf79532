/** The command and every kind of test share one loop over seeds, so they come to the same verdicts and give the same warnings. */
import { existsSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import * as fc from 'fast-check';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { assertHolds } from '../../sim/assert-holds.ts';
import { simulate } from '../../sim/sim.ts';
import type { Sim } from '../../sim/testing/simulate/types.ts';
import { skerryHere } from '../cli/skerry.ts';
import { isRelease } from '../release.ts';
import { type Flaw, frowns, protocol, storeWith } from './fixtures/flawed.ts';

const module = resolve('test/testing/fixtures/flawed.ts');

beforeEach(() => {
  const [home, { getState }] = [process.cwd(), expect];
  const project = realpathSync(mkdtempSync(join(tmpdir(), 'skerry-ways-')));
  process.chdir(project);
  vi.spyOn(expect, 'getState').mockImplementation(() => ({ ...getState(), testPath: resolve('a.test.ts') }));
  return () => {
    vi.restoreAllMocks();
    process.chdir(home);
    rmSync(project, { recursive: true });
  };
});

interface Subject {
  readonly flaw?: Flaw;
  readonly warns?: boolean;
}

const scenarioOf = ({ flaw = 'none', warns }: Subject) => ({
  name: expect.getState().currentTestName!,
  options: { flaw },
  duration: '1s',
  recovery: '500ms',
  faults: [],
  workload: { type: 'kv', cas: 0, deletes: 0, keys: 1, rate: 40 },
  checks: ['linearizable', ...(warns ? [frowns] : [])],
});

const optionsOf = ({ warns }: Subject) =>
  ({ faults: ['pause'], checks: ['linearizable', ...(warns ? [frowns] : [])] }) as object;

const start = (sim: Sim, { flaw = 'none' }: Subject) =>
  sim.machines('db', 1, () => storeWith(flaw, (ms) => setTimeout(() => {}, 1000 * ms)));

const calls = (subject: Subject) => async (sim: Sim) => {
  const [db] = await start(sim, subject);
  for (const value of [1, 2]) {
    await db.put('k', value).catch(() => {});
    await db.get('k');
  }
  await sim.sleep('1m');
};

/** Whether a way in has passed, and all that it has said. */
type Said = readonly [hasPassed: boolean, text: string];

async function asTest(run: () => Promise<void>): Promise<Said> {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  const error = await run().catch((thrown) => thrown);
  // A property that began on the same line at once would be taken for the shrinking of this one.
  await setImmediate();
  return error ? [false, String(error.cause ?? error)] : [true, warn.mock.calls.join('\n')];
}

/** Each way in, and the `program` by which an accepted finding applies to it. */
const ways: Record<string, readonly [run: (subject: Subject) => Promise<Said>, program: () => string]> = {
  'skerry run': [
    async (subject) => {
      const { checks, ...scenario } = scenarioOf(subject);
      const names = checks.map((check) => (typeof check === 'string' ? check : check.name));
      writeFileSync(
        'a.yaml',
        JSON.stringify({ ...scenario, checks: names, protocol: relative('.', module) }),
      );
      const { code, out, error } = await skerryHere('run', 'a.yaml', '--seeds', '4');
      return [code === 0, out + error];
    },
    () => relative('.', module),
  ],
  assertHolds: [
    (subject) => asTest(() => assertHolds({ ...scenarioOf(subject), protocol } as object, { seeds: 4 })),
    () => 'flawed',
  ],
  'assertHolds with arbitraries': [
    (subject) => {
      const scenario = { ...scenarioOf(subject), protocol, recovery: fc.constantFrom('500ms', '1s') };
      return asTest(() => assertHolds(scenario as object, { seeds: 4 }));
    },
    () => 'flawed',
  ],
  'simulate with a body': [
    (subject) => asTest(() => simulate({ ...optionsOf(subject), seeds: 10 }, calls(subject))),
    () => 'a.test.ts',
  ],
  'simulate with a workload': [
    (subject) =>
      asTest(() =>
        simulate({ ...optionsOf(subject), workload: 'kv', seeds: 4 }, (sim) => start(sim, subject)),
      ),
    () => 'a.test.ts',
  ],
  'simulate in a property': [
    (subject) => {
      const property = fc.property(fc.nat(), () => simulate(optionsOf(subject), calls(subject)));
      return asTest(() => fc.assert(property, { numRuns: 5 }));
    },
    () => 'a.test.ts',
  ],
};

/** @param faultLists one for each entry */
function accept(
  finding: string,
  program: string,
  faultLists: readonly (string[] | undefined)[] = [undefined],
): void {
  const accepted = faultLists.map((faults) => ({
    finding,
    program,
    faults,
    scenario: 'a.test.ts',
    reason: 'see ticket 7',
  }));
  writeFileSync('skerry-accepted.yaml', JSON.stringify({ accepted }));
}

const passes = (text: RegExp) => [true, expect.stringMatching(text)];
const fails = (text: RegExp) => [false, expect.stringMatching(text)];

/** Further tests in this file accept findings in these ways. */
const acceptingElsewhere = ['assertHolds', 'simulate with a body', 'simulate with a workload'];

describe.each(Object.entries(ways))('%s', (way, [run, program]) => {
  test('passes, but tells of the warning of a check', async () => {
    expect(await run({ warns: true })).toEqual(passes(/the store is dusty/));
  });

  test('is inconclusive if a kind of operation never succeeds', async () => {
    // For objects, the trial before the seeds of a workload already shows that.
    const reason = /inconclusive.*("put" never succeeded|no put has succeeded)/s;
    expect(await run({ flaw: 'refuses-writes' })).toEqual(fails(reason));
  });

  if (isRelease || !acceptingElsewhere.includes(way))
    test('fails at a finding until that is accepted, and then still tells of it', async () => {
      expect(await run({ flaw: 'loses-writes' })).toEqual(fails(/seed \S+/));
      accept('linearizable', program());
      expect(await run({ flaw: 'loses-writes' })).toEqual(passes(/accepted.*see ticket 7/s));
    });

  test('does not pass if a run does not repeat', async () => {
    expect(await run({ flaw: 'remembers-runs' })).toEqual(fails(/two runs.* differed|not deterministic/));
  });
});

test('a property gives a warning once, although its counts grow', async () => {
  const [, text] = await ways['simulate in a property']![0]({ warns: true });
  expect(text.match(/frowns was violated/g)).toHaveLength(1);
});

test.each<[string, object, string[][]]>([
  // Only the shrinking of a workload makes a kill milder.
  ['a body', {}, [['crash'], ['crash', 'power loss']]],
  ['a workload', { workload: 'kv' }, [['crash']]],
])('an entry with faults only accepts a failure of %s that needs them', async (_, more, faults) => {
  const body = (flaw: Flaw) => async (sim: Sim) => {
    const [db] = await start(sim, { flaw });
    if ('workload' in more) return db;
    for (const value of [1, 2, 3]) {
      await db.put('k', value).catch(() => {});
      await db.get('k').catch(() => {});
    }
    return undefined;
  };
  const options = { faults: ['kill'], checks: ['linearizable'], seeds: 12, ...more } as object;
  const run = (flaw: Flaw) => asTest(() => simulate(options, body(flaw)));
  // The store keeps its data in memory.
  accept('linearizable', 'a.test.ts', faults);
  expect(await run('none')).toEqual(passes(/accepted.*after a (crash|power loss)/));
  expect(existsSync('__skerry__')).toBe(false);
  expect(await run('loses-writes')).toEqual(fails(/linearizable/));
});

describe('an accepted finding does not hide', () => {
  const failing = (body: (sim: Sim) => Promise<void>) =>
    asTest(() => simulate({ ...optionsOf({}), seeds: 10 }, body));

  test('the same finding in another test file', async () => {
    accept('linearizable', 'b.test.ts');
    writeFileSync('b.test.ts', '');
    writeFileSync('a.test.ts', '');
    expect(await failing(calls({ flaw: 'loses-writes' }))).toEqual(fails(/linearizable/));
  });

  test.each(['linearizable', 'test'])('an assertion of the body, if it is about "%s"', async (finding) => {
    accept(finding, 'a.test.ts');
    const body = (sim: Sim) => calls({ flaw: 'loses-writes' })(sim).then(() => expect.fail('my own'));
    expect(await failing(body)).toEqual(fails(/my own/));
  });
});

describe('a body that an accepted finding always ends before its assertion', () => {
  const body = async (sim: Sim) => {
    await sim.machines('db', 1, () => {
      setTimeout(() => {
        throw new Error('boom');
      }, 500);
      return {};
    });
    await sim.sleep('1s');
  };
  const options = { faults: [], seeds: 1 } as const;

  test.each([
    ['by itself', () => simulate(options, body)],
    [
      'in a property',
      () =>
        fc.assert(
          fc.asyncProperty(fc.nat(), () => simulate(options, body)),
          { numRuns: 2 },
        ),
    ],
  ])('does not pass %s', async (_, run) => {
    accept('uncaught Error in ways-in.slow.test.ts: boom', 'a.test.ts');
    const [hasPassed, text] = await asTest(run);
    expect([hasPassed, text]).toEqual(fails(/ended at an accepted finding .*before the end of the test/));
    expect(text.match(/ended at an accepted/g)).toHaveLength(1);
  });
});

test('a pass with an accepted finding saves no failure, which could push real ones out', async () => {
  const [run, program] = Object.entries(ways).find(([name]) => name === 'assertHolds')![1];
  accept('linearizable', program());
  expect(await run({ flaw: 'loses-writes' })).toEqual(passes(/accepted/));
  expect(existsSync('__skerry__')).toBe(false);
});

test('a file of accepted findings does not change how a property is shrunk', async () => {
  const runsOfProperty = async () => {
    rmSync('__skerry__', { recursive: true, force: true });
    let runs = 0;
    const body = (count: number) => async (sim: Sim) => {
      runs += 1;
      await sim.sleep(1);
      expect(count).toBeLessThan(50);
    };
    const property = fc.asyncProperty(fc.nat(1000), (count) => simulate({ faults: [] }, body(count)));
    await asTest(() => fc.assert(property, { seed: 1 }));
    return runs;
  };
  const usual = await runsOfProperty();
  writeFileSync('skerry-accepted.yaml', 'accepted:\n');
  expect(await runsOfProperty()).toBe(usual);
});
