/**
 * Finds the tables into which a service writes a sample of its requests, chosen by the clock, by chance or by their duration. No two runs
 * need agree on them. The evidence is that the same read sometimes adds a row and sometimes does not, that no request looks at the table,
 * and that no write is seen to add a row of its own beside a sampled one.
 */

import { addTo, getOrCreate } from '../../../sim/check/collections.ts';
import type { Access } from '../../../sim/engine/world/programs/accesses.ts';
import { changedBy, isSql } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { Call, Observed } from '../observation.ts';
import { behaviourOf, hasSucceeded, statusOf } from '../observation.ts';

export class SampledLogs {
  /** For each read and status: the tables to which each of its calls has added rows. */
  readonly #additions = new Map<string, string[][]>();
  /** For each table, and each write with its behaviour: the different numbers of insertions that it has made there. */
  readonly #insertions = new Map<string, Map<string, Set<number>>>();
  readonly #added = new Set<string>();
  readonly #used = new Set<string>();

  note({ earlier, calls, probes, background }: Observed): void {
    const all = [...calls.flatMap((call) => call ?? []), ...probes];
    // A worker that reads the table makes it a queue.
    for (const readWriteSet of [background, ...[...earlier, ...all].map((call) => call.readWriteSet)])
      for (const access of readWriteSet)
        if (!isAddition(access))
          for (const place of [...access.reads, ...access.writes]) this.#used.add(place);
    for (const table of all.flatMap(additionsOf)) this.#added.add(table);
    for (const call of all.filter((each) => each.isRead && hasSucceeded(each)))
      addTo(this.#additions, `${call.operation.f} ${statusOf(call)}`, additionsOf(call));
    for (const call of all.filter(({ isRead, wasRepeated }) => !isRead && !wasRepeated))
      for (const table of this.candidates) this.#countInsertions(call, table);
  }

  #countInsertions(call: Call, table: string): void {
    const count = call.readWriteSet.filter(({ writes }) => writes.includes(table)).length;
    const byWrite = getOrCreate(this.#insertions, table, () => new Map<string, Set<number>>());
    getOrCreate(byWrite, behaviourBeside([table], call), () => new Set()).add(count);
  }

  /** Whether some write always adds rows to a table, but not always equally many. The table then holds real data besides any samples. */
  #isShared(table: string): boolean {
    return [...(this.#insertions.get(table)?.values() ?? [])].some(
      (counts) => counts.size > 1 && !counts.has(0),
    );
  }

  /** Whether anything has done more with a place than add rows to it. */
  isUsed(place: string): boolean {
    return this.#used.has(place);
  }

  /** The tables that may yet turn out to be sampled logs, since requests have only added to them. */
  get candidates(): string[] {
    return [...this.#added].filter((table) => !this.#used.has(table));
  }

  /** The sampled logs that are known so far, as entries for `ignore`. */
  get tables(): string[] {
    const sporadic = [...this.#additions.values()].flatMap(sporadicIn);
    return [...new Set(sporadic)].filter((table) => !this.#used.has(table) && !this.#isShared(table));
  }
}

/**
 * The tables to which a request has added rows in only one of two runs, although it has got the same status in both. A table to which
 * some request adds whenever it behaves in a certain way holds more than a sample.
 */
export function sampledBetween(first: Observed, second: Observed): string[] {
  const pairs = first.calls.flatMap((call, at) => {
    const other = second.calls[at];
    return call && other && statusOf(call) === statusOf(other) ? [[call, other]] : [];
  });
  const sporadic = pairs.flatMap((pair) => sporadicIn(pair.map(additionsOf)));
  const alike = [...Map.groupBy(pairs.flat(), (call) => behaviourBeside(sporadic, call)).values()];
  const isRegular = (table: string) =>
    alike.some((calls) => calls.length > 1 && calls.every((call) => additionsOf(call).includes(table)));
  return sporadic.filter((table) => !isRegular(table));
}

/** The name of a call's request, and what the call has done apart from writing to some tables. */
function behaviourBeside(tables: readonly string[], call: Call): string {
  const readWriteSet = call.readWriteSet.filter(
    ({ writes }) => !writes.some((place) => tables.includes(place)),
  );
  return `${call.operation.f} ${behaviourOf({ ...call, readWriteSet, ignore: [] })}`;
}

/** The tables that some of these lists have, and others lack. */
const sporadicIn = (lists: readonly string[][]): string[] =>
  [...new Set(lists.flat())].filter((table) => lists.some((tables) => !tables.includes(table)));

const additionsOf = ({ readWriteSet }: Call): string[] => changedBy(readWriteSet.filter(isAddition));

const isAddition = (access: Access): boolean =>
  isSql(access) && access.syntax?.command === 'insert' && access.reads.length === 0;
