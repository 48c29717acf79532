/**
 * Reduces the outcome of some work (a request and all that it triggers) to its *state*: the answers and effects that matter. All filtering
 * of end states happens here, and `omissions` lists what was left out.
 */

import { distinctBy } from '../../../sim/check/collections.ts';
import { propertiesOf } from '../../../sim/check/plain.ts';
import { intersect, isSql } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import { hiddenValue, noSuccess, success } from '../../end-states.ts';
import { expiresSoon } from '../judge/bookkeeping.ts';
import type { OtherRequests } from '../judge/difference.ts';
import { withJoinedUpdates } from '../judge/joined-updates.ts';
import {
  changedColumnsOf,
  ignoreEntriesFor,
  isChangeIgnored,
  isPlainText,
  qualifiedPlaceOf,
  sidesOf,
} from '../judge/result.ts';
import type { Call } from '../observation.ts';
import { hasSucceeded, statusOf } from '../observation.ts';
import type { Omission } from '../results.ts';
import type { Field, WorkEffect } from './effects.ts';
import {
  accessedPlaceOf,
  effectKeyOf,
  effectsOfChange,
  effectsOfRead,
  effectsOfReadBack,
  fieldOf,
  fieldsIn,
  outputOf,
  without,
} from './effects.ts';
import type { IdleSystem } from './idle.ts';
import { callersOf, librariesIn } from './idle.ts';
import { withUnusualLinks } from './links.ts';
import { Masks } from './masks.ts';
import { withOwners } from './owners.ts';
import type { WorkStep } from './steps.ts';
import { changedIn, generalPlace, isInBackground, nameKeyOf, withoutIds } from './steps.ts';
import type { WorkSoFar } from './work.ts';

export const lastArrival: Field = { name: 'arrival order', role: 'value', value: 'last' };

export interface WorkState {
  /** What each request told its client: `success`, `no success`, or an unusual answer with a successful status. */
  readonly told: readonly string[];
  readonly effects: readonly WorkEffect[];
}

export interface LensBasis {
  readonly idle: IdleSystem;
  /** One piece of work without a fault. */
  readonly usual: WorkSoFar;
  /** The results of `probes` and then of `readBack` when the work has not been done. */
  readonly reads: readonly Call[];
  readonly others: OtherRequests;
  readonly ignore: readonly string[];
  readonly entries: ReadonlyMap<string, string>;
}

export class Lens {
  readonly masks: Masks;
  readonly #omissions = new Map<string, Omission>();
  readonly #basis: LensBasis;
  readonly #ambient = new Set<string>();
  readonly #libraryOf: (change: Change) => string | undefined;
  /** Whether the job changes nothing but the data of a library, which is then the only sign that it was done. */
  readonly #showsLibraries: boolean;

  constructor(basis: LensBasis) {
    const { idle, usual, entries } = basis;
    this.#basis = basis;
    this.masks = new Masks(entries);
    this.#libraryOf = librariesIn(idle, usual);
    this.noteIdle(idle);
    const placesOf = (isOfLibrary: boolean) =>
      usual.changes.flatMap((change) =>
        Boolean(this.#libraryOf(change)) === isOfLibrary ? generalPlace(change.place, change.store) : [],
      );
    const changed = usual.steps.flatMap(({ access }) => (access ? changedIn(access) : []));
    const ofJob = changed.slice(changed.findIndex((place) => placesOf(true).includes(place)) + 1);
    this.#showsLibraries =
      usual.probes.length === 0 &&
      placesOf(true).length > 0 &&
      !placesOf(false).some((place) => ofJob.includes(place));
  }

  /** Leaves out what the system changes without any work. */
  noteIdle({ changes }: IdleSystem): void {
    for (const effect of withJoinedUpdates(changes).flatMap((change) =>
      effectsOfChange(change, this.#basis.ignore),
    ))
      this.#ambient.add(outlineOf(effect));
  }

  /** What the states so far have left out. */
  get omissions(): Omission[] {
    return [...this.#omissions.values()];
  }

  stateOf(progress: WorkSoFar): WorkState {
    const { usual } = this.#basis;
    const usualRaw = this.#effectsIn(usual);
    const usualEffects = usualRaw.map((effect) => this.masks.apply(effect));
    const raw = this.#effectsIn(progress);
    const masked = raw
      .map((effect) => this.#withoutRetryNotes(this.#masked(effect), usualEffects, progress))
      .map((effect) => this.#withUsualVersion(effect, usualEffects, progress));
    const order = placesInOrder(usual);
    const rankOf = ({ source }: WorkEffect) =>
      (source && order.indexOf(generalPlace(qualifiedPlaceOf(source), source.store)) + 1) || order.length + 1;
    const linked = withUnusualLinks(raw, withOwners(raw, masked, order), usualRaw, order);
    const effects = this.#withoutCopies(withLastWrites(linked), raw);
    return {
      told: progress.calls.map((call) => this.#toldBy(call)),
      effects: effects.sort((left, right) => rankOf(left) - rankOf(right)),
    };
  }

  /** The effects and answers with all their values, from which `masks` can learn. */
  valuesIn(progress: WorkSoFar): WorkEffect[] {
    return [
      ...this.#effectsIn(progress),
      ...this.#effectsReadBack(progress),
      ...progress.calls.filter(hasSucceeded).map((call) => this.#answerIn(call)),
    ];
  }

  /** What the reads of a quorum store show of the work. */
  readBackIn(progress: WorkSoFar): WorkEffect[] {
    return this.#effectsReadBack(progress).map((effect) => this.#masked(effect));
  }

  #effectsReadBack({ probes, readBack = [] }: WorkSoFar): WorkEffect[] {
    const { ignore, reads } = this.#basis;
    return readBack.flatMap((call, at) => effectsOfReadBack(reads[probes.length + at]!, call, ignore));
  }

  /** What the libraries have stored, without any ids, numbers or times. It shows whether they still have something to do. */
  bookkeepingIn(progress: WorkSoFar): string[] {
    const changes = progress.changes.filter((change) => this.#libraryOf(change) && !expiresSoon(change));
    const effects = changes.flatMap((change) => this.#ofLibrary(change)).map(outlineOf);
    return distinctBy(effects.filter((outline) => !this.#ambient.has(outline))).sort();
  }

  /** Whether a library has marked a job as given up, by the name of a key or a word in a row. */
  hasFailedJobIn({ changes }: WorkSoFar): boolean {
    return changes
      .filter((change) => this.#libraryOf(change) && change.after !== undefined)
      .flatMap((change) => this.#ofLibrary(change))
      .filter((effect) => !this.#ambient.has(outlineOf(effect)))
      .flatMap(({ place, fields }) => [place, ...fields.map(({ value }) => String(value))])
      .some((name) => /(^|[:/])(failed|dead|discarded)$/i.test(name));
  }

  /** The keys that a state only leaves out because they are about to expire. */
  expiringIn({ changes }: WorkSoFar): Change[] {
    return changes.filter(
      (change) =>
        change.after !== undefined &&
        expiresSoon(change) &&
        !(isChangeIgnored(change, this.#basis.ignore) || this.#isRoutine(change) || this.#libraryOf(change)),
    );
  }

  /** Whether a step changes nothing but the data of libraries. */
  isBookkeeping({ access }: WorkStep): boolean {
    return this.#libraryBehind(access, access?.remote?.changed) !== undefined;
  }

  /**
   * Describes a step that only uses the data of a library: by the user's line that has asked for the change if that is known, and otherwise
   * by the data. Undefined for any other step.
   */
  labelOf(step: WorkStep): string | undefined {
    const { access, changes } = step;
    const places = changes ? access?.remote?.changed : access && [...access.reads, ...access.writes];
    const data = this.#libraryBehind(access, places)?.replace(/^[^/]*\//, '');
    if (data === undefined) return undefined;
    if (!changes) return `a library's poll of ${data}`;
    const caller = callersOf(step).find(({ called }) => called);
    if (caller === undefined) return `a library's update of ${data}`;
    const name = caller.called!.replace(/.*node_modules[\\/]|[\\/]$/g, '');
    return `the ${name} call at ${caller.file.split(/[\\/]/).at(-1)}:${caller.line}`;
  }

  /** The table or key pattern of the library that owns the first place. Undefined unless libraries own all of the places. */
  #libraryBehind(access: WorkStep['access'], places: readonly string[] = []): string | undefined {
    const changeIn = (place: string) =>
      this.#basis.usual.changes.find((change) => change.place === place) ?? { store: access!.store, place };
    const libraries = places.map((place) => this.#libraryOf(changeIn(place)));
    return libraries.includes(undefined) ? undefined : libraries[0];
  }

  /**
   * The jobs that the request usually queues, but did not in this run. If a job is not due until tomorrow, nothing else would show its
   * loss.
   */
  unqueuedIn(progress: WorkSoFar): WorkEffect[] {
    const { usual } = this.#basis;
    if (without(this.bookkeepingIn(usual), this.bookkeepingIn(progress), String).length === 0) return [];
    const ofRequest = usual.steps.filter(
      (step) => step.changes && !isInBackground(step) && step.atUs < usual.calls[0]!.operation.returnUs!,
    );
    const places = without(
      ofRequest,
      progress.steps.filter(({ changes }) => changes),
      nameKeyOf,
    ).flatMap(({ access }) => changedIn(access!));
    const libraries = usual.changes.flatMap(
      (change) =>
        (places.includes(generalPlace(change.place, change.store)) && this.#libraryOf(change)) || [],
    );
    return distinctBy(libraries).map((place) => ({ place, noun: 'entry', change: 'added', fields: [] }));
  }

  #effectsIn(progress: WorkSoFar): WorkEffect[] {
    const { ignore, reads } = this.#basis;
    const stored = withJoinedUpdates(progress.changes).flatMap((change) => {
      if (isChangeIgnored(change, ignore) || this.#isRoutine(change) || this.#isHistory(change, progress))
        return [];
      const library = this.#libraryOf(change);
      if (library !== undefined) this.omit('library', library);
      else if (expiresSoon(change)) this.omit('expiring', generalPlace(change.place, change.store));
      else {
        if (isPlainText(change)) this.omit('texts', generalPlace(change.place, change.store));
        return effectsOfChange(change, ignore);
      }
      return this.#showsLibraries && !expiresSoon(change) ? this.#ofLibrary(change) : [];
    });
    const isAmbient = (effect: WorkEffect) => this.#ambient.has(outlineOf(effect));
    for (const { place } of stored.filter(isAmbient)) this.omit('ambient', place);
    return [
      ...stored.filter((effect) => !isAmbient(effect)),
      ...progress.probes.flatMap((call, at) => effectsOfRead(reads[at]!, call, ignore)),
    ];
  }

  /** Which keys a library has made or removed, and the single words in its rows, such as the state of a job. */
  #ofLibrary(source: Change): WorkEffect[] {
    const { place, store, before, after } = source;
    if (isSql(source)) {
      const isWord = ({ name, value }: Field) =>
        !name.includes('.') && typeof value === 'string' && /^[a-z_]{1,15}$/i.test(value);
      return effectsOfChange(source, []).map((effect) => ({
        ...effect,
        fields: effect.fields.filter(isWord),
      }));
    }
    const change = before === undefined ? 'added' : after === undefined ? 'removed' : 'changed';
    return [{ place: generalPlace(place, store), noun: 'entry', change, fields: [], source }];
  }

  /** Whether reads make the same change. */
  #isRoutine(change: Change): boolean {
    const { routine, read } = this.#basis.others;
    const isStatistics =
      routine.mayBeStatistics(change, read) && routine.onlyCounts(change, Number.POSITIVE_INFINITY);
    if (change.store === 'call' || !(routine.includes(change) || isStatistics)) return false;
    for (const entry of ignoreEntriesFor(change, changedColumnsOf(change))) this.omit('routine', entry);
    return true;
  }

  /**
   * Whether a new row looks like a history entry written by a trigger: it has all the columns of a row that the work wrote, and neither the
   * work nor a worker accesses its table directly.
   */
  #isHistory(change: Change, { changes, steps }: WorkSoFar): boolean {
    const [{ usual, idle }, { place }] = [this.#basis, change];
    const isNamed = () =>
      idle.polled.has(place) ||
      [...steps, ...usual.steps].some(
        ({ access }) => access?.writes.includes(place) || access?.reads.includes(place),
      );
    if (!isSql(change) || change.before !== undefined || isNamed()) return false;
    const names = fieldsIn(sidesOf(change, [])[1]).flatMap(({ name }) => name.split('.'));
    const written = steps.flatMap(({ access }) => access?.writes ?? []);
    const isCopy = [...changes, ...usual.changes].some((other) => {
      const columns = Object.keys(propertiesOf(other.after ?? other.before));
      return (
        written.includes(other.place) && columns.length > 1 && columns.every((name) => names.includes(name))
      );
    });
    if (isCopy) this.omit('histories', place);
    return isCopy;
  }

  #masked(effect: WorkEffect): WorkEffect {
    const masked = this.masks.apply(effect);
    for (const [at, { name, value }] of masked.fields.entries())
      if (value !== effect.fields[at]!.value) this.omit('varying', effect.place, name);
    return masked;
  }

  /**
   * A new row in a table that a worker polls is a job, and may record its attempts: in a count that is usually 0 or 1, and in the text of an
   * error. Such fields get their usual values.
   */
  #withoutRetryNotes(
    effect: WorkEffect,
    usualEffects: readonly WorkEffect[],
    { steps }: WorkSoFar,
  ): WorkEffect {
    const { place, change, noun } = effect;
    const table = accessedPlaceOf(effect);
    const usual = usualEffects.find((other) => other.place === place && other.change === change);
    if (usual === undefined || change !== 'added' || noun !== 'row' || !this.#basis.idle.polled.has(table))
      return effect;
    const writes = steps.filter((step) => step.changes && changedIn(step.access!).includes(table)).length;
    const fields = effect.fields.map((field) => {
      const [{ value }, normal] = [field, fieldOf(usual, field)];
      const isCount =
        (normal?.value === 0 || normal?.value === 1) &&
        Number.isInteger(value) &&
        Number(value) > normal.value &&
        Number(value) < writes;
      const isMessage = normal?.value === null && typeof value === 'string' && value.includes(' ');
      if (
        !(isCount || isMessage) ||
        usualEffects.some((other) => other.place === place && fieldOf(other, field)?.value === value)
      )
        return field;
      this.omit('attempts', place, field.name);
      return { ...normal!, actual: value };
    });
    return { ...effect, fields };
  }

  /**
   * Resets a version column to its usual value, since a trigger may also count a repeated update that changes nothing else. This only
   * applies if nothing else in the row differs, no statement names the column, the updates account for both values, and no stored function
   * (which could write anything) was called more often than usual.
   */
  #withUsualVersion(
    effect: WorkEffect,
    usualEffects: readonly WorkEffect[],
    progress: WorkSoFar,
  ): WorkEffect {
    const { place, change, noun, fields } = effect;
    const table = accessedPlaceOf(effect);
    const [usual, another] = usualEffects.filter((other) => other.place === place && other.change === change);
    if (usual === undefined || another !== undefined || noun !== 'row') return effect;
    const [version, ...others] = fields.filter((field) => field.value !== fieldOf(usual, field)?.value);
    const normal = version && fieldOf(usual, version);
    if (typeof version?.value !== 'number' || typeof normal?.value !== 'number' || others.length > 0)
      return effect;

    const callsIn = ({ steps }: WorkSoFar) =>
      steps.filter(
        ({ access }) =>
          access &&
          intersect(
            access.writes.filter((name) => name !== table),
            [table],
          ),
      ).length;
    if (callsIn(progress) > callsIn(this.#basis.usual)) return effect;

    const statements = progress.steps.flatMap(
      ({ access }) => (access?.writes.includes(table) && access.remote?.summary) || [],
    );
    const updatesIn = ({ steps }: WorkSoFar) =>
      steps.filter(
        ({ access }) =>
          access?.remote?.changed.includes(table) && /^\s*update\b/i.test(access.remote.summary),
      ).length;
    const [usualUpdates, growth] = [updatesIn(this.#basis.usual), version.value - normal.value];
    const isCount =
      normal.value <= usualUpdates + 1 && growth > 0 && growth <= updatesIn(progress) - usualUpdates;
    const name = version.name.split('.')[0]!.toLowerCase();
    if (!isCount || statements.some((text) => text.toLowerCase().includes(name))) return effect;
    this.omit('histories', place, version.name);
    return {
      ...effect,
      fields: fields.map((field) => (field === version ? { ...normal, actual: field.value } : field)),
    };
  }

  /**
   * Drops duplicates that are harmless in themselves: a repeated PUT or DELETE, which HTTP defines as idempotent, and a second copy of a
   * message in a stream that a worker polls. For the latter, only what the worker does with it counts.
   */
  #withoutCopies(effects: readonly WorkEffect[], raw: readonly WorkEffect[]): WorkEffect[] {
    const identityOf = (at: number) => {
      const { noun, place, source, fields } = raw[at]!;
      if (resourceOf(raw[at]!) !== undefined) return JSON.stringify(source);
      const isMessage = noun === 'entry' && this.#basis.idle.polled.has(place);
      return isMessage
        ? effectKeyOf({ ...raw[at]!, fields: fields.filter(({ name }) => name !== 'id') })
        : at;
    };
    return [...Map.groupBy(effects.keys(), identityOf).values()].map(([first, copy]) => {
      if (copy !== undefined) this.omit('copies', effects[copy]!.place);
      return effects[first!]!;
    });
  }

  #answerIn(call: Call): WorkEffect {
    return {
      place: call.operation.f,
      noun: 'entry',
      change: 'added',
      fields: fieldsIn(outputOf(call, this.#basis.ignore)),
    };
  }

  /**
   * Summarises what a response told the client. A successful status with unusual text or flags, as in `200 { "status": "failed" }`, does
   * not count as a plain success.
   */
  #toldBy(call: Call): string {
    if (!hasSucceeded(call)) return noSuccess;
    const usualCall = this.#basis.usual.calls[0]!;
    const [answer, usual] = [call, usualCall].map((each) => this.masks.apply(this.#answerIn(each))) as [
      WorkEffect,
      WorkEffect,
    ];
    const unusual = answer.fields.filter(
      (field) =>
        typeof field.value !== 'number' &&
        withoutIds(`${field.value}`) !== withoutIds(`${fieldOf(usual, field)?.value ?? null}`) &&
        field.value !== hiddenValue,
    );
    if (unusual.length === 0 && statusOf(call) === statusOf(usualCall)) return success;
    return [
      statusOf(call),
      ...unusual.slice(0, 1).map(({ name, value }) => `${name}: ${withoutIds(`${value}`)}`),
    ].join(' with ');
  }

  omit(reason: Omission['reason'], ...path: string[]): void {
    this.#omissions.set(`${reason} ${path}`, { reason, path });
  }
}

/**
 * The tables, keys and files in the order in which the work changes them. If tables in several schemas share a name, the one whose schema
 * the statement names comes first.
 */
function placesInOrder({ steps, changes }: WorkSoFar): string[] {
  const places = steps.flatMap(({ access }) =>
    (access ? changedIn(access) : []).flatMap((place) => {
      const namesakes = changes.filter((change) => change.place === place);
      const spelt = namesakes.filter(
        ({ schema }) => schema && access!.remote?.summary.replaceAll('"', '').includes(`${schema}.`),
      );
      return spelt.length > 0 ? spelt.map(qualifiedPlaceOf) : [place, ...namesakes.map(qualifiedPlaceOf)];
    }),
  );
  return distinctBy(places);
}

/** The address whose state a PUT or a DELETE replaces. Undefined for any other effect. */
function resourceOf({ noun, source }: WorkEffect): string | undefined {
  const { method, path } = propertiesOf(source?.after);
  return noun === 'call' && (method === 'PUT' || method === 'DELETE') ? `${source!.place}${path}` : undefined;
}

/** Of different PUTs and DELETEs for one address, the last decides what remains there. So that one is marked, with all its copies. */
function withLastWrites(effects: readonly WorkEffect[]): WorkEffect[] {
  const byResource = Map.groupBy(effects.filter(resourceOf), resourceOf);
  return effects.map((effect) => {
    const calls = byResource.get(resourceOf(effect))?.map(effectKeyOf) ?? [];
    const isLast = new Set(calls).size > 1 && calls.at(-1) === effectKeyOf(effect);
    return isLast ? { ...effect, fields: [...effect.fields, lastArrival] } : effect;
  });
}

/** An effect without its ids, numbers and times. */
export const outlineOf = (effect: WorkEffect): string =>
  effectKeyOf({
    ...effect,
    fields: effect.fields.map((field) => ({
      ...field,
      value: withoutIds(`${field.value}`).replace(/#[#:.+]*/g, hiddenValue),
    })),
  });
