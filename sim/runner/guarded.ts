/** Runs simulations in this thread, guarded against real time, real randomness and the outside world. */

import { holdGuards } from '../guards/guards.ts';
import type { NondeterminismReport } from '../guards/nondeterminism.ts';
import { type Guards, makePump } from '../guards/pump.ts';
import { onRefusal, type Refusal } from '../guards/unsupported.ts';
import type { Catalogue, Outcome, RunOptions, Scenario } from '../index.ts';
import type { Heartbeat } from '../kernel/heartbeat.ts';
import { simulate } from '../search/simulate.ts';
import type { RealTime } from './real-time.ts';

/**
 * There is no watchdog: a program with an endless loop blocks the thread.
 * @param options a function is called for each attempt: the run starts again if a program needs a module that it did not contain
 * @param heartbeat see `PumpOptions`
 * @param realTime the child processes of the run
 */
export async function runGuarded(
  scenario: Scenario,
  seed: string,
  catalogue: Catalogue,
  options: RunOptions | (() => RunOptions) = {},
  heartbeat?: Heartbeat,
  realTime?: RealTime,
): Promise<Outcome> {
  let report: Parameters<NonNullable<RunOptions['watchNondeterminism']>>[0] = () => {};
  let refuse: (refusal: Refusal) => void = () => {};
  let remedy: NondeterminismReport['remedy'];
  const isProgram = scenario.machines !== undefined;
  const guards = holdGuards(({ remedy: found, ...source }) => {
    remedy = found;
    report(isProgram ? { ...source, instead: insteadOf(source.what) } : source);
  });
  try {
    const pump = await makePump({
      guards: refusing(guards, (refusal) => refuse(refusal)),
      ...(heartbeat && { heartbeat }),
    });
    const watchNondeterminism: RunOptions['watchNondeterminism'] = (to) => {
      report = to;
    };
    const watchUnsupported: RunOptions['watchUnsupported'] = (to) => {
      refuse = to;
    };
    const paced = realTime?.paced(pump) ?? pump;
    const own = typeof options === 'function' ? options() : options;
    const outcome = await simulate(scenario, seed, catalogue, paced, {
      ...own,
      watchNondeterminism,
      watchUnsupported,
    });
    if (remedy === undefined) return outcome;
    await remedy();
  } finally {
    guards.release();
    await realTime?.close();
  }
  return runGuarded(scenario, seed, catalogue, options, heartbeat, realTime);
}

/** Guards that also hear of what programs need and is not simulated. */
const refusing = (guards: Guards, refuse: (refusal: Refusal) => void): Guards => ({
  on() {
    guards.on();
    onRefusal(refuse);
  },
  off() {
    onRefusal(undefined);
    guards.off();
  },
});

/** @param what the function that a program of a machine has called, such as `https.get` */
const insteadOf = (what: string): string =>
  /^(https|tls|http2)\./.test(what)
    ? 'simulated machines have no TLS: let the program use http: here, for example with a URL from its environment'
    : 'the programs of machines cannot use it';
