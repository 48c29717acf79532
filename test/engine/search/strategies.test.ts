/** The faults that strategies add to those of the nemesis. */
import { describe, expect, test } from 'vitest';
import type { Outcome } from '../../../sim/engine/index.ts';
import { planOf } from '../../../sim/engine/run/plan.ts';
import { runOf, type Setup, scenarioOf } from '../run/fixture.ts';

/** @param nemesis its fields */
const runsOf = async (strategy: string, nemesis: string, server?: Setup['server'], count = 20, nodes = 1) => {
  const setup = {
    lines: [`nodes: ${nodes}`, `nemesis: { ${nemesis}, budget: { down: none } }`],
    ...(server && { server }),
  };
  const outcomes = [];
  for (let seed = 1; seed <= count; seed += 1) {
    outcomes.push(await runOf({ ...setup, seed: `${seed}${strategy}`, options: { record: 'full' } }));
  }
  return { setup, outcomes, faults: outcomes.flatMap(({ record }) => record!.faults) };
};

describe('priorities', () => {
  const starvedBy = async (kinds: string) => {
    const { faults } = await runsOf('+priorities', `faults: [${kinds}], every: 200ms, lasts: 400ms`);
    return faults.flatMap(({ fault, atUs, forUs }) =>
      fault.kind === 'packet' && fault.message ? { ...fault, endUs: atUs + forUs! } : [],
    );
  };

  test('delay or lose each kind of message, and stop before the recovery phase', async () => {
    const starved = await starvedBy('packet');
    expect(new Set(starved.map(({ message }) => message))).toEqual(
      new Set(['get', 'get answer', 'put', 'put answer']),
    );
    expect(new Set(starved.map(({ loss }) => loss[0]))).toEqual(new Set([0, 1]));
    expect(Math.max(...starved.map(({ endUs }) => endUs))).toBeLessThan(2_000_000);
  });

  test('do only what the nemesis may do', async () => {
    expect(await starvedBy('pause')).toEqual([]);
    const starved = await starvedBy('{ kind: packet, variants: [delay] }');
    expect(new Set(starved.map(({ loss }) => loss[0]))).toEqual(new Set([0]));
  });
});

test('a packet fault for one kind of message spares the others', async () => {
  const lines = ['faults: [{ at: 0s, for: 1s, packet: { targets: all, message: put answer, loss: 100% } }]'];
  const { record } = await runOf({ lines, options: { record: 'full' } });
  const lost = record!.trace.flatMap((event) => (event.type === 'lost' ? event.message : []));
  expect(new Set(lost)).toEqual(new Set(['put answer']));
});

const overwrites: Setup['server'] = async ({ disk, clock }) => {
  await disk.write('file', 0, new Uint8Array(8));
  await disk.sync('file');
  await clock.sleep(500);
  await disk.truncate('file', 4);
  await disk.write('file', 4, new Uint8Array(2));
  await disk.sync('file');
};

describe('faults that are aimed at events', () => {
  test('hit an event that happens only once', async () => {
    const server: Setup['server'] = (host) => void host.clock.after(700, () => host.log('once'));
    const hitsOf = async (strategy: string) => {
      const { outcomes } = await runsOf(
        strategy,
        'faults: [pause], every: 1900ms, targets: [one]',
        server,
        40,
      );
      return outcomes.filter(({ record }) => {
        const once = record!.trace.find((event) => event.type === 'log');
        return record!.faults.some(({ atUs }) => atUs - 1 === once?.atUs);
      }).length;
    };
    expect(await hitsOf('+events')).toBeGreaterThan(1);
    expect(await hitsOf('')).toBe(0);
  });

  test('cut the power after a restarted server has served what the last one had not synced', async () => {
    const lossesIf = async (syncsAtBoot: boolean) => {
      const server: Setup['server'] = async ({ disk, clock }) => {
        for (let isDue = syncsAtBoot; ; isDue = true) {
          if (isDue) await Promise.all([disk.sync('file'), disk.syncNames()]);
          await clock.sleep(200);
          await disk.write('file', await disk.size('file'), new Uint8Array(1));
        }
      };
      const { faults } = await runsOf(
        '+events',
        'faults: [kill], every: 1900ms, lasts: 10ms, targets: [one]',
        server,
      );
      return faults.filter(({ label }) => label.startsWith('inherited')).length;
    };
    expect(await lossesIf(false)).toBeGreaterThan(5 + 3 * (await lossesIf(true)));
  });

  test('cut the power while durable data is overwritten, if kills may tear writes', async () => {
    const tornBy = async (storage: string) => {
      const { faults } = await runsOf(
        '+events',
        `faults: [kill], every: 1900ms, lasts: 10ms, targets: [one], storage: [${storage}]`,
        overwrites,
        3,
      );
      return faults.filter(({ label }) => label.startsWith('overwrite')).map(({ fault }) => fault);
    };
    expect((await tornBy('keep, torn'))[0]).toMatchObject({ kind: 'kill', storage: 'torn' });
    expect(await tornBy('keep')).toEqual([]);
  });
});

describe('majorities', () => {
  const partitionsBy = async (nemesis: string) => {
    const { outcomes } = await runsOf('+majorities', nemesis, undefined, 5, 3);
    return outcomes.map(({ record }) => record!.faults.filter(({ label }) => label.startsWith('majority')));
  };

  test('cut off one minority after another, without a gap, until the recovery phase', async () => {
    const minorities = new Set<string>();
    for (const splits of await partitionsBy('faults: [partition], every: 400ms, lasts: 300ms')) {
      expect(splits.map(({ atUs }) => atUs).slice(1)).toEqual(
        splits.map(({ atUs, forUs }) => atUs + forUs!).slice(0, -1),
      );
      // A fault without a length lasts until the recovery phase.
      expect(splits.at(-1)).not.toHaveProperty('forUs');
      for (const { fault } of splits) {
        if ('groups' in fault) minorities.add(fault.groups[1]!.filter((id) => id.startsWith('n')).join());
      }
    }
    expect([...minorities].sort()).toEqual(['n1', 'n2', 'n3']);
  });

  test.each([
    'faults: [kill], every: 400ms, lasts: 300ms',
    'faults: [{ kind: partition, variants: [isolate] }], every: 400ms, lasts: 300ms',
    'faults: [partition], every: 1s, lasts: 100ms',
  ])('leave a milder nemesis alone: %s', async (nemesis) => {
    expect((await partitionsBy(nemesis)).flat()).toEqual([]);
  });
});

test('a script lets a machine do what it did before a crash at the first effect of its turn', async () => {
  const server: Setup['server'] = async (host) => {
    await host.disk.write('file', 0, new Uint8Array(8));
    await host.disk.sync('file');
    for (const offset of [0, 4]) await host.disk.write('file', offset, new Uint8Array(4));
    host.log('overwritten');
    await host.disk.sync('file');
  };
  const { setup, outcomes } = await runsOf(
    '+events',
    'faults: [kill], every: 1900ms, targets: [one]',
    server,
    3,
  );
  const logsOf = ({ record }: Outcome) =>
    record!.trace.flatMap(({ type, atUs }) => (type === 'log' ? [atUs] : []));
  expect(outcomes.some(({ record }) => record!.faults.some(({ label }) => label === 'overwrite 1'))).toBe(
    true,
  );
  for (const outcome of outcomes) {
    const change = () => planOf(scenarioOf(setup), outcome);
    const scripted = await runOf({ ...setup, change, seed: outcome.seed, options: { record: 'full' } });
    expect(logsOf(scripted)).toEqual(logsOf(outcome));
  }
});

test.each(['+priorities', '+events', '+majorities'])(
  'the faults of %s can be written as a script, for shrinking',
  async (strategy) => {
    const { setup, outcomes } = await runsOf(
      strategy,
      'faults: [kill, packet, partition], every: 400ms, lasts: 200ms',
      overwrites,
      8,
      3,
    );
    for (const outcome of outcomes) {
      const change = () => planOf(scenarioOf(setup), outcome);
      const { record, damage } = await runOf({
        ...setup,
        change,
        seed: outcome.seed,
        options: { record: 'full' },
      });
      expect(record!.history).toEqual(outcome.record!.history);
      expect(damage).toEqual(outcome.damage);
    }
  },
);
