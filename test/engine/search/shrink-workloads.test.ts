/** A user's own workload: what its plan holds, how its failures shrink, and what the report says if something goes wrong. */
import { expect, test } from 'vitest';
import { clientKind } from '../../../protocols/clients.ts';
import type { Host } from '../../../protocols/host.ts';
import type { Protocol } from '../../../protocols/protocol.ts';
import { shrinkingCaveats } from '../../../reports/words/plans.ts';
import {
  type Check,
  createCatalogue,
  defineWorkload,
  failed,
  type History,
  parseScenario,
  passed,
  type Shrunk,
  shrink,
  simulate,
  type Trial,
  type Workload,
} from '../../../sim/engine/index.ts';
import { firstDifference, planOf } from '../../../sim/engine/run/plan.ts';
import { validateModule } from '../../../sim/engine/scenario/catalogue/validation.ts';
import type { ShrinkOptions } from '../../../sim/engine/search/shrink/shrinker.ts';
import { makePump } from '../../../sim/sandbox/guards/pump.ts';

type Wire = { echo(value: number): number };

const protocol: Protocol = {
  name: 'echo',
  about: 'A server that answers with what it was sent.',
  options: {},
  roles: {
    server: { prefix: 'n', count: 1, program: () => (host: Host<Wire>) => host.on('echo', (value) => value) },
  },
  clients: {
    echo: (host: Host<Wire>) => (value: number) => host.call('n1', 'echo', value, { timeoutMs: 100 }),
  },
};

/** Each visit opens, writes and closes. Only the write is optional. */
const visits = defineWorkload({
  name: 'visits',
  about: 'Visits.',
  needs: clientKind<(value: number) => Promise<number>>('echo'),
  operations: ['open', 'write', 'close'],
  checks: ['test'],
  handlers:
    ({ client, operate }) =>
    (command) =>
      operate(command, async () => ({ value: await client(Number(command.value)) })),
  async generate(ask, { think, fresh }) {
    for (;;) {
      await think();
      const value = fresh();
      await ask({ f: 'open', value });
      await ask({ f: 'write', value }, { isOptional: true });
      await ask({ f: 'close', value });
    }
  },
});

/** Fails if the server has answered this operation with 7. */
const failingAt = (f: string, more: Partial<Pick<Check, 'timing'>> & { kind?: 'eventually' } = {}) => ({
  ...more,
  isViolated: (history: History) => history.some((operation) => operation.f === f && operation.output === 7),
});

async function runnerOf(workload: Workload, { isViolated, ...traits } = failingAt('none'), faults = '') {
  const check: Check = {
    name: 'test',
    about: 'A check of a test.',
    kind: 'history',
    judge: ({ history }) =>
      isViolated(history) ? failed({ check: 'test', message: 'seven', about: {} }) : passed,
    ...traits,
  };
  const catalogue = createCatalogue({ protocols: [protocol], workloads: [workload], checks: [check] });
  const text = `protocol: echo\nduration: 1s\nrecovery: 100ms\nfaults: [${faults}]\nworkload: { type: visits, clients: 2, rate: 20 }`;
  const parsed = parseScenario(text, { file: 'x.yaml', catalogue });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const pump = await makePump();
  const trial: Trial = (scenario, seed, record, replay) =>
    simulate(scenario, seed, catalogue, pump, { record, ...(replay && { replay }) });
  const { scenario } = parsed;
  const outcome = await trial(scenario, '1', 'full');
  return {
    scenario,
    outcome,
    difference: async () => firstDifference(outcome, await trial(planOf(scenario, outcome), '1', 'full')),
    shrunk: async (through = trial, more: Partial<ShrinkOptions> = {}) =>
      (await shrink(scenario, outcome, through, {
        catalogue,
        nowMs: () => 0,
        budget: { runs: 400 },
        ...more,
      }))!,
    trial,
  };
}

const shrunkBy = async (...args: Parameters<typeof runnerOf>) => (await runnerOf(...args)).shrunk();
const operationsOf = ({ scenario }: Shrunk) => scenario.workload.script?.map(({ f }) => f);

test('a close keeps its open, whereas an optional operation is removed by itself', async () => {
  const shrunk = await shrunkBy(visits, failingAt('close'));
  expect(operationsOf(shrunk)).toEqual(['open', 'close']);
  expect(shrinkingCaveats(shrunk)).toEqual([]);
});

test('an optional operation needs no other', async () => {
  expect(operationsOf(await shrunkBy(visits, failingAt('write')))).toEqual(['write']);
});

test('a group is cut off after the violation, unless the check is about progress', async () => {
  expect(operationsOf(await shrunkBy(visits, failingAt('open')))).toEqual(['open']);
  expect(operationsOf(await shrunkBy(visits, failingAt('open', { kind: 'eventually' })))).toEqual([
    'open',
    'close',
  ]);
});

test('every run belongs to a pass, and so does every gain', async () => {
  const { passes, runs } = await shrunkBy(visits, failingAt('open'));
  expect(passes.reduce((sum, pass) => sum + pass.runs, 0)).toBe(runs);
  expect(passes.filter(({ gains }) => gains > 0).map(({ name }) => name)).toEqual(
    expect.arrayContaining(['operations', 'ends of groups', 'rounder times']),
  );
});

test('a gain is reported at once, even if no further run follows', async () => {
  const { shrunk } = await runnerOf(visits, failingAt('open'));
  const reported: { runs: number; gains: number }[] = [];
  await shrunk(undefined, { onProgress: (progress) => reported.push(progress), budget: { runs: 20 } });
  const first = reported.findIndex(({ gains }) => gains > 0);
  expect(reported[first]).toMatchObject({ gains: 1, runs: reported[first - 1]!.runs });
});

test('a plan makes a slow client wait for each sleep of no length', async () => {
  const napping = defineWorkload({
    ...visits,
    async generate(ask, { sleep }) {
      for (const value of [1, 2]) await sleep(0).then(() => ask({ f: 'write', value }));
    },
  });
  const slow = '{ at: 0s, for: 500ms, slow: { targets: [c1], cost: 5ms } }';
  expect(await (await runnerOf(napping, undefined, slow)).difference()).toBeUndefined();
});

test('a check of a rate keeps the faults that its scenario lists', async () => {
  const check = failingAt('open', { timing: { class: 'rate', due: ['recovery'] } });
  const { scenario } = await shrunkBy(visits, check, '{ at: 10ms, for: 20ms, pause: [n1] }');
  expect(scenario.faults).toMatchObject([{ forUs: 20_000 }]);
});

test('a check that needs the load keeps the workload, and the report says so', async () => {
  const shrunk = await shrunkBy(visits, failingAt('open', { timing: { class: 'rate', due: ['recovery'] } }));
  expect([operationsOf(shrunk), shrunk.keptOperations]).toEqual([undefined, 'needs-load']);
  expect(shrinkingCaveats(shrunk)).toHaveLength(1);
});

test('an error in a smaller run is reported with its pass and its stack, and the failure is not lost', async () => {
  const { shrunk, trial } = await runnerOf(visits, failingAt('write'));
  const result = await shrunk((scenario, ...rest) => {
    if (scenario.workload.script?.length === 0) throw new RangeError('the engine has a bug');
    return trial(scenario, ...rest);
  });
  expect(operationsOf(result)).toEqual(['write']);
  expect(result.errors).toMatchObject({ pass: 'whole clients' });
  expect(shrinkingCaveats(result).join('\n')).toMatch(/RangeError: the engine has a bug\n.*shrink-workloads/);
});

/** Its generator tells the handlers what to send through a variable, which no plan records. */
const leaky = defineWorkload({
  name: 'visits',
  about: 'Visits.',
  needs: visits.needs,
  checks: ['test'],
  view: ({ run }) => run.shared!(createNote),
  handlers({ client, operate, run }) {
    const note = run.shared!(createNote);
    return (command) => operate(command, async () => ({ value: await client(note.value) }));
  },
  async generate(ask, { view: note, think, fresh }) {
    for (;;) {
      await think();
      note.value = fresh();
      await ask({ f: 'write' });
    }
  },
});
const createNote = () => ({ value: 0 });

test('if the plan of a run lacks its violation, the operations are kept, and the first difference is named', async () => {
  const shrunk = await shrunkBy(leaky, failingAt('write'));
  expect(shrunk).toMatchObject({
    keptOperations: 'plan-differs',
    planDifference: {
      original: { stage: 'return', operation: { f: 'write', output: 1 } },
      planned: { stage: 'return', operation: { f: 'write', output: 0 } },
    },
  });
  expect(shrinkingCaveats(shrunk).join()).toMatch(/write returns 1 at .*write returns 0 at/);
});

test('the operations are also kept if the plan violates the check with another history', async () => {
  const shrunk = await shrunkBy(leaky, { isViolated: ({ length }) => length > 0 });
  expect([operationsOf(shrunk), shrunk.keptOperations, shrunk.planDifference?.type]).toEqual([
    undefined,
    'plan-differs',
    'history',
  ]);
});

test('a generator may use the same label for its random choices as the handlers', async () => {
  const { outcome, difference } = await runnerOf(
    defineWorkload({
      ...visits,
      handlers:
        ({ client, operate, host }) =>
        (command) =>
          operate(command, async () => ({ value: await client(host.random.below(1000, 'number')) })),
      async generate(ask, { think, random }) {
        for (;;) {
          await think();
          await ask({ f: 'write', value: random.below(1000, 'number') });
        }
      },
    }),
  );
  expect(await difference()).toBeUndefined();
  expect(outcome.record!.history.filter(({ value, output }) => value === output).length).toBeLessThanOrEqual(
    2,
  );
});

test('a plan keeps a value as it was asked for, although the generator changes it later', async () => {
  const { outcome } = await runnerOf(
    defineWorkload({
      ...visits,
      async generate(ask) {
        const value = [1];
        await ask({ f: 'write', value });
        value[0] = 2;
      },
    }),
  );
  expect(outcome.record!.script!.map(({ value }) => value)).toEqual([[1], [1]]);
});

test('the final reads of a plan write the same fresh values as those of the run, and none that was written before', async () => {
  const { outcome, difference } = await runnerOf(
    defineWorkload({ ...visits, readBack: ({ ask }, { fresh }) => ask({ f: 'write', value: fresh() }) }),
  );
  expect(outcome.record!.history.at(-1)).toMatchObject({ value: 1_000_001, type: 'ok' });
  expect(await difference()).toBeUndefined();
});

/** Its close passes on what its open has returned. */
const chained = defineWorkload({
  ...visits,
  handlers({ client, operate, run }) {
    const tickets = run.shared!(createNote);
    return (command) =>
      operate(command, async () => ({
        value: await client(command.f === 'open' ? ++tickets.value : Number(command.value)),
      }));
  },
  async generate(ask, { think }) {
    for (;;) {
      await think();
      const reply = await ask({ f: 'open' });
      if (reply !== undefined) await ask({ f: 'close', value: reply.value });
    }
  },
});

test('a close that passes on a reply is only replayed after that reply', async () => {
  const { outcome } = await shrunkBy(chained, failingAt('close'));
  const opened = outcome.record!.history.filter(({ f }) => f === 'open').map(({ output }) => output);
  expect(opened).toEqual([1, 2, 3, 4, 5, 6, 7]);
  expect(outcome.record!.history.filter(({ f }) => f === 'close')).toHaveLength(1);
});

test('an operation keeps the one that returns its id, and gets the id of the replay', async () => {
  const named = defineWorkload({
    ...visits,
    handlers({ client, operate, run }) {
      const tickets = run.shared!(createNote);
      return {
        open: (command) =>
          operate(command, async () => ({ value: { id: `t${await client(++tickets.value)}` } })),
        write: (command) => operate(command, async () => ({})),
        close: (command) => operate(command, async () => ({ value: command.value })),
      };
    },
    async generate(ask, { think, fresh }) {
      for (;;) {
        const reply = await think().then(() => ask({ f: 'open' }));
        await think();
        if (reply) await ask({ f: 'close', key: (reply.value as { id: string }).id, value: fresh() });
      }
    },
  });
  const { outcome } = await shrunkBy(named, failingAt('close'));
  expect(outcome.record!.history.map(({ f, key }) => [f, key])).toEqual([
    ['open', undefined],
    ['close', 't1'],
  ]);
});

test('a script only expects the fields of a reply that the generator has read', async () => {
  const expectations = async (workload: Workload) =>
    (await runnerOf(workload)).outcome.record!.script![0]!.expects;
  expect([await expectations(visits), await expectations(chained)]).toEqual(['success', { value: 1 }]);
});

test('a stall is not shrunk to a run in which a client has got an unexpected reply', async () => {
  const { outcome } = await shrunkBy(chained, {
    kind: 'eventually',
    isViolated: (history) => history.some(({ value }) => value === 7),
  });
  expect(outcome.unexpectedReplies).toBeUndefined();
  expect(outcome.record!.history.filter(({ f }) => f === 'close')).toHaveLength(7);
});

test('a lack of progress after an unexpected reply is inconclusive, whereas any other violation counts', async () => {
  const verdictOf = async (more: Parameters<typeof failingAt>[1]) => {
    const { scenario, outcome, trial } = await runnerOf(visits, failingAt('open', more));
    const plan = planOf(scenario, outcome);
    const script = plan.workload.script!.map((entry) => ({ ...entry, expects: 'failure' as const }));
    return (await trial({ ...plan, workload: { ...plan.workload, script } }, '1', 'lean')).verdict;
  };
  expect([await verdictOf({ kind: 'eventually' }), await verdictOf({})]).toEqual(['inconclusive', 'failed']);
});

test('the report says so if a generator that never thinks has made one group of all its operations', async () => {
  const hasty = defineWorkload({
    ...visits,
    async generate(ask, { sleep, id }) {
      for (let value = 20; id === 'c1'; value -= 1) await sleep(10).then(() => ask({ f: 'write', value }));
    },
  });
  expect((await shrunkBy(hasty, failingAt('write'))).keptOperations).toBe('large-group');
});

test('an error of the generator is not blamed on the plan', async () => {
  const throwing = defineWorkload({
    ...visits,
    async generate(ask, { think }) {
      await think();
      if ((await ask({ f: 'write', value: 1 }))?.value === 1) throw new Error('the wrong answer');
    },
  });
  const { keptOperations, planDifference } = await shrunkBy(throwing);
  expect([keptOperations, planDifference]).toEqual(['generator-throws', undefined]);
});

test('the final reads cope with a handler that waits first, and with one that does not return its operation', async () => {
  const { outcome } = await runnerOf(
    defineWorkload({
      ...visits,
      handlers: ({ operate, host }) => ({
        open: (command) => host.clock.sleep(1).then(() => operate(command, async () => ({}))),
        write: async (command) => void operate(command, async () => ({})),
        close: (command) => operate(command, async () => ({})),
      }),
      async generate() {},
      async readBack({ ask }) {
        for (const f of ['open', 'write', 'close'] as const) await ask({ f });
      },
    }),
  );
  expect(outcome.record!.history.map(({ f }) => f)).toEqual(['open', 'write', 'close']);
});

test('a generator that wakes up while a handler of the final reads waits performs nothing', async () => {
  const { outcome, difference } = await runnerOf(
    defineWorkload({
      ...visits,
      handlers:
        ({ operate, host }) =>
        async (command) => {
          if (command.f === 'open') await host.clock.sleep(3000);
          return operate(command, async () => ({}));
        },
      async generate(ask, { sleep }) {
        for (;;) await sleep(500).then(() => ask({ f: 'write', value: 1 }));
      },
      readBack: ({ ask }) => ask({ f: 'open' }),
    }),
  );
  const { history } = outcome.record!;
  expect(history.slice(outcome.operations.invoked).map(({ f }) => f)).toEqual(['open']);
  expect(await difference()).toBeUndefined();
});

test('a generator may copy a reply, and finds no further fields in it', async () => {
  const copies: unknown[] = [];
  await runnerOf(
    defineWorkload({
      ...visits,
      async generate(ask, { think }) {
        await think();
        const reply = await ask({ f: 'write', value: 1 });
        copies.push([structuredClone(reply), 'ok' in reply!]);
      },
    }),
  );
  expect(copies[0]).toEqual([{ value: 1 }, false]);
});

test.each<[string, Workload['generate']]>([
  ['ask takes a command such as', (ask) => ask('write' as never).then()],
  ['the key of "write" must be a string, not 1', (ask) => ask({ f: 'write', key: 1 as never }).then()],
  ['the value of "write" must be JSON', (ask) => ask({ f: 'write', value: [1n] }).then()],
  ['the value of "write" must be JSON', (ask) => ask({ f: 'write', value: { at: new Map() } }).then()],
  ['has the field "amount"', (ask) => ask({ f: 'write', amount: 1 } as never).then()],
  [
    'again and again while no time passes',
    async (ask) => {
      for (;;) void ask({ f: 'write', value: 1 });
    },
  ],
  ['choose takes whole numbers', (ask, { choose }) => ask({ f: choose({ open: 0.5, close: 0.5 }) }).then()],
])('a mistake in a generator is named: %s', async (message, generate) => {
  expect((await runnerOf({ ...visits, generate } as Workload)).outcome.violations[0]?.message).toContain(
    message,
  );
});

test.each<[message: string, handlers: Workload['handlers'], calls?: number]>([
  ['again and again while no time passes', () => async () => undefined, Number.POSITIVE_INFINITY],
  [
    'has returned a promise as its ok or value',
    ({ operate }) =>
      (command) =>
        operate(command, async () => ({ value: Promise.resolve(1) })),
  ],
  [
    'has returned 7 to operate',
    ({ operate }) =>
      (command) =>
        operate(command, async () => 7 as never),
  ],
])('a mistake in a handler is named: %s', async (message, handlers, calls = 1) => {
  const generate: Workload['generate'] = async (ask) => {
    for (let call = 0; call < calls; call += 1) await ask({ f: 'write' });
  };
  expect(
    (await runnerOf({ ...visits, handlers, generate } as Workload)).outcome.violations[0]?.message,
  ).toContain(message);
});

test('an operation without a handler is named', async () => {
  const { outcome } = await runnerOf({
    ...visits,
    handlers: () => ({ write: async () => undefined }),
  } as Workload);
  expect(outcome.violations[0]?.message).toContain('has no handler for "open"; it has write');
});

test('a workload that lacks a model, or a model that lacks a function, is rejected before any run', () => {
  expect(validateModule({ workloads: [{ ...visits, checks: ['linearizable'] }] })).toContain(
    'but no model for it',
  );
  expect(validateModule({ models: [{ name: 'm', about: '', step() {} }] })).toContain('has no "isReadOnly"');
});
