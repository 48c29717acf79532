/** Clients that lock a key, write to the resource that it protects, and release it. */

import { viewKind } from '../../protocols/building-blocks/view-kind.ts';
import { lockContract } from '../../protocols/contracts/index.ts';
import type { Host, Random } from '../../protocols/host.ts';
import { notFair } from '../../protocols/locks/lock.ts';
import { type Lock, type LockClient, type LockOptions, lockClients } from '../../protocols/locks/main.ts';
import { duration, flag, integer, type OptionTable } from '../../protocols/options.ts';
import { getOrCreate } from '../../sim/check/collections.ts';
import type {
  FinalOperations,
  GeneratorContext,
  HandlerContext,
  ReaderContext,
  Reply,
} from '../../sim/engine/index.ts';
import { handOverSlack, mayBeLatency } from '../../sim/engine/scenario/catalogue/hand-over.ts';
import { isImplemented, missingMethod } from '../../sim/engine/scenario/catalogue/implemented.ts';
import { expires, releases } from '../../sim/engine/scenario/catalogue/lock-options.ts';
import { defineWorkload, keysIn, type ProbeContext } from '../../sim/engine/scenario/catalogue/workload.ts';
import { inUse, percentage } from '../general/workload.ts';

/** The state that a client exposes: its locks, and its work under them. */
export interface LockHolderView {
  readonly role: 'client';
  readonly held: readonly {
    readonly key: string;
    readonly owner: string;
    readonly token: number | null;
    readonly isShared: boolean;
    /** The most holders of a semaphore; 0: no limit. */
    readonly limit: number;
    /** By the client's clock. */
    readonly remainingMs: number;
  }[];
  /** The current work of `use` operations. */
  readonly working: readonly { readonly key: string; readonly owner: string }[];
  /** How often such work stopped because its lock was lost. */
  readonly stopped: number;
  /** What the service last said about a lock on which the client relied before and after the question. */
  readonly answer: LockAnswer | null;
  /** A lock that had ended when the client got it. */
  readonly late: { readonly key: string; readonly owner: string } | null;
}

export const lockHolderView = viewKind<LockHolderView>('lock-holder');

interface LockAnswer {
  readonly key: string;
  readonly owner: string;
  readonly remainingMs: number;
  /** Null: the key is not locked. */
  readonly holder: string | null;
  readonly ttlMs: number | null;
}

export const lock = defineWorkload({
  name: 'lock',
  about: 'acquiring a lock, writing under it, and releasing it',
  needs: lockClients,
  calls: [
    'locks.acquire',
    'locks.release',
    'locks.held',
    'locks.renew',
    'locks.info',
    'locks.forceUnlock',
    'locks.using',
    'resource.write',
  ],
  uses: ({ using, writes }) => [
    'locks.held',
    ...inUse({
      'locks.using': using,
      'locks.acquire': !using,
      'locks.release': !using,
      'resource.write': writes,
    }),
  ],
  options: {
    hold: duration(40, 'Mean time between two operations under a lock.', { min: 0 }),
    work: duration(20, 'Mean time between checking the lock and writing.', { min: 0 }),
    writes: integer(2, 'Writes under each lock.', { min: 0 }),
    overstay: percentage(
      0,
      'locks that their holders keep until about the end of the lease, or beyond it. Half of them are renewed first.',
    ),
    autoRenew: flag(false, 'Locks are renewed until they are released.'),
    ttlMax: duration(
      0,
      'Gives each lock its own time to live, between half this value and the full value, and a new one at each ' +
        "renewal. With 0, locks use the service's time to live.",
    ),
    readers: percentage(0, 'clients that share their locks. They do not write.'),
    limit: integer(
      0,
      'How many clients may hold a key at the same time, without writing. With 0, only one client may.',
    ),
    expires,
    releases,
    fair: flag(false, 'Clients get a lock in the order of their requests.'),
    asking: flag(false, 'Holders of a lock ask the service who has it.'),
    force: flag(
      false,
      'A client that does not get a lock in time unlocks the key by force, even if another one has it.',
    ),
    using: flag(
      false,
      'One operation acquires the lock, writes and releases it; its work stops if the lock is lost.',
    ),
  },
  operations: ['acquire', 'write', 'renew', 'release', 'unlock', 'use', 'info'],
  checks: [
    'mutual-exclusion',
    'fencing',
    'fencing-tokens',
    'tokens-unique',
    'lock-usable',
    'lock-freed',
    'progress',
  ],
  // Waiting for a lock that others keep taking is no stall. The built-in services give up after 5 s.
  checkOptions: { progress: { within: 6000 } },
  view: (context) => ({
    unreleased: () => [...heldLocksOf(context).keys()],
    canRenew: isImplemented(context.client.locks.renew),
    leaseMs: (key: string) => leaseMs(heldOn(context, key)),
    remainingMs: (key: string) => heldOn(context, key)?.remaining() ?? 0,
  }),
  // The reader holds its locks during the final faults. A crashed client may still have some, so one attempt has to do.
  async readBack(operations, context) {
    await releaseAll(operations, context);
    for (const key of keysIn(operations.history)) await operations.attempt({ f: 'acquire', key });
  },
  windDown: (operations, context) => releaseAll(operations, context),
  probe: (operations, key, context) => probeLock(operations, key, context),
  handlers(context) {
    const {
      client: { locks, resource },
      operate,
      host,
      options,
      run: { noteLease, haveStopped },
    } = context;
    const { autoRenew, fair, limit, readers, ttlMax = 0 } = options;
    if (fair && !locks.canBeFair) throw missingMethod(notFair);
    const isReader = limit > 0 || (readers > 0 && host.random.below(100, 'reader') < readers);
    const heldLocks = heldLocksOf(context);
    const habits: LockOptions = {
      autoRenew,
      fair,
      ...(limit > 0 && { limit }),
      ...(limit === 0 && isReader && { shared: true }),
    };
    const anyTtl = () => (ttlMax === 0 ? undefined : ttlMax - host.random.below(ttlMax / 2, 'ttl'));
    const working = new Set<Lock>();
    let stopped = 0;
    let answer: LockAnswer | null = null;
    let late: LockHolderView['late'] = null;
    const held = () =>
      locks.held().map((lock) => {
        if (typeof lock?.remaining !== 'function')
          throw missingMethod(
            'the workload "lock" needs the method remaining of each lock that locks.held returns',
          );
        const { key, owner, token } = lock;
        return { key, owner, token, isShared: lock.isShared, limit, remainingMs: lock.remaining() };
      });
    host.report(lockContract, () => ({ type: 'holds', locks: held() }));
    host.expose(() =>
      lockHolderView.mark({
        role: 'client',
        held: held(),
        working: [...working].map(({ key, owner }) => ({ key, owner })),
        stopped,
        answer,
        late,
      }),
    );

    /** Writes until it is done or the lock is lost. */
    const use = async (signal: AbortSignal, lock: Lock, value: number): Promise<Reply> => {
      working.add(lock);
      try {
        for (let write = 0; write < options.writes; write += 1) {
          await resource.write(lock, value, { signal });
          await host.clock.sleep(drawnMs(host.random, options.hold, 'hold'), { signal });
        }
        return { value: lock.token ?? lock.owner };
      } finally {
        working.delete(lock);
        if (signal.aborted) stopped += 1;
      }
    };

    return {
      acquire: async ({ f, key = '' }) =>
        operate({ f, key }, async () => {
          const ttl = anyTtl();
          const given = await locks.acquire(key, { ...habits, ...(ttl !== undefined && { ttl }) });
          heldLocks.set(key, given);
          noteLease?.(host, given.remaining());
          if (given.remaining() === 0) late = { key, owner: given.owner };
          return { value: given.token ?? given.owner };
        }),
      // A client skips a write if it knows that its lock is lost. Otherwise it first works for a while, in which the lock may expire.
      write: async ({ f, key = '', value }) => {
        const lock = heldLocks.get(key);
        if (lock === undefined || lock.remaining() === 0) return undefined;
        const workMs = drawnMs(host.random, options.work, 'work');
        if (workMs > 0) await host.clock.sleep(workMs);
        // When clients stop, they release their locks without waiting for this work.
        if (lock.isShared || (haveStopped?.() && heldLocks.get(key) !== lock)) return undefined;
        return operate({ f, key, value }, async () => {
          await resource.write(lock, value as number);
          return {};
        });
      },
      renew: async ({ f, key = '' }) => {
        const lock = heldLocks.get(key);
        if (lock === undefined) return undefined;
        return operate({ f, key }, async () => ({ ok: await locks.renew(lock, anyTtl()) }));
      },
      info: async ({ f, key = '' }) => {
        const lock = heldLocks.get(key);
        if (lock === undefined) return undefined;
        return operate({ f, key }, async () => {
          // The lock may be renewed in the meantime, after the service has looked.
          const untilMs = host.clock.elapsed() + lock.remaining();
          const { owner: holder, ttl: ttlMs } = (await locks.info(key)) ?? { owner: null, ttl: null };
          const remainingMs = Math.min(lock.remaining(), untilMs - host.clock.elapsed());
          if (remainingMs > 0 && !lock.isShared)
            answer = { key, owner: lock.owner, remainingMs, holder, ttlMs };
          return { value: holder };
        });
      },
      release: async ({ f, key = '' }) => {
        const lock = heldLocks.get(key);
        if (lock === undefined) return undefined;
        const needsRelease = !options.expires || lock.remaining() === Number.POSITIVE_INFINITY;
        // Once clients have stopped, this operation may never begin.
        const reply = await operate({ f, key }, async () => {
          heldLocks.delete(key);
          return { ok: await locks.release(lock) };
        });
        // A release that has failed is repeated if nothing else would free the lock, or the probes would have to wait for it.
        if (reply === undefined && (needsRelease || haveStopped?.())) heldLocks.set(key, lock);
        return reply;
      },
      unlock: async ({ f, key = '' }) =>
        operate({ f, key }, async () => ({ ok: await locks.forceUnlock(key) })),
      use: async ({ f, key = '', value }) =>
        operate({ f, key, value }, () =>
          locks.using(key, (signal, given) => use(signal, given, value as number), habits),
        ),
    };
  },
  async generate(ask, context) {
    const { view, random, options, think, sleep, anyKey, fresh, isRecovering } = context;
    const optional = { isOptional: true };
    for (;;) {
      await think();
      const key = anyKey();
      if (options.using) {
        await ask({ f: 'use', key, value: fresh() });
        continue;
      }
      if ((await ask({ f: 'acquire', key })) === undefined) {
        if (options.force) await ask({ f: 'unlock', key });
        continue;
      }
      if (options.overstay > 0 && !isRecovering() && random.below(100, 'overstay') < options.overstay) {
        if (view.canRenew && random.chance([1, 2], 'overstay')) {
          await sleep((view.leaseMs(key) * random.below(110, 'overstay')) / 100);
          await ask({ f: 'renew', key }, optional);
        }
        await outstayLease(context, view.leaseMs(key));
      }
      if (options.asking) await ask({ f: 'info', key }, optional);
      for (let write = 0; write < options.writes; write += 1) {
        if (options.ttlMax > 0) await ask({ f: 'renew', key }, optional);
        await ask({ f: 'write', key, value: fresh() }, optional);
        await sleep(drawnMs(random, options.hold, 'hold'));
      }
      await ask({ f: 'release', key });
      for (
        let left = releasePausesMs.length;
        left > 0 && view.unreleased().includes(key);
        left -= Number(isRecovering())
      ) {
        await sleep(releasePausesMs.at(-1)!);
        await ask({ f: 'release', key }, optional);
      }
    }
  },
});

const locksByClient = () => new Map<Host<never>, Map<string, Lock>>();

/** The locks that a client has been granted and has not released, by key. */
const heldLocksOf = ({ run, host }: Pick<HandlerContext, 'run' | 'host'>): Map<string, Lock> =>
  getOrCreate(run.shared?.(locksByClient) ?? locksByClient(), host, () => new Map());

const heldOn = (
  { client }: { readonly client: { readonly locks: Pick<LockClient, 'held'> } },
  key: string,
): Lock | undefined => client.locks.held().find((lock) => lock.key === key);

type Probing = ProbeContext<OptionTable, { unreleased(): string[]; remainingMs(key: string): number }>;

/** A client holds the lock for its work and releases it, and another one gets it well before the lease would have ended. */
async function probeLock(operations: FinalOperations, key: string, context: Probing): Promise<unknown> {
  const { attempt } = operations;
  const { options, view, fresh, attemptByAnother, lacks, elapsedMs } = context;
  const [acquire, release] = [
    { f: 'acquire', key },
    { f: 'release', key },
  ];
  if (options.using) {
    const use = { f: 'use', key, value: fresh() };
    return (await attempt(use)) && attemptByAnother({ ...use, value: fresh() });
  }
  // An earlier attempt may have left either of them with the lock.
  await attempt(release);
  await attemptByAnother(release);
  if (!(await attempt(acquire))) return false;
  const hasWorked = await workUnder(operations, key, context);
  const [leftMs, releasedMs] = [view.remainingMs(key), elapsedMs()];
  const released = await attempt(release);
  if (released === undefined) return (await releaseAll(operations, context, [key])) && false;
  if (!hasWorked) return false;
  if (!options.releases) {
    if (context.isMeasuring) await context.sleep(1.1 * leftMs);
    return true;
  }
  if (released.ok !== true) return lacks(`the release of "${key}" by its holder did not return true`);
  const releaseMs = elapsedMs() - releasedMs;
  const timesOf = (name: string) =>
    operations.history.flatMap(({ f, type, callUs, returnUs }) =>
      f === name && type === 'ok' ? (returnUs! - callUs!) / 1000 : [],
    );
  const fastestMs = timesOf('acquire').reduce((least, ms) => Math.min(least, ms), Infinity);
  if (!(await attemptByAnother(acquire))) return false;
  const waitedMs = elapsedMs() - releasedMs;
  const isReleased = await attemptByAnother(release);
  const soonestMs = releaseMs + fastestMs;
  const slackMs = handOverSlack(leftMs - soonestMs, fastestMs);
  if (waitedMs <= soonestMs + slackMs) return isReleased;
  if (context.isMeasuring && mayBeLatency(timesOf('release'), slackMs)) return isReleased;
  return lacks(
    `"${key}" was released, but stayed taken for ${Math.round(waitedMs)} ms, with ${Math.round(leftMs)} ms left of its lease; if the lock is only meant to expire, write workload: { releases: false }`,
  );
}

/** Renews a lock and writes under it, if clients have tried those. Resolves with whether that has worked, and the client still has the lock. */
async function workUnder({ attempt }: FinalOperations, key: string, context: Probing): Promise<boolean> {
  const { options, view, tried, succeeded, fresh, lacks } = context;
  const isDue = (f: string) => tried.has(f) && !succeeded.has(f);
  const isHeld = () =>
    view.remainingMs(key) > 0 ||
    lacks(
      `a client got "${key}", but during its work, locks.held() did not list that lock with time remaining`,
    );
  if (!isHeld()) return false;
  const renewed = tried.has('renew') ? await attempt({ f: 'renew', key }) : { ok: true };
  if (renewed?.ok !== true)
    return renewed !== undefined && lacks(`the renewal of "${key}" by its holder did not return true`);
  const writes = isDue('write') && options.readers === 0 && options.limit === 0;
  return (!writes || (await attempt({ f: 'write', key, value: fresh() })) !== undefined) && isHeld();
}

type Releasing = Pick<ReaderContext<OptionTable, { unreleased(): string[] }>, 'view' | 'sleep'>;

/** The pauses before a release is tried again. It is not repeated for ever, because that of an expired lock may always be refused. */
const releasePausesMs = [25, 100, 400];

/** Resolves with whether all releases were answered. */
async function releaseAll(
  { attempt }: FinalOperations<'release'>,
  { view, sleep }: Releasing,
  keys = view.unreleased(),
): Promise<boolean> {
  for (const pauseMs of releasePausesMs) {
    for (const key of keys) await attempt({ f: 'release', key });
    if (!view.unreleased().some((key) => keys.includes(key))) return true;
    await sleep(pauseMs);
  }
  return false;
}

/** A lock without a lease counts as one that has ended, because nobody can outstay it. */
function leaseMs(lock: Lock | undefined): number {
  const ms = lock?.remaining() ?? 0;
  return Number.isFinite(ms) ? ms : 0;
}

/** Waits until shortly before or after a lease ends, or until long after that. */
async function outstayLease(
  { sleep, random }: Pick<GeneratorContext, 'sleep' | 'random'>,
  remainingMs: number,
): Promise<void> {
  const percents = [-10, 0, 1, 10, 50, 120];
  const beyondMs = (remainingMs * percents[random.below(percents.length, 'overstay')]!) / 100;
  // In a turn at the last moment, the client reports that it still holds the lock. If its clock is slow, that is later than it had said.
  await sleep(Math.max(0, remainingMs + Math.min(beyondMs, -1)));
  if (beyondMs > 0) await sleep(beyondMs);
}

/** A random time with this mean. */
function drawnMs(random: Random, meanMs: number, label: string): number {
  return random.below(Math.round(meanMs * 2000) + 1, label) / 1000;
}
