/** An ailment of a store or a lock gets the same verdict, whichever way skerry reaches the system. */
import { spawnSync } from 'node:child_process';
import { copyFileSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import type { ScenarioValue } from '../../sim/main.ts';
import { violationsOf } from '../first-violation.ts';
import { hasGo, withoutGo } from '../programs/go/installed.ts';
import { canRunExecutables, temporaryFolder } from '../programs/linux/executables.ts';
import { isRelease } from '../release.ts';
import { check } from '../results.ts';

const fixture = (name: string) => fileURLToPath(new URL(`./fixtures/${name}`, import.meta.url));

/** Executables do not see the tests of a project. */
function outsideProject(name: string): string {
  const copy = join(temporaryFolder(), name);
  copyFileSync(fixture(name), copy);
  return copy;
}

/** The interpreter itself, since `python3` may be a script of a version manager. Empty if there is none. */
const python =
  spawnSync('python3', ['-c', 'import sys; print(sys.executable)'], { encoding: 'utf8' }).stdout?.trim() ??
  '';

const files = {
  protocol: 'protocols.js',
  functions: 'functions.js',
  HTTP: 'http.js',
  Go: 'main.go',
  executable: 'server.py',
};
type Way = keyof typeof files;
type System = 'store' | 'lock';

const requests = {
  put: { request: 'PUT /put/{key}/{value}', refused: { status: 503 } },
  get: 'GET /get/{key} -> result',
};

function scenarioOf(system: System, way: Way, ailment: string, expires = true) {
  const run = way === 'executable' ? `${python} -S ${outsideProject(files[way])}` : fixture(files[way]);
  const env = { AILMENT: ailment, EXPIRES: String(expires) };
  const mutex = { type: 'mutex', hold: '100ms', ...(expires && { lease: '1s' }) };
  const overHttp = {
    store: { model: 'kv', target: 'http://n1', requests },
    lock: { ...mutex, run: fixture('client.js'), env },
  };
  const workloads = {
    protocol: { store: { type: 'kv', cas: 0, deletes: 0 }, lock: { type: 'lock', writes: 0 } },
    functions: { store: { type: 'kv' }, lock: mutex },
    HTTP: overHttp,
    Go: overHttp,
    executable: overHttp,
  };
  return {
    ...(way === 'protocol'
      ? { protocol: `${run}#${system}`, options: { ailment, expires } }
      : { machines: { n1: { run, env } } }),
    workload: { ...workloads[way][system], clients: 2, keys: 3, rate: 10 },
    duration: '3s',
  };
}

/** The machine comes back when the recovery phase begins. */
const kill = (machine: string) => ({ at: '2800ms', kill: { targets: [machine], storage: 'keep' } });

const restarts = {
  'while clients work': { faults: [kill('n1')] },
  'at the very end': { faults: [], readBack: 'restart' },
};

/** A single server to which clients send HTTP requests is no cluster, and has no final restart. */
const allowsReadBack = (system: System, way: Way) =>
  way === 'protocol' || way === 'functions' || system === 'lock';

const isSlow = (way: Way) => way === 'Go' || way === 'executable';

/** Outside a release, protocols get all ailments. The other ways share their checks, and only get one for each verdict. */
const isTried = (way: Way, ailment: string) =>
  isRelease || way === 'protocol' || ['healthy', 'hanging', 'forgetful'].includes(ailment);

/**
 * For Go and executables, the store restarts while clients work, and the lock at the very end. The remaining combination
 * has the same client as with HTTP, and the same restart as their store.
 */
const isRepetition = (system: System, way: Way, restart: object) =>
  isSlow(way) && system === 'lock' && !('readBack' in restart);

async function expectPass(scenario: object) {
  const options = { seeds: 1, jobs: 0, twice: false, shrink: false };
  const { verdict, reasons, outcomes } = await check(scenario as ScenarioValue, options);
  expect([verdict, reasons, outcomes[0]!.violations]).toEqual(['passed', [], []]);
  return outcomes[0]!.checks;
}

const checksFailedBy = async (scenario: object) => [
  ...new Set((await violationsOf(scenario)).map((violation) => violation.check)),
];

const requirements: Partial<Record<Way, [isMet: boolean, what: string]>> = {
  Go: [hasGo, withoutGo],
  executable: [canRunExecutables && existsSync(python), 'needs Python, and Linux on x86-64'],
};

for (const way of Object.keys(files) as Way[]) {
  const [isMet, what] = requirements[way] ?? [true];
  describe.skipIf(!isMet)(what ? `${way} (${what})` : way, () => {
    for (const system of ['store', 'lock'] as const)
      for (const [when, restart] of Object.entries(restarts)) {
        if ('readBack' in restart && !allowsReadBack(system, way)) continue;
        if (!isRelease && isRepetition(system, way, restart)) continue;
        const ailing = (ailment: string) => ({ ...scenarioOf(system, way, ailment), ...restart });
        const safety =
          system === 'store'
            ? ['linearizable']
            : way === 'protocol'
              ? ['tokens-unique', 'fencing-tokens']
              : ['lease'];

        describe(`a ${system} that restarts ${when}`, () => {
          test.each(['healthy', 'slow'].filter((ailment) => isTried(way, ailment)))(
            'passes if it is %s',
            async (ailment) => {
              expect((await expectPass(ailing(ailment))).progress).toMatchObject({ is: 'held' });
            },
          );

          const partial =
            'readBack' in restart ? [] : ['third-errors', 'third-hangs', 'most-refused', 'dies-later'];
          test.each(['read-only', 'stuck', 'hanging', ...partial].filter((ailment) => isTried(way, ailment)))(
            'fails progress with the ailment %s',
            async (ailment) => {
              // Of the seeds of other scenarios, only some watch the system for long enough.
              const scenario = {
                ...ailing(ailment),
                ...(ailment === 'dies-later' && { regression: 'progress', seeds: [1] }),
              };
              // Programs get a minute to recover, which is cheaper with few requests.
              scenario.workload.rate = 2;
              // In a Node server, skerry also sees the requests that hang.
              const seesRequests = way === 'HTTP' && ailment.includes('hang');
              const checks = await checksFailedBy(scenario);
              const named = checks.map((name) =>
                seesRequests && name === 'requests-answered' ? 'progress' : name,
              );
              expect(new Set(named)).toEqual(new Set(['progress']));
            },
          );

          if (isTried(way, 'slow'))
            test('misses a tight bound only if it is slow', async () => {
              const checks = [...safety, { progress: { within: '1500ms' } }];
              await expectPass({ ...ailing('healthy'), checks });
              expect(await checksFailedBy({ ...ailing('slow'), checks })).toEqual(['progress']);
            });

          test('fails a safety check if it is forgetful', async () => {
            expect(await checksFailedBy(ailing('forgetful'))).toEqual([expect.toBeOneOf(safety)]);
          });
        });
      }
  });
}

describe.each(['protocol', 'functions', 'HTTP'] as const)(
  '%s: a lock without expiry whose holder is killed',
  (way) => {
    /** The server restarts while nobody holds a lock. Then c1 takes "b" and is killed, and c2 asks for both keys. */
    function orphaned(ailment: string, declared: object, attempts: number) {
      const scenario = scenarioOf('lock', way, ailment, false);
      const acquire = (client: string, at: string, key: string, holdMs: number) => ({
        client,
        at,
        f: 'acquire',
        key,
        ...(way !== 'protocol' && { value: holdMs }),
      });
      const script = [
        acquire('c1', '2750ms', 'b', 100),
        acquire('c2', '3500ms', 'a', 10),
        ...Array.from({ length: attempts }, (_, at) => acquire('c2', `${4000 + 100 * at}ms`, 'b', 10)),
      ];
      return {
        ...scenario,
        workload: { ...scenario.workload, rate: undefined, keys: undefined, script, ...declared },
        // An exported function holds its lock in the process of the server.
        faults: [{ ...kill('n1'), at: '1s', restartAfter: '10ms' }, kill(way === 'functions' ? 'n1' : 'c1')],
        checks: [{ progress: { within: '2s' } }],
        recovery: '5s',
        probes: 'last',
      };
    }
    const stalledKeysOf = async (scenario: object) =>
      new Set(
        (await violationsOf(scenario))
          .filter((violation) => violation.check === 'progress')
          .flatMap(({ about }) => about.operations!.map(({ key }) => key)),
      );

    describe.each<readonly [string, number]>([
      ['once', 1],
      ...(isRelease || way === 'protocol' ? [['for longer than the bound', 35] as const] : []),
    ])('and for which another client asks %s', (_, attempts) => {
      test('fails progress by default', async () => {
        expect(await stalledKeysOf(orphaned('healthy', {}, attempts))).toContain('b');
      });

      test('is exempt if the workload says that locks do not expire', async () => {
        const { progress } = await expectPass(orphaned('healthy', { expires: false }, attempts));
        expect(progress).toEqual({ is: 'exempt', by: 'crashed holder' });
      });

      test('is not exempt for being stuck on another key', async () => {
        expect(await stalledKeysOf(orphaned('stuck', { expires: false }, attempts))).toContain('a');
      });
    });
  },
);
