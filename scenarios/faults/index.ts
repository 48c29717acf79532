import type { Guarantees } from '../../protocols/guarantees.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import { ignoresErrors, noChecksum } from './file-per-key.ts';
import { heartbeatPrimary } from './heartbeat-primary.ts';
import { impatient } from './impatient.ts';
import { leaseCache } from './lease-cache.ts';
import { memoryQuorum } from './memory-quorum.ts';
import { movedQuorum } from './moved-quorum.ts';
import { noSync } from './no-sync.ts';
import { oneCopy } from './one-copy.ts';
import { orderedWrites } from './ordered-writes.ts';
import { retriesSync } from './retries-sync.ts';
import { slowCas } from './slow-cas.ts';
import { valueAhead } from './value-ahead.ts';

/** A small store that one kind of fault breaks, as the scenario of that name in this folder shows. It is too simple for most others. */
const brokenBy = (scenario: string, protocol: Protocol, guarantees: Guarantees): Protocol => ({
  ...protocol,
  guarantees: { checks: ['linearizable'], ...guarantees },
  knownBug: { about: protocol.about, scenario: `faults/${scenario}` },
});

const operations = ['get', 'put', 'delete'];

export const protocols = [
  brokenBy('buggify', slowCas, { faults: ['slow'] }),
  brokenBy('partition-halves', heartbeatPrimary, { faults: ['partition'] }),
  brokenBy('packet-loss', valueAhead, { faults: ['packet'] }),
  brokenBy('pause', leaseCache, { faults: ['pause', 'clock'], workload: { cas: 0 } }),
  brokenBy('kill-keep', memoryQuorum, { faults: ['kill'], operations }),
  brokenBy('members-replace', movedQuorum, { faults: ['members'], operations }),
  brokenBy('kill-lose-all', noSync, { faults: ['kill'] }),
  brokenBy('disk-io-error-sync', retriesSync, { faults: ['disk', 'kill'] }),
  brokenBy('kill-torn', orderedWrites, { faults: ['kill'] }),
  brokenBy('kill-wipe', oneCopy, { faults: ['kill'] }),
  brokenBy('disk-slow', impatient, { faults: ['disk'] }),
  brokenBy('disk-corrupt', noChecksum, { faults: ['disk'] }),
  brokenBy('disk-io-error', ignoresErrors, { faults: ['disk'] }),
];
