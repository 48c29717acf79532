/** Ordinary Node programs as machines of a scenario. */
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import type { ScenarioValue } from '../../../sim/main.ts';
import type { ScenarioSim, VirtualTime } from '../../../sim/testing/simulate/types.ts';
import { assertBody, type BodyOptions, check, checkBody } from '../../results.ts';

const program = (name: string) => fileURLToPath(new URL(`fixtures/machines/${name}`, import.meta.url));
const ticker = program('ticker.ts');
const careless = program('careless.mjs');

const outputOf = async (machines: BodyOptions['machines'], host: string, time: VirtualTime) => {
  let output: unknown;
  await assertBody({ machines, seeds: ['1'] }, async (sim) => {
    await sim.sleep(time);
    output = { ...sim.outputOf(host), isUp: sim.isUp(host) };
  });
  return output;
};

describe('a program', () => {
  const ticks = ['second 1', 'second 2', 'second 3', 'exits with 2'];
  const start = 'clock started with a,b and red';

  test('has arguments, an environment and an output, and ends with process.exit', async () => {
    const clock = { run: ticker, args: ['a', 'b'], env: { COLOR: 'red' }, mayCrash: true };
    expect(await outputOf({ clock }, 'clock', '9s')).toEqual({
      stdout: [start, ...ticks],
      stderr: [],
      exitStatus: 2,
      isUp: false,
    });
  });

  test('is started again by a supervisor, with fresh variables', async () => {
    const clock = { run: ticker, args: ['a', 'b'], env: { COLOR: 'red' }, restart: '1s' };
    const lines = [start, ...ticks, start, 'second 1'];
    expect(await outputOf({ clock }, 'clock', '5500ms')).toMatchObject({ stdout: lines, isUp: true });
  });

  test('on several machines has several names', async () => {
    await assertBody({ machines: { clock: { run: ticker, count: 2 } } }, async (sim) => {
      await sim.sleep('1s');
      expect(sim.nodes).toEqual(['clock1', 'clock2']);
      expect(sim.outputOf('clock2').stdout[0]).toContain('clock2 started');
    });
  });

  test('is killed, and restarts, like a protocol', async () => {
    await assertBody({ machines: { clock: ticker } }, async (sim) => {
      await sim.sleep('2500ms');
      sim.kill('clock');
      await sim.sleep('2s');
      expect(sim.outputOf('clock').stdout.at(-1)).toBe('second 2');
      sim.restart('clock');
      await sim.sleep('1500ms');
      expect(sim.outputOf('clock').stdout.at(-1)).toBe('second 1');
    });
  });
});

describe('a process that has nothing left to do', () => {
  const ending = (kind: string) => ({ run: program('ends.mjs'), args: [kind], mayCrash: true });
  const end = ['beforeExit 0', 'exit 0'];
  const printed: Readonly<Record<string, string[]>> = {
    nothing: end,
    more: ['beforeExit 0', 'one more', ...end],
    timers: end,
    files: ['text', ...end],
    fetch: ['200', ...end],
    server: end,
    socket: ['bye', ...end],
    code: ['beforeExit 3', 'exit 3'],
    unsettled: ['beforeExit 0', 'exit 13'],
  };

  test('ends like a real one', async () => {
    const kinds = [...Object.keys(printed), 'input'];
    const machines = Object.fromEntries(kinds.map((kind) => [kind, ending(kind)]));
    await assertBody({ machines: { api: program('api.ts'), ...machines }, seeds: 1 }, async (sim) => {
      const running = () => kinds.filter((kind) => sim.isUp(kind));
      await sim.sleep('50ms');
      expect(running()).toEqual(expect.arrayContaining(['more', 'timers', 'server', 'socket', 'input']));
      await sim.sleep('2s');
      expect(running()).toEqual(['input']);
      expect(
        Object.fromEntries(Object.keys(printed).map((kind) => [kind, sim.outputOf(kind).stdout])),
      ).toEqual(printed);
      expect(sim.outputOf('unsettled').stderr.join()).toContain('ends.mjs');
    });
  });

  test('is started again by a supervisor', () =>
    assertBody({ machines: { job: { ...ending('timers'), restart: '1s' } }, seeds: 1 }, async (sim) => {
      await sim.sleep('1500ms');
      expect(sim.outputOf('job').stdout).toEqual([...end, ...end]);
    }));

  test('violates a check if it has failed', async () => {
    const failing = { run: program('ends.mjs'), args: ['code'] };
    const { failure } = await checkBody({ machines: { failing } }, (sim) => sim.sleep('1s'));
    expect(failure?.outcome.violations[0]?.evidence).toMatchObject({
      where: {
        file: expect.stringMatching(/ends\.mjs$/),
        line: expect.any(Number),
        column: expect.any(Number),
      },
    });
  });
});

/** For programs that fail with every seed. */
const once = { seeds: 1 };

test('a failure of the process violates a check, unless something restarts it', async () => {
  const { failure } = await checkBody({ machines: { clock: ticker }, ...once }, (sim) => sim.sleep('5s'));
  const { check, evidence } = failure!.outcome.violations[0]!;
  expect(check).toBe('no-uncaught-error');
  expect(evidence).toMatchObject({ where: { file: expect.stringMatching(/ticker\.ts$/), line: 10 } });
});

describe('an uncaught error', () => {
  test('violates a check', async () => {
    const { failure } = await checkBody({ machines: { careless }, ...once }, (sim) => sim.sleep('5s'));
    expect(failure?.outcome.violations[0]).toMatchObject({
      check: 'no-uncaught-error',
      about: { hosts: ['careless'] },
    });
  });

  test('reaches the handlers of the program', async () => {
    const stderr = ['rejection: one', 'exception: two'];
    expect(
      await outputOf({ careless: { run: careless, args: ['careful'] } }, 'careless', '5s'),
    ).toMatchObject({ stderr });
  });

  test('that is allowed ends the process', async () => {
    const output = await outputOf({ careless: { run: careless, mayCrash: true } }, 'careless', '5s');
    expect(output).toMatchObject({ stderr: ['Uncaught Error: one'], isUp: false });
  });
});

test('a process that prints without an end fails', async () => {
  const { failure } = await checkBody({ machines: { printer: program('floods.cjs') }, ...once }, (sim) =>
    sim.sleep('1s'),
  );
  expect(failure?.outcome.violations[0]?.message).toMatch(/^printer .*64 MB.*floods\.cjs:3/);
});

describe('an orderly stop', () => {
  const stopped = (args: string[], body: (sim: ScenarioSim) => Promise<void>) =>
    assertBody(
      { machines: { server: { run: program('stops.cjs'), args, grace: '2s' } }, seeds: 1 },
      async (sim) => {
        await sim.sleep('1s');
        sim.fault({ restart: { targets: ['server'], down: '2s' } });
        await body(sim);
      },
    );

  test('sends SIGTERM, and gives the program time to shut down', () =>
    stopped([], async (sim) => {
      await sim.sleep('400ms');
      expect(sim.isUp('server')).toBe(true);
      await sim.sleep('200ms');
      expect(sim.isUp('server')).toBe(false);
      await sim.sleep('2s');
      expect(sim.outputOf('server').stdout).toEqual(['started', 'SIGTERM', 'started']);
    }));

  test('kills a program that does not shut down', () =>
    stopped(['stubborn'], async (sim) => {
      await sim.sleep('1900ms');
      expect(sim.outputOf('server').stdout).toEqual(['started', 'SIGTERM']);
      await sim.sleep('1s');
      expect(sim.outputOf('server').stdout).toEqual(['started', 'SIGTERM', 'started']);
    }));
});

test('a scenario with machines is deterministic under faults', async () => {
  const scenario: ScenarioValue = {
    machines: { clock: { run: ticker, count: 2, restart: '1s' } },
    duration: '10s',
    nemesis: { faults: ['kill', 'pause', 'slow'] },
    atLeast: { operations: 0 },
  };
  const [first, second] = [await check(scenario, { seeds: 3 }), await check(scenario, { seeds: 3 })];
  const prints = ({ outcomes }: typeof first) => outcomes.map(({ fingerprint }) => fingerprint);
  expect(first.verdict).toBe('passed');
  expect(prints(second)).toEqual(prints(first));
});
