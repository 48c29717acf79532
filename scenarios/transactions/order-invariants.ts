/** Invariants about orders. */
import {
  type CommitmentView,
  type HoldingsView,
  identityOf,
  type OrchestratorView,
  type Order,
} from '../../protocols/transactions/index.ts';
import {
  type FinalInvariant,
  failed,
  type Invariant,
  inconclusive,
  type Observation,
  passed,
  shownByStates,
  sometimes,
  type Verdict,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/index.ts';
import { orderIsolation } from './order-isolation.ts';

type Shown = Partial<HoldingsView & OrchestratorView & Pick<CommitmentView, 'ballots'>> | undefined;

const holdingsOf = ({ state }: Observation): HoldingsView | undefined => holdingsIn(state);

const holdingsIn = (state: unknown): HoldingsView | undefined => {
  const shown = state as Shown;
  return shown?.service === undefined || shown.held === undefined ? undefined : (shown as HoldingsView);
};

const needed = ['inventory', 'payments', 'orders', 'notifications'] as const;

const whole: FinalInvariant = {
  name: 'orders-whole',
  about: 'Finally, every order is complete at all services, gone from all of them, or reported as parked.',
  kind: 'finally',
  start() {
    // Hosts that are down keep their last state on disk.
    const parts = new Map<HoldingsView['service'], ReadonlyMap<string, Order>>();
    const parkedAt = new Map<string, readonly string[]>();
    /** Transactions that were committed only in part, and reported. */
    const inPart = new Set<string>();
    let lastUs = 0;
    return {
      observe(observation) {
        lastUs = observation.atUs;
        const holdings = holdingsOf(observation);
        if (holdings !== undefined) parts.set(holdings.service, holdings.held);
        const { parked, ballots = [] } = (observation.state as Shown) ?? {};
        if (parked !== undefined) parkedAt.set(observation.host, parked);
        for (const { transaction, failure } of ballots) if (failure !== undefined) inPart.add(transaction);
      },
      judge: () => wholeVerdict(parts, new Set([...[...parkedAt.values()].flat(), ...inPart]), lastUs),
    };
  },
};

function wholeVerdict(
  parts: ReadonlyMap<HoldingsView['service'], ReadonlyMap<string, Order>>,
  parked: ReadonlySet<string>,
  atUs: number,
): Verdict {
  const sagas = new Set(needed.flatMap((service) => [...(parts.get(service)?.keys() ?? [])]));
  if (sagas.size === 0) return inconclusive('nothing was ordered');
  for (const saga of sagas) {
    const lacking = needed.filter((service) => parts.get(service)?.has(saga) !== true);
    if (lacking.length === 0 || parked.has(saga)) continue;
    const having = needed.filter((service) => !lacking.includes(service));
    const message =
      `saga ${JSON.stringify(saga)} is half done in the end and not reported: ` +
      `${having.join(', ')} did their part, ${lacking.join(', ')} did not`;
    return failed({
      check: 'orders-whole',
      message,
      about: { ids: [saga] },
      atUs,
    });
  }
  return passed;
}

const once: Invariant = {
  name: 'no-double-order',
  about: 'No order exists twice, and no customer is notified twice.',
  kind: 'always',
  reads: (state) => ['orders', 'notifications'].includes(holdingsIn(state)?.service ?? ''),
  start: () => ({
    observe(observation) {
      const holdings = holdingsOf(observation);
      if (holdings?.service !== 'orders' && holdings?.service !== 'notifications') return undefined;
      const sagas = new Map<string, string>();
      for (const [saga, order] of holdings.held) {
        const identity = identityOf(order);
        const other = sagas.get(identity);
        sagas.set(identity, saga);
        if (other === undefined) continue;
        const message = `${observation.host} has order ${identity} twice: of sagas ${other} and ${saga}`;
        return {
          check: 'no-double-order',
          message,
          about: { hosts: [observation.host], ids: [other, saga] },
          atUs: observation.atUs,
        };
      }
      return undefined;
    },
  }),
};

const conserved: Invariant = {
  name: 'stock-and-money-conserved',
  about: 'Stock and money that are left, plus those that orders took, equal the initial amounts.',
  kind: 'always',
  reads: (state) => holdingsIn(state)?.account !== undefined,
  start: () => ({
    observe(observation) {
      const holdings = holdingsOf(observation);
      if (holdings?.account === undefined) return undefined;
      const { opening, left, perUnit } = holdings.account;
      let taken = 0;
      for (const { quantity } of holdings.held.values()) taken += quantity * perUnit;
      if (left + taken === opening) return undefined;
      const message = `at ${observation.host} ${left} is left and orders took ${taken}, but there was ${opening}`;
      return {
        check: 'stock-and-money-conserved',
        message,
        atUs: observation.atUs,
        ...shownByStates([
          { host: observation.host, sinceUs: observation.atUs, shows: { opening, left, taken } },
        ]),
      };
    },
  }),
};

const parked = sometimes(
  'order-parked',
  'An order that could not be undone is reported.',
  ({ state }) => ((state as Shown)?.parked?.length ?? 0) > 0,
);

export const orderChecks: readonly Check[] = [whole, once, conserved, parked, orderIsolation];
