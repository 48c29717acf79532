/** `skerry keep`: turns a failure into a regression test, or accepts findings. */

import { existsSync } from 'node:fs';
import { causeText, counted, type Result, statusOf, violationText } from '../../../reports/index.ts';
import { reportPluginsOf } from '../../../reports/plugin.ts';
import { engineLimits } from '../../../reports/words/engines.ts';
import { isWarning } from '../../check/verdict.ts';
import { asRegression, type RunSettings, type Scenario, type Violation } from '../../engine/index.ts';
import { causeOf } from '../../engine/run/judging/causes.ts';
import { joinPath } from '../../platform/paths.ts';
import { UsageError, unwritable } from '../../platform/usage-error.ts';
import { masked } from '../../programs/secrets/secrets.ts';
import { near } from '../../sandbox/modules/module-error.ts';
import type { AcceptedFindings, NamedFinding } from '../../sweep/findings/accepted-findings.ts';
import { isFailureFile } from '../../sweep/findings/failure-file.ts';
import { isGone } from '../../sweep/findings/fate.ts';
import { identify } from '../../sweep/findings/identity.ts';
import { withEvidenceOf } from '../../sweep/findings/plugin.ts';
import { saveRegression } from '../../sweep/findings/regression-file.ts';
import { loadAcceptedFindings } from '../../sweep/load/accepted-findings.ts';
import { isResultFile } from '../../sweep/load/json-files.ts';
import type { Loaded } from '../../sweep/load/load.ts';
import { baseOf } from '../../sweep/load/regression-base.ts';
import { mergeReports } from '../../sweep/runner/merge.ts';
import { runOne } from '../../sweep/runner/one-run.ts';
import { sweepPluginsOf } from '../../sweep/runner/plugin.ts';
import { reproduce, sourceOf } from '../../sweep/runner/reproduce.ts';
import { borrowedOrNew } from '../../sweep/runner/worker-pool.ts';
import { jobCount, quoted, seedChoice, shellWord } from '../arguments.ts';
import type { Command, CommandContext, ParsedArgs } from '../command.ts';
import { type ExitCode, exitCodes } from '../exit.ts';
import { type CommandOrders, sweeps } from '../run/sweeps.ts';
import { checkSeed } from '../seed.ts';
import { loadScenarios } from '../targets.ts';
import { whileDoing } from '../terminal/progress.ts';
import { shrinkCostDefault } from '../terminal/shrinking.ts';
import { loadSubject, makingWayForShrinking, shrinkingVisibly } from './failure.ts';

const shrinkEvents = 10_000_000;

export const keep: Command = {
  name: 'keep',
  takes: '<failure.json | scenario --seed S> [name]',
  options: {
    seed: { value: 'S', about: 'With a scenario: the seed that fails', example: '17' },
    accept: {
      value: 'REASON',
      about:
        'Instead of writing a test, add the finding to skerry-accepted.yaml. Pass scenarios or JSON reports to accept all their findings. The reason "renamed" only updates the entries of renamed findings',
      example: '"see ticket 212"',
    },
  },
  examples: [
    ['skerry keep .skerry/failures/raft-partition-17.json lost-vote', 'writes regressions/lost-vote.yaml'],
    [
      'skerry keep .skerry/failures/shop-3.json --accept "likes may be off by one"',
      'this finding no longer fails a sweep',
    ],
    ['skerry keep shop.yaml --accept "found before we used skerry"', 'only new findings fail from now on'],
  ],
  details: `Shrinks the failure if necessary, and saves it as a short scenario that you can read and edit. The file is written to \
scenarios/regressions, or to regressions if there is no folder called scenarios. Running it tries its operations and faults with \
many timings, so it fails until the bug is fixed.`,
  async run(given, context) {
    await using pool = borrowedOrNew(context.pool);
    return await (given.flag('accept') ? accept : writeRegression)(given, { ...context, pool });
  },
};

/** Next to the other scenarios, so that `skerry run scenarios` includes it. */
const regressionFolder = (): string =>
  existsSync('scenarios') ? joinPath('scenarios', 'regressions') : 'regressions';

/** Repeats the failure, and shrinks it if necessary. Returns undefined after an interrupt. */
async function smallestFailure(target: string, given: ParsedArgs, context: CommandContext) {
  const subject = await whileDoing('preparing the simulation', context.terminal, () =>
    loadSubject(target, { seed: checkSeed(given.text('seed')) }, context),
  );
  const { loaded, failure } = subject;
  const budget = shrinkCostDefault(shrinkEvents);
  await using pool = borrowedOrNew(context.pool);
  const options = shrinkingVisibly(budget, pool, context);
  const { outcome, finding, nondeterministic, fate, isOther } = await whileDoing(
    'repeating the failure',
    context.terminal,
    (stop) => reproduce(subject, makingWayForShrinking({ shrunk: 'any', ...options }, stop)),
  );
  if (context.signal.aborted) return undefined;
  // Even if the bug is already fixed, the failure that the file has recorded is still worth a test.
  const stillFails = outcome.verdict === 'failed' && !isOther;
  const shrunk = (stillFails && finding.shrunk) || failure?.shrunk;
  const [violation] =
    (stillFails ? (finding.run?.outcome ?? outcome) : (failure?.shrunk ?? failure))?.violations ?? [];
  if (violation === undefined) {
    throw new UsageError(
      `seed ${subject.seed} of ${loaded.name} does not fail, so there is nothing to keep`,
      `To find a seed that does: skerry run ${shellWord(loaded.file)}`,
    );
  }
  // A run can also stop failing because it never reaches the bug, for example if the application lacks its configuration.
  // And the test would fail if any run but the original one had a different failure.
  const isFixed =
    fate !== undefined && isGone(fate) && fate.run === 'original' && nondeterministic.length === 0;
  return { subject, finding, shrunk, violation, stillFails, isFixed };
}

async function writeRegression(given: ParsedArgs, context: CommandContext): Promise<ExitCode> {
  given.atMost(2);
  const [target, name] = given.positional;
  if (target === undefined) {
    throw new UsageError('no failure file was specified', 'skerry run writes them to .skerry/failures.');
  }
  if (name !== undefined && !/^[\w][\w.-]*$/.test(name)) {
    throw new UsageError(`${quoted(name)} is not a valid file name`, 'Use letters, digits and hyphens.');
  }
  const smallest = await smallestFailure(target, given, context);
  if (smallest === undefined) return exitCodes.interrupted;
  const {
    subject: { loaded, seed, words },
    finding,
    shrunk,
    violation,
    stillFails,
    isFixed,
  } = smallest;
  const title = name ?? slugOf(masked(violation));
  const path = joinPath(regressionFolder(), `${title}.yaml`);
  if (existsSync(path)) {
    throw new UsageError(`${path} already exists`, `Choose another name: skerry keep ${words} NAME`);
  }
  const script: Scenario = {
    ...asRegression(shrunk?.scenario ?? loaded.scenario, violation.check, loaded.catalogue),
    name: title,
    about:
      `Found as seed ${seed} of ${loaded.name}. ${violationText(masked(violation), reportPluginsOf(loaded.catalogue))}`.slice(
        0,
        1000,
      ),
    seeds: [shrunk?.seed ?? seed],
    ...(isWarning(violation) && { warnings: 'fail' }),
  };
  const regression = await completed({ ...loaded, scenario: script }, violation, stillFails, context);
  const base = await baseOf(sourceOf(smallest.subject));
  await saveRegression(path, regression, loaded, {
    outcome: shrunk === finding.shrunk ? finding.shrunk?.outcome : undefined,
    base,
  }).catch(unwritable(path));
  context.terminal.print(path);
  for (const line of engineLimits(regression)) context.terminal.say(line);
  const state = stillFails
    ? 'It fails until the bug is fixed'
    : isFixed
      ? 'The failure no longer occurs, so the test passes'
      : 'The failure could not be reproduced here, but it may not be fixed. Check that the test works';
  context.terminal.say(`${state}: skerry run ${shellWord(path)}`);
  return exitCodes.ok;
}

/** The regression test with what the plug-ins add to it. */
async function completed(
  loaded: Loaded,
  violation: Violation,
  stillFails: boolean,
  { terminal, pool }: CommandContext,
): Promise<Scenario> {
  let scenario = withEvidenceOf(loaded.catalogue, loaded.scenario, violation);
  const run = async (purpose: string, settings: RunSettings) => {
    const job = { type: 'run', seed: scenario.seeds[0]!, settings } as const;
    return (await whileDoing(purpose, terminal, () => runOne({ ...loaded, scenario }, job, { pool })))
      .outcome;
  };
  for (const plugin of sweepPluginsOf(loaded.catalogue))
    scenario = await plugin.completeRegression(scenario, stillFails, run);
  return scenario;
}

const slugOf = (violation: Violation): string =>
  causeText(causeOf(violation))
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .slice(0, 80)
    .replace(/^-|-$/g, '');

type Found = NamedFinding & { readonly isAccepted?: boolean };

async function accept(given: ParsedArgs, context: CommandContext): Promise<ExitCode> {
  const { terminal, signal } = context;
  const reason = given.text('accept')!.trim();
  if (reason === '' || reason.length > 2000 || (/\.(json|ya?ml)$/.test(reason) && existsSync(reason))) {
    throw new UsageError(
      '--accept needs a short reason, which is saved in skerry-accepted.yaml',
      'For example: skerry keep FILE --accept "see ticket 212"',
    );
  }
  const acceptedFindings = await loadAcceptedFindings();
  const [findings, reports, scenarios]: [Found[], string[], string[]] = [[], [], []];
  for (const target of given.positional) {
    if (given.flag('seed') || (await isFailureFile(target)))
      findings.push(...(await findingOf(target, given, context)));
    else (isResultFile(target) ? reports : scenarios).push(target);
  }
  const { results, catalogue } = await mergeReports(context.plugins, reports, acceptedFindings);
  const vague = results
    .flatMap((result) => result.findings)
    .find(
      ({ outcome, cause, accepted }) => !accepted && outcome.violations[0]?.cause?.faults && !cause?.faults,
    );
  if (vague !== undefined)
    terminal.say(
      `warning: "${vague.cause!.name}" was not shrunk, so its entry accepts it regardless of which faults cause it`,
    );
  findings.push(...results.flatMap((result) => findingsIn({ catalogue }, result)));
  if (scenarios.length > 0 || given.positional.length === 0)
    findings.push(...(await sweepFor(scenarios, acceptedFindings, context)));
  if (signal.aborted) return exitCodes.interrupted;

  const path = near(acceptedFindings.path);
  if (reason === 'renamed') {
    const renames = acceptedFindings.renamesIn(findings);
    await acceptedFindings.update(renames).catch(unwritable(path));
    for (const [{ finding }, { cause }] of renames) terminal.print(`renamed: ${finding} → ${cause.name}`);
    terminal.say(
      renames.size === 0
        ? `No finding looks like a renamed entry of ${path}.`
        : `Updated ${path}. Commit that file.`,
    );
    return exitCodes.ok;
  }
  const added = await acceptedFindings
    .accept(
      findings.filter(({ isAccepted }) => !isAccepted),
      reason,
    )
    .catch(unwritable(path));
  for (const { finding: name, faults } of added) terminal.print(`accepted: ${causeText({ name, faults })}`);
  terminal.say(
    added.length === 0
      ? 'There was no new finding to accept.'
      : `Added ${counted(added.length, 'finding')} to ${path}. Commit that file, and only new findings will fail.`,
  );
  return exitCodes.ok;
}

async function findingOf(target: string, given: ParsedArgs, context: CommandContext): Promise<Found[]> {
  const smallest = await smallestFailure(target, given, context);
  if (smallest === undefined) return [];
  const {
    subject: { loaded },
    finding,
    stillFails,
  } = smallest;
  if (!stillFails)
    throw new UsageError(`${target} no longer shows its failure, so there is nothing to accept`);
  // A failure file is loaded as a regression test, but stands for its scenario.
  const scenario = smallest.subject.failure?.scenario.value ?? loaded.scenario;
  return [{ ...loaded, scenario, cause: identify(loaded, finding).cause! }];
}

const findingsIn = (
  loaded: Pick<Loaded, 'catalogue' | 'module'>,
  { sweep, scenario, findings }: Result,
): Found[] =>
  findings.flatMap(({ cause, accepted }) =>
    cause === undefined || scenario.expect.verdict === 'failed'
      ? []
      : {
          ...loaded,
          name: sweep.scenario,
          file: sweep.file,
          scenario,
          cause,
          isAccepted: accepted !== undefined,
        },
  );

/** Runs scenarios as `skerry run` does by default. */
async function sweepFor(
  named: readonly string[],
  acceptedFindings: AcceptedFindings,
  context: CommandContext,
): Promise<Found[]> {
  const scenarios = await loadScenarios(context.plugins, named);
  const orders: CommandOrders = {
    shrink: { what: 'unexpected', budget: shrinkCostDefault() },
    asked: { seeds: seedChoice(undefined, undefined) },
    hasSeeds: false,
    jobs: jobCount(undefined),
    named,
    set: [],
    acceptedFindings,
    isThorough: true,
  };
  await using pool = borrowedOrNew(context.pool);
  const findings: Found[] = [];
  for await (const { loaded, result } of sweeps(scenarios, orders, context, { pool })) {
    findings.push(...findingsIn(loaded, result));
    if (!['passed', 'found', 'failed'].includes(statusOf(result)) && !context.signal.aborted)
      context.terminal.say(
        `${loaded.name} neither passes nor fails; to see why: skerry run ${shellWord(loaded.file)}`,
      );
  }
  return findings;
}
