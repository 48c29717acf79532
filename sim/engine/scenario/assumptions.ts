/** The section `assumes`: what a system may count on, and how that limits the nemesis. */
import * as z from 'zod';
import type { Assumptions } from '../../../protocols/protocol.ts';
import { medianUs } from '../world/distribution.ts';
import { clock } from '../world/faults/clock.ts';
import type { ClockSpec, Distribution, NemesisKind, NemesisSpec, TimedFault } from '../world/spec.ts';
import { whenValid } from './notation/issues.ts';
import type { DataMap } from './notation/source.ts';
import { formatDuration, formatPpm } from './notation/units.ts';
import { map, positiveDuration, rateOfClocks } from './notation/values.ts';

export type { Assumptions };

/** `Assumptions` with their bounds as numbers. */
export interface AssumedSpec extends Omit<Assumptions, 'maxDrift' | 'maxSkew' | 'maxOutage'> {
  readonly driftPpmMax?: number;
  readonly skewUsMax?: number;
  readonly outageUsMax?: number;
}

const flag = (about: string) => z.boolean().optional().describe(about);

export const assumes = map({
  allServers: flag('Progress needs all servers, so all of them recover, as with `core: all`.'),
  majorityUp: flag('A majority of the servers is up at all times, as with `nemesis.budget.down: minority`.'),
  clientsStayUp: flag('Clients do not crash. They can still be paused or cut off.'),
  sequentialClients: flag('A client makes one call at a time.'),
  steadyClocks: flag('Clocks do not drift. Wall clocks can still be wrong, jump or stop.'),
  maxDrift: rateOfClocks
    .optional()
    .describe('No clock runs faster or slower than real time by more than this.'),
  maxSkew: positiveDuration
    .optional()
    .describe(
      'Two wall clocks never differ by more than this, and none jumps further. Drift then only affects monotonic clocks and timers, unless it is listed in `faults`.',
    ),
  maxOutage: positiveDuration
    .optional()
    .describe('No fault lasts longer than this, so all servers recover. Faults may follow each other.'),
  synchrony: flag('Crashes are the only fault, and networks and disks are much faster than the timeouts.'),
} satisfies Record<keyof Assumptions, z.ZodType>)
  .transform(
    whenValid(
      ({ maxDrift, maxSkew, maxOutage, ...flags }): AssumedSpec => ({
        ...flags,
        ...(maxDrift !== undefined && { driftPpmMax: maxDrift }),
        ...(maxSkew !== undefined && { skewUsMax: maxSkew }),
        ...(maxOutage !== undefined && { outageUsMax: maxOutage }),
      }),
    ),
  )
  .describe(
    "What the system may count on. Random faults respect it, except where the scenario says otherwise. Its entries take precedence over those of the protocol's own `assumes`. If there are several protocols, the strictest of their assumptions hold.",
  );

export const writeAssumptions = ({
  driftPpmMax,
  skewUsMax,
  outageUsMax,
  ...flags
}: AssumedSpec): Assumptions => ({
  ...flags,
  ...(driftPpmMax !== undefined && { maxDrift: formatPpm(driftPpmMax) }),
  ...(skewUsMax !== undefined && { maxSkew: formatDuration(skewUsMax) }),
  ...(outageUsMax !== undefined && { maxOutage: formatDuration(outageUsMax) }),
});

/** What several protocols assume together: every flag that one of them sets, and the tightest of their bounds. */
export function strictestOf(all: readonly AssumedSpec[]): AssumedSpec {
  const strictest: Record<string, number | boolean> = {};
  for (const [name, value] of all.flatMap((assumed) => Object.entries(assumed))) {
    const other = strictest[name] ?? value;
    strictest[name] = typeof value === 'number' ? Math.min(value, Number(other)) : value || other;
  }
  return strictest;
}

/**
 * The nemesis without what the assumptions rule out.
 * @param written the section `nemesis` of the file, whose keys take precedence
 */
export function respecting(assumed: AssumedSpec, nemesis: NemesisSpec, written: DataMap): NemesisSpec {
  const { synchrony, majorityUp, outageUsMax } = assumed;
  const kinds = nemesis.faults.filter(({ kind }) => !synchrony || 'faults' in written || kind === 'kill');
  const lasts = 'lasts' in written ? nemesis.lasts : within(nemesis.lasts, outageUsMax);
  return {
    ...nemesis,
    faults: kinds.map((kind) => (kind.kind === 'clock' ? limitedClock(kind, assumed) : kind)),
    lasts,
    ...(majorityUp && nemesis.down === 'minority' && { keepsMajority: true }),
    // Cap faults at `maxOutage`, unless the file's median fault is longer than that: it then breaks the assumption on purpose.
    ...(outageUsMax !== undefined && medianUs(lasts) <= outageUsMax && { outageUsMax }),
  };
}

const within = (lasts: Distribution, usMax = Infinity): Distribution =>
  lasts.dist === 'uniform'
    ? { ...lasts, minUs: Math.min(lasts.minUs, usMax), maxUs: Math.min(lasts.maxUs, usMax) }
    : lasts;

/** Caps a downtime at the `maxOutage` that the system assumes. This is for crashes that no nemesis limits, such as the final restart. */
export const withinOutage = (us: number, { assumes }: { readonly assumes?: AssumedSpec }): number =>
  Math.min(us, assumes?.outageUsMax ?? us);

/** The assumptions without the bounds on outages that the scenario's own faults break on purpose. */
export function keptAssumptions(
  { outageUsMax = Infinity, majorityUp, ...others }: AssumedSpec,
  { nemesis, faults }: { readonly nemesis?: NemesisSpec | undefined; readonly faults: readonly TimedFault[] },
): AssumedSpec {
  const isBrief =
    (nemesis === undefined || nemesis.outageUsMax !== undefined) &&
    faults.every(({ forUs = Infinity }) => forUs <= outageUsMax);
  const keepsMajority = nemesis?.keepsMajority && faults.every(({ fault }) => fault.kind !== 'kill');
  return {
    ...others,
    ...(isBrief && outageUsMax < Infinity && { outageUsMax }),
    ...(majorityUp && (keepsMajority || (nemesis === undefined && faults.length === 0)) && { majorityUp }),
  };
}

/**
 * Lowers the limits of the nemesis's clock faults to leave room for the skew and drift that the clocks have throughout the run, since the
 * two kinds of errors add up.
 * @param stated the clocks as the scenario gives them, before the seed has drawn any. Their errors count against `assumes`, but not against
 * a limit that the scenario has set for the nemesis.
 */
export function besideStandingErrors(
  nemesis: NemesisSpec,
  { clocks, assumes = {} }: { readonly clocks: ClockSpec; readonly assumes?: AssumedSpec },
  stated: ClockSpec,
): NemesisSpec {
  if (clocks.skewUs === 0 && !clocks.driftPpm) return nemesis;
  const left = (error: 'skewUs' | 'driftPpm', limit: number | undefined, assumed = 0) => {
    if (limit === undefined) return undefined;
    const [standing, given] = [clocks[error] ?? 0, stated[error] ?? 0];
    // A scenario that gives a larger error or limit breaks the assumption on purpose.
    const total = Math.max(limit, given) <= assumed ? Math.min(assumed, limit + given) : limit + given;
    return Math.max(0, Math.min(limit, total - standing));
  };
  const faults = nemesis.faults.map((kind) => ({
    ...kind,
    offsetUsMax: left('skewUs', kind.offsetUsMax, Math.ceil((assumes.skewUsMax ?? 0) / 2)),
    driftPpmMax: left('driftPpm', kind.driftPpmMax, assumes.driftPpmMax),
  }));
  return { ...nemesis, faults };
}

/** Restricts the nemesis's clock faults to what the system assumes. Variants and limits that `kind` already specifies take precedence. */
function limitedClock(kind: NemesisKind, { steadyClocks, driftPpmMax, skewUsMax }: AssumedSpec): NemesisKind {
  const isSteady = (steadyClocks === true || driftPpmMax === 0) && kind.driftPpmMax === undefined;
  // `maxSkew` rules out `freeze`, because a clock that has stopped falls behind without limit.
  const excluded = [...(isSteady ? ['drift'] : []), ...(skewUsMax === undefined ? [] : ['freeze'])];
  const variants = kind.variants ?? clock.variants!.filter((variant) => !excluded.includes(variant));
  return {
    ...(excluded.length > 0 && { variants }),
    // Each clock may only jump by half of `maxSkew`, because one may be ahead while another is behind.
    ...(skewUsMax !== undefined && variants.includes('offset') && { offsetUsMax: Math.ceil(skewUsMax / 2) }),
    ...(Boolean(driftPpmMax) && variants.includes('drift') && { driftPpmMax }),
    ...kind,
  };
}
