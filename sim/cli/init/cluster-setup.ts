/** What `skerry init` does for a cluster, whether or not it can ask anybody. */

import { listed } from '../../../reports/words/faults.ts';
import type { ClientProgram } from '../../init/clients/client-program.ts';
import { addressesIn } from '../../init/cluster/addresses.ts';
import {
  type ClusterSearch,
  keepsFiles,
  machinesOf,
  servesClientsOverHttp,
} from '../../init/cluster/cluster.ts';
import type { ClusterTrial } from '../../init/cluster/cluster-job.ts';
import { guessedLinesIn, guessMark } from '../../init/cluster/guess-mark.ts';
import type { Library } from '../../init/cluster/library.ts';
import type { ClusterStart } from '../../init/cluster/nodes.ts';
import { headlineOfProject, readmeText } from '../../init/cluster/readme.ts';
import * as text from '../../init/cluster/scenario-text.ts';
import { words } from '../../init/cluster/words.ts';
import { omittedLines } from '../../init/reading/omitted.ts';
import { shellWord } from '../../platform/shell.ts';
import { ModuleError } from '../../sandbox/modules/module-error.ts';
import { loadScenario } from '../../sweep/load/load.ts';
import { defaultScenario } from '../../sweep/load/scenario-files.ts';
import { tryWorkload } from '../../sweep/runner/trial.ts';
import type { CommandContext } from '../command.ts';
import { type ExitCode, exitCodes } from '../exit.ts';
import { whileShowing } from './activity.ts';
import { type ClientSubject, ClusterFiles, callsFileOf } from './cluster-files.ts';
import type { TrialReport, WorkloadResult } from './trial-report.ts';

export interface ClusterPlace {
  /** The working directory as the user would name it, and the scenario in it. */
  readonly folder: string;
  readonly file: string;
  /** A Compose file, a script or a command that the user has named. */
  readonly named?: string | undefined;
}

/** The trial of a finished scenario gets as much work as the whole search for its requests. */
const trialEventsMax = 120_000;

/** What the README suggests that the project is. */
export const seemsToBe = {
  lock: () => words.lock.test(readmeText()),
  commit: () => words.commit.test(headlineOfProject()),
  cache: () => words.cache.test(headlineOfProject()),
};

export function durabilityOf(trial: ClusterTrial): text.Durability {
  // An executable without source may keep files, so it gets all faults.
  if (trial.operations?.isDurable || keepsFiles(trial) || trial.source === '') return 'kept';
  return trial.operations?.isDurable === false ? 'forgotten' : 'untried';
}

/** A client for nodes in an unknown language is written in Python, which needs no build. */
export const subjectOfNodes = (trial: ClusterTrial): ClientSubject => ({
  language: trial.language ?? 'python',
  addresses: addressesIn(trial),
  commands: trial.runs,
  speaksHttp: servesClientsOverHttp(trial),
  source: trial.source,
});

export const subjectOfLibrary = ({
  language,
  addresses,
  specifier,
}: Omit<Library, 'subject'>): ClientSubject => ({
  ...{ language, addresses, library: specifier },
  ...{ commands: [], speaksHttp: false, source: '' },
});

export class ClusterSetup {
  readonly place: ClusterPlace;
  readonly context: CommandContext;
  readonly search: ClusterSearch;
  readonly report: TrialReport;
  readonly files: ClusterFiles;

  constructor(place: ClusterPlace, context: CommandContext, search: ClusterSearch, report: TrialReport) {
    this.place = place;
    this.context = context;
    this.search = search;
    this.report = report;
    this.files = new ClusterFiles(place.folder, place.file);
  }

  /** What a plug-in offers for a cluster that fits none of the workloads. */
  get fallbackModel(): text.FallbackModel | undefined {
    return this.context.plugins[0]?.fallbackModel;
  }

  /** Shows what skerry is doing until the work is done. */
  busy<Result>(what: string, work: Promise<Result>): Promise<Result> {
    return whileShowing(this.context.terminal, what, work);
  }

  writeNodes(start: ClusterStart, grounds: text.Grounds): void {
    this.files.setMachines([
      ...text.machinesLines(machinesOf(start), grounds),
      ...omittedLines(start.omitted),
    ]);
  }

  /** Says what a guessed start leaves out. */
  explainOmissions({ source, missingFiles, omitted }: ClusterStart): void {
    for (const file of missingFiles)
      this.report.caution(`${source} takes variables from ${file}, which does not exist`);
    for (const { name, reason } of omitted) this.report.caution(`${name} is left out, because ${reason}`);
  }

  explainPassedOver(): void {
    for (const [file, reason] of this.search.passedOver)
      this.report.aside(`${file} is not used, because ${reason}`);
  }

  /**
   * Writes a client, and the workload that runs it.
   * @param workload its `type`, and any options
   */
  writeClient(
    workload: { readonly type: text.ClientType },
    subject: ClientSubject,
    grounds: text.Grounds,
  ): ClientProgram {
    const { type, ...options } = workload;
    const isKept = !this.files.isUntouched(subject);
    const client = this.files.writeClient(type, subject);
    if (isKept)
      this.report.caution(
        `${this.files.shown(callsFileOf(client))} has been edited, so it stays as it is`,
        'For a new client, move it away, and run skerry init again.',
      );
    const guessed = subject.addresses.flatMap(({ address, isGuess }) => (isGuess ? address : []));
    if (guessed.length > 0)
      this.report.caution(
        `nothing shows which ports are for clients, so check ${listed(guessed)} in the client`,
      );
    // Without servers, the copies of a library are the machines, and skerry calls their functions.
    const isAlone = subject.library !== undefined && subject.addresses.length === 0;
    if (isAlone) this.files.setMachines(text.libraryMachinesLines(client.run, grounds));
    const run = isAlone ? {} : { run: client.run };
    this.files.setWorkload(text.clientLines({ type, ...run, ...options }, grounds));
    return client;
  }

  /** Tries the scenario as it has been written, first as `skerry run` will, and shows what happened. */
  async tryWorkload(): Promise<WorkloadResult> {
    const loading = await loadScenario(this.context.plugins, this.place.file);
    if (!loading.ok) return this.report.workload(loading);
    const { scenario } = loading.loaded;
    const bounded = { ...scenario, limits: { ...scenario.limits, events: trialEventsMax } };
    const trying = async () => {
      await tryWorkload({ ...loading.loaded, scenario: bounded }, {}, this.context.signal);
      return this.search.tryWorkload();
    };
    try {
      return this.report.workload(await this.busy('trying the workload', trying()));
    } catch (error) {
      if (!(error instanceof ModuleError)) throw error;
      return this.report.workload({ problems: error.problems });
    }
  }

  askForCalls(client: ClientProgram): ExitCode {
    const file = this.files.shown(callsFileOf(client));
    const lacksLease = this.files.draft.textOf('workload').includes(`lease: ${text.blankMark}`);
    const blanks = `the calls in ${file}${lacksLease ? ` and the lease in ${this.files.shown()}` : ''}`;
    return this.ask(`Fill in ${blanks}, which are marked ${text.blankMark}`);
  }

  /** Ends with what the user has to do before `skerry init` can go on. */
  ask(task: string, code: ExitCode = exitCodes.inconclusive): ExitCode {
    this.#end(`${task}, then: `, 'init');
    return code;
  }

  /** Ends with a scenario that can be run. */
  recommend(): ExitCode {
    const hasGuesses = guessedLinesIn(this.place.file).length > 0;
    this.#end(hasGuesses ? `Check the answers that are marked ${guessMark}, then: ` : 'Next: ', 'run');
    return exitCodes.ok;
  }

  #end(task: string, command: string): void {
    const { print, palette } = this.context.terminal;
    const { written } = this.files;
    const argument = this.files.shown() === defaultScenario ? '' : ` ${shellWord(this.files.shown())}`;
    print('');
    const wrote = written.size === 0 ? '' : `Wrote ${listed([...written])}. `;
    print(`${wrote}${task}${palette.command(`skerry ${command}${argument}`)}`);
  }
}
