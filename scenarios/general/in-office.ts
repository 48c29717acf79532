import type { Invariant } from '../../sim/check/index.ts';

/** The term or epoch in which a host leads others; -1 if it does not. */
function termOf(state: object): number {
  const { role, term, epoch } = state as { role?: string; term?: number; epoch?: number };
  return role === 'leader' ? (term ?? -1) : role === 'primary' ? (epoch ?? -1) : -1;
}

/**
 * Hides deposed leaders from an invariant: a leader may not know that another one has followed it, and its state is outdated.
 * Other hosts are shown unchanged.
 */
export function inOffice(invariant: Invariant): Invariant {
  return {
    ...invariant,
    start() {
      const fold = invariant.start();
      let latest = { host: '', term: 0 };
      return {
        observe(observation) {
          const { host, up, state } = observation;
          const term = up && state !== undefined ? termOf(state as object) : -1;
          if (term > latest.term || (term === latest.term && latest.host === '')) {
            const former = latest.host;
            latest = { host, term };
            // The new leader is responsible for its locks and sessions.
            if (former !== '' && former !== host) {
              const ended = fold.observe({ ...observation, host: former, up: false, state: undefined });
              if (ended !== undefined) return ended;
            }
          } else if (term >= 0 && host !== latest.host) return undefined;
          return fold.observe(observation);
        },
      };
    },
  };
}
