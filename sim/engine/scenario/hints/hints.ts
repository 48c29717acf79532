/** Adds hints on how to fix the problems of a scenario (*cures*): where a misplaced key belongs, or an example of a valid value. */

import type { Protocol } from '../../../../protocols/protocol.ts';
import { distinctBy } from '../../../check/collections.ts';
import { distances, listed, nameDistance } from '../../../check/names/nearest.ts';
import { isMap, isObject, propertiesOf } from '../../../check/plain.ts';
import type { Catalogue } from '../catalogue/catalogue.ts';
import { byDefault, ownWorkloadOf } from '../guarantees.ts';
import { formatPath, type Issue, type Path } from '../problem.ts';
import { generalExamples, optionExamples, programExamples } from './examples.ts';
import {
  type ExamplePlace,
  homeOf,
  nameAt,
  placesAt,
  placesIn,
  placeText,
  type Syntax,
  sharedSteps,
  valueText,
} from './places.ts';

type UnknownName = Extract<Issue, { readonly known: readonly string[] }>;

/** A file with more problems than this is hardly a scenario, and searching for all their cures would take long. */
const curedMax = 50;

function usualWorkloadOf(protocol: Protocol, catalogue: Catalogue) {
  try {
    return ownWorkloadOf(byDefault(protocol), catalogue);
  } catch {
    // A declaration that throws is among the problems that are being reported.
    return undefined;
  }
}

/** The examples that suit a scenario as it is written. */
export function examplesFor(written: unknown, catalogue: Catalogue): string[] {
  const { protocol: name, workload: section, machines, invariants } = propertiesOf(written);
  const protocol = catalogue.protocols.get(String(name));
  const workload =
    catalogue.workloads.get(String(propertiesOf(section).type)) ??
    (protocol && usualWorkloadOf(protocol, catalogue));
  const mayHavePrograms = name === undefined || (machines ?? invariants) !== undefined;
  return [
    ...generalExamples,
    ...optionExamples('options', protocol?.options),
    ...optionExamples('workload', workload?.options),
    ...(mayHavePrograms
      ? [...programExamples, ...catalogue.plugins.flatMap(({ examples = [] }) => examples)]
      : []),
  ];
}

/** @param written the scenario as data */
export function withCures(
  issues: readonly Issue[],
  written: unknown,
  syntax: Syntax,
  examples: readonly string[] = generalExamples,
): Issue[] {
  // Parsing all examples is slow, so only use those that mention a section with a problem. A wrong key needs all of them, because it may
  // belong in another section.
  const relevant = examples.filter((example) =>
    issues.some(({ at, path }) => at === 'key' || example.includes(String(path[0]))),
  );
  const hints = new Hints(placesIn(relevant), written, syntax);
  const cured = issues.map((issue, index) => (index < curedMax ? hints.cure(issue) : issue));
  // If a required key is misspelt, only report the unknown key, and not also that the right one is missing.
  const meant = cured.flatMap((issue) =>
    issue.code === 'unknown-key' && issue.suggestion ? formatPath(issue.path.with(-1, issue.suggestion)) : [],
  );
  return cured.filter(({ code, path }) => code !== 'missing' || !meant.includes(formatPath(path)));
}

/** Suggests a value for `--set`, such as `network.loss=5%`, to someone who has typed a key of the scenario as a command-line option. */
export function assignmentFor(
  option: string,
): { readonly text: string; readonly distance: number } | undefined {
  return placesIn(generalExamples)
    .filter(
      ({ path, value }) =>
        !isMap(value) && path[0] !== 'seeds' && path.length <= 2 && typeof path.at(-1) === 'string',
    )
    .map(({ path, value }) => ({
      text: `${formatPath(path)}=${valueText(value, 'yaml')}`,
      distance: Math.min(
        nameDistance(option, formatPath(path)),
        ...path.map((step) => nameDistance(option, String(step))),
      ),
    }))
    .filter(({ distance }) => distance < distances.misspelt)
    .sort((left, right) => left.distance - right.distance)[0];
}

class Hints {
  readonly #places: readonly ExamplePlace[];
  readonly #written: unknown;
  readonly #syntax: Syntax;

  constructor(places: readonly ExamplePlace[], written: unknown, syntax: Syntax) {
    this.#places = places;
    this.#written = written;
    this.#syntax = syntax;
  }

  cure(issue: Issue): Issue {
    const { code, path, hint } = issue;
    if ('known' in issue) {
      const isKey = code === 'unknown-key' || (issue.at === 'key' && path[0] === 'faults');
      if (isKey) return this.#cureKey(issue);
      // If this place also accepts a map or a list, the unknown name may belong inside one, so prefer an example that contains the name.
      const nested = placesAt(this.#places, path).filter(({ value }) => isObject(value));
      const telling = nested.find((place) => mentions(place, issue.name));
      const isNameOnly =
        issue.suggestion !== undefined || typeof path.at(-1) === 'number' || issue.at === 'key';
      return isNameOnly ? issue : this.#withExamples(issue, telling ? [telling] : nested);
    }
    // If the user wrote a text such as `1ms..5ms` where a map is allowed too, add examples: the existing hint only covers plain values.
    const mayNest =
      typeof this.#valueAt(path) === 'string' &&
      placesAt(this.#places, path).some(({ value }) => isMap(value));
    const isMisshapen =
      ((code === 'invalid-value' || code === 'missing') && hint === undefined) ||
      (code === 'invalid-value' && mayNest) ||
      (code === 'out-of-range' && Array.isArray(this.#valueAt(path)));
    return isMisshapen ? this.#withExamples(issue, this.#closestTo(path)) : issue;
  }

  #cureKey(issue: UnknownName): Issue {
    const { name, known, suggestion } = issue;
    const [map, value] = [issue.path.slice(0, -1), this.#valueAt(issue.path)];
    const distance = suggestion === undefined ? Number.POSITIVE_INFINITY : nameDistance(name, suggestion);
    // Other tools write `type: kill`, where a scenario has `kill: …`.
    const keyNamedBy = (text: unknown) =>
      known.find((key) => typeof text === 'string' && nameDistance(text, key) < distances.misspelt);
    const named = keyNamedBy(value);
    const [entry] = named === undefined ? [] : placesAt(this.#places, [...map, named]);
    if (entry?.parent !== undefined && distance >= distances.misspelt && typeof map.at(-1) === 'number') {
      const hint = `write ${named} as a key, as in ${placeText(entry.parent, this.#syntax)}`;
      return { ...issue, suggestion: undefined, hint };
    }
    const inner = isMap(value) ? Object.keys(value) : [];
    if (suggestion === undefined && inner.length > 0 && inner.every((key) => known.includes(key)))
      return { ...issue, hint: `write ${listed(inner)} in its place, one level up` };
    const siblings = Object.entries(propertiesOf(this.#valueAt(map))).map(([key, other]) =>
      known.includes(key) ? key : (keyNamedBy(other) ?? key),
    );
    const home = homeOf(name, map, siblings, this.#places);
    if (home !== undefined && home.distance < distance)
      return { ...issue, suggestion: undefined, hint: this.#moveHint(name, map, home.place) };
    if (suggestion === undefined) return issue;
    const examples = placesAt(this.#places, [...map, suggestion]);
    const telling = examples.find((example) => mentions(example, name));
    if (telling !== undefined) return this.#withExamples(issue, [telling]);
    const fits = examples.some((example) => shapeOf(example.value) === shapeOf(value));
    return fits ? issue : this.#withExamples(issue, examples.slice(0, 1));
  }

  #moveHint(key: string, map: Path, home: ExamplePlace): string {
    const [name, outer] = [nameAt(home), home.path.at(-2)];
    const shared = sharedSteps(home, map);
    // Show the example from the level at which its path diverges from that of the misplaced key. If the key belongs further up, show the
    // whole map around it.
    let shown = home.parent ?? home;
    while (shown.path.length > shared + 1) shown = shown.parent!;
    const isEntry = typeof outer === 'number' || outer?.startsWith('<');
    const where =
      outer === undefined
        ? 'at the top level'
        : isEntry
          ? `in an entry of ${home.path.at(-3)}`
          : `under ${outer}`;
    const example = placeText(shown, this.#syntax);
    return name === key
      ? `it belongs ${where}, as in ${example}`
      : `did you mean "${name}" ${where}, as in ${example}?`;
  }

  /** The examples for a path, or else for the closest value around it that has some, if they are maps or lists. */
  #closestTo(path: Path): ExamplePlace[] {
    for (let { length } = path; length > 0; length--) {
      const places = placesAt(this.#places, path.slice(0, length));
      if (places.length > 0) return places.filter(({ value }) => length === path.length || isObject(value));
    }
    return [];
  }

  /** Shows up to two examples of different shapes. */
  #withExamples(issue: Issue, places: readonly ExamplePlace[]): Issue {
    const forms = distinctBy(places, ({ value }) => shapeOf(value)).slice(0, 2);
    if (forms.length === 0) return issue;
    const texts = new Set(forms.map((place) => placeText(place, this.#syntax)));
    const example = [`for example, ${[...texts].join(' or ')}`, forms[0]!.remark ?? []].flat().join('; ');
    const isQuestion = 'suggestion' in issue && issue.suggestion !== undefined;
    return { ...issue, hint: [issue.hint ?? [], example].flat().join(isQuestion ? ' ' : '; ') };
  }

  #valueAt(path: Path): unknown {
    return path.reduce((value, step) => propertiesOf(value)[step], this.#written);
  }
}

const mentions = ({ value }: ExamplePlace, word: string): boolean =>
  JSON.stringify(value).includes(`"${word}"`);

function shapeOf(value: unknown): string {
  if (typeof value === 'string') return /^-?\d/.test(value) ? 'amount' : 'name';
  return Array.isArray(value) ? 'list' : typeof value;
}
