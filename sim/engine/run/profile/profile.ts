/** The *profile* of a system: all that is known about it before its seeds run. `search/profile/measure.ts` fills it in. */

import { type Catalogue, isBuiltIn } from '../../scenario/catalogue/catalogue.ts';
import { type SystemKind, systemKindOf } from '../../scenario/kind.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import type { Outcome } from '../outcome.ts';
import type { Calibration } from './calibration.ts';
import type { Census } from './census.ts';
import type { Endings } from './endings.ts';

/** Plain data, which follows from a scenario and its programs alone. A part that takes runs to measure is absent until a seed needs it. */
export interface Profile {
  readonly kind: SystemKind;
  /** Whether the machines are a protocol that comes with skerry, whose timeouts and state are known. */
  readonly isBuiltIn: boolean;
  /** Which entries have turned out to be replicas. It comes with the calibration, and only if the scenario leaves a doubt. */
  readonly replicas?: Scenario['replicas'];
  /** The system's speed, its timers and its failover. */
  readonly calibration?: Calibration;
  /** The distinct steps that its machines take. */
  readonly census?: Census;
  /** What it ends with if nothing goes wrong. */
  readonly endings?: Endings;
  /** When its first write succeeds with the seed that a saved failure pins. `readyUs` is undefined if it never does. */
  readonly readiness?: { readonly readyUs: number | undefined };
  /** What the scenario's search method has learnt about it, if that method takes a survey. */
  readonly survey?: MethodSurvey;
}

export type MethodSurvey =
  /** Only the method knows what its facts mean. */
  | { readonly type: 'whole'; readonly facts: object }
  /** The system cannot be simulated, or the sweep was stopped. A seed that needs the survey has this outcome. */
  | { readonly type: 'unfinished'; readonly outcome: Outcome };

/** The parts that take runs to measure. Each may build on those before it. */
export const profileParts = ['readiness', 'calibration', 'census', 'endings', 'survey'] as const;

export type ProfilePart = (typeof profileParts)[number];

/** What a scenario says about its system by itself. */
export const unmeasuredProfile = (scenario: Scenario, catalogue: Catalogue): Profile => ({
  kind: systemKindOf(scenario),
  isBuiltIn: isBuiltIn(scenario, catalogue),
});

/** Those of the parts that a profile lacks. */
export const missingParts = (profile: Profile | undefined, parts: readonly ProfilePart[]): ProfilePart[] =>
  profileParts.filter((part) => parts.includes(part) && profile?.[part] === undefined);

/** The scenario with the replicas that its profile has found. */
export const withReplicas = (scenario: Scenario, { replicas }: Pick<Profile, 'replicas'>): Scenario =>
  replicas === undefined ? scenario : { ...scenario, replicas };
