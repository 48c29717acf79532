/** Clients that use everything a coordination service has: transactions, watches and sessions. */

import { viewKind } from '../../protocols/building-blocks/view-kind.ts';
import {
  type Action,
  Compacted,
  type Coordination,
  coordinationClients,
  type Item,
  type Session,
} from '../../protocols/coordination/main.ts';
import { duration, integer } from '../../protocols/options.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';

type Value = string | number | null;

/** What a transaction does, in the notation of the model `multi-register`. */
export type Step = readonly ['r' | 'w', key: string, value: Value];

/**
 * Nothing happens unless the key has the value that it had at this revision. The store compares either the value, if the revision
 * is null, or the revision.
 */
export type Premise = readonly ['if', key: string, value: Value, revision: number | null];

/** The answer to a `transact`: the steps with the values that were read. */
export interface Transacted {
  readonly revision: number;
  readonly steps: readonly Step[];
}

/** The answer to a `watch`: everything that was delivered after `from`, up to and including revision `to`. */
export interface Watched {
  readonly from: number;
  readonly to: number;
  readonly changes: readonly (readonly [revision: number, key: string, value: Value])[];
}

/** The sessions on which a client relies. */
export interface SessionsView {
  readonly role: 'client';
  readonly sessions: readonly {
    readonly id: string;
    readonly remainingMs: number;
    /** The key that was put with the session, and the revision at which it was. */
    readonly key?: string;
    readonly revision?: number;
  }[];
}

export const sessionsView = viewKind<SessionsView>('sessions');

export const coordinate = defineWorkload({
  name: 'coordinate',
  about: 'transactions on two keys, watches on all keys, and sessions with a key each',
  needs: coordinationClients,
  calls: ['get', 'put', 'transact', 'watch', 'openSession'],
  options: {
    transactions: integer(4, 'Weight of transactions.', { min: 0 }),
    watches: integer(3, 'Weight of operations that read what a watch has delivered.', { min: 0 }),
    sessions: integer(1, 'Weight of opening or closing a session.', { min: 0 }),
    sessionTtl: duration(500, 'Time to live of the sessions.', { min: 10 }),
  },
  operations: ['get', 'transact', 'watch', 'open', 'close'],
  checks: [
    'watch-complete',
    'transactions-linearizable',
    'session-lasts',
    'session-ends',
    'session-keys-deleted',
    'progress',
  ],
  async readBack({ ask }, { keys }) {
    for (const key of keys) await ask({ f: 'get', key });
  },
  handlers({ client: store, operate, host, options, run: { thinkUs } }) {
    let watch = store.watch('', 0);
    let session: Session | undefined;
    let announced: { readonly id: string; readonly key: string; readonly revision: number } | undefined;
    host.expose((): SessionsView => {
      const remainingMs = session?.remaining() ?? 0;
      if (session === undefined || remainingMs <= 0)
        return sessionsView.mark({ role: 'client', sessions: [] });
      const { id } = session;
      return sessionsView.mark({
        role: 'client',
        sessions: [{ ...(announced?.id === id && announced), id, remainingMs }],
      });
    });

    const announce = async (announcer: Session, value: unknown) => {
      announced = {
        id: announcer.id,
        ...(await store.put(`clients/${host.id}`, value as number, announcer)),
      };
    };

    const delivered = async (): Promise<Watched> => {
      for (;;) {
        const from = watch.revision;
        try {
          const changes = await watch.next(thinkUs / 1000);
          return {
            from,
            to: watch.revision,
            changes: changes.map((change) => [change.revision, change.key, change.value]),
          };
        } catch (error) {
          if (!(error instanceof Compacted)) throw error;
          // At once, before this revision is gone, too.
          watch = store.watch('', error.earliest);
        }
      }
    };

    return {
      get: ({ f, key = '' }) =>
        operate({ f, key }, async () => ({ value: (await store.get(key))?.value ?? null })),
      transact: ({ f, value }) =>
        operate({ f, value }, async () => ({
          value: await transact(store, value as readonly (Step | Premise)[]),
        })),
      watch: ({ f }) => operate({ f }, async () => ({ value: await delivered() })),
      open: ({ f, value = 0 }) =>
        operate({ f }, async () => {
          session = await store.openSession({ ttl: options.sessionTtl });
          await announce(session, value);
          return {};
        }),
      close: ({ f, value = 0 }) =>
        operate({ f }, async () => {
          if (session === undefined) return {};
          // The session may have ended by itself.
          await announce(session, value).finally(() => session!.close());
          return {};
        }),
    };
  },
  async generate(ask, { random, keys, options, think, choose, fresh }) {
    const { transactions, watches, sessions } = options;
    let isOpen = false;
    /** What the last transaction found or left. */
    let last: Transacted | undefined;
    for (;;) {
      await think();
      const chosen = choose({ transactions, watches, sessions });
      if (chosen === 'transactions') {
        const [left, right] = [random.below(keys.length, 'key'), random.below(keys.length, 'other key')];
        const value = random.chance([1, 5], 'delete') ? null : fresh();
        const known = last?.steps.at(-1);
        const premise: Premise[] = [];
        if (known !== undefined && random.chance([1, 3], 'condition')) {
          const revision = random.chance([1, 2], 'by revision') ? last!.revision : null;
          premise.push(['if', known[1], known[2], revision]);
        }
        const reply = await ask({
          f: 'transact',
          value: [...premise, ['r', keys[left], null], ['w', keys[right], value]],
        });
        last = reply?.value as Transacted | undefined;
      } else if (chosen === 'watches') {
        await ask({ f: 'watch' });
      } else {
        await ask({ f: isOpen ? 'close' : 'open', value: fresh() });
        isOpen = !isOpen;
      }
    }
  },
});

async function transact(store: Coordination, asked: readonly (Step | Premise)[]): Promise<Transacted> {
  const premises = asked.filter((part): part is Premise => part[0] === 'if');
  const steps = asked.filter((part): part is Step => part[0] !== 'if');
  const actions = steps.map(([what, key, value]): Action => {
    if (what === 'r') return { kind: 'get', key };
    return value === null ? { kind: 'delete', key } : { kind: 'put', key, value };
  });
  const { held, revision, results } = await store.transact({
    if: premises.map(([, key, value, revision]) => (revision === null ? { key, value } : { key, revision })),
    do: actions,
    else: premises.map(([, key]) => ({ kind: 'get', key })),
  });
  const foundAt = (at: number) => (results[at] as readonly Item[])[0]?.value ?? null;
  if (!held) return { revision, steps: premises.map(([, key], at) => ['r', key, foundAt(at)]) };
  const found = steps.map(([what, key, value], at): Step => [what, key, what === 'r' ? foundAt(at) : value]);
  return { revision, steps: [...premises.map(([, key, value]): Step => ['r', key, value]), ...found] };
}
