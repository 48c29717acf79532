/** How a server finds out which other servers are reachable. */
import { inBackground } from '../../building-blocks/background.ts';
import { answerOf } from '../../building-blocks/calls.ts';
import type { Host, HostId } from '../../host.ts';
import { swim } from '../../membership/index.ts';
import type { SwimWire } from '../../membership/member.ts';
import { suspicionMs } from '../../membership/state.ts';
import { defaultsOf } from '../../options.ts';
import type { CapWire } from './messages.ts';
import type { CapOptions } from './options.ts';

export interface Detector {
  /** A server is unreachable if it was last known to be up longer ago than this. */
  noticedMs(): number;
  /** Looks for signs of life. To be called once in every `heartbeatInterval`. */
  probe(): void;
}

/**
 * @param others the other members
 * @param onUp called with a server that was up `agoMs` milliseconds ago or later
 */
export function createDetector(
  host: Host<CapWire>,
  { detection, heartbeatInterval, heartbeatsMissed }: CapOptions,
  others: () => readonly HostId[],
  onUp: (server: HostId, agoMs: number) => void,
): Detector {
  const { clock } = host;
  const timeoutMs = heartbeatInterval * heartbeatsMissed;
  host.on('heartbeat', (_, from) => {
    if (detection === 'heartbeat') onUp(from, 0);
    return null;
  });
  switch (detection) {
    case 'ping': {
      const ping = async (other: HostId) => {
        const answer = await answerOf(host.call(other, 'heartbeat', null, { timeoutMs }));
        if (answer !== undefined) onUp(other, 0);
      };
      return {
        noticedMs: () => timeoutMs,
        probe: () => {
          for (const other of others()) inBackground(clock, ping(other));
        },
      };
    }
    case 'gossip': {
      const group = host.mount<SwimWire>('group');
      const timing = { period: heartbeatInterval, pingTimeout: heartbeatInterval / 2, suspicion: timeoutMs };
      inBackground(clock, swim.roles.node.program({ ...defaultsOf(swim.options), ...timing })(group));
      // SWIM guarantees to notice a failure within this time, so its members were up then.
      /** The most servers that were ever in the group, which is larger than the store while there are spare ones. */
      let size = host.peers.length;
      const agoMs = () => 2 * size * heartbeatInterval + suspicionMs(timeoutMs, size);
      const ask = async () => {
        const { alive = [] } = (await answerOf(group.call(host.id, 'members', null, { timeoutMs }))) ?? {};
        size = Math.max(size, alive.length);
        for (const member of alive) onUp(member, agoMs());
        const isAlone = !host.peers.includes(host.id) && alive.length === 0;
        if (isAlone) await answerOf(group.call(host.id, 'join', { contacts: others() }, { timeoutMs }));
      };
      return { noticedMs: () => agoMs() + 2 * heartbeatInterval, probe: () => inBackground(clock, ask()) };
    }
    default:
      return {
        noticedMs: () => timeoutMs,
        probe: () => {
          for (const other of others()) host.send(other, 'heartbeat', null);
        },
      };
  }
}
