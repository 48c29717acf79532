/** Compacted logs stay small, and duplicated messages about finished transactions have no effect. */
import { expect, test } from 'vitest';
import { isTimedOut } from '../../../protocols/host.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import type { AccountsView } from '../../../protocols/transactions/bank/accounts.ts';
import type { ServiceView } from '../../../protocols/transactions/booking/items.ts';
import type { CommitmentView } from '../../../protocols/transactions/commitment/view.ts';
import { saga, twoPhaseCommit } from '../../../protocols/transactions/main.ts';
import { type LooseHost, run, seconds, worldOf } from '../../engine/world/fixture.ts';

const within = { timeoutMs: 1000 };
const logs = { outcomesKept: 2, compactionRecords: 4 };
const noHorizon = { incarnation: 0, number: 0, open: [] };

type Program = (host: LooseHost) => Promise<void>;

/** Runs a client, then loses the power of all servers, and returns what they expose after a restart. */
async function viewsAfter(servers: Record<string, Program>, c1: Program): Promise<object[]> {
  const errors: unknown[] = [];
  const world = worldOf({
    servers,
    clients: { c1 },
    limits: { virtualUs: 60 * seconds },
    observer: { uncaught: (_, error) => void errors.push(error) },
  });
  const machines = Object.keys(servers).map((id) => world.machine(id));
  world.at(40 * seconds, () => {
    for (const machine of machines) {
      machine.kill('lose-all');
      world.restart(machine);
    }
  });
  await run(world);
  expect(errors).toEqual([]);
  return machines.map((machine) => machine.state()!);
}

test('two-phase commit after a hundred transfers', async () => {
  const options = { ...defaultsOf(twoPhaseCommit.options), accounts: 1, openingBalance: 1000, ...logs };
  const { coordinator, participant } = twoPhaseCommit.roles;
  const answers: unknown[] = [];
  const servers = {
    t1: coordinator.program(options) as Program,
    p1: participant.program(options) as Program,
    p2: participant.program(options) as Program,
  };
  const views = (await viewsAfter(servers, async (host) => {
    await host.clock.sleep(100);
    const bank = twoPhaseCommit.clients.bank(host, Object.keys(servers), options);
    for (let count = 0; count < 100; count++) await bank.transfer('p1/1', 'p2/1', 1);
    const transaction = 't1-1-1';
    const request = [{ account: 'p1/1', amount: -1 }];
    const prepare = { transaction, participants: ['p1', 'p2'], request, horizon: noHorizon };
    const decide = { transaction, decision: 'commit', horizon: noHorizon };
    answers.push(await host.call('p1', 'prepare', prepare, within));
    answers.push(await host.call('p1', 'decide', decide, within));
    answers.push(await host.call('t1', 'submit', { transaction, requests: { p1: request } }, within));
    answers.push(await host.call('t1', 'submit', { transaction: 't1-1-100', requests: {} }, within));
  })) as (CommitmentView & Partial<AccountsView>)[];
  expect(answers).toMatchObject([
    { vote: 'no' },
    null,
    { outcome: null },
    { outcome: { decision: 'commit' } },
  ]);
  expect(views.map(({ gained }) => gained)).toEqual([undefined, -100, 100]);
  expect(views.map(({ inDoubt }) => inDoubt)).toEqual([undefined, [], []]);
  for (const { log } of views) expect(log?.records).toBeLessThan(25);
});

test('sagas after a hundred bookings, half of them compensated', async () => {
  const options = { ...defaultsOf(saga.options), items: 200, ...logs };
  const { orchestrator, service } = saga.roles;
  const answers: unknown[] = [];
  let lateError: unknown;
  const servers = {
    o1: orchestrator.program(options) as Program,
    s1: service.program(options) as Program,
    s2: service.program(options) as Program,
  };
  const views = (await viewsAfter(servers, async (host) => {
    await host.clock.sleep(100);
    const bookings = saga.clients.bookings(host, Object.keys(servers), options);
    for (let count = 0; count < 100; count++) {
      // There is no item 500, so the booking at s1 is undone.
      const second = count % 2 === 0 ? count : 500;
      const steps = [
        ['s1', count],
        ['s2', second],
      ] as const;
      await bookings.book(steps).catch(() => {});
    }
    const late = { saga: 'o1-1-2', step: 1, horizon: noHorizon };
    const act = { ...late, results: {} };
    answers.push(await host.call('s1', 'act', { ...act, request: { item: 1 } }, within));
    answers.push(await host.call('s1', 'compensate', late, within));
    answers.push(await host.call('s1', 'act', { ...act, saga: 'o1-1-1', request: { item: 0 } }, within));
    answers.push(await host.call('o1', 'submit', { saga: 'o1-1-1', steps: [] }, within));
    const lateClient = saga.clients.bookings(withFirstId(host), Object.keys(servers), options);
    lateError = await lateClient.book([['s1', 1]]).catch((error: unknown) => error);
  })) as ServiceView[];
  expect(answers).toMatchObject([{ status: 'refused' }, null, { status: 'refused' }, { outcome: null }]);
  expect(isTimedOut(lateError), 'the outcome of a forgotten saga is unknown').toBe(true);
  const [first, ...services] = views;
  expect(services.map(({ given }) => given)).toEqual([50, 50]);
  expect(services.map(({ effects, effectsBefore }) => effects.length + effectsBefore)).toEqual([150, 50]);
  for (const { log } of services) expect(log.records).toBeLessThan(25);
  expect(first!.log.records).toBeLessThan(25);
});

/** A host for which every saga gets the id of the first one. */
const withFirstId = (host: LooseHost): LooseHost => ({
  ...host,
  async call(to, kind, ask, options) {
    const answer = await host.call(to, kind, ask, options);
    return kind === 'begin' ? ({ saga: 'o1-1-1' } as typeof answer) : answer;
  },
});
