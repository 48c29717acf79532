/** Which parts of a profile a seed needs, so that a sweep pays for no others. */

import { learnersOf } from '../../run/profile/endings.ts';
import { type ProfilePart, profileParts } from '../../run/profile/profile.ts';
import { usesCalibration } from '../../run/settings/draw.ts';
import type { Catalogue } from '../../scenario/catalogue/catalogue.ts';
import { systemKindOf } from '../../scenario/kind.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { methodOf, type NeedOptions } from '../method.ts';
import { parseSeed } from '../seed.ts';
import { isTimedFromReady } from '../timings.ts';

export function partsFor(
  scenario: Scenario,
  text: string,
  catalogue: Catalogue,
  options: NeedOptions = {},
): ProfilePart[] {
  const [seed, method] = [parseSeed(text), methodOf({ scenario, catalogue })];
  // A trial, a driver in control and a share of a method's work each set their own pace.
  const isDirected = options.isTrial || options.driver?.controlsRun;
  const isOrdinary = !isDirected && !method.isShare(text);
  const calibration =
    isOrdinary && (usesCalibration(scenario, seed, options) || systemKindOf(scenario).hasUnknownReplicas);
  const isNeeded: Record<ProfilePart, boolean> = {
    readiness: isTimedFromReady(scenario, seed),
    calibration,
    census: calibration && seed.strategy.needsCensus === true,
    endings: isOrdinary && learnersOf(scenario, catalogue).length > 0,
    survey: !isDirected && method.surveying?.isNeededBy(text, options) === true,
  };
  return profileParts.filter((part) => isNeeded[part]);
}
