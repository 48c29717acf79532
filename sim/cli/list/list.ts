/** `skerry list`: everything that is built in, from an overview down to the page of one entry. */

import { spelledAsKnown } from '../../check/names/letter-case.ts';
import { listed } from '../../engine/index.ts';
import { UsageError } from '../../platform/usage-error.ts';
import { near, quoted } from '../arguments.ts';
import type { Command, CommandContext, ParsedArgs } from '../command.ts';
import { type ExitCode, exitCodes } from '../exit.ts';
import { allEntries, type Kind, type ListEntry } from './entries.ts';
import { type ListStyle, paragraph, section } from './layout.ts';

const kinds: Readonly<Record<Kind, string>> = {
  protocols: 'what each guarantees, and its options',
  contracts: 'what your own protocol does to get our checks',
  scenarios: 'ready to run',
  workloads: 'what clients do',
  checks: 'what a run must satisfy',
  faults: 'what can go wrong',
  models: 'for skerry check',
  reporters: 'for --reporter',
  zoo: 'protocols with known bugs, for the checks to find',
};

export const list: Command = {
  name: 'list',
  takes: '[kind] [family|name]',
  operands: async () => namesOf(await allEntries()),
  options: {},
  examples: [
    ['skerry list raft', 'a family: its protocols, scenarios and checks'],
    ['skerry list raft/partition', 'one scenario'],
    ['skerry list checks locks', 'the checks of one family'],
    ['skerry list saga', 'a contract: what your protocol reports, and the checks that it gets'],
    ['skerry list kill', 'one kind of fault, and how to write it in a scenario'],
  ],
  details: `Kinds: ${Object.keys(kinds).join(', ')}.`,
  run: listCommand,
};

/** More entries than these are counted or only named, so that a list can be taken in at once. */
const entriesMax = 45;
const suggestionsMax = 6;
const columnsDefault = 80;

async function listCommand(given: ParsedArgs, { terminal }: CommandContext): Promise<ExitCode> {
  const [first, second] = given.positional;
  const kind =
    first !== undefined && Object.hasOwn(kinds, first.toLowerCase()) ? first.toLowerCase() : undefined;
  given.atMost(kind === undefined ? 1 : 2);
  const name = (kind === undefined ? first : second)?.replace(/\/$/, '');
  const entries = (await allEntries()).filter((entry) => kind === undefined || entry.kind === kind);
  const general = entries.filter(isGeneral);
  const lines =
    name !== undefined
      ? await lookUp(spelledAsKnown(name, namesOf(entries)), kind, entries, terminal)
      : kind !== undefined
        ? await kindLines(kind, general, terminal)
        : overview(general, terminal);
  terminal.printText(lines.join('\n').trimStart());
  return exitCodes.ok;
}

function overview(entries: readonly ListEntry[], layout: ListStyle): string[] {
  const familiesOf = (kind: Kind) => [...byFamily(entries.filter((entry) => entry.kind === kind)).keys()];
  const families = familiesOf('protocols');
  const folders = familiesOf('scenarios').filter((name) => !families.includes(name) && !(name in kinds));
  const rows = Object.entries(kinds).map(([kind, about]) => {
    const count = entries.filter((entry) => entry.kind === kind).length;
    return [`${kind.padEnd(9)}${String(count).padStart(5)}`, about] as const;
  });
  return [
    ...grid('Families of protocols', families, layout),
    ...grid('Other scenarios', folders, layout),
    ...section('Everything of one kind', rows, layout),
    ...next(layout, 'list raft', 'list raft/partition', 'list checks'),
  ];
}

/** All entries of a kind, by family if they have one. */
async function kindLines(kind: string, entries: readonly ListEntry[], layout: ListStyle): Promise<string[]> {
  const families = [...byFamily(entries)];
  const heading = `${capitalized(kind)} by family`;
  const counts = families.map(([family, { length }]) => `${family} (${length})`);
  const names = families.map(([family, members]) => [family, joinedNames(members)] as const);
  const lines =
    families.length === 0
      ? await described(capitalized(kind), entries, layout)
      : entries.length > entriesMax
        ? grid(heading, counts, layout)
        : section(heading, names, wrapping(layout));
  return [
    ...lines,
    ...next(
      layout,
      ...families.slice(0, 1).map(([family]) => `list ${kind} ${family}`),
      `list ${entries.find(({ name, family }) => name !== family)!.name}`,
    ),
  ];
}

/** Where a name stands for both a family and an entry, the entry needs its kind: `list protocols raft`. */
async function lookUp(
  name: string,
  kind: string | undefined,
  entries: readonly ListEntry[],
  layout: ListStyle,
) {
  const members = entries.filter(
    ({ family, fitsFamilies }) => family === name || fitsFamilies?.includes(name),
  );
  const named = entries.filter((entry) => entry.name === name);
  if (members.length > 0 && (kind === undefined || named.length === 0)) {
    return familyLines(name, members, named, layout);
  }
  if (named.length === 0) throw unknownName(name, namesOf(entries));
  return (await Promise.all(named.map(({ page }) => page(layout)))).flatMap((page) => ['', ...page]);
}

async function familyLines(
  family: string,
  members: readonly ListEntry[],
  namesakes: readonly ListEntry[],
  layout: ListStyle,
) {
  const ofKind = (kind: string) => members.filter((entry) => entry.kind === kind);
  const [first = '', ...others] = Object.keys(kinds).filter((kind) => ofKind(kind).length > 0);
  const rows = others.map((kind) => {
    const matching = ofKind(kind);
    const isLong = kind === 'zoo' || matching.length > entriesMax / 2;
    return [
      kind,
      isLong ? `${matching.length}: skerry list ${kind} ${family}` : joinedNames(matching),
    ] as const;
  });
  const [entry] = ofKind(first);
  const steps = [
    ...namesakes.map(({ kind }) => `list ${kind} ${family}`),
    ...(entry!.name === family ? [] : [`list ${entry!.name}`]),
    ...others.slice(0, 1).map((kind) => `list ${kind} ${family}`),
  ];
  return [
    ...(await described(`${capitalized(first)} in ${family}`, ofKind(first).filter(isGeneral), layout)),
    ...(await described(
      'Only for built-in protocols',
      ofKind(first).filter((entry) => !isGeneral(entry)),
      layout,
    )),
    ...section('Also', rows, wrapping(layout)),
    ...next(layout, ...steps),
  ];
}

/** One line for each entry. Terminals get only what fits; in a pipe, the text is wrapped. */
async function described(
  heading: string,
  entries: readonly ListEntry[],
  layout: ListStyle,
): Promise<string[]> {
  if (entries.length > entriesMax) {
    return [layout.palette.strong(heading), ...paragraph(joinedNames(entries), wrapping(layout))];
  }
  const room = (layout.columns ?? Number.POSITIVE_INFINITY) - widest(entries.map(({ name }) => name)) - 4;
  const rows = entries.map(async ({ name, about }) => {
    const text = await about();
    return [name, text.length <= room ? text : `${text.slice(0, room - 1).trimEnd()}…`] as const;
  });
  return section(heading, await Promise.all(rows), wrapping(layout));
}

function grid(
  heading: string,
  cells: readonly string[],
  { palette, columns = columnsDefault }: ListStyle,
): string[] {
  const width = widest(cells) + 2;
  const perLine = Math.max(1, Math.floor(columns / width));
  const lines = Array.from({ length: Math.ceil(cells.length / perLine) }, (_, line) =>
    cells.slice(line * perLine, (line + 1) * perLine).map((cell) => cell.padEnd(width)),
  );
  return ['', palette.strong(heading), ...lines.map((line) => `  ${line.join('')}`.trimEnd())];
}

const next = ({ palette }: ListStyle, ...commands: readonly string[]): string[] => [
  '',
  `More: ${commands
    .slice(0, 3)
    .map((command) => palette.command(`skerry ${command}`))
    .join(', ')}`,
];

function byFamily(entries: readonly ListEntry[]): Map<string, ListEntry[]> {
  const inFamilies = entries.filter(({ family }) => family !== undefined);
  return Map.groupBy(inFamilies, ({ family }) => family!);
}

function unknownName(name: string, names: readonly string[]): UsageError {
  // `transactions/saga` contains `saga`.
  const longer = names.filter(
    (known) =>
      !known.startsWith('zoo/') &&
      known.split('/').some((segment) => segment === name || segment.startsWith(`${name}-`)),
  );
  const shown = longer.length > suggestionsMax ? [...longer.slice(0, suggestionsMax), 'more'] : longer;
  return new UsageError(
    `there is nothing called ${quoted(name)}`,
    longer.length === 0 ? near(name, names) : `There ${longer.length === 1 ? 'is' : 'are'} ${listed(shown)}.`,
    'skerry list gives an overview.',
  );
}

/** Checks that fit only some built-in protocols are listed under those, and not among all checks. */
const isGeneral = ({ fitsFamilies }: ListEntry): boolean => fitsFamilies === undefined;

const namesOf = (entries: readonly ListEntry[]): string[] => [
  ...new Set(entries.flatMap(({ kind, family, name }) => [kind, family ?? name, name])),
];
const joinedNames = (entries: readonly ListEntry[]): string => entries.map(({ name }) => name).join(', ');
/** Lists of names are wrapped in pipes, too. */
const wrapping = ({ palette, columns = columnsDefault }: ListStyle): ListStyle => ({ palette, columns });
const widest = (texts: readonly string[]): number => Math.max(0, ...texts.map(({ length }) => length));
const capitalized = (word: string): string => word.charAt(0).toUpperCase() + word.slice(1);
