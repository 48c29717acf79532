/** Reads scenario files, and the files that they extend. */

import { realpath } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { newerFormat, scenarioFormat } from '../../check/format-version.ts';
import { didYouMean, nearest } from '../../check/names/nearest.ts';
import { isMap, propertiesOf } from '../../check/plain.ts';
import { type Draft, readValue, Source } from '../../engine/scenario/notation/source.ts';
import { readYaml } from '../../engine/scenario/notation/yaml.ts';
import type { ProblemDetails } from '../../engine/scenario/problem.ts';
import { relativePath } from '../../platform/paths.ts';
import { shellWord } from '../../platform/shell.ts';
import { readText } from '../../platform/text.ts';
import { missingSecrets, unmasked } from '../../programs/secrets/secrets.ts';
import { watchLoading } from '../../sandbox/harness/this-thread.ts';
import { fileProblem, ModuleError, near } from '../../sandbox/modules/module-error.ts';
import { loadModule } from '../../sandbox/modules/modules.ts';
import { basesOf, extend } from '../extends.ts';
import { isFailureFile } from '../findings/failure-file.ts';
import { builtInScenarios, learntFileOf } from './scenario-files.ts';
import { builtInFolder } from './scenario-names.ts';

const isModule = (file: string): boolean => /\.[cm]?[jt]s$/i.test(file);
const isPath = (name: string): boolean =>
  /^\.{1,2}[/\\]|\.(ya?ml|json|[cm]?[jt]s)$/i.test(name) || isAbsolute(name);

/** Whether a file exports a protocol and no scenario. Only a module whose text mentions one is loaded to find out. */
export async function isProtocolModule(file: string): Promise<boolean> {
  if (!isModule(file) || !/\broles\b|\bconst protocol\b/.test(await readText(file))) return false;
  const loaded = await loadModule(file, { watch: watchLoading }).catch(() => undefined);
  const { scenario, default: standard, protocol } = loaded?.exports ?? {};
  return 'roles' in propertiesOf(scenario ?? standard ?? protocol);
}

/**
 * Reads a YAML or JSON file, or a module that exports a scenario, with everything that it inherits.
 * @param extending the files that extend it, outermost first
 * @throws ModuleError if a module cannot be loaded, and the error of the file system if `file` cannot be read
 */
export async function readDraft(file: string, extending: readonly string[] = []): Promise<Draft> {
  const chain = [...extending, await realpath(file)];
  if (!isModule(file)) return withBases(withSecrets(await readData(file), file), dirname(file), chain);
  if (await isProtocolModule(file)) {
    const hint = `run a YAML file next to it that has the line protocol: ./${basename(file)}`;
    throw new ModuleError([
      { file, code: 'invalid-file', message: 'it is a protocol, not a scenario', hint },
    ]);
  }
  const hint = `if this is your application, write a scenario for it first: skerry init ${shellWord(file)}`;
  const mayBeApplication = extending.length === 0 && !/skerry/.test(await readText(file));
  const { exports, modules } = await loadModule(file, {
    wanted: ['default', 'scenario'],
    watch: watchLoading,
  }).catch((error) => {
    if (!(error instanceof ModuleError && mayBeApplication)) throw error;
    const [first, ...others] = error.problems;
    throw new ModuleError([{ ...first!, hint: [first!.hint ?? [], hint].flat().join('; ') }, ...others]);
  });
  const value = exports.scenario ?? exports.default;
  if (
    mayBeApplication &&
    !['schema', 'extends', 'machines', 'protocol'].some((key) => key in propertiesOf(value))
  )
    throw new ModuleError([{ file, code: 'invalid-file', message: 'it exports no scenario', hint }]);
  const draft = readValue(value, file);
  draft.source.addImports(modules.map((path) => join(dirname(file), path)));
  return withBases(draft, dirname(file), chain);
}

/** JSON is YAML, too. Its `$schema` is only for editors. */
async function readData(file: string): Promise<Draft> {
  const draft = readYaml(await readText(file), file);
  if (!isMap(draft.source.root)) return draft;
  delete draft.source.root.$schema;
  // The `schema` of a file that extends this one would hide it.
  const newer = newerFormat(draft.source.root.schema, scenarioFormat);
  if (newer !== undefined)
    throw new ModuleError([draft.source.locate({ path: ['schema'], code: 'unsupported', ...newer })]);
  return draft;
}

/** A file that skerry has written has masks in place of secrets. Its description is only shown, so there they stay. */
function withSecrets(draft: Draft, file: string): Draft {
  const { root } = draft.source;
  const problems = Object.keys(isMap(root) ? root : {}).flatMap((key) => {
    if (key === 'about' || !isMap(root)) return [];
    root[key] = unmasked(root[key]!, dirname(file));
    const message = missingSecrets(root[key]);
    const hint = 'add that file, or write a test value in place of (secret:…)';
    return message === undefined
      ? []
      : draft.source.locate({ path: [key], code: 'not-found', message, hint });
  });
  return { ...draft, problems: [...draft.problems, ...problems] };
}

/**
 * Adds what a draft inherits. If that fails, the result is empty and has the problems.
 * @param folder where its relative paths start
 * @param chain the real paths of its file and of those that extend it
 * @param names the bases to add; by default, all
 */
export async function withBases(
  draft: Draft,
  folder: string,
  chain: readonly string[] = [],
  names = basesOf(draft),
): Promise<Draft> {
  const [name, ...later] = names;
  if (name === undefined) return draft;
  if (later.length === 0) return withBase(draft, name, folder, chain);
  // The bases are merged first, so that a `null` removes a key from all of them.
  let bases: Draft = { source: draft.source.over(draft.source, {}), problems: [] };
  for (const other of names.toReversed()) bases = await withBase(bases, other, folder, chain);
  return bases.problems.length > 0
    ? { ...bases, problems: [...draft.problems, ...bases.problems] }
    : extend(draft, bases, (path) => path);
}

/** The bases of a scenario file other than its learnt file. */
export const writtenBases = (draft: Draft, file: string): string[] =>
  basesOf(draft).filter((name) => resolve(dirname(file), name) !== resolve(learntFileOf(file)));

async function withBase(
  draft: Draft,
  name: string,
  folder: string,
  chain: readonly string[] = [],
): Promise<Draft> {
  const failed = (problems: Draft['problems']): Draft => ({
    source: new Source(draft.source.file),
    problems: [...draft.problems, ...problems],
  });
  const rejected = (details: ProblemDetails): Draft =>
    failed([draft.source.locate({ path: ['extends'], ...details })]);
  const file = near(isPath(name) ? resolve(folder, name) : join(builtInFolder, `${name.toLowerCase()}.yaml`));
  let base: Draft;
  try {
    const real = await realpath(file);
    if (await isFailureFile(file)) {
      const hint = `to make a scenario of it: skerry keep ${shellWord(file)}`;
      return rejected({ code: 'invalid-file', message: `cannot extend ${file}: it is a failure file`, hint });
    }
    if (chain.includes(real)) {
      const cycle = [...chain.slice(chain.indexOf(real)), real].map((path) => near(path)).join(' → ');
      return rejected({ code: 'conflict', message: `a scenario cannot extend itself: ${cycle}` });
    }
    base = await readDraft(file, chain);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === undefined) throw error;
    if (!isPath(name)) return rejected(await unknownBuiltIn(name));
    const problem = fileProblem(error as NodeJS.ErrnoException);
    return rejected({ ...problem, message: `cannot extend ${file}: ${problem.message}` });
  }
  if (base.problems.length > 0) return failed(base.problems);
  if (!isMap(base.source.root)) {
    return rejected({ code: 'invalid-file', message: `cannot extend ${file}: it is not a scenario` });
  }
  return extend(draft, base, (path) => relocate(path, dirname(file), folder));
}

function relocate(path: string, from: string, to: string): string {
  if (isAbsolute(path) || path.startsWith('file:') || resolve(from) === resolve(to)) return path;
  const moved = relativePath(to, resolve(from, path));
  return moved.startsWith('../') || isAbsolute(moved) ? moved : `./${moved}`;
}

async function unknownBuiltIn(name: string): Promise<ProblemDetails> {
  const known = (await builtInScenarios()).map((scenario) => scenario.name);
  const suggestion = nearest(name, known);
  return {
    code: 'unknown-name',
    name,
    known,
    suggestion,
    message: `there is no built-in scenario "${name}"`,
    hint: didYouMean(name, known) ?? `skerry list shows them; for a file, write ./${name}.yaml`,
  };
}
