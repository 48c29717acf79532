/** Who has held a lock, and what has kept machines from acting in time. All times are in virtual microseconds. */
import type { PeriodUs } from '../availability.ts';

/** One client has one lock, from the return of `acquire` on. Times that are absent have not come yet. */
export interface LockHold {
  readonly client: string;
  /** The machine on which the code of the lock runs. */
  readonly machine: string;
  readonly key: string;
  /** When `acquire` began to run, and when it returned. */
  readonly askedUs: number;
  readonly fromUs: number;
  /** For how long the client means to work. */
  readonly workUs: number;
  /** Whether the program is known to tell its clients of a loss: it declares a parameter for that, or has done so. */
  canBeTold: boolean;
  /** `NaN` if the program has returned something that is no number. */
  readonly token?: number | bigint | undefined;
  /** When the work was done, if the client went on; see `shouldGoOn`. */
  doneUs?: number;
  /** When the client stopped: it was done, it was told, or its process ended. */
  untilUs?: number;
  wasTold?: boolean;
  /** When `release` was called, when it ended, and how it has failed if it has. */
  release?: { readonly fromUs: number; toUs?: number; error?: string | undefined };
}

/** Something that has happened to a machine, and may have cost it a lock. One that is not over has an infinite `toUs`. */
export interface Hindrance extends PeriodUs {
  /**
   * - `stall`: it was paused, or its processor was behind.
   * - `delay`: a message between it and `peer` was late, or waited for the peer to go on.
   * - `wait`: `peer`, a database, was slow to answer it, perhaps because of a lock. That only counts while another machine was hindered.
   * - `disk`, `dns`: these were faulty.
   * - `reset`: a connection to `peer` broke, and the lock may have ended with it.
   * - `outage`: it lost its connection to `peer`, and so perhaps a renewal. After a crash, that lasts until it next sends something there.
   * - `crash`: `peer`, a database, went down and may have forgotten its locks. That ends when it is back, or a replica can take over.
   * - `clock`: its clock, or that of `peer`, had an `error`.
   */
  readonly kind: 'stall' | 'delay' | 'wait' | 'disk' | 'dns' | 'reset' | 'outage' | 'crash' | 'clock';
  readonly machine: string;
  readonly peer?: string | undefined;
  readonly error?: ClockDeviation;
  /** For a stall: when something last arrived during it. */
  readonly lastArrivalUs?: number | undefined;
}

/** What a fault does to a clock. Positive numbers put it forward. */
export interface ClockDeviation {
  /** When the fault begins. */
  readonly jumpUs?: number;
  /** For as long as the fault lasts. */
  readonly driftPpm?: number;
  /** Whether the clock stays wrong when the fault ends. Otherwise it jumps to the right time. */
  readonly isPermanent?: boolean;
  readonly isMonotonicOnly?: boolean;
}

/** Whether a hindrance keeps its machine from acting for as long as it lasts. */
export const stops = ({ kind }: Hindrance): boolean =>
  ['stall', 'delay', 'wait', 'disk', 'dns'].includes(kind);

/** Whether a hindrance can end a lease at once, however long that is. */
export const endsLease = ({ kind }: Hindrance): boolean => kind === 'crash' || kind === 'reset';

export const touches = (period: PeriodUs, fromUs: number, toUs: number): boolean =>
  period.fromUs <= toUs && period.toUs >= fromUs;

/** A machine has named a key in a command to a Redis server. */
export interface KeyUse {
  readonly machine: string;
  readonly store: string;
  readonly key: string;
  readonly atUs: number;
}

/** A machine has asked a Redis server to change a key. */
export interface RedisWrite extends KeyUse {
  /** False if the server has left the key alone, as `SET … NX` does with one that exists. */
  readonly hasChanged: boolean;
}

/** How the machines of a run depend on each other. */
export interface LockLayout {
  /** In the order of `atUs`. */
  readonly writes: readonly RedisWrite[];
  /** The reads of keys that have a time to live. Passing such a key as an argument counts, since the reads of scripts cannot be seen. */
  readonly expiringReads: readonly KeyUse[];
  /** The machines to which it has opened a connection or sent a datagram. */
  calleesOf(machine: string): readonly string[];
  /** Whether either of two machines has sent something to the other in a period. */
  haveTalked(machine: string, peer: string, period: PeriodUs): boolean;
  isDatabase(machine: string): boolean;
  /** The machines that run the same program, including this one. */
  replicasOf(machine: string): readonly string[];
}

/** What a scenario says about its lock, and the times that follow from it. */
export interface LeaseTerms {
  /** The length of the lease, if the scenario gives it. */
  readonly leaseUs: number | undefined;
  /** Whether the scenario says that the lease belongs to a session, and so may begin before the grant. */
  readonly hasSession: boolean;
  /** The longest time for which a client works. */
  readonly holdUs: number;
  /** A holder that nothing hinders must learn of its loss within this time. */
  readonly noticeUs: number;
  /** A holder must keep its lock if it is hindered for less than this. */
  readonly marginUs: number;
  /** A message that takes less than this is on time. */
  readonly lateUs: number;
}

/** What is known about the locks of a run, at any time during it. */
export interface LockLog {
  readonly terms: LeaseTerms;
  /** Whether the programs share a database or a disk, which cannot ask a holder before it gives a lock to another. */
  readonly hasStore: boolean;
  /** In the order of `fromUs`. */
  readonly holds: LockHold[];
  readonly layout: LockLayout;
  /** Whether the first `acquire` that was not refused has returned `undefined`. */
  grantsNothing?: boolean;
  hindrances(): readonly Hindrance[];
  /** Names the fault that has caused a hindrance, as in `a pause of worker1`. Undefined if there was none, as on a slow network. */
  faultBehind(hindrance: Hindrance): string | undefined;
}

/** The prefix of the figures that count the lost leases for each fault. */
export const lostToFigure = 'lost leases: ';

const second = 1_000_000;

/**
 * @param options those of the workload `mutex`, in milliseconds; 0 if they are not given
 * @param latencyUs how long a message usually takes when there are no faults
 */
export function termsOf(options: Readonly<Record<string, unknown>>, latencyUs: number): LeaseTerms {
  const microseconds = (name: string) => 1000 * Number(options[name] ?? 0) || undefined;
  const [holdUs = second, leaseUs] = [microseconds('hold'), microseconds('lease')];
  // A lock that is renewed may be held for much longer than its lease, so a long hold says nothing about the lease.
  const shortUs = Math.min(leaseUs ?? holdUs, second);
  return {
    leaseUs,
    hasSession: options.session === true,
    holdUs,
    noticeUs: microseconds('notice') ?? 10 * second + (leaseUs ?? 2 * holdUs),
    marginUs: (leaseUs ?? shortUs) / 10,
    lateUs: Math.max(shortUs / 50, 3 * latencyUs),
  };
}
