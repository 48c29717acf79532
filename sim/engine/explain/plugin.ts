/** What a plug-in can add to counterexamples. */

import type { Violation } from '../../check/verdict.ts';
import type { ScenarioPlugin } from '../scenario/catalogue/plugin.ts';
import type { TraceEvent, TraceEventOf } from '../world/events.ts';
import type { Candidate, CounterexampleStep } from './candidates.ts';
import type { Scene } from './scene.ts';

export interface ExplainPlugin extends ScenarioPlugin {
  readonly explainer?: Explainer;
}

/** Explains the violations whose evidence only its plug-in understands. */
export interface Explainer {
  /** Whether `stepsOf` brings its own operations and logs for a violation. The engine then chooses only faults. */
  tellsStoryOf(violation: Violation): boolean;
  /** Whether a violation is about the final state, which a fault on any machine can change even after the last operation. */
  isAboutFinalState?(violation: Violation): boolean;
  /**
   * The steps that explain a violation, or undefined to leave them to the engine.
   * @param usual the steps that the engine has chosen so far
   */
  stepsOf(violation: Violation, usual: readonly Candidate[], scene: Scene): Candidate[] | undefined;
  /** The faults that the plug-in has injected itself. Every counterexample shows them. */
  faultsIn?(trace: readonly TraceEvent[]): Candidate[];
  /** Whether a log event only repeats what a message or an operation shows anyway. */
  repeatsOperation?(event: TraceEventOf<'log'>): boolean;
  /** The fields that the plug-in has added to `Counterexample`. */
  describe(violation: Violation, steps: readonly CounterexampleStep[]): object;
}

/** The explainers of all plug-ins as one. Each only speaks up about its own evidence and events. */
export function explainerOf({ plugins }: { readonly plugins: readonly ExplainPlugin[] }): Explainer {
  const all = plugins.flatMap(({ explainer }) => explainer ?? []);
  return {
    tellsStoryOf: (violation) => all.some((each) => each.tellsStoryOf(violation)),
    isAboutFinalState: (violation) => all.some((each) => each.isAboutFinalState?.(violation)),
    stepsOf: (...given) => all.map((each) => each.stepsOf(...given)).find((steps) => steps !== undefined),
    faultsIn: (trace) => all.flatMap((each) => each.faultsIn?.(trace) ?? []),
    repeatsOperation: (event) => all.some((each) => each.repeatsOperation?.(event)),
    describe: (...given) => Object.assign({}, ...all.map((each) => each.describe(...given))),
  };
}
