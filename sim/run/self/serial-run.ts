/** Runs without faults in which clients act one at a time: what a system that is its own model should have done. */
import type { Call, SerialAnswer, SerialVariant } from '../../check/index.ts';
import type { ScriptedQuestion } from '../../scenario/content.ts';
import type { Scenario } from '../../scenario/index.ts';
import { nothingRequired } from '../../scenario/regression.ts';
import { type Conductor, slowSetUp } from '../client-program.ts';
import { effectsOf } from './final-state.ts';
import { InTurn } from './in-turn.ts';

/** An operation of a serial run, as plain data. */
export interface SerialStep {
  readonly question: ScriptedQuestion;
  /** It begins at this time, or later if the pause after the one before is not over. */
  readonly atUs: number;
  readonly pauseUs: number;
}

/** Such a run ends when its conductor does. */
const endlessUs = 24 * 3_600_000_000;

/** The scenario without anything adverse, and without anything that only concerns concurrent runs. */
export function calmScenario(scenario: Scenario): Scenario {
  const { nemesis, buggify, varied, temporary, regression, without, invariants, ...rest } = scenario;
  const { script, ignore, rounds, ...workload } = scenario.workload;
  const { between, reset, ...network } = scenario.network;
  const never = [0, 1] as const;
  return {
    ...rest,
    name: '',
    about: '',
    durationUs: endlessUs,
    recoveryUs: 0,
    network: {
      ...network,
      links: [],
      loss: never,
      duplicate: never,
      corrupt: never,
      reorder: { ...network.reorder, odds: never },
    },
    clocks: { skewUs: 0 },
    workload,
    faults: [],
    checks: [],
    seeds: [],
    expect: { verdict: 'passed' },
    atLeast: nothingRequired,
  };
}

/** Times are rounded to this, so that similar runs share their serial runs. */
const roundedUs = 100_000;
/** The pause after an operation, unless the system is only eventually consistent. */
const pausesUs: Readonly<Record<SerialVariant, number>> = {
  usual: 50_000,
  hurried: 0,
  shifted: 50_000,
  slow: 1_500_000,
};
/** Changes the seconds and milliseconds of all timestamps. */
const shiftUs = 1_234_567;

/** Operations keep their times as far as possible, because a system may depend on time: caches and reservations expire. */
export function stepsOf(
  calls: readonly Call[],
  finalReads: readonly Call[],
  { durationUs, recoveryUs, workload }: Scenario,
  variant: SerialVariant,
): SerialStep[] {
  const settleUs = Math.max(recoveryUs, pausesUs.usual) * (variant === 'slow' ? 2 : 1);
  const pauseUs = workload.consistency === 'eventual' ? settleUs : pausesUs[variant];
  const offsetUs = variant === 'shifted' ? shiftUs : 0;
  const questionOf = (
    { operation: { client = '', f, key, value, type } }: Call,
    mayBeUnanswered: boolean,
  ) => ({
    client,
    f,
    ...(key !== undefined && { key }),
    ...(value !== undefined && { value }),
    ...(mayBeUnanswered && type !== 'ok' && { isUnanswered: true }),
  });
  return [
    ...calls.map((call, index) => ({
      question: questionOf(call, true),
      atUs: offsetUs + Math.floor(call.operation.callUs! / roundedUs) * roundedUs,
      pauseUs: index === calls.length - 1 ? settleUs : pauseUs,
    })),
    ...finalReads.map((call) => ({
      question: questionOf(call, false),
      atUs: offsetUs + durationUs + recoveryUs,
      pauseUs: 0,
    })),
  ];
}

/** For this long, an operation is repeated that was refused because the system is still starting, or limits the rate. */
const refusedUsMax = 10_000_000;

/** @param answers receives the answers in order; fewer if the run ends early */
export const conductSerially =
  (steps: readonly SerialStep[], answers: SerialAnswer[]): Conductor =>
  async (clients) => {
    const { world } = clients;
    const inTurn = new InTurn(clients);
    let freeUs = 0;
    for (const { question, atUs, pauseUs } of steps) {
      const startUs = Math.max(atUs, freeUs, world.nowUs);
      const isClient = world.clientMachines.includes(world.machine(question.client));
      const operation = isClient
        ? await inTurn.perform(
            question,
            startUs,
            ({ type, status }) => (type === 'fail' || status === 429) && world.nowUs < startUs + refusedUsMax,
          )
        : await clients.on('c1', () => effectsOf(world, question.client), startUs);
      const { type = 'fail', status, output } = operation ?? {};
      answers.push({
        type,
        ...(status !== undefined && { status }),
        ...(output !== undefined && { output }),
      });
      freeUs = world.nowUs + pauseUs;
    }
  };

/** Lets a workload look for mistakes in its requests. */
export const conductTrial =
  ({ durationUs }: Scenario): Conductor =>
  async (clients) => {
    const { workload, context, world } = clients;
    clients.setUpFailure =
      world.nowUs >= durationUs
        ? slowSetUp
        : await clients.on('c1', (host) => workload.tryOut?.(context, host));
  };
