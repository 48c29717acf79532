/** The sentences of a page, which must treat the names of machines differently from other words. */

import type { CounterexampleStep } from '../../sim/engine/index.ts';
import { stepText } from './counterexample.ts';
import { plainOperation } from './plain.ts';
import type { PluginWords } from './plugin.ts';

/** The first letter becomes a capital, unless it belongs to the name of a machine. */
export function capitalized(text: string, names: readonly string[] = []): string {
  const isName = /^[a-z]+\d|^\S+:/.test(text) || names.includes(/^[\w-]*/.exec(text)![0]);
  return isName ? text : `${text[0]?.toUpperCase() ?? ''}${text.slice(1)}`;
}

/** Splits a sentence into the names of machines and the rest. A name such as `store` may also be a word, so it only counts in the subject. */
export function partsOfSentence(text: string, names: readonly string[]): { text: string; isName: boolean }[] {
  const subjectLength = /^[\w-]+(?:(?:,| →) [\w-]+)*/.exec(text)?.[0].length ?? 0;
  let at = 0;
  return text.split(/((?<![\w/-])[A-Za-z_][\w-]*(?![\w/-]|\.\w))/).map((part) => {
    at += part.length;
    return { text: part, isName: names.includes(part) && (/\d$/.test(part) || at <= subjectLength) };
  });
}

export function stepSentence(
  step: CounterexampleStep,
  names: readonly string[],
  plugins?: readonly PluginWords[],
): string {
  // The reader has just read how the guarantee was violated.
  if (step.type === 'violation') return 'This violates the guarantee.';
  if (step.type !== 'operation') return capitalized(stepText(step, true, plugins), names);
  // No arrow shows on which machine a client has called a function.
  const { by } = step.operation.answer ?? {};
  const text = plainOperation(step.operation);
  return capitalized(by === undefined || text.includes(` on ${by}`) ? text : `${text} (on ${by})`, names);
}

/** Ends a sentence, unless it ends with punctuation of its own, or with something that a full stop would seem to be part of. */
export const withFullStop = (text: string): string => text.replace(/(?<=[\w)\]"])$/, '.');
