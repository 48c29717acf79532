/** How a workload lets `model: self` direct its clients. */
import type { Reply } from './catalogue/session.ts';

/** The values that a client has chosen or captured, by name. Only the workload looks inside them. */
export type VariableValues = Readonly<Record<string, unknown>>;

/** What a client can do in one turn: an operation, or several in a row. */
export interface ClientAction {
  readonly name: string;
  /** How often it is chosen at random, relative to the others. With 0 it only serves to read back. */
  readonly weight: number;
  /** Whether none of its operations is meant to change anything. */
  readonly isRead: boolean;
  /** The names of its reads that can be performed by themselves. */
  readonly reads: readonly string[];
  /** The variables that other actions must have captured first. */
  readonly needs: readonly string[];
  /** The variables that this action captures. */
  readonly gives: readonly string[];
  /** The variables that are known to say which thing it is about. Its `needs` are among them. */
  readonly addresses: readonly string[];
  /** For each of its variables, a text that is equal for those which have the same values, as the two accounts of a transfer do. */
  readonly domains: Readonly<Record<string, string>>;
}

/** The only action of a workload whose clients decide by themselves what they do. */
export const anyAction: ClientAction = {
  name: 'turn',
  weight: 1,
  isRead: false,
  reads: [],
  needs: [],
  gives: [],
  addresses: [],
  domains: {},
};

/** What a client is told to do. */
export interface TurnCue {
  readonly action: string;
  /** The name of the only operation of the action to perform. */
  readonly only?: string | undefined;
  /** What it uses instead of choosing. */
  readonly given?: VariableValues;
  /** The combinations that it does not choose if it can help it. */
  readonly avoided?: readonly VariableValues[] | undefined;
}

/** An operation that a client is about to perform. */
export interface NextOperation {
  readonly f: string;
  /** Identifies it in the log of accesses. */
  readonly id?: string;
  readonly isRead: boolean;
  readonly isBackground?: boolean | undefined;
  readonly variables: VariableValues;
  /** Its other variables, which have a new value in each operation. */
  readonly fresh?: VariableValues;
}

/** Decides when an operation is performed, and what interrupts it. */
export type Gate = (
  operation: NextOperation,
  perform: () => Promise<Reply | undefined>,
) => Promise<Reply | undefined>;

export interface Turn {
  readonly cue: TurnCue;
  /** Each operation of the turn must go through it. */
  readonly gate: Gate;
  /** @param variables what the client has captured */
  end(variables?: VariableValues): void;
}
