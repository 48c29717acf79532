/** Finds out from error messages which fields a service objects to. A wrong reading only costs another attempt. */

import { propertiesOf } from '../../../../sim/check/plain.ts';
import { fieldName, fieldNames, guesses } from '../../../../sim/http/guesses.ts';
import { parsed } from '../../../../sim/http/messages.ts';
import { loggedMessage, plainText, type Reaction } from './reaction.ts';

export interface FieldComplaint {
  readonly text: string;
  /** The fields that the complaint is about, each as the last steps of a path. Empty if no field could be recognised. */
  readonly subjects: readonly (readonly string[])[];
}

/** How zod, the databases and their mappers name fields. */
const toolPatterns = [
  `unrecognized keys?(?:\\(s\\) in object)?: (${fieldNames})`,
  `(?:null value in column|constraint failed:|argument|notNull Violation:) (?:\\w+\\.)?(${fieldName})`,
].map((pattern) => new RegExp(pattern, 'i'));

const stepsIn = (place: unknown): string[] =>
  [place]
    .flat()
    .flatMap((step) => String(propertiesOf(step).key ?? step).match(/[\p{L}\d_$-]+/gu) ?? [])
    .map((step) =>
      /^\d+$/.test(step) ? '0' : step.replace('querystring', 'query').replace(/^params$/, 'parameters'),
    )
    .filter((step, at) => at > 0 || step !== 'request');

function inSentence(text: string): FieldComplaint {
  // Ajv names the object and its missing property separately.
  const [, owner = '', missing] = /(\S*) ?(?:must|should) have required property '(.+?)'/.exec(text) ?? [];
  if (missing !== undefined) return { text, subjects: [[...stepsIn(owner), missing.replace(/^\./, '')]] };
  const matches = [
    ...toolPatterns.map((pattern) => pattern.exec(text)),
    ...[guesses.missingFields, guesses.faultyFields].map((guess) => guess.matchesIn(text)[0]),
    / at ("[\w.[\]]+")/.exec(text),
    guesses.labelledField.matchesIn(text)[0],
  ];
  const readings = matches.map((match) =>
    (match?.[1]?.split(/, and |, or |, ?| and | or /) ?? [])
      .filter((word) => !guesses.ordinaryWord.test(word))
      .map((word) =>
        stepsIn(
          word.replace(/^[A-Z]\w*\.(?=\w)/, '').replace(/^[A-Z](?=[a-z])/, (letter) => letter.toLowerCase()),
        ),
      ),
  );
  return { text, subjects: readings.find(({ length }) => length > 0) ?? [] };
}

/** @param keys the keys leading to `value` that may be names of request fields */
function inValue(value: unknown, keys: readonly string[], depth: number): FieldComplaint[] {
  if (depth > 10) return [];
  if (typeof value === 'string') {
    const inner = parsed(value.replace(/^[\w :]*(?=[[{])/, ''));
    if (typeof inner === 'object') return inValue(inner, keys, depth + 1);
    if (keys.length > 0 && keys.join() !== 'body') return [{ text: value, subjects: [keys] }];
    return plainText(value)
      .split(/; |\. (?=["A-Z])|, ?(?="[\w.[\]]+" [a-z]|[\w/.]+ (?:must|should|is) |[\w.]+: )|✖/)
      .slice(0, 30)
      .map((sentence) => inSentence(sentence.slice(0, 500)));
  }
  if (typeof value !== 'object' || value === null) return [];
  if (Array.isArray(value)) return value.flatMap((part) => inValue(part, keys, depth + 1));
  const error = value as Readonly<Record<string, unknown>>;
  // In the outermost object, `path` is the URL's path, and in a GraphQL error it points into the result. Neither names a field.
  const isWhole =
    depth === 0 || ['locations', 'statusCode', 'httpStatus', 'timestamp'].some((key) => key in error);
  const placeKeys = guesses.errorPlace.values;
  const place = placeKeys.find((key) => error[key] !== undefined && !(isWhole && key === 'path'));
  const entries = Object.entries(error).filter(
    ([key]) => !guesses.noise.test(key) && !placeKeys.includes(key),
  );
  if (place === undefined) {
    const hasMessage = isWhole || ['message', 'issues', 'details'].some((key) => key in error);
    return entries.flatMap(([key, part]) => {
      const isField =
        !guesses.envelope.test(key) &&
        !(
          guesses.errorLabel.test(key) &&
          typeof part === 'string' &&
          (/^[A-Z]\w*$/.test(part) || inSentence(part).subjects.length > 0)
        ) &&
        (!hasMessage || Array.isArray(part));
      return inValue(part, isField ? [...keys, ...stepsIn(key)] : keys, depth + 1);
    });
  }
  const path = stepsIn(error[place]);
  if (Array.isArray(error.children) && error.children.length > 0)
    return inValue(error.children, [], depth + 1).map(({ text, subjects }) => ({
      text,
      subjects: subjects.map((end) => [...path, ...end]),
    }));
  const text = JSON.stringify(Object.fromEntries(entries));
  const { missingProperty, additionalProperty } = propertiesOf(error.params);
  const ends = [
    missingProperty ?? additionalProperty ?? error.keys ?? /required property '(.+?)'/.exec(text)?.[1] ?? [],
  ].flat();
  const subjects =
    ends.length > 0 ? ends.map((end) => (path.at(-1) === end ? path : [...path, String(end)])) : [path];
  return [{ text, subjects: subjects.filter(({ length }) => length > 0) }];
}

/** The complaints in a response and in the errors of its statements. If they name no field, those in the program's output follow. */
export function complaintsIn({ response, errors, printed, issues }: Reaction): FieldComplaint[] {
  const found = inValue(issues, [], 0).filter(({ subjects }) => subjects.length > 0);
  const said = [...errors.map(inSentence), ...inValue(response?.body, [], 0)];
  const named = said.flatMap(({ subjects }) => subjects.map((end) => end.at(-1)));
  // Validators also collect issues for alternatives that they tried and rejected. So those issues are only used if the response names none
  // of their fields.
  const isHidden =
    found.length > 0 &&
    errors.length === 0 &&
    [400, 422, 500].includes(response?.status ?? 500) &&
    !found.some(({ subjects }) => named.includes(subjects[0]!.at(-1)));
  if (isHidden) return found;
  if (named.length > 0) return said;
  const logged = printed.filter((line) => !/^\s+at /.test(line)).slice(0, 60);
  const telling = inValue(logged.map(loggedMessage), [], 0).filter(
    ({ text, subjects }) => subjects.length > 0 || /TypeError|Cannot/.test(text),
  );
  return [...said, ...telling];
}
