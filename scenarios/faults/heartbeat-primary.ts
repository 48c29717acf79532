/** Every server takes the first one whose heartbeats it receives for the primary, so there may be several. */
import type { Value } from '../../protocols/clients.ts';
import { type Host, type HostId, Refused, type Sketch } from '../../protocols/host.ts';
import { flag } from '../../protocols/options.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import { anyServerClient, apply, type StoreWire } from './store-client.ts';

type Wire = StoreWire & {
  heartbeat(ask: { readonly entries: readonly (readonly [string, Value])[] }): void;
  copy(ask: { readonly key: string; readonly value: Value }): null;
};

/** A server is considered dead after this time without a heartbeat. */
const silentMsMax = 300;
const beatMs = 50;

function server(host: Host<Wire>): void {
  const data = new Map<string, Value>();
  const heardMs = new Map<HostId, number>(host.peers.map((peer) => [peer, host.clock.elapsed()]));
  const others = host.peers.filter((peer) => peer !== host.id);
  const isAlive = (peer: HostId): boolean =>
    peer === host.id || host.clock.elapsed() - heardMs.get(peer)! < silentMsMax;
  const isPrimary = (): boolean => host.peers.find(isAlive) === host.id;

  const beat = (): void => {
    for (const peer of others) host.send(peer, 'heartbeat', { entries: [...data] });
    host.clock.after(beatMs, beat);
  };
  beat();
  host.on('heartbeat', (_, from) => void heardMs.set(from, host.clock.elapsed()));
  host.on('copy', ({ key, value }) => {
    data.set(key, value);
    return null;
  });
  host.on('operate', async (operation) => {
    if (!isPrimary()) throw new Refused(`${host.id} is not the primary`);
    const answer = apply(data, operation);
    const copy = { key: operation.key, value: answer.value };
    if (operation.f !== 'get') {
      const copies = others.filter(isAlive).map((peer) => host.call(peer, 'copy', copy, { timeoutMs: 100 }));
      await Promise.allSettled(copies);
    }
    return answer;
  });
  const sketch = (): Sketch => {
    const primary = host.peers.find(isAlive)!;
    const leftMs = heardMs.get(primary)! + silentMsMax - host.clock.elapsed();
    return { data: Object.fromEntries(data), ...(!isPrimary() && { timer: { leftMs, ofMs: silentMsMax } }) };
  };
  host.expose(() => ({ role: isPrimary() ? 'leader' : 'follower', sketch }));
}

export const heartbeatPrimary: Protocol = {
  name: 'zoo/heartbeat-primary',
  about: 'A primary with replicas, which replace it after 300 ms without a heartbeat.',
  guarantee:
    'Linearizable as long as servers without heartbeats are dead, and all servers receive the same heartbeats.',
  options: {
    nearest: flag(false, 'Clients ask their nearest server first: c1 asks n1, c2 asks n2, and so on.'),
  },
  roles: { node: { prefix: 'n', count: 3, program: () => server } },
  clients: {
    kv: (host, servers, { nearest }: { readonly nearest?: boolean }) =>
      anyServerClient(host, servers, 500, nearest ? Number(host.id.slice(1)) - 1 : undefined),
  },
};
