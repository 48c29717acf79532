/** Names an end state, and puts it into words. The name only says how it differs from the usual state, so that unrelated columns may change. */

import { briefList } from '../../../reports/words/lists.ts';
import type { Cause } from '../../../sim/check/cause.ts';
import { distinctBy, maxBy } from '../../../sim/check/collections.ts';
import { roughly } from '../../../sim/check/plain.ts';
import { shownByOperations, type Violation } from '../../../sim/check/verdict.ts';
import { hashText } from '../../../sim/engine/kernel/choices.ts';
import { type Route, routeText } from '../../../sim/http/evidence.ts';
import type { EndState, EndStateEvidence, EndVerdict, ShownEffect, StepFault } from '../../end-states.ts';
import {
  bugKinds,
  deltaText,
  endStateKind,
  hiddenValue,
  passes,
  stepFaultsText,
  success,
} from '../../end-states.ts';
import { serialEquivalenceCheck } from '../../evidence.ts';
import type { Field, WorkEffect } from './effects.ts';
import { byOwner, effectKeyOf, fieldOf, without } from './effects.ts';
import type { WorkState } from './lens.ts';
import type { WorkStep } from './steps.ts';
import type { JudgedState } from './verdicts.ts';
import { effectsKeyOf, ownedKeyOf } from './verdicts.ts';

/** How some work has ended. */
export interface WorkEnding extends JudgedState {
  readonly route: Route;
  /** As in `EndStateTable`. The same differences from another usual state are another end state. */
  readonly variant?: string | undefined;
  readonly state: WorkState;
  readonly usual: WorkState;
  /** Set if the verdict is `open` because only leftover intermediate files keep the state from passing; see `drafts.ts`. */
  readonly hasDrafts?: true;
  /** For the verdict `counted`: the counters, as entries for `ignore`. */
  readonly counters?: readonly string[];
  /** As in `WorkSoFar`. */
  readonly recurring: readonly WorkStep[];
}

/** With its title, a message or a name of this length fits on two lines of 120 columns. */
const lengthsMax = { value: 40, line: 300, message: 210, name: 150 };

/** Cuts a long text, but keeps it distinct. */
const shortened = (text: string, most: number): string =>
  text.length <= most ? text : `${text.slice(0, most - 5)}…${(hashText(text) >>> 16).toString(16)}`;

/** Cuts a long name after a whole detail. Many states begin alike, so it takes a whole hash of their `identity` to keep them apart. */
const shortName = (text: string, identity: string): string =>
  text.length <= lengthsMax.name
    ? text
    : `${text.slice(0, lengthsMax.name).replace(/;[^;]*$/, ';')} … (${(hashText(identity) >>> 0).toString(36)})`;

/** A value as accepted findings and JSON reports have it, with `+10` or `-10` for the change of a number. */
const valueTextOf = ({ role, value }: Field): string =>
  shortened(
    `${role === 'growth' && Number(value) > 0 ? '+' : ''}${value}`.replace(/\s+/g, ' '),
    lengthsMax.value,
  );

const isDelta = ({ role, value }: Field): boolean => role === 'growth' && typeof value === 'number';

const shownValueOf = (field: Field): string =>
  isDelta(field) ? deltaText(Number(field.value)) : valueTextOf(field);

/** `down by 2 instead of 1`. Any value but the change of a number speaks for itself. */
function comparedValueOf(field: Field, usual?: Field): string {
  if (usual === undefined || !isDelta(field) || !isDelta(usual)) return shownValueOf(field);
  const isSameDirection = Number(field.value) * Number(usual.value) > 0;
  return `${shownValueOf(field)} instead of ${isSameDirection ? Math.abs(Number(usual.value)) : shownValueOf(usual)}`;
}

const recurringText = ({ caller, step }: WorkStep): string =>
  `${caller} keeps sending "${step.replace(/….*/, '…')}"`;

/** The step that says most about a loop: one that fails, or else a call. */
export const loopStepIn = (recurring: readonly WorkStep[]): WorkStep | undefined =>
  maxBy(
    recurring.toSorted((left, right) => (left.signature < right.signature ? -1 : 1)),
    ({ access, kind }) => 2 * Number(access?.error !== undefined) + Number(kind === 'call'),
  );

/** One way in which a state differs from the usual one. */
interface StateDifference {
  readonly place: string;
  readonly text: string;
}

/** How a state differs from the usual one, and the values of the effects that have no usual counterpart. */
function differencesOf(
  { state, usual }: WorkEnding,
  textOf: (field: Field, usual?: Field) => string,
): { differences: StateDifference[]; values: Record<string, string> } {
  const fieldTextOf = (field: Field, counterpart?: Field) =>
    `${field.name} ${field.value === hiddenValue ? 'set' : textOf(field, counterpart)}`;
  let missing = without(usual.effects, state.effects, effectKeyOf);
  const values: Record<string, string> = {};
  const surplus = without(state.effects, usual.effects, effectKeyOf).sort((left, right) =>
    effectKeyOf(left) < effectKeyOf(right) ? -1 : 1,
  );
  const surplusText = (alike: readonly WorkEffect[]) => {
    const effect = alike[0]!;
    const { place, noun, change, fields } = effect;
    if (usual.effects.some((other) => effectKeyOf(other) === effectKeyOf(effect)))
      return `${place} has the same ${noun} again`;
    const times = alike.length > 1 ? ', more than once' : '';
    const differing = (other: WorkEffect) => [
      ...fields
        .filter((field) => field.value !== fieldOf(other, field)?.value)
        .map((field) => fieldTextOf(field, fieldOf(other, field))),
      ...other.fields.flatMap((field) =>
        fieldOf(effect, field) ? [] : `no ${change === 'changed' ? 'new ' : ''}${field.name}`,
      ),
    ];
    const candidates = missing.filter((other) => other.place === place && other.change === change);
    const sameRows = candidates.filter((other) =>
      fields.every((field) => field.role !== 'key' || field.value === fieldOf(other, field)?.value),
    );
    const twin = maxBy(sameRows.length > 0 ? sameRows : candidates, (other) => -differing(other).length);
    if (twin !== undefined) {
      missing = without(missing, Array<WorkEffect>(alike.length).fill(twin), effectKeyOf);
      return `${place} has ${differing(twin).sort().join(', ')}${times}`;
    }
    for (const field of fields) {
      const name = `${place}.${field.name}`;
      values[name] = shortened([values[name] ?? [], valueTextOf(field)].flat().join(', '), lengthsMax.line);
    }
    return `${place} has ${{ added: 'an extra', changed: 'a changed', removed: 'lost a' }[change]} ${noun}${times}`;
  };
  const missingText = (place: string, gone: readonly WorkEffect[]) => {
    const all = usual.effects.filter((effect) => effect.place === place);
    if (gone.length === all.length)
      return `${place} ${gone[0]!.noun === 'call' ? 'is not called' : 'lacks its change'}`;
    const marks = gone.flatMap(
      ({ fields }) =>
        fields.find((field) => all.some((other) => fieldOf(other, field)?.value !== field.value)) ?? [],
    );
    const texts = marks.map((field) => fieldTextOf(field)).sort();
    return `${place} lacks ${gone.length} of its ${all.length} changes${marks.length > 0 ? ` (${texts.join(', ')})` : ''}`;
  };
  const differences = [
    ...[...Map.groupBy(surplus, effectKeyOf).values()].map((alike) => ({
      place: alike[0]!.place,
      text: surplusText(alike),
    })),
    ...[...Map.groupBy(missing, ({ place }) => place)].map(([place, gone]) => ({
      place,
      text: missingText(place, gone),
    })),
  ];
  return { differences, values };
}

/**
 * The differences of a state for a reader, who may only see the first few. Repeated effects lead. The other places follow in the order of the
 * work, which shows how far it got. Each place has its turn before any has a second one.
 */
function accountOf(ending: WorkEnding, textOf: (field: Field, usual?: Field) => string): string[] {
  const { verdict, telling, state, usual } = ending;
  const order = [...(verdict === 'repeated' ? telling : []), ...usual.effects, ...state.effects].map(
    ({ place }) => place,
  );
  const byPlace = Map.groupBy(differencesOf(ending, textOf).differences, ({ place }) => place);
  const groups = distinctBy(order).map((place) => byPlace.get(place)?.map(({ text }) => text) ?? []);
  return [
    ...groups.flatMap((texts) => texts.slice(0, 1)),
    ...groups.flatMap((texts) => texts.slice(1)),
    ...ownerLinesOf(state, usual),
  ];
}

/**
 * If the work has created several rows that own other effects, such as orders with their charges: a line for each owner that lists its
 * effects and marks the unusual ones. Lines that the usual state also has are left out.
 */
function ownerLinesOf({ effects }: WorkState, usual: WorkState): string[] {
  const keys = new Set(usual.effects.map(effectKeyOf));
  const linesOf = (all: readonly WorkEffect[]) =>
    byOwner(all).map((group) => {
      const places = group.map(
        (effect) => `${keys.has(effectKeyOf(effect)) ? '' : 'unusual '}${effect.place}`,
      );
      return `together: ${places.sort().join(', ')}`;
    });
  return distinctBy(without(linesOf(effects), linesOf(usual.effects), String)).sort();
}

/** Undefined if the ending passes. */
export function causeOf(ending: WorkEnding): Cause | undefined {
  const { verdict, route, variant, state, usual, recurring } = ending;
  if (passes(verdict)) return undefined;
  if (verdict === 'counted') return causeOfCounters(ending);
  const loop = loopStepIn(recurring);
  const { differences, values } = loop ? { differences: [], values: {} } : differencesOf(ending, valueTextOf);
  const told = `${variant ? `${variant}, ` : ''}the client gets ${state.told.join(', and then ')}`;
  const lines = loop
    ? [recurringText(loop)]
    : [told, ...differences.map(({ text }) => text).sort(), ...ownerLinesOf(state, usual)];
  const details = lines.map((line) => shortened(line, lengthsMax.line));
  const isPlainSuccess = !variant && `${state.told}` === success && differences.length > 0;
  const account = loop ? lines : [...(isPlainSuccess ? [] : [told]), ...accountOf(ending, shownValueOf)];
  const extras = Object.values(values)
    .filter((value) => value !== hiddenValue)
    .join(', ');
  const whole = `${account.join('; ')}${extras && ` (${extras})`}`;
  return {
    name: `${verdict === 'open' ? 'end state of' : `${bugKinds[verdict]} in`} ${routeText(route)}: ${shortName(whole, `${details} ${extras}`)}`,
    identity: {
      kind: endStateKind,
      routes: [route],
      details,
      ...(Object.keys(values).length > 0 && { values }),
    },
    kind: bugKinds[verdict],
    severity: ['open', 'endless', 'closed'].includes(verdict) ? 'error' : 'data',
  };
}

/** All states in which the same counters are higher make one finding, whatever their values. */
function causeOfCounters({ route, counters = [] }: WorkEnding): Cause {
  return {
    name: `higher counter after ${routeText(route)}: ${counters.join(', ')}`,
    identity: { kind: endStateKind, routes: [route], details: counters.map((name) => `${name} is higher`) },
    kind: bugKinds.counted,
    severity: 'warning',
  };
}

export function endStateOf(
  { told, effects }: WorkState,
  verdict: EndVerdict,
  faults: readonly StepFault[],
): EndState {
  const groups = Map.groupBy(effects, ownedKeyOf);
  const shown = [...groups.values()].map((alike): ShownEffect => {
    const { place, noun, change, owner, fields } = alike[0]!;
    const texts = Object.fromEntries(
      fields.map((field) => [field.name, valueTextOf({ ...field, value: field.actual ?? field.value })]),
    );
    const deltas = fields.filter(isDelta).map(({ name }) => name);
    return {
      place,
      noun,
      change,
      fields: texts,
      ...(deltas.length > 0 && { deltas }),
      count: alike.length,
      ...(owner && { owner }),
    };
  });
  return { told, effects: shown, verdict, faults };
}

export function violationOf(
  ending: WorkEnding,
  faults: readonly StepFault[],
  { operations, steps }: Pick<EndStateEvidence, 'operations' | 'steps'>,
  restUs: number,
): Violation {
  const evidence: EndStateEvidence = {
    type: 'web/end-state',
    usual: endStateOf(ending.usual, 'complete', []),
    state: endStateOf(ending.state, ending.verdict, faults),
    operations,
    steps,
  };
  return {
    check: serialEquivalenceCheck,
    message: headlineOf(ending, faults, roughly(restUs)),
    about: shownByOperations(operations).about,
    evidence,
    cause: causeOf(ending),
  };
}

/** The most detailed message that is short enough. The table of end states has all that it leaves out. */
export function headlineOf(ending: WorkEnding, faults: readonly StepFault[], rest: string): string {
  if (ending.verdict === 'counted')
    return `after a fault, ${requestTextOf(ending)} only leaves a higher counter, which no response or call shows. If it counts attempts, add "ignore: [${ending.counters!.join(', ')}]" to the workload`;
  const lines = accountOf(ending, comparedValueOf);
  const { state, usual } = ending;
  const unusual = [
    ...without(state.effects, usual.effects, effectKeyOf),
    ...without(usual.effects, state.effects, effectKeyOf),
  ];
  const places = distinctBy(unusual.map(({ place }) => place));
  const accounts = [
    lines.join(', and '),
    ...[3, 2, 1]
      .filter((count) => count < lines.length)
      .map((count) => `${lines.slice(0, count).join(', and ')} (and ${lines.length - count} more)`),
  ];
  const occasions =
    faults.length === 0
      ? ['even without a fault']
      : [
          `if ${stepFaultsText(faults)}`,
          `after ${faults.length > 1 ? `${faults.length} faults` : 'a fault'}`,
        ];
  // The fault and the first difference tell two states apart, so the words that they all share are the first to go.
  const messages = occasions.flatMap((occasion) => [
    ...accounts.map((differences) => messageOf(ending, occasion, differences, rest)),
    ...accounts.flatMap((differences) => briefMessageOf(ending, occasion, differences) ?? []),
    ...(places.length > 0
      ? [messageOf(ending, occasion, `the result differs in ${briefList(places, 2)}`, rest)]
      : []),
  ]);
  return (
    messages.find(({ length }) => length <= lengthsMax.message) ??
    `${messages.at(-1)!.slice(0, lengthsMax.message - 1)}…`
  );
}

const requestTextOf = ({ state, route, variant = '' }: WorkEnding): string =>
  `${state.told.length > 1 ? 'one of two ' : ''}${routeText(route)} ${variant}`.trimEnd();

const briefVerdicts: Partial<Record<EndVerdict, string>> = {
  lost: 'succeeds, but',
  repeated: 'repeats a step;',
  partial: 'stops halfway;',
};

const briefMessageOf = (ending: WorkEnding, occasion: string, differences: string): string | undefined =>
  briefVerdicts[ending.verdict] &&
  `${requestTextOf(ending)} ${briefVerdicts[ending.verdict]} ${occasion}, ${differences}`;

function messageOf(ending: WorkEnding, occasion: string, differences: string, rest: string): string {
  const { verdict, telling, recurring, state } = ending;
  const request = requestTextOf(ending);
  switch (verdict) {
    case 'endless': {
      const loop = loopStepIn(recurring)!;
      const error = loop.access?.error;
      return `the work of ${request} never comes to rest; ${occasion}, ${recurringText(loop)}${error ? `, and gets ${error.code}: ${error.message}` : ''}`;
    }
    case 'closed':
      return `${routeText(ending.route)} no longer works; ${occasion}, the same request still fails ${rest} later`;
    case 'repeated':
      return `${request} takes effect more than once in ${briefList(distinctBy(telling.map(({ place }) => place)), 3)}; ${occasion}, ${differences}`;
    case 'lost':
      return `${request} succeeds, but its work is not done; ${occasion}, ${differences}, and nothing more happens for ${rest}`;
    case 'partial':
      return `${request} is neither finished nor undone; ${occasion}, ${differences}, and nothing tries to repair that for ${rest}`;
    default:
      return `${request} can end in a state that has not been accepted; ${occasion}, ${differences || `the client gets ${state.told.join(' and ')}`}${unchangedTextOf(ending)}`;
  }
}

/** A clause that names the places whose effects are the same as without a fault. They may show where a compensation is missing. */
function unchangedTextOf({ state, usual }: WorkEnding): string {
  const keyIn = ({ effects }: WorkState, place: string) =>
    effectsKeyOf(effects.filter((effect) => effect.place === place));
  const places = distinctBy(usual.effects.map(({ place }) => place)).filter(
    (place) => keyIn(state, place) === keyIn(usual, place),
  );
  return places.length === 0 ? '' : `, but the usual effect remains in ${briefList(places, 3)}`;
}
