/** The same programs over sockets and files. */
import { expect, test } from 'vitest';
import { type AnyProgram, type Host, isRefused } from '../../../protocols/host.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import type { Role } from '../../../protocols/protocol.ts';
import type { AccountsView } from '../../../protocols/transactions/bank/accounts.ts';
import {
  order,
  shop,
  threePhaseCommit,
  tryConfirmCancel,
  twoPhaseCommit,
} from '../../../protocols/transactions/main.ts';
import type { HoldingsView } from '../../../protocols/transactions/order/holdings.ts';
import { type Control, type LooseHost, until } from '../../contract/lab.ts';
import { nodeLab } from '../../contract/node.ts';

/** Until all programs serve requests. Before that they read their files, and expose nothing. */
const started = (host: LooseHost, control: Control, ids: readonly string[]) =>
  until(host, 'all servers to start', () =>
    ids.every((id) => Object.keys(control.view(id) ?? {}).length > 0),
  );

test.each([order, shop])(
  '$name over TCP survives restarts, and an order cannot be placed twice',
  { timeout: 30_000 },
  async (protocol) => {
    // Generous timeouts, so that a busy machine does not cause failures.
    const timeouts = { stepTimeout: 2000, lockTimeout: 2000, requestTimeout: 20_000 };
    const options = { ...defaultsOf(protocol.options), ...timeouts };
    const servers = Object.fromEntries(
      Object.values<Role>(protocol.roles).map(({ prefix, program }) => [
        `${prefix}1`,
        program(options as never) as AnyProgram,
      ]),
    );
    await nodeLab().play(servers, async (host, control) => {
      const client = protocol.clients.shop(
        host as unknown as Host<never>,
        Object.keys(servers),
        options as never,
      );
      const placed = { customer: 1, number: 7, product: 2, quantity: 3 };
      await started(host, control, Object.keys(servers));
      await client.place(placed);
      for (const id of ['o1', 'inventory1', 'desk1']) {
        control.kill(id);
        control.restart(id);
      }
      await started(host, control, Object.keys(servers));
      await expect(client.place(placed)).rejects.toMatchObject({ name: 'Refused' });
      for (const id of ['inventory1', 'payments1', 'desk1', 'messenger1']) {
        expect([...(control.view(id) as HoldingsView).held.values()]).toEqual([placed]);
      }
    });
  },
);

test.each([twoPhaseCommit, threePhaseCommit, tryConfirmCancel])(
  '$name over TCP survives restarts',
  { timeout: 30_000 },
  async (protocol) => {
    const timeouts = { voteTimeout: 5000, attemptTimeout: 5000, requestTimeout: 20_000 };
    const options = { ...defaultsOf(protocol.options), ...timeouts };
    const { coordinator, participant } = protocol.roles;
    const servers = {
      t1: coordinator.program(options) as AnyProgram,
      p1: participant.program(options) as AnyProgram,
      p2: participant.program(options) as AnyProgram,
    };
    await nodeLab().play(servers, async (host, control) => {
      const ids = Object.keys(servers);
      const bank = protocol.clients.bank(host as unknown as Host<never>, ids, options);
      await started(host, control, ids);
      await bank.transfer('p1/1', 'p2/1', 5);
      for (const id of ids) {
        control.kill(id);
        control.restart(id);
      }
      await started(host, control, ids);
      // The connections of the client still lead to the servers before the restart.
      const retried = (): Promise<void> =>
        bank.transfer('p2/1', 'p1/1', 2).catch((error) => {
          if (!isRefused(error)) throw error;
          return host.clock.sleep(20).then(retried);
        });
      await retried();
      await until(host, 'both accounts to change', () =>
        ['p1', 'p2'].every((id) => Math.abs((control.view(id) as AccountsView).gained) === 3),
      );
    });
  },
);
