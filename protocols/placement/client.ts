/**
 * The client of a store whose keys are shared among servers. It finds owners by itself, and learns new views from
 * replies.
 */
import { Attempts, retryPauseMs } from '../building-blocks/calls.ts';
import type { KvClient, Value } from '../clients.ts';
import type { Host, HostId } from '../host.ts';
import { ClientSessions, type OperationId } from './client-sessions.ts';
import { ViewUpdater } from './directory.ts';
import type { Operation, PlacementWire, Result } from './messages.ts';
import type { PlacementOptions } from './options.ts';
import { type PlacementScheme, ViewHistory } from './view.ts';

export function placementClient(
  host: Host<PlacementWire>,
  directory: HostId,
  scheme: PlacementScheme,
  { attemptTimeout, requestTimeout }: PlacementOptions,
): KvClient {
  const views = new ViewHistory(scheme);
  const updater = new ViewUpdater(host, directory, attemptTimeout, views);
  const sessions = new ClientSessions(host);

  const request = async (operation: Operation, id: OperationId): Promise<Result> => {
    const attempts = new Attempts(host.clock, requestTimeout);
    while (attempts.leftMs > 0) {
      const owner = views.owner(operation.key);
      if (owner === undefined) await updater.refresh();
      else {
        try {
          const timeoutMs = Math.min(attemptTimeout, attempts.leftMs);
          const request = { ...id, operation, version: views.version };
          const reply = await host.call(owner, 'operate', request, { timeoutMs });
          updater.append(reply.views);
          if (reply.status === 'done') return reply.result;
          attempts.declined();
          if (reply.views.length > 0) continue;
        } catch (error) {
          attempts.failed(error);
          // The owner may have left.
          updater.refreshInBackground();
        }
      }
      await host.clock.sleep(retryPauseMs);
    }
    throw attempts.error;
  };
  const run = (operation: Operation) => sessions.run((id) => request(operation, id));

  return {
    get: async (key) => (await run({ f: 'get', key })) as Value,
    put: async (key, value) => void (await run({ f: 'put', key, value })),
    delete: async (key) => void (await run({ f: 'put', key, value: null })),
    cas: async (key, from, to) => (await run({ f: 'cas', key, from, to })) === true,
  };
}
