/** Locks with leases and fencing tokens (Kleppmann, *How to do distributed locking*, 2016). */
import { boolean, count, type Field, factTable, number, object, string } from '../building-blocks/fact.ts';
import { list, nullable } from '../building-blocks/shape.ts';
import { type Contract, clientsOf } from './contract.ts';

/** A lock that a client has got. */
export interface Lease {
  readonly key: string;
  /** An id that is unique to this acquisition. */
  readonly owner: string;
  /** The fencing token, which increases each time the key is acquired, or `null` if the lock has none. */
  readonly token: number | null;
  /** Returns for how many more milliseconds the client relies on the lock: 0 once it is lost, `Infinity` if it never expires. */
  remaining(): number;
}

/** The least that the client of a lock offers. A method rejects with `Refused` if it had no effect. */
export interface LeaseClient<L extends Lease = Lease> {
  readonly locks: {
    /** Waits for the lock, and rejects if that takes too long. */
    acquire(key: string): Promise<L>;
    /** Resolves with whether the service still had the lock. The client must stop relying on it before it tells the service. */
    release(lock: L): Promise<boolean>;
    /** Returns the locks that the client relies on. */
    held(): readonly L[];
    /** Extends a lock, and resolves with `false` if it is lost. */
    renew?(lock: L): Promise<boolean>;
  };
  /** What the lock protects. */
  readonly resource: { write(lock: L, value: number): Promise<void> };
}

/** A lock on which a machine relies. */
export interface HeldLock {
  readonly key: string;
  readonly owner?: string;
  readonly token?: number | null;
  /** For how much longer, by the machine's own clock. Default: until it no longer reports the lock. */
  readonly remainingMs?: number;
  /** Shared locks do not exclude each other. */
  readonly isShared?: boolean;
  /** The most holders of a semaphore. Default: any number. */
  readonly limit?: number;
}

/** What holders and resources report. */
export type LockFact =
  /** All locks on which this machine relies now. The workloads report this for their clients. */
  | { readonly type: 'holds'; readonly locks: readonly HeldLock[] }
  /** The resource has durably accepted a write of this owner of the lock. */
  | {
      readonly type: 'accepted';
      readonly key: string;
      readonly owner: string;
      readonly token: number | null;
    };

const token: Field = ['number | null', nullable(number[1])];
const [heldType, held] = object({
  key: string,
  'owner?': string,
  'token?': token,
  'remainingMs?': number,
  'isShared?': boolean,
  'limit?': count,
});

/**
 * The contract of locks. Clients acquire a lock, write to a resource under it, and release it.
 *
 * @example
 * import { type Lease, lockContract } from 'skerry/contracts';
 * import type { Host } from 'skerry/host';
 *
 * export const onWritten = (host: Host, { key, owner, token }: Lease) =>
 *   host.report(lockContract, { type: 'accepted', key, owner, token });
 */
export const lockContract: Contract<LeaseClient, LockFact> = {
  ...factTable<LockFact>('lock', 'lockContract', {
    holds: {
      isState: true,
      about:
        'The workload reports what locks.held returns for its clients. Any other holder reports it as a function.',
      fields: { locks: [`${heldType}[]`, list(held)] },
      example: "locks: [{ key: 'orders', remainingMs: 8000 }]",
      summaryOf: ({ type, locks }) => ({
        type,
        locks: locks.flatMap(({ key, token, remainingMs }) => (remainingMs === 0 ? [] : { key, token })),
      }),
    },
    accepted: {
      about: 'The resource reports it once a write is durable.',
      fields: { key: string, owner: string, token },
      example: "key: 'orders', owner: 'c1-7', token: 12",
    },
  }),
  about: 'One client at a time holds a lock, and the resource refuses those that have lost it.',
  workload: 'lock',
  clients: clientsOf('lock'),
};
