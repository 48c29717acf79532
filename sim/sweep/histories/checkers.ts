/** Checkers by name, and models in modules of users. */
import { type Checker, checkers, modelChecker } from '../../check/checkers.ts';
import type { Model } from '../../check/models/model.ts';
import { spelledAsKnown } from '../../check/names/letter-case.ts';
import { ModuleError, near } from '../../sandbox/modules/module-error.ts';

/** Whether a name is a path: `./bank.ts`. */
export const isModelFile = (name: string): boolean => /\.[cm]?[jt]s$/.test(name) || /^\.{0,2}\//.test(name);

/**
 * A built-in checker, or one of linearizability for the model that a module exports by default.
 * @throws RangeError if there is no such checker
 * @throws ModuleError if the module cannot be loaded, or its default export is not a model
 */
export async function checkerFrom(name: string): Promise<Checker> {
  const known = checkers.get(spelledAsKnown(name, checkers.keys()));
  if (known !== undefined) return known;
  if (!isModelFile(name)) throw new RangeError(`there is no checker "${name}"`);
  // The loader is imported on first use: only users' modules need it, and it takes longer to load than most of skerry.
  const { loadModule } = await import('../../sandbox/modules/modules.ts');
  const { watchLoading } = await import('../../sandbox/harness/this-thread.ts');
  const { exports, file } = await loadModule(name, { wanted: ['default'], watch: watchLoading });
  const wrong = problemIn(exports.default);
  if (wrong === undefined) return modelChecker(exports.default as Model);
  const hint = 'expected export default defineModel({ … }), with defineModel from skerry/check';
  const message = `its default export is not a model: ${wrong}`;
  throw new ModuleError([{ file: near(file), code: 'invalid-file', message, hint }]);
}

const shapes = {
  name: 'string',
  about: 'string',
  vocabulary: 'object',
  key: 'function',
  step: 'function',
  isReadOnly: 'function',
  isOverwrite: 'function',
  why: 'function',
} as const;

/** What a value lacks to be a model; undefined if it is one. */
function problemIn(value: unknown): string | undefined {
  if (typeof value !== 'object' || value === null)
    return `it is ${value === null ? 'null' : `a ${typeof value}`}`;
  const fields = value as Readonly<Record<string, unknown>>;
  if (!('initial' in fields)) return '"initial" is missing';
  const wrong = Object.entries(shapes).find(
    ([name, type]) => typeof fields[name] !== type || fields[name] === null,
  );
  if (wrong === undefined) return undefined;
  const [name, type] = wrong;
  return fields[name] === undefined
    ? `"${name}" is missing`
    : `"${name}" is not ${type === 'object' ? 'an' : 'a'} ${type}`;
}
