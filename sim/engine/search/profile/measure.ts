/** Measures a system in runs of its own. Their seeds are fixed, so the result depends on nothing but the scenario and its programs. */

import type { Pump } from '../../kernel/loop.ts';
import { guardHooksOf } from '../../run/judging/guard-reports.ts';
import type { RunHooks } from '../../run/options.ts';
import { withStudy } from '../../run/profile/calibration.ts';
import { type CalmRun, calmScenario, watchCalmRun } from '../../run/profile/calm-run.ts';
import { type Endings, learnersOf, lessonFor } from '../../run/profile/endings.ts';
import {
  missingParts,
  type Profile,
  type ProfilePart,
  unmeasuredProfile,
  withReplicas,
} from '../../run/profile/profile.ts';
import { runOnce, type SingleRunOptions } from '../../run/run.ts';
import { plainSeed, type Seed } from '../../run/strategy.ts';
import type { Catalogue } from '../../scenario/catalogue/catalogue.ts';
import { systemKindOf } from '../../scenario/kind.ts';
import { withFixedLinux } from '../../scenario/linux.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { methodOf } from '../method.ts';
import { pinnedBaseOf } from '../readiness.ts';
import { censusOf } from '../strategies/single-faults/strategy.ts';
import { studySystem } from './study.ts';

/** What is to be measured. */
export interface ProfileRequest {
  readonly parts: readonly ProfilePart[];
  /** What has been measured before. */
  readonly known?: Profile | undefined;
}

/** The profile of a scenario's system, with the parts that were known and those that are asked for. */
export async function measureSystem(
  scenario: Scenario,
  { parts, known }: ProfileRequest,
  catalogue: Catalogue,
  pump: Pump,
  hooks: Omit<RunHooks, 'observer'> = {},
): Promise<Profile> {
  const inherited = { setUp: hooks.setUp, ...guardHooksOf(hooks) };
  const run: Laboratory['run'] = async (other, seed, observer) =>
    (await runOnce(other, seed, catalogue, pump, { ...inherited, ...(observer && { observer }) })).outcome
      .observed;
  let profile = known ?? unmeasuredProfile(scenario, catalogue);
  for (const part of missingParts(profile, parts))
    profile = { ...profile, ...(await procedures[part]({ scenario, profile, catalogue, pump, hooks, run })) };
  return profile;
}

interface Laboratory {
  readonly scenario: Scenario;
  /** The parts that have been measured so far. */
  readonly profile: Profile;
  readonly catalogue: Catalogue;
  readonly pump: Pump;
  readonly hooks: Omit<RunHooks, 'observer'>;
  /** Resolves with what the observer has seen. */
  run(scenario: Scenario, seed: Seed, observer?: SingleRunOptions['observer']): Promise<unknown>;
}

/** Runs with the choices of Linux off, since they say nothing about a system. */
const plainly =
  ({ run }: Laboratory): Laboratory['run'] =>
  (scenario, ...more) =>
    run(withFixedLinux(scenario), ...more);

const procedures: Record<ProfilePart, (laboratory: Laboratory) => Promise<Partial<Profile>>> = {
  async readiness({ scenario, run }) {
    const seed = plainSeed(pinnedBaseOf(scenario) ?? '1');
    const { calibration } = (await run(calmScenario(scenario), seed, watchCalmRun)) as CalmRun;
    return { readiness: { readyUs: calibration.start?.expectedUs } };
  },

  async calibration(laboratory) {
    const { scenario, pump } = laboratory;
    const run = plainly(laboratory);
    const calm = (await run(calmScenario(scenario), plainSeed('1'), watchCalmRun)) as CalmRun;
    const known = withReplicas(scenario, calm);
    const study = await whileDoing('studying the cluster before the first seed', pump, () =>
      studySystem(known, calm.calibration, run),
    );
    const calibration = withStudy(calm.calibration, study, scenario.study?.startUs);
    return { ...calm, calibration, kind: systemKindOf(known) };
  },

  async census(laboratory) {
    const { scenario, profile } = laboratory;
    return {
      census: await censusOf(withReplicas(scenario, profile), profile.calibration!, plainly(laboratory)),
    };
  },

  /** Only what two runs end with is learnt. The rest may be due to chance, such as an entry with a random id. */
  async endings(laboratory) {
    const { scenario, catalogue } = laboratory;
    const endings: Record<number, Endings[number]> = {};
    for (const { place, check, option } of learnersOf(scenario, catalogue)) {
      const holdingsAfter = (seed: string) =>
        plainly(laboratory)(
          lessonFor(scenario, check),
          plainSeed(seed),
          (run) => () => run.checks.holdingsOf(check.name),
        ) as Promise<readonly string[]>;
      const [first, second] = [await holdingsAfter('1'), await holdingsAfter('2')];
      endings[place] = { [option]: first.filter((each) => second.includes(each)).join(', ') || 'nothing' };
    }
    return { endings };
  },

  async survey({ scenario, catalogue, pump, hooks }) {
    const { surveying } = methodOf({ scenario, catalogue });
    return { survey: await surveying!.take({ catalogue, pump, options: hooks }) };
  },
};

/** Names some work in the line of progress. */
async function whileDoing<Result>(
  activity: string,
  { heartbeat }: Pump,
  work: () => Promise<Result>,
): Promise<Result> {
  const before = heartbeat.activity;
  heartbeat.activity = activity;
  try {
    return await work();
  } finally {
    heartbeat.activity = before;
  }
}
