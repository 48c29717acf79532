/** Checks of transactions and sessions. */

import { coordinationView } from '../../protocols/coordination/store.ts';
import { duration } from '../../protocols/options.ts';
import {
  alwaysOver,
  defineInvariant,
  defineSometimes,
  hasAny,
  linearizable,
  modelNamed,
  type Operation,
  type Pending,
  pendingAtMost,
  select,
  shownByStates,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { inTime, throughout } from '../../sim/engine/scenario/catalogue/check-timing.ts';
import { ofCurrentLeader } from '../building-blocks/current-leader.ts';
import { raftLeader, stateMachine } from '../building-blocks/log-servers.ts';
import { madeFor } from '../general/made-for.ts';
import { watchComplete } from './watch-check.ts';
import type { Premise, SessionsView, Step, Transacted } from './workload.ts';
import { sessionsView } from './workload.ts';

const transactionsLinearizable: Check = {
  name: 'transactions-linearizable',
  about: 'Every transaction appears to take effect at one moment between its call and its return.',
  kind: 'history',
  timing: throughout,
  fits: ({ operations = [] }) => operations.includes('transact'),
  judge({ history }) {
    const transactions = history.filter(({ f }) => f === 'transact' || f === 'get').map(asTransaction);
    return linearizable(transactions, modelNamed('multi-register'));
  },
};

/** An operation in the vocabulary of the model `multi-register`. */
function asTransaction({ key, output, ...operation }: Operation): Operation {
  const isRead = operation.f === 'get';
  // What is unknown may also have happened without its premises: that allows more than the store does, and is simpler.
  const steps = (operation.value as readonly (Step | Premise)[]) ?? [];
  const value = isRead ? [['r', key, null]] : steps.filter(([what]) => what !== 'if');
  const found = isRead ? [['r', key, output]] : (output as Transacted | undefined)?.steps;
  return Object.assign(operation, { f: 'txn', value }, operation.type === 'ok' && { output: found });
}

/** The store that a server exposes. */
const storeOf = select(stateMachine, coordinationView.of);

/** The sessions on which a client relies. */
const reliedOn = select(sessionsView.of, ({ sessions }) => sessions);

type Relied = SessionsView['sessions'][number] & { readonly sinceUs: number; readonly untilUs: number };

/** A client that is paused does not rely on its session for longer than it said in its last exposed state. */
const sessionLasts = alwaysOver(
  'session-lasts',
  'Neither a session nor its key disappears while the client may still rely on it.',
  (state) => (reliedOn(state)?.length ?? 0) > 0,
  () => {
    /** By client. */
    const relied = new Map<string, Relied>();
    /** By server. */
    const open = new Map<string, ReadonlySet<string>>();
    return ({ host, state, atUs }) => {
      const [session] = reliedOn(state) ?? [];
      if (session !== undefined) {
        const before = relied.get(host);
        const sinceUs = before?.id === session.id ? before.sinceUs : atUs;
        relied.set(host, { ...session, sinceUs, untilUs: atUs + Math.floor(session.remainingMs * 1000) });
      } else relied.delete(host);
      const store = storeOf(state);
      const before = open.get(host);
      if (store === undefined) open.delete(host);
      else open.set(host, new Set(store.sessions.keys()));
      if (store === undefined) return undefined;
      for (const [client, { id, sinceUs, untilUs, key, revision }] of relied) {
        if (untilUs <= atUs) continue;
        const isLost = before?.has(id) === true && !store.sessions.has(id);
        const hasKey =
          key === undefined || revision! > store.revision || store.items.get(key)?.session === id;
        if (!isLost && hasKey) continue;
        const did = isLost
          ? `ended session ${id}`
          : `has lost the key ${JSON.stringify(key)} of session ${id}`;
        const message = `${host} ${did}, on which ${client} may rely for another ${(untilUs - atUs) / 1000} ms`;
        const states = [
          { host: client, sinceUs, shows: { session: id, ...(key !== undefined && { key }) } },
          { host, sinceUs: atUs, shows: { sessions: [...store.sessions.keys()] } },
        ];
        return { message, ...shownByStates(states, { ids: [id] }) };
      }
      return undefined;
    };
  },
);

const sessionKeysDeleted = defineInvariant(
  'session-keys-deleted',
  'The keys of a session are deleted when it ends.',
  storeOf,
  () =>
    ({ host, state: store, atUs }) => {
      for (const { key, session } of store.items.values()) {
        if (session === null || store.sessions.has(session)) continue;
        const message = `${host} has the key ${JSON.stringify(key)} of session ${session}, which has ended`;
        const states = [{ host, sinceUs: atUs, shows: { sessions: [...store.sessions.keys()] } }];
        const about = { ids: [session] };
        return { message, ...shownByStates(states, about) };
      }
      return undefined;
    },
  ({ items }) => items.size > 0,
);

const pending = select(select(raftLeader, storeOf), ({ sessions }): Pending[] =>
  [...sessions.values()].map(({ id, renewals }) => ({
    name: `${id}, renewal ${renewals}`,
    about: { ids: [id] },
  })),
);

const sessionEnds: Check = {
  name: 'session-ends',
  about: 'No session stays open for longer than a bound without a renewal.',
  kind: 'always',
  timing: inTime,
  reads: (state) => hasAny(storeOf(state)?.sessions),
  options: {
    within: duration(
      6000,
      'The ttl plus the time to notice its end. Only time in which the leader runs and keeps up with its work counts, and ' +
        'it starts again with each new leader.',
    ),
  },
  start: ({ within }) =>
    ofCurrentLeader(
      pendingAtMost(
        sessionEnds.name,
        sessionEnds.about,
        'session',
        { withinUs: Number(within) * 1000 },
        pending,
      ),
    ).start(),
};

/** Without this, a run says nothing about sessions that end by themselves. */
const sessionOutlived = defineSometimes(
  'session-outlived',
  'A session ends because its client does not renew it.',
  storeOf,
  ({ state }) => state.expired > 0,
);

export const coordinationChecks: readonly Check[] = [
  watchComplete,
  transactionsLinearizable,
  ...madeFor(['coordination'], sessionLasts, sessionEnds, sessionKeysDeleted, sessionOutlived),
];
