/** Leaders, one in each term, and numbers that never go back. */
import { showUs } from '../plain.ts';
import { shownByStates } from '../verdict.ts';
import {
  defineInvariant,
  type Invariant,
  perMachine,
  type SometimesAssertion,
  sometimesOver,
} from './invariant.ts';
import { type Selector, where } from './selector.ts';

/** How to read from observations who leads: the leader of a term, the primary of a view. */
export interface Leadership<View> {
  /** Selects the servers that can lead. */
  readonly view: Selector<View>;
  leads(view: View): boolean;
  /** A whole number from 0. */
  term(view: View): number;
}

const none = -1;

/**
 * At most one server leads in a term, and only once: a server that is elected again in the same term after a
 * restart violates it too.
 */
export function electionSafety<View>(name: string, about: string, leadership: Leadership<View>): Invariant {
  return defineInvariant(name, about, where(leadership.view, leadership.leads), () => {
    const holders = new Map<number, { host: string; incarnation: number; sinceUs: number }>();
    const lastOf = perMachine(() => ({ epoch: none, incarnation: none }));
    return ({ host, incarnation, state, atUs }) => {
      const epoch = leadership.term(state);
      const last = lastOf(host);
      if (epoch === last.epoch && incarnation === last.incarnation) return undefined;
      last.epoch = epoch;
      last.incarnation = incarnation;

      const claim = { host, incarnation, sinceUs: atUs };
      const first = holders.get(epoch);
      if (first === undefined) {
        holders.set(epoch, claim);
        return undefined;
      }
      if (first.host === host && first.incarnation === incarnation) return undefined;
      const [since, now] = [showUs(first.sinceUs), showUs(atUs)];
      const message =
        first.host === host
          ? `${host} became leader of term ${epoch} twice: at ${since}, and again after a restart at ${now}`
          : `${first.host} and ${host} were both leader of term ${epoch}: ${first.host} since ` +
            `${since}, ${host} since ${now}`;
      const states = [first, claim].map(({ host: at, sinceUs, incarnation: life }) => ({
        host: at,
        sinceUs,
        shows: { role: 'leader', term: epoch, incarnation: life },
      }));
      return { message, ...shownByStates(states, { epoch }) };
    };
  });
}

/** A server, possibly the same one, leads in a later term than an earlier leader did. */
export function leaderReplaced<View>(
  name: string,
  about: string,
  leadership: Leadership<View>,
): SometimesAssertion {
  const leader = where(leadership.view, leadership.leads);
  return sometimesOver(name, about, () => {
    let first = Number.POSITIVE_INFINITY;
    return ({ state }) => {
      const view = leader(state);
      if (view === undefined) return false;
      const term = leadership.term(view);
      first = Math.min(first, term);
      return term > first;
    };
  });
}
