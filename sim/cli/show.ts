/** `skerry show`: describes a protocol, scenario, workload, check, model or fault kind. */
import { readFile } from 'node:fs/promises';
import { checkerOptionText, type Style, wrapped } from '../../reports/index.ts';
import { catalogue } from '../../scenarios/catalogue.ts';
import {
  type Check,
  checkers,
  type FaultPage,
  faultPages,
  formatDuration,
  listed,
  type OptionTable,
  type Protocol,
  targetsAbout,
} from '../index.ts';
import { builtInScenarios } from '../runner/scenario-files.ts';
import { near, quoted } from './arguments.ts';
import { dashed } from './check-options.ts';
import type { Command, ParsedArgs, Session } from './command.ts';
import { type ExitCode, exitCodes } from './exit.ts';
import { UsageError } from './usage-error.ts';

export const show: Command = {
  name: 'show',
  takes: '<protocol|scenario|check|fault>',
  operands: async () => (await allPages()).map(([name]) => name),
  options: {},
  examples: [
    ['skerry show raft', 'what Raft promises, and its options'],
    ['skerry show kill', 'how a host is killed, and how a scenario file says so'],
  ],
  run: showCommand,
};

/** At most this many similar names are suggested. */
const partsMax = 6;

type Page = (style: Layout) => string[] | Promise<string[]>;
type Layout = Pick<Style, 'palette' | 'columns'>;

async function showCommand(given: ParsedArgs, { terminal }: Session): Promise<ExitCode> {
  given.atMost(1);
  const [name] = given.positional;
  if (name === undefined)
    throw new UsageError('nothing was named to show', 'skerry list shows all there is.');
  const pages = (await allPages()).filter(([known]) => known === name);
  if (pages.length === 0) throw await unknownName(name);
  const layout: Layout = {
    palette: terminal.palette,
    ...(terminal.columns !== undefined && { columns: terminal.columns }),
  };
  for (const [index, [, page]] of pages.entries()) {
    if (index > 0) terminal.print('');
    for (const line of await page(layout)) terminal.printText(line);
  }
  return exitCodes.ok;
}

async function unknownName(name: string): Promise<UsageError> {
  const names = [...new Set((await allPages()).map(([known]) => known))];
  return new UsageError(
    `there is nothing called ${quoted(name)}`,
    inFull(name, names) ?? near(name, names),
    'skerry list shows all there is.',
  );
}

/** Names that contain this one, as `transactions/saga` contains `saga`; undefined if there are none. */
function inFull(part: string, names: readonly string[]): string | undefined {
  const known = names.filter(
    (name) =>
      !name.startsWith('zoo/') && name.split('/').some((own) => own === part || own.startsWith(`${part}-`)),
  );
  if (known.length === 0) return undefined;
  const shown = known.length > partsMax ? [...known.slice(0, partsMax), 'more'] : known;
  return `There ${known.length === 1 ? 'is' : 'are'} ${listed(shown)}.`;
}

/** By name; several entries may share one. */
async function allPages(): Promise<(readonly [name: string, page: Page])[]> {
  const { protocols, workloads, checks } = catalogue;
  const pages: [string, Page][] = [];
  for (const [name, protocol] of protocols) {
    pages.push([
      name,
      (layout) => [
        title(`protocol ${name}`, protocol.about, layout),
        ...(protocol.guarantee === undefined ? [] : paragraph(`Guarantee: ${protocol.guarantee}`, layout)),
        ...section('Roles', rolesOf(protocol.roles), layout),
        ...section('Options', optionRows(protocol.options), layout),
        ...paragraph(`Clients: ${Object.keys(protocol.clients).join(', ')}`, layout),
      ],
    ]);
  }
  for (const { name, file } of await builtInScenarios()) {
    pages.push([
      name,
      async ({ palette }) => [
        palette.strong(file),
        '',
        (await readFile(file, 'utf8')).trimEnd(),
        '',
        `Run it: ${palette.command(`skerry run ${name}`)}`,
      ],
    ]);
  }
  for (const [name, workload] of workloads) {
    pages.push([
      name,
      (layout) => [
        title(`workload ${name}`, workload.about, layout),
        ...paragraph(
          workload.takesRequests
            ? 'Clients send the requests that the scenario lists as workload.requests to its machines.'
            : `Works through the protocol's ${workload.needs.name} client.`,
          layout,
        ),
        ...(workload.model === undefined ? [] : paragraph(`Judged by the model ${workload.model}.`, layout)),
        ...paragraph(`Checks unless a scenario names its own: ${workload.checks.join(', ')}`, layout),
        ...section('Options', optionRows(workload.options), layout),
      ],
    ]);
  }
  for (const [name, check] of checks) {
    pages.push([
      name,
      (layout) => [
        title(`check ${name}`, check.about, layout),
        ...paragraph(whenJudged(check), layout),
        ...section('Options', [...optionRows(check.options), ...anyOptionRows(check)], layout),
      ],
    ]);
  }
  for (const [name, checker] of checkers) {
    const usage = `Judges a recorded history: skerry check history.jsonl --model ${name}`;
    const options = Object.entries(checker.options).map(([option, spec]): [string, string] => [
      `--${dashed(option)}`,
      checkerOptionText(spec),
    ]);
    pages.push([
      name,
      (layout) => [
        title(`${checker.kind === 'model' ? 'model' : 'checker'} ${name}`, checker.about, layout),
        ...paragraph(usage, layout),
        ...section('Functions', Object.entries(checker.vocabulary), layout),
        ...section('Options', options, layout),
      ],
    ]);
  }
  for (const [kind, page] of faultPages) pages.push([kind, (layout) => faultPage(kind, page, layout)]);
  return pages;
}

function faultPage(kind: string, { about, text, examples }: FaultPage, layout: Layout): string[] {
  const { palette } = layout;
  return [
    title(`fault ${kind}`, about, layout),
    ...paragraph(text, layout),
    ...paragraph(targetsAbout, layout),
    '',
    palette.strong('In a scenario file'),
    '  faults:',
    ...examples.map((example) => `    - ${example}`),
    '  nemesis:',
    `    faults: [${kind}]`,
    '    every: { dist: exponential, mean: 2s }',
  ];
}

function whenJudged({ kind, everywhere }: Check): string {
  const always = everywhere ? ' It belongs to every run, named or not.' : '';
  switch (kind) {
    case 'always':
      return `Judged after every step of a host: one violation ends the run.${always}`;
    case 'sometimes':
      return `Must come true in at least one seed of a sweep; otherwise the sweep proved nothing.${always}`;
    case 'eventually':
      return `Judged over the recovery phase, when the faults are over.${always}`;
    case 'finally':
      return `Judged at the end of the recovery phase, over what the hosts have shown.${always}`;
    case 'history':
      return `Judged over the finished run.${always}`;
  }
}

function optionRows(table: OptionTable = {}): [string, string][] {
  return Object.entries(table).flatMap(([name, option]): [string, string][] => [
    [name, `${option.about} Default: ${defaultOf(option)}`],
    ...(option.type === 'choice' ? Object.entries(option.meanings ?? {}) : []).map(
      ([value, meaning]): [string, string] => [`  ${value}`, meaning],
    ),
  ]);
}

const anyOptionRows = ({ anyOption }: Check): [string, string][] =>
  anyOption === undefined ? [] : [['any name', anyOption.about]];

function defaultOf(option: OptionTable[string]): string {
  switch (option.type) {
    case 'duration':
      return formatDuration(option.default * 1000);
    case 'share':
      return `${option.default * 100}%`;
    case 'choice':
      return `${option.default}, of ${option.of.join(', ')}`;
    case 'text':
    case 'integer':
    case 'flag':
      return String(option.default);
  }
}

const rolesOf = (roles: Protocol['roles']): [string, string][] =>
  Object.entries(roles).map(([name, { prefix, count, countMin = 1, countMax }]) => {
    if (countMax === 1) return [name, `${prefix}1; there is one`];
    const atLeast = countMin > 1 ? `, ${countMin} at least` : '';
    const atMost = countMax === undefined ? '' : `, ${countMax} at most`;
    return [name, `${prefix}1, ${prefix}2 …; ${count} unless the scenario says otherwise${atLeast}${atMost}`];
  });

const title = (what: string, about: string, { palette, columns }: Layout): string =>
  `${palette.strong(what)}  ${wrapped(about, 2, what.length + 2, columns)}`;

const paragraph = (text: string, { columns }: Layout): string[] => ['', wrapped(text, 0, 0, columns)];

function section(heading: string, rows: readonly (readonly [string, string])[], layout: Layout): string[] {
  if (rows.length === 0) return [];
  const width = Math.max(...rows.map(([name]) => name.length));
  const indent = width + 4;
  return [
    '',
    layout.palette.strong(heading),
    ...rows.map(
      ([name, text]) => `  ${name.padEnd(width)}  ${wrapped(text, indent, indent, layout.columns)}`,
    ),
  ];
}
