/** Tables of end states, as the terminal and the page both show them. */

import { counted, duration } from '../../reports/numbers.ts';
import type { ReportedFinding, Result } from '../../reports/result.ts';
import { briefList } from '../../reports/words/lists.ts';
import { distinctBy } from '../../sim/check/collections.ts';
import type { EndState, EndStateTable, EndVerdict, ShownEffect } from '../end-states.ts';
import {
  deltaText,
  endStateKind,
  hiddenValue,
  linksToNamesake,
  passes,
  stepFaultsText,
} from '../end-states.ts';
import { progressIn } from '../races/progress.ts';
import { resultsOf } from '../races/results.ts';
import { hasSameSymptom } from '../races/symptoms.ts';
import { isLog, logText, withShortLists } from './histories.ts';

export interface EndStateGrid {
  /** What the client was told, and then each place. */
  readonly columns: readonly string[];
  readonly rows: readonly EndStateRow[];
}

export interface EndStateRow {
  /** `unjudged`: the scenario has no model, or the data is as usual although a job has failed. */
  readonly standing: 'good' | 'open' | 'bad' | 'unjudged';
  readonly verdict: string;
  /** For each column, a line for each kind of row or call. */
  readonly cells: readonly {
    readonly lines: readonly string[];
    readonly isUnusual: boolean;
    /** Whether the work has had no effect there. */
    readonly isEmpty: boolean;
  }[];
  /** The simplest faults that lead there. */
  readonly cause: string;
  /** The command that replays it, if it is a finding. */
  readonly replay?: string;
  /** The command that accepts it, if it is for the owner to judge. */
  readonly command?: string;
}

export interface EndStateSummary extends EndStateGrid {
  readonly title: string;
  /** What was tried. */
  readonly about: string;
}

export const standingSigns: Readonly<Record<EndStateRow['standing'], string>> = {
  good: '✓',
  open: '?',
  bad: '✗',
  unjudged: '-',
};

const verdictTexts: Readonly<Record<EndVerdict, string>> = {
  complete: 'done',
  undone: 'nothing done',
  counted: 'higher counter',
  open: 'other',
  partial: 'partial write',
  endless: 'endless work',
  closed: 'endless refusal',
  lost: 'lost work',
  repeated: 'repeated effect',
};

/** If no field differs between the states, this many say what a row is. */
const fieldsMax = 2;
const shownFieldsMax = 8;

export function endStateSummaries({ sweep: { outcomes }, findings, scenario }: Result): EndStateSummary[] {
  const tables = outcomes
    .flatMap((outcome) => resultsOf(outcome).endStates ?? [])
    .filter(({ states }) => states.length > 0);
  if (tables.length === 0) return [];
  const { unconfirmed = [] } = progressIn(outcomes) ?? {};
  const causes = outcomes.flatMap(({ violations }) => violations.flatMap(({ cause }) => cause ?? []));
  // Two seeds may give one state different names, and its finding has only one of them.
  const withReportedName = (state: EndState): EndState => {
    const seen = causes.find(({ name }) => name === state.finding);
    const reported = seen && findings.find(({ cause }) => cause && hasSameSymptom(cause, seen));
    return reported ? { ...state, finding: reported.cause!.name } : state;
  };
  const lacksModel = scenario.workload.model === undefined;
  return [
    ...Map.groupBy(tables, ({ request, variant, states }) =>
      JSON.stringify([request, variant, states[0]!.verdict, contentOf(states[0]!)]),
    ).values(),
  ].map((alike) => {
    const states = distinctBy(
      alike.flatMap((table) => table.states).map(withReportedName),
      (state) => state.finding ?? contentOf(state),
    );
    const { columns, rows } = gridOf(states);
    const whole = alike.filter(({ isOpening }) => !isOpening);
    return {
      title: `End states of ${alike[0]!.route} ${alike[0]!.variant ?? ''}`.trimEnd(),
      about:
        aboutText(whole.find(({ remaining }) => remaining) ?? whole[0] ?? alike[0]!) +
        (lacksModel ? '. Only the invariants judge them; to have each one judged, add model: self' : ''),
      columns,
      rows: rows.map(
        (row, at): EndStateRow =>
          unconfirmed.includes(states[at]!.finding ?? '')
            ? { ...row, standing: 'open', verdict: 'unconfirmed' }
            : withStanding(row, states[at]!, findings),
      ),
    };
  });
}

/** A key that is equal for states with the same answers and effects, in whatever order those happened. */
const contentOf = ({ told, effects }: EndState): string =>
  JSON.stringify([told, effects.map((effect) => JSON.stringify(effect)).sort()]);

/** Whether two findings are end states of the same route with the same verdict and pattern. */
export const areAlikeEndStates = (
  { cause: left, counterexample: ofLeft }: ReportedFinding,
  { cause: right, counterexample: ofRight }: ReportedFinding,
): boolean =>
  [left, right].every((cause) => cause?.identity?.kind === endStateKind) &&
  JSON.stringify([left!.kind, left!.identity!.routes, ofLeft?.pattern]) ===
    JSON.stringify([right!.kind, right!.identity!.routes, ofRight?.pattern]);

function aboutText({ runs: { once, twice, paired }, restUs, isCutShort, remaining }: EndStateTable): string {
  const runs = [
    `${counted(once, 'run')} with one fault`,
    twice > 0 && `${twice} with another during the recovery`,
    paired > 0 && `${paired} with two requests`,
  ];
  const ending = remaining
    ? `. ${remainingText(remaining)}`
    : isCutShort
      ? '. For all end states, leave out --bail'
      : '';
  return `${runs.filter(Boolean).join(', ')}; at rest after ${duration(restUs / 1000)} of silence${ending}`;
}

function remainingText({ stage, faults }: NonNullable<EndStateTable['remaining']>): string {
  const later = {
    once: ', not counting those during a recovery or with two requests',
    twice: ', not counting those with two requests',
    paired: '',
  };
  return `The search was stopped with ${counted(faults, 'fault')} left to try${later[stage]}, so there may be more states`;
}

function withStanding(row: EndStateRow, state: EndState, findings: readonly ReportedFinding[]): EndStateRow {
  if (state.verdict === 'complete' && state.hasFailedJob)
    return { ...row, standing: 'unjudged', verdict: 'failed job' };
  if (passes(state.verdict)) return row;
  if (state.finding === undefined)
    return { ...row, standing: state.verdict === 'lost' ? 'open' : 'unjudged' };
  const { accepted, isOpen, file, replay } =
    findings.find(({ cause }) => cause?.name === state.finding) ?? {};
  if (accepted) return { ...row, standing: 'good', verdict: 'accepted' };
  if (state.verdict === 'counted') return { ...row, standing: 'open', replay };
  if (state.verdict !== 'open') return { ...row, replay };
  return {
    ...row,
    replay,
    ...(isOpen ? { standing: 'open', verdict: 'yours to judge' } : { verdict: 'new' }),
    ...(file && { command: `skerry keep ${file} --accept "reason"` }),
  };
}

/** Hides the links that only say what a reader expects of a row, such as `user_id <orders.user_id>`, unless two states differ in nothing else. */
function withoutObviousLinks(states: readonly EndState[]): readonly EndState[] {
  const plainFieldsOf = ({ fields }: ShownEffect) =>
    Object.fromEntries(
      Object.entries(fields).map(([name, text]) => [name, linksToNamesake(name, text) ? hiddenValue : text]),
    );
  const plain = states.map((state) => ({
    ...state,
    effects: state.effects.map((effect) =>
      effect.noun === 'row' ? { ...effect, fields: plainFieldsOf(effect) } : effect,
    ),
  }));
  const countOf = (some: readonly EndState[]) => distinctBy(some, ({ effects }) => effects).length;
  return countOf(plain) < countOf(states) ? states : plain;
}

/** @param linked the first one is the usual state */
export function gridOf(linked: readonly EndState[]): EndStateGrid {
  const detailed = withoutObviousLinks(linked);
  const allEffects = detailed.flatMap(({ effects }) => effects);
  const states = detailed.map((state) => ({
    ...state,
    effects: state.effects.map((effect) => withShortLists(effect, allEffects)),
  }));
  const byPlace = Map.groupBy(
    states.flatMap(({ effects }) => effects),
    ({ place }) => place,
  );
  const linesOf = ({ told, effects }: EndState) => [
    told,
    ...[...byPlace].map(([place, all]) => {
      const inPlace = (some: readonly ShownEffect[]) => some.filter((effect) => effect.place === place);
      if (isLog(inPlace(effects)))
        return [
          logText(
            inPlace(effects),
            states.map((state) => inPlace(state.effects)),
          ),
        ];
      const hasExtra = inPlace(effects).length > inPlace(states[0]!.effects).length * told.length;
      const here = inPlace(effects).map((effect) => effectText(effect, all, hasExtra));
      return here.length > 0
        ? here.sort()
        : [all.every(({ change }) => change === 'added') ? 'none' : 'unchanged'];
    }),
  ];
  const places = [...byPlace.keys()];
  // A summary may read the same for different data.
  const contents = detailed.map(({ told, effects }) => [
    told,
    ...places.map((place) =>
      effects.flatMap((effect) => (effect.place === place ? JSON.stringify(effect) : [])).sort(),
    ),
  ]);
  const rows = states.map(
    (state, row): EndStateRow => ({
      standing: passes(state.verdict) ? 'good' : 'bad',
      verdict: verdictTexts[state.verdict],
      cells: linesOf(state).map((lines, at) => ({
        lines,
        isUnusual: `${contents[row]![at]}` !== `${contents[0]![at]}`,
        isEmpty: contents[row]![at]!.length === 0,
      })),
      cause: state.faults.length === 0 ? 'without a fault' : `if ${stepFaultsText(state.faults)}`,
    }),
  );
  return { columns: ['the client gets', ...places], rows };
}

/**
 * `2 × amount 10`. It has the fields that tell the effects in one place apart. A letter says which rows belong together.
 * @param hasExtra whether its place has more kinds of effects than without a fault
 */
function effectText(
  { noun, change, fields, deltas = [], count, owner }: ShownEffect,
  all: readonly ShownEffect[],
  hasExtra: boolean,
): string {
  const alike = all.filter((other) => other.change === change);
  const knownIn = (some: ShownEffect['fields']) =>
    Object.entries(some).filter(([, value]) => value !== 'null');
  const sharersOf = ([name, value]: [string, string]) =>
    alike.filter((other) => other.fields[name] === value).length;
  const isCommon = (field: [string, string]) => sharersOf(field) === alike.length;
  const known = knownIn(fields);
  const differing = known.filter((field) => !isCommon(field));
  const plain = known.filter(([, value]) => !value.includes(hiddenValue));
  // If one effect has only common fields to show, all show them. Otherwise the others would seem to lack them.
  const showsCommon = alike.some((other) => knownIn(other.fields).every(isCommon));
  const brief = showsCommon ? plain.filter(isCommon).slice(-fieldsMax) : [];
  // No run without a fault vouches for the amount of a refund, so its reader must see it.
  const telling = [...differing, ...(hasExtra ? plain.slice(0, 3 * fieldsMax) : brief)];
  const shown = known.filter((field) => telling.includes(field));
  // If some fields must be cut, begin with those that set this effect apart.
  if (shown.length > shownFieldsMax) shown.sort((left, right) => sharersOf(left) - sharersOf(right));
  const texts = shown.map(
    ([name, value]) =>
      `${name} ${value === hiddenValue ? 'set' : deltas.includes(name) ? deltaText(Number(value)) : value}`,
  );
  const values = texts.length > shownFieldsMax ? briefList(texts, shownFieldsMax) : texts.join(', ');
  const amount = `${count} ${count === 1 ? noun : noun === 'entry' ? 'entries' : `${noun}s`}${change === 'changed' ? ' changed' : ''}`;
  const text = values === '' ? amount : `${count > 1 ? `${count} × ` : ''}${values}`;
  return `${owner ? `${String.fromCharCode(64 + Math.min(owner, 26))}: ` : ''}${text}${change === 'removed' ? ' removed' : ''}`;
}
