/** `skerry try`: sends a few requests to a service once, and shows what each of them does. */

import { existsSync } from 'node:fs';
import type { Command, CommandContext, ParsedArgs } from '../../sim/cli/command.ts';
import { type ExitCode, exitCodes } from '../../sim/cli/exit.ts';
import { jsonOption } from '../../sim/cli/options.ts';
import { scenarioFiles } from '../../sim/cli/targets.ts';
import { version } from '../../sim/platform/installation.ts';
import { UsageError } from '../../sim/platform/usage-error.ts';
import { masked } from '../../sim/programs/secrets/secrets.ts';
import { defaultScenario } from '../../sim/sweep/load/scenario-files.ts';
import { haveAllSucceeded, tryData, tryLines } from './report.ts';

export const tryCommand: Command = {
  name: 'try',
  takes: '[scenario.yaml] [request …]',
  options: { reporter: jsonOption },
  examples: [
    [`skerry try 'POST /orders {"item":1}' 'GET /orders'`, 'two requests, one after the other'],
    ['skerry try post-orders', 'an entry under "requests", after those that capture its variables'],
    [
      `skerry try '{ request: GET /me, headers: { x-team: a } }'`,
      'a request with the keys that it can have in a scenario',
    ],
    ['skerry try api.yaml', 'only starts this scenario, and signs in'],
  ],
  details: `It starts the machines without faults, and takes the scenario's setup, login and headers. For each request, it shows the response, \
the statements with their source lines, and what the programs printed. The exit code is 0 if all requests succeed, 1 if one fails or a program \
crashes, and 2 if the start or the set-up fails.`,
  isAllOrNothing: true,
  run: tryOnce,
};

async function tryOnce(given: ParsedArgs, { terminal }: CommandContext): Promise<ExitCode> {
  const [first = '', ...rest] = given.positional;
  const isNamed = /^(?![A-Z]+ |\/.*\.json$)[^{]*\.(ya?ml|json|[cm]?[jt]s)$/.test(first);
  if (!isNamed && !existsSync(defaultScenario))
    throw new UsageError(
      `there is no ${defaultScenario} here`,
      "skerry init writes one. To name another scenario: skerry try api.yaml 'GET /'",
    );
  const [file] = await scenarioFiles(isNamed ? [first] : []);
  if (file === undefined)
    throw new UsageError(`${first} is not a scenario`, 'Name the scenario that extends it.');
  const { tryRequests } = await import('./try.ts');
  const report = masked(await tryRequests(file, isNamed ? rest : given.positional));
  const { palette, columns } = terminal;
  if (given.text('reporter') === 'json')
    terminal.printText(JSON.stringify({ tool: 'skerry', version: version(), ...tryData(report) }, null, 2));
  else
    for (const line of tryLines(report, { palette, nameWidth: 0, ...(columns && { columns }) }))
      terminal.print(line);
  if (report.unsupported !== undefined) return exitCodes.unsupported;
  if (report.stage !== 'requests') return exitCodes.inconclusive;
  return haveAllSucceeded(report) ? exitCodes.ok : exitCodes.violation;
}
