/** Suggestions for names that are misspelled, or that other tools use. Whatever rejects a name asks here. */
import { synonyms } from './synonyms.ts';

/** Longer lists of valid names are cut short. */
const listedMax = 20;
const suggestionsMax = 3;

/** The ways in which a name can resemble another, from the closest to the loosest. */
export const distances = { same: 0, synonym: 1, misspelt: 2, related: 3 } as const;

/** Suggests similar names, or lists the valid ones. Undefined if there are none. */
export function hintFor(name: string, known: readonly string[]): string | undefined {
  if (known.length === 0) return undefined;
  const sound = known.filter((other) => !isKnownBad(other));
  const more = sound.length - listedMax;
  const shown = more > 0 ? [...sound.slice(0, listedMax), `${more} others`] : sound;
  return didYouMean(name, known) ?? `expected ${listed(shown, 'or')}`;
}

/**
 * `did you mean "a" or "b"?`. Undefined if no name is similar.
 * @param prefix what is typed before each name, such as `--`
 */
export function didYouMean(name: string, known: readonly string[], prefix = ''): string | undefined {
  const quoted = similarNames(name, known).map((other) => `"${prefix}${other}"`);
  return quoted.length === 0 ? undefined : `did you mean ${listed(quoted, 'or')}?`;
}

/** `"fifo" (did you mean "queue"?)`, or only the name in quotes if no other is similar. */
export function withSuggestion(name: string, known: Iterable<string>): string {
  const suggestion = didYouMean(String(name), [...known]);
  return suggestion === undefined ? `"${name}"` : `"${name}" (${suggestion})`;
}

/** `a`, `a and b`, `a, b and c`. */
export function listed(names: readonly string[], word = 'and'): string {
  if (names.length < 2) return names.join('');
  return `${names.slice(0, -1).join(', ')} ${word} ${names[names.length - 1]}`;
}

/** The most similar name, if any is similar. */
export const nearest = (name: string, known: readonly string[]): string | undefined =>
  similarNames(name, known)[0];

/** The most similar name, and a few that are just as similar. */
function similarNames(name: string, known: readonly string[]): string[] {
  const rated = [...new Set(known)].map((other) => ({ other, distance: nameDistance(name, other) }));
  const least = rated.reduce((best, { distance }) => Math.min(best, distance), Number.MAX_VALUE);
  return rated.flatMap(({ other, distance }) => (distance === least ? [other] : [])).slice(0, suggestionsMax);
}

/** One of `distances`, plus less than a half to break ties. Infinite if the names have nothing in common. */
export function nameDistance(typed: string, known: string): number {
  const plain = plainly(typed);
  if (plain === '') return Number.POSITIVE_INFINITY;
  if (lettersOf(typed) === lettersOf(known)) return distances.same;
  // A member of a family, such as `transactions/saga`, also goes by its last part.
  const member = known.slice(known.lastIndexOf('/') + 1);
  if (lettersOf(typed) === lettersOf(member)) return distances.same + (isKnownBad(known) ? 0.2 : 0.1);
  const meanings = isKnownBad(known) ? [] : (plainSynonyms.get(known) ?? plainSynonyms.get(member) ?? []);
  if (meanings.includes(plain)) return distances.synonym + (known === member ? 0 : 0.05);
  if (plain === plainly(member)) return distances.synonym + 0.1;
  const typos = Math.min(typosIn(typed, known), typosIn(typed, member) + 1);
  if (Number.isFinite(typos)) return distances.misspelt + Math.min(typos, 40) / 100;
  if (isKnownBad(known) && !isKnownBad(typed)) return Number.POSITIVE_INFINITY;
  const [words, knownWords] = [wordsOf(typed), wordsOf(known)];
  if (contains(words, knownWords)) return distances.related + 0.1 / knownWords.length;
  if (contains(knownWords, words)) return distances.related + 0.2;
  const hasSynonym = words.some((word) => meanings.includes(plainly(word)));
  return hasSynonym ? distances.related + 0.3 : Number.POSITIVE_INFINITY;
}

/** Protocols with planted bugs are only suggested to someone who has nearly spelt one. */
const isKnownBad = (name: string): boolean => name.startsWith('zoo/');

const lettersOf = (name: string): string => name.toLowerCase().replace(/[-_: ]/g, '');

/** Without case, separators and plural, so that `Restart_afters` is `restartAfter`. */
const plainly = (name: string): string => lettersOf(name).replace(/(?<=sh)es$|(?<=..[^s])s$/, '');

const plainSynonyms: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries(synonyms).map(([name, others]) => [name, others.split(' ').map(plainly)]),
);

/** Infinite if more than a third of the letters differ. */
function typosIn(typed: string, known: string): number {
  const allowed = Math.max(1, Math.floor(known.length / 3));
  if (Math.abs(known.length - typed.length) > allowed) return Number.POSITIVE_INFINITY;
  const typos = editDistance(typed.toLowerCase(), known.toLowerCase());
  return typos <= allowed ? typos : Number.POSITIVE_INFINITY;
}

/** An extension stays with its word, so that files are not related by it. */
const wordsOf = (name: string): string[] =>
  name
    .replace(/([a-z])([A-Z])/g, '$1 $2')
    .toLowerCase()
    .match(/[a-z\d.]+/g) ?? [];

const contains = (words: readonly string[], parts: readonly string[]): boolean =>
  parts.length > 0 && parts.every((part) => words.some((word) => hasSameStem(word, part)));

/** `reorder` and `reordering`, or `linearizable` and `linearizability`. */
function hasSameStem(left: string, right: string): boolean {
  const length = Math.min(left.length, right.length, 7);
  return length < 4 ? plainly(left) === plainly(right) : left.slice(0, length) === right.slice(0, length);
}

/** The number of insertions, deletions, substitutions and swaps of neighbors between two texts (optimal string alignment). */
export function editDistance(from: string, to: string): number {
  let beforeLast: number[] = [];
  let last = Array.from({ length: to.length + 1 }, (_, column) => column);
  for (let row = 1; row <= from.length; row++) {
    const current = [row];
    for (let column = 1; column <= to.length; column++) {
      const isSame = from[row - 1] === to[column - 1];
      let cost = Math.min(last[column]! + 1, current[column - 1]! + 1, last[column - 1]! + (isSame ? 0 : 1));
      const isSwapped =
        row > 1 && column > 1 && from[row - 1] === to[column - 2] && from[row - 2] === to[column - 1];
      if (isSwapped) cost = Math.min(cost, beforeLast[column - 2]! + 1);
      current.push(cost);
    }
    beforeLast = last;
    last = current;
  }
  return last[to.length]!;
}
