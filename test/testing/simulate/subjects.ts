/** Small systems with a correct and a faulty variant each. Those that use published packages are in `scenarios/packages/objects`. */
import assert from 'node:assert';
import * as fc from 'fast-check';
import { createDecoder } from 'lib0/decoding';
import { encode } from 'lib0/encoding';
import { readSyncMessage, writeSyncStep1, writeUpdate } from 'y-protocols/sync';
import * as Y from 'yjs';
import type { Machine, Sim } from '../../../sim/sim.ts';
import type { AnyOptions } from '../../../sim/testing/simulate/options.ts';
import { Store } from './store.ts';

export interface Subject {
  readonly options: AnyOptions;
  body(isFaulty: boolean): (sim: Sim) => unknown;
}

const stores = (sim: Sim, isFaulty: boolean) =>
  sim.machines('n', 3, (m) => new Store(m.peers, { request: m.request, onRequest: m.onMessage }, isFaulty));

export const lateCopy: Subject = {
  options: {},
  body: (isFaulty) => async (sim) => {
    const nodes = await stores(sim, isFaulty);
    for (const value of sim.draw(fc.array(fc.nat(9)))) {
      await nodes[0].put('k', value);
      for (const node of nodes) assert.equal(await node.get('k'), value);
    }
  },
};

const withKills = ['kill', 'partition', 'packet'] as const;
const allFaults = [...withKills, 'pause', 'clock'] as const;

/** The faulty one saves its document a moment after each change. */
function yjsList(m: Machine<Uint8Array>, isFaulty: boolean) {
  const doc = new Y.Doc();
  if (m.storage.has('doc')) Y.applyUpdate(doc, m.storage.get('doc'));
  const save = () => m.storage.set('doc', Y.encodeStateAsUpdate(doc));
  doc.on('update', () => (isFaulty ? setTimeout(save, 100) : save()));
  m.links((link) => {
    doc.on(
      'update',
      (update, origin) => origin !== link && link.send(encode((out) => writeUpdate(out, update))),
    );
    link.onMessage((bytes) => {
      const reply = encode((out) => void readSyncMessage(createDecoder(bytes), out, doc, link));
      if (reply.length > 0) link.send(reply);
    });
    link.send(encode((out) => writeSyncStep1(out, doc)));
  });
  return doc.getArray<number>();
}

interface Database {
  get(key: string): Promise<number | undefined>;
  put(key: string, value: number): Promise<void>;
}

const plain = (db: Database): Database => ({
  get: (key) => db.get(key),
  put: (key, value) => db.put(key, value),
});

async function apps(sim: Sim, client = plain, isDurable = true) {
  const [db] = await sim.machines('db', 1, ({ storage }) => {
    const data = isDurable ? storage : new Map<string, number>();
    return {
      get: (key: string) => data.get(key),
      put: (key: string, value: number) => void data.set(key, value),
    };
  });
  return sim.machines('app', 2, () => client(db));
}

const withClient = (faulty: typeof plain): Subject => ({
  options: { workload: 'kv', faults: allFaults },
  body: (isFaulty) => (sim) => apps(sim, isFaulty ? faulty : plain),
});

/** A lease that one server grants for three seconds. The faulty server forgets it in a crash. */
const lease: Subject = {
  options: { workload: { type: 'mutex', lease: '3s' }, faults: withKills },
  body: (isFaulty) => async (sim) => {
    const [server] = await sim.machines('server', 1, ({ storage }) => {
      const leases = isFaulty ? new Map() : storage;
      return {
        take: (key: string, owner: string) =>
          !(leases.get(key)?.until > Date.now()) && !!leases.set(key, { owner, until: Date.now() + 3000 }),
        give: (key: string, owner: string) => leases.get(key)?.owner === owner && leases.delete(key),
      };
    });
    return sim.machines('app', 3, () => {
      const owners = new Map<string, string>();
      return {
        async acquire(key: string) {
          const owner = crypto.randomUUID();
          return (await server.take(key, owner)) && !!owners.set(key, owner);
        },
        release: (key: string) => server.give(key, owners.get(key)!),
      };
    });
  },
};

/** Accounts in one record. The faulty bank stores the two sides of a transfer one after the other. */
const bank: Subject = {
  options: { workload: 'transfer', faults: ['kill'] },
  body: (isFaulty) => (sim) =>
    sim.machines('bank', 1, ({ storage }) => {
      const changes = (): Record<string, number> => storage.get('changes') ?? {};
      const balance = (account: string) => 100 + (changes()[account] ?? 0);
      const changed = (account: string, by: number) => ({ [account]: (changes()[account] ?? 0) + by });
      return {
        accounts: ['a', 'b', 'c'],
        openingBalance: 100,
        balance,
        transfer(from: string, to: string, amount: number) {
          const taken = { ...changes(), ...changed(from, -amount) };
          if (isFaulty) storage.set('changes', taken);
          storage.set('changes', { ...taken, ...changed(to, amount) });
        },
      };
    }),
};

export const subjects: Readonly<Record<string, Subject>> = {
  'a late copy': lateCopy,
  'a late copy, under a workload': {
    options: { workload: 'kv', checks: ['bounded-staleness', 'progress'] },
    body: (isFaulty) => async (sim) => {
      const nodes = await stores(sim, isFaulty);
      return nodes.map((node) => ({ put: nodes[0].put, get: node.get }));
    },
  },
  'a document of Yjs that is saved late': {
    options: { faults: withKills },
    body: (isFaulty) => async (sim) => {
      const lists = await sim.machines('n', 3, (m) => yjsList(m, isFaulty));
      const added: number[] = [];
      for (const [item, at] of sim.draw(fc.array(fc.nat(2))).entries())
        await lists[at]!.push([item]).then(
          () => added.push(item),
          () => {},
        );
      await sim.eventually(async () => {
        const first = await lists[0].toArray();
        assert(added.every((item) => first.includes(item)));
        for (const list of lists) assert.deepEqual(await list.toArray(), first);
      });
    },
  },
  'a write that is retried': withClient((db) => ({
    ...plain(db),
    put: (key, value) => db.put(key, value).catch(() => db.put(key, value)),
  })),
  'a queue that one failure poisons': withClient((db) => {
    let queue = Promise.resolve();
    const put = (key: string, value: number) => {
      queue = queue.then(() => db.put(key, value));
      return queue;
    };
    return { ...plain(db), put };
  }),
  'data in memory': {
    options: { workload: 'kv', faults: allFaults },
    body: (isFaulty) => (sim) => apps(sim, plain, !isFaulty),
  },
  'data in memory, judged by the calls of the test': {
    options: { checks: ['linearizable'], faults: allFaults },
    body: (isFaulty) => async (sim) => {
      const write = async (app: Database, first: number) => {
        for (let value = first; value < 10; value += 2)
          await app
            .put('k', value)
            .then(() => app.get('k'))
            .catch(() => {});
      };
      await Promise.all((await apps(sim, plain, !isFaulty)).map(write));
    },
  },
  'a lease that a crash forgets': lease,
  'a transfer in two writes': bank,
};
