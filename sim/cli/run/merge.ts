/** `skerry merge`: combines several reports into one. */

import { type ReportedFinding, type Result, statusOf } from '../../../reports/index.ts';
import { FileLog } from '../../platform/files-read.ts';
import { badScenarios, UsageError } from '../../platform/usage-error.ts';
import { ModuleError } from '../../sandbox/modules/module-error.ts';
import { saveFailure } from '../../sweep/findings/failure-file.ts';
import { loadAcceptedFindings } from '../../sweep/load/accepted-findings.ts';
import { type Loaded, loadFromValue } from '../../sweep/load/load.ts';
import type { Plugins } from '../../sweep/load/plugins.ts';
import { mergeReports } from '../../sweep/runner/merge.ts';
import { shellWord } from '../arguments.ts';
import type { Command, CommandContext, ParsedArgs } from '../command.ts';
import { codeOf, type ExitCode, exitCodes, exitCodesHelp, worst } from '../exit.ts';
import { outputOptions, ResultPrinter } from '../terminal/output.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { absentFrom } from './accepted-findings.ts';
import { warnNotSaved } from './sweeps.ts';

export const merge: Command = {
  name: 'merge',
  takes: '<report.json …>',
  options: outputOptions,
  examples: [
    ['skerry merge reports/*.json', 'get one verdict for all shards of a sweep'],
    [
      'skerry merge reports/*.json --reporter html --reporter json:all.json',
      'also write an HTML report and a JSON report',
    ],
  ],
  details: `Takes the reports that skerry run --reporter json:PATH wrote, in any order. A seed that occurs in several of them \
counts once. For each finding, the smallest failure is reported and saved in .skerry/failures.\n\n${exitCodesHelp}`,
  run: mergeCommand,
};

async function mergeCommand(given: ParsedArgs, { terminal, plugins }: CommandContext): Promise<ExitCode> {
  if (given.positional.length === 0) {
    throw new UsageError(
      'no report was specified',
      'For example: skerry merge reports/*.json',
      'skerry run … --reporter json:reports/1.json writes a report.',
    );
  }
  const acceptedFindings = await loadAcceptedFindings();
  const { results, writer, catalogue } = await mergeReports(plugins, given.positional, acceptedFindings);
  const output = new ResultPrinter(
    given,
    terminal,
    results.map(({ sweep }) => ({ name: sweep.scenario, file: sweep.file })),
  );
  for (const result of results) {
    const findings = await Promise.all(
      result.findings.map((finding) => keptHere(result, finding, writer, terminal)),
    );
    output.result({ ...result, findings }, output.hasPage ? await programOf(plugins, result) : undefined);
  }
  const wallMs = results.reduce((sum, result) => sum + result.wallMs, 0);
  await output.end({ isMerged: true, wallMs, ...absentFrom(results, acceptedFindings, [catalogue]) });
  // The report of an interrupted command lacks the scenarios that it never started.
  const isCutShort = results.some(({ stopped }) => stopped === 'interrupt');
  return worst([
    ...results.map((result) => codeOf(statusOf(result))),
    ...(isCutShort ? [exitCodes.inconclusive] : []),
  ]);
}

/**
 * Saves the failure file again locally, since the original is on the machine that ran the shard.
 * @param writer the version of skerry on that machine
 */
async function keptHere(
  { sweep, scenario, origin }: Result,
  finding: ReportedFinding,
  writer: string,
  terminal: Terminal,
): Promise<ReportedFinding> {
  const isRegression = scenario.regression !== undefined;
  if (
    isRegression ||
    finding.accepted ||
    finding.outcome.verdict !== 'failed' ||
    finding.repeatedAs !== undefined
  )
    return finding;
  const { hash, program } = origin!;
  const filesRead = new FileLog();
  filesRead.add(program.files);
  const source = { name: sweep.scenario, file: sweep.file, hash, scenario, filesRead };
  try {
    const file = await saveFailure(
      { ...source, programHash: program.hash, modules: program.modules },
      finding,
      { version: writer },
    );
    return { ...finding, file, replay: `skerry replay ${shellWord(file)}` };
  } catch (error) {
    warnNotSaved(terminal, finding.outcome.seed, error);
    return finding;
  }
}

/** Loads the program for the HTML page, which includes it in order to simulate. */
async function programOf(plugins: Plugins, { sweep, scenario }: Result): Promise<Loaded> {
  return loadFromValue(plugins, sweep.scenario, sweep.file, scenario).catch((error) => {
    if (!(error instanceof ModuleError)) throw error;
    throw badScenarios(error.problems);
  });
}
