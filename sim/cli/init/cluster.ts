/** `skerry init` for a cluster: decides whether the project is one, and has its scenario written, with or without questions. */

import { existsSync } from 'node:fs';
import { parseDocument } from 'yaml';
import { listed } from '../../../reports/words/faults.ts';
import { ClusterSearch, copiesNameEachOther, mayBeCluster } from '../../init/cluster/cluster.ts';
import type { WorkloadSettings } from '../../init/cluster/cluster-job.ts';
import { libraryOfProject } from '../../init/cluster/library.ts';
import { cannotBeApplication } from '../../init/cluster/linux-program.ts';
import { loneProgram } from '../../init/cluster/lone-program.ts';
import { type ClusterStart, clusterFolders, isPackage, lockServer } from '../../init/cluster/nodes.ts';
import { describesCluster } from '../../init/cluster/readme.ts';
import { workloadOfCluster } from '../../init/cluster/written-scenario.ts';
import { badScenarios } from '../../platform/usage-error.ts';
import { textIn } from '../../programs/commands/files.ts';
import { noteProject } from '../../programs/secrets/secrets.ts';
import { loadScenario } from '../../sweep/load/load.ts';
import type { CommandContext } from '../command.ts';
import { type ExitCode, exitCodes } from '../exit.ts';
import { type ClusterPlace, ClusterSetup } from './cluster-setup.ts';
import { Interview, nodesMax } from './interview.ts';
import { Cancelled, type Prompts, promptsOfTerminal } from './prompts.ts';
import { TrialReport } from './trial-report.ts';
import { searching, UnattendedInit } from './unattended.ts';

/**
 * What it takes for a folder to count as a cluster.
 *
 * - `nodes`: something in it must start several nodes, since it is only one of several packages.
 * - `signs`: its README or its code may also suggest one.
 * - `nothing`: no other kind of project is left.
 */
export type ClusterSigns = 'nodes' | 'signs' | 'nothing';

export interface ClusterInitOptions {
  readonly needs: ClusterSigns;
  /** After this has aborted, the nodes are written, and the workload is left to the user. */
  readonly deadline?: AbortSignal | undefined;
  /** Default: those of the terminal, if there is one. */
  readonly prompts?: Prompts | undefined;
}

/** How many ways to start the nodes the first question offers. */
const guessesMax = 3;

/**
 * Resolves with undefined if the project is no cluster.
 * @throws UsageError the project cannot be read
 */
export async function initCluster(
  place: ClusterPlace,
  context: CommandContext,
  { prompts = promptsOfTerminal(context.signal), ...options }: ClusterInitOptions,
): Promise<ExitCode | undefined> {
  noteProject('.');
  const { terminal, signal } = context;
  const { deadline } = options;
  const search = new ClusterSearch(
    place.file,
    deadline ? AbortSignal.any([signal, deadline]) : signal,
    context.plugins,
  );
  const report = new TrialReport(terminal, prompts && terminal.palette.faint('│  '));
  const command = new ClusterInit(new ClusterSetup(place, context, search, report), { ...options, prompts });
  try {
    return await (existsSync(place.file) ? command.resume() : command.begin());
  } catch (error) {
    if (signal.aborted || error instanceof Cancelled) return command.stopped(exitCodes.interrupted);
    if (!deadline?.aborted) throw error;
    terminal.print('The time ran out in the search for a cluster. To search for longer, raise --budget.');
    // The project may be an application instead, which gets a search of its own.
    return describesCluster() || options.needs === 'nothing'
      ? command.stopped(exitCodes.inconclusive)
      : undefined;
  } finally {
    await search.close();
  }
}

class ClusterInit {
  readonly #setup: ClusterSetup;
  readonly #options: ClusterInitOptions;
  readonly #unattended: UnattendedInit;
  /** The likeliest way to start the nodes. */
  #firstStart: ClusterStart | undefined;

  constructor(setup: ClusterSetup, options: ClusterInitOptions) {
    this.#setup = setup;
    this.#options = options;
    this.#unattended = new UnattendedInit(setup);
  }

  async resume(): Promise<ExitCode | undefined> {
    const { file } = this.#setup.place;
    if (parseDocument(textIn(file)).errors.length > 0) {
      const loading = await loadScenario(this.#setup.context.plugins, file);
      if (!loading.ok) throw badScenarios(loading.problems);
    }
    const workload = workloadOfCluster(textIn(file));
    if (workload === undefined) return undefined;
    const asked = workload.is === 'blank' ? await this.#interview([], workload.settings) : undefined;
    return asked ?? this.#unattended.resume(workload);
  }

  async begin(): Promise<ExitCode | undefined> {
    const { search, place, context, report } = this.#setup;
    if (this.#options.needs === 'nothing') return this.#withoutNodes();
    const guesses = this.#options.prompts ? await this.#guesses() : [];
    // Several programs in JavaScript may also be the parts of a web service, and only a trial can tell.
    const isCertain = (start: ClusterStart) => describesCluster() || start.nodes.some(cannotBeApplication);
    if (guesses.some(isCertain)) return this.#interview(guesses);
    const onTry = (start: ClusterStart) => {
      this.#firstStart ??= start;
      context.terminal.say(`Trying ${listed(start.nodes.map(({ name }) => name))}, from ${start.source}`);
    };
    const found = await this.#setup.busy(searching, search.find(place.named, onTry));
    if (found === undefined) return this.#options.needs === 'nodes' ? undefined : this.#withoutStart();
    const { start, trial } = found;
    if (isCertain(start) || mayBeCluster(trial) || copiesNameEachOther(found))
      return (await this.#interview([start])) ?? this.#unattended.withNodes(found);
    report.caution(
      ('stuck' in trial && trial.stuck) ||
        `the programs of ${start.source} never talk to each other, so they are taken for an application, not a cluster`,
    );
    return undefined;
  }

  /** Keeps the nodes that were found, so that the user can go on from there. */
  stopped(code: ExitCode): ExitCode {
    const { files } = this.#setup;
    if (files.written.size > 0) return this.#setup.ask('To go on from there, edit it if you like', code);
    const start = this.#firstStart;
    return start === undefined || !describesCluster() ? code : this.#unattended.stoppedAt(start, code);
  }

  /** A second or a very large guess from one file lumps all of its commands together, which only a trial could sort out. */
  async #guesses(): Promise<ClusterStart[]> {
    const guesses: ClusterStart[] = [];
    for await (const guess of this.#setup.search.guesses(this.#setup.place.named)) {
      if (guess.nodes.length > nodesMax || guesses.some(({ source }) => source === guess.source)) continue;
      if (guesses.push(guess) === guessesMax) break;
    }
    return guesses;
  }

  /** Resolves with undefined if there is nobody to ask. */
  async #interview(
    guesses: readonly ClusterStart[],
    settings?: WorkloadSettings,
  ): Promise<ExitCode | undefined> {
    const { prompts } = this.#options;
    return prompts && new Interview(this.#setup, prompts, guesses).run(settings);
  }

  /** Goes on if nothing in this folder starts several nodes. */
  async #withoutStart(): Promise<ExitCode | undefined> {
    const { named, folder } = this.#setup.place;
    const library = named === undefined ? libraryOfProject() : undefined;
    if (library !== undefined) return (await this.#interview([])) ?? this.#unattended.withLibrary(library);
    const ofPackage = named === undefined && folder === '.' ? await this.#inPackages() : undefined;
    if (ofPackage !== undefined) return ofPackage;
    if (describesCluster() || named !== undefined) this.#setup.explainPassedOver();
    const server = named === undefined ? lockServer() : undefined;
    if (server !== undefined) return (await this.#interview([])) ?? this.#unattended.withLockServer(server);
    // A cluster's script that could not be followed must not be run as an application.
    const isUnfollowed =
      named?.endsWith('.sh') && this.#setup.search.passedOver.has(named) && describesCluster();
    const { program, seemsToBeNode } = loneProgram(isUnfollowed ? undefined : named);
    if (seemsToBeNode || isUnfollowed) return this.#withoutNodes(isUnfollowed ? undefined : named);
    if (describesCluster() && program !== undefined)
      this.#setup.report.caution(
        `the project speaks of a cluster, but ${named ?? program.run} is taken for an application`,
        'If it is a node, write the machines into the scenario, with workload: { model: kv }, and run skerry init again.',
      );
    return undefined;
  }

  async #withoutNodes(named?: string): Promise<ExitCode> {
    return (await this.#interview([])) ?? this.#unattended.withoutNodes(loneProgram(named));
  }

  /** Tries the packages inside the working directory. The one that has the cluster becomes the working directory. */
  async #inPackages(): Promise<ExitCode | undefined> {
    const { place, context } = this.#setup;
    const [home, folders] = [process.cwd(), clusterFolders()];
    const needs = folders.length > 1 || isPackage('.') || !describesCluster() ? 'nodes' : 'signs';
    for (const folder of folders) {
      process.chdir(folder);
      const code = await initCluster({ folder, file: place.file }, context, { ...this.#options, needs });
      if (code !== undefined) return code;
      process.chdir(home);
    }
    return undefined;
  }
}
