/** Failure files: everything that it takes to repeat a failed run, as JSON. */

import { open } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import * as z from 'zod';
import { jsonTape } from '../../../reports/formats/json.ts';
import { parseTape } from '../../../reports/formats/stored.ts';
import { newerFormat } from '../../check/format-version.ts';
import { bySeverity } from '../../check/index.ts';
import type { Finding } from '../../engine/explain/finding.ts';
import { causeOf } from '../../engine/run/judging/causes.ts';
import type { Outcome } from '../../engine/run/outcome.ts';
import { runsProcesses } from '../../engine/scenario/machines/spec.ts';
import type { Scenario } from '../../engine/scenario/scenario.ts';
import { reasonsToKeep, type Shrunk } from '../../engine/search/shrink/shrunk.ts';
import { linuxChoiceNames } from '../../engine/world/programs/linux-choices.ts';
import type { FileLog, FilesRead } from '../../platform/files-read.ts';
import { version } from '../../platform/installation.ts';
import { joinPath } from '../../platform/paths.ts';
import { sha256 } from '../../platform/program-hash.ts';
import { readText, textFrom } from '../../platform/text.ts';
import { withRepliesText } from '../../programs/databases/replies.ts';
import type { Servers } from '../../programs/databases/server-facts.ts';
import {
  type EnvHashes,
  envHashesIn,
  masked,
  missingSecrets,
  unmasked,
} from '../../programs/secrets/secrets.ts';
import { near } from '../../sandbox/modules/module-error.ts';
import type { Builds } from '../../sandbox/modules/modules.ts';
import { writeWithFolder } from '../../sandbox/modules/whole-file.ts';

export interface Failure {
  /** The version of skerry that performed the run. */
  readonly version: string;
  /** The version of Node on which it ran: `24.1.0`. */
  readonly node: string;
  readonly scenario: {
    /** The name of the scenario in reports: `raft/partition`. */
    readonly name: string;
    readonly file: string;
    /** SHA-256 of the JSON of `value`, in hexadecimal. */
    readonly hash: string;
    readonly value: Scenario;
    /** The `--set` options that turned `file` into `value`. Absent if `value` cannot be compared with the file. */
    readonly set?: readonly string[] | undefined;
    /** The test that defines or generates the scenario, if it has no file of its own. */
    readonly owner?: string | undefined;
  };
  /** The program that ran; see `LoadedModule` for a user's module. */
  readonly program: {
    readonly hash: string;
    readonly modules: readonly string[];
    readonly builds?: Builds | undefined;
    readonly files?: FilesRead | undefined;
  };
  /** Which of `program.files` have changed since. Loading the failure with its program adds this. */
  readonly changedFiles?: readonly string[];
  /** Set if the runs were meant to pause threads at their locks, but their computer lacked `objdump`. */
  readonly lackedDisassembler?: true | undefined;
  /** The servers that ran, with their replies if the runs could be repeated to record them. */
  readonly services?: Servers | undefined;
  /** The untracked env files around the scenario. Their values are masked in the file, and restored when it is read. */
  readonly envFiles?: EnvHashes | undefined;
  readonly seed: string;
  readonly verdict: Outcome['verdict'];
  readonly violations: Outcome['violations'];
  readonly fingerprint: string;
  readonly events: number;
  /** The smallest failure found for the seed. */
  readonly shrunk?: KeptShrunk;
  /** Set if only a test can repeat the run, because the protocol or a check is a value in that test. */
  readonly test?: {
    /** Runs the test with this failure. */
    readonly command: string;
    /** The counterexample as the test reported it. */
    readonly report: string;
  };
}

/** A shrunk failure. Its scenario and seed reproduce the record of the run. */
export interface KeptShrunk extends Omit<Shrunk, 'outcome'> {
  readonly violations: Outcome['violations'];
  readonly fingerprint: string;
  readonly events: number;
}

/** The file is not a failure file, or this version cannot read it. */
export class FailureFileError extends Error {
  override readonly name = 'FailureFileError';
  readonly file: string;
  /**
   * `other`: the file was written by another program or command. `damaged`: edited, cut off, or not JSON.
   * `only-in-test`: it is valid, but only its test can run it. `needs-secrets`: its scenario has values from an env file that is missing.
   * `other-servers`: it names servers that the protocol no longer has.
   */
  readonly code:
    | 'not-found'
    | 'unreadable'
    | 'empty'
    | 'damaged'
    | 'other'
    | 'newer-version'
    | 'only-in-test'
    | 'needs-secrets'
    | 'other-servers';
  /** What is wrong, without the file name. */
  readonly reason: string;
  constructor(file: string, code: FailureFileError['code'], reason: string) {
    super(`${near(file)}: ${reason}`);
    this.file = file;
    this.code = code;
    this.reason = reason;
  }
}

/** The first released format has this number. */
const schemaNumber = 6;
const word = z.string();
const byPath = z.record(word, word);
const count = z.number().int().nonnegative();

const StoredViolation = z.looseObject({
  check: word,
  message: word,
  about: z.looseObject({}).default({}),
  atUs: z.number().optional(),
});

const fingerprint = z.string().regex(/^[0-9a-f]{16}$/, 'expected 16 hexadecimal digits');
const StoredSize = z.object({
  faults: count,
  operations: count,
  nodes: count,
  clients: count,
  virtualUs: z.number(),
});

const optionValue = z.union([z.number(), z.boolean(), word]);
const StoredSetting = z.discriminatedUnion('type', [
  z.object({ path: word, type: z.enum(['skew', 'drift', 'buggify', 'lock pauses', ...linuxChoiceNames]) }),
  z.object({ path: word, type: z.enum(['loss', 'duplicate', 'reorder']), odds: z.tuple([count, count]) }),
  z.object({ path: word, type: z.literal('slow sync'), eachUs: z.number().optional() }),
  z.object({ path: word, type: z.literal('option'), kind: word, value: optionValue, default: optionValue }),
]);

const StoredStep = z.object({ stage: word, operation: z.looseObject({ f: word }) }).optional();
const StoredDifference = z.discriminatedUnion('type', [
  z.object({ type: z.literal('history'), original: StoredStep, planned: StoredStep }),
  z.object({ type: z.literal('verdict'), original: word, planned: word }),
]);

const StoredSmallest = z.object({
  scenario: z.looseObject({ schema: z.number() }),
  /** `hashOf(scenario)`. */
  hash: word,
  seed: word,
  check: word,
  violations: z.array(StoredViolation).min(1),
  fingerprint,
  events: count,
  before: StoredSize,
  after: StoredSize,
  runs: count,
  wallMs: z.number(),
  passes: z.array(z.object({ name: word, runs: count, gains: count })).default([]),
  planDifference: StoredDifference.optional(),
  keptOperations: z.enum(reasonsToKeep).optional(),
  errors: z.object({ count, pass: word, first: word }).optional(),
  isCutShort: z.boolean(),
  ranOutOfTime: z.boolean().default(false),
  hasGivenUp: z.literal(true).optional(),
  /** `fault` is a line of the scenario's script, from 1. */
  necessity: z.array(z.object({ fault: count, isNeeded: z.boolean() })),
  neededSettings: z.array(StoredSetting).optional(),
  rareOrders: z
    .array(
      z.object({
        order: z.union([
          z.object({ type: z.enum(['setback', 'older', 'restart']), message: word, field: word }),
          z.object({ type: z.literal('overtaken'), message: word, by: word }),
          z.object({ type: z.enum(['duplicate', 'late']), message: word }),
        ]),
        host: word,
        event: count,
        passing: z.object({ runs: count, messages: count, alike: count }),
      }),
    )
    .optional(),
  /** The values of the draws, by label and ordinal. */
  draws: z.record(word, z.record(word, count)).optional(),
});

const Stored = z.object({
  schema: z.literal(schemaNumber).optional(),
  tool: z.literal('skerry'),
  version: word,
  node: word,
  scenario: z.object({
    name: word,
    file: word,
    hash: word,
    value: z.looseObject({ schema: z.number() }),
    set: z.array(word).optional(),
    owner: word.optional(),
  }),
  program: z.object({
    hash: word,
    modules: z.array(word),
    builds: z
      .record(word, z.object({ compiler: word.optional(), hash: word, processor: word.optional() }))
      .optional(),
    files: z.object({ contents: byPath, listings: byPath, lookups: byPath }).optional(),
  }),
  lackedDisassembler: z.literal(true).optional(),
  envFiles: z.record(word, word).optional(),
  seed: word,
  /** See `hashOfSeeds`. */
  seedsHash: word.optional(),
  verdict: z.enum(['passed', 'failed', 'inconclusive']),
  violations: z.array(StoredViolation),
  fingerprint,
  events: count,
  shrunk: StoredSmallest.optional(),
  services: z
    .record(
      word,
      z.object({
        engine: z.enum(['installed', 'embedded']),
        version: word,
        hash: word,
        replies: word.optional(),
      }),
    )
    .optional(),
  test: z.object({ command: word, report: word }).optional(),
});

/** SHA-256 of plain data in hexadecimal. The order of keys does not matter. */
export function hashOf(value: unknown): string {
  const sorted = JSON.stringify(value, (_, part: unknown) => {
    if (typeof part !== 'object' || part === null || Array.isArray(part)) return part;
    return Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1)));
  });
  return sha256(sorted);
}

/**
 * The path of a failure file: `.skerry/failures/raft-partition-42.json`.
 * @param variant tells scenarios with the same name apart; the path gets its hash
 */
export function failurePath(scenario: string, seed: string, variant?: unknown): string {
  const name = `${scenario}-${seed}`;
  let plain = name.replace(/[^\w.]+/g, '-').replace(/^[-.]+/, '');
  // Seeds may be any text, so different names could become the same file name.
  if (variant !== undefined || !/^[\w.-]{1,40}(\+[a-z-]+)?$/.test(seed) || plain.length > 120) {
    plain = `${plain.slice(0, 100)}-${hashOf([name, variant]).slice(0, 8)}`;
  }
  return joinPath('.skerry', 'failures', `${plain}.json`);
}

/**
 * Writes a failure file atomically, and creates its folder if necessary.
 * @param folder default: the working directory
 * @param path in that folder. Default: `failurePath`
 * @returns `path`
 */
export async function writeFailure(
  failure: Omit<Failure, 'version' | 'node'> & Partial<Pick<Failure, 'version'>>,
  folder = '.',
  path = failurePath(failure.scenario.name, failure.seed),
): Promise<string> {
  const { shrunk, services, version: writer = version(), ...rest } = failure;
  const stored = {
    schema: schemaNumber,
    tool: 'skerry',
    version: writer,
    node: process.versions.node,
    seedsHash: hashOfSeeds(masked({ seed: rest.seed, shrunk: shrunk && { seed: shrunk.seed } })),
    ...masked({ ...rest, ...(shrunk !== undefined && { shrunk: packShrunk(shrunk) }) }),
    ...(services && { services: withReplies(services, masked) }),
  };
  const file = resolve(folder, path);
  await writeWithFolder(file, `${JSON.stringify(stored, undefined, 2)}\n`);
  return path;
}

const withReplies = (services: Servers, change: (text: string) => string): Servers =>
  Object.fromEntries(
    Object.entries(services).map(([name, server]) => [
      name,
      server.replies === undefined ? server : { ...server, replies: withRepliesText(server.replies, change) },
    ]),
  );

/** What a failure file says about where the failure comes from; a `Loaded` has all of it. */
export interface FailureSource extends Omit<Failure['scenario'], 'value'> {
  readonly scenario: Scenario;
  readonly programHash: string;
  readonly builds?: Builds | undefined;
  readonly filesRead?: FileLog | undefined;
  readonly modules: readonly string[];
  readonly services?: Servers | undefined;
}

/** The field of a report that says what the runs of a program have read. */
export function filesOf({ filesRead }: Pick<FailureSource, 'filesRead'>): { readonly files?: FilesRead } {
  const files = filesRead?.files;
  return files === undefined ? {} : { files };
}

/** Whether a run was meant to pause threads at their locks, but could not find those. */
export const lacksDisassembler = ({ missingFeatures = [] }: Outcome): boolean =>
  missingFeatures.some(({ kind }) => kind === 'disassembler');

/** Whether the program is as it was when a failure was recorded, with all the files that it has read. */
export const hasSameProgram = (
  failure: Failure | undefined,
  { programHash }: Pick<FailureSource, 'programHash'>,
): boolean => failure?.program.hash === programHash && !failure.changedFiles?.length;

/**
 * A path that no other scenario and no other failure uses. The short name goes to the first scenario file that fails under it without
 * `--set`, and to the first failure of the seed.
 */
export async function ownFailurePath(source: FailureSource, finding: Finding): Promise<string> {
  const { name, file, hash, set, owner, programHash } = source;
  const { seed: whole, violations, fingerprint } = finding.outcome;
  // A run may show several bugs; all but the worst get a short hash in their name.
  const [cause, ...others] = violations.map(causeOf);
  const hasSeveral = others.some(
    (other) =>
      (other.name !== cause!.name || other.anomaly !== cause!.anomaly) && bySeverity(other, cause!) <= 0,
  );
  const mark = hasSeveral ? `-${hashOf([whole, cause?.name, cause?.anomaly ?? []].flat()).slice(0, 4)}` : '';
  const seed = whole.replace(/(?=\+)|$/, mark);
  const variant = owner ?? [near(resolve(file)), set ?? hash];
  const plain = failurePath(name, seed);
  const first = (await failureAt(plain))?.scenario ?? { file, hash };
  const hasShortName =
    owner === undefined &&
    !set?.length &&
    resolve(first.file) === resolve(file) &&
    (set !== undefined || first.hash === hash);
  let path = hasShortName ? plain : failurePath(name, seed, variant);
  for (let taken = 0; ; taken += 1) {
    const saved = await failureAt(path);
    if (saved === undefined || mayReplace(saved, source, finding)) return path;
    path = failurePath(name, seed, [variant, cause?.name, fingerprint, programHash, taken]);
  }
}

const failureAt = (path: string): Promise<Failure | undefined> => readFailure(path).catch(() => undefined);

type FailedRun = Pick<Outcome, 'fingerprint' | 'violations'>;

/** Whether two runs have failed identically. The fingerprint alone does not say what the checks have made of a run. */
export const isSameFailedRun = (left: FailedRun, right: FailedRun): boolean =>
  left.fingerprint === right.fingerprint && left.violations[0]?.message === right.violations[0]?.message;

/** Whether nothing is lost if a finding is saved in the file of another failure. After a fix, the same seed may show another bug. */
function mayReplace(saved: Failure, source: FailureSource, finding: Finding): boolean {
  const { outcome, shrunk } = finding;
  // A property saves every smaller scenario that it generates, and only the last one matters.
  if (source.owner !== undefined && saved.scenario.hash !== source.hash) return true;
  const [then, now] = [saved, outcome].map(({ violations: [first] }) => first && causeOf(first).name);
  if (then !== now || !isSameFailedRun(saved, outcome)) return false;
  if (saved.shrunk === undefined) return true;
  if (shrunk === undefined) return hasShrunkForm(saved, source, finding);
  return isOfProgram(saved, source) || isSameFailedRun(saved.shrunk, shrunk.outcome);
}

const isOfProgram = ({ program }: Failure, { programHash, filesRead }: FailureSource): boolean =>
  program.hash === programHash && !filesRead?.conflictsWith(program.files).length;

/** Whether a file already has this very failure, together with a shrunk run. */
const hasShrunkForm = (saved: Failure | undefined, source: FailureSource, { outcome }: Finding): boolean =>
  saved?.shrunk !== undefined &&
  saved.scenario.hash === source.hash &&
  isOfProgram(saved, source) &&
  isSameFailedRun(saved, outcome);

/**
 * Writes the failure file of a finding to `.skerry/failures`, and returns its path. A file in which the same failure is
 * shrunk further stays as it is.
 * @param options.file default: `ownFailurePath`
 */
export async function saveFailure(
  source: FailureSource,
  finding: Finding,
  { file: given, ...about }: Partial<Pick<Failure, 'test' | 'version'>> & { readonly file?: string } = {},
): Promise<string> {
  const { outcome, shrunk } = finding;
  const path = given ?? (await ownFailurePath(source, finding));
  const saved = shrunk === undefined || shrunk.isCutShort ? await failureAt(path) : undefined;
  if (hasShrunkForm(saved, source, finding) && (shrunk === undefined || !saved!.shrunk!.isCutShort))
    return path;
  const { name, file, hash, set, owner, scenario, programHash, modules, builds, services } = source;
  const { seed, verdict, violations, fingerprint, events } = outcome;
  const envFiles = runsProcesses(scenario.machines) ? envHashesIn(dirname(file)) : {};
  const runs = shrunk === undefined ? [outcome] : [outcome, shrunk.outcome];
  const files = source.filesRead?.filesOf(runs);
  const failure = {
    // With an absolute path, a copy of the project would replay the program of the original.
    scenario: { name, file: near(file), hash, set, owner, value: scenario },
    seed,
    program: { hash: programHash, modules, ...(builds && { builds }), ...(files && { files }) },
    ...(runs.some(lacksDisassembler) && { lackedDisassembler: true as const }),
    ...(Object.keys(envFiles).length > 0 && { envFiles }),
    verdict,
    violations,
    fingerprint,
    events,
    ...(shrunk !== undefined && { shrunk: keptOf(shrunk) }),
    ...about,
    ...(services && { services }),
  };
  return writeFailure(failure, '.', path);
}

function keptOf({ outcome: { violations, fingerprint, events }, ...shrunk }: Shrunk): KeptShrunk {
  return { ...shrunk, violations, fingerprint, events };
}

/** Whether a file looks like a failure file, judging by its first bytes. */
export async function isFailureFile(file: string): Promise<boolean> {
  const handle = await open(file).catch(() => undefined);
  if (handle === undefined) return false;
  try {
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(400), 0, 400, 0);
    const head = textFrom(buffer.subarray(0, bytesRead));
    return /^\s*\{\s*("schema":\s*\d+,\s*"tool":\s*"skerry"|"tool":\s*"skerry",[^{[]*"node":)/.test(head);
  } catch {
    return false;
  } finally {
    await handle.close();
  }
}

/** @throws FailureFileError the file is missing, damaged, or was written by another tool or a newer version */
export async function readFailure(file: string): Promise<Failure> {
  const text = await readText(file).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') throw new FailureFileError(file, 'not-found', 'there is no such file');
    const reason = error.code === 'EISDIR' ? 'it is a folder' : `it cannot be read (${error.code})`;
    throw new FailureFileError(file, 'unreadable', reason);
  });
  return parseFailure(text, file);
}

/** With another seed, the run would differ from the recorded one, and its program would be taken for not deterministic. */
const hashOfSeeds = ({
  seed,
  shrunk,
}: {
  readonly seed: string;
  readonly shrunk?: { readonly seed: string } | undefined;
}): string => hashOf([seed, shrunk?.seed]).slice(0, 16);

/** How the fields of a file contradict each other, if they do. */
function editIn(stored: z.infer<typeof Stored>): string | undefined {
  if (stored.verdict === 'failed' && stored.violations.length === 0)
    return 'it has failed, but has no violation';
  if (stored.seedsHash !== undefined && stored.seedsHash !== hashOfSeeds(stored))
    return 'a seed was changed; to try another one, pass --seed';
  return undefined;
}

function parseFailure(text: string, file: string): Failure {
  const raw = parse(text, file);
  if (typeof raw !== 'object' || raw === null || (raw as { tool?: unknown }).tool !== 'skerry') {
    const reason =
      'it is JSON, but not a skerry failure file ("tool" is not "skerry") or a scenario (with "protocol", "machines" or "extends")';
    throw new FailureFileError(file, 'other', reason);
  }
  const { schema, version: writer } = raw as { schema?: unknown; version?: unknown };
  if ('results' in raw) throw new FailureFileError(file, 'other', 'it is a JSON report, not a failure file');
  const newer = newerFormat(schema, schemaNumber);
  if (newer !== undefined)
    throw new FailureFileError(
      file,
      'newer-version',
      `${newer.message}; upgrade to skerry ${writer}, which wrote it`,
    );
  const parsed = Stored.safeParse(raw);
  if (!parsed.success) {
    const { path, message } = parsed.error.issues[0]!;
    throw new FailureFileError(file, 'damaged', `it was edited or damaged: ${path.join('.')}: ${message}`);
  }
  const edit = editIn(parsed.data);
  if (edit !== undefined) throw new FailureFileError(file, 'damaged', `it was edited or damaged: ${edit}`);
  // The folder of the project is the one that has `.skerry`.
  const folder = /^(.*)[/\\]\.skerry[/\\]/.exec(resolve(file))?.[1] ?? '.';
  const {
    scenario,
    shrunk,
    services,
    tool: _,
    schema: __,
    seedsHash: ___,
    ...rest
  } = unmasked(parsed.data, folder);
  const scenarios = (of: Pick<z.infer<typeof Stored>, 'scenario' | 'shrunk'>) => [
    of.scenario.value,
    of.shrunk?.scenario,
  ];
  if (missingSecrets(scenarios(parsed.data)) !== undefined && rest.test === undefined) {
    const names = Object.keys(rest.envFiles ?? {}).join(', ') || 'an env file';
    const isOther =
      sha256(JSON.stringify(scenario.value)) !== scenario.hash ||
      (shrunk && hashOf(shrunk.scenario) !== shrunk.hash);
    const reason =
      missingSecrets(scenarios({ scenario, shrunk })) ??
      (isOther ? 'its scenario has values from an env file, which has other values here' : undefined);
    if (reason !== undefined)
      throw new FailureFileError(file, 'needs-secrets', `${reason}; it was recorded with ${names}`);
  }
  const value = scenario.value as unknown as Scenario;
  return {
    ...rest,
    scenario: { ...scenario, value },
    ...(services && { services: withReplies(services, (text) => unmasked(text, folder)) }),
    ...(shrunk !== undefined && { shrunk: unpackShrunk(shrunk, file) }),
  } as Failure;
}

function packShrunk({ draws, necessity, ...shrunk }: KeptShrunk): object {
  return {
    ...shrunk,
    hash: hashOf(shrunk.scenario),
    necessity: necessity.map(({ isNeeded }, index) => ({ fault: index + 1, isNeeded })),
    ...(draws !== undefined && { draws: jsonTape(draws) }),
  };
}

function unpackShrunk(
  { hash, draws, necessity, ...stored }: z.infer<typeof StoredSmallest>,
  file: string,
): KeptShrunk {
  if (hashOf(stored.scenario) !== hash) {
    const reason = 'its shrunk scenario was edited or damaged: it does not match its hash';
    throw new FailureFileError(file, 'damaged', reason);
  }
  const scenario = stored.scenario as unknown as Scenario;
  return {
    ...(stored as Omit<KeptShrunk, 'scenario' | 'necessity' | 'draws'>),
    scenario,
    necessity: necessity.flatMap(({ fault, isNeeded }) => {
      const line = scenario.faults[fault - 1];
      return line === undefined ? [] : [{ line, isNeeded }];
    }),
    ...(draws !== undefined && { draws: parseTape(draws) }),
  };
}

function parse(text: string, file: string): unknown {
  if (text.trim() === '') throw new FailureFileError(file, 'empty', 'it is empty');
  try {
    return JSON.parse(text);
  } catch (error) {
    // A complete file ends with a brace.
    const isCut = text.trimStart().startsWith('{') && !text.trimEnd().endsWith('}');
    const reason = isCut
      ? `it was cut off after ${text.length} characters`
      : `it is not JSON: ${(error as Error).message}`;
    throw new FailureFileError(file, 'damaged', reason);
  }
}
