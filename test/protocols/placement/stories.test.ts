import { expect, test } from 'vitest';
import { type KvClient, kvClients, type MembersClient, memberClients } from '../../../protocols/clients.ts';
import { type HostId, isCallError } from '../../../protocols/host.ts';
import { ringPlacement } from '../../../protocols/placement/main.ts';
import type { ServerView } from '../../../protocols/placement/server.ts';
import { type Part as Client, runScripts } from '../scripts.ts';

interface Part extends Client {
  readonly store: KvClient;
  readonly members: MembersClient;
  shown(id: HostId): ServerView;
}

const keys = Array.from({ length: 40 }, (_, at) => `key ${at}`);
const options = { points: 64, viewInterval: 50, callTimeout: 100, attemptTimeout: 150, requestTimeout: 1000 };

/** Runs a client with three servers, a spare server and a directory. */
async function play(script: (part: Part) => Promise<void>): Promise<void> {
  const act = (part: Client): Promise<void> => {
    const shown = (id: HostId) => part.sim.exposed<ServerView>(id)!;
    return part.sim.use(kvClients, (store) =>
      part.sim.use(memberClients, (members) => script({ ...part, store, members, shown })),
    );
  };
  await runScripts({ protocol: ringPlacement, nodes: { server: 3, directory: 1 }, spares: 1, options }, [
    act,
  ]);
}

const fill = async ({ store }: Part) => {
  for (const [at, key] of keys.entries()) await store.put(key, at);
};
const read = async ({ store }: Part) => {
  for (const [at, key] of keys.entries()) expect(await store.get(key)).toBe(at);
};

test('each key is stored at the server that the ring assigns', async () => {
  await play(async (part) => {
    await fill(part);
    const has = ['n1', 'n2', 'n3'].flatMap((id) => part.shown(id).keys);
    expect(has.toSorted()).toEqual(keys.toSorted());
    for (const id of ['n1', 'n2', 'n3']) {
      for (const [key, owner] of part.shown(id).owners) expect([key, owner]).toEqual([key, id]);
    }
  });
});

test('a server that joins gets its keys, even if no client asks for them', async () => {
  await play(async (part) => {
    await fill(part);
    await part.members.add('n4');
    await part.host.clock.sleep(500);
    const moved = part.shown('n4').keys;
    expect(moved.length).toBeGreaterThan(0);
    expect(['n1', 'n2', 'n3', 'n4'].flatMap((id) => part.shown(id).keys).toSorted()).toEqual(keys.toSorted());
    await read(part);
  });
});

test('a server that leaves hands over all of its keys', async () => {
  await play(async (part) => {
    await fill(part);
    await part.members.remove('n2');
    await part.host.clock.sleep(500);
    expect(part.shown('n2').keys).toEqual([]);
    part.sim.kill('n2');
    await read(part);
  });
});

test('a server that joins again gets its keys back with their current values', async () => {
  await play(async (part) => {
    const { members, store } = part;
    for (const key of keys) await store.put(key, 'old');
    await members.remove('n1');
    await fill(part);
    await members.add('n1');
    await read(part);
    await members.remove('n3');
    await members.add('n3');
    await read(part);
  });
});

test('a restarted server does not serve keys that it has handed over', async () => {
  await play(async (part) => {
    await fill(part);
    await part.members.add('n4');
    await part.host.clock.sleep(500);
    const moved = part.shown('n4').keys;
    for (const id of ['n1', 'n2', 'n3', 'n4']) {
      part.sim.kill(id);
      part.sim.restart(id);
    }
    await part.host.clock.sleep(500);
    expect(part.shown('n4').keys.toSorted()).toEqual(moved.toSorted());
    await read(part);
  });
});

test('a key that has just moved is unavailable while its previous owner is down', async () => {
  await play(async (part) => {
    await fill(part);
    part.sim.kill('n1');
    await part.members.remove('n1');
    const missing = keys.find((key) =>
      part
        .shown('n2')
        .owners.concat(part.shown('n3').owners)
        .every(([owned]) => owned !== key),
    )!;
    await expect(part.store.get(missing)).rejects.toSatisfy(isCallError);
    part.sim.restart('n1');
    await part.host.clock.sleep(500);
    await read(part);
  });
});

test('the last member cannot leave', async () => {
  await play(async ({ members }) => {
    await members.remove('n1');
    await members.remove('n1');
    await members.remove('n2');
    await expect(members.remove('n3')).rejects.toThrow();
    await members.add('n1');
    await members.remove('n3');
  });
});
