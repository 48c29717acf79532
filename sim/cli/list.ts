/** `skerry list`: everything that scenarios and commands can name, one line each. */
import { wrapped } from '../../reports/index.ts';
import { catalogue } from '../../scenarios/catalogue.ts';
import { checkers, faultPages, nearest } from '../index.ts';
import { builtInScenarios } from '../runner/scenario-files.ts';
import { shellWord } from './arguments.ts';
import type { Command, ParsedArgs, Session } from './command.ts';
import { type ExitCode, exitCodes } from './exit.ts';
import { titleOf } from './targets.ts';
import { UsageError } from './usage-error.ts';

export const list: Command = {
  name: 'list',
  takes: '[protocols|scenarios|lessons|…]',
  operands: async () => Object.keys(sections),
  options: {},
  examples: [
    ['skerry list protocols', 'what they promise, and the source of each'],
    ['skerry list lessons', 'the scenarios of one folder'],
  ],
  details: `Parts: scenarios (or one of their folders), protocols, known-bad, workloads, checks, models, faults. \
skerry show <name> describes one entry in detail.`,
  run: listCommand,
};

interface Row {
  readonly name: string;
  readonly about: string;
  /** What it promises, and where that comes from. */
  readonly promise?: string;
}

interface Section {
  readonly title: string;
  rows(): Promise<readonly Row[]> | readonly Row[];
}

const { protocols, workloads, checks } = catalogue;
/** Protocols with a planted bug, and protocols that rely on something that production does not guarantee. */
const isKnownBad = ({ name }: Row): boolean => name.startsWith('zoo/');

const sections: Readonly<Record<string, Section>> = {
  scenarios: { title: 'Scenarios', rows: () => scenarioRows('') },
  protocols: {
    title: 'Protocols, and what they promise',
    rows: () => [...protocols.values()].filter((protocol) => !isKnownBad(protocol)),
  },
  'known-bad': {
    title: 'Known-bad protocols, for the checks to find',
    rows: () => rowsOf(protocols).filter(isKnownBad),
  },
  workloads: { title: 'Workloads', rows: () => rowsOf(workloads) },
  checks: { title: 'Checks', rows: () => rowsOf(checks) },
  models: { title: 'Models, and other checkers of histories', rows: () => rowsOf(checkers) },
  faults: { title: 'Faults', rows: () => rowsOf(faultPages) },
};

async function listCommand(given: ParsedArgs, { terminal }: Session): Promise<ExitCode> {
  given.atMost(1);
  const wanted = await Promise.all(
    (await wantedOf(given)).map(async ({ title, rows }) => ({ title, rows: await rows() })),
  );
  const width = Math.max(...wanted.flatMap(({ rows }) => rows.map(({ name }) => name.length)));
  const { palette, print, printText, columns } = terminal;
  const indent = width + 4;
  for (const [index, { title, rows }] of wanted.entries()) {
    if (index > 0) print('');
    print(palette.strong(title));
    for (const { name, about, promise } of rows) {
      printText(`  ${name.padEnd(width)}  ${wrapped(about, indent, indent, columns)}`);
      if (promise === undefined) continue;
      printText(`${' '.repeat(indent)}${palette.faint(wrapped(promise, indent, indent, columns))}`);
    }
  }
  print('');
  print(`More about one of them: ${palette.command('skerry show <name>')}`);
  return exitCodes.ok;
}

async function wantedOf({ positional: [part] }: ParsedArgs): Promise<readonly Section[]> {
  if (part === undefined) return Object.values(sections);
  const names = Object.keys(sections);
  const section = Object.hasOwn(sections, part) ? sections[part] : undefined;
  if (section !== undefined) return [section];
  const rows = await scenarioRows(`${part}/`);
  if (rows.length > 0) return [{ title: `Scenarios in ${part}`, rows: () => rows }];
  const near = nearest(part, names);
  throw new UsageError(
    `there is no list of "${part}"`,
    near === undefined ? undefined : `Did you mean "${near}"?`,
    `There are ${names.join(', ')}. For one thing: skerry show ${shellWord(part)}`,
  );
}

/** Built-in scenarios whose names start with `prefix`. */
async function scenarioRows(prefix: string): Promise<Row[]> {
  const scenarios = (await builtInScenarios()).filter(({ name }) => name.startsWith(prefix));
  return Promise.all(scenarios.map(async ({ name, file }) => ({ name, about: await titleOf(file) })));
}

const rowsOf = (entries: ReadonlyMap<string, { readonly about: string }>): Row[] =>
  [...entries].map(([name, { about }]) => ({ name, about }));
