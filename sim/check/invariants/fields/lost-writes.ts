/**
 * Acknowledged writes that copies lack although they agree. Nobody says where a system keeps what clients write, so that is taken from
 * where their values have shown up. Nor is it known how conflicts are resolved, so a write is only lost if no other one can have won.
 */
import type { History, Operation } from '../../history.ts';
import { canonical, isMap, isObject, same, show } from '../../plain.ts';
import { type AgreedField, isPresent, namesKey } from './copies.ts';
import type { Sighting } from './field.ts';

export interface LostWrite {
  readonly write: Operation;
  /** An `ignored` write has never replaced an older value. A rule for conflicts may intend that, as when the first writer wins. */
  readonly fate: 'lost' | 'ignored';
  /** What all copies have instead, such as `board.a is missing`. */
  readonly instead: string;
  /** Where the value first showed up, and the change that replaced it there, as far as they were seen. */
  readonly sightings: readonly Sighting[];
}

const reads = ['get', 'read'];
const assignments = ['put', 'write'];
const additions = ['add', 'append', 'broadcast'];

/** The first lost write, or else the first ignored one. A key is left out if another kind of operation, such as a delete, may have changed it. */
export function lostWriteIn(fields: readonly AgreedField[], history: History): LostWrite | undefined {
  const updates = history.filter(({ f, type }) => type !== 'fail' && !reads.includes(f));
  if (updates.some(({ f, key }) => key === undefined && ![...assignments, ...additions].includes(f)))
    return undefined;
  const keys = [...Map.groupBy(updates, (update) => update.key)].flatMap(([key, writes]) => {
    const areAll = (kinds: readonly string[]) =>
      writes.every(({ f, value }) => kinds.includes(f) && isPresent(value));
    const judge = areAll(assignments) ? lostAssignment : areAll(additions) ? lostAddition : undefined;
    if (judge === undefined) return [];
    const named = fields
      .flatMap((field) => placesOf(key, field))
      .filter(({ changes }) => changes.some(({ value }) => isPresent(value)));
    const shown = named.filter(({ changes }) => changes.some(({ value }) => carriesAny(value, writes)));
    return { key, writes, judge, shown, isUnseen: named.length === 0 };
  });
  // A key that has never shown up belongs where another one is kept.
  const [example] = keys.flatMap(({ key, writes, shown }) =>
    shown.flatMap((place) =>
      key !== undefined && keepsOtherKeys(place, key) && carriesAny(place.agreed, writes)
        ? { key, place }
        : [],
    ),
  );
  const losses = keys.flatMap(({ key, writes, judge, shown, isUnseen }) => {
    const places =
      isUnseen && example && key !== undefined ? [emptyPlace(key, example.place, example.key)] : shown;
    // A value may pass through several places, such as a queue and a table, and only has to stay in one.
    const gone = writes.filter((write) => !places.some(({ agreed }) => carries(agreed, write)));
    const found = places.map((place) =>
      judge(
        place,
        writes,
        gone.filter((write) => mustHaveSpread(write, place)),
      ),
    );
    return found.includes(undefined) ? [] : (found[0] ?? []);
  });
  return losses.find(({ fate }) => fate === 'lost') ?? losses[0];
}

/** False if the scenario has asked for this very key, as in `board.a`, so that other keys would not be seen. */
const keepsOtherKeys = ({ field }: Place, key: string): boolean => !namesKey(field.copies.field.text, key);

const emptyPlace = (key: string, { field, subject }: Place, otherKey: string): Place => ({
  field,
  subject: `.${subject}.`.replace(`.${otherKey}.`, () => `.${key}.`).slice(1, -1),
  changes: [],
  agreed: undefined,
});

/** Where copies may keep a key. */
interface Place {
  readonly field: AgreedField;
  readonly subject: string;
  readonly changes: readonly Sighting[];
  readonly agreed: unknown;
}

/** The subjects that name a key, and its entries in those that are whole maps. For no key: all subjects. */
function placesOf(key: string | undefined, field: AgreedField): Place[] {
  return [...field.copies.changes].flatMap(([subject, changes]) => {
    const agreed = field.values.get(subject)?.value;
    if (key === undefined || namesKey(subject, key)) return { field, subject, changes, agreed };
    if (field.copies.field.steps.includes('*')) return [];
    const entryOf = (map: unknown) => (isMap(map) ? map[key] : undefined);
    const path = `${subject}.${key}`;
    const ofEntry = changes.map((change) => ({ ...change, path, value: entryOf(change.value) }));
    return { field, subject: path, changes: ofEntry, agreed: entryOf(agreed) };
  });
}

/** Whether a value is the one that was written, or has it inside, as in `{ value: 7, author: 'n1' }`. */
export const carries = (value: unknown, write: Operation): boolean =>
  same(value, write.value) || (isObject(value) && Object.values(value).some((part) => carries(part, write)));

const carriesAny = (value: unknown, writes: readonly Operation[]): boolean =>
  writes.some((write) => carries(value, write));

/**
 * The key is back at its initial state, or at a value that every copy had held before a later write began.
 * @param candidates the writes that the copies lack
 */
function lostAssignment(
  place: Place,
  writes: readonly Operation[],
  candidates: readonly Operation[],
): LostWrite | undefined {
  const { field, subject, changes, agreed } = place;
  const initials = changes.filter(({ sinceUs }) => sinceUs < (writes[0]!.callUs ?? 0));
  const isInitial = (value: unknown) =>
    !isPresent(value) || initials.some((initial) => same(initial.value, value));
  // A place that also holds other values, such as a counter, has only shown a written one by chance.
  if (!changes.every(({ value }) => isInitial(value) || carriesAny(value, writes))) return undefined;
  if (!carriesAny(agreed, writes))
    return lossOf(
      candidates.at(-1),
      place,
      `${subject} is ${isPresent(agreed) ? `back at its initial value ${show(agreed)}` : 'missing'}`,
    );
  const winners = writes.filter((write) => carries(agreed, write));
  // A write without an answer may take effect again at any time.
  if (winners.length !== 1 || winners[0]!.type !== 'ok') return undefined;
  const firstHeldUs = (host: string) =>
    changes.find((change) => change.host === host && same(change.value, agreed))?.sinceUs ?? Infinity;
  const spreadUs = Math.max(winners[0]!.returnUs ?? Infinity, ...field.hosts.map(firstHeldUs));
  const later = candidates.filter(({ callUs = 0 }) => callUs > spreadUs);
  const undone = later.findLast((write) => showing(write, place).length > 0);
  if (undone !== undefined)
    return lossOf(undone, place, `${subject} is back at the earlier value ${show(agreed)}`);
  const ignored = lossOf(later.at(-1), place, `${subject} still has the earlier value ${show(agreed)}`);
  return ignored && { ...ignored, fate: 'ignored' };
}

/** A list or a set that has never held anything but added elements lacks one of them. */
function lostAddition(
  place: Place,
  writes: readonly Operation[],
  [lacking]: readonly Operation[],
): LostWrite | undefined {
  const { subject, changes } = place;
  if (lacking === undefined) return undefined;
  const added = new Set(writes.map(({ value }) => canonical(value)));
  const isCollection = changes.every(
    ({ value }) =>
      !isPresent(value) || (Array.isArray(value) && value.every((part) => added.has(canonical(part)))),
  );
  return isCollection ? lossOf(lacking, place, `${subject} lacks ${show(lacking.value)}`) : undefined;
}

const showing = (write: Operation, { changes }: Place): Sighting[] =>
  changes.filter(({ value, sinceUs }) => sinceUs >= (write.callUs ?? 0) && carries(value, write));

/** Whether a write was acknowledged, and cannot just be waiting on a machine that is still down or cut off. */
function mustHaveSpread(write: Operation, place: Place): boolean {
  const { hosts, copies } = place.field;
  if (write.type !== 'ok' || (write.answer?.kind ?? 'success') !== 'success') return false;
  if (copies.holders.size === hosts.length) return true;
  const sightings = showing(write, place);
  return sightings.length > 0 && sightings.every(({ host }) => hosts.includes(host));
}

function lossOf(write: Operation | undefined, place: Place, instead: string): LostWrite | undefined {
  if (write === undefined) return undefined;
  const [first] = showing(write, place);
  const later = first ? place.changes.slice(place.changes.indexOf(first)) : [];
  const replacement = later.find(({ host, value }) => host === first?.host && !carries(value, write));
  return {
    write,
    fate: 'lost',
    instead,
    sightings: [first, replacement].filter((sighting) => sighting !== undefined),
  };
}
