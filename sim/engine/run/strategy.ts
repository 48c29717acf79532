/** What a search can change about a run. The strategies themselves are in `sim/engine/search/strategies`. */

import type { LockLog } from '../../check/index.ts';
import type { Choices, ChoicesOptions, Odds, Tape } from '../kernel/choices.ts';
import type { DrawnScenario, Scenario } from '../scenario/scenario.ts';
import type { RunningFaults } from '../world/faults/faults.ts';
import type { Nemesis } from '../world/faults/nemesis.ts';
import type { FaultScript } from '../world/faults/script.ts';
import type { World } from '../world/world.ts';
import type { Pacing } from './drivers/pacing.ts';
import type { NearMisses } from './observing/near-misses.ts';
import type { AttackTally, SingleFaultTally } from './outcome.ts';
import type { Phases } from './phases/phases.ts';
import type { Recovery } from './phases/recovery.ts';
import type { Profile } from './profile/profile.ts';
import type { ChosenSetting } from './settings/chosen.ts';

/** A way to look for failures. A seed names the one that its run uses: `17+events`. */
export interface Strategy {
  /** Lower-case letters and hyphens. */
  readonly name: string;
  /** One sentence, for lists of strategies. */
  readonly about: string;
  /** Whether a sweep of this scenario uses the strategy for some of its seeds. If not, a seed can still name it explicitly. */
  appliesTo(subject: SearchSubject): boolean;
  /** Another strategy that takes the place of this one in the run of a seed, if any. Unlike `appliesTo`, this knows the profile. */
  variantFor?(given: Scenario, profile: Profile, choices: Choices): Strategy | undefined;
  /** Whether the settings that a scenario leaves open keep their defaults. Default: the seed draws them. */
  readonly keepsDefaults?: boolean;
  /** The values that it wants. They take the place of drawn ones, and are ignored for settings that the scenario does not leave open. */
  settings?(drawn: DrawnSeed): ChosenSetting[];
  /** Values that take the place of all others, even of those that the scenario gives. They may only make a run milder. */
  overrides?(given: Scenario): ChosenSetting[];
  /** The open settings, or sections of them, that its seeds do not draw. */
  readonly undrawn?: readonly string[];
  /**
   * Whether the strategy injects one fault that must not be combined with any other. The search then does not repeat its runs with extra
   * faults (see `search/branches.ts`).
   */
  readonly hasSingleFault?: boolean;
  /** Whether it leaves faults to chance, so that its seeds may have an incident instead; see `settings/incidents.ts`. */
  readonly allowsIncidents?: boolean;
  /** Whether it is aimed at the start of a system, too, so that its seeds never wait for the first success. */
  readonly skipsWarmUp?: boolean;
  /** The odds that its seeds draw a contended run: a few clients that keep using one key. Default: one in three. */
  readonly contention?: Odds;
  /** Whether its seeds need the census of the profile, which is costly to take. */
  readonly needsCensus?: boolean;
  /** How random choices are made. Default: all are drawn from the seed. */
  choices?(seed: Seed): ChoicesOptions;
  /** Called before the first event. It may only cause what the scenario allows, or its failures would not be bugs. */
  install(run: RunContext): void;
}

/** Performs a run that no check judges, before the first seed. */
export type RunAside = (scenario: Scenario, seed: Seed) => Promise<unknown>;

/** What strategies read of the profile. It has no calibration if no time is left open. */
type KnownSystem = Pick<Profile, 'kind' | 'isBuiltIn' | 'calibration' | 'census'>;

/** What a strategy knows when it chooses settings. */
interface DrawnSeed extends KnownSystem {
  /** As it was parsed, so it tells which settings are open. */
  readonly given: Scenario;
  /** With the settings that the seed has drawn. */
  readonly scenario: DrawnScenario;
  readonly choices: Choices;
}

/** All that a seed has decided before its run. */
export interface DrawnRun extends Pick<RunContext, 'given' | 'scenario' | 'seed' | 'settings'> {
  readonly profile: KnownSystem;
  /** The run goes on with these, so that its record also has the choices of its settings. */
  readonly choices: Choices;
  /** How many events the system needs to start, if that has been measured. */
  readonly startEvents: number | undefined;
}

/** What decides which strategies suit a sweep. */
export interface SearchSubject
  extends Partial<
    Pick<
      Scenario,
      'nemesis' | 'faults' | 'machines' | 'replicas' | 'workload' | 'varied' | 'nodes' | 'network' | 'checks'
    >
  > {
  /** Whether a test asks for the strategy `priorities`, which otherwise only applies to scenarios with a nemesis. */
  readonly wantsPriorities?: boolean;
}

/** A run before its first event. */
export interface RunContext extends KnownSystem {
  /** As it was parsed, so it tells which settings were open. */
  readonly given: Scenario;
  /** With the settings that the seed has chosen. */
  readonly scenario: DrawnScenario;
  readonly seed: Seed;
  readonly world: World;
  readonly faults: RunningFaults;
  /** The faults that the scenario lists. */
  readonly script: Pick<FaultScript, 'untimed'>;
  /** Does nothing until the strategy starts it. Undefined if the scenario has no random faults. */
  readonly nemesis: Nemesis | undefined;
  readonly phases: Phases;
  readonly recovery: Recovery;
  readonly pacing: Pacing;
  readonly nearMisses: NearMisses;
  readonly attacks: AttackTally;
  readonly singleFaults: SingleFaultTally;
  /** What the seed has drawn. `scenario` has these values. */
  readonly settings: readonly ChosenSetting[];
  /** Undefined unless the workload is `mutex`. */
  readonly locks?: LockLog | undefined;
}

/** Watches a run without changing it. The function that it returns is called at the end, and gives `Outcome.observed`. */
export type Observer = (run: RunContext) => () => unknown;

/** A parsed seed. It identifies one run of a scenario. */
export interface Seed {
  /** As it was written. */
  readonly text: string;
  /** The part that decides all random choices: `17` in `17+events`. */
  readonly base: string;
  readonly strategy: Strategy;

  /** Random choices whose values the seed overrides. All others are drawn from `base`. */
  readonly changes: Tape;
  /** The virtual times at which the random choices switch to another seed, in ascending order. */
  readonly redraws: readonly { readonly atUs: number; readonly seed: string }[];
}

const noStrategy: Strategy = { name: 'none', about: 'No faults.', appliesTo: () => false, install() {} };

/** A seed whose strategy adds nothing to the scenario. */
export const plainSeed = (base: string): Seed => ({
  text: base,
  base,
  strategy: noStrategy,

  changes: new Map(),
  redraws: [],
});
