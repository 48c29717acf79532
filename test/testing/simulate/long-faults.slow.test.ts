/** Some faults of a test outlast its leases, and reach the work that it waits for. */
import { expect, test } from 'vitest';
import type { Sim } from '../../../sim/testing/simulate/types.ts';
import { failure, passes } from './lab.ts';

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** No timer shows how long this lease is. */
const leased = (isFenced: boolean) => async (sim: Sim) => {
  const [lock] = await sim.machines('lock', 1, () => {
    let [owner, until, token] = ['', 0, 0];
    return {
      acquire(id: string) {
        if (owner !== id && Date.now() < until) return 0;
        if (owner !== id) token += 1;
        [owner, until] = [id, Date.now() + 30_000];
        return token;
      },
    };
  });
  const [file] = await sim.machines('file', 1, () => {
    const tokens: number[] = [];
    const write = (token: number) => void ((isFenced && token < tokens.at(-1)!) || tokens.push(token));
    return { tokens, write };
  });
  await sim.machines('w', 2, ({ id }) => {
    const work = async () => {
      const token = await lock.acquire(id);
      if (token > 0) await file.write(token);
    };
    setInterval(() => work().catch(() => {}), 3000);
    return {};
  });
  await sim.sleep('60s');
  expect(file.tokens).toEqual(file.tokens.toSorted((left, right) => left - right));
};

test('a stale write after a lease of 30 s is found, and the report names the bound that rules it out', async () => {
  expect((await failure({}, leased(false))).message).toMatch(/a fault of \S+s: .*assumes: \{ maxOutage/);
  await passes({ assumes: { maxOutage: '10s' } }, leased(false));
  await passes({}, leased(true));
});

test.each([{}, { holdFor: '1m' }] as const)(
  'faults reach the work that is only done while eventually waits, with %j',
  async (options) => {
    const { message } = await failure({}, async (sim) => {
      const [counter] = await sim.machines('counter', 1, () => ({
        total: 0,
        add() {
          this.total += 1;
        },
      }));
      const add = (): Promise<unknown> => counter.add().catch(add);
      await sim.machines('app', 1, () => ({ timer: +setTimeout(add, 200) }));
      await sim.eventually(() => expect(counter.total).toBe(1), options);
    });
    expect(message).toContain('expected 2 to be 1');
  },
);

test('eventually waits for a client that has backed off during a long fault', () =>
  passes({ faults: ['partition'], seeds: 60 }, async (sim) => {
    const [db] = await sim.machines('db', 1, () => new Set<string>());
    const add = (pauseMs: number): Promise<unknown> =>
      db.add('a').catch(() => sleep(pauseMs).then(() => add(3 * pauseMs)));
    await sim.machines('app', 1, () => ({ timer: +setTimeout(add, 10, 1000) }));
    await sim.eventually(() => db.size === 1);
  }));

test('a pause of a chatty system ends before its backlog looks like a livelock', () =>
  passes({ faults: ['pause'], seeds: ['4', '8'] }, async (sim) => {
    await sim.machines('n', 3, (m) => {
      m.onMessage(() => {});
      setInterval(() => m.peers.map((peer) => m.send(peer, { type: 'gossip' })), 5);
      setInterval(() => {}, 3_600_000);
      return {};
    });
    await sim.sleep('5s');
  }));
