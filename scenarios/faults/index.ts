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

export const protocols = [
  slowCas,
  heartbeatPrimary,
  valueAhead,
  leaseCache,
  memoryQuorum,
  movedQuorum,
  noSync,
  retriesSync,
  orderedWrites,
  oneCopy,
  impatient,
  noChecksum,
  ignoresErrors,
];
