/** What only one machine at a time may hold or do: locks and leases, and loads of a key. */

import type { ShownState } from '../evidence.ts';
import { show, showUs } from '../plain.ts';
import { shownByStates } from '../verdict.ts';
import { alwaysOver, hasAny, type Invariant } from './invariant.ts';
import type { Selector } from './selector.ts';

/** A resource that a machine believes it holds. */
export interface Holding {
  readonly resource: string;
  /** When the lease ends, in virtual microseconds. Default: when the machine stops showing it, or goes down. */
  readonly untilUs?: number;
  /** Shared holders do not exclude each other. */
  readonly isShared?: boolean;
  /** The most machines that may hold it at the same time, if it is shared. Default: any number. */
  readonly limit?: number;
}

interface Holder extends Holding {
  readonly host: string;
  readonly sinceUs: number;
}

/**
 * Mutual exclusion: no two machines hold a resource at the same time. A machine holds it from the turn in which it first
 * shows it until it no longer does, is down, or the lease that it showed last has ended. So leases never overlap.
 * @param holdings a selector that also gets the time, to compute when leases end
 */
export function mutualExclusion(
  name: string,
  about: string,
  holdings: (exposed: unknown, atUs: number) => Iterable<Holding> | undefined,
): Invariant {
  const reads = (state: unknown) => hasAny(holdings(state, 0));
  return alwaysOver(name, about, reads, () => {
    const holdersOf = new Map<string, Map<string, Holder>>();
    const heldBy = new Map<string, Set<string>>();
    return ({ host, state, atUs }) => {
      const now = state !== undefined ? [...(holdings(state, atUs) ?? [])] : [];
      for (const resource of heldBy.get(host) ?? []) {
        if (!now.some((current) => current.resource === resource)) holdersOf.get(resource)?.delete(host);
      }
      if (now.length === 0 && !heldBy.has(host)) return undefined;
      heldBy.set(host, new Set(now.map(({ resource }) => resource)));
      for (const holding of now) {
        const { resource } = holding;
        const holders = holdersOf.get(resource) ?? new Map<string, Holder>();
        holdersOf.set(resource, holders);
        const before = holders.get(host);
        const sinceUs = before === undefined || isOver(before, atUs) ? atUs : before.sinceUs;
        const holder: Holder = { ...holding, host, sinceUs };
        holders.set(host, holder);
        if (isOver(holder, atUs)) continue;
        let shared = 1;
        for (const other of holders.values()) {
          if (other.host === host || isOver(other, atUs)) continue;
          if (other.isShared === true && holder.isShared === true && ++shared <= (holder.limit ?? shared))
            continue;
          const holding = shared > 1 ? `are two of ${shared} holders of` : 'both hold';
          const message =
            `${other.host} and ${host} ${holding} ${show(resource)} at ${showUs(atUs)}: ${other.host} ` +
            `${formatPeriod(other)}, and ${host} ${formatPeriod(holder)}`;
          return { message, ...shownByStates([other, holder].map(stateOf), { key: resource }) };
        }
      }
      return undefined;
    };
  });
}

const isOver = ({ untilUs }: Holding, atUs: number): boolean => untilUs !== undefined && untilUs <= atUs;

const formatPeriod = ({ sinceUs, untilUs }: Holder): string =>
  untilUs === undefined ? `since ${showUs(sinceUs)}` : `from ${showUs(sinceUs)} until ${showUs(untilUs)}`;

const stateOf = ({ host, sinceUs, ...shows }: Holder): ShownState => ({ host, sinceUs, shows });

/**
 * At most one load of a key is in flight, over all machines.
 * @param loads the keys that a machine is loading, each as often as it is being loaded
 */
export function atMostOneInFlight(name: string, about: string, loads: Selector<Iterable<string>>): Invariant {
  const reads = (state: unknown) => hasAny(loads(state));
  return alwaysOver(name, about, reads, () => {
    const keysOf = new Map<string, readonly string[]>();
    return ({ host, state, atUs }) => {
      const keys = state !== undefined ? [...(loads(state) ?? [])] : [];
      if (keys.length === 0 && (keysOf.get(host) ?? []).length === 0) return undefined;
      keysOf.set(host, keys);
      for (const key of keys) {
        const states = [...keysOf].flatMap(([at, others]) =>
          others
            .filter((other) => other === key)
            .map(() => ({ host: at, sinceUs: atUs, shows: { loading: key } })),
        );
        if (states.length < 2) continue;
        const places = [...new Set(states.map((holder) => holder.host))].join(' and ');
        const message = `${states.length} loads of ${show(key)} are in flight at ${showUs(atUs)}, on ${places}`;
        return { message, ...shownByStates(states, { key }) };
      }
      return undefined;
    };
  });
}
