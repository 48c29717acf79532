/** Fields that are the same on all machines in the end, and have lost nothing on the way. */
import type { Cause } from '../../cause.ts';
import type { History } from '../../history.ts';
import { isMap, same, show, showUs } from '../../plain.ts';
import { failed, inconclusive, passed } from '../../verdict.ts';
import { namedWithKey, returnedAt } from '../../wording.ts';
import type { Contradiction, FinalInvariant, Observation } from '../invariant.ts';
import { type AgreedField, Copies, type Copy, isPresent, namesKey } from './copies.ts';
import { fieldsIn, type Sighting } from './field.ts';
import { carries, type LostWrite, lostWriteIn } from './lost-writes.ts';
import { shownBySightings } from './watcher.ts';

/** What copies owe beyond agreement. */
interface Retention {
  /** Whether they may drop what they hold, as a cache does. They then only have to agree. */
  readonly isLossy?: boolean;
  /** The paths that every fault-free run ends with, such as `cursors.n1`. */
  readonly endsWith?: readonly string[];
}

/** How many paths of one field can become part of `endsWith`. Every saved failure lists them, so a long log must not add all of its own. */
const holdingsMax = 100;

const ifLossy = 'If these copies may drop data, give this check the option lossy: true.';

/**
 * In the end, all healed machines that are up and have the fields have the same values, and those lack no acknowledged write. If they have
 * all dropped one of `endsWith`, that is a warning. Null is the same as no value.
 */
export function converges(
  check: string,
  text: string,
  { isLossy = false, endsWith = [] }: Retention = {},
): ReturnType<FinalInvariant['start']> {
  const fields = fieldsIn(text).map((field) => new Copies(field));
  const compared = new Set<Copies>();
  /** The differences at the last judgement before any clock was corrected. */
  let unsettled: readonly Difference[] = [];
  /** A state is live, so the latest observation of each machine is enough to compare lossy copies. */
  const unread = new Map<string, Observation>();
  const read = (observation: Observation) => {
    for (const copies of fields) copies.observe(observation);
  };
  return {
    observe: isLossy ? (observation) => void unread.set(observation.host, { ...observation }) : read,
    judge(healed, { nowUs: atUs, history = [], wallClocks } = { nowUs: 0, plannedEndUs: 0 }) {
      unread.forEach(read);
      const current = fields.map((copies) => ({ copies, all: copies.now(healed) }));
      for (const { copies, all } of current)
        if (all.length > 1 && copies.field.hasValue) compared.add(copies);
      const differing = current.flatMap(({ all }) => all.flatMap((copy) => differences(all[0]!, copy, atUs)));
      if (wallClocks !== 'corrected') unsettled = differing;
      if (differing.length > 0) return failed({ check, ...disagreement(differing[0]!) });
      const agreed = current.flatMap(({ copies, all }): AgreedField[] =>
        all.length === 0 ? [] : [{ copies, hosts: all.map(({ host }) => host), values: all[0]!.values }],
      );
      // The copies only agree since the clocks were corrected. Whatever has vanished since then may have expired.
      if (unsettled.length > 0) {
        const stalled = unsettled.find((difference) => hasWriteSpread(difference, agreed, history));
        return stalled === undefined ? passed : failed({ check, ...disagreement(stalled) });
      }
      const problem = fields.find(({ field }) => field.problem !== undefined)?.field.problem;
      if (problem !== undefined) return inconclusive(problem);
      const loss = isLossy ? undefined : (lostWrite(agreed, history) ?? absence(agreed, endsWith, history));
      return loss === undefined ? passed : failed({ check, atUs, ...loss });
    },
    // If a field ever drops an entry, it is chance which ones it ends with.
    holdings: () => fields.filter((copies) => dropsIn(copies).length === 0).flatMap(heldByAll),
    coverage: () =>
      fields.map((copies) => [`two machines expose ${copies.field.text} in the end`, compared.has(copies)]),
  };
}

/** The values of one subject on two machines, at the time of a comparison. */
type Difference = readonly [Sighting, Sighting];

function differences(left: Copy, right: Copy, sinceUs: number): Difference[] {
  return [...new Map([...left.values, ...right.values])].flatMap(([subject, any]) => {
    const at = ({ host, values }: Copy): Sighting => ({
      ...any,
      host,
      sinceUs,
      value: values.get(subject)?.value,
    });
    return same(at(left).value, at(right).value) ? [] : [[at(left), at(right)] as const];
  });
}

function disagreement(pair: Difference) {
  const [{ subject, sinceUs: atUs }] = pair;
  const [left, right] = pair.map(
    ({ host, value }) => `${value === undefined ? 'missing' : show(value)} on ${host}`,
  );
  const message = `in the end, at ${showUs(atUs)}, ${subject} is still ${left}, and ${right}`;
  return { message, atUs, ...shownBySightings(...pair) };
}

/** Whether a difference has ended because a client's write has reached a copy, which no expiry can bring about. */
function hasWriteSpread(pair: Difference, agreed: readonly AgreedField[], history: History): boolean {
  const now = agreed.flatMap(({ values }) => values.get(pair[0].subject) ?? [])[0]?.value;
  return history.some(
    (write) =>
      isPresent(write.value) &&
      carries(now, write) &&
      carries(pair[0].value, write) !== carries(pair[1].value, write),
  );
}

const lossCauses = {
  lost: {
    name: 'copies agree without an acknowledged write',
    identity: { kind: 'lost write' },
    severity: 'data',
    faults: [],
  },
  ignored: {
    name: 'copies ignore an acknowledged write',
    identity: { kind: 'ignored write' },
    severity: 'warning',
  },
} satisfies Record<LostWrite['fate'], Cause>;

function lostWrite(fields: readonly AgreedField[], history: History): Contradiction | undefined {
  const loss = lostWriteIn(fields, history);
  if (loss === undefined) return undefined;
  const { write, instead, sightings, fate } = loss;
  const shown = sightings.length > 0 ? shownBySightings(...sightings) : undefined;
  return {
    message: `all copies agree that ${instead}, although ${namedWithKey(write)} was acknowledged at ${returnedAt(write)}`,
    ...shown,
    about: { ...shown?.about, operations: [write], ...(write.key !== undefined && { key: write.key }) },
    explanation: [ifLossy],
    cause: lossCauses[fate],
    variant: fate,
  };
}

/** The paths that have a value in a sighting. A field without a wildcard may be a whole map, whose entries then count, too. */
function pathsIn({ subject, value }: Sighting, { field }: Copies): string[] {
  if (!isPresent(value)) return [];
  const keys =
    isMap(value) && !field.steps.includes('*')
      ? Object.keys(value).filter((key) => isPresent(value[key]))
      : [];
  return [subject, ...keys.map((key) => `${subject}.${key}`)];
}

const pathsOf = ({ values }: Pick<Copy, 'values'>, copies: Copies): Set<string> =>
  new Set([...values.values()].flatMap((sighting) => pathsIn(sighting, copies)));

function heldByAll(copies: Copies): string[] {
  const [first = [], ...others] = copies.now().map((copy) => pathsOf(copy, copies));
  return [...first].filter((path) => others.every((paths) => paths.has(path))).slice(0, holdingsMax);
}

/** The changes by which a machine has lost a path. */
function dropsIn(copies: Copies): { readonly path: string; readonly change: Sighting }[] {
  return [...copies.changes.values()].flatMap((changes) => {
    const held = new Map<string, ReadonlySet<string>>();
    return changes.flatMap((change) => {
      const [before = [], after] = [held.get(change.host), new Set(pathsIn(change, copies))];
      held.set(change.host, after);
      return [...before].filter((path) => !after.has(path)).map((path) => ({ path, change }));
    });
  });
}

/** A path of `endsWith` that this run has had, too, and that all copies lack although no client has deleted it. */
function absence(
  fields: readonly AgreedField[],
  endsWith: readonly string[],
  history: History,
): Contradiction | undefined {
  const deleted = history.flatMap(({ f, key }) => (f === 'delete' ? (key ?? []) : []));
  // What is missing while a machine is away may be that machine's own entry.
  for (const field of fields.filter(({ copies, hosts }) => copies.holders.size === hosts.length)) {
    const { copies } = field;
    const held = pathsOf(field, copies);
    for (const path of endsWith) {
      if (held.has(path) || deleted.some((key) => namesKey(path, key))) continue;
      const last = [...copies.changes.values()]
        .flat()
        .findLast((change) => pathsIn(change, copies).includes(path));
      if (last === undefined) continue;
      const drops = dropsIn(copies).filter(
        (drop) => drop.path === path && drop.change.sinceUs >= last.sinceUs,
      );
      return {
        message: `all copies agree that ${path} is missing, but fault-free runs end with it, and ${last.host} had it at ${showUs(last.sinceUs)}`,
        ...shownBySightings(last, ...drops.slice(0, 1).map(({ change }) => change)),
        explanation: [ifLossy],
        cause: {
          name: `copies agree without an entry of ${copies.field.text}`,
          identity: { kind: 'missing entry', data: [copies.field.text] },
          severity: 'warning',
        },
        variant: 'missing entry',
      };
    }
  }
  return undefined;
}
