/** Rejects options that a function does not have. Test runners do not check types, so a misspelt one would be ignored. */
import { distances, hintFor, nameDistance } from '../check/names/nearest.ts';
import { isMap } from '../check/plain.ts';
import { scenarioFile } from '../engine/scenario/notation/schema.ts';
import type { Problem } from '../engine/scenario/problem.ts';
import { ScenarioError } from './input.ts';

const scenarioKeys: readonly string[] = Object.keys(scenarioFile.shape);

/**
 * @param caller what takes the options, for the message
 * @throws ScenarioError the options are no object, or one is unknown
 */
export function checkOptionNames(caller: string, options: unknown, known: readonly string[]): void {
  if (!isMap(options)) {
    const [message, hint] = ['the options must be an object', `write { ${known[0]}: … }`];
    throw new ScenarioError([{ file: caller, code: 'invalid-value', expected: ['map'], message, hint }]);
  }
  const problems = Object.keys(options)
    .filter((name) => !known.includes(name))
    .map((name): Problem => {
      const isMisplaced =
        scenarioKeys.includes(name) &&
        known.every((other) => nameDistance(name, other) >= distances.misspelt);
      const hint = isMisplaced ? 'it belongs in the scenario' : hintFor(name, known);
      return {
        file: caller,
        path: name,
        code: 'unknown-key',
        name,
        known,
        message: `there is no option "${name}"`,
        hint,
      };
    });
  if (problems.length > 0) throw new ScenarioError(problems);
}
