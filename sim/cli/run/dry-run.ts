/** `skerry run --dry-run`: finds errors in scenario files without running them. */
import { counted } from '../../../reports/index.ts';
import { problemLines } from '../../engine/scenario/problem.ts';
import { loadScenario } from '../../sweep/load/load.ts';
import type { CommandContext, ParsedArgs } from '../command.ts';
import { type ExitCode, exitCodes } from '../exit.ts';
import { scenarioFiles } from '../targets.ts';

export async function dryRun(given: ParsedArgs, { terminal, plugins }: CommandContext): Promise<ExitCode> {
  const { palette, print } = terminal;
  const files = await scenarioFiles(given.positional);
  let invalid = 0;
  for (const file of files) {
    const loading = await loadScenario(plugins, file, { set: given.list('set') });
    if (loading.ok) {
      print(`${palette.good('✓')} ${file}  ${palette.faint(loading.loaded.scenario.name)}`);
      continue;
    }
    invalid += 1;
    const count = counted(loading.problems.length, 'problem');
    print(`${palette.bad('✗')} ${palette.strong(file)}  ${count}`);
    for (const line of loading.problems.flatMap(problemLines)) print(`  ${line}`);
  }
  if (files.length > 1) {
    print('');
    print(
      `${counted(files.length, 'scenario')}: ${invalid === 0 ? palette.good('all valid') : palette.bad(`${invalid} invalid`)}`,
    );
  }
  return invalid === 0 ? exitCodes.ok : exitCodes.usage;
}
