/** `skerry init` for a cluster, if nobody can be asked: it writes its guesses into the scenario, and marks them. */

import {
  absentPackageIn,
  areRunning,
  entryOf,
  servesClientsOverHttp,
  type Tried,
  type TriedCluster,
  waitsFor,
} from '../../init/cluster/cluster.ts';
import type { ClusterTrial, WorkloadSettings } from '../../init/cluster/cluster-job.ts';
import { type Library, libraryOfStores } from '../../init/cluster/library.ts';
import type { LoneProgram } from '../../init/cluster/lone-program.ts';
import type { ClusterStart } from '../../init/cluster/nodes.ts';
import * as text from '../../init/cluster/scenario-text.ts';
import type { WrittenWorkload } from '../../init/cluster/written-scenario.ts';
import type { NodeCommand } from '../../init/reading/scripts.ts';
import { UsageError } from '../../platform/usage-error.ts';
import { type ExitCode, exitCodes } from '../exit.ts';
import type { ClientSubject } from './cluster-files.ts';
import {
  type ClusterSetup,
  durabilityOf,
  seemsToBe,
  subjectOfLibrary,
  subjectOfNodes,
} from './cluster-setup.ts';

export const searching = 'waiting for a leader, and looking for a put and a get';

export class UnattendedInit {
  readonly #setup: ClusterSetup;

  constructor(setup: ClusterSetup) {
    this.#setup = setup;
  }

  /** @throws UsageError the nodes need a package that is not installed */
  withNodes({ start, settings, trial }: TriedCluster): Promise<ExitCode> {
    const absent = 'problems' in trial ? undefined : absentPackageIn(trial);
    if (absent !== undefined)
      throw new UsageError(
        `the nodes of ${start.source} need the package ${absent}, which is not installed`,
        `Install the project's packages, as with ${'language' in trial && trial.language === 'python' ? 'pip' : 'npm'} install, and run skerry init again.`,
      );
    this.#setup.explainPassedOver();
    this.#setup.explainOmissions(start);
    this.#setup.writeNodes(start, `taken from ${start.source}`);
    return this.#afterNodes(trial, settings, start.source);
  }

  async withLockServer(program: NodeCommand): Promise<ExitCode> {
    const { files, search } = this.#setup;
    const machines = { server: entryOf(program) };
    files.setMachines(text.machinesLines(machines, 'the README speaks of one lock server'));
    const trial = await this.#setup.busy(searching, search.tryMachines(machines, 'guess'));
    return this.#afterNodes(trial, {}, 'package.json');
  }

  withLibrary(library: Library): ExitCode {
    const grounds = `the README speaks of a library of ${library.subject}`;
    const type = library.subject === 'locks' ? 'mutex' : 'kv';
    this.#setup.files.setMachines(text.machinesLines(library.machines, grounds));
    this.#setup.report.aside(`${grounds}, so each client gets a copy of it`);
    return this.#withClient({ type }, subjectOfLibrary(library), 'kept', grounds);
  }

  /** Writes a scenario whose machines are left to the user. */
  withoutNodes({ program, source }: LoneProgram): ExitCode {
    const { files, report, place } = this.#setup;
    files.setMachines(text.machineBlankLines(program, source));
    this.#leaveUseForLater();
    report.caution(
      `skerry init cannot tell ${place.named ? `from ${place.named} ` : ''}how to start the nodes`,
      'It reads Compose files, scripts, Makefiles and the README, but runs none of their commands. Write a line for each node, such as:',
      "  node1: { run: ./server --port 7001 --peers 'node2:7002,node3:7003' }",
    );
    if (program?.entry !== undefined && /\.[cm]?[jt]s$/.test(program.entry))
      report.aside(
        `for an application on one machine, delete ${files.shown()}, and run: skerry init ${program.run}`,
      );
    return this.#setup.ask(`Fill in the machines, which are marked ${text.blankMark}`);
  }

  /** Keeps the nodes that were being tried when the search was stopped. */
  stoppedAt(start: ClusterStart, code: ExitCode): ExitCode {
    this.#setup.writeNodes(start, `taken from ${start.source}`);
    this.#leaveUseForLater();
    return this.#setup.ask('The search was stopped before these machines were tried. Check them', code);
  }

  /** Tries the answers in an existing scenario, and fills in those that are missing. It never changes the machines. */
  async resume(workload: WrittenWorkload): Promise<ExitCode> {
    const { files, search, report } = this.#setup;
    const { machines } = files;
    if (files.lacksMachines)
      return this.#setup.ask(`Fill in the machines in ${files.shown()}, which are marked ${text.blankMark}`);
    const library = libraryOfStores(machines);
    if (workload.is === 'functions') return this.#tryWorkload();
    if (library !== undefined) return this.#resumeClient(workload, subjectOfLibrary(library), 'kept');
    const [goal, settings] =
      workload.is === 'blank' ? (['guess', workload.settings] as const) : (['start', {}] as const);
    const trial = await this.#setup.busy(
      goal === 'guess' ? searching : 'starting the nodes',
      search.tryMachines(machines, goal, settings),
    );
    const written = files.draft.textOf('machines');
    const calls = 'problems' in trial || written.includes('sleep ') ? [] : trial.startUpCalls;
    const [caller, callee] = calls.find(([from, to]) => waitsFor(from, to, calls)) ?? [];
    if (caller !== undefined)
      report.caution(
        `${caller} calls ${callee} as soon as it starts, and machines boot in any order`,
        'Unless it tries again, let it wait, as in run: sleep 1 && node server.js',
      );
    if (areRunning(trial))
      files.noteStart('they do start, but skerry init may have guessed their number and settings');
    if (workload.is === 'blank' || !areRunning(trial)) return this.#afterNodes(trial, settings);
    report.nodes(trial);
    return this.#resumeClient(workload, subjectOfNodes(trial), durabilityOf(trial));
  }

  #resumeClient(
    workload: WrittenWorkload,
    subject: ClientSubject,
    durability: text.Durability,
  ): Promise<ExitCode> | ExitCode {
    if (workload.is === 'blank') return this.#askForType(workload.settings, [], durability);
    if (workload.is !== 'client') return this.#tryWorkload();
    const { run, ...settings } = workload.settings;
    if (run === text.blankMark) return this.#withClient(settings, subject, durability, undefined);
    const { files } = this.#setup;
    const client = files.clientOf(settings.type, subject);
    if (run !== client.run || !files.isUntouched(subject)) return this.#tryWorkload();
    // The user may have changed the type, so the blanks are written again.
    if (Object.keys(missingOptionsOf(settings)).length > 0)
      return this.#withClient(settings, subject, durability, undefined);
    files.writeClient(settings.type, subject);
    this.#setup.files.assumePromises(settings.type, durability);
    return this.#setup.askForCalls(client);
  }

  /** @param source where the guess about the nodes comes from; absent if the user has written them */
  async #afterNodes(trial: Tried, settings: WorkloadSettings, source?: string): Promise<ExitCode> {
    const { files, report } = this.#setup;
    report.nodes(trial);
    if (!areRunning(trial)) {
      if (files.draft.textOf('workload') === '') this.#leaveUseForLater();
      if (source !== undefined)
        report.aside(
          `these commands are only what skerry init has made of ${source}, and it may have misread that`,
        );
      const isUnsupported = 'unsupported' in trial && trial.unsupported !== undefined;
      return this.#setup.ask(
        'Write under "machines" how the nodes start',
        isUnsupported ? exitCodes.unsupported : exitCodes.inconclusive,
      );
    }
    const { operations } = trial;
    if (operations !== undefined) {
      report.requests(operations, trial);
      const lines = text.requestsLines(
        { ...operations, targets: files.targetsAmong(trial.origins) ?? operations.targets },
        settings,
        'these requests have written a value and read it back',
      );
      files.setWorkload(seemsToBe.commit() ? lines.toSpliced(1, 0, text.otherTypesLine) : lines);
      this.#setup.files.assumePromises('kv', durabilityOf(trial));
      return this.#tryWorkload();
    }
    if (seemsToBe.commit())
      return this.#askForType(settings, text.successesOfClients(trial), durabilityOf(trial));
    const type = seemsToBe.lock() ? 'mutex' : 'kv';
    if (type === 'kv' && servesClientsOverHttp(trial)) {
      files.setWorkload(text.requestsBlankLines(trial, settings, files.targetsAmong(trial.origins)));
      this.#setup.files.assumePromises('kv', durabilityOf(trial));
      report.noRequests('skerry init could not guess the requests that write and read a key', trial);
      return this.#setup.ask(`Fill in the two requests, which are marked ${text.blankMark}`);
    }
    if (trial.connected.length === 0 && trial.programs.length > 1)
      report.caution(
        'the nodes have not talked to each other; unless they only do so for a request, check their settings',
      );
    const grounds =
      type === 'kv' ? 'skerry init takes them for a key-value store' : 'the README speaks of locks';
    report.aside(
      type === 'kv'
        ? 'no node speaks HTTP to clients, so they need a few lines of code'
        : 'the clients of a lock need a few lines of code',
    );
    return this.#withClient({ ...settings, type }, subjectOfNodes(trial), durabilityOf(trial), grounds);
  }

  #askForType(
    settings: WorkloadSettings,
    successes: ClusterTrial['successes'],
    durability: text.Durability,
  ): ExitCode {
    const { files, report } = this.#setup;
    if (!files.draft.textOf('workload').includes(`type: ${text.blankMark}`))
      files.setWorkload(text.typeBlankLines(settings, this.#setup.fallbackModel, successes));
    this.#setup.files.assumePromises(undefined, durability);
    report.caution(
      'only you can say what clients do. These are the types of workload:',
      ...Object.entries(text.clientTypes).map(([type, about]) => `${type.padEnd(8)}  ${about}`),
      ...(this.#setup.fallbackModel
        ? [
            `If none fits, model: ${this.#setup.fallbackModel.model} ${this.#setup.fallbackModel.does}. It cannot judge ${this.#setup.fallbackModel.misses}.`,
          ]
        : []),
    );
    return this.#setup.ask(`Write the type, which is marked ${text.blankMark}`);
  }

  #withClient(
    workload: { readonly type: text.ClientType },
    subject: ClientSubject,
    durability: text.Durability,
    grounds: text.Grounds,
  ): ExitCode {
    const client = this.#setup.writeClient({ ...workload, ...missingOptionsOf(workload) }, subject, grounds);
    this.#setup.files.assumePromises(workload.type, durability);
    return this.#setup.askForCalls(client);
  }

  #leaveUseForLater(): void {
    this.#setup.files.setWorkload(text.laterLines);
    this.#setup.files.assumePromises(
      seemsToBe.commit() ? undefined : seemsToBe.lock() ? 'mutex' : 'kv',
      'kept',
    );
  }

  async #tryWorkload(): Promise<ExitCode> {
    const result = await this.#setup.tryWorkload();
    if (result === 'works') return this.#setup.recommend();
    if (result === 'fails') return this.#setup.ask('Correct what went wrong');
    this.#setup.report.aside(
      'if these are independent servers, keep only one. If each holds other keys, go on with skerry run',
    );
    return this.#setup.ask(
      'Write a request that replicates or commits, or the settings or the "setup" that connect the nodes',
    );
  }
}

/** A weak isolation cannot cause a false alarm, whereas any guess about a lease could. */
function missingOptionsOf(workload: { readonly type: text.ClientType }): WorkloadSettings {
  if (workload.type === 'txn' && !('isolation' in workload)) return { isolation: 'read-committed' };
  const lacksLease = workload.type === 'mutex' && !('lease' in workload || 'expires' in workload);
  return lacksLease ? { lease: text.blankMark } : {};
}
