/** Compares implementations: the same clients, and one kind of fault at a time. */
import { servedShare } from '../../check/availability.ts';
import type { AvailabilityByPeriod } from '../../check/index.ts';
import type { Outcome } from '../run/outcome.ts';
import type { Catalogue } from '../scenario/catalogue/catalogue.ts';
import { classOf } from '../scenario/catalogue/check-timing.ts';
import type { Scenario } from '../scenario/index.ts';
import { withoutOpenSettings } from '../scenario/open.ts';
import { combinedAvailability } from './statistics.ts';

/** A scenario with fewer faults, named after what was kept. */
export interface Variant {
  readonly name: string;
  readonly scenario: Scenario;
}

/** How one implementation did with one kind of fault. */
export interface ComparisonRow {
  /** A kind of fault, `none` or `all`. */
  readonly fault: string;
  readonly subject: string;
  readonly seeds: number;
  /** The seeds without a result. */
  readonly inconclusive: number;
  /** By check, the number of seeds in which something happened that must never happen. */
  readonly unsafe: Readonly<Record<string, number>>;
  /** By check, the number of seeds in which something did not happen in time. */
  readonly late: Readonly<Record<string, number>>;
  /** The share of the time in which operations succeeded within a second, while a fault was in force; null if there were none. */
  readonly served: number | null;
  /** Messages for each successful operation. */
  readonly messages: number | null;
  /** How often data was forced to disk for each successful operation. */
  readonly syncs: number | null;
  /** What checks have measured for each successful operation, by name. */
  readonly figures: Readonly<Record<string, number | null>>;
  /** Latencies of successful operations in virtual microseconds, while a fault was in force. */
  readonly latencyUsP50: number | null;
  readonly latencyUsP99: number | null;
  /** How each client was served. */
  readonly clients: readonly ClientShare[];
}

type ClientShare = { readonly client: string } & Pick<
  ComparisonRow,
  'served' | 'latencyUsP50' | 'latencyUsP99'
>;

/**
 * The variants to compare: the scenario without faults, with each kind alone, and with all of them. Open settings are
 * fixed, because figures would mean nothing if each seed drew its own.
 */
export function byFault(given: Scenario): Variant[] {
  const scenario = withoutOpenSettings(given);
  const faults = [...scenario.faults.map(({ fault }) => fault), ...(scenario.nemesis?.faults ?? [])];
  const kinds = [...new Set(faults.map(({ kind }) => kind))];
  // With fewer faults, the scenario's minimum number of them would make the runs inconclusive.
  const atLeast = { ...scenario.atLeast, faults: 0 };
  const only = (name: string, kept: readonly string[]): Variant => ({
    name,
    scenario: { ...scenario, atLeast, without: kinds.filter((kind) => !kept.includes(kind)) },
  });
  const alone = kinds.map((kind) => only(kind, [kind]));
  return [only('none', []), ...alone, ...(kinds.length > 1 ? [only('all', kinds)] : [])];
}

export function comparisonRow(
  fault: string,
  subject: string,
  outcomes: readonly Outcome[],
  { checks }: Pick<Catalogue, 'checks'>,
): ComparisonRow {
  const unsafe: Record<string, number> = {};
  const late: Record<string, number> = {};
  const violated = outcomes.flatMap(({ violations }) => [
    ...new Set(violations.map((violation) => violation.check)),
  ]);
  for (const check of violated) {
    const counts = classOf(check, { checks }) === 'safety' ? unsafe : late;
    counts[check] = (counts[check] ?? 0) + 1;
  }
  const availability = combinedAvailability(outcomes);
  const { faultFree, faults } = availability?.overall ?? {};
  const succeeded = (faultFree?.inTime ?? 0) + (faults?.inTime ?? 0);
  const perOperation = (amountOf: (outcome: Outcome) => number | undefined) =>
    succeeded === 0 ? null : outcomes.reduce((sum, outcome) => sum + (amountOf(outcome) ?? 0), 0) / succeeded;
  const measured = new Set(outcomes.flatMap(({ figures = {} }) => Object.keys(figures)));
  return {
    fault,
    subject,
    seeds: outcomes.length,
    inconclusive: outcomes.filter(({ verdict }) => verdict === 'inconclusive').length,
    unsafe,
    late,
    ...shareOf({ ...(faultFree && { faultFree }), ...(faults && { faults }) }),
    messages: perOperation(({ messages }) => messages.sent),
    syncs: perOperation(({ syncs }) => syncs),
    figures: Object.fromEntries(
      [...measured].map((name) => [name, perOperation(({ figures }) => figures?.[name])]),
    ),
    clients: (availability?.clients ?? []).map(({ client, ...periods }) => ({ client, ...shareOf(periods) })),
  };
}

/** How a client was served while a fault was in force, or in the whole run if there was no fault. */
function shareOf({ faultFree, faults }: AvailabilityByPeriod): Omit<ClientShare, 'client'> {
  const level = faults ?? faultFree;
  return {
    served: level === undefined ? null : servedShare(level),
    latencyUsP50: level?.latencyUsP50 ?? null,
    latencyUsP99: level?.latencyUsP99 ?? null,
  };
}
