/**
 * How long a system gets to recover if its scenario does not say. A guess at its timeouts must not decide a verdict, so the time is
 * generous. That costs little, because the recovery phase ends as soon as clients are served again.
 */
import type { Catalogue } from '../../scenario/catalogue/catalogue.ts';
import { soleProtocol } from '../../scenario/machines/spec.ts';
import { rounded } from '../../scenario/notation/units.ts';
import { isOpen } from '../../scenario/open.ts';
import type { CheckSpec, Scenario } from '../../scenario/scenario.ts';
import { knownTimeouts, type Timescales, weightedTimeouts } from './timescales.ts';

/** A timeout that is only a constant in the code cannot be measured. Few of those are longer than a minute. */
const unknownTimeoutUs = 70_000_000;
/** Longer timers are more likely to be chores, such as a daily compaction, than something that clients wait for. */
const timeoutUsMax = 300_000_000;

/**
 * Raises the default bounds of `progress`, and of the checks that wait for the system to settle. Does nothing if the scenario gives
 * `recovery` or options of `progress`.
 * @param drawn the scenario with the settings of a seed
 * @param given the same as it was parsed
 */
export function withTimeToRecover(
  drawn: Scenario,
  given: Scenario,
  timescales: Timescales,
  catalogue: Catalogue,
): Scenario {
  if (!isOpen(given, 'recovery')) return drawn;
  const ms = Math.round(patienceUs(drawn, given, timescales, isBuiltIn(given, catalogue)) / 1000);
  const boundOf = ({ name, options }: CheckSpec): string | undefined => {
    if (name === 'progress') return Number(options.grace) > 0 ? 'grace' : 'within';
    const settle = catalogue.checks.get(name)!.options?.settle;
    return settle !== undefined && options.settle === settle.default ? 'settle' : undefined;
  };
  const checks = drawn.checks.map((check) => {
    const bound = boundOf(check);
    const isTooShort = bound !== undefined && Number(check.options[bound]) < ms;
    return isTooShort ? { ...check, options: { ...check.options, [bound]: ms } } : check;
  });
  const factor = withinMs(checks) / withinMs(drawn.checks);
  return { ...drawn, checks, ...(factor > 1 && { recoveryUs: rounded(factor * drawn.recoveryUs) }) };
}

const withinMs = (checks: readonly CheckSpec[]): number =>
  Number(checks.find(({ name }) => name === 'progress')?.options.within ?? 1);

function isBuiltIn({ machines }: Scenario, { protocols, builtInProtocols }: Catalogue): boolean {
  const protocol = protocols.get(soleProtocol(machines)?.protocol ?? '');
  return protocol !== undefined && builtInProtocols.has(protocol);
}

/** @param isKnown whether all timeouts are known, so that the system can be held to a tighter bound */
function patienceUs(drawn: Scenario, given: Scenario, timescales: Timescales, isKnown: boolean): number {
  const { callTimeoutsUs, leasesUs } = timescales;
  const usualUs = 3 * Math.max(...callTimeoutsUs, ...leasesUs, ...weightedTimeouts(timescales, given));
  // A client that doubles its pauses may sleep for as long again as an outage has lasted.
  const { lasts } = drawn.nemesis!;
  const outageUs = lasts === given.nemesis!.lasts || !('maxUs' in lasts) ? 0 : (lasts.maxUs ?? 0);
  if (isKnown && outageUs === 0) return usualUs;
  const longestUs = Math.max(0, ...knownTimeouts(timescales).filter((us) => us <= timeoutUsMax));
  return Math.max(usualUs, 3 * longestUs, 2 * outageUs, isKnown ? 0 : unknownTimeoutUs);
}
