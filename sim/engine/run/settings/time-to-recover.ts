/**
 * How long a system gets to recover if its scenario does not say. A guess at its timeouts must not decide a verdict, so the time is
 * generous. That costs little, because the recovery phase ends as soon as clients are served again.
 */
import type { Catalogue } from '../../scenario/catalogue/catalogue.ts';
import { timingOfCheck } from '../../scenario/catalogue/check-timing.ts';
import { rounded } from '../../scenario/notation/units.ts';
import { isOpen } from '../../scenario/open.ts';
import {
  patientMsAfterFaults,
  patientProgressMs,
  progressCheck,
  progressMsDefault,
  unknownTimeoutUs,
} from '../../scenario/progress-bound.ts';
import type { CheckSpec, DrawnScenario, Scenario } from '../../scenario/scenario.ts';
import { type Calibration, knownTimeouts, weightedTimeouts } from '../profile/calibration.ts';
import type { Profile } from '../profile/profile.ts';
import type { ChosenSetting } from './chosen.ts';
import { stopAfter } from './slow.ts';

/**
 * Longer timeouts are ignored when the time to recover is estimated, because nobody intends a client to wait for more than five minutes.
 */
const timeoutUsMax = 300_000_000;
/**
 * The extra time allowed for a lease to expire. If it was granted while one clock was a minute ahead and another a minute behind, it lasts
 * two minutes longer.
 */
const clockErrorUsMax = 120_000_000;
/**
 * The longest timeout that counts for the checks that wait for the system to settle. It is higher than `timeoutUsMax`, because things that
 * no client waits for, such as the expiry of a cached value, may take longer.
 */
const expiryUsMax = 7_200_000_000;

/** An extended recovery phase lasts no longer than the time limit of `progress` plus this many times its usual length. */
export const lastPartFactor = 4;

/**
 * Raises the default bounds of `progress`, and of the checks that wait for the system to settle. Does nothing if the scenario gives
 * `recovery` or options of `progress`.
 * @param drawn the scenario with the settings of a seed
 * @param given the same as it was parsed
 */
export function withTimeToRecover(
  drawn: DrawnScenario,
  given: Scenario,
  { kind, isBuiltIn: isKnown, calibration }: Profile,
  catalogue: Catalogue,
): DrawnScenario {
  if (calibration === undefined || !isOpen(given, 'recovery')) return withTimeAfterIncident(drawn);
  // Ignore the timers of a user's system, because clients may not depend on them: a timer may be for a chore such as a daily compaction.
  const waits = isKnown ? calibration : { ...calibration, timersUs: [] };
  const ms = Math.round(timeoutUs(drawn, given, waits, isKnown) / 1000);
  const settleMs = Math.max(ms, (2 * longestUs(waits, expiryUsMax)) / 1000);
  const patient = (spec: CheckSpec): CheckSpec => {
    const { name, options, keepsDefault } = spec;
    const check = catalogue.checks.get(name)!;
    const raised = (option: string, toMs: number) => ({
      name,
      options: { ...options, [option]: Math.max(Number(options[option]), toMs) },
    });
    if (name === progressCheck) return raised('within', ms);
    const { scaledOption: option } = timingOfCheck(check, options);
    const isDefault = option !== undefined && options[option] === check.options?.[option]?.default;
    return isDefault && !keepsDefault ? raised(option, settleMs) : spec;
  };
  const checks = drawn.checks.map(patient);
  const standbyChecks = drawn.standbyChecks?.map(patient);
  // Requests to programs are expensive, so their recovery phase is not made longer up front. It only goes on while a check is pending.
  const factor = kind.isClusterOfPrograms ? 1 : ms / progressMsDefault;
  const recoveryUs = Math.min(
    rounded(factor * drawn.recoveryUs),
    1000 * ms + lastPartFactor * drawn.recoveryUs,
  );
  return { ...drawn, checks, ...(standbyChecks && { standbyChecks }), ...(factor > 1 && { recoveryUs }) };
}

function withTimeAfterIncident(drawn: DrawnScenario): DrawnScenario {
  if (drawn.nemesis?.incident === undefined) return drawn;
  const checks = drawn.checks.map((spec) =>
    spec.name === progressCheck && spec.options.within === patientProgressMs
      ? { ...spec, options: { ...spec.options, within: patientMsAfterFaults(drawn) } }
      : spec,
  );
  return { ...drawn, checks };
}

/**
 * Keeps the clients of a workload with the option `stopAfter` going for as long as a system of a user may take to recover.
 * @param patient the result of `withTimeToRecover`
 */
export function laterStop(patient: Scenario, given: Scenario, { isBuiltIn }: Profile): ChosenSetting[] {
  const addedUs = patient.recoveryUs - given.recoveryUs;
  if (addedUs === 0 || !isOpen(given, 'workload.stopAfter') || isBuiltIn) return [];
  return [stopAfter(given, patient.durationUs + addedUs)];
}

const longestUs = (calibration: Calibration, usMax: number): number =>
  knownTimeouts(calibration).findLast((us) => us <= usMax) ?? 0;

/** @param isKnown whether all timeouts are known, so that the system can be held to a tighter bound */
function timeoutUs(drawn: Scenario, given: Scenario, calibration: Calibration, isKnown: boolean): number {
  const { callTimeoutsUs, leasesUs } = calibration;
  const awaitedUs = callTimeoutsUs.filter((us) => us <= timeoutUsMax);
  const usualUs =
    3 * Math.max(0, ...awaitedUs, ...leasesUs, ...(isKnown ? weightedTimeouts(calibration, given) : []));
  // A client that doubles its pauses may sleep for as long again as an outage has lasted.
  const lasts = drawn.nemesis?.lasts;
  const isDrawn = isOpen(given, 'nemesis.lasts') && lasts !== given.nemesis?.lasts;
  const outageUs = isDrawn && lasts !== undefined && 'maxUs' in lasts ? (lasts.maxUs ?? 0) : 0;
  if (isKnown && outageUs === 0) return usualUs;
  return Math.max(
    usualUs,
    3 * longestUs(calibration, timeoutUsMax),
    2 * outageUs,
    ...(isKnown ? [] : leasesUs.map((us) => us + clockErrorUsMax)),
    isKnown ? 0 : unknownTimeoutUs,
  );
}
