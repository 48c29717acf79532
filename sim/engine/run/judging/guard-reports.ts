/** Receives what the guards around a run notice. */
import { type CaptureCaller, CodeLines } from '../../world/machines/code-lines.ts';
import { globalsOf } from '../../world/machines/host.ts';
import type { MachineGlobals } from '../../world/machines/incarnation.ts';
import type { Encounter } from '../../world/programs/missing-features.ts';
import type { World } from '../../world/world.ts';
import type { GuardReports, NondeterminismSource, Unsupported } from '../outcome.ts';

export interface GuardHooks {
  /** Receives a function that reports code which uses real time, real randomness or the outside world. */
  readonly watchNondeterminism?: (
    report: (source: Omit<NondeterminismSource, 'host' | 'atUs'>) => void,
  ) => void;
  /** Receives a function that takes what protocols print. It returns false if no machine is running. */
  readonly watchConsole?: (print: (text: () => string) => boolean) => void;
  /** Receives a function that reports a capability which a program needs and which is not simulated. */
  readonly watchUnsupported?: (report: (refusal: Omit<Unsupported, 'host' | 'atUs'>) => void) => void;
  /** Receives a function to call whenever code uses a global timer, clock or random number. It returns undefined if that is forbidden. */
  readonly watchGlobals?: (machineInTurn: () => MachineGlobals | undefined) => void;
  /** Without it, the steps of a counterexample name no lines of code. */
  readonly captureCaller?: CaptureCaller;
}

/** Picks the guard hooks out of a run's options, to pass them on to auxiliary runs such as the fault-free one. */
export function guardHooksOf(options: GuardHooks): GuardHooks {
  const { watchNondeterminism, watchConsole, watchUnsupported, watchGlobals, captureCaller } = options;
  return { watchNondeterminism, watchConsole, watchUnsupported, watchGlobals, captureCaller };
}

/** Returns an object that is filled in while the run goes on. */
export function watchGuards(world: World, hooks: GuardHooks): GuardReports {
  const reports: { -readonly [Name in keyof GuardReports]: GuardReports[Name] } = {};
  const place = () => ({ host: world.runningHost() ?? 'the scenario', atUs: world.nowUs });
  hooks.watchNondeterminism?.((source) => {
    reports.nondeterminismSource ??= { ...source, ...place() };
    world.loop.stop();
  });
  hooks.watchUnsupported?.((refusal) => {
    reports.unsupported ??= { ...refusal, ...place() };
    world.loop.stop();
  });
  const blame = ({ refusal, host }: Encounter) => {
    reports.unsupported ??= { ...refusal!, host, atUs: world.nowUs };
    world.loop.stop();
  };
  world.programs.missingFeatures.onFailure = blame;
  hooks.watchConsole?.((text) => world.observers.print(world.dispatcher.current, text));
  hooks.watchGlobals?.(() => {
    if (!world.actor?.mayUseGlobals) return undefined;
    world.usesGlobals = true;
    return globalsOf(world.actor);
  });
  if (world.observers.isTraced && hooks.captureCaller !== undefined)
    world.observers.codeLines = new CodeLines(hooks.captureCaller);
  return reports;
}
