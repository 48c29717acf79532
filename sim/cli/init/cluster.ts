/** `skerry init` for a cluster: writes its scenario, and says what was found and what is left to fill in. */

import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { parse } from 'yaml';
import { virtual } from '../../../reports/numbers.ts';
import { deathLines, outputLines, refusalLines, startUpLines } from '../../../reports/terminal/unhealthy.ts';
import { listed } from '../../../reports/words/faults.ts';
import { unsupportedText } from '../../../reports/words/unsupported.ts';
import { distinctBy } from '../../check/collections.ts';
import { titleOf } from '../../http/requests/routes.ts';
import type { ClientProgram } from '../../init/clients/client-program.ts';
import { clientFor } from '../../init/clients/clients.ts';
import { addressesIn } from '../../init/cluster/addresses.ts';
import {
  absentPackageIn,
  ClusterSearch,
  copiesNameEachOther,
  entryOf,
  hasStarted,
  keepsFiles,
  lastingRefusals,
  machinesOf,
  mayBeCluster,
  servesClientsOverHttp,
  type Tried,
  waitsFor,
} from '../../init/cluster/cluster.ts';
import type { ClusterTrial } from '../../init/cluster/cluster-job.ts';
import { type Library, libraryOfProject } from '../../init/cluster/library.ts';
import { cannotBeApplication, runsOnLinux } from '../../init/cluster/linux-program.ts';
import {
  type ClusterStart,
  clusterFolders,
  isPackage,
  lockServer,
  onlyHasNodes,
  startsIn,
  usesDatabase,
} from '../../init/cluster/nodes.ts';
import { type Language, languageOf, ProjectPrograms, sourceFiles } from '../../init/cluster/programs.ts';
import { ownSource } from '../../init/cluster/project-files.ts';
import {
  codeIn,
  describesCluster,
  type ExampleRequest,
  headlineOfProject,
  readmeText,
} from '../../init/cluster/readme.ts';
import * as text from '../../init/cluster/scenario-text.ts';
import { words } from '../../init/cluster/words.ts';
import { omittedLines } from '../../init/reading/omitted.ts';
import { codeOf } from '../../init/reading/project.ts';
import { type NodeCommand, readManifest, schemaLine, startProgram } from '../../init/reading/scripts.ts';
import { joinPath } from '../../platform/paths.ts';
import { shellWord } from '../../platform/shell.ts';
import { badScenarios, UsageError, unwritable } from '../../platform/usage-error.ts';
import { isFile, textIn } from '../../programs/commands/files.ts';
import { noteProject } from '../../programs/secrets/secrets.ts';
import { loadScenario } from '../../sweep/load/load.ts';
import { defaultScenario } from '../../sweep/load/scenario-files.ts';
import { tryWorkload } from '../../sweep/runner/trial.ts';
import type { CommandContext } from '../command.ts';
import { type ExitCode, exitCodes } from '../exit.ts';
import { whileShowing } from './activity.ts';

export interface ClusterPlace {
  /** The working directory as the user would name it, and the scenario in it. */
  readonly folder: string;
  readonly file: string;
  /** A Compose file, a script or a command that the user has named. */
  readonly named?: string | undefined;
  /** Set for one of several packages of a project. It only counts as the cluster if something in it starts several nodes. */
  readonly needsNodes?: boolean;
}

/**
 * Undefined if the project is no cluster.
 * @param budgetMs after this time, it writes the nodes and leaves the workload to the user
 * @throws UsageError the project cannot be read, or the scenario does not load
 */
export async function initCluster(
  place: ClusterPlace,
  context: CommandContext,
  budgetMs?: number,
): Promise<ExitCode | undefined> {
  return initWithin(
    place,
    context,
    budgetMs === undefined ? undefined : AbortSignal.timeout(Math.ceil(budgetMs)),
  );
}

/** Tries the packages inside the working directory. The one that has the cluster becomes the working directory. */
async function initInPackages(
  file: string,
  context: CommandContext,
  deadline: AbortSignal | undefined,
): Promise<ExitCode | undefined> {
  const [home, folders] = [process.cwd(), clusterFolders()];
  const needsNodes = folders.length > 1 || isPackage('.') || !describesCluster();
  for (const folder of folders) {
    process.chdir(folder);
    const code = await initWithin({ folder, file, needsNodes }, context, deadline);
    if (code !== undefined) return code;
    process.chdir(home);
  }
  return undefined;
}

async function initWithin(
  place: ClusterPlace,
  context: CommandContext,
  deadline: AbortSignal | undefined,
): Promise<ExitCode | undefined> {
  noteProject('.');
  const search = new ClusterSearch(
    place.file,
    deadline ? AbortSignal.any([context.signal, deadline]) : context.signal,
  );
  const command = new ClusterInit(place, context, search);
  try {
    const lookInside = async () =>
      place.folder === '.' ? initInPackages(place.file, context, deadline) : undefined;
    return await (existsSync(place.file) ? command.resume() : command.begin(lookInside));
  } catch (error) {
    if (context.signal.aborted) return command.stopped(exitCodes.interrupted);
    if (!deadline?.aborted) throw error;
    context.terminal.print(
      'The time ran out in the search for a cluster. To search for longer, raise --budget.',
    );
    // The project may be an application instead, which gets a search of its own.
    return describesCluster() ? command.stopped(exitCodes.inconclusive) : undefined;
  } finally {
    await search.close();
  }
}

/** The machines of a start, and the programs that it leaves out. */
const linesOf = (start: ClusterStart): string[] => [
  ...text.machinesLines(start.source, machinesOf(start)),
  ...omittedLines(start.omitted),
];

/** The trial of a finished scenario gets as much work as the whole search for its requests. */
const trialEventsMax = 120_000;

const stuckIn = (trial: Tried): string | undefined => ('problems' in trial ? trial.stuck : undefined);

function sourceOf(program: NodeCommand): string {
  const language = languageOf([program.entry ?? '']);
  if (language !== undefined) return ownSource(sourceFiles[language]);
  return program.entry === undefined || runsOnLinux(program) ? '' : codeOf(program).source;
}

class ClusterInit {
  readonly #place: ClusterPlace;
  readonly #context: CommandContext;
  readonly #search: ClusterSearch;
  readonly #files: string[] = [];
  /** What the user has written after the workload. */
  #keptLines: readonly string[] | undefined;
  /** The likeliest way to start the nodes. */
  #firstStart: ClusterStart | undefined;

  constructor(place: ClusterPlace, context: CommandContext, search: ClusterSearch) {
    this.#place = place;
    this.#context = context;
    this.#search = search;
  }

  /** @param lookInside is called if nothing in this folder starts a cluster */
  async begin(lookInside: () => Promise<ExitCode | undefined>): Promise<ExitCode | undefined> {
    const { say } = this.#context.terminal;
    const found = await this.#searching(
      this.#search.find(this.#place.named, (start) => {
        this.#firstStart ??= start;
        say(`Trying ${listed(start.nodes.map(({ name }) => name))}, from ${start.source}`);
      }),
    );
    if (found === undefined) {
      if (this.#place.needsNodes) return undefined;
      const library = this.#place.named === undefined ? libraryOfProject() : undefined;
      if (library !== undefined) return this.#withLibrary(library);
      const ofPackage = this.#place.named === undefined ? await lookInside() : undefined;
      if (ofPackage !== undefined) return ofPackage;
      if (describesCluster() || this.#place.named !== undefined) this.#explainPassedOver();
      const server = this.#place.named === undefined ? lockServer() : undefined;
      return server === undefined ? this.#withoutNodes() : this.#withOneServer(server);
    }
    const { start, setup, trial } = found;
    if (
      !describesCluster() &&
      !start.nodes.some(cannotBeApplication) &&
      !mayBeCluster(trial) &&
      !copiesNameEachOther(found)
    ) {
      this.#caution(
        stuckIn(trial) ??
          `the programs of ${start.source} never talk to each other, so they are taken for an application, not a cluster`,
      );
      return undefined;
    }
    this.#explainPassedOver();
    // A scenario would keep these nodes, although no trial has shown that they belong together.
    if ('problems' in trial && !trial.stuck && trial.problems.every(({ file }) => file !== this.#place.file))
      throw badScenarios(trial.problems);
    const absent = 'problems' in trial ? undefined : absentPackageIn(trial);
    if (absent !== undefined)
      throw new UsageError(
        `the nodes of ${start.source} need the package ${absent}, which is not installed`,
        `Install the project's packages, as with ${'language' in trial && trial.language === 'python' ? 'pip' : 'npm'} install, and run skerry init again.`,
      );
    for (const file of start.missingFiles)
      this.#caution(`${start.source} takes variables from ${file}, which does not exist`);
    for (const { name, reason } of start.omitted) this.#caution(`${name} is left out, because ${reason}`);
    return this.#finish([schemaLine('.'), ...linesOf(start)], trial, setup);
  }

  #explainPassedOver(): void {
    for (const [file, reason] of this.#search.passedOver)
      this.#caution(`${file} is not used, because ${reason}`);
  }

  #withLibrary(library: Library): ExitCode {
    const { subject, type, isGo, addresses } = library;
    const client = clientFor(isGo ? 'go' : 'javascript', {
      type,
      addresses,
      scenario: this.#stem,
      commands: [],
      speaksHttp: false,
      source: '',
      library: library.specifier,
    });
    this.#writeClient(client);
    this.#write(this.#place.file, [schemaLine('.'), ...text.libraryLines(library, client.run)]);
    this.#caution(`this is a library of ${subject}, so its clients need a few lines of code`);
    return this.#askForCalls(client);
  }

  /** The name of the scenario, after which its client is named. */
  get #stem(): string {
    return this.#place.file.replace(/\.ya?ml$/, '');
  }

  #clientFile(code: string): ClientProgram {
    const file = `${this.#stem}.client.mjs`;
    return { run: `./${file}`, files: { [file]: code } };
  }

  /** A client that exists may have been filled in, so it stays as it is. */
  #writeClient({ files }: ClientProgram): void {
    if (Object.keys(files).some(existsSync)) return;
    for (const [file, code] of Object.entries(files)) this.#write(file, [code]);
  }

  #askForCalls({ files }: ClientProgram): ExitCode {
    return this.#ask(
      `Fill in the calls in ${this.#shown(Object.keys(files)[0]!)}, which are marked ${text.blankMark}`,
      'run',
    );
  }

  /** Keeps the nodes that were found, so that the user can add the requests by hand. */
  stopped(code: ExitCode): ExitCode {
    const start = this.#firstStart;
    if (start === undefined || this.#files.length > 0 || !describesCluster()) return code;
    this.#writeWithoutWorkload(linesOf(start));
    return this.#ask(`Fill in the workload, which is marked ${text.blankMark}`, 'run', code);
  }

  #writeWithoutWorkload(machines: readonly string[]): void {
    this.#write(this.#place.file, [
      schemaLine('.'),
      ...machines,
      ...text.workloadBlankLines(),
      ...text.guaranteeLines('kv', 'kept'),
    ]);
  }

  /** Goes on with a scenario whose workload still has blanks. Its machines stay as they are. */
  async resume(): Promise<ExitCode | undefined> {
    const written = textIn(this.#place.file);
    if (!written.includes(text.clusterHeading) && !onlyHasNodes(written)) return undefined;
    const [head = '', rest = ''] = written.split(/\n(?=workload:)/);
    const [workload = '', ...tail] = rest.trimEnd().split(/\n(?=\S)/);
    if (text.hasOperations(workload)) {
      this.#context.terminal.print(
        `${this.#shown(this.#place.file)} has its workload already, and was not changed.`,
      );
      return this.#confirm();
    }
    const loading = await loadScenario(this.#place.file);
    if (!loading.ok && loading.problems.some(({ code }) => code === 'syntax'))
      throw badScenarios(loading.problems);
    if (tail.length > 0 && !text.isAsWritten(tail)) this.#keptLines = tail;
    const trial = await this.#searching(this.#search.findOperations(parse(head)?.machines ?? {}));
    const calls = 'problems' in trial || head.includes('sleep ') ? [] : trial.startUpCalls;
    const [caller, callee] = calls.find(([from, to]) => waitsFor(from, to, calls)) ?? [];
    if (caller !== undefined)
      this.#caution(
        `${caller} calls ${callee} as soon as it starts, and machines boot in any order; unless it tries again, let it wait, as in run: sleep 1 && node server.js`,
      );
    const haveStarted = 'programs' in trial && trial.programs.every(hasStarted);
    return this.#finish([(haveStarted ? text.withoutMachineBlank(head) : head).trimEnd()], trial, []);
  }

  #searching<Result>(work: Promise<Result>): Promise<Result> {
    return whileShowing(
      this.#context.terminal,
      'waiting for a leader, and looking for a put and a get',
      work,
    );
  }

  async #withOneServer(program: NodeCommand): Promise<ExitCode> {
    const machines = { server: entryOf(program) };
    this.#caution('nothing starts several nodes, so this is taken for one lock server with many clients');
    const trial = await this.#searching(this.#search.findOperations(machines));
    return this.#finish([schemaLine('.'), ...text.machinesLines('package.json', machines)], trial, []);
  }

  /** A project that looks like a cluster must not be tested as a single node in silence. */
  #withoutNodes(): ExitCode | undefined {
    const given = this.#place.named;
    // A cluster's script that could not be followed must not be run as an application.
    const isUnfollowed = given?.endsWith('.sh') && this.#search.passedOver.has(given) && describesCluster();
    const named = isUnfollowed ? undefined : given;
    const programs = new ProjectPrograms(named);
    const started = named === undefined ? startProgram() : undefined;
    const scripts = Object.keys(readManifest().scripts ?? {}).map((name) => `npm run ${name}`);
    // The README may show how to start one node, with its arguments.
    const shown = startsIn(codeIn(readmeText()).join('\n'), '.', programs).filter(runsOnLinux);
    // In a project without JavaScript, whatever was named cannot be an application, and must not be run as one.
    const commands =
      named === undefined
        ? [...scripts, ...programs.servers]
        : [named, ...(isFile('package.json') ? [] : programs.servers)];
    const [program]: readonly NodeCommand[] =
      started === undefined || started instanceof UsageError
        ? [...(named === undefined ? shown : []), ...startsIn(commands.join('\n'), '.', programs)]
        : [started];
    const isNoApplication = program !== undefined && cannotBeApplication(program);
    if (named !== undefined && !isNoApplication) {
      if (describesCluster() && program !== undefined)
        this.#caution(
          `the project speaks of a cluster, but ${named} is one program, so it is taken for an application`,
        );
      return undefined;
    }
    if (program === undefined && describesCluster())
      this.#caution(
        'the README speaks of a cluster, but this folder has no program; for that, run skerry init in its folder',
      );
    const source = program === undefined ? '' : sourceOf(program);
    // Any folder may have a script in Python, so that alone does not make it a cluster.
    const isScript = named === undefined && program?.entry?.endsWith('.py') && !describesCluster();
    if (
      !(
        (isNoApplication && !isScript) ||
        words.peers.test(source) ||
        (describesCluster() && words.otherNodes.test(source))
      )
    )
      return undefined;
    if (program !== undefined && usesDatabase(program)) {
      this.#caution(
        'the project speaks of a cluster, but it uses a database, so it is taken for an application',
      );
      return undefined;
    }
    this.#writeWithoutWorkload(text.machineBlankLines(program, source));
    this.#caution(
      named === undefined
        ? 'this looks like a cluster, but no Compose file, script or command in the README starts several nodes'
        : `${named} does not seem to start several nodes; in a script, skerry follows variables, loops and functions, but runs no command`,
    );
    if (!isNoApplication)
      this.#context.terminal.print(
        `  If it is an application on one machine, delete ${this.#shown(this.#place.file)}, and name its file: skerry init ${program?.run ?? 'server.js'}`,
      );
    return this.#ask(`Fill in the settings of the nodes, which are marked ${text.blankMark}`, 'init');
  }

  /** @param head the lines of the scenario before its workload */
  async #finish(head: readonly string[], trial: Tried, setup: readonly ExampleRequest[]): Promise<ExitCode> {
    const { file } = this.#place;
    const writeWith = (workload: readonly string[], guarantees: readonly string[]) =>
      this.#write(file, [...head, ...workload, ...(this.#keptLines ?? guarantees)]);
    if ('problems' in trial) {
      writeWith(text.workloadBlankLines(), text.guaranteeLines('kv', 'kept'));
      if (trial.stuck !== undefined) {
        this.#caution(trial.stuck);
        return this.#ask('Correct the program or its settings', 'init');
      }
      this.#context.terminal.print(this.#written().trim());
      // Loading the file gives the problems their lines.
      const loading = await loadScenario(file);
      throw badScenarios(loading.ok ? trial.problems : loading.problems);
    }
    const { operations, programs, unsupported, peerRoutes } = trial;
    const successes = trial.successes.filter(({ request }) => !peerRoutes.includes(titleOf(request)));
    this.#describe(trial);
    if (operations !== undefined) {
      writeWith(
        text.workloadLines(operations, setup, successes),
        text.guaranteeLines(
          'kv',
          operations.isDurable || keepsFiles(trial)
            ? 'kept'
            : operations.isDurable === false
              ? 'forgotten'
              : 'untried',
        ),
      );
      if (trial.connected.length > 0) return this.#confirm();
      return this.#ask(
        'The nodes never talk to each other. Add the settings or the setup requests that connect them',
        'run',
      );
    }
    const type: text.ClientType = words.lock.test(readmeText()) ? 'mutex' : 'kv';
    // An executable without source may keep files, so it gets all faults.
    const durability = keepsFiles(trial) || trial.source === '' ? 'kept' : 'untried';
    const isRunning = programs.every(hasStarted) && unsupported === undefined;
    if (isRunning && words.commit.test(headlineOfProject()) && successes.some(text.isWriteRequest)) {
      writeWith(text.commitWorkloadLines(successes), text.faultLines(durability));
      this.#good(
        `there are no keys to read, but ${listed(successes.map(({ request }) => titleOf(request)))} succeeded`,
      );
      return this.#confirm();
    }
    if (!isRunning || (type === 'kv' && servesClientsOverHttp(trial))) {
      writeWith(text.workloadBlankLines({ ...trial, successes }), text.guaranteeLines('kv', durability));
      if (!isRunning) return this.#ask('Correct the machines', 'init', unsupported && exitCodes.unsupported);
      this.#caution('no request has written a value that another one could read back');
      for (const [route, answers] of Object.entries(trial.answers).slice(0, 4))
        for (const answer of answers) this.#context.terminal.print(`  ${route} answered ${answer}`);
      for (const line of outputLines(programs, ({ host }) => `${host} was running`))
        this.#context.terminal.print(`  ${line}`);
      return this.#ask(`Fill in the two requests, which are marked ${text.blankMark}`, 'run');
    }
    if (trial.connected.length === 0 && programs.length > 1)
      this.#caution(
        'the nodes have not talked to each other; unless they only do so for a request, check their settings',
      );
    const guessed = addressesIn(trial).flatMap(({ address, isGuess }) => (isGuess ? address : []));
    if (guessed.length > 0)
      this.#caution(`nothing shows which ports are for clients, so check ${listed(guessed)} in the client`);
    const request = { type, addresses: addressesIn(trial), scenario: this.#stem, commands: trial.runs };
    const client = clientFor(trial.language ?? 'javascript', {
      ...request,
      speaksHttp: servesClientsOverHttp(trial),
      source: trial.source,
    });
    this.#writeClient(client);
    writeWith(text.clientWorkloadLines(type, client.run), text.guaranteeLines(type, durability));
    this.#caution(
      type === 'kv'
        ? 'the nodes take no writes over HTTP, so the clients need a few lines of code'
        : 'the clients of a lock need a few lines of code',
    );
    return this.#askForCalls(client);
  }

  #describe(trial: ClusterTrial): void {
    const { programs, operations, peerRoutes, unsupported } = trial;
    const { print, palette } = this.#context.terminal;
    const good = (line: string) => this.#good(line);
    for (const { host, listened } of programs.filter(hasStarted)) {
      const ports = distinctBy(listened.map(({ port }) => String(port)));
      good(
        ports.length === 0
          ? `${host} is running`
          : `${host} listens on ${ports.length === 1 ? 'port' : 'ports'} ${listed(ports)}`,
      );
    }
    // Copies of a program usually fail alike.
    const unstarted = distinctBy(
      programs.filter((program) => !hasStarted(program)),
      ({ stderr }) => stderr.join(),
    );
    const explanations = unsupported
      ? [[unsupportedText(unsupported), unsupported.instead]]
      : unstarted.map((program) =>
          startUpLines([program]).map((line, at) =>
            at === 0 && trial.exiting.includes(program.host)
              ? `${program.host} exits whenever it is started.`
              : line,
          ),
        );
    for (const [first, ...more] of explanations.slice(0, 3)) {
      if (first !== undefined) this.#caution(first);
      for (const line of more) print(`  ${line}`);
    }
    const lasting = lastingRefusals(trial);
    if (lasting.length > 0) this.#caution('some connections never succeed:');
    for (const line of refusalLines(lasting)) print(line);
    if (lasting.length > 0) print('  If a node is missing, add it to "machines".');
    if (operations === undefined) {
      if (trial.gaveUpUs !== undefined)
        this.#caution(
          `the nodes are so busy that the search has stopped after ${virtual(trial.gaveUpUs)} of virtual time`,
        );
      const [first, ...more] = deathLines(programs.filter(hasStarted));
      if (first !== undefined) this.#caution(first);
      for (const line of more) print(line);
      return;
    }
    const { put, get, unsharedWrite, failing, isDurable } = operations;
    good(`${titleOf(put)} writes a value, and ${titleOf(get)} reads it back`);
    if (put.refused ?? get.refused)
      good(
        `nodes that do not lead refuse requests${(put.leader ?? get.leader) ? ', and name the leader' : ''}`,
      );
    if (failing.length > 0)
      this.#caution(
        `a write through ${listed(failing, 'or')} is neither stored nor refused, even without faults`,
      );
    if (unsharedWrite !== undefined) {
      this.#caution(
        `${unsharedWrite.reader} does not return a value that was written through ${unsharedWrite.writer}, even without faults`,
      );
      print(
        '  If clients must not use one of them, take it out of "target". If they must choose a node for each key, they need a client file.',
      );
    }
    const others = peerRoutes.filter((route) => route !== titleOf(put) && route !== titleOf(get));
    if (others.length > 0) print(palette.faint(`- only for peers: ${others.slice(0, 8).join(', ')}`));
    if (isDurable === undefined) return;
    if (isDurable) good('a value survives a restart of all nodes');
    else if (keepsFiles(trial)) {
      this.#caution(
        'after a restart of all nodes, the latest value cannot be read, although they seem to keep files',
      );
      print(
        '  The scenario has crashes. Only if the nodes need not survive one, write nemesis: { faults: [partition, packet, pause] }.',
      );
    } else print(palette.faint('- a restart of all nodes loses the data, so the scenario has no crashes'));
  }

  /** Tries the scenario as `skerry run` will, before it is recommended. */
  async #confirm(): Promise<ExitCode> {
    const { print, palette } = this.#context.terminal;
    const loading = await loadScenario(this.#place.file);
    if (!loading.ok) throw badScenarios(loading.problems);
    const { scenario } = loading.loaded;
    const bounded = { ...scenario, limits: { ...scenario.limits, events: trialEventsMax } };
    let gaveUpUs: number | undefined;
    const onExhausted = (us: number) => {
      gaveUpUs = us;
    };
    await tryWorkload({ ...loading.loaded, scenario: bounded }, { onExhausted }, this.#context.signal);
    if (gaveUpUs !== undefined) {
      this.#caution(
        `the clients or the nodes are so busy that the trial has stopped after ${virtual(gaveUpUs)} of virtual time`,
      );
      return this.#ask('Check that they pause before they try again', 'run');
    }
    print('');
    print(`${this.#written()}Next: ${palette.command(`skerry run${this.#argument}`)}`);
    return exitCodes.ok;
  }

  #ask(task: string, next: 'init' | 'run', code: ExitCode = exitCodes.inconclusive): ExitCode {
    const { print, palette } = this.#context.terminal;
    print('');
    print(`${this.#written()}${task}, then: ${palette.command(`skerry ${next}${this.#argument}`)}`);
    return code;
  }

  #write(file: string, lines: readonly string[]): void {
    try {
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, `${lines.join('\n')}\n`);
    } catch (error) {
      unwritable(file)(error as Error);
    }
    this.#files.push(this.#shown(file));
  }

  #written(): string {
    return this.#files.length === 0 ? '' : `Wrote ${listed(this.#files)}. `;
  }

  #good(line: string): void {
    const { print, palette } = this.#context.terminal;
    print(`${palette.good('✓')} ${line}`);
  }

  #caution(line: string): void {
    const { print, palette } = this.#context.terminal;
    print(`${palette.caution('?')} ${line}`);
  }

  #shown(file: string): string {
    return joinPath(this.#place.folder, file);
  }

  get #argument(): string {
    const file = this.#shown(this.#place.file);
    return file === defaultScenario ? '' : ` ${shellWord(file)}`;
  }
}
