/** Two instances of Bentocache with one second layer. The faulty bus sends its invalidations without waiting for an acknowledgement. */
import { BentoCache, bentostore } from 'bentocache';
import { memoryDriver } from 'bentocache/drivers/memory';
import * as fc from 'fast-check';
import type { Machine, Sim } from 'skerry/sim';
import { expect } from 'vitest';

const busOf = (m: Machine, send: Machine['send']) => ({
  setId() {
    return this;
  },
  onReconnect() {},
  publish: (_: string, message: object) => Promise.all(m.peers.map((peer) => send(peer, message))),
  subscribe: async (_: string, handler: () => void) => m.onMessage(handler),
});

export const options = {};

export const body = (isFaulty: boolean) => async (sim: Sim) => {
  const data = new Map<string, string>();
  const shared = {
    type: 'l2',
    get: (key: string) => data.get(key),
    set: (key: string, value: string) => !!data.set(key, value),
  };
  const apps = await sim.machines('app', 2, (m) => {
    const main = bentostore()
      .useL1Layer(memoryDriver())
      .useL2Layer({ options: {}, factory: () => shared as never })
      .useBus({ options: {}, factory: () => busOf(m, isFaulty ? m.send : m.request) as never });
    return new BentoCache({ default: 'main', ttl: '1h', stores: { main } });
  });
  for (const [value, at] of sim.draw(fc.array(fc.nat(1))).entries())
    await apps[at]!.set({ key: 'k', value }).catch(() => {});
  await sim.eventually(async () =>
    expect(await apps[0].get({ key: 'k' })).toBe(await apps[1].get({ key: 'k' })),
  );
};
