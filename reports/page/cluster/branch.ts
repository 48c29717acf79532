/** The run that follows from a scenario and from what was done by hand. */
import { useEffect, useMemo, useState } from 'preact/hooks';
import type { PageRun } from '../data.ts';
import type { Simulation } from '../simulation.ts';
import type { TimedAction } from './actions.ts';
import type { PageSetup } from './setup.ts';

export interface Branch {
  readonly setup: PageSetup;
  /** The run to show. While a new one is being simulated, this is the previous one, if it has the same setup. */
  readonly run: PageRun | undefined;
  /** The actions that have led to `run`. */
  readonly actions: readonly TimedAction[];
  readonly isBusy: boolean;
  readonly error: string | undefined;
}

type Result = Pick<Branch, 'setup' | 'run' | 'actions' | 'error'>;

/** @param recorded the run without actions, if the page contains it */
export function useBranch(
  simulation: Simulation,
  setup: PageSetup,
  actions: readonly TimedAction[],
  recorded?: PageRun,
): Branch {
  const [result, setResult] = useState<Result>();
  const isRecorded = recorded !== undefined && actions.length === 0;
  useEffect(() => {
    if (isRecorded) return;
    let isCurrent = true;
    simulation.run(setup, actions).then(
      (run) => isCurrent && setResult({ setup, actions, run, error: undefined }),
      ({ message }: Error) =>
        isCurrent &&
        setResult((last) => ({
          setup,
          actions,
          run: last?.setup === setup ? last.run : recorded,
          error: message,
        })),
    );
    return () => {
      isCurrent = false;
    };
  }, [simulation, setup, actions, recorded, isRecorded]);
  return useMemo(() => {
    const first = { setup, run: recorded, actions: [], error: undefined };
    if (isRecorded) return { ...first, isBusy: false };
    const known = result?.setup === setup ? result : first;
    return { ...known, isBusy: known.actions !== actions };
  }, [setup, actions, recorded, isRecorded, result]);
}
