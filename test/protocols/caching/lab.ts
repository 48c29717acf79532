/** A simulated cache cluster whose clients follow scripts. */
import { type CacheClient, cacheClients, caching } from '../../../protocols/caching/main.ts';
import { type KvClient, kvClients, type MembersClient, memberClients } from '../../../protocols/clients.ts';
import { type Part as Client, runScripts, type Setting as Scripted } from '../scripts.ts';

export interface Part extends Client {
  readonly cache: CacheClient;
  /** Bypasses the caches. */
  readonly store: KvClient;
  readonly members: MembersClient;
}

export interface Setting extends Pick<Scripted, 'options'> {
  readonly caches?: number;
  readonly spares?: number;
}

/** Runs one client per script until all have returned, and returns their results in order. */
export function play<T>(
  { caches = 3, spares = 0, options = {} }: Setting,
  ...scripts: ((part: Part) => Promise<T>)[]
): Promise<T[]> {
  const network = { latency: { dist: 'uniform', min: '500us', max: '2ms' } } as const;
  return runScripts(
    { protocol: caching, nodes: { cache: caches, store: 1 }, spares, network, options },
    scripts.map((script) => async (part) => {
      const { sim, host } = part;
      // Until the caches have booted and follow the feed, requests bypass them.
      await host.clock.sleep(300);
      const withMembers = (cache: CacheClient, store: KvClient) =>
        sim.use(memberClients, (members) => script({ ...part, cache, store, members }), host.id);
      const withStore = (cache: CacheClient) =>
        sim.use(kvClients, (store) => withMembers(cache, store), host.id);
      return sim.use(cacheClients, withStore, host.id);
    }),
  );
}
