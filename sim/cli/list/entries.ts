/** The entries of `skerry list`, each with its page. */

import { checkerOptionText } from '../../../reports/index.ts';
import { notGuaranteedLines } from '../../../reports/words/guarantees.ts';
import { capitalized } from '../../../reports/words/sentences.ts';
import { catalogue, families } from '../../../scenarios/catalogue.ts';
import { contracts } from '../../../scenarios/contracts/index.ts';
import {
  type Check,
  type Checker,
  checkers,
  type FaultPage,
  faultPages,
  formatDuration,
  type OptionTable,
  type Protocol,
  targetsAbout,
  type Workload,
} from '../../engine/index.ts';
import { timingOfCheck } from '../../engine/scenario/catalogue/check-timing.ts';
import { byDefault, checkNamesIn, guaranteesOf, ownWorkloadOf } from '../../engine/scenario/guarantees.ts';
import { readText } from '../../platform/text.ts';
import { loadScenario } from '../../sweep/load/load.ts';
import { type BuiltInScenario, builtInScenarios } from '../../sweep/load/scenario-files.ts';
import { dashed } from '../check/options.ts';
import { allReporters } from '../terminal/output.ts';
import { contractPage, needsOf } from './contracts.ts';
import { type ListStyle, paragraph, section, title } from './layout.ts';

export type Kind =
  | 'protocols'
  | 'contracts'
  | 'scenarios'
  | 'workloads'
  | 'checks'
  | 'faults'
  | 'models'
  | 'reporters'
  | 'zoo';

export interface ListEntry {
  readonly kind: Kind;
  /** Entries of different kinds may share a name. */
  readonly name: string;
  /** The folder in `scenarios` that the entry belongs to; contracts, models, faults and reporters have none. */
  readonly family?: string;
  /** Set for a check that fits only some built-in protocols: the families in which it fits every one. */
  readonly fitsFamilies?: readonly string[];
  /** One sentence. */
  about(): string | Promise<string>;
  page(layout: ListStyle): string[] | Promise<string[]>;
}

export async function allEntries(): Promise<ListEntry[]> {
  const owners = new Map<object, string>();
  for (const [family, { protocols = [], workloads = [], checks = [] }] of Object.entries(families)) {
    for (const member of [...protocols, ...workloads, ...checks]) owners.set(member, family);
  }
  const entries = <T extends Pick<Check, 'name' | 'about' | 'protocols'>>(
    kind: Kind,
    values: Iterable<T>,
    details: (value: T, layout: ListStyle) => string[],
  ): ListEntry[] =>
    [...values].map((value) => ({
      kind: value.name.startsWith('zoo/') ? 'zoo' : kind,
      name: value.name,
      family: owners.get(value),
      fitsFamilies: value.protocols && familiesWithin(value.protocols),
      about: () => value.about,
      page: (layout) => [
        title(`${kind.slice(0, -1)} ${value.name}`, value.about, layout),
        ...details(value, layout),
      ],
    }));
  return [
    ...entries('contracts', contracts, contractPage),
    ...entries('protocols', catalogue.protocols.values(), protocolPage),
    ...(await builtInScenarios()).map(scenarioEntry),
    ...entries('workloads', catalogue.workloads.values(), workloadPage),
    ...entries('checks', catalogue.checks.values(), checkPage),
    ...entries('models', checkers.values(), checkerPage),
    ...entries(
      'faults',
      [...faultPages].map(([name, page]) => ({ ...page, name })),
      faultPage,
    ),
    ...entries('reporters', allReporters, () => []),
  ];
}

/** The families all of whose correct protocols are among these. */
const familiesWithin = (names: readonly string[]): string[] =>
  Object.entries(families).flatMap(([family, { protocols = [] }]) => {
    const correct = protocols.filter(({ name }) => !name.startsWith('zoo/'));
    return correct.length > 0 && correct.every(({ name }) => names.includes(name)) ? family : [];
  });

const scenarioEntry = ({ name, file }: BuiltInScenario): ListEntry => ({
  kind: 'scenarios',
  name,
  family: name.split('/')[0],
  about: async () => {
    const loading = await loadScenario([], file);
    return loading.ok
      ? loading.loaded.scenario.name
      : 'invalid scenario; use skerry run --dry-run to see why';
  },
  page: async ({ palette }) => [
    palette.strong(file),
    '',
    (await readText(file)).trimEnd(),
    '',
    `Run it: ${palette.command(`skerry run ${name}`)}`,
  ],
});

/** What a scenario of one line tests. */
function guaranteeLines(protocol: Protocol): string[] {
  const guarantees = guaranteesOf(byDefault(protocol));
  const workload = ownWorkloadOf(byDefault(protocol), catalogue)!;
  const checks = guarantees.checks ? checkNamesIn(guarantees) : workload.checks;
  return [
    `With its default options, the workload ${workload.name} tests it for: ${checks.join(', ')}`,
    ...notGuaranteedLines({ notGuaranteed: guarantees.notGuaranteed ?? {} }).map((line) => capitalized(line)),
  ];
}

const protocolPage = (
  { name, guarantee, roles, options, clients }: Protocol,
  layout: ListStyle,
): string[] => [
  ...paragraph(`Guarantee: ${guarantee}`, layout),
  ...guaranteeLines(catalogue.protocols.get(name)!).flatMap((line) => paragraph(line, layout)),
  ...section('Roles', rolesOf(roles), layout),
  ...section('Options', optionRows(options), layout),
  ...section(
    'Checks of what its servers expose',
    [...catalogue.checks.values()]
      .filter(({ protocols }) => protocols?.includes(name))
      .map((check) => [check.name, check.about]),
    layout,
  ),
  ...paragraph(`Clients: ${Object.keys(clients).join(', ')}`, layout),
];

/** How the clients of a workload reach the system. */
function accessText({ notation, needs }: Workload): string {
  if (notation === undefined) return `Works through the protocol's ${needs.name} client.`;
  return 'requests' in notation.keys
    ? 'Clients send the requests that the scenario lists as workload.requests to its machines.'
    : 'Clients call the functions that the programs of the machines export. With workload.run, each client runs that program and calls its functions instead.';
}

const workloadPage = (workload: Workload, layout: ListStyle): string[] => [
  ...paragraph(accessText(workload), layout),
  ...(workload.model === undefined ? [] : paragraph(`Checked against the model ${workload.model}.`, layout)),
  ...paragraph(`Default checks: ${workload.checks.join(', ')}`, layout),
  ...section('Options', optionRows(workload.options), layout),
];

const checkPage = (check: Check, layout: ListStyle): string[] => [
  ...paragraph(whenJudged(check), layout),
  ...needsOf(check, layout),
  ...section('Options', [...optionRows(check.options), ...anyOptionRows(check)], layout),
];

const checkerPage = ({ name, vocabulary, options }: Checker, layout: ListStyle): string[] => [
  ...paragraph(`Checks a recorded history: skerry check history.jsonl --model ${name}`, layout),
  ...section('Functions', Object.entries(vocabulary), layout),
  ...section(
    'Options',
    Object.entries(options).map(([option, spec]) => [`--${dashed(option)}`, checkerOptionText(spec)]),
    layout,
  ),
];

function faultPage(
  { name, text, examples }: FaultPage & { readonly name: string },
  layout: ListStyle,
): string[] {
  const { palette } = layout;
  return [
    ...paragraph(text, layout),
    ...paragraph(targetsAbout, layout),
    '',
    palette.strong('In a scenario file'),
    '  faults:',
    ...examples.map((example) => `    - ${example}`),
    '  nemesis:',
    `    faults: [${name}]`,
    '    every: { dist: exponential, mean: 2s }',
  ];
}

function whenJudged(check: Check): string {
  if (check.everywhere) return 'It applies to every run, even if the scenario does not list it.';
  if (check.kind === 'sometimes')
    return 'A sometimes assertion: unless at least one seed of a sweep reaches it, the sweep is inconclusive.';
  if (check.kind === 'always')
    return 'An invariant, checked after every step of a machine: one violation ends the run.';
  const { class: checkClass, due } = timingOfCheck(check);
  if (checkClass === 'safety')
    return `A safety check, which judges the whole run${due.includes('probes') ? '' : ' up to its probes'}.`;
  return `A ${checkClass} check, which is due at these stages after the faults: ${due.join(', ')}.`;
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
      return `${option.default}, one of ${option.of.join(', ')}`;
    case 'text':
    case 'integer':
    case 'flag':
      return String(option.default);
  }
}

const rolesOf = (roles: Protocol['roles']): [string, string][] =>
  Object.entries(roles).map(([name, { prefix, count, countMin = 1, countMax }]) => {
    if (countMax === 1) return [name, `${prefix}1; exactly one`];
    const atLeast = countMin > 1 ? `, at least ${countMin}` : '';
    const atMost = countMax === undefined ? '' : `, at most ${countMax}`;
    return [name, `${prefix}1, ${prefix}2 …; ${count} by default${atLeast}${atMost}`];
  });
