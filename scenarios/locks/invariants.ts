/** Invariants about locks, and about the resource that they protect. */

import { resourceView } from '../../protocols/locks/resource.ts';
import { duration } from '../../protocols/options.ts';
import {
  defineInvariant,
  defineSometimes,
  hasAny,
  type Pending,
  pendingAtMost,
  type SometimesAssertion,
  select,
  shownByStates,
  sometimesOver,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { inTime } from '../../sim/engine/scenario/catalogue/check-timing.ts';
import { withOptions } from '../../sim/engine/scenario/catalogue/with-options.ts';
import { ofCurrentLeader } from '../building-blocks/current-leader.ts';
import { madeFor } from '../general/made-for.ts';
import { fencingTokens } from './fencing-tokens.ts';
import { holderNamed, lockKept, lockTaken, lockUsable } from './kept-invariant.ts';
import { changesStored } from './stored-invariant.ts';
import { lockTable, tableOf } from './table-of.ts';
import { lockHolderView } from './workload.ts';

/** Without this, locks might end only when their time is over, which makes everything slow and nothing wrong. */
const lockReleased = sometimesOver(
  'lock-released',
  'A lock is free long before its time to live has ended, because its client has released it.',
  () => {
    /** By owner. */
    const granted = new Map<string, { readonly by: string; readonly halfUs: number }>();
    let hasHappened = false;
    return ({ host, incarnation, state, atUs }) => {
      const locked = lockTable(state)?.locked;
      if (locked === undefined) return hasHappened;
      // A crash may lose a lock that was not durable.
      const by = `${host} ${incarnation}`;
      for (const [owner, lease] of granted) {
        if (lease.by !== by || locked.some((holder) => holder.owner === owner)) continue;
        hasHappened ||= atUs < lease.halfUs;
        granted.delete(owner);
      }
      for (const { owner, ttlMs } of locked) {
        if (ttlMs !== null && !granted.has(owner)) granted.set(owner, { by, halfUs: atUs + 500 * ttlMs });
      }
      return hasHappened;
    };
  },
);

/** Without this, a run says nothing about fencing. */
const staleWriteRefused: SometimesAssertion = defineSometimes(
  'stale-write-refused',
  'The resource refuses a write of an earlier holder.',
  resourceView.of,
  ({ state }) => state.refused > 0,
);

const pending = select(tableOf, ({ locked }): Pending[] =>
  locked.map(({ key, owner, renewals, untilMs }) => ({
    // A copy of the request may lock the key again when its lock has expired.
    name: `${key} of ${owner}, ${untilMs === null ? `renewal ${renewals}` : `until ${untilMs} ms`}`,
    about: { key, ids: [owner] },
  })),
);

/** First come, first served, in the order in which the requests reach the server. Clients that stop asking leave the queue. */
export const noOvertaking = defineInvariant(
  'no-overtaking',
  'No client gets a lock before one that came earlier and is still waiting.',
  tableOf,
  () =>
    ({ host, state: table, atUs }) => {
      // Without fair requests, no client waits in the table.
      if (table.waiting.length === 0) return undefined;
      for (const { key, owner, ticket, shared } of table.locked) {
        const overtaken = table.waiting.find(
          // Readers that follow each other are served together.
          (waiter) =>
            waiter.key === key && ticket !== null && waiter.ticket < ticket && !(shared && waiter.shared),
        );
        if (overtaken === undefined) continue;
        const message =
          `at ${host} ${owner} got "${key}" with ticket ${ticket}, ` +
          `while ${overtaken.owner} still waits with ticket ${overtaken.ticket}`;
        const shown = { host, sinceUs: atUs, shows: { locked: { owner, ticket }, waiting: overtaken } };
        const about = { key, ids: [owner, overtaken.owner] };
        return { message, ...shownByStates([shown], about) };
      }
      return undefined;
    },
  ({ locked }) => locked.length > 0,
);

/** Without this, a run says nothing about the queue. */
const lineFormed: SometimesAssertion = defineSometimes(
  'line-formed',
  'Several clients wait for one key.',
  tableOf,
  ({ state: { waiting } }) =>
    waiting.some(({ key }, at) => waiting.findIndex((other) => other.key === key) < at),
);

/** Without this, a run says nothing about renewals. */
const lockRenewed: SometimesAssertion = defineSometimes(
  'lock-renewed',
  'A lock is renewed at least three times.',
  tableOf,
  ({ state }) => state.locked.some(({ renewals }) => renewals >= 3),
);

const worker = lockHolderView.of;

const workStops = withOptions(
  { within: duration(50, 'How long work may continue after its lock is lost.') },
  ({ within }) => ({
    ...pendingAtMost(
      'work-stops',
      'Work under a lock stops soon after the lock is lost.',
      'the work on',
      { withinUs: within * 1000 },
      select(worker, ({ working, held }) =>
        working
          .filter(({ owner }) => !held.some((lock) => lock.owner === owner))
          .map(({ key, owner }) => ({
            name: `${key} by ${owner}`,
            about: { key, ids: [owner] },
          })),
      ),
    ),
    reads: (state) => hasAny(worker(state)?.working),
  }),
  inTime,
);

/** Without this, a run says nothing about lost locks. */
const workStopped: SometimesAssertion = defineSometimes(
  'work-stopped',
  'Work stops because its lock is lost.',
  lockHolderView.of,
  ({ state }) => state.stopped > 0,
);

const lockFreed: Check = {
  name: 'lock-freed',
  about: 'No key stays locked for longer than a bound without a renewal.',
  kind: 'always',
  timing: inTime,
  reads: (state) => (tableOf(state)?.locked.length ?? 0) > 0,
  options: {
    within: duration(
      11_000,
      'The longest ttl plus the time to notice its end. Only time in which the server runs and keeps up with its work ' +
        'counts, and it starts again with each new leader.',
    ),
  },
  start: ({ within }) =>
    ofCurrentLeader(
      pendingAtMost(lockFreed.name, lockFreed.about, 'lock', { withinUs: Number(within) * 1000 }, pending),
    ).start(),
};

/** The services whose servers keep locks for other machines. */
const services = [
  'locks/single-node',
  'locks/redlock',
  'locks/replicated',
  'locks/raft',
  'locks/coordination',
];

export const lockChecks: readonly Check[] = [
  lockUsable,
  holderNamed,
  fencingTokens,
  workStops,
  workStopped,
  ...madeFor(services, lockFreed, staleWriteRefused),
  ...madeFor([...services, 'locks/local'], noOvertaking, lineFormed, lockRenewed),
  ...madeFor(['locks/single-node', 'locks/replicated', 'locks/raft'], lockKept, lockTaken),
  ...madeFor(['locks/single-node', 'locks/redlock', 'locks/replicated'], lockReleased),
  ...madeFor(['locks/replicated'], changesStored),
];
