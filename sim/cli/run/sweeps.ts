/** Chooses the seeds of `skerry run`, and shows how its sweeps are going. */

import { dirname, resolve } from 'node:path';
import { notShrunkLines, type Result, savedSmallerText } from '../../../reports/index.ts';
import type { SeedRequest } from '../../engine/index.ts';
import { type Problem, problemLines } from '../../engine/scenario/problem.ts';
import { effortDefault, gainsFromEffort } from '../../engine/search/effort.ts';
import { isBranch } from '../../engine/search/seed.ts';
import { seedsOf } from '../../engine/search/seeds.ts';
import { shellWord } from '../../platform/shell.ts';
import { fileTrouble } from '../../platform/usage-error.ts';
import type { Loaded } from '../../sweep/load/load.ts';
import { Deadline } from '../../sweep/runner/deadline.ts';
import {
  type RunnerOrders,
  runScenarios,
  type ScenarioListener,
  type Target,
} from '../../sweep/runner/scenarios.ts';
import type { CommandContext } from '../command.ts';
import { Announcements } from '../terminal/announcements.ts';
import { Progress, recordingLine, Tally } from '../terminal/progress.ts';
import { scenarioWords, shrinkingLine } from '../terminal/shrinking.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** What the command line asks for. */
export interface CommandOrders extends Omit<RunnerOrders, keyof SweepResources> {
  readonly asked: SeedRequest;
  readonly hasSeeds: boolean;
  /** The real time for sweeping and shrinking together. */
  readonly totalMs?: number;
  /** The part of that time which has gone into preparing programs and their databases. */
  readonly spentMs?: number;
  /** The files and folders that the command names. */
  readonly named: readonly string[];
  readonly set: readonly string[];
}

export type SweepResources = Pick<RunnerOrders, 'pool' | 'around'>;

/**
 * The default number of seeds for child processes, whose runs take real time. A single run may miss what its faults
 * should hit.
 */
const realTimeSeeds = 4;

export async function* sweeps(
  scenarios: readonly Loaded[],
  orders: CommandOrders,
  { terminal, signal, effort = effortDefault }: CommandContext,
  context: SweepResources,
): AsyncGenerator<{ readonly loaded: Loaded; readonly result: Result }> {
  for (const { name } of scenarios.filter(({ isRealTime }) => isRealTime)) {
    terminal.say(
      `${name} is not deterministic: its program is a child process, which runs in real time. Its runs cannot be replayed.`,
    );
  }
  const announcements = new Announcements(terminal);
  const targets = scenarios.map((loaded) => ({
    ...createTarget(loaded, orders),
    ...(scenarios.length === 1 && takesEffort(loaded, orders) && { effort }),
  }));
  const deadline =
    orders.totalMs === undefined
      ? undefined
      : new Deadline(Math.max(1, orders.totalMs - (orders.spentMs ?? 0)));
  const listener = {
    ...createListener(terminal, deadline),
    ...(!orders.isThorough && {
      failed: announcements.failed.bind(announcements),
      savedSeedPassed: announcements.savedSeedPassed.bind(announcements),
      previewed: announcements.previewed.bind(announcements),
    }),
  };
  const whole = { ...orders, ...context, signal, listener, deadline };
  try {
    for await (const { loaded, result } of runScenarios(targets, whole)) {
      announcements.callOff(loaded);
      yield { loaded, result };
    }
  } finally {
    for (const loaded of scenarios) announcements.callOff(loaded);
  }
}

function createTarget(loaded: Loaded, orders: CommandOrders): Target {
  const asked = requestFor(loaded, orders);
  const seeds = seedsOf(asked.seeds, loaded.scenario, asked.shard);
  // Chosen seeds and shards must give the same result on every computer, whatever it has saved.
  const triesSavedFailures = !orders.hasSeeds && asked.shard === undefined;
  return { loaded, asked, seeds, hasDefaultSeeds: !orders.hasSeeds, triesSavedFailures };
}

/** Shards must agree on their seeds without knowing each other's runs. */
const takesEffort = ({ scenario, isRealTime }: Loaded, { hasSeeds, asked }: CommandOrders): boolean =>
  !hasSeeds && asked.shard === undefined && !isRealTime && gainsFromEffort(scenario);

function requestFor(loaded: Loaded, { asked, hasSeeds, named }: CommandOrders): SeedRequest {
  const { isRealTime, file } = loaded;
  const { regression } = loaded.scenario;
  // A regression test tries its own timings. The requested seeds only apply if the command names the test or its folder.
  const isNamed = named.some((path) => [resolve(file), dirname(resolve(file))].includes(resolve(path)));
  if (hasSeeds && (regression === undefined || isNamed)) return asked;
  if (regression !== undefined && loaded.scenario.seeds.length > 0)
    return { ...asked, seeds: { kind: 'pinned' } };
  return isRealTime ? { ...asked, seeds: { kind: 'range', from: 1, to: realTimeSeeds } } : asked;
}

function createListener(terminal: Terminal, deadline: Deadline | undefined): ScenarioListener {
  const warn = (text: string) => terminal.say(terminal.sayPalette.caution(text));
  return {
    warned: (problem) => warnAbout(terminal, problem),
    sweeping({ seeds, effortPartOf, ...facts }) {
      const tally = new Tally(seeds, effortPartOf);
      let activity = '';
      const progress = new Progress(terminal, () => ({ ...facts, activity, ...tally.standing() }));
      return {
        note: (outcome) => tally.note(outcome, isBranch(outcome.seed)),
        expect: (runs) => tally.expect(runs),
        show(now) {
          activity = now;
        },
        stop: () => progress.stop(),
      };
    },
    recording: ({ name }, seed) => recordingLine(terminal, name, seed, deadline),
    shrinking: ({ name }, seed) => shrinkingLine(terminal, name, seed),
    notShrunk(loaded, seed, reason) {
      for (const line of notShrunkLines(reason, scenarioWords(loaded), shellWord(seed))) warn(line);
    },
    savedSmaller: (shrunk, replay) =>
      terminal.say(terminal.sayPalette.faint(savedSmallerText(shrunk, replay))),
    notRepeated: (seed, error) => warn(`seed ${seed} could not be repeated: ${error.message}`),
    notSaved: (seed, error) => warnNotSaved(terminal, seed, error),
  };
}

function warnAbout({ say, sayPalette }: Terminal, problem: Problem): void {
  const [first, ...notes] = problemLines(problem);
  for (const line of [sayPalette.caution(`warning: ${first}`), ...notes]) say(line);
}

export function warnNotSaved(terminal: Terminal, seed: string, error: unknown): void {
  const text = `warning: could not save the failure file for seed ${seed} in .skerry/failures: ${fileTrouble(error)}`;
  terminal.say(terminal.sayPalette.caution(text));
}
