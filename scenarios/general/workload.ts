/** What the built-in workloads have in common. */

import type { Host } from '../../protocols/host.ts';
import { duration, integer, type OptionsOf, type OptionTable } from '../../protocols/options.ts';
import type {
  FinalReads,
  Invocation,
  Reply,
  Session,
  Workload,
  WorkloadContext,
} from '../../sim/engine/index.ts';
import { think } from '../../sim/engine/scenario/catalogue/think.ts';
import type { Ledger } from './promises.ts';

/** Performs and records one operation. Resolves with undefined unless it was ok. */
type Perform = (invocation: Invocation) => Promise<Reply | undefined>;

/** The context of one client. */
type ClientContext<Client, Table extends OptionTable> = Omit<
  WorkloadContext<Client>,
  'options' | 'isRecovering'
> & {
  readonly options: OptionsOf<Table>;
  readonly host: Host<never>;
  readonly client: Client;
  readonly operate: Session['operate'];
  /** Waits for a random time, so that the clients together reach the rate of the scenario. */
  think(): Promise<void>;
  /** Whether the faults are over. */
  isRecovering(): boolean;
  anyKey(): string;
  /** Draws a name with a probability proportional to its weight, or the last one if all weights are 0. */
  choose<Name extends string>(weights: Readonly<Record<Name, number>>): Name;
};

interface Definition<Client, Table extends OptionTable, Name extends string>
  extends Pick<
    Workload<Client>,
    | 'name'
    | 'about'
    | 'needs'
    | 'calls'
    | 'uses'
    | 'model'
    | 'checks'
    | 'checkOptions'
    | 'isTimed'
    | 'mayBlockItself'
    | 'preserving'
    | 'inBulk'
  > {
  readonly options: Table;
  readonly operations: readonly Name[];
  /** For the check `promises-kept`. */
  readonly ledger?: Ledger;
  /** How a client performs each operation, whether `run` or a script asks for it. */
  handlers(context: ClientContext<Client, Table>): Record<NoInfer<Name>, Perform>;
  /** What a client does unless the scenario has a script. */
  run(perform: Perform, context: ClientContext<Client, Table>): Promise<void>;
  /** Reads back what clients were promised, at the end of a run. Only workloads that store nothing omit it. */
  readBack?(reads: FinalReads, context: ClientContext<Client, Table>): Promise<unknown>;
  /** `run` gets a connection of its own, which is opened before that of the handlers. */
  readonly connectsTwice?: boolean;
}

/** A workload in which each client has one session. */
export function createWorkload<Client, const Table extends OptionTable, Name extends string>({
  handlers,
  run,
  readBack,
  connectsTwice = false,
  ...info
}: Definition<Client, Table, Name>) {
  const start = (shared: WorkloadContext<Client>, host: Host<never>) => {
    // Also in a script, or its connection would make other random choices than that of the run which it repeats.
    const secondConnection = connectsTwice && { client: shared.connect(host) };
    const context: ClientContext<Client, Table> = {
      host,
      ...shared,
      options: shared.options as OptionsOf<Table>,
      client: shared.connect(host),
      operate: shared.session(host).operate,
      think: () => think({ thinkUs: shared.thinkUs * concurrencyOf(shared) }, host),
      isRecovering: () => shared.isRecovering === true,
      anyKey: () => shared.keys[host.random.below(shared.keys.length, 'key')]!,
      choose: (weights) => choose(weights, host),
    };
    const byName = new Map(Object.entries<Perform>(handlers(context)));
    const perform: Perform = (invocation) => {
      const handler = byName.get(invocation.f);
      if (handler !== undefined) return handler(invocation);
      throw new TypeError(`workload "${info.name}" has ${info.operations.join(', ')}, not "${invocation.f}"`);
    };
    if (readBack) shared.offerReader?.(host, { perform, readBack: (reads) => readBack(reads, context) });
    return { context: secondConnection ? { ...context, ...secondConnection } : context, perform };
  };
  return {
    ...info,
    performer: (shared, host) => start(shared, host).perform,
    program: (shared) => async (host: Host<never>) => {
      const { context, perform } = start(shared, host);
      await Promise.all(Array.from({ length: concurrencyOf(shared) }, () => run(perform, context)));
    },
  } satisfies Workload<Client>;
}

/** The option of workloads whose `run` may go on several times at once, with one client library. */
export const concurrency = integer(1, 'How many calls each client may have in flight.');

const concurrencyOf = ({ options }: Pick<WorkloadContext, 'options'>): number =>
  Number(options.concurrency ?? 1);

function choose<Name extends string>(weights: Readonly<Record<Name, number>>, { random }: Host<never>): Name {
  const names = Object.keys(weights) as Name[];
  const total = names.reduce((sum, name) => sum + weights[name], 0);
  let drawn = random.below(Math.max(1, total), 'operation');
  for (const name of names) {
    if (drawn < weights[name]) return name;
    drawn -= weights[name];
  }
  return names.at(-1)!;
}

/** A `run` for clients that perform one operation after each pause, until `stopAfter` if the workload has that option. */
export const repeatedly =
  <Context extends ClientContext<unknown, Record<never, never>>>(next: (context: Context) => Invocation) =>
  async (perform: Perform, context: Context): Promise<void> => {
    const { stopAfter = Number.POSITIVE_INFINITY }: { readonly stopAfter?: number } = context.options;
    while (context.elapsedMs() < stopAfter) {
      await context.think();
      await perform(next(context));
    }
  };

/** A `readBack` that calls these functions for each key that an operation has named. */
export const readingKeys =
  (...functions: readonly string[]) =>
  async ({ history, ask }: FinalReads): Promise<void> => {
    for (const key of new Set(history.flatMap(({ key }) => key ?? []))) {
      for (const f of functions) await ask({ f, key });
    }
  };

/** A `readBack` that performs one operation. */
export const asking =
  (f: string) =>
  ({ ask }: FinalReads): Promise<unknown> =>
    ask({ f });

/** The names whose weights are not 0, or whose flags are set. */
export const inUse = (weights: Readonly<Record<string, unknown>>): string[] =>
  Object.keys(weights).filter((name) => weights[name]);

/** The reply to an operation that returns no value. */
export const nothing = (): Reply => ({});

export const weight = (value: number, of: string, varies: readonly number[] = []) =>
  integer(value, `Weight of ${of} among the operations.`, { min: 0, varies });

export const percentage = (value: number, of: string, varies: readonly number[] = []) =>
  integer(value, `Percentage of ${of}`, { min: 0, max: 100, varies });

/** An option for a time in the run, from which on clients behave as `about` says. */
export const deadline = (ms: number, about: string) => duration(ms, about, { min: 0 });

export const writesUntil = deadline(
  0,
  'After this time there are no writes, so that the copies can converge. With 0, writes never stop.',
);
