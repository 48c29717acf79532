import { draw, everyGuard, everyPair } from './draw.ts';
import { nameOf, parseSpec, type Spec, UsageError } from './spec.ts';

/**
 * The services that the words of a command line select, each only once.
 * @throws UsageError a word is neither a seed, a range of seeds, a valid spec, `guards` nor `pairs`
 */
export function select(words: readonly string[]): Spec[] {
  return [...new Map(words.flatMap(specsOf).map((spec) => [nameOf(spec), spec])).values()];
}

function specsOf(word: string): Spec[] {
  if (word === 'guards') return everyGuard();
  if (word === 'pairs') return everyPair();
  const range = /^(\d+)(?:\.\.(\d+))?$/.exec(word);
  if (range === null) return [parseSpec(word)];
  const [first, last] = [Number(range[1]), Number(range[2] ?? range[1])];
  if (last < first) throw new UsageError(`The range ${word} ends before it begins.`);
  return Array.from({ length: last - first + 1 }, (_, index) => draw(first + index));
}
