/** How one kind of fault is written in scenario files, together with its documentation. */
import type { z } from 'zod';
import type { HostId } from '../../../../protocols/host.ts';
import { listed } from '../../../check/names/nearest.ts';
import { isMap } from '../../../check/plain.ts';
import type { Fault, FaultKind, FaultOf, Targets } from '../../world/spec.ts';
import { type Context, report } from '../notation/issues.ts';
import type { SourceData } from '../notation/source.ts';
import type { Path } from '../problem.ts';

export interface FaultNotation<K extends FaultKind = FaultKind, W = unknown> {
  readonly kind: K;
  /** A noun phrase: which things break. */
  readonly about: string;
  /** Markdown: what happens, and how it ends. */
  readonly text: string;
  /** Entries of `faults:`, for a scenario with servers n1 to n3, two spare servers and clients. */
  readonly examples: readonly string[];
  readonly schema: z.ZodType<FaultOf<K>, W>;
  /** The inverse of `schema`. */
  write(fault: FaultOf<K>): NoInfer<W>;
  /** The machines that the fault names, with their places. Default: those of `targets`. */
  mentions?(fault: FaultOf<K>, path: Path): Mention[];
}

/** Infers the types of a notation. */
export const notation = <K extends FaultKind, W>(definition: FaultNotation<K, W>): FaultNotation<K, W> =>
  definition;

/** A place where a scenario names a machine, or a target such as `leader`. */
export type Mention = { readonly path: Path } & ({ readonly host: HostId } | { readonly target: string });

export const among = (targets: Targets, path: Path): Mention[] =>
  typeof targets === 'string'
    ? [{ target: targets, path }]
    : targets.map((host, index) => ({ host, path: [...path, index] }));

/** @param written the fault as in the file: some kinds have a short form that consists of the targets alone */
export function mentionsOf(
  of: FaultNotation,
  fault: Fault,
  path: Path,
  written: SourceData | undefined,
): Mention[] {
  if (of.mentions !== undefined) return of.mentions(fault, path);
  if (!('targets' in fault)) return [];
  const receivers = among((fault.kind === 'kill' && fault.unsentTo) || [], [...path, 'unsentTo']);
  return [...among(fault.targets, isMap(written) ? [...path, 'targets'] : path), ...receivers];
}

/** Tells editors that a map has exactly one of these keys. */
export const oneOf = (keys: readonly string[]) =>
  keys.map((key) => ({ type: 'object', properties: { [key]: {} }, required: [key] }));

/** The one of these keys that `value` has. Reports a problem and returns undefined if it has none or several. */
export function exactlyOne<K extends string>(
  value: { readonly [key in K]?: unknown },
  keys: readonly K[],
  noun: string,
  context: Context,
): K | undefined {
  const present = keys.filter((key) => value[key] !== undefined);
  if (present.length === 0) {
    const hint = `add one of ${listed(keys, 'or')}`;
    report(context, { code: 'missing', message: `the ${noun} is missing`, hint });
  } else if (present.length > 1) {
    const message = `${listed(present)} cannot be combined`;
    report(context, { code: 'conflict', message, hint: 'write a separate entry for each' }, [present[1]!]);
  }
  return present.length === 1 ? present[0] : undefined;
}

type WrittenTargets = Exclude<Targets, readonly string[]> | string[];

export const writeTargets = (targets: Targets): WrittenTargets =>
  typeof targets === 'string' ? targets : [...targets];
