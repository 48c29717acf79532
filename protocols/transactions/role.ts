import type { HostId } from '../host.ts';

/** Machines of one kind that take part in transactions with state of their own. */
export interface StatefulRole<Options, State> {
  /** Their machines are called `prefix1`, `prefix2` …; by default, the prefix is the name of the role. */
  readonly prefix?: string;
  /** The number of machines if a scenario does not say; 1 by default. */
  readonly count?: number;
  /** Creates the initial data of a machine, at every start. */
  state(options: Options, id: HostId): State;
}
