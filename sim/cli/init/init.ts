/** `skerry init`: writes a scenario for an existing cluster or application, or the files to start a new protocol with. */

import { existsSync, readdirSync } from 'node:fs';
import { mkdir, stat, writeFile } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { listed } from '../../check/names/nearest.ts';
import { isComposeFile, listsNodes } from '../../init/cluster/nodes.ts';
import { isLinuxCommand } from '../../init/cluster/programs.ts';
import {
  contractProtocol,
  contractScenario,
  durableState,
  starterContracts,
} from '../../init/protocol/contract-starter.ts';
import { plainTest, starterProtocol, starterScenario, starterTest } from '../../init/protocol/starter.ts';
import { isFile, readManifest, schemaLine } from '../../init/reading/scripts.ts';
import { joinPath } from '../../platform/paths.ts';
import { shellWord } from '../../platform/shell.ts';
import { UsageError, unwritable } from '../../platform/usage-error.ts';
import { isFolder } from '../../programs/commands/files.ts';
import { defaultScenario } from '../../sweep/load/scenario-files.ts';
import { milliseconds, near, quoted } from '../arguments.ts';
import type { Command, CommandContext, CommandPlugin, InitRequest, ParsedArgs } from '../command.ts';
import { type ExitCode, exitCodes } from '../exit.ts';
import type { Terminal } from '../terminal/terminal.ts';
import type { ClusterSigns } from './cluster.ts';
import type { ClusterPlace } from './cluster-setup.ts';

const nameDefault = 'my-protocol';

export const initWith = (plugins: readonly CommandPlugin[]): Command => ({
  name: 'init',
  takes: '[scenario|program|name]',
  options: {
    budget: {
      value: 'TIME',
      example: '10m',
      about: `Stop trying requests after this much real time. Default: 3m, or no limit for a cluster`,
    },
    from: {
      value: 'CONTRACT',
      example: 'saga',
      about: `Start a new protocol from a contract: ${listed(starterContracts, 'or')}`,
    },
  },
  examples: [
    [
      'skerry init',
      `${defaultScenario} for the project's cluster or application; in an empty folder, a new protocol`,
    ],
    ...plugins.flatMap(({ initHelp }) => initHelp.examples),
    ['skerry init scripts/cluster.sh', `${defaultScenario} for the nodes that this script starts`],
    ['skerry init stores/ledger', 'a new protocol: ledger.yaml, ledger.ts and ledger.test.ts in stores'],
    ['skerry init checkout --from saga', 'a small saga that fulfils its contract, with a line to break'],
  ],
  details: `For a cluster, it asks how the nodes start, how clients use them and what they promise, and tries each answer in a simulation. Without a terminal, it writes its guesses into the scenario, and marks them. \
${plugins.map(({ initHelp }) => `${initHelp.details} `).join('')}\
Run it again after a change: it tries what the scenario says, and only fills in what is missing.`,
  run: initCommand,
});

async function initCommand(given: ParsedArgs, context: CommandContext): Promise<ExitCode> {
  const { terminal } = context;
  given.atMost(1);
  const [path] = given.positional;
  const contract = given.text('from');
  if (contract !== undefined)
    return initProtocol(path ?? `my-${contract}`, terminal, knownContract(contract));
  if (path === undefined && isEmptyProject()) return initProtocol(nameDefault, terminal);
  const budgetMs = milliseconds('budget', given.text('budget'));
  const deadline = budgetMs === undefined ? undefined : AbortSignal.timeout(Math.ceil(budgetMs));
  const asCluster = async (place: ClusterPlace, needs: ClusterSigns) =>
    (await import('./cluster.ts')).initCluster(place, context, { needs, deadline });
  const byPlugin = async (request: InitRequest) => {
    let code: ExitCode | undefined;
    for (const plugin of context.plugins) code ??= await plugin.init(request, context);
    return code;
  };
  /** A project that nothing recognises gets the questions for a cluster, without any guesses. */
  const setUp = async (place: ClusterPlace, request?: InitRequest): Promise<ExitCode> => {
    const code =
      (await asCluster(place, 'signs')) ??
      (request && (await byPlugin(request))) ??
      (await asCluster(place, 'nothing'));
    if (code !== undefined) return code;
    throw new UsageError(
      `${joinPath(place.folder, place.file)} already exists, and skerry init cannot add to it`,
      'To write another scenario, name it: skerry init other.yaml',
    );
  };
  if (path === undefined ? existsSync(defaultScenario) : /\.ya?ml$/.test(path) && !isComposeFile(path)) {
    const [folder, file] = [dirname(path ?? '.'), basename(path ?? defaultScenario)];
    if (!existsSync(folder)) throw new UsageError(`the folder ${folder} does not exist`);
    if (folder !== '.') process.chdir(folder);
    return setUp({ folder, file }, { of: 'scenario', folder, file, budgetMs });
  }
  const place = { folder: '.', file: defaultScenario, named: path };
  if (path !== undefined && isStartCommand(path))
    return setUp(place, { of: 'command', command: path, budgetMs });
  if (path !== undefined && (listsNodes(path) || isLinuxCommand(path))) return setUp(place);
  if (path === undefined || isFile(path)) return setUp(place, { of: 'project', path, budgetMs });
  if (/\.[cm]?[jt]s$/.test(path)) throw new UsageError(`${path} could not be read: it does not exist`);
  if (isFolder(path))
    throw new UsageError(
      `${path} is a folder`,
      `For the project in it, run: cd ${shellWord(path)} && skerry init`,
    );
  return initProtocol(path, terminal);
}

/** Whether the working directory only has hidden files, and what installing skerry leaves behind. */
function isEmptyProject(): boolean {
  const ofInstallation =
    /^(\.|node_modules$|package(-lock)?\.json$|pnpm-lock\.yaml$|yarn\.lock$|skerry-.*\.tgz$)/;
  return readdirSync('.').every((name) => ofInstallation.test(name)) && !describesProject();
}

/** Whether package.json has more than tools for tests. An application may consist of nothing but a dependency. */
function describesProject(): boolean {
  const { scripts = {}, dependencies = {} } = readManifest();
  return (
    Object.keys(scripts).some((name) => name !== 'test') ||
    Object.keys(dependencies).some((name) => name !== 'skerry')
  );
}

const isStartCommand = (path: string): boolean =>
  /^(node|npm|npx|pnpm|yarn|tsx|(ba)?sh|make|go) |\.sh$/.test(path);

function knownContract(name: string): string {
  if (starterContracts.includes(name)) return name;
  throw new UsageError(
    `there is no contract ${quoted(name)}`,
    near(name, starterContracts),
    `Use ${listed(starterContracts, 'or')}.`,
  );
}

async function initProtocol(path: string, terminal: Terminal, contract?: string): Promise<ExitCode> {
  const name = basename(path);
  if (!/^[A-Za-z][\w-]*$/.test(name)) {
    throw new UsageError(
      `${quoted(path)} is not a valid protocol name`,
      'Use letters, digits, - and _, starting with a letter: skerry init my-protocol',
    );
  }
  const folder = dirname(path);
  const texts = contract === undefined ? protocolTexts(name, folder) : contractTexts(name, folder, contract);
  const files = texts.map(([file, text, about]) => ({
    path: joinPath(folder, file),
    text,
    about,
  }));
  await refuseToOverwrite(
    files.map(({ path }) => path),
    'Choose another name: skerry init <name>',
  );
  for (const { path, text } of files) {
    await mkdir(folder, { recursive: true }).catch(unwritable(path));
    await writeFile(path, text, { flag: 'wx' }).catch(unwritable(path));
  }
  const { palette, print } = terminal;
  for (const { path, about } of files) print(`${palette.good('✓')} ${path}  ${palette.faint(about)}`);
  const [scenario, test] = [files[0]!.path, files.at(-1)!.path].map(shellWord);
  print('');
  print(`Next: ${palette.command(`skerry run ${scenario}`)}, ${palette.command(`npx vitest run ${test}`)}`);
  return exitCodes.ok;
}

/** The name, text and purpose of each file. */
type Texts = readonly (readonly [name: string, text: string, about: string])[];

const protocolTexts = (name: string, folder: string): Texts => [
  [
    `${name}.yaml`,
    `${schemaLine(folder)}\n${starterScenario(name)}`,
    'the scenario: servers, clients, faults, checks',
  ],
  [`${name}.ts`, starterProtocol(name), 'the protocol: a key-value store on one server'],
  [`${name}.test.ts`, starterTest(name), 'a vitest test: a test body, and the scenario'],
];

const contractTexts = (name: string, folder: string, contract: string): Texts => [
  [`${name}.yaml`, `${schemaLine(folder)}\n${contractScenario(name, contract)}`, 'the scenario'],
  [`${name}.ts`, contractProtocol(name, contract), 'the protocol; a comment suggests a line to break'],
  [`${name}-durable.ts`, durableState(), 'how it stores its state'],
  [`${name}.test.ts`, plainTest(name), 'a vitest test that runs the scenario'],
];

async function refuseToOverwrite(files: readonly string[], advice: string): Promise<void> {
  for (const file of files) {
    const exists = await stat(file).then(
      () => true,
      () => false,
    );
    if (exists) throw new UsageError(`${file} already exists and was not changed`, advice);
  }
}
