import { replicatedView } from '../../protocols/locks/replicated/server.ts';
import { either, type Invariant, select } from '../../sim/check/index.ts';
import { raftLeader } from './log-servers.ts';

/** The term or epoch in which a server leads others. */
const termLed = either(
  select(raftLeader, ({ term }) => term),
  select(replicatedView.of, ({ role, epoch }) => (role === 'primary' ? epoch : undefined)),
);

/**
 * Hides deposed leaders from an invariant: a leader may not know that another one has followed it, and its state is outdated.
 * Other machines are shown unchanged.
 */
export function ofCurrentLeader(invariant: Invariant): Invariant {
  return {
    ...invariant,
    start() {
      const watcher = invariant.start();
      let latest = { host: '', term: 0 };
      return {
        ...watcher,
        observe(observation) {
          const { host, state } = observation;
          const term = termLed(state) ?? -1;
          if (term > latest.term || (term === latest.term && latest.host === '')) {
            const former = latest.host;
            latest = { host, term };
            // The new leader is responsible for its locks and sessions.
            if (former !== '' && former !== host) {
              const ended = watcher.observe({ ...observation, host: former, up: false, state: undefined });
              if (ended !== undefined) return ended;
            }
          } else if (term >= 0 && host !== latest.host) return undefined;
          return watcher.observe(observation);
        },
      };
    },
  };
}
