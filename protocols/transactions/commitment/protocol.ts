import { withReplaced } from '../../building-blocks/replaced-rules.ts';
import type { Clients } from '../../clients.ts';
import type { Guarantees } from '../../guarantees.ts';
import type { Host } from '../../host.ts';
import type { OptionsOf, OptionTable } from '../../options.ts';
import type { Protocol } from '../../protocol.ts';
import type { StatefulRole } from '../role.ts';
import { coordinatorPrefix, transactionClient } from './client.ts';
import { coordinator } from './coordinator.ts';
import type { CommitWire } from './messages.ts';
import { type CommitOptions, commitOptions } from './options.ts';
import { participant } from './participant.ts';
import { paperRules, type Rules } from './rules.ts';
import type { ParticipantState } from './state.ts';

/** Defines a group of participants of the same kind. */
export type ParticipantRole<Options> = StatefulRole<Options, ParticipantState>;

/** Defines a protocol that executes transactions across your own participants. */
export interface TransactionsDefinition<
  Table extends OptionTable = OptionTable,
  Name extends string = string,
  Kinds extends Clients = Clients,
> {
  readonly name: string;
  readonly about: string;
  /** See `Protocol.guarantees`. */
  readonly guarantees?: Guarantees;
  /** The participant roles, by name. The names `coordinator` and `t` are reserved. */
  readonly participants: Readonly<Record<Name, ParticipantRole<OptionsOf<Table> & CommitOptions>>>;
  /** Options to add to the commit protocol's own options. */
  readonly options?: Table;
  /** Client libraries to provide in addition to `transactionClients`. */
  readonly clients?: Kinds;
}

/** @param guarantee what the commit protocol guarantees, and the source */
export function createTransactions<Table extends OptionTable, Name extends string, Kinds extends Clients>(
  {
    name,
    about,
    guarantees = {},
    participants,
    options,
    clients,
  }: TransactionsDefinition<Table, Name, Kinds>,
  guarantee: string,
  replaced: Partial<Rules>,
) {
  const rules = withReplaced(paperRules, replaced);
  type Options = OptionsOf<Table> & CommitOptions;
  const roleOf = ([role, { prefix = role, count = 1, state }]: [string, ParticipantRole<Options>]) => {
    const program = (values: Options) => (host: Host<CommitWire>) =>
      participant(host, state(values, host.id), values, rules);
    return [role, { prefix, count, program }] as const;
  };
  const entries = Object.entries(participants) as [Name, ParticipantRole<Options>][];
  return {
    name,
    about,
    guarantee,
    guarantees,
    options: { ...commitOptions, ...(options as Table) },
    roles: {
      coordinator: {
        prefix: coordinatorPrefix,
        count: 1,
        program: (values: CommitOptions) => (host: Host<CommitWire>) => coordinator(host, values, rules),
      },
      ...(Object.fromEntries(entries.map(roleOf)) as Record<Name, ReturnType<typeof roleOf>[1]>),
    },
    clients: { ...(clients as Kinds), transactions: transactionClient },
  } satisfies Protocol;
}
