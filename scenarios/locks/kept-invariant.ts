import type { RaftView } from '../../protocols/raft/index.ts';
import { type CoveragePoint, hasAny, type Invariant, shownByStates } from '../../sim/check/index.ts';
import { type LocksView, tableOf } from './table-of.ts';
import type { LockHolderView } from './workload.ts';

interface Relied {
  readonly key: string;
  readonly owner: string;
  readonly untilUs: number;
}

/**
 * Deterministic copies of a table differ only in how far they are. A deposed primary knows nothing of later locks. A single node has a
 * table that is always up to date.
 */
const progressOf = (state: unknown): number => {
  const { lastApplied, epoch } = state as { readonly lastApplied?: number; readonly epoch?: number };
  return lastApplied ?? epoch ?? 0;
};

const locksOf = (state: unknown): LocksView['locked'] | undefined => {
  const { machine } = state as Partial<RaftView>;
  return tableOf(machine ?? state)?.locked;
};

/**
 * Two clients can only hold the same lock if the service has forgotten the first one. That is much more frequent than a second
 * client that asks in time.
 */
export const lockKept: Invariant = {
  name: 'lock-kept',
  about:
    'The lock service knows every lock on which a client relies. Only for services that never forget a lock in a crash.',
  kind: 'always',
  reads: (state) => hasAny(locksOf(state)),
  start() {
    const reliedOn = new Map<string, readonly Relied[]>();
    let latest: { host: string; locked: LocksView['locked']; progress: number } | undefined;
    return {
      observe({ host, up, state, atUs }) {
        const { role, held } = ((up && state) || {}) as Partial<LockHolderView>;
        const locked = up && role !== 'client' && state !== undefined ? locksOf(state) : undefined;
        if (role === 'client') {
          const relied = (held ?? []).map(({ key, owner, remainingMs }) => {
            return { key, owner, untilUs: atUs + Math.floor(remainingMs * 1000) };
          });
          reliedOn.set(host, relied);
        } else if (locked !== undefined) {
          const progress = progressOf(state);
          if (latest?.locked === locked || progress < (latest?.progress ?? 0)) return undefined;
          latest = { host, locked, progress };
        } else {
          reliedOn.delete(host);
          return undefined;
        }
        if (latest === undefined) return undefined;
        for (const [client, relied] of reliedOn) {
          for (const { key, owner, untilUs } of relied) {
            if (untilUs <= atUs || latest.locked.some((one) => one.owner === owner && one.key === key))
              continue;
            const message = `${client} relies on its lock on "${key}", of which ${latest.host} knows nothing`;
            const states = [
              { host: client, sinceUs: atUs, shows: { key, owner } },
              { host: latest.host, sinceUs: atUs, shows: { locked: latest.locked.map((one) => one.owner) } },
            ];
            return { check: lockKept.name, message, atUs, ...shownByStates(states, { key, ids: [owner] }) };
          }
        }
        return undefined;
      },
    };
  },
};

/** Without this, a run says nothing about locks that are removed by force. */
export const lockTaken: CoveragePoint = {
  name: 'lock-taken',
  about: 'The lock service removes a lock on which its holder still relies.',
  kind: 'sometimes',
  start() {
    const fold = lockKept.start();
    let came = false;
    return {
      observe(observation) {
        came ||= fold.observe(observation) !== undefined;
        return came;
      },
    };
  },
};

export const holderNamed: Invariant = {
  name: 'holder-named',
  about:
    'Asked who has locked a key, the service names the client that relies on the lock, and for at least as long as the client does.',
  kind: 'always',
  reads: (state) => (state as Partial<LockHolderView>).answer !== undefined,
  start: () => ({
    observe({ host, up, state, atUs }) {
      const answer = up ? (state as Partial<LockHolderView> | undefined)?.answer : null;
      if (!answer) return undefined;
      const { key, owner, remainingMs, holder, ttlMs } = answer;
      if (holder === owner && (ttlMs === null || ttlMs >= remainingMs)) return undefined;
      const said = holder === null ? 'is free' : `belongs to ${holder} for another ${ttlMs} ms`;
      const message = `${host} relied on its lock on "${key}" for another ${remainingMs} ms, and was told that it ${said}`;
      const states = [{ host, sinceUs: atUs, shows: { ...answer } }];
      return { check: holderNamed.name, message, atUs, ...shownByStates(states, { key, ids: [owner] }) };
    },
  }),
};

export const lockUsable: Invariant = {
  name: 'lock-usable',
  about: 'When a client gets a lock, it can rely on it. Its lease has not ended on the way.',
  kind: 'always',
  reads: (state) => (state as Partial<LockHolderView>).late !== undefined,
  start: () => ({
    observe({ host, up, state, atUs }) {
      const late = up ? (state as Partial<LockHolderView> | undefined)?.late : null;
      if (!late) return undefined;
      const { key, owner } = late;
      const message = `${host} got a lock on "${key}" that had already expired`;
      const states = [{ host, sinceUs: atUs, shows: { ...late } }];
      return { check: lockUsable.name, message, atUs, ...shownByStates(states, { key, ids: [owner] }) };
    },
  }),
};
