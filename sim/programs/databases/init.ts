/** Runs the `init` of a database. The result is an image, from which every run starts. */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { extname, join, resolve } from 'node:path';
import type { DatabaseSpec, InitProgram } from '../../engine/scenario/machines/spec.ts';
import { readTextSync } from '../../platform/text.ts';
import { ModuleError, near } from '../../sandbox/modules/module-error.ts';
import { type Dialect, QueryError, ScriptError } from './dialect.ts';
import { type DatabaseEngine, DatabaseError, type Image } from './engine.ts';
import { partForDatabase, upFiles, upPart } from './sql-migrations.ts';
import { Standalone } from './standalone.ts';

export interface InitScript {
  /** The absolute path of the script. */
  readonly file: string;
  readonly text: string;
}

const programEnding = /^\.([cm]?[jt]s|sh)$/;

/**
 * The scripts and programs of `init`, in order.
 * @throws ModuleError a file is missing
 */
export function readSteps(
  { init, database }: DatabaseSpec,
  dialect: Dialect,
  from: string,
): (InitScript | InitProgram)[] {
  return init.flatMap((step): (InitScript | InitProgram)[] => {
    if (typeof step !== 'string') return [step];
    const isProgram =
      programEnding.test(extname(step)) || (/\s/.test(step) && !existsSync(resolve(from, step)));
    if (isProgram) return [{ run: step, args: [], env: {} }];
    return filesAt(resolve(from, step), dialect.scriptEnding).map((file) => ({
      file,
      text: partForDatabase(upPart(readTextSync(file)), database),
    }));
  });
}

function filesAt(path: string, ending: string): string[] {
  const missing = (message: string) => new ModuleError([{ file: near(path), code: 'not-found', message }]);
  if (!existsSync(path)) throw missing('there is no such file or folder for "init"');
  if (!statSync(path).isDirectory()) return [path];
  const names = upFiles(
    readdirSync(path, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith(ending)),
  );
  if (names.length === 0)
    throw missing(
      `this folder has no ${ending} file for "init"; if its migrations are programs, write the command that runs them`,
    );
  return names.map((name) => join(path, name));
}

/** Whether the result of a script may depend on other files of this computer, such as those of an extension. */
export const readsOtherFiles = ({ text }: InitScript): boolean =>
  /\b(create|alter)\s+(extension|text\s+search)\b|\bcopy\b(?![^;]*\bfrom\s+stdin\b)|\b(pg_read_|pg_ls_|pg_stat_file|lo_import)|\b(load|language\W+c)\b/i.test(
    text,
  );

/** The data of a database while its `init` runs. */
export class ImageBuilder {
  readonly engine: DatabaseEngine;
  readonly dialect: Dialect;
  /** With the settings that apply during the preparation. */
  readonly spec: DatabaseSpec;
  image: Image;
  /** Each start has other random bytes, so that keys which steps generate do not collide. */
  #starts = 0;
  readonly #date: string | undefined;

  /** @param date see `Scenario.date` */
  constructor(engine: DatabaseEngine, dialect: Dialect, spec: DatabaseSpec, date?: string) {
    this.#date = date;
    this.engine = engine;
    this.dialect = dialect;
    this.spec = { ...spec, settings: { ...spec.settings, ...dialect.preparationSettings } };
    this.image = engine.emptyImage(spec);
  }

  /**
   * Runs scripts, and returns the new image. The first call also creates the user and the database.
   * @throws ModuleError a statement has failed
   * @throws DatabaseError the server does not start, for example because of a setting
   */
  run(scripts: readonly InitScript[]): Image {
    if (this.#starts > 0 && scripts.length === 0) return this.image;
    const { spec, dialect } = this;
    const { user: _, database: __, ...anonymous } = spec;
    const instance = this.engine.instantiate(this.image, spec);
    try {
      const server = new Standalone(instance, dialect, { seed: ++this.#starts }, this.#date);
      for (const text of this.#starts === 1 ? dialect.setUp(spec) : [])
        runScript(server, anonymous, dialect, { file: spec.service, text });
      for (const script of scripts) runScript(server, spec, dialect, script);
      server.shutDown();
      this.image = instance.snapshot();
      return this.image;
    } finally {
      instance.release();
    }
  }
}

/** Runs a script in a session of its own, so that its settings do not affect the next script. */
function runScript(server: Standalone, spec: DatabaseSpec, dialect: Dialect, script: InitScript): void {
  const session = server.connect(spec);
  let line = 1;
  try {
    for (const statement of dialect.split(script.text)) {
      line = statement.line;
      server.run(session, statement);
    }
    session.close();
  } catch (error) {
    if (!(error instanceof QueryError || error instanceof ScriptError || error instanceof DatabaseError))
      throw error;
    throw new ModuleError([
      {
        file: near(script.file),
        line: error instanceof ScriptError ? error.line : line,
        column: 1,
        code: 'invalid-file',
        message: `"init" has failed: ${error.message}`,
        ...(error instanceof DatabaseError && error.hint !== undefined && { hint: error.hint }),
      },
    ]);
  }
}
