/** Roles that one host at a time holds, each for an epoch: the leader of a term, the primary of a view. */
import { showUs } from '../plain.ts';
import { shownByStates } from '../verdict.ts';
import { alwaysOver, type CoveragePoint, type Invariant, type Observation, perHost } from './invariant.ts';

/** How to read a role from exposed states. */
export interface Office {
  /** The role: `leader`. */
  readonly holder: string;
  /** What it is held for: `term`. */
  readonly epoch: string;
  /** The epoch for which a host holds the role, a whole number from 0; -1 if it does not. */
  held(state: unknown): number;
}

const none = -1;

const heldIn = (office: Office, { up, state }: Observation): number =>
  up && state !== undefined ? office.held(state) : none;

/**
 * At most one host holds the role in an epoch, and only once: a host that is elected again in the same epoch after a
 * restart violates it too.
 */
export function atMostOneHolder(name: string, about: string, office: Office): Invariant {
  const { holder, epoch: span } = office;
  const reads = (state: unknown) => office.held(state) !== none;
  return alwaysOver(name, about, reads, () => {
    const holders = new Map<number, { host: string; incarnation: number; sinceUs: number }>();
    const lastOf = perHost(() => ({ epoch: none, incarnation: none }));
    return (observation) => {
      const epoch = heldIn(office, observation);
      const { host, incarnation, atUs } = observation;
      const last = lastOf(host);
      if (epoch === last.epoch && incarnation === last.incarnation) return undefined;
      last.epoch = epoch;
      last.incarnation = incarnation;
      if (epoch === none) return undefined;
      const own = { host, incarnation, sinceUs: atUs };
      const first = holders.get(epoch);
      if (first === undefined) {
        holders.set(epoch, own);
        return undefined;
      }
      if (first.host === host && first.incarnation === incarnation) return undefined;
      const [since, now] = [showUs(first.sinceUs), showUs(atUs)];
      const message =
        first.host === host
          ? `${host} became ${holder} of ${span} ${epoch} twice: at ${since}, and again after a restart at ${now}`
          : `${first.host} and ${host} were both ${holder} of ${span} ${epoch}: ${first.host} since ` +
            `${since}, ${host} since ${now}`;
      const states = [first, own].map(({ host: at, sinceUs, incarnation: life }) => ({
        host: at,
        sinceUs,
        shows: { role: holder, [span]: epoch, incarnation: life },
      }));
      return { message, ...shownByStates(states, { epoch }) };
    };
  });
}

/** The role changes hands: a host, possibly the same one, holds it in a later epoch than an earlier holder did. */
export function holderReplaced(name: string, about: string, office: Office): CoveragePoint {
  return {
    name,
    about,
    kind: 'sometimes',
    start() {
      let first = none;
      let isReplaced = false;
      return {
        observe(observation) {
          if (isReplaced) return true;
          const epoch = heldIn(office, observation);
          if (epoch === none) return false;
          if (first === none || epoch < first) first = epoch;
          isReplaced = epoch > first;
          return isReplaced;
        },
      };
    },
  };
}

/** How to read a number from exposed states. */
export interface Counter {
  /** The name of the number: `applied index`. */
  readonly noun: string;
  /** Whether the number survives a restart. */
  readonly restarts: 'may take it back' | 'keep it';
  /** Undefined if the host does not expose it now. */
  value(state: unknown): number | undefined;
}

/** A number never decreases, on any host. */
export function neverGoesBack(name: string, about: string, counter: Counter): Invariant {
  const reads = (state: unknown) => counter.value(state) !== undefined;
  return alwaysOver(name, about, reads, () => {
    const lastOf = perHost(() => ({ value: Number.NEGATIVE_INFINITY, incarnation: none, sinceUs: 0 }));
    return ({ host, incarnation, up, state, atUs }) => {
      const value = up && state !== undefined ? counter.value(state) : undefined;
      if (value === undefined) return undefined;
      const last = lastOf(host);
      const isComparable = counter.restarts === 'keep it' || incarnation === last.incarnation;
      const { value: before, sinceUs } = last;
      if (value !== before) {
        last.value = value;
        last.sinceUs = atUs;
      }
      last.incarnation = incarnation;
      if (!isComparable || value >= before) return undefined;
      const { noun } = counter;
      const message =
        `the ${noun} of ${host} went back from ${before}, reached at ${showUs(sinceUs)}, to ${value} at ` +
        `${showUs(atUs)}`;
      const states = [
        { host, sinceUs, shows: { [noun]: before } },
        { host, sinceUs: atUs, shows: { [noun]: value } },
      ];
      return { message, ...shownByStates(states) };
    };
  });
}
