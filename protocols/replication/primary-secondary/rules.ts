/**
 * The decisions on which safety depends, as a value. `soundRules` is what ships; tests replace single rules to show what they
 * prevent (`primarySecondaryWith({ … })`).
 */
import type { AtomicFile } from '../../building-blocks/atomic-file.ts';
import { writeJson } from '../../building-blocks/durable-value.ts';
import { configurationsInForce, mayChange } from '../../building-blocks/log/configuration.ts';
import type { Configuration } from '../../building-blocks/log/entry.ts';
import { leaseMs } from '../../building-blocks/log/lease.ts';
import type { Replica } from '../../building-blocks/log/replica.ts';
import { type LogRules, logRules } from '../../building-blocks/log/rules.ts';
import { tokenAfter } from '../../building-blocks/log/token.ts';
import { electorate, freshest, isStale, type Pledge } from './failover.ts';
import { quorumsOf } from './quorums.ts';

export interface Rules extends LogRules {
  /** The configurations whose members take part in decisions. */
  readonly inForce: (replica: Replica) => readonly Configuration[];
  /** Whether a primary may change the members now (Ongaro's thesis, §4.1, and the correction of 2015). */
  readonly mayChange: typeof mayChange;
  /** How many servers each decision takes. */
  readonly quorums: typeof quorumsOf;
  /** The servers of which enough must promise an epoch. */
  readonly electorate: typeof electorate;
  /** Which of the servers that promised an epoch becomes its primary. */
  readonly freshest: typeof freshest;
  /** Whether messages of an epoch are ignored. */
  readonly isStale: typeof isStale;
  /** Whether a snapshot for one incarnation of a server may be installed by another. */
  readonly isForIncarnation: (sentTo: number, incarnation: number) => boolean;
  /** Resolves when a promise is durable; replies that depend on it wait for that. */
  readonly persistPledge: (file: AtomicFile, pledge: Pledge) => Promise<void>;
  /** How long a primary may answer reads alone. */
  readonly leaseMs: typeof leaseMs;
  /** What the next reads of a session must show. */
  readonly tokenAfter: typeof tokenAfter;
}

export const soundRules: Rules = {
  ...logRules,
  inForce: configurationsInForce,
  mayChange,
  quorums: quorumsOf,
  electorate,
  freshest,
  isStale,
  isForIncarnation: (sentTo, incarnation) => sentTo === incarnation,
  persistPledge: writeJson,
  leaseMs,
  tokenAfter,
};
