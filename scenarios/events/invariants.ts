/** Invariants about event logs. */
import type { EventView } from '../../protocols/events/machine.ts';
import type { RaftView } from '../../protocols/raft/index.ts';
import { always, eventLog, exposing, hasAny, select, shownByStates } from '../../sim/check/index.ts';
import type { Check } from '../../sim/index.ts';
import { stateMachine } from '../general/log-servers.ts';

const kept: Check = {
  name: 'event-log',
  about: 'Every acknowledged event is kept once and in order, and consumers skip none.',
  kind: 'history',
  fits: ({ operations = [] }) => operations.includes('poll'),
  judge: ({ history }) => eventLog(history),
};

const committedIn = select(
  select(stateMachine, exposing<EventView>('committed')),
  ({ committed }) => committed,
);

/** Otherwise consumers would get events again that the group has handled and committed. */
export const commitsKept = always(
  'commits-kept',
  'The offset up to which a consumer group has committed a partition never goes back.',
  exposing<RaftView>('lastApplied'),
  () => {
    let latest = { host: '', sinceUs: 0, lastApplied: 0 };
    /** By group and partition. */
    const offsets = new Map<string, number>();
    return ({ host, state, atUs }) => {
      const { lastApplied } = state;
      // The other replicas have the same state, sooner or later.
      if (lastApplied <= latest.lastApplied) return undefined;
      const before = latest;
      latest = { host, sinceUs: atUs, lastApplied };
      for (const [group, partitions] of committedIn(state) ?? []) {
        for (const [key, offset] of partitions) {
          const id = `${group} ${key}`;
          const last = offsets.get(id) ?? 0;
          offsets.set(id, offset);
          if (offset >= last) continue;
          const message = `group "${group}" went back from offset ${last} of "${key}" to ${offset}`;
          const states = [
            { host: before.host, sinceUs: before.sinceUs, shows: { committed: last } },
            { host, sinceUs: atUs, shows: { committed: offset } },
          ];
          return { message, ...shownByStates(states, { key }) };
        }
      }
      return undefined;
    };
  },
  (state) => hasAny(committedIn(state)),
);

export const eventChecks: readonly Check[] = [kept, commitsKept];
