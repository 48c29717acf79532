/** The guarantees that a key-value store may give, from the weakest to the strongest, and the check that tries all of them. */
import { duration } from '../../protocols/options.ts';
import type { Check } from '../../sim/engine/index.ts';
import { fitsStores } from './consistency.ts';
import { missesOption } from './misses.ts';

/** A guarantee, which a check of the same name judges. */
export interface Rung {
  readonly check: string;
  /** What it promises, in a few words. */
  readonly promise: string;
  /** Set if it only has to hold once the copies have had the time of the option `settle`. */
  readonly isEventual?: true;
}

const ladder: readonly Rung[] = [
  { check: 'convergence', promise: 'all copies agree in the end', isEventual: true },
  { check: 'writes-kept', promise: 'no acknowledged write is lost', isEventual: true },
  { check: 'read-your-writes', promise: 'a client reads its own writes' },
  { check: 'monotonic-reads', promise: 'a client never reads an older value again' },
  { check: 'monotonic-writes', promise: "a client's writes are seen in order" },
  { check: 'writes-follow-reads', promise: 'a write follows what its client had read' },
  { check: 'causal', promise: 'whoever sees an effect sees its causes' },
  { check: 'sequential', promise: 'all clients see one order of operations' },
  { check: 'bounded-staleness', promise: 'a read shows every acknowledged write' },
  { check: 'linearizable', promise: 'the store behaves like a single copy' },
];

const settleMsDefault = 10_000;

/** A cache may drop any value, so it cannot be asked to keep its writes. */
export const ladderOf = (isCache: boolean): readonly Rung[] =>
  ladder.filter(({ check }) => !isCache || check !== 'writes-kept');

const optionsOf = ({ isEventual }: Pick<Rung, 'isEventual'>, isCache: boolean, settleMs: number) => ({
  ...(isEventual && { settle: `${settleMs / 1000}s` }),
  ...(isCache && { misses: true }),
});

export const unknownGuarantee: Check = {
  name: 'unknown-guarantee',
  about:
    'Nobody has said what the store guarantees. Every guarantee from convergence to linearizability is judged, but none fails the sweep, which is inconclusive.',
  kind: 'history',
  options: {
    misses: missesOption,
    settle: duration(settleMsDefault, 'How long the copies may take to agree once the faults are over.'),
  },
  fits: fitsStores,
  tries: ({ misses, settle }) =>
    ladderOf(misses === true).map((rung) => ({
      name: rung.check,
      options: optionsOf(rung, misses === true, Number(settle)),
    })),
  hasSubject: () => false,
  judge: () => ({ verdict: 'passed' }),
};

/** The value of `checks` that demands a rung, or else says that the guarantee is unknown. */
export function checksFor(rung: Rung | undefined, isCache: boolean): string {
  const options = Object.entries(optionsOf(rung ?? {}, isCache, settleMsDefault));
  const written =
    options.length === 0 ? '' : `: { ${options.map((option) => option.join(': ')).join(', ')} }`;
  return `[${rung?.check ?? unknownGuarantee.name}${written}, progress]`;
}
