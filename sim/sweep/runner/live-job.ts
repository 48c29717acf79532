/** Takes a live run further. Between its jobs, the run waits in this thread. */

import type { RecordMark } from '../../../reports/page/live/messages.ts';
import {
  buildFinding,
  type Catalogue,
  type Counterexample,
  type Outcome,
  type Scenario,
  type TraceEvent,
  withoutRecord,
} from '../../engine/index.ts';
import type { Heartbeat } from '../../engine/kernel/heartbeat.ts';
import { LiveRun } from '../../engine/run/live/live-run.ts';
import { simulate } from '../../engine/search/simulate.ts';
import { originalOf } from '../../sandbox/guards/guards.ts';
import { withGuards } from '../../sandbox/harness/guarded.ts';

export interface LiveJob {
  /** The waiting run goes on if this only differs from its plan in the future. Otherwise, it starts again. */
  readonly plan: Scenario;
  readonly untilUs: number;
  /** The id that the run gets if it has to start again. */
  readonly spareId: string;
  /** The part of a record that need not be sent. */
  readonly known: RecordMark | undefined;
}

/** A run that has got as far as it was asked to. The lists in the record of its outcome begin at `from`. */
export interface LiveView {
  readonly from: RecordMark;
  /** Absent once the run is over. */
  readonly underWay?: readonly TraceEvent[];
  readonly counterexample?: Counterexample;
}

/** A job returns after this much real time, so that its caller can report progress or change its mind. */
const jobMsMax = 200;

interface Waiting {
  readonly id: string;
  readonly seed: string;
  readonly run: LiveRun;
  /** The counterexample of its first violation, which takes a while to build. */
  explained?: { readonly message: string; readonly counterexample: Counterexample | undefined };
}

// Captured at load, because the guards of a run replace it.
const nowMs = originalOf(performance.now).bind(performance);

/** The live run of one thread. */
export class LiveSlot {
  #waiting: Waiting | undefined;

  /** Without `live`, the result only tells how far the run has come. */
  async perform(
    seed: string,
    { plan, untilUs, spareId, known }: LiveJob,
    catalogue: Catalogue,
    heartbeat?: Heartbeat,
  ): Promise<{ outcome: Outcome; live?: LiveView }> {
    if (this.#waiting?.seed !== seed || !this.#waiting.run.amend(plan)) {
      await this.clear();
      this.#waiting = { id: spareId, seed, run: liveRunOf(plan, seed, catalogue, heartbeat) };
    }
    const waiting = this.#waiting;
    const { id, run } = waiting;
    const endMs = nowMs() + jobMsMax;
    await run.advance(untilUs, () => nowMs() > endMs);
    const outcome = run.outcome();
    if (run.frontUs < untilUs && !run.isOver) return { outcome: withoutRecord(outcome) };

    const message = outcome.violations[0]?.message;
    if (message !== undefined && message !== waiting.explained?.message)
      waiting.explained = { message, counterexample: buildFinding(plan, outcome, catalogue).counterexample };
    const counterexample = message === undefined ? undefined : waiting.explained?.counterexample;
    const from = known?.runId === id ? known : { runId: id, trace: 0, states: 0, sketches: 0 };
    const { trace, states, sketches = [], ...rest } = outcome.record!;
    const record = {
      ...{ ...rest, tape: new Map() },
      trace: trace.slice(from.trace),
      states: states.slice(from.states),
      sketches: sketches.slice(from.sketches),
    };
    const live = {
      from,
      ...(!run.isOver && { underWay: run.underWay() }),
      ...(counterexample && { counterexample }),
    };
    return { outcome: { ...outcome, record }, live };
  }

  /** Ends the waiting run. Two runs cannot share a thread. */
  async clear(): Promise<void> {
    const waiting = this.#waiting;
    this.#waiting = undefined;
    await waiting?.run.abandon();
  }
}

const liveRunOf = (first: Scenario, seed: string, catalogue: Catalogue, heartbeat?: Heartbeat): LiveRun =>
  new LiveRun(first, (start) =>
    withGuards((unheld, hooks) => {
      const { plan, pump, watch } = start(unheld);
      return simulate(plan, seed, catalogue, pump, {
        ...hooks,
        watch,
        record: 'full',
        outlastsInvariants: true,
      });
    }, heartbeat),
  );
