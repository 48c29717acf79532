/**
 * Native addons could do anything to the real machine. Those that are known to only compute are loaded. All others look absent
 * to a package that can do without them, and are unsupported otherwise.
 */
import { createRequire } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { unguarded } from '../../guards/guards.ts';
import { framesOf, isOwnFrame, stackHere } from '../../guards/nondeterminism.ts';
import { packageOf, type Refusal, refusalHere, refuse } from '../../guards/unsupported.ts';
import { isInPackage } from '../../loader/resolver.ts';
import { memoized } from '../crypto/memo.ts';
import type { EventLoop } from '../loop/event-loop.ts';
import type { Untyped } from '../node-library.ts';
import type { Project } from '../project.ts';
import { callAndWait } from './blocking-call.ts';

const load = (file: string): Untyped => unguarded(() => createRequire(file)(file));

/**
 * Remembers results. Hashing a password is meant to take long, and the serial runs of `model: self` hash the same
 * passwords again and again.
 */
const once = <T>(call: readonly unknown[], compute: () => T): T => memoized(JSON.stringify(call), compute);

/**
 * The addons that only compute, by package. The JavaScript of these packages draws the salts, so results depend on the
 * arguments alone.
 */
const computing: Readonly<Record<string, (file: string, loop: EventLoop) => object>> = {
  bcrypt(file, loop) {
    const addon = load(file);
    const slow =
      (name: string) =>
      (...all: Untyped[]) =>
        once([file, name, all], () => addon[name](...all));
    const real: Untyped = {
      gen_salt_sync: addon.gen_salt_sync,
      get_rounds: addon.get_rounds,
      encrypt_sync(password: unknown, salt: string) {
        const hash = slow('encrypt_sync')(password, salt);
        // A login usually follows.
        once([file, 'compare_sync', [password, hash]], () => true);
        return hash;
      },
      compare_sync: slow('compare_sync'),
    };
    const later =
      (name: string) =>
      (...all: Untyped[]) => {
        const done = all.pop();
        loop.work(
          name,
          () => real[`${name}_sync`](...all),
          (error, result) => done(error ?? undefined, result),
        );
      };
    return { ...real, gen_salt: later('gen_salt'), encrypt: later('encrypt'), compare: later('compare') };
  },
  argon2: (file, loop) => ({
    hash: (...all: Untyped[]) =>
      new Promise((resolve, reject) => {
        // Versions before 0.40 take a callback.
        const done = typeof all.at(-1) === 'function' ? all.pop() : undefined;
        const compute = () =>
          Buffer.from(
            once([file, all], () => callAndWait(file, 'hash', all, done !== undefined) as Uint8Array),
          );
        loop.work('argon2', compute, done ?? ((error, hash) => (error ? reject(error) : resolve(hash))));
      }),
  }),
};

/** Accelerators that packages look for when they first need them, long after they were loaded. */
const optional =
  /^(bufferutil|utf-8-validate|fsevents|cpu-features|pg-native|libpq|snappy|kerberos|@msgpackr-extract\/.*)$/;

const insteadOf = (name: string): string =>
  /sqlite|libsql/.test(name)
    ? 'use Postgres as a service of the scenario, or a SQLite in WebAssembly, such as sql.js'
    : 'use a package in JavaScript or WebAssembly in its place, for example behind an environment variable';

/** The addons of one thread. */
export class Addons {
  readonly #project: Project;
  readonly #loop: EventLoop;
  /** How many modules of packages are being loaded, one inside the other. */
  #depth = 0;
  /** The addon that the package which is being loaded did not get. */
  #missing: Refusal | undefined;

  constructor(project: Project, loop: EventLoop) {
    this.#project = project;
    this.#loop = loop;
  }

  /** @param file its real path */
  load(file: string): object {
    const name = packageOf(file) ?? basename(file);
    const known = computing[name];
    if (known !== undefined) return known(file, this.#loop);
    if (!optional.test(name) && !this.#project.isOptional(name)) {
      const refusal = refusalHere(`the native addon ${name}`, insteadOf(name));
      if (this.#depth === 0) refuse(refusal);
      this.#missing ??= refusal;
    }
    const error = new Error(`Cannot find module '${this.#project.pathOf(file)}'`);
    throw Object.assign(error, { code: 'MODULE_NOT_FOUND' });
  }

  /** Runs a module. If a package fails to load after it has missed an addon, it needs that addon. */
  loading<T>(file: string, run: () => T): T {
    if (!isInPackage(file)) return run();
    this.#depth += 1;
    let isLoaded = false;
    try {
      const result = run();
      isLoaded = true;
      return result;
    } finally {
      this.#depth -= 1;
      const missing = this.#missing;
      if (this.#depth === 0) this.#missing = undefined;
      if (this.#depth === 0 && !isLoaded && missing !== undefined) refuse(missing);
    }
  }

  /** What replaces the package `bindings`, which would look for an addon by the real paths in a stack trace. */
  finder(file: string): object | undefined {
    if (!file.endsWith(join('node_modules', 'bindings', 'bindings.js'))) return undefined;
    return (wanted: string | { readonly bindings?: string } = {}) => {
      const name = typeof wanted === 'string' ? wanted : (wanted.bindings ?? 'bindings');
      const caller = unguarded(() => framesOf(stackHere()).find((frame) => !isOwnFrame(frame))) ?? file;
      const root = this.#project.sources.resolver.packageAround(dirname(caller))?.folder ?? '';
      return this.load(join(root, 'build', 'Release', name.replace(/(\.node)?$/, '.node')));
    };
  }
}
