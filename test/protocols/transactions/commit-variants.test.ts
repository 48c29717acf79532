/** What three-phase commit and Try-Confirm/Cancel do differently from two-phase commit. */

import { expect, test } from 'vitest';
import { type Host, isTimedOut, type RequestOf } from '../../../protocols/host.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import type { AccountsView } from '../../../protocols/transactions/bank/accounts.ts';
import type { CommitWire, Stage } from '../../../protocols/transactions/commitment/messages.ts';
import { isInCharge } from '../../../protocols/transactions/commitment/three-phase.ts';
import type { CommitmentView } from '../../../protocols/transactions/commitment/view.ts';
import { bankClients, tryConfirmCancel } from '../../../protocols/transactions/main.ts';
import { shortForm } from '../../../sim/engine/scenario/machines/spec.ts';
import { loadedNamed, outcomeOf } from '../../determinism/runs.ts';
import { type LooseHost, run, seconds, worldOf } from '../../engine/world/fixture.ts';
import { simulation } from '../../results.ts';

test('BHG §7.5 the first participant that works decides, unless the coordinator does', () => {
  const participants = ['p1', 'p2', 'p3'];
  const prepared = {
    kind: 'prepared',
    transaction: 'x',
    coordinator: 't1',
    participants,
    request: 0,
  } as const;
  const isInChargeWith = (self: string, stages: Record<string, Stage>) =>
    isInCharge(prepared, self, new Map(Object.entries(stages)));
  expect(isInChargeWith('p1', { p2: 'uncertain' })).toBe(true);
  expect(isInChargeWith('p1', { t1: 'coordinating' })).toBe(false);
  expect(isInChargeWith('p2', { p1: 'uncertain', p3: 'announced' })).toBe(false);
  expect(isInChargeWith('p2', { t1: 'recovering', p1: 'recovering', p3: 'uncertain' })).toBe(true);
});

test('where two-phase commit blocks, three-phase commit does not', async () => {
  const { scenario } = await loadedNamed('presets/commit-blocked');
  const verdictOf = async (protocol: string) =>
    (await outcomeOf({ ...scenario, machines: shortForm(protocol) }, '1')).verdict;
  expect(await verdictOf('transactions/two-phase-commit')).toBe('failed');
  expect(await verdictOf('transactions/three-phase-commit')).toBe('passed');
});

const options = {
  protocol: tryConfirmCancel,
  nodes: { participant: 2 },
  options: { accounts: 1, openingBalance: 10, reservationTtl: '500ms' },
  seeds: 3,
};
const viewOf = (state: unknown) => state as (CommitmentView & AccountsView) | undefined;

simulation('a reservation ends by itself if the coordinator crashes', options, async (sim) => {
  const transfer = sim.use(bankClients, (bank) => bank.transfer('p1/1', 'p2/1', 4)).catch(() => 'failed');
  await sim.until(() => viewOf(sim.exposed('p1'))?.reserved === 4);
  const reservedAt = sim.now;
  sim.kill('t1');
  await sim.until(() => viewOf(sim.exposed('p1'))?.reserved === 0);
  expect(sim.now - reservedAt).toBeLessThan(600);
  sim.restart('t1');
  expect(await transfer).toBe('failed');
});

simulation('reservations of different transactions do not exclude each other', options, async (sim) => {
  await sim.use(bankClients, (bank) =>
    Promise.all([1, 2, 3].map((amount) => bank.transfer('p1/1', 'p2/1', amount))),
  );
  expect(viewOf(sim.exposed('p2'))).toMatchObject({ gained: 6, reserved: 0 });
});

simulation(
  'a confirmation after the reservation has expired is executed if it still can be',
  options,
  (sim) =>
    sim.on('c1', async (host) => {
      const p1 = host as unknown as Host<CommitWire>;
      const call = <K extends 'prepare' | 'decide'>(kind: K, ask: RequestOf<CommitWire, K>) =>
        p1.call('p1', kind, ask, { timeoutMs: 200 });
      const horizon = { incarnation: 0, number: 0, open: [] };
      const transfer = (transaction: string) => ({
        transaction,
        participants: ['p1'],
        horizon,
        request: [{ account: 'p1/1', amount: -6 }],
      });
      for (const transaction of ['t1-1-1', 't1-1-2']) {
        expect(await call('prepare', transfer(transaction))).toEqual({ vote: 'yes' });
        await host.clock.sleep(600);
      }
      expect(await call('decide', { ...transfer('t1-1-1'), decision: 'commit' })).toBeNull();
      expect(await call('decide', { ...transfer('t1-1-2'), decision: 'commit' })).toHaveProperty('failure');
      expect(viewOf(sim.exposed('p1'))).toMatchObject({ gained: -6, reserved: 0 });
    }),
);

test('a client learns that a transaction was committed only in part', async () => {
  const values = { ...defaultsOf(tryConfirmCancel.options), accounts: 1 };
  const participant = (failure: string | null) => (host: LooseHost) => {
    host.on('prepare', () => ({ vote: 'yes' }));
    host.on('decide', () => (failure === null ? null : { failure }));
  };
  const servers = {
    t1: tryConfirmCancel.roles.coordinator.program(values) as (host: LooseHost) => Promise<void>,
    p1: participant('the money is gone'),
    p2: participant(null),
  };
  let error: unknown;
  const c1 = async (host: LooseHost) => {
    await host.clock.sleep(100);
    const bank = tryConfirmCancel.clients.bank(host, Object.keys(servers), values);
    error = await bank.transfer('p1/1', 'p2/1', 4).catch((thrown: unknown) => thrown);
  };
  await run(worldOf({ servers, clients: { c1 }, limits: { virtualUs: 5 * seconds } }));
  expect(isTimedOut(error)).toBe(true);
  expect((error as Error).message).toMatch(/p1: the money is gone/);
});
