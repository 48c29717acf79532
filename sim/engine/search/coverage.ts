/** What runs have exercised: operations, faults, and lines of the user's modules. */

import type { HostId } from '../../../protocols/host.ts';
import type { RunRecord } from '../run/outcome.ts';
import type { FaultKind } from '../world/spec.ts';

export interface Coverage {
  readonly operations: readonly OperationCoverage[];
  readonly faults: readonly FaultCoverage[];
  /** The modules of a user's protocol. Built-in protocols have none. */
  readonly files: readonly FileCoverage[];
}

/** How often the operations of one function ended with each outcome. */
interface OperationCoverage {
  readonly f: string;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
}

/** How often one kind of fault hit one machine. */
interface FaultCoverage {
  readonly kind: FaultKind;
  readonly host: HostId;
  readonly hits: number;
  /** Hits by faults that changed nothing. */
  readonly idle: number;
}

/** Line numbers, from 1, in ascending order. */
export interface FileCoverage {
  /** The path, relative to the working directory if the file is in it. */
  readonly file: string;
  /** Lines with code. */
  readonly lines: readonly number[];
  /** Lines that were executed while the module was loaded, or in runs without faults. */
  readonly faultFree: readonly number[];
  /** Lines that were executed in the same runs with faults. */
  readonly faults: readonly number[];
}

/** The operations and faults of one run. */
export function exercisedIn({ history, hits }: Pick<RunRecord, 'history' | 'hits'>): Coverage {
  return combinedCoverage([
    {
      operations: history.map(({ f, type }) => ({ f, ok: 0, fail: 0, info: 0, [type]: 1 })),
      faults: hits.flatMap(({ kind, hosts, hadEffect }) =>
        hosts.map((host) => ({ kind, host, hits: 1, idle: hadEffect ? 0 : 1 })),
      ),
      files: [],
    },
  ]);
}

export function combinedCoverage(all: readonly Coverage[]): Coverage {
  /** Groups in the order of their keys. */
  const grouped = <T>(of: (coverage: Coverage) => readonly T[], keyOf: (item: T) => string): T[][] => {
    const groups = Map.groupBy(all.flatMap(of), keyOf);
    return [...groups.keys()].sort().map((key) => groups.get(key)!);
  };
  const operations = grouped(
    (coverage) => coverage.operations,
    ({ f }) => f,
  );
  const faults = grouped(
    (coverage) => coverage.faults,
    ({ kind, host }) => `${kind} ${host}`,
  );
  const files = grouped(
    (coverage) => coverage.files,
    ({ file }) => file,
  );
  return {
    operations: operations.map((same) => ({
      f: same[0]!.f,
      ok: sum(same, ({ ok }) => ok),
      fail: sum(same, ({ fail }) => fail),
      info: sum(same, ({ info }) => info),
    })),
    faults: faults.map((same) => ({
      kind: same[0]!.kind,
      host: same[0]!.host,
      hits: sum(same, ({ hits }) => hits),
      idle: sum(same, ({ idle }) => idle),
    })),
    files: files.map((same) => ({
      file: same[0]!.file,
      lines: union(same.map(({ lines }) => lines)),
      faultFree: union(same.map(({ faultFree }) => faultFree)),
      faults: union(same.map((entry) => entry.faults)),
    })),
  };
}

const sum = <T>(items: readonly T[], of: (item: T) => number): number =>
  items.reduce((total, item) => total + of(item), 0);

const union = (lists: readonly (readonly number[])[]): number[] =>
  [...new Set(lists.flat())].sort((left, right) => left - right);
