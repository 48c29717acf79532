/** Experiments for tests that call `collide` with their own assertion, which replaces the usual comparison with serial orders. */

import type { Interruption } from '../../../sim/engine/scenario/interruption.ts';
import { testCheck } from '../../../sim/engine/verdict/results.ts';
import type { Experiment, Round } from '../experiment.ts';
import { roundUs } from '../experiment.ts';
import { sizeMax } from '../judge/copies.ts';
import type { Order } from '../judge/serial-runs.ts';
import type { Bench } from '../lab/bench.ts';
import { unlessAbandoned } from '../lab/lab.ts';
import { labelAfter, labelOf } from '../moves.ts';
import type { Call, Observed } from '../observation.ts';
import { callsOf, durationUsOf } from '../observation.ts';
import { CollisionSearch } from './collision.ts';
import type { AgendaItem, ExperimentKind, ItemSubject } from './kind.ts';
import { nothingWrong, subjectLike } from './kind.ts';
import type { JudgedExperiment } from './schedule-search.ts';
import { itemSearchedBy } from './schedule-search.ts';
import { disturbances } from './schedules.ts';
import { judgeSerially } from './serial.ts';

const assertionCause = { name: 'the assertion of the test', severity: 'data' } as const;

interface Asserted extends Observed {
  /** What the assertion has found wrong. */
  readonly failure?: string | undefined;
}

export const assertion: ExperimentKind<Experiment, Asserted> = {
  name: 'assertion',
  about: 'The requests of `collide` overlap, or meet a crash. The assertion of that test must hold.',
  roundSize: [1, sizeMax],
  readsEverything: false,
  // Nothing to propose: only a test has an assertion, and the test chooses its own requests.
  propose: () => [],
  problemWith: (_, { targeted }) =>
    targeted?.assertion
      ? undefined
      : 'only a test that calls collide has an assertion; write kind: collision',
  itemsLike: (experiment) => [assertionItem(subjectLike(experiment))],
  async play(experiment, bench, inTurn) {
    const seen = await bench.playRound(experiment, inTurn);
    return inTurn ? seen : { ...seen, failure: await failureOf(experiment.round, callsOf(seen), bench) };
  },
  async judge(experiment, seen, context) {
    if (seen.failure === undefined) return nothingWrong;
    // If the requests differ from all serial orders, that explains the failure best.
    const race = (await unlessAbandoned(judgeSerially(experiment, seen, context)))?.suspects[0]?.violation;
    const about = { operations: callsOf(seen).map(({ operation }) => operation) };
    const violation = { about, ...race, check: testCheck, message: seen.failure, cause: assertionCause };
    return {
      suspects: [{ experiment, violation, cause: assertionCause, mayFade: false, routine: [] }],
      omissions: [],
    };
  },
};

/**
 * Runs the test's assertion, and returns its failure message, if any. The calls are passed in the order in which the test lists them,
 * whichever request the schedule began with.
 */
async function failureOf(
  round: Round,
  calls: readonly Call[],
  { system, run }: Bench,
): Promise<string | undefined> {
  const { assertion, before = [], requests = [] } = system.targeted ?? {};
  if (assertion === undefined || round.length !== requests.length) return undefined;
  const labels: unknown[] = requests.map(({ client }, at) => labelAfter(before.length + at, client));
  const placeOf = (call: Call) => labels.indexOf(labelOf(round[calls.indexOf(call)]!));
  return assertion(
    calls.toSorted((left, right) => placeOf(left) - placeOf(right)),
    (id, text, parameters) => {
      const { database } = run.world.machines.find((machine) => machine.id === id) ?? {};
      if (database === undefined)
        throw new TypeError(
          `query needs Postgres or Redis, and ${id ?? 'the scenario'} ${id ? 'is neither' : 'has no Postgres'}`,
        );
      return Promise.resolve(database.queryNow(text, parameters));
    },
  );
}

export const assertionItem = (subject: ItemSubject): AgendaItem =>
  itemSearchedBy(AssertionSearch, 'colliding', subject);

class AssertionSearch extends CollisionSearch {
  protected override experimentOf(round: Round): Experiment {
    return { ...super.experimentOf(round), kind: assertion.name, probes: [] };
  }

  /** Adds schedules that send the requests one after another, both without a crash and with a crash during each request. */
  protected override schedules(order: Order, round: Round): Round[][] {
    const { lab, allowed } = this.context;
    const { calls, background } = this.serial.get(order)!;
    const crashes = order.map((index, at) =>
      disturbances(
        round[at]!,
        { call: calls[index]!, background, isRetried: false, usesMemory: this.usesMemory },
        allowed,
      ).flatMap(({ interrupt }) => (interrupt?.by === 'kill' ? interrupt : [])),
    );
    const inTurn = oneAtATime(
      round,
      order.map((index) => calls[index]!),
      crashes,
      lab.restartUs,
    );
    // Put each schedule in a group of its own, so that none is skipped because a request had to wait in an earlier one.
    return [...inTurn, ...(round.length > 1 ? super.schedules(order, round).flat() : [])].map((each) => [
      each,
    ]);
  }

  protected override async trySchedule(_: Order, experiment: Experiment): Promise<JudgedExperiment> {
    const seen = await this.context.lab.observe(experiment);
    return { ...(await assertion.judge(experiment, seen, this.context)), experiment, seen };
  }
}

/**
 * The schedules that send the requests one after another. The assertion must hold for these, too.
 * @param calls the same requests in a serial run, which gives their durations
 * @param crashes the possible crashes of each request. A schedule has at most one, and delays the later requests by `restartUs`
 */
function oneAtATime(
  round: Round,
  calls: readonly Call[],
  crashes: readonly (readonly Interruption[])[],
  restartUs: number,
): Round[] {
  const scheduled = (victim: number, interrupt?: Interruption): Round =>
    round.map((move, at) => {
      const waitUs = calls.slice(0, at).reduce((sum, call) => sum + durationUsOf(call) + roundUs, 0);
      const delayUs = waitUs + (at > victim ? restartUs : 0);
      return { ...move, delayUs, ...(at === victim && { interrupt: interrupt! }) };
    });
  return [scheduled(round.length), ...crashes.flatMap((ways, at) => ways.map((way) => scheduled(at, way)))];
}
