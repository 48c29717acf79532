/** When a test passes, and what happens to a failure. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { Sim } from '../../../sim/testing/simulate/types.ts';
import { calm, failure, Lab, passes } from './lab.ts';
import { lateCopy } from './subjects.ts';

/** A counter that counts a repeated datagram twice. */
const additions = (type: string, isFaulty: boolean, onRun?: () => void) => async (sim: Sim) => {
  onRun?.();
  const seen: number[] = [];
  const [app] = await sim.machines('n', 2, (m) => {
    m.onMessage(({ id }) => void ((isFaulty || !seen.includes(id)) && seen.push(id)));
    return { add: (id: number) => m.send('n2', { type, id }) };
  });
  for (let id = 0; id < 10; id += 1) await app.add(id);
  await sim.sleep('1m');
  expect(seen.length).toBe(new Set(seen).size);
};

test('a failure that is rare gets a line below a frequent one', async () => {
  const { message } = await failure({ faults: [], seeds: 40 }, (sim) => {
    const number = Math.floor(10 * Math.random());
    if (number === 9) throw new Error('the rare bug');
    if (number < 8) throw new Error(`the frequent bug ${sim.now}`);
  });
  expect(message).toMatch(/^the frequent bug/);
  expect(message.match(/seed \d+ fails in another way: .*/g)).toEqual([
    expect.stringContaining('the rare bug'),
  ]);
});

describe('a test that asks for faults', () => {
  test('gets them although it is over in a moment', async () => {
    let revealing = 0;
    await passes({ faults: ['packet'] }, (sim) => additions('add', true)(sim).catch(() => ++revealing));
    expect(revealing).toBeGreaterThanOrEqual(10);
  });

  test('does not pass if none has an effect', async () => {
    const body = async (sim: Sim) => (await sim.machines('n', 2, () => ({ get: () => 1 })))[0].get();
    expect((await failure({ faults: ['packet'], seeds: 3 }, body)).message).toContain('none had an effect');
    await passes({ faults: [], seeds: 3 }, body);
  });

  test('does not pass with only the faults of its own body', async () => {
    const { message } = await failure({ faults: ['packet'], seeds: 2 }, async (sim) => {
      sim.kill(await sim.machines('n', 1, () => ({}))).heal();
    });
    expect(message).toContain('none had an effect');
  });

  test('does not pass if fc.pre discards every run', async () => {
    expect((await failure({ seeds: 2 }, () => fc.pre(false))).message).toContain('discarded every run');
  });

  test('does not pass if its checks have had nothing to judge', async () => {
    expect((await failure({ ...calm, checks: ['linearizable'] }, () => {})).message).toContain(
      'inconclusive',
    );
  });
});

describe('a pass warns', () => {
  const warningsOf = async (...given: Parameters<Lab['simulate']>) => {
    const lab = new Lab();
    await lab.simulate(...given);
    return lab.warnings;
  };
  test('of an object that has outlived a crash without a visible change', async () => {
    const restarts = (build: () => object) => async (sim: Sim) => {
      sim.kill(await sim.machines('n', 1, build)).heal();
      await sim.sleep('1s');
    };
    const shared = new Map();
    expect(
      await warningsOf(
        calm,
        restarts(() => shared),
      ),
    ).toEqual([expect.stringContaining('the same object after n1 crashed')]);
    expect(
      await warningsOf(
        calm,
        restarts(() => new Map()),
      ),
    ).toEqual([]);
  });

  test('of nothing if a machine is killed again while it boots', async () => {
    const body = async (sim: Sim) => {
      const nodes = await sim.machines(
        'n',
        1,
        () => new Promise<object>((resolve) => setTimeout(resolve, 100, new Map())),
      );
      for (const ms of [50, 500]) {
        sim.kill(nodes).heal();
        await sim.sleep(ms);
      }
    };
    expect(await warningsOf(calm, body)).toEqual([]);
  });

  test('that no message was sent, unless it has no faults of the network', async () => {
    const body = async (sim: Sim) => (await sim.machines('n', 1, () => ({ get: () => 1 })))[0].get();
    expect(await warningsOf({}, body)).toEqual([expect.stringContaining('no message')]);
    expect(await warningsOf({ faults: ['pause'] }, body)).toEqual([]);
  });
});

test('the trace of one seed tells of a crash once, and in plain words', async () => {
  vi.stubEnv('SKERRY_SEED', '1');
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  onTestFinished(() => {
    log.mockRestore();
    vi.unstubAllEnvs();
  });
  await passes(calm, async (sim) => {
    const [node] = await sim.machines('n', 1, () => ({ wait: () => sim.sleep('1s') }));
    setTimeout(() => sim.kill(node), 5);
    await node.wait().catch(() => {});
  });
  expect(log.mock.calls.join().match(/was killed|outcome unknown/g)).toEqual([
    'was killed',
    'outcome unknown',
  ]);
});

test('the trace of one seed has calls with their machines and arguments, and each pause once', async () => {
  vi.stubEnv('SKERRY_SEED', '1');
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  onTestFinished(() => void vi.unstubAllEnvs().restoreAllMocks());
  await passes(calm, async (sim) => {
    const [db] = await sim.machines('db', 1, () => ({ double: (value: number) => 2 * value }));
    const [app] = await sim.machines('app', 1, () => ({ next: (value: number) => db.double(value + 1) }));
    sim.pause(db).heal();
    await app.next(7);
  });
  const printed = log.mock.calls.join();
  expect(printed).toMatch(/next\(7\) on app1.*db1 +received from app1: double.*8/s);
  expect(printed.match(/paused|resumed/g)).toEqual(['paused', 'resumed']);
});

describe('a failure', () => {
  test('only says that it needs the faults without which it has passed', async () => {
    const body = async (sim: Sim) => {
      sim.pause(await sim.machines('idle', 1, () => ({})));
      await additions('add', true)(sim);
    };
    const lab = new Lab();
    expect((await lab.failure({}, body)).message).toMatch(/This run needs the duplicated add[^,]*\.\n/);
    const unshrunk = new Lab();
    unshrunk.isLate = () => true;
    expect((await unshrunk.failure({}, body)).message).not.toContain('needs');
  });

  test('shows the retry that has done the harm, and does not count the polls of eventually', async () => {
    const { message } = await failure({ faults: ['kill'] }, async (sim) => {
      const [db] = await sim.machines('db', 1, ({ storage }) => {
        const seen = new Set<number>();
        const total = () => storage.get('total') ?? 0;
        const add = (id: number) =>
          void (seen.has(id) || (seen.add(id) && storage.set('total', total() + 1)));
        return { add, total };
      });
      const add = (id: number): Promise<void> => db.add(id).catch(() => add(id));
      const [app] = await sim.machines('app', 1, () => ({ add }), { without: ['kill'] });
      await app.add(7);
      await sim.eventually(async () => expect(await db.total()).toBe(1));
    });
    expect(message.match(/app1 → db1: add/g)).toHaveLength(2);
    expect(message).not.toMatch(/Left out|null/);
  });

  test('looks like the error of the test, and has its smallest values and faults', async () => {
    const lab = new Lab();
    const error = await lab.failure({ faults: ['partition', 'packet', 'pause'] }, lateCopy.body(true));
    expect(error).toMatchObject({ name: 'SimulationError', operator: '==' });
    expect(error.stack).toMatch(/\n +at .*subjects\.ts:\d+/);
    expect(error.message).toMatch(/drawn: \[ (0, 1|1, 0) \]/);
    expect(error.message).toMatch(/n1 → n\d: copy .*sent .* earlier/);
    expect(lab.saved).toHaveLength(1);
    expect(lab.saved[0]!.plan.faults.length).toBeLessThanOrEqual(2);
  });

  test('shows the data on a link, and the fault that has hit them', async () => {
    const { message } = await failure({ faults: ['packet'] }, async (sim) => {
      const heard: unknown[] = [];
      const [node] = await sim.machines('n', 2, (m) => {
        const own = { tell: () => {} };
        m.links((link) => {
          own.tell = () => link.send({ type: 'news', item: 7 });
          link.onMessage((news) => heard.push(news));
        });
        return own;
      });
      await node.tell();
      await sim.eventually(() => expect(heard).toHaveLength(1));
    });
    expect(message).toMatch(/n1 → n2: news .*item 7.*lost with its connection/);
  });

  test('shrinks the commands of fast-check', async () => {
    const { message } = await failure({ faults: [] }, async (sim) => {
      const [real] = await sim.machines('n', 1, () => ({
        double: (value: number) => (value > 5 ? 0 : 2 * value),
      }));
      const double = fc.nat(9).map((value) => ({
        check: () => true,
        run: async () => expect(await real.double(value)).toBe(2 * value),
        toString: () => `double(${value})`,
      }));
      await fc.asyncModelRun(() => ({ model: {}, real }), sim.draw(fc.commands([double])));
    });
    expect(message).toMatch(/drawn: double\(6\)( \/\*.*)?\n/);
  });

  test('is saved before it is shrunk, and shrinking prints nothing', async () => {
    const lab = new Lab();
    // A spy on `console.log` would bypass skerry's wrapper if another test has installed that for good. Only printing calls this.
    const format = vi.fn(() => 'a run');
    const wasSaved: boolean[] = [];
    lab.isLate = () => !wasSaved.push(existsSync(lab.file));
    const { seed } = await lab.failure(
      {},
      additions('add', true, () => console.log('%s', { toString: format })),
    );
    expect([wasSaved[0], format.mock.calls.length]).toEqual([true, Number(seed)]);
  });

  test('is reported as it is if the test is about to time out', async () => {
    const lab = new Lab();
    lab.isLate = () => true;
    expect((await lab.failure({}, additions('add', true))).message).toMatch(/^expected .*about to time out/s);
  });

  test('is the only run next time, and is still tried first once it is fixed', async () => {
    const [lab, onRun] = [new Lab(), vi.fn()];
    const first = await lab.failure({}, additions('add', true));
    const second = await lab.failure({}, additions('add', true, onRun));
    expect(second.message.split('\n')[0]).toBe(first.message.split('\n')[0]);
    expect(onRun).toHaveBeenCalledOnce();
    await lab.simulate({ seeds: 5 }, additions('add', false));
    expect([lab.warnings, lab.saved.length]).toEqual([[], 1]);
  });

  test.each([
    ['its message has another name', {}, 'plus', 'do not take effect'],
    ['the test has other faults', { faults: ['partition'] }, 'add', 'needs the fault packet'],
  ] as const)('says that it tests nothing any more if %s', async (_, options, type, warning) => {
    const lab = new Lab();
    await lab.failure({}, additions('add', true));
    await lab.simulate({ ...options, seeds: 10 }, additions(type, false));
    expect(lab.warnings).toEqual([expect.stringContaining(warning)]);
  });

  test('still runs first under other options that allow its faults', async () => {
    const lab = new Lab();
    await lab.failure({ faults: ['partition', 'packet', 'pause'] }, additions('add', true));
    expect((await lab.failure({ seeds: 1 }, additions('add', true))).message).toContain('was the only run');
  });

  test('ends with a command that repeats it, and shrinks and saves it where it was not saved', async () => {
    const { message } = await failure({}, additions('add', true));
    vi.stubEnv('SKERRY_SEED', /SKERRY_SEED=(\d+) npx vitest run/.exec(message)![1]);
    vi.spyOn(console, 'log').mockImplementation(() => {});
    onTestFinished(() => void vi.unstubAllEnvs().restoreAllMocks());
    const lab = new Lab();
    expect((await lab.failure({}, additions('add', true))).message).toContain('This run needs');
    expect(lab.saved[0]!.plan.faults).toHaveLength(1);
    await lab.failure({}, additions('add', true));
    expect(lab.saved).toHaveLength(1);
  });

  test('is found whatever seed test.prop has put in the title (with seed=-5)', async () => {
    const lab = new Lab();
    await lab.failure(calm, () => expect.fail());
    const stored = () => JSON.parse(readFileSync(lab.file, 'utf8')).tests;
    const [name] = Object.keys(stored());
    expect(name).toMatch(/title$/);
    const { isOwn: _, ...old } = lab.saved[0]!;
    const entries = Array.from({ length: 12 }, (_, at) => [
      `${name} (with seed=${at})`,
      [{ ...old, seed: `7${at}` }],
    ]);
    writeFileSync(lab.file, JSON.stringify(Object.fromEntries(entries)));
    let runs = 0;
    await lab.failure(calm, () => expect(++runs).toBeLessThanOrEqual(12));
    expect(stored()).toEqual({ [name!]: expect.objectContaining({ length: 13 }) });
  });

  test('in a damaged file is not ignored', async () => {
    const lab = new Lab();
    await lab.failure({}, additions('add', true));
    writeFileSync(lab.file, '<<<<<<< ours');
    await expect(lab.simulate({}, additions('add', false))).rejects.toThrow('not a list of saved failures');
  });

  test('that does not repeat is still reported', async () => {
    let runs = 0;
    const { message } = await failure(calm, () => expect(++runs).not.toBe(2));
    expect(message).toMatch(/^expected 2 not to be 2.*did not fail when it was run again/s);
  });

  test('may be that the test polls for ever', async () => {
    const { message } = await failure({ faults: [], seeds: 1 }, async (sim) => {
      for (;;) await sim.sleep(1);
    });
    expect(message).toContain('if it polls in a loop');
  });

  test('may be a soft assertion', async () => {
    expect((await failure(calm, () => expect.soft(1).toBe(2))).message).toMatch(/^expected 1 to be 2/);
  });

  test.each<[string, (sim: Sim) => unknown, string]>([
    ['a promise that nothing settles', () => new Promise(() => {}), 'a promise that nothing settles'],
    [
      'a machine that stays down, while another one is busy',
      async (sim) => {
        const [node] = await sim.machines('n', 2, () => ({ timer: setInterval(() => {}, 10), get: () => 1 }));
        sim.kill(node);
        await node.get();
      },
      'get on n1, which is down',
    ],
  ])('may be that the test waits for %s', async (_, body, what) => {
    expect((await failure(calm, body)).message).toContain(`never ended: it was waiting for ${what}`);
  });
});

describe('state that outlives a run', () => {
  test('does no harm if it is a pool of ids', async () => {
    const lab = new Lab();
    const pool: number[] = [];
    const nextId = () => pool.pop() ?? pool[pool.push(...crypto.getRandomValues(new Uint32Array(16))) - 1];
    await lab.simulate(calm, async (sim) => {
      const [node] = await sim.machines('n', 2, (m) => {
        m.onMessage(() => {});
        return { tell: () => m.send('n2', { id: nextId(), other: Math.random() }) };
      });
      await node.tell();
      await sim.sleep(100 * Math.random());
    });
    expect(lab.warnings).toEqual([]);
  });

  test('is blamed, and no failure is saved, if it makes a seed fail that has passed', async () => {
    const lab = new Lab();
    let runs = 0;
    const { message } = await lab.failure(calm, () => expect(++runs).toBe(1));
    expect(message).toMatch(/seed 1 passed at first, but now fails.*m\.load/s);
    expect(existsSync(lab.file)).toBe(false);
  });

  test('keeps the test from passing if it changes what happens', async () => {
    let backoffMs = 0;
    expect((await failure(calm, (sim) => sim.sleep(++backoffMs))).message).toMatch(/differed.*m\.load/s);
  });

  test('does no harm if it only changes the first run, as a cache does', () => {
    let runs = 0;
    return passes(calm, (sim) => sim.sleep(++runs === 1 ? 2 : 1));
  });
});

test('SKERRY_SEED runs one seed, and prints its events', async () => {
  const [log, onRun] = [vi.spyOn(console, 'log').mockImplementation(() => {}), vi.fn()];
  vi.stubEnv('SKERRY_SEED', '17');
  await passes({}, additions('add', false, onRun)).finally(() => vi.unstubAllEnvs());
  const printed = log.mock.calls;
  log.mockRestore();
  expect([onRun.mock.calls.length, printed]).toEqual([1, [[expect.stringMatching(/^seed 17: passed\n/)]]]);
});

describe('a saved failure with drawn values', () => {
  const drawing = (values: fc.Arbitrary<number>, bad: number) => (sim: Sim) =>
    expect(sim.draw(values)).not.toBe(bad);

  async function labWithFailure(): Promise<Lab> {
    const lab = new Lab();
    await lab.failure(calm, drawing(fc.constant(7), 7));
    return lab;
  }
  const aboutValues = ({ warnings }: Lab) => warnings.filter((text) => text.includes('saved failure'));

  test('passes quietly with the same values', async () => {
    const lab = await labWithFailure();
    await lab.simulate(calm, drawing(fc.constant(7), 0));
    expect(aboutValues(lab)).toEqual([]);
  });

  test('does not pass in silence with other values', async () => {
    const lab = await labWithFailure();
    await lab.simulate(calm, drawing(fc.constant(8), 7));
    expect(aboutValues(lab)).toEqual([expect.stringContaining('had the values 7, but passes with 8')]);
  });

  test('nor if its file is of format 1, which has no values', async () => {
    const lab = await labWithFailure();
    const { tests } = JSON.parse(readFileSync(lab.file, 'utf8'));
    writeFileSync(
      lab.file,
      JSON.stringify(tests, (key, value) => (key === 'values' ? undefined : value)),
    );
    await lab.simulate(calm, drawing(fc.constant(8), 7));
    expect(aboutValues(lab)).toEqual([expect.stringContaining('may have had other values')]);
  });
});

test('a saved failure of commands passes quietly once more of them run', async () => {
  const lab = new Lab();
  const step = fc.constant({
    check: () => true,
    run: (_: object, real: () => void) => real(),
    toString: () => 'step',
  });
  const steps = fc.noShrink(fc.commands([step], { size: 'large' }));
  const running = (real: () => void) => (sim: Sim) =>
    fc.modelRun(() => ({ model: {}, real }), sim.draw(steps));
  await lab.failure(
    calm,
    running(() => expect.fail('a bug')),
  );
  await lab.simulate(
    calm,
    running(() => {}),
  );
  expect(lab.warnings.filter((text) => text.includes('saved failure'))).toEqual([]);
});

test('faults and workloads may be named in any letter case', () =>
  passes({ faults: ['Kill' as 'kill'], workload: 'KV', seeds: 5 }, (sim) =>
    sim.machines('db', 1, ({ storage }) => ({
      get: (key: string) => storage.get(key),
      put: (key: string, value: number) => void storage.set(key, value),
    })),
  ));
