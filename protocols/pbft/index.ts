/** PBFT: a replicated map that tolerates servers which lie. */

import { keyValues } from '../building-blocks/log/kv.ts';
import { withReplaced } from '../building-blocks/replaced-rules.ts';
import type { Host, HostId } from '../host.ts';
import type { Protocol } from '../protocol.ts';
import { pbftClient } from './client.ts';
import type { PbftWire } from './messages.ts';
import { type PbftOptions, pbftOptions } from './options.ts';
import { pbftReplica } from './replica.ts';
import { paperRules, type Rules } from './rules.ts';

/** PBFT with some of its rules replaced. */
export function pbftWith(replaced: Partial<Rules>) {
  const rules = withReplaced(paperRules, replaced);
  return {
    name: 'pbft',
    about:
      'A replicated map that tolerates Byzantine servers: with 3f + 1 servers, f of them may send whatever they like.',
    guarantee:
      'Linearizable and durable, with exactly-once operations, as long as at most f of 3f + 1 servers are ever Byzantine. Crashed servers ' +
      'do not count if their disks keep what was synced. Available while 2f + 1 correct servers are up and connected. No signatures: ' +
      'machines must know reliably who sent a message, as with the option provesName of nodeHost. Castro and Liskov, Practical Byzantine ' +
      'Fault Tolerance, OSDI 1999, §4; Practical Byzantine Fault Tolerance and Proactive Recovery, ACM TOCS 20(4), 2002, §4.',
    guarantees: {
      checks: ['linearizable', 'state-machine-safety', 'progress'],
      faults: [
        { kind: 'byzantine', weight: 5, variants: ['under-a-third'] },
        'partition',
        'packet',
        'kill',
        'pause',
        'clock',
      ],
      notGuaranteed: {
        'surviving a third or more of the servers being Byzantine':
          'faults: [{ at: 1s, byzantine: { targets: majority } }]',
      },
    },
    assumes: { allServers: true },
    options: pbftOptions,
    roles: {
      node: {
        prefix: 'n',
        count: 4,
        countMin: 4,
        program: (options: PbftOptions) => pbftReplica(keyValues, options, rules),
      },
    },
    clients: {
      kv: (host: Host<PbftWire>, servers: readonly HostId[], options: PbftOptions) =>
        pbftClient(host, servers, options, rules),
    },
  } satisfies Protocol;
}

/**
 * `pbft` is a linearizable, durable map that tolerates f Byzantine servers among 3f + 1. The service is available while 2f + 1
 * correct servers are up and connected. Messages are not signed, so the transport must authenticate their senders.
 *
 * Source: Castro & Liskov, *Practical Byzantine Fault Tolerance*, OSDI 1999, §4.
 */
export const pbft = pbftWith({});
