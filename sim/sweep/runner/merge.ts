/** Combines the results of several sweeps of the same scenarios into one. */

import { reportSchemaVersion } from '../../../reports/formats/json.ts';
import {
  byImportance,
  bySize,
  type JsonReport,
  type Origin,
  type ReportedFinding,
  type Result,
  type StoredSweep,
  storedSweeps,
} from '../../../reports/index.ts';
import { reportPluginsOf } from '../../../reports/plugin.ts';
import { catalogue as builtIn } from '../../../scenarios/catalogue.ts';
import { newerFormat } from '../../check/format-version.ts';
import { same } from '../../check/plain.ts';
import {
  type Catalogue,
  judgeSweep,
  type Nondeterminism,
  type Outcome,
  type Sweep,
  type SweepReason,
} from '../../engine/index.ts';
import { dueSeeds, finishedAmong } from '../../engine/search/batches.ts';
import { combinedCoverage } from '../../engine/search/coverage.ts';
import { seedsOf } from '../../engine/search/seeds.ts';
import { hasSingleFaultPhase } from '../../engine/search/single-fault-phase.ts';
import { hasTimings } from '../../engine/search/timings.ts';
import { FileLog, pathsText } from '../../platform/files-read.ts';
import { version } from '../../platform/installation.ts';
import { fileTrouble, UsageError } from '../../platform/usage-error.ts';
import type { AcceptedFindings } from '../findings/accepted-findings.ts';
import { filesOf } from '../findings/failure-file.ts';
import { identify, isSameFinding } from '../findings/identity.ts';
import type { FindingSubject } from '../findings/subject.ts';
import { standingOf, withRenames, withSeedsOf } from '../findings/triage.ts';
import { type Plugins, withPlugins } from '../load/plugins.ts';
import { conclusionOf, sweepPluginsOf } from './plugin.ts';
import { readReport } from './report-file.ts';
import { SpillFile } from './spill-file.ts';

/** @throws UsageError a file is no report, or the reports do not belong together */
export async function mergeReports(
  plugins: Plugins,
  paths: readonly string[],
  acceptedFindings: AcceptedFindings,
): Promise<{ readonly results: Result[]; readonly writer: string; readonly catalogue: Catalogue }> {
  const merger = new Merger();
  let [catalogue, writer] = [builtIn, version()];
  for (const path of paths) {
    const report = await reportIn(path);
    writer = report.version;
    for (const { origin } of report.sweeps) catalogue = await withPlugins(plugins, catalogue, origin!.value);
    merger.add(path, report);
  }
  return { results: merger.results(acceptedFindings, catalogue), writer, catalogue };
}

async function reportIn(path: string): Promise<JsonReport> {
  const report = await readReport(path).catch((error) => {
    if (!(error instanceof SyntaxError)) {
      throw new UsageError(`the report ${path} cannot be read: ${fileTrouble(error)}`);
    }
    const hint = 'Run that shard again, or leave out its report.';
    throw new UsageError(`the report ${path} is not JSON, or was cut off`, hint);
  });
  const newer = newerFormat(report?.schema, reportSchemaVersion);
  if (newer !== undefined && report?.tool === 'skerry' && !('seed' in report))
    throw new UsageError(`${path}: ${newer.message}`, `Upgrade to skerry ${report.version}, which wrote it.`);
  if (report?.tool !== 'skerry' || !Array.isArray(report.sweeps) || !Array.isArray(report.results)) {
    throw new UsageError(
      `${path} is not a report from skerry run`,
      'skerry run … --reporter json:PATH writes one.',
    );
  }
  if (report.sweeps.every(({ origin, checks }) => origin && checks)) return report as JsonReport;
  throw new UsageError(
    `${path} does not say what was run and checked, so it cannot be merged`,
    `Use reports from skerry run; this one was written by another command, or by skerry ${report.version}.`,
  );
}

const conflict = (first: string, second: string, what: string): UsageError =>
  new UsageError(`${first} and ${second} ${what}`, 'Merge only reports from the same commit and command.');

/** Takes reports in any order. The result does not depend on it, nor on how often a report or seed was added. */
export class Merger {
  #first: { readonly name: string; readonly version: string } | undefined;
  readonly #sweeps = new Map<string, MergedSweep>();
  readonly #spillFile = new SpillFile();

  /**
   * @param name the name of the report, for error messages
   * @throws UsageError the report was written by another version, or its runs are of another program or scenario
   */
  add(name: string, report: JsonReport): void {
    this.#first ??= { name, version: report.version };
    if (this.#first.version !== report.version) {
      throw conflict(this.#first.name, name, 'were written by different versions of skerry');
    }
    for (const stored of storedSweeps(report, (outcome) => this.#spillFile.add(outcome))) {
      const { scenario } = stored.sweep;
      const merged = this.#sweeps.get(scenario);
      if (merged === undefined) this.#sweeps.set(scenario, new MergedSweep(name, stored));
      else merged.add(name, stored);
    }
  }

  /**
   * Sorted by name.
   * @param acceptedFindings accepts findings, in addition to those that the reports call accepted
   * @param catalogue with the plug-ins that the scenarios need
   */
  results(acceptedFindings?: AcceptedFindings, catalogue = builtIn): Result[] {
    return inOrder(this.#sweeps).map((sweep) => sweep.result(acceptedFindings, catalogue));
  }
}

class MergedSweep {
  readonly #from: string;
  readonly #first: StoredSweep['sweep'];
  readonly #filesRead = new FileLog();
  readonly #outcomes = new Map<string, Outcome>();
  /** By seed and cause. */
  readonly #findings = new Map<string, ReportedFinding>();
  readonly #nondeterministic = new Map<string, Nondeterminism>();
  /** The partial sweeps, keyed by the seeds that were asked for, so that a report that is added twice counts once. */
  readonly #parts = new Map<string, StoredSweep['sweep']>();

  constructor(name: string, stored: StoredSweep) {
    this.#from = name;
    this.#first = stored.sweep;
    this.add(name, stored);
  }

  add(name: string, { sweep, outcomes, findings }: StoredSweep): void {
    const [known, origin] = [this.#first.origin!, sweep.origin!];
    if (known.hash !== origin.hash)
      throw conflict(this.#from, name, `ran ${sweep.scenario} with different values`);
    if (known.program.hash !== origin.program.hash)
      throw conflict(this.#from, name, `ran ${sweep.scenario} with different versions of its program`);
    const paths = this.#filesRead.conflictsWith(origin.program.files);
    if (paths.length > 0)
      throw conflict(
        this.#parts.size > 1 ? 'an earlier report' : this.#from,
        name,
        `ran ${sweep.scenario} with different versions of its program (${pathsText(paths)})`,
      );
    this.#filesRead.add(origin.program.files);
    this.#parts.set(JSON.stringify(origin.asked), sweep);
    for (const difference of sweep.nondeterministic) this.#nondeterministic.set(difference.seed, difference);
    for (const outcome of outcomes) this.#note(outcome);
    for (const finding of findings) {
      const key = JSON.stringify([finding.outcome.seed, finding.cause?.name]);
      const other = this.#findings.get(key);
      if (other === undefined || bySize(finding, other) < 0) this.#findings.set(key, finding);
    }
  }

  #note(outcome: Outcome): void {
    const { seed, fingerprint } = outcome;
    const isWhole = ({ isAborted, isCutShort }: Outcome) => !isAborted && !isCutShort;
    const worthOf = (each: Outcome) =>
      [
        (each.methodResults?.progress?.unconfirmed.length ?? 0) > 0,
        each.verdict === 'failed',
        isWhole(each),
      ].lastIndexOf(true);
    const known = this.#outcomes.get(seed);
    // An aborted run gives way to a complete one, because a slower machine may have aborted it. Of two such runs, the worse counts.
    if (known === undefined || worthOf(outcome) > worthOf(known)) this.#outcomes.set(seed, outcome);
    else if (isWhole(outcome) && known.fingerprint !== fingerprint) {
      const fingerprints = [known.fingerprint, fingerprint].sort() as [string, string];
      this.#nondeterministic.set(seed, { seed, fingerprints });
    }
  }

  result(acceptedFindings: AcceptedFindings | undefined, catalogue: Catalogue): Result {
    const sweeps = inOrder(this.#parts);
    const { scenario: name, file, origin: first, methodResults } = sweeps[0]!;
    const { value: scenario, ...origin } = first!;
    const asked = distinct(sweeps.flatMap((sweep) => sweep.origin!.asked));
    const choices = distinct(asked.map(({ seeds }) => seeds));
    const hasFinishedAlone = (choice: (typeof choices)[number]) =>
      sweeps.some(
        ({ stopped, origin }) =>
          stopped === undefined &&
          origin!.asked.some(({ shard, seeds }) => shard === undefined && same(seeds, choice)),
      );
    const expected = new Set(
      choices.flatMap((choice) => {
        const seeds = seedsOf(choice, scenario);
        // In a sweep with an effort, single faults have come on top of these seeds, for as long as the effort allowed.
        // If they were costly, it has also left some of them out.
        const run = seeds.filter((seed) => this.#outcomes.has(seed));
        if (hasSingleFaultPhase(scenario) && (run.length === seeds.length || hasFinishedAlone(choice)))
          return run;
        return dueSeeds(
          { scenario, catalogue },
          { seeds, whole: choice.kind === 'one' ? undefined : { seeds } },
          [...this.#outcomes.values()],
        );
      }),
    );
    // Adds the seeds that no command has asked for, such as branches.
    for (const seed of [...this.#outcomes.keys()].filter((seed) => !expected.has(seed)).sort(byNumber))
      expected.add(seed);
    // In the order in which a single machine would have run them.
    const outcomes = [...expected].flatMap((seed) => this.#outcomes.get(seed) ?? []);
    const coverages = sweeps.flatMap(({ coverage }) => coverage ?? []);
    const stopped = sweeps.find((sweep) => sweep.stopped !== undefined)?.stopped;
    // A sweep with the default effort decides for itself how many seeds it needs.
    const seedsAsked = Math.max(
      expected.size,
      ...sweeps.map((sweep) => (sweep.stopped === undefined ? 0 : sweep.seedsAsked)),
    );
    const subject = { name, file, scenario, catalogue };
    const findings = distinctFindings(
      subject,
      inOrder(this.#findings).map(({ isOpen: _, ...finding }) => ({
        ...finding,
        ...identify(subject, finding, acceptedFindings),
      })),
    ).sort(byImportance);
    const conclusion = conclusionOf({
      subject,
      outcomes,
      findings,
      found: methodResults && sweepPluginsOf(catalogue)[0]?.foundIn(methodResults),
      acceptedFindings: origin.overrides ? undefined : acceptedFindings,
    });
    const facts = {
      ...standingOf(scenario, findings),
      isInterrupted: hasTimings(scenario)
        ? stopped !== undefined
        : stopped === 'interrupt' && finishedAmong(outcomes).length < seedsAsked,
      ...conclusion?.facts,
    };
    const sweep = {
      scenario: name,
      file,
      outcomes,
      ...withReasons(judgeSweep({ scenario, catalogue }, outcomes, facts), missingShards(asked)),
      ...(coverages.length > 0 && { coverage: combinedCoverage(coverages) }),
    };
    return {
      sweep: conclusion?.applyTo(sweep) ?? sweep,
      scenario,
      plugins: reportPluginsOf(catalogue),
      wallMs: sweeps.reduce((sum, { wallMs }) => sum + wallMs, 0),
      seedsAsked,
      ...(stopped && finishedAmong(outcomes).length < seedsAsked && { stopped }),
      findings: withRenames(subject, findings, acceptedFindings),
      nondeterministic: [...this.#nondeterministic.values()].sort((left, right) =>
        byNumber(left.seed, right.seed),
      ),
      origin: {
        ...origin,
        program: { ...origin.program, ...filesOf({ filesRead: this.#filesRead }) },
        asked,
      },
    };
  }
}

/** The smallest failure of each bug. One that was not shrunk adds nothing to a shrunk one with the same symptom. */
function distinctFindings(subject: FindingSubject, all: readonly ReportedFinding[]): ReportedFinding[] {
  const kept: ReportedFinding[] = [];
  for (const finding of all.toSorted(bySize)) {
    const standsFor = ({ shrunk, cause, accepted }: ReportedFinding) =>
      shrunk !== undefined &&
      finding.shrunk === undefined &&
      cause?.name === finding.cause?.name &&
      !accepted;
    const at = kept.findIndex((other) => isSameFinding(subject, other, finding) || standsFor(other));
    if (at < 0) kept.push(finding);
    else kept[at] = withSeedsOf(kept[at]!, finding);
  }
  return kept;
}

const byNumber = (left: string, right: string): number =>
  Number.parseInt(left, 10) - Number.parseInt(right, 10) || (left < right ? -1 : 1);

type Judged = ReturnType<typeof judgeSweep>;

/** Without all results, a sweep can fail, but not pass. */
function withReasons(judged: Judged, missing: readonly SweepReason[]): Judged {
  if (missing.length === 0) return judged;
  const verdict: Sweep['verdict'] = judged.verdict === 'passed' ? 'inconclusive' : judged.verdict;
  return {
    ...judged,
    verdict,
    expected: judged.expected && verdict === judged.verdict,
    reasons: [...missing, ...judged.reasons],
  };
}

function missingShards(asked: Origin['asked']): SweepReason[] {
  const known = new Map<string, { readonly of: number; readonly done: Set<number> }>();
  for (const { seeds, shard } of asked) {
    if (shard === undefined) continue;
    const key = JSON.stringify([seeds, shard.count]);
    const sweep = known.get(key) ?? { of: shard.count, done: new Set() };
    sweep.done.add(shard.index);
    known.set(key, sweep);
  }
  return [...known.values()].flatMap(({ of, done }): SweepReason[] => {
    const shards = Array.from({ length: of }, (_, place) => place + 1).filter((index) => !done.has(index));
    return shards.length === 0 ? [] : [{ type: 'missing-shards', shards, of }];
  });
}

const distinct = <T>(values: readonly T[]): T[] =>
  inOrder(new Map(values.map((value) => [JSON.stringify(value), value])));

/** The values in the order of their keys. */
const inOrder = <T>(map: ReadonlyMap<string, T>): T[] =>
  [...map].sort(([left], [right]) => (left < right ? -1 : 1)).map(([, value]) => value);
