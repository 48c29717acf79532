/** What the built-in workloads have in common. */

import { duration, integer, type OptionTable } from '../../protocols/options.ts';
import type { Ask, ClientCommand, FinalOperations, GeneratorContext, Reply } from '../../sim/engine/index.ts';
import { keysIn } from '../../sim/engine/scenario/catalogue/workload.ts';

/** The option of workloads whose `generate` may go on several times at once, with one client library. */
export const concurrency = integer(1, 'How many calls each client may have in flight.');

/** A `generate` for clients that perform one operation after each pause, until `stopAfter` if the workload has that option. */
export const repeatedly =
  <Table extends OptionTable, Name extends string, View>(
    next: (context: GeneratorContext<Table, View>) => ClientCommand<NoInfer<Name>>,
  ) =>
  async (ask: Ask<Name>, context: GeneratorContext<Table, View>): Promise<void> => {
    const { stopAfter = Number.POSITIVE_INFINITY } = context.options as { readonly stopAfter?: number };
    while (context.elapsedMs() < stopAfter) {
      await context.think();
      await ask(next(context));
    }
  };

/** A `readBack` that calls these functions for each key that an operation has named. */
export const readingKeys =
  <Name extends string>(...functions: readonly NoInfer<Name>[]) =>
  async ({ history, ask }: FinalOperations<Name>): Promise<void> => {
    for (const key of keysIn(history)) {
      for (const f of functions) await ask({ f, key });
    }
  };

/** A `readBack` or `probe` that performs one operation. */
export const asking =
  <Name extends string>(f: NoInfer<Name>) =>
  ({ ask }: FinalOperations<Name>): Promise<unknown> =>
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
