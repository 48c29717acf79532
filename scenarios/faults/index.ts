import type { Promises } from '../../protocols/promises.ts';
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

/** A small store that one kind of fault breaks, as the scenario of that name in this folder shows. */
const brokenBy = (scenario: string, protocol: Protocol, promises: Promises = {}): Protocol => ({
  ...protocol,
  promises: { checks: ['linearizable'], ...promises },
  knownBug: { about: protocol.about, scenario: `faults/${scenario}` },
});

const withoutCas = { operations: ['get', 'put', 'delete'] };
const onBadDisks = { tolerates: ['disk'] };

export const protocols = [
  brokenBy('buggify', slowCas),
  brokenBy('partition-halves', heartbeatPrimary),
  brokenBy('packet-loss', valueAhead),
  brokenBy('pause', leaseCache, { workload: { cas: 0 } }),
  brokenBy('kill-keep', memoryQuorum, withoutCas),
  brokenBy('members-replace', movedQuorum, withoutCas),
  brokenBy('kill-lose-all', noSync),
  brokenBy('disk-io-error-sync', retriesSync, onBadDisks),
  brokenBy('kill-torn', orderedWrites),
  brokenBy('kill-wipe', oneCopy),
  brokenBy('disk-slow', impatient, onBadDisks),
  brokenBy('disk-corrupt', noChecksum, onBadDisks),
  brokenBy('disk-io-error', ignoresErrors, onBadDisks),
];
