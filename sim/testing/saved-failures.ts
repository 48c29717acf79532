/** Keeps the failures of a test in `__skerry__` beside its file, for tests that no command can replay. They are meant to be committed. */
import { existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { z } from 'zod';
import { newerFormat } from '../check/format-version.ts';
import { isMap, propertiesOf } from '../check/plain.ts';
import { withSlashes } from '../platform/paths.ts';
import { sha256 } from '../platform/program-hash.ts';
import { readTextSync } from '../platform/text.ts';
import { masked, maskedExcept, missingSecrets, unmasked } from '../programs/secrets/secrets.ts';
import { readSource } from '../sandbox/modules/whole-file.ts';
import type { CurrentTest } from './current-test.ts';
import { type DrawnValues, type Draws, isArbitrary } from './draws.ts';
import { ScenarioError } from './input.ts';
import { namelessTest, withoutNumber, withoutSeed } from './test-names.ts';

/** All that it takes to repeat a run. */
export interface TestCase<Plan> {
  readonly seed: string;
  readonly drawn: DrawnValues;
  /** Its faults, as plain data. Without it, the seed chooses them. */
  readonly plan?: Plan | undefined;
}

export interface SavedFailure<Plan> extends TestCase<Plan> {
  /** The first line of its error, for whoever reads the file. */
  readonly error: string;
  /** A hash of the options that the test had. */
  readonly options: string;
  /** The values that it drew, as text. `drawn` only says how to find them, and another fast-check may find others. */
  readonly values?: readonly string[] | undefined;
  /** Set unless it is from release 0.1.0, in which several tests could have one entry. */
  readonly isOwn?: true;
  /** Is not stored: whether it was read from another entry than the test's own, and so may be the failure of another test. */
  readonly mayBeForeign?: boolean;
}

/** The failures of each test. */
type Tests<Plan> = Record<string, SavedFailure<Plan>[]>;

const textOf = ({ seed, drawn, plan }: TestCase<unknown>): string => JSON.stringify([seed, drawn, plan]);

const hashMarkOf = (name: string): string => ` #${sha256(name).slice(0, 8)}`;

const keyIn = (all: Tests<unknown>, name: string): string =>
  Object.keys(all).find((key) => key.endsWith(hashMarkOf(name))) ?? name;

/** Release 0.1.0 made a new entry for each seed in the title of a `test.prop`. */
function byStableName<Plan>(stored: Tests<Plan>): Tests<Plan> {
  const all: Tests<Plan> = Object.create(null);
  for (const [key, failures] of Object.entries(stored))
    all[withoutSeed(key)] = [...failures, ...(all[withoutSeed(key)] ?? [])];
  return all;
}

const StoredTests = z.record(
  z.string(),
  z.array(
    z.looseObject({
      seed: z.string(),
      drawn: z.looseObject({ paths: z.array(z.unknown()) }),
      values: z.array(z.string()).optional(),
    }),
  ),
);

/** Format 1 has only the tests, with their names as its keys. */
const schema = 2;

/** Options as text. A protocol or a check counts by its name, so that a fix in its code does not make it another one. */
export const identityOf = (options: unknown): string =>
  JSON.stringify(options, (key, value) => {
    if (isArbitrary(value)) return 'an arbitrary';
    return key !== '' && isMap(value) && typeof value.name === 'string' && 'about' in value
      ? value.name
      : value;
  });

/** Older failures of a test are dropped, except those of release 0.1.0, whose merged entries may have more. */
const failuresMax = 10;

export class SavedFailures<Plan> {
  readonly file: string;
  /** Why the latest failure could not be saved. */
  problem: string | undefined;
  readonly #testFile: string;
  readonly #name: string;
  readonly #formerName: string;
  readonly #isFromSource: boolean;
  readonly #options: string;
  /** The failures that the test had before this object saved any. */
  #earlier: SavedFailure<Plan>[] | undefined;

  /** @param options the identity of those of the test */
  constructor({ file, name, formerName, isFromSource }: CurrentTest, options: string) {
    this.file = withSlashes(join(dirname(file), '__skerry__', `${basename(file)}.json`));
    this.#testFile = file;
    this.#name = name;
    this.#formerName = formerName;
    this.#isFromSource = isFromSource;
    this.#options = sha256(options).slice(0, 12);
  }

  /**
   * The failures of this test, the latest first.
   * @param warn is told of those that cannot run
   * @param adapt is called for those that had other options. It returns the case to run, or why there is none
   * @throws ScenarioError if the file is damaged
   */
  async read(
    warn: (text: string) => void,
    adapt: (failure: SavedFailure<Plan>) => Promise<TestCase<Plan> | string>,
  ): Promise<SavedFailure<Plan>[]> {
    const stored = this.#readAll();
    const listOf = (name: string) => unmasked(stored[keyIn(stored, name)] ?? [], dirname(this.file));
    const former =
      this.#formerName === this.#name ? [] : listOf(this.#formerName).filter(({ isOwn }) => !isOwn);
    // A test whose number depends on the order of the calls may have had another one when it failed.
    const isTwin = (name: string) =>
      this.#isFromSource && name !== this.#name && withoutNumber(name) === withoutNumber(this.#name);
    const others = [...former, ...Object.keys(stored).filter(isTwin).flatMap(listOf)];
    const runnable: SavedFailure<Plan>[] = [];
    for (const failure of [...listOf(this.#name), ...others]) {
      const adapted = failure.options === this.#options ? failure : await adapt(failure);
      const missing = missingSecrets(failure.plan);
      const mayBeForeign = others.includes(failure);
      if (missing !== undefined) warn(`a saved failure of "${this.#name}" is skipped: ${missing}`);
      else if (typeof adapted !== 'string') runnable.push({ ...failure, ...adapted, mayBeForeign });
      else if (!mayBeForeign) warn(this.#outdated(`${adapted}, so it is skipped`));
    }
    return runnable;
  }

  /**
   * The names of the entries that belong to none of these tests.
   * @param isMentioned whether a test or a suite with this title may exist, too
   */
  orphans(names: readonly string[], isMentioned = (_title: string) => false): string[] {
    const stored = this.#readAll();
    const ordinals = ['', ...Array.from({ length: 8 }, (_, at) => ` (${at + 2})`)];
    return Object.keys(stored).filter((key) => {
      const name = withoutNumber(key);
      if (name === namelessTest || names.includes(key) || names.includes(name)) return false;
      const isMasked = (each: string) => ordinals.some((ordinal) => key.endsWith(hashMarkOf(each + ordinal)));
      return !name.split(' > ').every(isMentioned) && !names.some(isMasked);
    });
  }

  /**
   * The warnings for a failure that has passed, if that may not be thanks to a fix.
   * @param isDisarmed whether some of its faults had no effect
   */
  doubtsAbout(failure: SavedFailure<Plan>, { generatedTexts }: Draws, isDisarmed: boolean): string[] {
    if (failure.mayBeForeign) return [];
    return [
      ...(isDisarmed
        ? [this.#outdated('no longer tests anything, because its faults do not take effect')]
        : []),
      ...[this.#otherValuesText(failure, generatedTexts) ?? []].flat(),
    ];
  }

  /** @param values those that it has drawn now. After a fix, a run may draw more or fewer */
  #otherValuesText({ values: saved }: SavedFailure<Plan>, values: readonly string[]): string | undefined {
    if (saved === undefined)
      return values.length === 0
        ? undefined
        : this.#outdated(
            `passes with ${values.join(', ')}, but may have had other values under an older fast-check`,
          );
    return saved.every((text, at) => text === (values[at] ?? text) || missingSecrets(text) !== undefined)
      ? undefined
      : this.#outdated(
          `had the values ${saved.join(', ')}, but passes with ${values.join(', ')}, because an arbitrary or fast-check has changed`,
        );
  }

  /**
   * It takes the place of an equal failure, and of the one that was last saved through this object.
   * @param replaced a further one whose place it takes
   */
  save(testCase: TestCase<Plan>, values: readonly string[], error: string, replaced = testCase): void {
    const { seed, drawn, plan } = testCase;
    const all = this.#readAll();
    const key = keyIn(all, this.#name);
    this.#earlier ??= all[key] ?? [];
    const gone = [testCase, replaced].map(textOf);
    const others = this.#earlier.filter((each) => !gone.includes(textOf(unmasked(each, dirname(this.file)))));
    const saved = {
      error: masked(error).split('\n')[0]!.slice(0, 200),
      options: this.#options,
      isOwn: true as const,
      seed,
      values,
      drawn,
      plan,
    };
    all[key] = [saved, ...others].filter(({ isOwn }, at) => at < failuresMax || !isOwn);
    try {
      mkdirSync(dirname(this.file), { recursive: true });
      // A runner may end the process at any moment.
      writeFileSync(
        `${this.file}.${process.pid}`,
        `${JSON.stringify({ schema, tests: this.#masked(all) }, null, 1)}\n`,
      );
      renameSync(`${this.file}.${process.pid}`, this.file);
    } catch (cause) {
      this.problem = `it could not be saved: ${(cause as Error).message}`;
    }
  }

  /**
   * The file must also work where the env files are missing, as in CI. So what the test's own source shows stays as it is, such as a
   * machine with the name of a host, and a masked name ends with a hash by which its test finds it.
   */
  #masked(all: Tests<Plan>): Tests<Plan> {
    const source = readSource(this.#testFile);
    return Object.fromEntries(
      Object.entries(all).map(([name, failures]) => {
        const shown = maskedExcept(name, source);
        return [shown === name ? name : shown + hashMarkOf(name), maskedExcept(failures, source)];
      }),
    );
  }

  #outdated(why: string): string {
    return `a saved failure of "${this.#name}" ${why}; delete it from ${this.file}`;
  }

  #readAll(): Tests<Plan> {
    if (!existsSync(this.file)) return Object.create(null);
    let stored: unknown;
    try {
      stored = JSON.parse(readTextSync(this.file));
    } catch {
      // It is reported below.
    }
    const problem = { file: this.file, code: 'invalid-file' } as const;
    const { schema: format, tests } = propertiesOf(stored);
    const newer = newerFormat(format, schema);
    if (newer !== undefined) throw new ScenarioError([{ ...problem, ...newer }]);
    const all = format === schema ? tests : stored;
    if (StoredTests.safeParse(all).success) return byStableName(all as Tests<Plan>);
    throw new ScenarioError([
      {
        ...problem,
        message: 'it is not a list of saved failures',
        hint: 'restore it from version control, or delete it',
      },
    ]);
  }
}
