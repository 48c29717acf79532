import { replicatedView } from '../../protocols/locks/replicated/server.ts';
import { raftView } from '../../protocols/raft/view.ts';
import {
  alwaysOver,
  defineInvariant,
  either,
  hasAny,
  type Selector,
  select,
  shownByStates,
  sometimesOver,
} from '../../sim/check/index.ts';
import { stateMachine } from '../building-blocks/log-servers.ts';
import { type LocksView, tableOf } from './table-of.ts';
import { lockHolderView } from './workload.ts';

interface Relied {
  readonly key: string;
  readonly owner: string;
  readonly untilUs: number;
}

/**
 * Deterministic copies of a table differ only in how far they are. A deposed primary knows nothing of later locks. A single server has a
 * table that is always up to date.
 */
const progressOf = either(
  select(raftView.of, ({ lastApplied }) => lastApplied),
  select(replicatedView.of, ({ epoch }) => epoch),
);

const locksOf: Selector<LocksView['locked']> = (exposed) => tableOf(stateMachine(exposed) ?? exposed)?.locked;

const lockHolder = lockHolderView.of;

/**
 * Two clients can only hold the same lock if the service has forgotten the first one. That is much more frequent than a second
 * client that asks in time.
 */
export const lockKept = alwaysOver(
  'lock-kept',
  'The lock service knows every lock on which a client relies. Only for services that never forget a lock in a crash.',
  (state) => hasAny(locksOf(state)),
  () => {
    const reliedOn = new Map<string, readonly Relied[]>();
    let latest: { host: string; locked: LocksView['locked']; progress: number } | undefined;
    return ({ host, state, atUs }) => {
      const held = lockHolder(state)?.held;
      const locked = locksOf(state);
      if (held !== undefined) {
        const relied = held.map(({ key, owner, remainingMs }) => {
          return { key, owner, untilUs: atUs + Math.floor(remainingMs * 1000) };
        });
        reliedOn.set(host, relied);
      } else if (locked !== undefined) {
        const progress = progressOf(state) ?? 0;
        if (latest?.locked === locked || progress < (latest?.progress ?? 0)) return undefined;
        latest = { host, locked, progress };
      } else {
        reliedOn.delete(host);
        return undefined;
      }
      if (latest === undefined) return undefined;
      for (const [client, relied] of reliedOn) {
        for (const { key, owner, untilUs } of relied) {
          if (untilUs <= atUs || latest.locked.some((holder) => holder.owner === owner && holder.key === key))
            continue;
          const message = `${client} relies on its lock on "${key}", of which ${latest.host} knows nothing`;
          const states = [
            { host: client, sinceUs: atUs, shows: { key, owner } },
            {
              host: latest.host,
              sinceUs: atUs,
              shows: { locked: latest.locked.map((holder) => holder.owner) },
            },
          ];
          return { message, ...shownByStates(states, { key, ids: [owner] }) };
        }
      }
      return undefined;
    };
  },
);

/** Without this, a run says nothing about locks that are removed by force. */
export const lockTaken = sometimesOver(
  'lock-taken',
  'The lock service removes a lock on which its holder still relies.',
  () => {
    const watcher = lockKept.start();

    return (observation) => watcher.observe(observation) !== undefined;
  },
);

export const holderNamed = defineInvariant(
  'holder-named',
  'When asked who holds a key, the service names the client that relies on the lock, for at least as long as the client relies on it.',
  lockHolderView.of,
  () =>
    ({ host, state, atUs }) => {
      const { answer } = state;
      if (!answer) return undefined;
      const { key, owner, remainingMs, holder, ttlMs } = answer;
      if (holder === owner && (ttlMs === null || ttlMs >= remainingMs)) return undefined;
      const said = holder === null ? 'is free' : `belongs to ${holder} for another ${ttlMs} ms`;
      const message = `${host} relied on its lock on "${key}" for another ${remainingMs} ms, and was told that it ${said}`;
      const states = [{ host, sinceUs: atUs, shows: { ...answer } }];
      return { message, ...shownByStates(states, { key, ids: [owner] }) };
    },
);

export const lockUsable = defineInvariant(
  'lock-usable',
  'When a client gets a lock, it can rely on it. Its lease has not expired in transit.',
  lockHolderView.of,
  () =>
    ({ host, state, atUs }) => {
      const { late } = state;
      if (!late) return undefined;
      const { key, owner } = late;
      const message = `${host} got a lock on "${key}" that had already expired`;
      const states = [{ host, sinceUs: atUs, shows: { ...late } }];
      return { message, ...shownByStates(states, { key, ids: [owner] }) };
    },
);
