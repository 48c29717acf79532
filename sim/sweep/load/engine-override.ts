/** `SKERRY_ENGINE` lets one computer use other engines than a shared scenario names. */

import { entriesOf, type Machines } from '../../engine/scenario/machines/spec.ts';
import { ModuleError } from '../../sandbox/modules/module-error.ts';

/** Whether a value of `--set` only chooses an engine. */
export const choosesEngine = (assignment: string): boolean => /^machines\.[^.=]+\.engine=/.test(assignment);

/**
 * The engine that the variable asks for, or undefined if it is not set.
 * @throws ModuleError the variable does not name an engine
 */
export function engineOverride(): 'installed' | 'embedded' | undefined {
  const wanted = process.env.SKERRY_ENGINE || undefined;
  if (wanted === undefined || wanted === 'installed' || wanted === 'embedded') return wanted;
  const [message, hint] = [`there is no engine "${wanted}"`, 'set the variable to installed or embedded'];
  throw new ModuleError([{ file: 'SKERRY_ENGINE', code: 'unsupported', message, hint }]);
}

/**
 * Adds the engine from `SKERRY_ENGINE` to the values of `--set`, which take precedence. That way it ends up in failure files and
 * printed commands, which then reproduce a run without the variable.
 * @throws ModuleError the variable does not name an engine
 */
export function withEngineOverride(set: readonly string[], machines: Machines = {}): readonly string[] {
  const wanted = engineOverride();
  if (wanted === undefined) return set;
  const keys = entriesOf(machines, 'service')
    .filter(([, { engine = 'installed' }]) => engine !== wanted)
    .map(([name]) => `machines.${name}.engine=`)
    .filter((key) => !set.some((assignment) => assignment.startsWith(key)));
  return [...set, ...keys.map((key) => key + wanted)];
}
