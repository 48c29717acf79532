/**
 * Native addons could do anything to the real machine. Those that are known to only compute are loaded, and so is SQLite. Any other
 * looks absent at first, so that a package which can do without it does. If the import fails instead, the run starts again, and the
 * package gets a placeholder. The run is unsupported only when that is used.
 */

import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { propertiesOf } from '../../../check/plain.ts';
import type { Encounter } from '../../../engine/world/programs/missing-features.ts';
import { unguarded } from '../../../sandbox/guards/guards.ts';
import { framesOf, isOwnFrame, stackHere } from '../../../sandbox/guards/nondeterminism.ts';
import { restartRun } from '../../../sandbox/guards/restart.ts';
import { packageOf, type Refusal, refusalHere, refuse } from '../../../sandbox/guards/unsupported.ts';
import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import { markSalt, withCostOf } from '../crypto/bcrypt.ts';
import { memoized } from '../crypto/memo.ts';
import type { SocketProcess } from '../net/system.ts';
import type { Project } from '../project.ts';
import { betterSqlite3 } from '../sqlite/better-sqlite3.ts';
import { callAndWait } from './blocking-call.ts';
import { placeholder } from './placeholder.ts';

const load = (file: string): Untyped => unguarded(() => createRequire(file)(file));

/**
 * Remembers results. Hashing a password is meant to take long, and the serial runs of `model: self` hash the same
 * passwords again and again.
 */
const once = <T>(call: readonly unknown[], compute: () => T): T => memoized(JSON.stringify(call), compute);

/**
 * The addons that only compute, by package. The salts are drawn in JavaScript, so results depend on the
 * arguments alone.
 */
const computing: Readonly<Record<string, (file: string, system: SocketProcess) => object>> = {
  bcrypt(file, { loop, host }) {
    const addon = load(file);
    const slow =
      (name: string) =>
      (...all: Untyped[]) =>
        once([file, name, all], () => addon[name](...all));
    const real: Untyped = {
      gen_salt_sync: (minor: string, cost: number, bytes: Buffer) =>
        addon.gen_salt_sync(minor, cost, markSalt(bytes, host.run.setUp)),
      get_rounds: addon.get_rounds,
      encrypt_sync(password: unknown, salt: string) {
        if (withCostOf(salt) !== salt)
          return withCostOf(addon.encrypt_sync(password, withCostOf(salt)), salt);
        const hash = slow('encrypt_sync')(password, salt);
        // A login usually follows.
        once([file, 'compare_sync', [password, hash]], () => true);
        return hash;
      },
      compare_sync: (password: unknown, hash: string) => slow('compare_sync')(password, withCostOf(hash)),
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
  '@node-rs/argon2'(file, { loop, library }) {
    const addon = load(file);
    const functions = ['hash', 'hashRaw', 'verify'].flatMap((name) => {
      const now = (first: unknown, second: Untyped, options?: object) => {
        const all =
          name === 'verify'
            ? [first, second, options]
            : [first, { ...second, salt: second?.salt ?? library.require('crypto').randomBytes(16) }];
        return once([file, name, all], () => addon[`${name}Sync`](...all));
      };
      const later = (...all: Parameters<typeof now>) =>
        new Promise((resolve, reject) =>
          loop.work(
            'argon2',
            () => now(...all),
            (error, result) => (error ? reject(error) : resolve(result)),
          ),
        );
      return [
        [`${name}Sync`, now],
        [name, later],
      ];
    });
    return { ...addon, ...Object.fromEntries(functions) };
  },
  argon2: (file, { loop }) => ({
    // Versions before 0.28 get their constants from the addon.
    ...load(file),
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

/** Functions that only tune an addon, and that programs call when they start. */
const tuning: Readonly<Record<string, RegExp>> = { sharp: /^(cache|concurrency|simd|block)$/ };

const refusalOf = (name: string): Refusal =>
  refusalHere(
    `the native addon ${name}`,
    /sqlite|libsql/.test(name)
      ? 'use better-sqlite3 or node:sqlite, or Postgres as a service of the scenario'
      : `switch off the feature that uses it, or replace the package with a mock in the machine's entry: modules: { "${name}": ./mock.js }`,
  );

/** A module whose code is running. */
interface Import {
  readonly file: string;
  /** The last addon that has looked absent during it, as a key of `Project.neededAddons`. */
  missed?: string;
  /** Set if it has used a placeholder. */
  refusal?: Refusal;
}

/** The addons of one thread. */
export class Addons {
  readonly #project: Project;
  readonly #system: SocketProcess;
  /** One inside the other. */
  readonly #imports: Import[] = [];
  /** By the file of each module that has tried to copy the members of a placeholder. */
  readonly #copiedMembers = new Map<string | undefined, ProxyHandler<object>>();

  constructor(project: Project, system: SocketProcess) {
    this.#project = project;
    this.#system = system;
  }

  /** @param file its real path */
  load(file: string): object {
    const holder = packageOf(file) ?? `.${this.#project.pathOf(file)}`;
    if (holder === 'better-sqlite3') return betterSqlite3(file, this.#system);
    const known = computing[holder.replace(/-(linux|darwin|win32).*/, '')];
    if (known !== undefined) return known(file, this.#system);
    const chain = this.#imports.slice(this.#imports.findLastIndex(({ file }) => !packageOf(file)) + 1);
    const packages = chain.map(({ file }) => packageOf(file)!);
    // Binaries often come in a package for each platform, which nobody imports by name.
    const name =
      [holder, ...packages.toReversed()].find((name) => !/linux|darwin|win32/.test(name)) ?? holder;
    if (!optional.test(holder)) {
      const [outermost] = chain;
      const key = `${outermost?.file} ${file}`;
      const isNeeded = outermost === undefined || this.#project.neededAddons.has(key);
      const isOptional = this.#project.isOptional(holder);
      if (isNeeded && !isOptional) return this.#placeholder(name, file, packages);
      if (outermost !== undefined && !isOptional) outermost.missed = key;
      this.#note(name, { signs: [name, basename(file)] });
    }
    const path = this.#project.pathOf(file);
    this.#system.host.run.missingFeatures.hiddenAddons.add(path);
    const error = new Error(`Cannot find module '${path}'`);
    throw Object.assign(error, { code: 'MODULE_NOT_FOUND' });
  }

  /** Runs a module. If a package fails to load after it has missed an addon, it needs that addon. */
  loading<T>(file: string, run: () => T): T {
    this.#imports.push({ file });
    let isLoaded = false;
    try {
      const result = run();
      isLoaded = true;
      return result;
    } finally {
      const { missed, refusal } = this.#imports.pop()!;
      if (!isLoaded && missed !== undefined) restartRun(() => void this.#project.neededAddons.add(missed));
      else if (!isLoaded && refusal !== undefined) refuse(refusal);
    }
  }

  /** A copy of a placeholder is empty, so the module that has made it inherits the names that occur in the binary. */
  loaded(file: string, exports: () => unknown): void {
    const members = this.#copiedMembers.get(file);
    if (members === undefined) return;
    const copy = propertiesOf(exports());
    Reflect.setPrototypeOf(copy, new Proxy(Object.getPrototypeOf(copy) ?? {}, members));
  }

  /** @param importers the packages that may set the addon up while they are imported */
  #placeholder(name: string, file: string, importers: readonly string[]): object {
    this.#note(name, {});
    const addon: object = placeholder({
      used: (member) => {
        if (tuning[name]?.test(member)) return;
        const current = this.#imports.at(-1);
        if (current === undefined || !importers.includes(packageOf(current.file)!)) refuse(refusalOf(name));
        current.refusal ??= refusalOf(name);
      },
      listed: () => {
        const has = (member: unknown) =>
          typeof member === 'string' &&
          once([file, member], () =>
            unguarded(() => existsSync(file) && readFileSync(file).includes(`${member}\0`)),
          );
        const get = (plain: object, key: string | symbol) =>
          Reflect.get(!(key in plain) && has(key) ? addon : plain, key);
        this.#copiedMembers.set(this.#imports.at(-1)?.file, { get });
        this.#note(name, {
          explains: (text) => has(/(\w+)\)? is not a (function|constructor)/.exec(text)?.[1]),
        });
      },
    });
    return addon;
  }

  #note(name: string, errors: Pick<Encounter, 'signs' | 'explains'>): void {
    const { id, run } = this.#system.host;
    run.missingFeatures.note({ kind: 'addon', name, host: id, refusal: refusalOf(name), ...errors });
  }

  /** What replaces the package `bindings`, which would look for an addon by the real paths in a stack trace. */
  finder(file: string): object | undefined {
    if (!file.endsWith(join('node_modules', 'bindings', 'bindings.js'))) return undefined;
    return (wanted: string | { readonly bindings?: string } = {}) => {
      const name = typeof wanted === 'string' ? wanted : (wanted.bindings ?? 'bindings');
      const caller = unguarded(() => framesOf(stackHere()).find((frame) => !isOwnFrame(frame)))?.file ?? file;
      const root = this.#project.sources.resolver.packageAround(dirname(caller))?.folder ?? '';
      return this.load(join(root, 'build', 'Release', name.replace(/(\.node)?$/, '.node')));
    };
  }
}
