/** What the summary says about the services that get no requests from clients, and about those that are missing. */

import type { Palette } from '../../reports/palette.ts';
import { type ApplicationProject, programsOf } from '../../sim/init/reading/project.ts';
import type { MissingHost } from './draft/missing-hosts.ts';
import type { TrialResult } from './learn/trial.ts';
import { machineName } from './machine-names.ts';

export function companionLines(project: ApplicationProject, trial: TrialResult, palette: Palette): string[] {
  const { entry = project.program.name, companionPorts: ports = {} } = trial;
  const others = programsOf(project).filter(({ name }) => name !== entry);
  const mark = trial.port === undefined ? palette.faint('-') : palette.good('✓');
  const idle = others.map(({ name }) => name).filter((name) => ports[name] && !trial.called?.includes(name));
  return [
    ...others.map(
      ({ name, run }) => `${mark} ${name}: ${run}${ports[name] ? ` listens on port ${ports[name]}` : ''}`,
    ),
    ...project.omitted.map(
      ({ name, reason }) => `${palette.caution('?')} ${name} is left out, because ${reason}`,
    ),
    ...(idle.length > 0
      ? [
          `${palette.caution('?')} clients only call ${entry}, and no request has reached ${idle.join(', ')}`,
          `  If a worker calls ${idle[0]} later, write nemesis: {} in the scenario, and skerry run will follow that work.`,
          `  To test another service, name a scenario after it: ${palette.command(`skerry init ${idle[0]}.yaml`)}`,
        ]
      : []),
  ];
}

/** @param machines the names that the scenario has */
export function missingHostLines(
  { caller, host, port, variable, isHttp }: MissingHost,
  machines: readonly string[],
): string[] {
  const headline = `${caller} calls ${host}${port ? `:${port}` : ''}${variable ? ` (${variable})` : ''}, where no machine answers`;
  const change = variable ? `Point ${variable}` : 'Read that address from a variable, and point it';
  const mock = (name: string) =>
    `    ${machineName(name)}: { host: ${name}${port ? `, port: ${port}` : ''}, faults: {} }`;
  if (machines.includes(machineName(host)))
    return [headline, `  ${change} at the machine ${machineName(host)}.`];
  if (host === 'localhost') {
    const name = machineName('other', machines);
    return [
      headline,
      `  No machine listens on that port. ${change} at another machine, or at this mock under "machines":`,
      mock(name),
    ];
  }
  const advice = isHttp
    ? 'Add its program under "machines", or this mock:'
    : `Switch off what needs it, or if it speaks HTTP, add this mock${port ? '' : ' with its "port"'} under "machines":`;
  return [headline, `  ${advice}`, mock(host)];
}
