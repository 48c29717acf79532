/** Two users of Redlock, which calls three servers through their handles. The faulty servers forget their keys in a crash. */
import { Redlock } from '@sesamecare-oss/redlock';
import type { Sim } from 'skerry/sim';
import { expect } from 'vitest';

/** The two scripts that Redlock needs from Redis. */
function redis(keys: Map<string, { owner: string; until: number }>) {
  const ownerOf = (key: string) =>
    (keys.get(key)?.until ?? 0) > Date.now() ? keys.get(key)!.owner : undefined;
  return {
    acquireLock: (_: number, key: string, _db: number, owner: string, ms: number) =>
      ownerOf(key) === undefined ? Number(!!keys.set(key, { owner, until: Date.now() + ms })) : 0,
    releaseLock: (_: number, key: string, _db: number, owner: string) =>
      Number(ownerOf(key) === owner && keys.delete(key)),
  };
}

export const options = { faults: ['kill', 'partition', 'packet'] };

export const body = (isFaulty: boolean) => async (sim: Sim) => {
  const servers = await sim.machines('redis', 3, (m) => redis(isFaulty ? new Map() : m.storage));
  const apps = await sim.machines('app', 2, () => new Redlock(servers as never));
  const locks: { expiration: number }[] = [];
  const contend = async (app: (typeof apps)[0]) => {
    for (let round = 0; round < 5; round++) {
      const lock = await app.acquire(['k'], 3000).catch(() => undefined);
      if (lock === undefined) continue;
      locks.push(lock);
      expect(locks.filter(({ expiration }) => expiration > Date.now()).length).toBeLessThan(2);
      await sim.sleep(500);
      await lock.release().catch(() => {});
    }
  };
  await Promise.all(apps.map(contend));
};
