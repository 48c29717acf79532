/** Finds the ways in which a project starts the nodes of a cluster: a Compose file, scripts, a launcher, or commands in its README. */
import { basename, dirname } from 'node:path';
import { distinctBy } from '../../check/collections.ts';
import { numbered } from '../../engine/scenario/hosts.ts';
import { isCommand } from '../../engine/scenario/machines/command.ts';
import { codeOf } from '../../engine/scenario/replicas/code.ts';
import { joinPath, relativePath } from '../../platform/paths.ts';
import { shellWord } from '../../platform/shell.ts';
import { UsageError } from '../../platform/usage-error.ts';
import { filesNamed, isElf, isFile, manifestIn, textIn } from '../../programs/commands/files.ts';
import { commandsIn, splitLine } from '../../programs/process/children/shell.ts';
import { Code } from '../reading/code.ts';
import { findDatabases, serviceOfImage } from '../reading/databases.ts';
import { filledIn } from '../reading/interpolation.ts';
import type { OmittedPart } from '../reading/omitted.ts';
import { type NodeCommand, programOf, readManifest, startProgram } from '../reading/scripts.ts';
import { unsupportedStoreOf } from '../reading/unsupported-stores.ts';
import { nearbyFolders } from '../reading/workspaces.ts';
import { type ComposeService, readComposeServices } from '../stack/compose-services.ts';
import { containerPart } from '../stack/containers.ts';
import { fromFolder, mentions, type StackPart, variablesWhere, within } from '../stack/member.ts';
import { nodeCommand } from '../stack/signs.ts';
import { isNodePackage, languageOfManifest } from './languages.ts';
import { cannotBeApplication, runsOnLinux } from './linux-program.ts';
import { asScript, targetsIn } from './makefile.ts';
import { ProjectPrograms } from './programs.ts';
import { ownFolders } from './project-files.ts';
import {
  codeIn,
  describesCluster,
  headlineOfProject,
  readmeFile,
  readmeText,
  templateOf,
  walkthroughsIn,
} from './readme.ts';
import { commandsOf, unquoted } from './shell-script.ts';
import { words } from './words.ts';

/** A program started by a script or Compose file, with the name given to it there, if any. */
interface Start extends NodeCommand {
  readonly name?: string | undefined;
  /** Where it is started, relative to the working directory. Default: the folder of its package. */
  readonly folder?: string;
  /** Maps each port published on the developer's computer to the port on which the program listens. */
  readonly ports?: ReadonlyMap<number, number>;
}

export interface ClusterNode extends Start {
  readonly name: string;
  /** The name that the project gives it, if any. */
  readonly givenName?: string | undefined;
  /** How long to delay this node's start, so that the nodes it connects to are up first. */
  readonly sleepSeconds?: number;
  /** Whether the node must be restarted automatically, because it exits if its peers are not ready. */
  readonly needsRestart?: boolean;
}

/** One way to start the cluster. */
export interface ClusterStart {
  /** The file or command that defines this way of starting, such as `docker-compose.yml`. */
  readonly source: string;
  readonly nodes: readonly ClusterNode[];
  readonly omitted: readonly OmittedPart[];
  /** Whether the nodes are meant to share one computer, and so need different ports. */
  readonly sharesComputer: boolean;
  /** The env files that it names, but that do not exist. */
  readonly missingFiles: readonly string[];
}

/** Runs a launcher in a simulation, and resolves with the commands that it has started. */
export type WatchLauncher = (launcher: NodeCommand) => Promise<string[]>;

const folderDepthMax = 3;
const composeFile = /^(docker-)?compose([.-](?!override)[\w.-]+)?\.ya?ml$|[.-]compose\.ya?ml$/;

const filesLike = (name: RegExp): string[] => filesNamed(name, ownFolders(folderDepthMax));

export const isPackage = (folder: string): boolean =>
  isNodePackage(folder) || languageOfManifest(folder) !== undefined;

/** The packages inside the working directory that may hold its cluster, because they or the whole project speak of one. */
export const clusterFolders = (): string[] =>
  nearbyFolders().filter(
    (folder) =>
      isPackage(folder) &&
      !words.notNode.test(folder) &&
      !words.example.test(folder) &&
      (describesCluster() || within(folder, describesCluster)),
  );

/** Whether a program keeps its data in a database. If so, its instances are replicas of a web service, not nodes of a cluster. */
export function usesDatabase({ entry, env }: NodeCommand): boolean {
  if (runsOnLinux({ entry })) return false;
  const code = new Code(...(entry === undefined ? [] : [entry]));
  return findDatabases(code, [], env).length > 0 || unsupportedStoreOf(code) !== undefined;
}

/** The program of a project that calls itself a lock server, if that has neither peers nor a database. */
export function lockServer(): NodeCommand | undefined {
  if (!words.lockServer.test(headlineOfProject())) return undefined;
  const { bin = {} } = manifestIn('.') as { readonly bin?: string | Readonly<Record<string, string>> };
  const commands = (typeof bin === 'string' ? [bin] : Object.values(bin)).filter(
    (path) => !words.notNode.test(path),
  );
  const [program] = [startProgram(), ...commands.map(programOf)].flatMap((found) =>
    found instanceof UsageError || found?.entry === undefined ? [] : found,
  );
  const isAlone =
    program && !usesDatabase(program) && !words.otherNodes.test(new Code(program.entry!).source);
  return isAlone ? program : undefined;
}

/**
 * Yields each way to start a cluster, the likeliest first.
 * @param named a Compose file, a script or a command to which the search is limited
 * @param passedOver gets each Compose file that starts no cluster and each script that cannot be followed, with the reason
 * @throws UsageError package.json is invalid
 */
export async function* clusterStarts(
  watch: WatchLauncher,
  named?: string,
  passedOver = new Map<string, string>(),
): AsyncGenerator<ClusterStart> {
  const [isDescribed, programs] = [describesCluster(), new ProjectPrograms(named)];
  const clusterOf = (
    source: string,
    starts: readonly Start[],
    more: Partial<ClusterStart> = {},
  ): ClusterStart[] => {
    const nodes = withNames(/\.md$/i.test(source) ? withoutLoners(starts) : starts);
    const isCluster = nodes.length > 1 && (isDescribed || hasReplicas(nodes)) && !nodes.some(usesDatabase);
    return isCluster ? [{ source, nodes, omitted: [], sharesComputer: true, missingFiles: [], ...more }] : [];
  };
  for (const file of named === undefined ? filesLike(composeFile) : [named].filter(isComposeFile)) {
    const mistake = named === undefined ? mistakeIn(file) : undefined;
    const { starts = [], ...more } = mistake === undefined ? containersIn(file, programs) : {};
    const clusters = clusterOf(file, starts, { ...more, sharesComputer: false });
    if (clusters.length === 0) passedOver.set(file, mistake ?? whyNoCluster(starts, more));
    yield* clusters;
  }
  for (const { source, script } of named === undefined
    ? scriptsOfProject(programs)
    : scriptsNamedBy(named, programs)) {
    const unknown = source.endsWith('.sh') ? unknownInStartOf(script, programs) : undefined;
    if (unknown !== undefined) {
      passedOver.set(source, `only a shell could work out ${unknown}`);
      continue;
    }
    const starts = distinctStarts(startsIn(script, '.', programs));
    const launchers = starts.filter(isLauncher);
    for (const launcher of launchers) {
      const launched = (await watch(launcher)).flatMap((line) => startsIn(line, '.', programs));
      yield* clusterOf(relativePath('.', launcher.entry!), distinctStarts(launched));
    }
    const nodes = starts.filter((start) => !launchers.includes(start) || hasTwin(start, starts));
    const walkthroughs = /\.md$/i.test(source) ? walkthroughsIn(textIn(source)) : [];
    const parts = walkthroughs.flatMap((part) => {
      const keys = startsIn(part, '.', programs).map(keyOf);
      const isInPart = (node: Start) => keys.includes(keyOf(node));
      const omitted = nodes
        .filter((node) => !isInPart(node))
        .map(({ run, args, env }) => ({
          name: [...Object.keys(env).map((variable) => `${variable}=…`), run, ...args].join(' '),
          reason: `${source} does not start it together with the others`,
        }));
      return omitted.length > 0
        ? clusterOf(source, nodes.filter(isInPart), { omitted: distinctBy(omitted, ({ name }) => name) })
        : [];
    });
    yield* [
      ...parts.sort((left, right) => right.nodes.length - left.nodes.length).slice(0, 1),
      ...clusterOf(source, nodes),
    ];
  }
}

export const isComposeFile = (path: string): boolean => composeFile.test(basename(path)) && isFile(path);

/** Undefined if a file parses as a Compose file with services. Templates and leftovers may merely be named like one. */
function mistakeIn(file: string): string | undefined {
  try {
    return readComposeServices(file).length > 0 ? undefined : 'it has no services';
  } catch (error) {
    if (error instanceof UsageError) return `it cannot be read: ${error.message}`;
    throw error;
  }
}

function whyNoCluster(starts: readonly Start[], { omitted = [] }: Partial<ClusterStart>): string {
  if (starts.some(usesDatabase)) return 'its programs use a database';
  if (starts.length > 1) return 'its programs all differ, and the project does not call itself a cluster';
  const reasons = [...Map.groupBy(omitted, ({ reason }) => reason)].map(
    ([reason, all]) => `${all.map(({ name }) => name).join(', ')}: ${reason}`,
  );
  return `it starts ${starts.length === 0 ? 'no' : 'only one'} node${reasons.length > 0 ? ` (${reasons.join('; ')})` : ''}`;
}

/** Whether a file can only be meant as the source of a cluster's nodes. */
export const listsNodes = (path: string): boolean =>
  isComposeFile(path) || /\.md$|(^|\/)(Make|Proc)file$/i.test(path);

function scriptsNamedBy(named: string, programs: ProjectPrograms): Script[] {
  if (!listsNodes(named)) return [{ source: named, script: named }];
  if (!/\.md$/i.test(named)) return scriptsIn(named, programs);
  return [{ source: named, script: codeIn(textIn(named)).join('\n') }];
}

/** A container that runs a program of the project in another language than JavaScript. */
function foreignPart(service: ComposeService, programs: ProjectPrograms): StackPart | undefined {
  const { name, hosts, ports, dependencies, entrypoint, command, env, buildFolders, base } = service;
  if (
    !programs.mayExist ||
    (buildFolders.length === 0 && !words.languageImage.test(base) && isOfLibrary(base))
  )
    return undefined;
  const line = filledIn(`${entrypoint} ${command}`.trim(), env);
  const start = startsIn(line, buildFolders.at(-1) ?? '.', programs).findLast(cannotBeApplication);
  if (start === undefined) return undefined;
  const program = {
    ...start,
    env: {
      ...variablesWhere(env, (variable) => !/^(PATH|GO[A-Z\d]+|(CGO|CARGO|RUSTUP|PIP)_\w+)$/.test(variable)),
      ...start.env,
    },
  };
  return {
    role: 'application',
    name,
    hosts,
    ports,
    dependencies,
    folder: '.',
    program,
    code: new Code(...[start.entry!].filter((entry) => isFile(entry) && !isElf(entry))),
  };
}

/** Whether an image seems to come from a registry, because it has a version or an owner. A plain name is usually built by the project. */
const isOfLibrary = (image: string): boolean => /:\d|\//.test(image);

function containersIn(
  file: string,
  programs: ProjectPrograms,
): Pick<ClusterStart, 'omitted' | 'missingFiles'> & { starts: Start[] } {
  const services = readComposeServices(file, (envFile) =>
    isFile(envFile) ? envFile : (templateOf(envFile, basename(file), readmeText()) ?? envFile),
  );
  const database = services.find(({ base }) => serviceOfImage(base));
  if (database !== undefined)
    return {
      starts: [],
      omitted: [{ name: database.name, reason: 'a cluster has no database' }],
      missingFiles: [],
    };
  const parts = services.map(
    (service) => foreignPart(service, programs) ?? containerPart({ ...service, hasProfile: false }),
  );
  const members = parts.flatMap((part) =>
    part.role === 'application' && !words.notNode.test(part.name) ? part : [],
  );
  const settings = members.map(({ program }) => JSON.stringify([program.run, program.args, program.env]));
  const sources = [settings.join(), members.map(({ code }) => code.source).join()];
  // A container has several names, and the one that counts is the one by which its peers call it.
  const nameOf = (hosts: readonly string[]) =>
    sources.flatMap((source) => hosts.filter((host) => mentions({ source }, host)))[0] ?? hosts[0];
  return {
    starts: members.flatMap(({ name, program, hosts, ports, code }) => {
      // Docker sets this variable in every container.
      const env = {
        ...(/\b(env(::var)?|environ(\.get)?|getenv)\W+HOSTNAME\b/.test(code.source) && {
          HOSTNAME: nameOf(hosts)!,
        }),
        ...program.env,
      };
      const { replicas } = services.find((service) => service.name === name)!;
      const names = replicas === 1 ? [nameOf(hosts)] : numbered(name, replicas);
      return names.map((each) => ({ ...program, env, name: each, ports }));
    }),
    missingFiles: distinctBy(
      services.flatMap(({ envFiles }) =>
        envFiles.filter((path) => !isFile(path) && !isFile(`${path}.example`)),
      ),
    ),
    omitted: parts.flatMap((part) => {
      if (part.role === 'omitted') return part;
      return part.role === 'application' && !members.includes(part)
        ? { name: part.name, reason: 'its name is not that of a node' }
        : [];
    }),
  };
}

/** Shell commands that may start all nodes, and where they come from. */
interface Script {
  readonly source: string;
  readonly script: string;
}

/** The likeliest first. */
function scriptsOfProject(programs: ProjectPrograms): Script[] {
  const names = Object.keys(readManifest().scripts ?? {}).filter((name) => !words.notNode.test(name));
  const files = filesLike(/\.(sh|bat|cmd)$|^(Procfile|Makefile)$/).filter(
    (file) => !words.notNode.test(file),
  );
  const ofPackage = names.map((name) => ({ source: `npm run ${name}`, script: `npm run ${name}` }));
  return [
    ...alternativesAmong(ofPackage, 'the scripts of package.json', programs),
    ...files.flatMap((file) => scriptsIn(file, programs)),
    { source: readmeFile() ?? '', script: codeIn(readmeText()).join('\n') },
  ];
}

function scriptsIn(file: string, programs: ProjectPrograms): Script[] {
  if (!/^makefile$/i.test(basename(file))) return [{ source: file, script: asScript(file, textIn(file)) }];
  const targets = targetsIn(textIn(file))
    .filter(({ name }) => !words.notNode.test(name))
    .map(({ name, script }) => ({ source: `the target ${name} of ${file}`, script }));
  return alternativesAmong(targets, file, programs);
}

/**
 * The ways to start a cluster with the scripts of a package, or the targets of a Makefile. One that starts several nodes is a way by itself,
 * so only those that start a single node are combined.
 * @param source names that combination
 */
function alternativesAmong(scripts: readonly Script[], source: string, programs: ProjectPrograms): Script[] {
  const single = scripts.filter(({ script }) => distinctStarts(startsIn(script, '.', programs)).length === 1);
  return [...scripts, { source, script: single.map(({ script }) => script).join('\n') }];
}

/**
 * The first word in the command of a node that needs a real shell, such as the output of another command. Without it, the node would start with
 * the wrong settings, or not at all.
 */
function unknownInStartOf(script: string, programs: ProjectPrograms): string | undefined {
  const isUnknown = (word: string) => /\$\(|`/.test(word.replace(/'[^']*'/g, ''));
  const text = /^(ba)?sh \S+$|^\S+$/.test(script) ? textIn(script.split(' ').at(-1)!) : script;
  const commands = commandsOf(text, '.');
  return commands.flatMap(({ words: line, folder }) => {
    const known = line.map((word) => (isUnknown(word) ? word.replace(/^(\w+=)?.*/s, '$1unknown') : word));
    const startsNode = () => startsIn(known.join(' '), folder, programs).length > 0;
    const unknown = line.find(isUnknown);
    return unknown !== undefined && startsNode() ? unknown : [];
  })[0];
}

const nestingMax = 4;

/** The programs that a script starts, whether one after the other or at once. */
export function startsIn(script: string, base: string, programs: ProjectPrograms, depth = 0): Start[] {
  if (depth > nestingMax) return [];
  return commandsOf(script, base).flatMap(({ words: written, folder }): Start[] => {
    const onLinux = programs.onLinux(written, folder);
    if (onLinux !== undefined) return [{ ...onLinux, folder }];
    const line = programs.go.withSource(written, folder) ?? written;
    const plain = line.map(unquoted);
    const [, scriptName] =
      /\b(?:npm run|yarn(?: run)?|pnpm(?: run)?|npm(?= start)) ([\w:.-]+)/.exec(plain.join(' ')) ?? [];
    if (words.notNode.test(scriptName ?? '')) return [];
    const program = within(folder, () => programOf(line.join(' ')));
    if (program instanceof UsageError)
      return innerScripts(plain, scriptName, folder).flatMap((inner) =>
        startsIn(inner, folder, programs, depth + 1),
      );
    const { entry = '' } = program;
    // Do not let a `cli` folder rule out a file whose name suggests that it starts a node or server.
    const path = relativePath('.', entry).replace(/\bcli\/(?=.*(node|server))/i, '');
    if (!/(\.([cm]?[jt]s|go)|\/[\w-]+)$/.test(entry) || words.notNode.test(path)) return [];
    const name = /[a-z][\w-]*$/i.exec(scriptName ?? '')?.[0].replace(/^(start|dev|run)([-_]|$)/, '');
    return [
      {
        ...program,
        run: fromFolder(folder, program.run),
        name: name || undefined,
        ...(scriptName === undefined && { folder }),
      },
    ];
  });
}

/** Returns the scripts nested in a command that cannot be run directly: a package script, a shell file, or commands passed as arguments. */
function innerScripts(line: readonly string[], scriptName: string | undefined, folder: string): string[] {
  const { scripts = {} } = manifestIn(folder);
  // A README may say `npm start` although the script has another name, such as `dev`.
  const usual =
    scriptName === 'start' && scripts.start === undefined ? within(folder, startProgram) : undefined;
  if (usual !== undefined && !(usual instanceof UsageError) && !isCommand(usual.run)) {
    const [before, after] = [
      line.filter((word) => /^\w+=/.test(word)),
      line.slice(line.indexOf('start') + 1),
    ];
    const args = [...usual.args, ...after.filter((word) => word !== '--')];
    return [[...before, ...['node', usual.run, ...args].map(shellWord)].join(' ')];
  }
  if (
    scriptName !== undefined &&
    scripts[scriptName] !== undefined &&
    !line.some((word) => word.includes(' '))
  )
    return [scripts[scriptName]];
  // Unwrap a command that is run in a new terminal, as in `start cmd /k node server.js`.
  const at = line.findIndex(
    (word, index) => index > 0 && /^(node|npm|npx|yarn|go|cargo|java|python3?)$/.test(word),
  );
  if (at > 0 && /^(start|cmd|\S*term\w*|konsole)$/.test(line[0]!)) return [line.slice(at).join(' ')];
  const runsScripts = line.some((word) => /^(npm-run-all|run-p)$/.test(word));
  return line.flatMap((word) => {
    if (word.endsWith('.sh')) return textIn(joinPath(folder, word));
    if (!runsScripts && !word.startsWith('npm:'))
      return word.includes(' ') &&
        (nodeCommand.test(word) || /(^|\s)((go|cargo) run |python3? |\.?\/\w)/.test(word))
        ? word
        : [];
    const pattern = new RegExp(
      `^${word
        .replace(/^npm:/, '')
        .replace(/[^\w:*-]/g, '\\$&')
        .replace(/\*+/g, '.*')}$`,
    );
    return Object.keys(scripts).flatMap((name) => (pattern.test(name) ? `npm run ${name}` : []));
  });
}

const isLauncher = ({ entry }: Start): boolean =>
  entry !== undefined && !runsOnLinux({ entry }) && words.startsPrograms.test(textIn(entry));

const settingsOf = ({ run, args, env: { NODE_ENV: _, ...env } }: Start): string =>
  JSON.stringify([isCommand(run) ? run : '', args, Object.entries(env).sort()]);

const keyOf = (start: Start): string => `${start.entry} ${settingsOf(start)}`;

const distinctStarts = (starts: readonly Start[]): Start[] => distinctBy(starts, keyOf);

/** Projects also start their nodes from numbered copies of a file or a folder. */
const codeKeyOf = ({ entry, run }: Start): string =>
  codeOf(entry === undefined ? run : relativePath('.', entry)).replace(/\d+/g, '');

const hasTwin = (start: Start, all: readonly Start[]): boolean =>
  all.some((other) => other !== start && codeKeyOf(other) === codeKeyOf(start));

/**
 * A README also shows one program with different options, each to be started alone. Copies only count as nodes of one cluster if they get the
 * same kind of setting, or if one is told about a peer.
 */
function withoutLoners(starts: readonly Start[]): Start[] {
  const namesOfSettings = ({ run, args, env }: Start): string[] => [
    ...Object.keys(env),
    ...args.flatMap((word) => /^--?[a-z][\w.-]*/i.exec(word) ?? []),
    ...(args[0] === undefined || args[0].startsWith('-') ? [] : ['an argument']),
    ...(run.startsWith('cd ') ? ['a folder'] : []),
  ];
  const namesPeer = (start: Start) =>
    /:\d{2}/.test(settingsOf(start)) || words.peers.test(start.args.join(' '));
  const belongTogether = (left: Start, right: Start) =>
    namesPeer(left) ||
    namesPeer(right) ||
    namesOfSettings(left).some((name) => namesOfSettings(right).includes(name));
  const companionsOf = (start: Start) =>
    starts.filter((other) => other !== start && other.entry === start.entry);
  const isLoner = (start: Start) =>
    companionsOf(start).length > 0 && !companionsOf(start).some((other) => belongTogether(start, other));
  // If no copy belongs with another, the first one still stands for its program.
  const stays = (start: Start, at: number) =>
    !isLoner(start) || companionsOf(start).every((other) => isLoner(other) && starts.indexOf(other) > at);
  return starts.filter(stays);
}

/** Whether one program is started several times, either with different numbers (ids or ports) or with arguments that mention peers. */
function hasReplicas(nodes: readonly Start[]): boolean {
  const numbersIn = (node: Start) =>
    `${node.name} ${node.run} ${settingsOf(node)}`.match(/\d+/g)?.join() ?? [];
  return [...Map.groupBy(nodes, codeKeyOf).values()].some(
    (twins) =>
      new Set(twins.flatMap(numbersIn)).size > 1 ||
      (twins.length > 1 && twins.some(({ args }) => words.peers.test(args.join(' ')))),
  );
}

/**
 * The nodes that a user starts with these commands. Each runs as it is written, unless it names a binary that skerry can build, and that
 * does not exist yet.
 * @param names those that the nodes have had so far, if any
 */
export function nodesStartedBy(
  commands: readonly string[],
  names: readonly (string | undefined)[],
): ClusterNode[] {
  const programs = new ProjectPrograms();
  const starts = commands.map((command, at): Start => {
    const [, assignments = '', run = ''] = /^((?:\w+=(?:'[^']*'|"[^"]*"|\S)*\s+)*)(.*?)\s*&?$/s.exec(
      command.trim(),
    )!;
    const [first = '', ...rest] = commandsIn(run)[0]?.words ?? [];
    const [built] = first.includes('/') && !isFile(first) ? startsIn(command, '.', programs) : [];
    const env = Object.fromEntries(
      splitLine(assignments)[0]!.words.map((word) => unquoted(word).split(/=(.*)/s)),
    );
    return { ...(built ?? { run, entry: undefined, args: rest, env }), name: names[at] };
  });
  // The arguments were only needed to find the names in them.
  return withNames(starts.map((start) => ({ ...start, entry: 'node' }))).map(({ name }, at) => ({
    ...starts[at]!,
    ...(starts[at]!.entry === undefined && { args: [] }),
    name,
  }));
}

/** Nodes keep their names. One without a name gets the host or the id in its settings, or else the name of its file and a number. */
function withNames(starts: readonly Start[]): ClusterNode[] {
  const idOf = ({ args, env }: Start) =>
    [...args, ...Object.entries(env).flatMap(([name, value]) => (/ID$|NAME$/.test(name) ? value : []))]
      .map((word) => /(?:^|=)([a-z]{1,12}[-_]?\d{1,2})$/i.exec(word)?.[1])
      .find(Boolean);
  // A node mentions its own host more often than any other, as in `-http a:80 -raft a:90 -join b:80`.
  const hostOf = ({ args, env }: Start) => {
    const hosts =
      [...args, ...Object.values(env)].join(' ').match(/(?<![\w.-])(?!localhost)[a-z][\w-]*(?=:\d)/g) ?? [];
    const [first, second] = [...Map.groupBy(hosts, String).values()].sort(
      (left, right) => right.length - left.length,
    );
    return first !== undefined && first.length > Math.max(1, second?.length ?? 0) ? first[0] : undefined;
  };
  const uniqueIn = (start: Start, read: (start: Start) => string | undefined) =>
    starts.every((other) => other === start || read(other) !== read(start)) ? read(start) : undefined;
  const ownNames = starts.map(
    (start) => uniqueIn(start, ({ name }) => name) ?? uniqueIn(start, hostOf) ?? uniqueIn(start, idOf),
  );
  const taken: string[] = [];
  const numberedFrom = (number: number): string =>
    [...ownNames, ...taken].some((name) => name?.toLowerCase() === `node${number}`)
      ? numberedFrom(number + 1)
      : `node${number}`;
  return starts.map((start, at) => {
    const twins = starts.filter((other) => codeKeyOf(other) === codeKeyOf(start));
    const file = basename(start.entry ?? 'node').replace(/\..*/, '');
    const ofFile =
      /^(index|main|__main__|app|server)$/.test(file) && start.entry
        ? basename(dirname(relativePath('.', start.entry)))
        : file;
    const fallback =
      twins.length > 1 ? numberedFrom(twins.indexOf(start) + 1) : /^(\.|src)$/.test(ofFile) ? file : ofFile;
    let name = (ownNames[at] ?? fallback).toLowerCase().replace(/[^\w-]+/g, '-');
    while (taken.includes(name) || !/^(?!c\d*$|operator$|test$)[a-z]/.test(name)) name = `node-${name}`;
    taken.push(name);
    return { ...start, givenName: start.name, name: name.replace(/[-_]+$/, '') };
  });
}

/**
 * Where several commands need the same port, keeps the one that shares the most settings with the other nodes. A README often shows a
 * single node next to a cluster. Undefined if no commands compete, or if no cluster would remain.
 * @param portsOf returns the ports on which a node listened
 */
export function withoutRivals(
  start: ClusterStart,
  portsOf: (name: string) => readonly number[],
): ClusterStart | undefined {
  const settingsIn = ({ args, env }: Start) => [
    ...Object.entries(env).map(([name, value]) => `${name}=${value}`),
    ...args,
  ];
  const kinshipOf = (node: ClusterNode) =>
    start.nodes
      .filter((other) => !portsOf(other.name).some((port) => portsOf(node.name).includes(port)))
      .flatMap(settingsIn)
      .filter((setting) => settingsIn(node).includes(setting)).length;
  const ranked = start.nodes.toSorted(
    (left, right) => kinshipOf(right) - kinshipOf(left) || settingsIn(right).length - settingsIn(left).length,
  );
  const winnerOver = (node: ClusterNode) =>
    ranked
      .slice(0, ranked.indexOf(node))
      .find(
        (other) =>
          portsOf(node.name).length > 0 &&
          portsOf(node.name).every((port) => portsOf(other.name).includes(port)),
      );
  const kept = start.nodes.filter((node) => winnerOver(node) === undefined);
  if (!start.sharesComputer || kept.length === start.nodes.length || kept.length < 2) return undefined;
  // Assign names again: a node that shared its id with a dropped command had a fallback name, and can now use that id.
  const nodes = withNames(kept.map((node) => ({ ...node, name: node.givenName })));
  const rivals = start.nodes.flatMap((node) => {
    const winner = winnerOver(node);
    if (winner === undefined) return [];
    const name = [...Object.keys(node.env).map((variable) => `${variable}=…`), node.run, ...node.args].join(
      ' ',
    );
    return { name, reason: `it needs the same port as ${nodes[kept.indexOf(winner)]!.name}` };
  });
  return { ...start, nodes, omitted: [...start.omitted, ...rivals] };
}
