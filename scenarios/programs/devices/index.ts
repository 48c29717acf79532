/** The workers as a protocol, a twin with a known bug, and what their clients do and expect. */
import { type Check, clientKind, defineWorkload, failed, type Protocol, passed } from 'skerry';
import type { Host, HostId } from 'skerry/host';
import { type Increment, incrementIfUnchanged, type Reading, type WorkerWire, worker } from './workers.ts';

const connect = (host: Host<WorkerWire>, workers: readonly HostId[]) => {
  const any = () => workers[host.random.below(workers.length, 'worker')]!;
  const options = { timeoutMs: 1200 };
  return {
    report: (reading: Reading) => host.call(any(), 'report', reading, options),
    latest: (device: string) => host.call(any(), 'latest', { device }, options),
  };
};

const workers = (name: string, about: string, increment: Increment): Protocol => ({
  name,
  about,
  options: {},
  roles: { worker: { prefix: 'w', count: 3, program: () => (host) => worker(host, increment) } },
  clients: { devices: connect },
});

export const protocols = [
  workers('devices', 'Counts the readings of devices, and serves the latest.', incrementIfUnchanged),
  workers('trusts-its-lock', 'Writes the count as if a lock could not expire.', async (store, key, from) => {
    await store.put(key, (from ?? 0) + 1);
    return true;
  }),
];

const readings = defineWorkload({
  name: 'readings',
  about: 'Devices report readings, and dashboards ask for the latest.',
  needs: clientKind<ReturnType<typeof connect>>('devices'),
  operations: ['report', 'latest'],
  checks: ['every-reading-counted', 'progress'],
  handlers: ({ client, operate }) => ({
    report: ({ f, key = '', value }) =>
      operate({ f, key, value }, async () => ({
        value: await client.report({ device: key, value: Number(value) }),
      })),
    latest: ({ f, key = '' }) => operate({ f, key }, async () => ({ value: await client.latest(key) })),
  }),
  async generate(ask, { random, think, anyKey, fresh }) {
    for (;;) {
      await think();
      const key = anyKey();
      await ask(
        random.chance([2, 3], 'operation') ? { f: 'report', key, value: fresh() } : { f: 'latest', key },
      );
    }
  },
});

const everyReadingCounted: Check = {
  name: 'every-reading-counted',
  about: 'No two readings of a device get the same number.',
  kind: 'history',
  judge({ history }) {
    const first = new Map<string, (typeof history)[number]>();
    for (const operation of history.filter(({ f, type }) => f === 'report' && type === 'ok')) {
      const name = `number ${operation.output} of device ${operation.key}`;
      const earlier = first.get(name);
      if (earlier !== undefined) {
        const about = { operations: [earlier, operation] };
        return failed({ check: 'every-reading-counted', message: `two readings are ${name}`, about });
      }
      first.set(name, operation);
    }
    return passed;
  },
};

export const workloads = [readings];
export const checks: Check[] = [everyReadingCounted];
