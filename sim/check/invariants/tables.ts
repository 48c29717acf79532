/** Tables that machines expose: numbers by name, such as fencing tokens by resource, and entries with versions. */

import { show, showUs } from '../plain.ts';
import { shownByStates } from '../verdict.ts';
import { alwaysOver, changes, hasAny, type Invariant, perMachine, type Revision } from './invariant.ts';
import type { Selector } from './selector.ts';

/** How to read numbers by name from exposed states. */
export interface NumberTable {
  /** What each number is: `fencing token`. */
  readonly noun: string;
  /** What the names are. */
  readonly of: 'keys' | 'hosts';
  /** Whether the numbers survive a restart. */
  readonly restarts: 'may take it back' | 'keep it';
  readonly numbers: Selector<Iterable<readonly [name: string, value: number]>>;
  /** When this changes, the machine has started afresh for that name, and the number may be lower than before. */
  generation?(state: unknown, name: string): unknown;
  /** How messages write a number. Default: in digits. */
  inWords?(value: number): string;
  readonly revision?: Revision;
}

/**
 * No number in a machine's table decreases. For the last token that a resource accepted, this is fencing (Kleppmann,
 * *How to do distributed locking*, 2016); for the incarnations of members, it is SWIM's order of suspicion (Das,
 * Gupta & Motivala, DSN 2002, §4.2). A name that disappears and returns keeps its number.
 */
export function tableNeverGoesBack(name: string, about: string, table: NumberTable): Invariant {
  const { noun, inWords = String } = table;
  const reads = (state: unknown) => hasAny(table.numbers(state));
  return alwaysOver(name, about, reads, () => {
    const memoryOf = perMachine(() => ({
      incarnation: -1,
      last: new Map<string, { value: number; sinceUs: number; generation: unknown }>(),
    }));
    const hasChanged = changes(table.revision);
    return (observation) => {
      const { host, incarnation, state, atUs } = observation;
      if (state === undefined || !hasChanged(observation)) return undefined;
      const numbers = table.numbers(state);
      if (numbers === undefined) return undefined;
      const memory = memoryOf(host);
      if (memory.incarnation !== incarnation && table.restarts === 'may take it back') memory.last.clear();
      memory.incarnation = incarnation;
      for (const [of, value] of numbers) {
        const before = memory.last.get(of);
        if (before?.value === value) continue;
        const generation = table.generation?.(state, of);
        memory.last.set(of, { value, sinceUs: atUs, generation });
        if (before === undefined || before.value < value || before.generation !== generation) continue;
        const message =
          `the ${noun} of ${show(of)} on ${host} went back from ${inWords(before.value)}, reached at ` +
          `${showUs(before.sinceUs)}, to ${inWords(value)} at ${showUs(atUs)}`;
        const states = [
          { host, sinceUs: before.sinceUs, shows: { of, [noun]: before.value } },
          { host, sinceUs: atUs, shows: { of, [noun]: value } },
        ];
        return { message, ...shownByStates(states, table.of === 'keys' ? { key: of } : { hosts: [of] }) };
      }
      return undefined;
    };
  });
}

/** An entry as a machine exposes it. */
export interface TableEntry {
  readonly key: string;
  /** Grows with every change of the entry, deletion included. Strings grow as JavaScript compares them. */
  readonly version: number | string;
  /** How messages and logs write the version. Default: as it is. */
  readonly inWords?: string;
  readonly isDeleted: boolean;
}

/**
 * An entry that a machine has exposed as deleted never reappears there, except in a newer version: not even after the
 * machine has dropped the tombstone or restarted.
 */
export function deletedStaysDeleted(
  name: string,
  about: string,
  entries: Selector<Iterable<TableEntry>>,
  revision?: Revision,
): Invariant {
  const reads = (state: unknown) => hasAny(entries(state));
  return alwaysOver(name, about, reads, () => {
    const deletionsOf = perMachine(() => new Map<string, TableEntry & { readonly sinceUs: number }>());
    const hasChanged = changes(revision);
    return (observation) => {
      const { host, state, atUs } = observation;
      if (state === undefined || !hasChanged(observation)) return undefined;
      const deletions = deletionsOf(host);
      for (const entry of entries(state) ?? []) {
        const { key, version, isDeleted } = entry;
        const deletion = deletions.get(key);
        if (deletion === undefined || deletion.version < version) {
          if (isDeleted) deletions.set(key, { ...entry, sinceUs: atUs });
          continue;
        }
        if (isDeleted) continue;
        const message =
          `${host} has ${show(key)} again at ${showUs(atUs)}, in version ${versionText(entry)}, although it ` +
          `was deleted there in version ${versionText(deletion)} at ${showUs(deletion.sinceUs)}`;
        const states = [
          { host, sinceUs: deletion.sinceUs, shows: { version: versionText(deletion), isDeleted: true } },
          { host, sinceUs: atUs, shows: { version: versionText(entry), isDeleted } },
        ];
        const ids = [versionText(deletion), versionText(entry)];
        return { message, ...shownByStates(states, { key, ids }) };
      }
      return undefined;
    };
  });
}

const versionText = ({ version, inWords = String(version) }: TableEntry): string => inWords;
