/** Runs the `init` of a service. The result is an image, from which every run starts. */
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { extname, join, resolve } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { ModuleError, near } from '../loader/module-error.ts';
import type { InitProgram, ServiceSpec } from '../scenario/machines/spec.ts';
import { type Dialect, QueryError, ScriptError } from './dialect.ts';
import { type Image, type ServiceEngine, ServiceError } from './engine.ts';
import { writeAtomically } from './real/cache.ts';
import { foldersOfProcess, temporaryFolder, writingFiles } from './real/temporary.ts';
import { Standalone } from './standalone.ts';

export interface InitScript {
  /** The absolute path of the script. */
  readonly file: string;
  readonly text: string;
}

/** Runs a migration program against a server with this specification and these data. Resolves with the data after its shutdown. */
export type Migration = (image: Image, spec: ServiceSpec) => Promise<Image>;

const programEnding = /^\.[cm]?[jt]s$/;
/** Matches the scripts that undo a migration, which tools keep next to those that apply it. */
const undoScript = /(^|[/._-])(down|undo)\.\w+$/;

/** The images of the last few scenarios, by key. */
const images = new Map<string, Image>();
const imagesMax = 4;

/**
 * The scripts and programs of `init`, in order.
 * @throws ModuleError a file is missing
 */
export function readSteps(
  { init }: ServiceSpec,
  dialect: Dialect,
  from: string,
): (InitScript | InitProgram)[] {
  return init.flatMap((step): (InitScript | InitProgram)[] => {
    if (typeof step !== 'string') return [step];
    if (programEnding.test(extname(step))) return [{ run: step, args: [], env: {} }];
    return filesAt(resolve(from, step), dialect.scriptEnding).map((file) => ({
      file,
      text: readFileSync(file, 'utf8'),
    }));
  });
}

/** Pads the numbers in a file name, so that `2_b.sql` comes before `10_a.sql`. */
const padded = (name: string): string => name.replace(/\d+/g, (digits) => digits.padStart(20, '0'));

function filesAt(path: string, ending: string): string[] {
  const missing = (message: string) => new ModuleError([{ file: near(path), code: 'not-found', message }]);
  if (!existsSync(path)) throw missing('there is no such file or folder for "init"');
  if (!statSync(path).isDirectory()) return [path];
  const names = readdirSync(path, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(ending) && !undoScript.test(name))
    .sort((a, b) => (padded(a) < padded(b) ? -1 : 1));
  if (names.length === 0) throw missing(`this folder has no ${ending} file for "init"`);
  return names.map((name) => join(path, name));
}

/**
 * Builds an image unless a thread of this process has done so. The main thread loads a scenario before its workers do.
 * @param key changes with everything from which the image follows
 * @param isLocal each thread builds its own, because the temporary folder needs Linux
 */
export async function sharedImage(key: string, build: () => Promise<Image>, isLocal = false): Promise<Image> {
  const name = `image-${key}`;
  const image =
    images.get(key) ?? (isLocal ? await build() : (readImage(name) ?? writeImage(name, await build())));
  images.delete(key);
  images.set(key, image);
  if (images.size > imagesMax) images.delete(images.keys().next().value!);
  return image;
}

function readImage(name: string): Image | undefined {
  for (const folder of foldersOfProcess()) {
    try {
      return deserialize(readFileSync(join(folder, name))) as Image;
    } catch {
      // The thread of this folder has not built the image, or has ended.
    }
  }
  return undefined;
}

function writeImage(name: string, image: Image): Image {
  const write = (path: string) => writeFileSync(path, serialize(image), { mode: 0o600 });
  writingFiles(() => writeAtomically(join(temporaryFolder(), name), write));
  return image;
}

/**
 * @throws ModuleError a statement or a migration has failed
 * @throws ServiceError the server does not start, for example because of a setting
 */
export async function buildImage(
  engine: ServiceEngine,
  dialect: Dialect,
  spec: ServiceSpec,
  steps: readonly (InitScript | Migration)[],
): Promise<Image> {
  const preparation = { ...spec, settings: { ...spec.settings, ...dialect.preparationSettings } };
  const { user: _, database: __, ...anonymous } = preparation;
  const setUp = dialect.setUp(spec).map((text) => ({ file: spec.service, text }));
  // Each start has other random bytes, so that keys which steps generate do not collide.
  let seed = 0;
  const afterScripts = (image: Image, scripts: readonly InitScript[]): Image => {
    if (seed > 0 && scripts.length === 0) return image;
    seed += 1;
    const instance = engine.instantiate(image, preparation);
    try {
      const server = new Standalone(instance, dialect, { seed });
      if (seed === 1) for (const script of setUp) runScript(server, anonymous, dialect, script);
      for (const script of scripts) runScript(server, preparation, dialect, script);
      server.shutDown();
      return instance.snapshot();
    } finally {
      instance.release();
    }
  };
  let image = engine.emptyImage(spec);
  const scripts: InitScript[] = [];
  for (const step of steps) {
    if (typeof step === 'function') image = await step(afterScripts(image, scripts.splice(0)), preparation);
    else scripts.push(step);
  }
  return afterScripts(image, scripts);
}

/** Runs a script in a session of its own, so that its settings do not affect the next script. */
function runScript(server: Standalone, spec: ServiceSpec, dialect: Dialect, script: InitScript): void {
  const session = server.connect(spec);
  let line = 1;
  try {
    for (const statement of dialect.split(script.text)) {
      line = statement.line;
      server.run(session, statement);
    }
    session.close();
  } catch (error) {
    if (!(error instanceof QueryError || error instanceof ScriptError || error instanceof ServiceError))
      throw error;
    throw new ModuleError([
      {
        file: near(script.file),
        line: error instanceof ScriptError ? error.line : line,
        column: 1,
        code: 'invalid-file',
        message: `"init" has failed: ${error.message}`,
        ...(error instanceof ServiceError && error.hint !== undefined && { hint: error.hint }),
      },
    ]);
  }
}
