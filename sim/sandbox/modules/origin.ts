/** Finds the module that exports a value. */
import { isAbsolute } from 'node:path';
import { fileURLToPath } from 'node:url';
import { scopesOf, scriptUrlOf } from './inspector.ts';

/** A top-level variable of a module. */
export interface VariableOrigin {
  readonly file: string;
  readonly variable: string;
}

/**
 * @param witness a function that is written in the module in question
 * @returns undefined if no variable around `witness` holds the value
 */
export function originOf(value: object, witness: object): VariableOrigin | undefined {
  const variables = scopesOf(witness).flatMap((scope) => Object.entries(scope));
  // An inner variable may shadow a top-level one, so only the outermost of each name counts.
  const [variable] =
    variables.find(
      ([name, held], at) => held === value && variables.findIndex(([other]) => other === name) === at,
    ) ?? [];
  if (variable === undefined) return undefined;
  const url = scriptUrlOf(witness);
  const file = url.startsWith('file:') ? fileURLToPath(url) : url;
  return isAbsolute(file) ? { file, variable } : undefined;
}
