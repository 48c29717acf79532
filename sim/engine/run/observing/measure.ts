/** Counts what has happened in a run. */

import { overlap } from '../../../check/index.ts';
import { runsProcesses } from '../../scenario/machines/spec.ts';
import type { World } from '../../world/world.ts';
import { finishedRun, type Run } from '../build.ts';
import { unhealthyIn } from '../judging/unhealthy.ts';
import type { Judgement, Measurements, Outcome } from '../outcome.ts';
import { measureRunAvailability } from './availability.ts';
import { exercisedIn } from './exercised.ts';
import { numbersIn } from './exposed.ts';

/** To be called when the run has been judged. */
export function describeRun(
  run: Run,
  measurements: Measurements,
): Omit<Outcome, keyof Judgement | 'seed' | 'wallMs'> {
  const { world, scenario, recording } = run;
  const absences = world.programs.absences.list();
  const { readBack } = run.driving.report();
  return {
    fingerprint: world.fingerprint.hex(),
    events: world.loop.event + 1,
    virtualUs: world.nowUs,
    exercised: exercisedIn(run),
    sometimes: Object.assign(run.checks.sometimes(), run.assertions.sometimes),
    ...measurements,
    ...unhealthyIn(run),
    ...(absences.length > 0 && { absences }),
    ...(world.observers.hasPrinted && { hasPrinted: true }),
    ...(world.usesGlobals && { usesGlobals: true }),
    ...(recording && {
      record: recording.finish(world, run.faults, {
        history: run.recorder.history(),
        settings: run.settings,
        checks: scenario.checks,
        core: scenario.core,
        phases: run.phases.lengths,
        ...(readBack && { readBack }),
      }),
    }),
  };
}

/**
 * Measures what the workload and the faults have done. Call it before the final reads, which would distort the numbers.
 * @param operation if set, only operations with this `f` count for availability
 */
export function measure(run: Run, operation: string | undefined): Measurements {
  const { world, faults, checks } = run;
  const history = run.recorder.history();
  const count = (wanted: string) => history.filter(({ type }) => type === wanted).length;
  const measured = history.filter(({ f }) => operation === undefined || f === operation);
  const availability = measureRunAvailability(measured, faults.started, world.nowUs);
  const { sent, delivered, duplicated } = world.network.counters;
  const damage = world.disks.ledger.totals();
  const halts = world.machines.reduce((sum, machine) => sum + machine.halts, 0);
  return {
    faults: faults.counts(),
    drawn: Object.assign(
      Object.fromEntries(run.settings.map(({ path, value }) => [path, value])),
      run.recovery.drawn,
      world.buggify?.drawn,
    ),
    ...(Object.values(damage).some((total) => total > 0) && { damage }),
    ...(halts > 0 && { halts }),
    ...(runsProcesses(run.scenario.machines) && {
      processes: world.serverMachines.reduce((sum, { boots }) => sum + boots, 0),
    }),
    messages: { sent, delivered, lost: world.network.wire.vanished, duplicated },
    syncs: world.disks.syncs,
    figures: checks.figures(() => finishedRun(run)),
    exposed: exposedNumbers(world),
    operations: {
      invoked: history.length,
      ok: count('ok'),
      fail: count('fail'),
      info: count('info'),
      overlapping: overlap(history)[0],
    },
    ...(availability && { availability }),
  };
}

/**
 * The numbers that the servers expose at the end of a run, by name: the largest of all servers. Those in nested objects are
 * left out, because their names may contain keys of the workload.
 */
function exposedNumbers({ serverMachines }: World): Record<string, number> {
  const largest: Record<string, number> = {};
  for (const machine of serverMachines) {
    for (const [name, value] of numbersIn(machine.state() ?? {}, 1)) {
      if (Number.isFinite(value)) largest[name] = Math.max(largest[name] ?? value, value);
    }
  }
  return largest;
}
