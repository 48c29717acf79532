/** What seeds choose about Linux, and what failing disks do, as Node programs see it. `linux/faults.slow.test.ts` has executables. */
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { neededSettingNames } from '../../reports/words/settings.ts';
import { firstDifference, planOf } from '../../sim/engine/run/plan.ts';
import { writeScenario } from '../../sim/engine/scenario/notation/write.ts';
import { shrink } from '../../sim/engine/search/shrink/shrink.ts';
import type { ScenarioValue } from '../../sim/main.ts';
import { runGuarded } from '../../sim/sandbox/harness/guarded.ts';
import type { ScenarioSim } from '../../sim/testing/simulate/types.ts';
import { loadInput } from '../load.ts';
import { assertBody, type BodyOptions } from '../results.ts';
import { projectOf } from './process/projects.ts';

const programOf = (text: string) =>
  join(
    projectOf({ 'main.cjs': `const fs = require('node:fs');\n${text}\nsetInterval(() => {}, 1e6);` }),
    'main.cjs',
  );

/** What a program prints on the machine `n`, beside an idle machine `other`. */
async function printedBy(
  text: string,
  options: Partial<BodyOptions>,
  body: (sim: ScenarioSim) => Promise<void>,
) {
  let printed: string[] = [];
  const machines = { n: programOf(text), other: programOf('') };
  await assertBody({ machines, seeds: ['1'], twice: false, ...options }, async (sim) => {
    await body(sim);
    printed = [...sim.outputOf('n').stdout];
  });
  return printed;
}

const waits = (sim: ScenarioSim) => sim.sleep('1s');

async function crash(sim: ScenarioSim, storage: 'keep' | 'lose-all' | 'wipe') {
  sim.kill('n', { storage });
  sim.restart('n');
  await sim.sleep('1s');
}

const lister = `
  fs.mkdirSync('/data', { recursive: true });
  for (const name of 'abcdefgh') fs.writeFileSync('/data/' + name, '');
  const folder = fs.opendirSync('/data');
  const order = Array.from({ length: 8 }, () => folder.readSync().name).join('');`;

describe('unsorted directories', () => {
  test('affect opendir but not readdir, and keep their order across a restart', async () => {
    const program = `${lister} console.log(fs.readdirSync('/data').join('')); console.log(order);`;
    const [sorted, order, , again] = await printedBy(
      program,
      { linux: { unsortedDirectories: true } },
      async (sim) => {
        await waits(sim);
        await crash(sim, 'keep');
      },
    );
    expect([sorted, [...order!].sort().join(''), again]).toEqual(['abcdefgh', 'abcdefgh', order]);
    expect(order).not.toBe(sorted);
  });

  test('are chosen by some seeds, repeated by their plans, and named as what the failure needs', async () => {
    const machines = { n: programOf(`${lister} if (order !== 'abcdefgh') throw new Error(order);`) };
    const { scenario, catalogue } = (
      await loadInput({ machines, duration: '1s', recovery: '0s' } as ScenarioValue, {})
    ).loaded;
    const outcomes = [];
    for (let seed = 1; seed <= 8; seed += 1)
      outcomes.push(await runGuarded(scenario, String(seed), catalogue, { record: 'full' }));
    // The other choices make no difference to this program, so no run lists them.
    const kinds = outcomes.map(
      ({ violations, record }) => `${violations.length} [${record!.settings.map(({ path }) => path)}]`,
    );
    expect(new Set(kinds)).toEqual(new Set(['0 []', '1 [linux.unsortedDirectories]']));
    for (const outcome of outcomes) {
      const planned = await runGuarded(planOf(scenario, outcome), outcome.seed, catalogue, {
        record: 'full',
      });
      expect(firstDifference(outcome, planned)).toBeUndefined();
    }
    const failed = outcomes.find(({ violations }) => violations.length > 0)!;
    const shrunk = await shrink(
      scenario,
      failed,
      (other, seed, record) => runGuarded(other, seed, catalogue, { record }),
      { catalogue, nowMs: () => 0 },
    );
    expect(neededSettingNames({ shrunk })).toEqual([expect.stringMatching(/^unsorted directories/)]);
  });
});

test.each([
  [true, 'ENOTFOUND'],
  [false, '10.0.0.2'],
])(
  'with vanishingNames: %s, the name of a machine that is down gives %s',
  async (vanishingNames, whileDown) => {
    const program = `setInterval(() => require('node:dns').lookup('other', (error, address) => console.log(error?.code ?? address)), 1000);`;
    const printed = await printedBy(program, { linux: { vanishingNames } }, async (sim) => {
      await sim.sleep('1500ms');
      sim.kill('other');
      await waits(sim);
      sim.restart('other');
      await waits(sim);
    });
    expect(printed).toEqual(['10.0.0.2', whileDown, '10.0.0.2']);
  },
);

test('a write that fills the disk returns its short count, and the next one fails', async () => {
  const program = `
    const fd = fs.openSync('log', 'w');
    const attempt = (write) => { try { console.log(String(write())); } catch (error) { console.log(error.code); } };
    attempt(() => fs.writeSync(fd, Buffer.alloc(6000)));
    attempt(() => fs.writeSync(fd, Buffer.alloc(1)));
    fs.ftruncateSync(fd, 0);
    attempt(() => fs.writeFileSync('log', 'x'.repeat(6000)));`;
  expect(await printedBy(program, { disk: { capacity: '5KB' } }, waits)).toEqual([
    '5000',
    'ENOSPC',
    'ENOSPC',
  ]);
});

test('/dev/shm survives a crash of the process, but not a power failure', async () => {
  const program = `
    const fd = fs.openSync('/dev/shm/boots', 'a');
    fs.writeSync(fd, 'x');
    fs.fsyncSync(fd);
    console.log(fs.readFileSync('/dev/shm/boots', 'utf8'));`;
  const printed = await printedBy(program, {}, async (sim) => {
    await waits(sim);
    await crash(sim, 'keep');
    await crash(sim, 'lose-all');
  });
  expect(printed).toEqual(['x', 'xx', 'x']);
});

test("a machine with an empty disk, such as a fresh client, has the project's files again", async () => {
  const program = `console.log(fs.existsSync('main.cjs'), fs.existsSync('state')); fs.writeFileSync('state', '');`;
  const printed = await printedBy(program, {}, async (sim) => {
    await waits(sim);
    await crash(sim, 'wipe');
  });
  expect(printed).toEqual(['true false', 'true false']);
});

test('files cannot be renamed or linked between /dev/shm and the disk', async () => {
  const program = `
    fs.writeFileSync('/dev/shm/a', '');
    for (const [move, to] of [[fs.renameSync, '/b'], [fs.linkSync, '/b'], [fs.renameSync, '/dev/shm/b']])
      try { move('/dev/shm/a', to); console.log('ok'); } catch (error) { console.log(error.code); }`;
  expect(await printedBy(program, {}, waits)).toEqual(['EXDEV', 'EXDEV', 'ok']);
});

test('a write with O_DSYNC does not make the other pages of its file durable', async () => {
  const program = `
    const [plain, syncing] = [fs.openSync('pages', 'a+') && fs.openSync('pages', 'r+'), fs.openSync('pages', fs.constants.O_RDWR | fs.constants.O_DSYNC)];
    console.log(fs.readFileSync('pages', 'utf8').replaceAll('\\0', '') || 'empty');
    fs.writeSync(plain, 'a', 0);
    fs.writeSync(syncing, 'b', 8192);`;
  const printed = await printedBy(program, {}, async (sim) => {
    await waits(sim);
    await crash(sim, 'lose-all');
  });
  expect(printed).toEqual(['empty', 'b']);
});

describe('after a failed sync', () => {
  const writer = (onError: string) => `
    const fd = fs.openSync('log', 'a');
    console.log('found ' + fs.readFileSync('log', 'utf8').length);
    setTimeout(() => {
      fs.writeSync(fd, 'x');
      try { fs.fsyncSync(fd); } catch { ${onError} }
    }, 2000);`;
  const failsSyncs = async (sim: ScenarioSim) => {
    await waits(sim);
    const fault = sim.fault({ disk: { targets: ['n'], 'failed-sync': true } });
    await sim.sleep('5s');
    fault.heal();
    await waits(sim);
  };

  test.each([
    ['exits with an error', 'process.exit(1);'],
    [
      'throws an error of its own some time later',
      "setTimeout(() => { throw new Error('giving up'); }, 1500);",
    ],
    ['goes on until the fault ends', ''],
  ])('a program that %s has not failed, and reads only what is durable', async (_, onError) => {
    expect(await printedBy(writer(onError), {}, failsSyncs)).toEqual(['found 0', 'found 0']);
  });

  test('a mere restart lets it read the write that was dropped', async () => {
    const printed = await printedBy(
      writer('process.exit(1);'),
      { disk: { afterFailedSync: 'restart' } },
      failsSyncs,
    );
    expect(printed).toEqual(['found 0', 'found 1']);
  });

  test('each descriptor that was open reports the error once', async () => {
    const program = `
      const [a, b] = [fs.openSync('log', 'a'), fs.openSync('log', 'a')];
      setTimeout(() => {
        fs.writeSync(a, 'a');
        fs.writeSync(b, 'b');
        const sync = (fd) => { try { fs.fsyncSync(fd); return 'ok'; } catch (error) { return error.code; } };
        console.log([sync(a), sync(fs.openSync('log', 'a')), sync(b), sync(b), sync(a)].join(' '));
      }, 2000);`;
    expect(await printedBy(program, {}, failsSyncs)).toEqual(['EIO ok EIO ok ok']);
  });

  test('both of two concurrent writes with O_DSYNC to one page fail', async () => {
    const program = `
      const { O_APPEND, O_CREAT, O_DSYNC, O_WRONLY } = fs.constants;
      const fds = [1, 2].map(() => fs.openSync('log', O_APPEND | O_CREAT | O_DSYNC | O_WRONLY));
      setTimeout(() => fds.forEach((fd) => fs.write(fd, 'x', (error) => console.log(error?.code))), 2000);`;
    expect(await printedBy(program, { disk: { write: '1ms', sync: '5ms' } }, failsSyncs)).toEqual([
      'EIO',
      'EIO',
    ]);
  });

  const briefErrors = {
    at: '1s',
    for: '2s',
    disk: { targets: ['n'], 'io-error': { odds: '100%', on: 'sync' } },
  };

  test.each([
    ['an exit soon after the fault', 'setTimeout(() => process.exit(1), 3000);', 0],
    ['an exit long after the fault', 'setTimeout(() => process.exit(1), 48000);', 1],
    ['a TypeError during the fault', 'null.x;', 1],
  ])('%s gives the right number of findings', async (_, onError, count) => {
    const value = {
      machines: { n: programOf(writer(onError)) },
      duration: '60s',
      recovery: '0s',
      faults: [briefErrors],
    };
    const { scenario, catalogue } = (await loadInput(value as ScenarioValue, {})).loaded;
    expect((await runGuarded(scenario, '1', catalogue, {})).violations).toHaveLength(count);
  });

  test('a much later crash is no reboot, and a later write to the same page saves the dropped one', async () => {
    const program = `${writer("setTimeout(() => { fs.writeSync(fd, 'y'); fs.fsyncSync(fd); }, 2000);")}
      fs.appendFileSync('/dev/shm/boots', 'b');
      console.log(fs.readFileSync('/dev/shm/boots', 'utf8') + fs.readFileSync('log', 'utf8'));`;
    const printed = await printedBy(program, {}, async (sim) => {
      const fault = sim.fault({ disk: { targets: ['n'], 'io-error': { odds: '100%', on: 'sync' } } });
      await sim.sleep('3s');
      fault.heal();
      await sim.sleep('15s');
      await crash(sim, 'keep');
      await crash(sim, 'lose-all');
    });
    expect(printed.filter((line) => line.startsWith('b'))).toEqual(['b', 'bbxy', 'bxy']);
  });

  test.each([
    [{}, true],
    [{ faults: ['kill', 'disk'] }, true],
    [{ faults: ['kill'] }, undefined],
    [{ faults: ['disk'] }, undefined],
    [{ storage: ['keep'] }, undefined],
  ])('the nemesis %j may cause one: %s, also once it is written to a file', async (nemesis, expected) => {
    const load = async (value: object) => (await loadInput(value as ScenarioValue, {})).loaded;
    const { scenario, catalogue } = await load({ machines: { n: programOf('') }, nemesis });
    const again = await load(writeScenario(scenario, catalogue));
    expect([scenario.nemesis!.failsSyncs, again.scenario.nemesis!.failsSyncs]).toEqual([expected, expected]);
    expect(again.scenario.nemesis!.faults).toEqual(scenario.nemesis!.faults);
  });

  test('a scenario without crashes gets none, since the machine would reboot', async () => {
    const value = { machines: { n: programOf('') }, nemesis: {}, without: ['kill'] };
    const { scenario } = (await loadInput(value as ScenarioValue, {})).loaded;
    expect(scenario.nemesis!.failsSyncs).toBeUndefined();
  });
});
